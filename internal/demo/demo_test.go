package demo

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"
)

// visitor collects the output, and loads the web page before it presses Enter.
type visitor struct {
	out  bytes.Buffer
	page []byte
	err  error
}

func (v *visitor) Read(p []byte) (int, error) {
	response, err := http.Get(regexp.MustCompile(`http://\S+/ui/\S+`).FindString(v.out.String()))
	if v.err = err; err == nil {
		defer response.Body.Close()
		v.page, v.err = io.ReadAll(response.Body)
	}
	return copy(p, "\n"), nil
}

func TestDemoScalesFromZeroAndBack(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	var v visitor
	if err := Run(ctx, Options{Length: MinLength, Out: &v.out, In: &v}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"after the first job", `Dashpot +0 → 1 .* → 0\n`, `KEDA alone +0 → 1 .* → 0\n`} {
		if !regexp.MustCompile(want).Match(v.out.Bytes()) {
			t.Errorf("no %q in:\n%s", want, &v.out)
		}
	}
	if !bytes.Contains(v.page, []byte("Scaled up from")) {
		t.Errorf("the page has no history: %v\n%s", v.err, v.page)
	}
}

func TestKEDAAloneWaitsForAPollAndDropsToZero(t *testing.T) {
	changes, err := kedaAlone(t.Context(), script{time.Second})
	if err != nil {
		t.Fatal(err)
	}
	if first, last := changes[0], changes[len(changes)-1]; first.at != 4*time.Second || last.from < 2 || last.to != 0 {
		t.Errorf("got %v; want activation at the poll after the burst, and a last step from several replicas to 0", changes)
	}
}

func TestSummaryOfAnInterruptedDemo(t *testing.T) {
	d := show{
		script: script{time.Second}, at: 3500 * time.Millisecond, alone: []change{{at: 4 * time.Second, to: 1}},
		world: &world{changes: []change{{at: 3010 * time.Millisecond, to: 1}}},
	}
	if got := strings.Join(strings.Fields(d.summary()), " "); !strings.Contains(got, "first job 10 ms none") {
		t.Errorf("got %q; want 10 ms for Dashpot, and no activation yet for KEDA alone", got)
	}
}

func TestTooShort(t *testing.T) {
	if err := Run(t.Context(), Options{Length: MinLength - 1}); err == nil || !strings.Contains(err.Error(), MinLength.String()) {
		t.Errorf("got %v, want an error that names %v", err, MinLength)
	}
}
