//go:build go1.25

// Overlay makes Go deterministic within the servers of a test, and lets their clocks move while they wait for a mutex:
//
//	go test -overlay $(go run quorate/overlay)
//
// It writes changed copies of a few files of Go's library into the user's cache, and prints the path of their list.
// The installation of Go stays as it is. The first build takes longer, because it compiles the library again.
package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

func main() {
	list, err := run()
	if err != nil {
		fmt.Fprintln(os.Stderr, "quorate/overlay:", err)
		// Without a word here, -overlay would take the next argument.
		fmt.Println("no-overlay-was-written")
		os.Exit(1)
	}
	fmt.Println(list)
}

func run() (string, error) {
	if len(os.Args) > 1 {
		return "", errors.New("usage: go test -overlay $(go run quorate/overlay)")
	}
	output, err := exec.Command("go", "env", "GOVERSION", "GOROOT", "GOMODCACHE").Output()
	if err != nil {
		return "", fmt.Errorf("go env: %w", err)
	}
	version, paths, _ := strings.Cut(strings.TrimSpace(string(output)), "\n")
	root, modules, _ := strings.Cut(paths, "\n")
	if err := checkRoot(root, modules); err != nil {
		return "", err
	}
	texts, err := patch(version, root)
	if err != nil {
		return "", err
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	name := fmt.Sprintf("overlay-%08x", crc32.ChecksumIEEE(fmt.Append(nil, texts)))
	return write(filepath.Join(cache, "quorate", name), texts)
}

// checkRoot refuses a toolchain that GOTOOLCHAIN has put among the modules, where Go allows no overlay.
func checkRoot(root, modules string) error {
	if modules == "" || !strings.HasPrefix(root, modules+string(filepath.Separator)) {
		return nil
	}
	return fmt.Errorf("Go allows no overlay for a toolchain in its module cache; copy it elsewhere, and run that copy:\n"+
		"  cp -R %q ~/go-toolchain && chmod -R u+w ~/go-toolchain && export PATH=~/go-toolchain/bin:$PATH", root)
}

// patch returns the new texts by the paths of the originals. It takes any release of Go that has all the old texts.
func patch(version, root string) (map[string]string, error) {
	texts := map[string]string{}
	for _, edit := range edits {
		fits := false
		for file := range strings.FieldsSeq(edit.files) {
			path := filepath.Join(root, "src", file)
			original, err := os.ReadFile(path)
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				return nil, err
			}
			if text := cmp.Or(texts[path], string(original)); strings.Contains(text, edit.old) {
				texts[path] = strings.ReplaceAll(text, edit.old, strings.ReplaceAll(edit.new, "@", edit.old))
				fits = true
			}
		}
		if !fits {
			return nil, fmt.Errorf("the overlay does not fit %s, which lacks `%s` in %s; the kit also works without it",
				version, edit.old, edit.files)
		}
	}
	return texts, nil
}

func write(folder string, texts map[string]string) (string, error) {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return "", err
	}
	copies := map[string]string{}
	for path, text := range texts {
		copies[path] = filepath.Join(folder, filepath.Base(filepath.Dir(path))+"-"+filepath.Base(path))
		if err := replace(copies[path], []byte(text)); err != nil {
			return "", err
		}
	}
	list, err := json.Marshal(map[string]any{"Replace": copies})
	if err != nil {
		return "", err
	}
	path := filepath.Join(folder, "overlay.json")
	return path, replace(path, list)
}

// replace is atomic, because another build may be reading the file.
func replace(path string, text []byte) error {
	draft := fmt.Sprint(path, ".", os.Getpid())
	if err := os.WriteFile(draft, text, 0o644); err != nil {
		return err
	}
	return os.Rename(draft, path)
}
