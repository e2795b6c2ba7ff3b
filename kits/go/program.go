//go:build go1.25

package quorate

import (
	"bytes"
	"cmp"
	"flag"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
)

const (
	programVariable = "QUORATE_PROGRAM"
	optionsVariable = "QUORATE_OPTIONS"
	replayVariable  = "QUORATE_REPLAY"
	adapterVariable = "QUORATE_ADAPTER"
	// testVariable names the adapter's test, since -test.run also selects its parents and subtests.
	testVariable = "QUORATE_TEST"
)

var (
	// packageFolder is read before any test can change the working directory.
	packageFolder, _ = os.Getwd()
	callsOfTest      = map[*testing.T]int{}
	callsMutex       sync.Mutex
)

// A test is one call of Simulate. It runs the program, with its own executable as the adapter.
type test struct {
	*testing.T
	options Options
	number  int
	folder  string
}

func newTest(t *testing.T, options Options) test {
	callsMutex.Lock()
	defer callsMutex.Unlock()
	callsOfTest[t]++
	number := callsOfTest[t]
	name := strings.ReplaceAll(url.QueryEscape(t.Name()), "%2F", "+")
	if number > 1 {
		name += "@" + strconv.Itoa(number)
	}
	return test{t, options, number, filepath.Join(packageFolder, ".quorate", name)}
}

func (t test) simulate() {
	t.Helper()
	t.run("simulate", "--kit="+t.folder, "--kit-debugger="+t.replayLine(), "--kit-nondeterminism="+nondeterminismAdvice)
}

// replay executes a counterexample in this process, and then asks the program whether it still is one.
func (t test) replay(folder string, cluster *cluster) {
	t.Helper()
	requests, err := os.ReadFile(filepath.Join(folder, "requests.jsonl"))
	if err != nil {
		t.Fatalf("%s names no counterexample: %v", replayVariable, err)
	}
	restore := tameRuntime()
	for line := range bytes.Lines(requests) {
		fmt.Printf("→ %s", line)
		fmt.Printf("← %s\n", cluster.answer(parseRequest(line)))
	}
	restore()
	t.run("replay", filepath.Join(folder, "counterexample.json"), "--kit="+folder)
}

// run runs the program with these words and the user's arguments, and fails the test unless it passes.
func (t test) run(words ...string) {
	t.Helper()
	program, err := exec.LookPath(cmp.Or(os.Getenv(programVariable), "quorate"))
	if err != nil {
		t.Fatalf("quorate: %v\nPut the program quorate into PATH, or set QUORATE_PROGRAM; docs/your-code.md says how to install it.", err)
	}
	executable, err := os.Executable()
	if err != nil {
		t.Fatalf("quorate: %v", err)
	}
	command := exec.Command(program, slices.Concat(words, t.options.arguments(), []string{"--", executable}, t.selection())...)
	command.Dir = packageFolder
	command.Env = append(os.Environ(), adapterVariable+"="+strconv.Itoa(t.number), testVariable+"="+t.Name())
	// Adapters end without their cleanups, so their temporary files go where this test removes them.
	temporary := t.TempDir()
	command.Env = append(command.Env, "TMPDIR="+temporary, "GOTMPDIR="+temporary)
	report, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("quorate: %v\n%s", err, report)
	}
	t.Log("\n" + string(report))
}

// selection returns the flags that make the executable repeat this test.
func (t test) selection() []string {
	flags := []string{"-test.run=^" + strings.ReplaceAll(regexp.QuoteMeta(t.Name()), "/", "$/^") + "$"}
	flag.Visit(func(given *flag.Flag) {
		if given.Name == "test.short" || !strings.HasPrefix(given.Name, "test.") {
			flags = append(flags, "-"+given.Name+"="+given.Value.String())
		}
	})
	return flags
}

func (t test) replayLine() string {
	words := []string{"cd", quote(packageFolder), "&&", replayVariable + "=" + quote(t.folder)}
	if os.Getenv("GO111MODULE") == "off" {
		words = append(words, "GO111MODULE=off", "GOPATH="+quote(os.Getenv("GOPATH")))
	}
	if options := os.Getenv(optionsVariable); strings.Contains(options, "--skip") {
		words = append(words, optionsVariable+"="+quote(options))
	}
	words = append(words, "dlv", "test")
	var buildFlags []string
	if tags := buildSetting("-tags"); tags != "" {
		buildFlags = append(buildFlags, "-tags="+tags)
	}
	if overlay != nil {
		buildFlags = append(buildFlags, "-overlay=$(go run quorate/overlay)")
	}
	if buildFlags != nil {
		words = append(words, `--build-flags="`+strings.Join(buildFlags, " ")+`"`)
	}
	words = append(words, "--")
	for _, word := range t.selection() {
		words = append(words, quote(word))
	}
	return strings.Join(words, " ")
}

func buildSetting(key string) string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, setting := range info.Settings {
			if setting.Key == key {
				return setting.Value
			}
		}
	}
	return ""
}

// quote protects a word from the shell.
func quote(word string) string {
	if regexp.MustCompile(`^[\w./+@=-]+$`).MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
