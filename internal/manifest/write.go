package manifest

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// Print writes the files with their edits as one UTF-8 stream that kubectl can apply.
func Print(w io.Writer, files []*File) error {
	var out bytes.Buffer
	for _, f := range files {
		texts, err := f.render()
		if err != nil {
			return err
		}
		for _, text := range texts {
			text = strings.TrimPrefix(text, byteOrderMark)
			if len(files) > 1 && !isSeparator(text) {
				out.WriteString("---\n")
			}
			out.WriteString(text)
			if len(files) > 1 && !strings.HasSuffix(text, "\n") {
				out.WriteByte('\n')
			}
		}
	}
	_, err := out.WriteTo(w)
	return err
}

// Save replaces each changed file atomically. It replaces none until all have been written.
func Save(files []*File) error {
	staged := map[string]string{}
	defer func() {
		for temporary := range staged {
			_ = os.Remove(temporary)
		}
	}()
	for _, f := range files {
		if !f.Changed() {
			continue
		}
		if err := f.stage(staged); err != nil {
			return fmt.Errorf("write %s: %w; no file was changed", f.Name, err)
		}
	}
	for temporary, target := range staged {
		if err := os.Rename(temporary, target); err != nil {
			return fmt.Errorf("replace %s: %w", target, err)
		}
	}
	return nil
}

// stage writes a temporary file, and records which file it will replace.
func (f *File) stage(staged map[string]string) error {
	data, err := f.Bytes()
	if err != nil {
		return err
	}
	target, err := filepath.EvalSymlinks(f.Name)
	if err != nil {
		return err
	}
	info, err := os.Stat(target)
	if err != nil {
		return err
	}
	if !info.Mode().IsRegular() || info.Mode().Perm()&0o222 == 0 {
		return errors.New("not a writable file")
	}
	temporary, err := os.CreateTemp(filepath.Dir(target), ".dashpot-*")
	if err != nil {
		return err
	}
	staged[temporary.Name()] = target
	_, err = temporary.Write(data)
	return errors.Join(err, temporary.Chmod(info.Mode().Perm()), temporary.Sync(), temporary.Close())
}
