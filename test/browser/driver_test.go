//go:build e2e

package browser

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dashpot-project/dashpot/internal/redistest/child"
)

// timeout is long because CI is busy. No test depends on it.
const timeout = 2 * time.Minute

// Keys of the WebDriver protocol.
const (
	tab       = "\uE004"
	enter     = "\uE007"
	backspace = "\uE003"
)

var screenshots = flag.String("screenshots", "", "save screenshots in this directory")

type object = map[string]any

// browser is a WebDriver session. Its time zone is Asia/Tokyo.
type browser struct {
	t   *testing.T
	url string
}

func eventually(t *testing.T, what string, attempt func() error) {
	t.Helper()
	for deadline := time.Now().Add(timeout); ; time.Sleep(100 * time.Millisecond) {
		err := attempt()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("waiting for %s: %v", what, err)
		}
	}
}

func freePort(t *testing.T) int {
	t.Helper()
	port, err := child.FreePort()
	if err != nil {
		t.Fatal(err)
	}
	return port
}

func startBrowser(t *testing.T) *browser {
	t.Helper()
	chromium, err := exec.LookPath("chromium")
	if err != nil {
		t.Fatalf("%v; run make test-browser", err)
	}
	port := freePort(t)
	cmd := exec.Command("chromedriver", fmt.Sprint("--port=", port))
	cmd.Env = append(os.Environ(), "TZ=Asia/Tokyo")
	driver, err := child.Start(cmd)
	if err != nil {
		t.Fatalf("%v; run make test-browser", err)
	}
	t.Cleanup(driver.Kill)
	b := &browser{t, fmt.Sprint("http://127.0.0.1:", port)}
	eventually(t, "ChromeDriver", func() error { return b.try(http.MethodGet, "/status", nil, nil) })

	args := strings.Fields("--headless --disable-gpu --disable-quic --no-first-run --disable-background-networking " +
		"--disable-component-update --disable-sync --disable-dev-shm-usage --window-size=1280,1200")
	if os.Geteuid() == 0 {
		args = append(args, "--no-sandbox") // Chromium's sandbox does not start as root
	}
	var session struct {
		ID string `json:"sessionId"`
	}
	b.post("/session", object{"capabilities": object{"alwaysMatch": object{
		"goog:chromeOptions": object{"binary": chromium, "args": args},
		"goog:loggingPrefs":  object{"browser": "SEVERE"},
	}}}, &session)
	b.url += "/session/" + session.ID
	t.Cleanup(func() {
		defer b.try(http.MethodDelete, "", nil, nil)
		b.checkConsole()
	})
	return b
}

func (b *browser) try(method, path string, body, result any) error {
	var payload bytes.Buffer
	if body != nil {
		json.NewEncoder(&payload).Encode(body)
	}
	request, err := http.NewRequest(method, b.url+path, &payload)
	if err != nil {
		return err
	}
	response, err := (&http.Client{Timeout: timeout}).Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	var reply struct {
		Value json.RawMessage `json:"value"`
	}
	switch err := json.NewDecoder(response.Body).Decode(&reply); {
	case err != nil:
		return err
	case response.StatusCode != http.StatusOK:
		return fmt.Errorf("%s %v: %.400s", path, body, reply.Value)
	case result == nil:
		return nil
	}
	return json.Unmarshal(reply.Value, result)
}

func (b *browser) post(path string, body, result any) {
	b.t.Helper()
	if err := b.try(http.MethodPost, path, body, result); err != nil {
		b.t.Fatal(err)
	}
}

// checkConsole fails on exceptions and on violations of the Content-Security-Policy.
func (b *browser) checkConsole() {
	var entries []struct {
		Source  string `json:"source"`
		Message string `json:"message"`
	}
	b.post("/se/log", object{"type": "browser"}, &entries)
	for _, entry := range entries {
		if entry.Source != "network" {
			b.t.Errorf("browser console: %s", entry.Message)
		}
	}
}

func (b *browser) open(url string) {
	b.t.Helper()
	b.post("/url", object{"url": url}, nil)
}

// script evaluates a JavaScript expression, in which $ is document.querySelector.
func script(expression string) object {
	return object{"script": "const $ = (s) => document.querySelector(s); return String(" + expression + ")", "args": []any{}}
}

func (b *browser) eval(expression string) (value string) {
	b.t.Helper()
	b.post("/execute/sync", script(expression), &value)
	return value
}

func (b *browser) want(expression, want string) {
	b.t.Helper()
	if got := b.eval(expression); got != want {
		b.t.Errorf("%s is %q; want %q", expression, got, want)
	}
}

// waitFor waits until the value of an expression contains a text.
func (b *browser) waitFor(expression, text string) {
	b.t.Helper()
	eventually(b.t, fmt.Sprintf("%q in %s", text, expression), func() error {
		var got string
		if err := b.try(http.MethodPost, "/execute/sync", script(expression), &got); err != nil || strings.Contains(got, text) {
			return err
		}
		return fmt.Errorf("got %q", got)
	})
}

// waitForText waits until an element shows a text.
func (b *browser) waitForText(selector, text string) {
	b.t.Helper()
	b.waitFor(fmt.Sprintf("$(%q).innerText", selector), text)
}

func (b *browser) find(selector string) (element map[string]string) {
	b.t.Helper()
	b.post("/element", object{"using": "css selector", "value": selector}, &element)
	return element
}

// press types into the element that has the focus.
func (b *browser) press(keys string) {
	b.t.Helper()
	var actions []object
	for _, key := range keys {
		actions = append(actions, object{"type": "keyDown", "value": string(key)}, object{"type": "keyUp", "value": string(key)})
	}
	b.post("/actions", object{"actions": []object{{"type": "key", "id": "keyboard", "actions": actions}}}, nil)
}

// drag moves the pressed mouse between two horizontal offsets from an element's center.
func (b *browser) drag(selector string, from, to int) {
	b.t.Helper()
	b.eval(fmt.Sprintf("$(%q).scrollIntoView({block: 'center'})", selector))
	element := b.find(selector)
	b.post("/actions", object{"actions": []object{{"type": "pointer", "id": "mouse", "actions": []object{
		{"type": "pointerMove", "origin": element, "x": from, "y": 0}, {"type": "pointerDown", "button": 0},
		{"type": "pointerMove", "origin": element, "x": to, "y": 0}, {"type": "pointerUp", "button": 0},
	}}}}, nil)
}

func (b *browser) click(selector string) {
	b.t.Helper()
	b.drag(selector, 0, 0)
}

func (b *browser) devtools(command string, params object) {
	b.t.Helper()
	b.post("/goog/cdp/execute", object{"cmd": command, "params": params}, nil)
}

func (b *browser) screenshot(name string) {
	b.t.Helper()
	if *screenshots == "" {
		return
	}
	var png []byte
	if err := b.try(http.MethodGet, "/screenshot", nil, &png); err != nil {
		b.t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(*screenshots, name+".png"), png, 0o644); err != nil {
		b.t.Fatal(err)
	}
}
