package cli

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

// startUI runs dashpot ui until the test ends, and returns the address that it prints.
func startUI(t *testing.T, flags string) string {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	reader, writer := io.Pipe()
	var stderr strings.Builder
	code := make(chan int, 1)
	go func() {
		code <- Run(ctx, strings.Fields("dashpot ui "+flags), nil, writer, &stderr)
		writer.Close()
	}()
	t.Cleanup(func() {
		if stop(); <-code != 0 {
			t.Error(stderr.String())
		}
	})
	address, err := bufio.NewReader(reader).ReadString('\n')
	if err != nil {
		t.Fatal("no address was printed")
	}
	return strings.TrimSpace(address)
}

func TestUIServesOnlyThePageToLocalNames(t *testing.T) {
	address := startUI(t, "--no-open --server "+serveReports(t, holding()))
	base, ok := strings.CutSuffix(address, "/ui/")
	if !ok || !strings.HasPrefix(base, "http://127.0.0.1:") {
		t.Fatal(address)
	}
	for _, test := range []struct {
		path, host, body string
		status           int
	}{
		{"/", "", "scale-down window", 200},
		{"/ui/", "localhost:1", "scale-down window", 200},
		{"/ui/", "[::1]:1", "scale-down window", 200},
		{"/ui/", "localhost.example", "as localhost", 403},
		{"/v1/workloads", "", "not found", 404},
	} {
		request, _ := http.NewRequest(http.MethodGet, base+test.path, http.NoBody)
		request.Host = test.host
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(response.Body)
		response.Body.Close()
		if response.StatusCode != test.status || !strings.Contains(string(body), test.body) {
			t.Errorf("%+v: %s\n%s", test, response.Status, body)
		}
	}
	_, stderr, _ := execute(t, "", "dashpot ui --no-open --server "+serveReports(t)+" --port "+strings.TrimPrefix(base, "http://127.0.0.1:"))
	if !strings.Contains(stderr, "choose another --port") {
		t.Errorf("with a port in use: %s", stderr)
	}
}

func TestUIOpensTheWorkloadInTheBrowser(t *testing.T) {
	browser := filepath.Join(t.TempDir(), "browser")
	os.WriteFile(browser, []byte("#!/bin/sh\nprintf %s \"$1\" > \"$0.url\"\n"), 0o700)
	t.Setenv("BROWSER", browser)
	server := " --server " + serveReports(t, holding())
	if _, stderr, code := execute(t, "", "dashpot ui typo"+server); code != 1 || !strings.Contains(stderr, "no decision found") {
		t.Errorf("with a wrong name: exit code %d: %s", code, stderr)
	}
	address := startUI(t, "so/worker -n shop"+server)
	if !strings.HasSuffix(address, "/ui/shop/worker?kind=ScaledObject") {
		t.Error(address)
	}
	err := wait.PollUntilContextTimeout(t.Context(), 10*time.Millisecond, time.Minute, true, func(context.Context) (bool, error) {
		opened, _ := os.ReadFile(browser + ".url")
		return string(opened) == address, nil
	})
	if err != nil {
		t.Errorf("the browser did not get %s: %v", address, err)
	}
}
