//go:build go1.25

package quorate

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"quorate/internal/kittest"
)

func TestCorrectServerPasses(t *testing.T) {
	try(t, correct, few).Passes("no violation in 16 runs", "other orders of threads")
}

func TestCounterexampleReplays(t *testing.T) {
	t.Parallel()
	body := func() {
		Simulate(t, toyWith(correct), few)
		if os.Getenv("REPAIRED") == "" {
			Simulate(t, toyWith(forgetful), few)
		} else {
			Simulate(t, toyWith(correct), few)
		}
	}
	kittest.Run(t, body).Fails("no violation", "`agreement` is violated", "@2/counterexample.html", "dlv test")
	folder := filepath.Join(packageFolder, ".quorate", t.Name()+"@2")
	if _, err := os.Stat(filepath.Join(folder, "counterexample.html")); err != nil {
		t.Error(err)
	}
	kittest.Run(t, body, "QUORATE_REPLAY="+folder).Fails(`→ {"do":"crash"`, `← .*"applied":\[1\]`, "agreement")
	kittest.Run(t, body, "QUORATE_REPLAY="+folder, "REPAIRED=1").Passes(`→ {"do":"crash"`)
	kittest.Run(t, body, "QUORATE_REPLAY=missing/"+t.Name()).Fails("names no counterexample")
}

func TestReplayLineStopsAtBreakpoint(t *testing.T) {
	if os.Getenv("KITTEST_DEBUGGER") == "" {
		t.Skip("needs dlv and a build without optimisation; `.ci/kit_go --all` runs it")
	}
	line := regexp.MustCompile(`cd .* dlv test.*`).FindString(try(t, forgetful, few).Output)
	debugger := exec.Command("sh", "-c", strings.Replace(line, "dlv test", "dlv test --allow-non-terminal-interactive", 1))
	debugger.Stdin = strings.NewReader("break quorate.(*toy).add\ncontinue\nprint s.Name\nclearall\ncontinue\nquit\n")
	kittest.Command(t, debugger).Passes(`hits goroutine`, `\(dlv\) "S1"`, "agreement")
}

func TestSubtestsHaveTheirOwnAdapters(t *testing.T) {
	t.Parallel()
	kittest.Run(t, func() {
		Simulate(t, toyWith(correct), few)
		for name, change := range map[string]func(*toy){"it's (a": correct, "it's (a bug)": forgetful} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				Simulate(t, toyWith(change), few)
			})
		}
	}).Fails(`PASS: \w+/it's_\(a `, `FAIL: \w+/it's_\(a_bug\)`, "`agreement` is violated")
}

func TestCrashBetweenWrites(t *testing.T) {
	withPair := func(write func(*toy)) func(*toy) {
		return func(s *toy) {
			if len(s.Disk.Get("a")) != len(s.Disk.Get("b")) {
				panic("half a pair")
			}
			onCommand(write)(s)
		}
	}
	t.Run("two", func(t *testing.T) {
		try(t, withPair(func(s *toy) {
			s.Disk.Set("a", []byte{1})
			s.Disk.Set("b", []byte{1})
		}), Options{}).Fails("is violated", "half a pair")
	})
	t.Run("batch", func(t *testing.T) {
		try(t, withPair(func(s *toy) { s.Disk.SetAll("pair", map[string][]byte{"a": {1}, "b": {1}}) }), few).Passes()
	})
}

func TestCrashedServerIsCutOff(t *testing.T) {
	try(t, func(s *toy) {
		s.Stop = func() {
			s.Disk.Set("list", []byte("[999]"))
			s.Send("S1", "Unknown", 0)
		}
	}, few).Passes("no violation")
}

func TestMissingProgram(t *testing.T) {
	try(t, correct, few, "QUORATE_PROGRAM=", "PATH=").Fails("docs/your-code.md says how to install it")
}

func TestAdapterWithoutProgram(t *testing.T) {
	try(t, correct, few, "QUORATE_ADAPTER=1").Fails("descriptor 3 is not open")
}

func showsSum(s *toy) {
	s.State = func() State {
		sum := 0
		for _, n := range s.list {
			sum += n
		}
		return State{"applied": Machine{Index: uint64(len(s.list)), State: map[string]int{"sum": sum}}}
	}
}

func TestAnyStateCanBeShown(t *testing.T) { try(t, showsSum, few).Passes("no violation") }

func TestEqualIndexesNeedEqualStates(t *testing.T) {
	try(t, func(s *toy) { showsSum(s); forgetful(s) }, few).Fails("`agreement` is violated", "index 1")
}

func TestDirectoryOutlastsCrashesButNoRun(t *testing.T) {
	try(t, func(s *toy) {
		path := filepath.Join(s.Directory(), "list")
		saved, _ := os.ReadFile(path) // A new directory is empty.
		_ = json.Unmarshal(saved, &s.list)
		s.Command = func(n int) error {
			if s.Name != "S1" {
				return nil
			}
			s.list = append(s.list, n)
			saved, _ := json.Marshal(s.list)
			return os.WriteFile(path, saved, 0o600)
		}
	}, few).Passes("no violation")
}

func TestAStepCanMakeSeveralTemporaryFiles(t *testing.T) {
	try(t, onCommand(func(s *toy) {
		for range 2 {
			if _, err := os.MkdirTemp(s.Directory(), ""); err != nil {
				panic(err)
			}
		}
	}), few).Passes("no violation")
}

func TestPanicIsNoNondeterminism(t *testing.T) {
	result := try(t, onCommand(func(s *toy) { _ = []int{0, 0}[len(s.list)] }), few)
	result.Fails("`no error` is violated")
	if strings.Contains(result.Output, "not deterministic") {
		t.Error(result.Output)
	}
}
