package cluster

import (
	"bytes"
	"io"
	"net/http"
	"regexp"
	"sync"
	"sync/atomic"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// contact is whether the API server shows this process the objects that say how many replicas
// there are, by their kind. An informer serves what it saw last for as long as it sees no more,
// and does not say so: its error handler hears neither of a connection that is refused nor of one
// that works again.
type contact map[string]*shown

type shown struct {
	// path matches the requests that list or watch the kind, and captures their namespace.
	path *regexp.Regexp
	// last maps a namespace, or "" for all, to the *answer of the last such request.
	last sync.Map
}

func collection(group, resource string) *shown {
	return &shown{path: regexp.MustCompile("/apis/" + group + "(?:/namespaces/([^/]+))?/" + resource + "$")}
}

func newContact() contact {
	return contact{
		"Deployment":  collection("apps/v1", "deployments"),
		"StatefulSet": collection("apps/v1", "statefulsets"),
		"ReplicaSet":  collection("apps/v1", "replicasets"),
		kindHPA:       collection("autoscaling/v2", "horizontalpodautoscalers"),
	}
}

// isLost reports whether objects of a kind may have changed unseen. A connection on which
// nothing arrives is found out after 45 s, by client-go's pings.
func (c contact) isLost(kind, namespace string) bool {
	s, ok := c[kind]
	if !ok {
		return false
	}
	stored, ok := s.last.Load(metav1.NamespaceAll)
	if !ok {
		stored, _ = s.last.Load(namespace)
	}
	last, ok := stored.(*answer)
	return ok && !last.shows.Load()
}

// through notes what becomes of requests. It is a [rest.Config]'s WrapTransport.
func (c contact) through(next http.RoundTripper) http.RoundTripper { return noted{next, c} }

type noted struct {
	next    http.RoundTripper
	contact contact
}

// RoundTrip implements [http.RoundTripper].
func (n noted) RoundTrip(request *http.Request) (*http.Response, error) {
	for _, s := range n.contact {
		match := s.path.FindStringSubmatch(request.URL.Path)
		if request.Method != http.MethodGet || match == nil {
			continue
		}
		a := &answer{}
		s.last.Store(match[1], a) // a server that does not answer at all is none to wait for
		response, err := n.next.RoundTrip(request)
		// After a plain list comes a watch, which shows what has changed since.
		if query := request.URL.Query(); err == nil && response.StatusCode == http.StatusOK && query.Has("watch") {
			a.begin(response.Body, query.Get("sendInitialEvents") == "true")
			response.Body = a
		}
		return response, err
	}
	return n.next.RoundTrip(request)
}

// WrappedRoundTripper lets client-go find the transport whose idle connections it closes.
func (n noted) WrappedRoundTripper() http.RoundTripper { return n.next }

// endOfList is in the bookmark that ends the list with which a watch may begin. Of thousands of
// objects it comes seconds after the status 200, and until then the informer serves what was.
var endOfList = []byte(metav1.InitialEventsAnnotationKey)

// answer is the body of a watch.
type answer struct {
	io.ReadCloser
	// shows is true from the end of the list to that of the body.
	shows atomic.Bool
	// listing: the end of the list is still to come. Of it, tail may be the beginning.
	listing bool
	tail    []byte
}

func (a *answer) begin(body io.ReadCloser, listing bool) {
	a.ReadCloser, a.listing = body, listing
	a.shows.Store(!listing)
}

// Read implements [io.Reader].
func (a *answer) Read(into []byte) (int, error) {
	n, err := a.ReadCloser.Read(into)
	if a.listing {
		a.tail = append(a.tail, into[:n]...)
		if bytes.Contains(a.tail, endOfList) {
			a.listing, a.tail = false, nil
			a.shows.Store(true)
		} else {
			a.tail = append(a.tail[:0], a.tail[max(0, len(a.tail)-len(endOfList)):]...)
		}
	}
	if err != nil {
		a.shows.Store(false)
	}
	return n, err
}

// Close implements [io.Closer].
func (a *answer) Close() error {
	a.shows.Store(false)
	return a.ReadCloser.Close()
}
