//go:build go1.25

package main

import (
	"go/build"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func TestEditsFitThisGo(t *testing.T) {
	texts, err := patch(runtime.Version(), build.Default.GOROOT)
	if err != nil {
		t.Fatal(err)
	}
	for path, text := range texts {
		if _, err := parser.ParseFile(token.NewFileSet(), path, text, 0); err != nil {
			t.Error(err)
		}
	}
}

func TestTheSourcesDecideAndNotTheVersion(t *testing.T) {
	for _, version := range []string{"go1.25.1", "go1.27.0", "devel"} {
		if _, err := patch(version, build.Default.GOROOT); err != nil {
			t.Errorf("%s: %v", version, err)
		}
	}
}

func TestUnknownSourcesAreRefused(t *testing.T) {
	root := t.TempDir()
	path := filepath.Join(root, "src", edits[0].files)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte("package runtime"), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := patch("go1.99", root); err == nil || !strings.Contains(err.Error(), "go1.99, which lacks") {
		t.Error(err)
	}
}

func TestAToolchainAmongTheModulesIsRefusedWithTheCure(t *testing.T) {
	if err := checkRoot("/go/mod/toolchain", "/go/mod"); err == nil || !strings.Contains(err.Error(), "cp -R") {
		t.Error(err)
	}
	if err := checkRoot("/go/modern", "/go/mod"); err != nil {
		t.Error(err)
	}
}
