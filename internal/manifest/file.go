// Package manifest reads Kubernetes objects from YAML and JSON files, and writes edits back
// without reformatting the rest.
package manifest

import (
	"bytes"
	"cmp"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

// File is a parsed file.
type File struct {
	Name string
	// Objects are in file order, with each List replaced by its items.
	Objects []*Object

	documents []*document
	encoding  encoding.Encoding
}

// Error is a problem at a line of a file.
type Error struct {
	File    string
	Line    int
	Message string
	Fix     string
}

func (e *Error) Error() string {
	return fmt.Sprintf("%s:%d: %s; %s", e.File, e.Line, e.Message, e.Fix)
}

// Parse reads a file's content. The name is for messages. A syntax error is an *Error.
func Parse(name string, data []byte) (*File, error) {
	f := &File{Name: name, encoding: detectEncoding(data)}
	data, err := f.encoding.NewDecoder().Bytes(data)
	if err != nil {
		return nil, &Error{name, 1, err.Error(), "save the file as UTF-8"}
	}
	if !bytes.Contains(data, []byte("\n")) {
		data = bytes.ReplaceAll(data, []byte("\r"), []byte("\n"))
	}
	offset := 0
	for _, text := range split(string(data)) {
		f.documents = append(f.documents, &document{file: name, text: text, offset: offset})
		offset += strings.Count(text, "\n")
	}
	if err := f.eachDocument(func(_ int, d *document) error { return d.parse() }); err != nil {
		return nil, err
	}
	for _, d := range f.documents {
		f.Objects = append(f.Objects, d.objects...)
	}
	return f, nil
}

// detectEncoding recognizes UTF-16, which is what > writes in Windows PowerShell.
func detectEncoding(data []byte) encoding.Encoding {
	switch {
	case bytes.HasPrefix(data, []byte("\xff\xfe")):
		return unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)
	case bytes.HasPrefix(data, []byte("\xfe\xff")):
		return unicode.UTF16(unicode.BigEndian, unicode.UseBOM)
	}
	return encoding.Nop
}

// eachDocument uses all cores, and returns the first error in file order.
func (f *File) eachDocument(do func(int, *document) error) error {
	errs := make([]error, len(f.documents))
	workers := min(runtime.GOMAXPROCS(0), len(errs))
	var wg sync.WaitGroup
	for first := range workers {
		wg.Go(func() {
			for i := first; i < len(errs); i += workers {
				errs[i] = do(i, f.documents[i])
			}
		})
	}
	wg.Wait()
	return cmp.Or(errs...)
}

// Changed reports whether any object differs from what was read.
func (f *File) Changed() bool { return slices.ContainsFunc(f.documents, (*document).changed) }

func (f *File) render() ([]string, error) {
	texts := make([]string, len(f.documents))
	err := f.eachDocument(func(i int, d *document) (err error) {
		if texts[i], err = d.render(); err != nil {
			return fmt.Errorf("%s:%d: encode the edited document: %w", f.Name, d.offset+1, err)
		}
		return nil
	})
	return texts, err
}

// Bytes returns the file with all edits, in its original format and encoding.
func (f *File) Bytes() ([]byte, error) {
	texts, err := f.render()
	if err != nil {
		return nil, err
	}
	return f.encoding.NewEncoder().Bytes([]byte(strings.Join(texts, "")))
}

// Objects returns the objects of all files.
func Objects(files []*File) []*Object {
	var objects []*Object
	for _, f := range files {
		objects = append(objects, f.Objects...)
	}
	return objects
}
