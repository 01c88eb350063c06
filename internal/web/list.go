package web

import (
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/dashpot-project/dashpot/internal/explain"
)

const pageSize = 50

type listView struct {
	frame
	explain.List
	Search string
	// First and Last number the rows of this page from 1.
	First, Last int
	// Previous and Next are links, or empty at the ends.
	Previous, Next string
}

func (s *server) list(w http.ResponseWriter, r *http.Request) {
	search := strings.TrimSpace(r.URL.Query().Get("q"))
	page := 1
	if n, err := strconv.ParseInt(r.URL.Query().Get("page"), 10, 24); err == nil {
		page = max(int(n), 1)
	}
	filter := explain.Filter{Search: search, Offset: (page - 1) * pageSize, Limit: pageSize}
	list, err := s.reader.List(r.Context(), filter)
	// The list may have become shorter while its last page was open.
	if last := max((list.Total+pageSize-1)/pageSize, 1); err == nil && page > last {
		page, filter.Offset = last, (last-1)*pageSize
		list, err = s.reader.List(r.Context(), filter)
	}
	if err != nil {
		s.fail(w, r, err)
		return
	}
	view := listView{frame: frame{"Workloads", zone(r)}, List: list, Search: search, First: filter.Offset + 1, Last: filter.Offset + len(list.Workloads)}
	if page > 1 {
		view.Previous = pageLink(search, page-1)
	}
	if view.Last < list.Total {
		view.Next = pageLink(search, page+1)
	}
	s.render(w, http.StatusOK, "list.html", view)
}

func pageLink(search string, page int) string {
	query := url.Values{}
	if search != "" {
		query.Set("q", search)
	}
	if page > 1 {
		query.Set("page", strconv.Itoa(page))
	}
	return withQuery("/ui/", query)
}
