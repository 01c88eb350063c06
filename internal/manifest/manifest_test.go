package manifest

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

const (
	plain  = "kind: ScaledObject\nmetadata:\n  name: a/b\nspec:\n  triggers:\n  - type: redis\n"
	asJSON = `{"kind":"ScaledObject","metadata":{"name":"a/b"},"spec":{"triggers":[{"type":"redis"}]}}`
)

func parse(t *testing.T, text string) *File {
	t.Helper()
	f, err := Parse("f.yaml", []byte(text))
	if err != nil {
		t.Fatalf("%v in:\n%s", err, text)
	}
	return f
}

func rendered(t *testing.T, f *File) string {
	t.Helper()
	data, err := f.Bytes()
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func addTrigger(o *Object) { o.Set(String("cron"), "spec", "triggers", "-", "type") }

func spellings() map[string]string {
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(plain)
	return map[string]string{
		"plain":           plain,
		"CRLF":            strings.ReplaceAll("# note\n---\n"+plain, "\n", "\r\n"),
		"BOM":             byteOrderMark + "---\n" + plain,
		"UTF-16":          utf16,
		"no last newline": strings.TrimSpace(plain),
		"empty documents": "---\n---\n# nothing\n--- # here\n" + plain + "...\n---\n",
		"directive":       "%YAML 1.1\n---\n" + plain,
		"List":            "kind: List\nitems:\n- " + strings.ReplaceAll(strings.TrimSpace(plain), "\n", "\n  "),
		"anchors":         "kind: List\nx: &t {type: redis}\nz: &m {name: a/b}\nitems:\n- kind: ScaledObject\n  metadata: *m\n  spec:\n    triggers:\n    - <<: *t\n",
		"JSON":            asJSON,
		"JSON with BOM":   byteOrderMark + asJSON + "\r\n",
		"JSON array":      "[" + asJSON + "]",
		"JSON stream":     `{"escapes":"\/\\/\ud83d\ude00"}` + "\n" + asJSON + "\n",
	}
}

func TestEverySpellingReadsAndEditsAlike(t *testing.T) {
	for name, text := range spellings() {
		t.Run(name, func(t *testing.T) {
			f := parse(t, text)
			addTrigger(f.Objects[0])
			f = parse(t, rendered(t, f))
			if got, want := string(JSON(f.Objects[0].Get())), strings.Replace(asJSON, "]", `,{"type":"cron"}]`, 1); got != want || len(f.Objects) != 1 {
				t.Errorf("got %s, want %s", got, want)
			}
			f.Objects[0].Delete(TriggerPath(1)...)
			if got := rendered(t, f); got != text {
				t.Errorf("undoing the edit gives %q, want %q", got, text)
			}
		})
	}
}

func TestEditsKeepTheOtherLines(t *testing.T) {
	const text = `kind:   ScaledObject    # aligned

spec:
    triggers:
        # first
        - type: redis # queue
          tls: 'on'
          old: x
          query: >
            a
              b
          # disabled: 1

    # limit
    max: 3
`
	f := parse(t, text)
	o := f.Objects[0]
	o.Set(String("no"), TriggerPath(0, "type")...)
	o.Rename("source.tls", TriggerPath(0, "tls")...)
	o.Delete(TriggerPath(0, "old")...)
	o.Set(Int(4), "spec", "max")
	addTrigger(o)
	want := strings.NewReplacer("redis", `"no"`, "tls", "source.tls", "          old: x\n", "", "3", "4", "1\n", "1\n        - type: cron\n").Replace(text)
	if got := rendered(t, f); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestEditDoesNotLeakThroughAnAlias(t *testing.T) {
	f := parse(t, "kind: X # kept\nup: &rules\n  window: 1\ndown: *rules\n")
	f.Objects[0].Set(Int(2), "up", "window")
	if got := rendered(t, f); got != "kind: X # kept\nup:\n  window: 2\ndown:\n  window: 1\n" {
		t.Error(got)
	}
}

func TestDiffOfAListWithoutAFinalNewline(t *testing.T) {
	f := parse(t, "- kind: A\n- kind: B")
	for _, o := range f.Objects {
		o.Set(Int(1), "x")
	}
	var got strings.Builder
	const end = "\n\\ No newline at end of file\n"
	want := "--- f.yaml\n+++ f.yaml\n@@ -1,2 +1,4 @@\n - kind: A\n+  x: 1\n-- kind: B" + end + "+- kind: B\n+  x: 1" + end
	if err := Diff(&got, []*File{f}); err != nil || got.String() != want {
		t.Error(err, got.String())
	}
}

func TestErrorsNameTheLine(t *testing.T) {
	for text, want := range map[string]string{
		"a: 1\nb: c: d\n":                "f.yaml:9: invalid YAML",
		"a: 1\nb: {{ .Values.b }}\n":     "f.yaml:9: this is an unrendered template",
		"{{- if .Values.on }}\n" + plain: "f.yaml:8: this is an unrendered template",
		plain + "x: '{{ .Values.x }}'\n": "f.yaml:14: this is an unrendered template",
		plain + plain:                    "f.yaml:14: kind is set twice",
		"a: &a [*a]\n":                   "f.yaml:8: the YAML is circular",
		"a: 1\n# caf\xe9\n":              "f.yaml:9: the text is not UTF-8",
		"  a: 1\nb: 2\n":                 "f.yaml:8: invalid YAML",
	} {
		if _, err := Parse("f.yaml", []byte(plain+"---\n"+text)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
	parse(t, "kind: ConfigMap\ndata:\n  t: '{{ .Values.x }}'\n")
}

func TestSaveChangesAllFilesOrNone(t *testing.T) {
	dir := t.TempDir()
	a, b, link := filepath.Join(dir, "a.txt"), filepath.Join(dir, "b.yaml"), filepath.Join(dir, "a.yaml")
	if err := errors.Join(os.WriteFile(a, []byte(plain), 0o700), os.WriteFile(b, []byte(plain), 0o400), os.Symlink(a, link)); err != nil {
		t.Fatal(err)
	}
	files, err := Read([]string{dir, b}, nil)
	if err != nil || len(files) != 2 {
		t.Fatalf("%d files, %v", len(files), err)
	}
	for _, o := range Objects(files) {
		addTrigger(o)
	}
	err = Save(files)
	entries, _ := os.ReadDir(dir)
	if data, _ := os.ReadFile(a); err == nil || string(data) != plain || len(entries) != 3 {
		t.Fatalf("with a read-only file: %v, %v, %s", err, entries, data)
	}
	err = Save(files[:1])
	info, _ := os.Stat(a)
	if data, _ := os.ReadFile(a); err != nil || !bytes.Contains(data, []byte("cron")) || info.Mode() != 0o700 {
		t.Errorf("through a link: %v, %v, %s", err, info.Mode(), data)
	}
}

func FuzzParse(f *testing.F) {
	for _, text := range spellings() {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		file, err := Parse("f.yaml", []byte(text))
		if err != nil || len(file.Objects) == 0 {
			return
		}
		addTrigger(file.Objects[0])
		data, err := file.Bytes()
		if err != nil {
			return
		}
		if again := parse(t, string(data)); !bytes.Equal(JSON(again.Objects[0].Get("spec")), JSON(file.Objects[0].Get("spec"))) {
			t.Errorf("the edit was written as %q", data)
		}
	})
}
