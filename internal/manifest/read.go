package manifest

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Read parses files, directories and, for "-", standard input. It searches directories
// recursively for YAML and JSON files that are not hidden. It returns the readable files,
// and the errors of the others combined by errors.Join.
func Read(paths []string, stdin io.Reader) ([]*File, error) {
	var files []*File
	var errs []error
	seen := map[string]bool{}
	for _, path := range paths {
		names, err := list(path)
		errs = append(errs, err)
		for _, name := range names {
			if seen[filepath.Clean(name)] {
				continue
			}
			seen[filepath.Clean(name)] = true
			if f, err := readFile(name, stdin); err != nil {
				errs = append(errs, err)
			} else {
				files = append(files, f)
			}
		}
	}
	return files, errors.Join(errs...)
}

func list(path string) ([]string, error) {
	info, err := os.Stat(path)
	if isDir := err == nil && info.IsDir(); !isDir {
		return []string{path}, nil
	}
	var names []string
	err = fs.WalkDir(os.DirFS(path), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return fmt.Errorf("read directory %s: %w", path, err)
		}
		hidden := name != "." && strings.HasPrefix(entry.Name(), ".")
		if hidden && entry.IsDir() {
			return fs.SkipDir
		}
		if !hidden && !entry.IsDir() && slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(name))) {
			names = append(names, filepath.Join(path, name))
		}
		return nil
	})
	if err == nil && len(names) == 0 {
		err = fmt.Errorf("directory %s has no .yaml, .yml or .json files", path)
	}
	return names, err
}

func readFile(name string, stdin io.Reader) (*File, error) {
	var data []byte
	var err error
	if name == "-" {
		name = "stdin"
		data, err = io.ReadAll(stdin)
	} else {
		data, err = os.ReadFile(name)
	}
	if err != nil {
		return nil, err
	}
	return Parse(name, data)
}
