//go:build go1.25

package quorate

import (
	cryptorand "crypto/rand"
	"fmt"
	oldrand "math/rand"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

const here = `\w+/hazards_test.go:\d+`

func TestPanicsAreViolations(t *testing.T) {
	for expected, act := range map[string]func(*toy){
		"index out of range": func(s *toy) { s.list[99]++ },
		"in a goroutine":     func(*toy) { go func() { panic("in a goroutine") }() },
		"unlocked mutex":     func(*toy) { new(sync.Mutex).Unlock() },
	} {
		t.Run(expected, func(t *testing.T) {
			try(t, onCommand(act), few).Fails("`no error` is violated", expected+".*"+here)
		})
	}
}

func TestHazardsAreNoViolations(t *testing.T) {
	t.Parallel()
	outside := make(chan int)
	starts := 0
	shared := sync.OnceValue(func() chan int { return make(chan int, 9999) })
	for name, test := range map[string]struct {
		change   func(*toy)
		expected string
	}{
		"socket":        {onCommand(listen), "real socket or file at " + here},
		"busy":          {onCommand(spin), "busy loop at " + here},
		"outside":       {onCommand(func(*toy) { <-outside }), here + " for a channel or goroutine from outside"},
		"shared":        {onCommand(func(*toy) { shared() <- 1 }), here + " has leaked from another server"},
		"stop panics":   {func(s *toy) { s.Stop = func() { panic("late") } }, "late, at " + here + ".* outlived a crash"},
		"stop blocks":   {func(s *toy) { s.Stop = func() { <-outside } }, here + ".* outlived a crash"},
		"start blocks":  {func(*toy) { select {} }, "does not return"},
		"no state":      {func(s *toy) { s.State = nil }, "Server.State is missing"},
		"counter":       {func(s *toy) { starts++; s.Disk.Set(fmt.Sprint(starts), []byte{}) }, "The usual causes in Go"},
		"state panics":  {func(s *toy) { s.State = func() State { panic("oops") } }, "panics at " + here + ": oops"},
		"state blocks":  {func(s *toy) { s.State = func() State { select {} } }, "shows the state blocks"},
		"state no data": {func(s *toy) { s.State = func() State { return State{"c": outside} } }, "chan int is no data"},
		"no receiver":   {onCommand(func(s *toy) { s.Send("S0", "Fetch", 0) }), `sends to "S0"`},
		"no handler":    {onCommand(func(s *toy) { s.Send("S1", "Other", 0) }), "no function for the message Other"},
		"wrong type":    {onCommand(func(s *toy) { s.Send("S1", "Fetch", "x") }), `Fetch does not fit \*int`},
		"interface":     {func(s *toy) { Receive(s.Node, "Any", func(string, any) {}) }, "needs concrete types"},
		"private":       {onCommand(func(s *toy) { s.Send("S1", "Fetch", struct{ n int }{1}) }), "private field n"},
	} {
		t.Run(name, func(t *testing.T) { try(t, test.change, few).Aborts(test.expected) })
	}
}

func listen(s *toy) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err == nil {
		_, err = listener.Accept()
	}
	s.Abort(err)
}

func spin(*toy) {
	for began := time.Now(); time.Since(began) < time.Second; {
	}
}

func TestErrorOfTheTestIsNoticed(t *testing.T) {
	if buildSetting("-race") != "" {
		try(t, correct, few).Passes("data races are not reported")
		return
	}
	try(t, onCommand(func(*toy) { t.Error("wrong") }), few).Aborts("report a bug by a panic")
}

func TestHarmlessLeakIsARemark(t *testing.T) {
	try(t, func(s *toy) { s.Stop = func() {} }, few).Passes(`started at \w+/toy_test.go:\d+ outlives Server.Stop`)
}

func TestMutexAcrossSleepNeedsOverlay(t *testing.T) {
	result := try(t, func(*toy) {
		var mutex sync.Mutex
		for range 2 {
			go func() {
				mutex.Lock()
				defer mutex.Unlock()
				time.Sleep(time.Second)
			}()
		}
	}, few)
	if overlay == nil {
		result.Aborts("waits for a mutex at "+here, "go run quorate/overlay")
	} else {
		result.Passes("no violation")
	}
}

func showing(draw func(*toy) string) func(*toy) {
	return onCommand(func(s *toy) {
		drawn := draw(s)
		fmt.Println("servers may print", drawn)
		s.Disk.Set(drawn, []byte{})
	})
}

func TestGeneratorsAreSeeded(t *testing.T) {
	draw := func(s *toy) string { return fmt.Sprint(s.Rand.Int(), oldrand.Int(), cryptorand.Text(), time.Now()) }
	try(t, showing(draw), few, "GODEBUG=asynctimerchan=1,randseednop=1").Passes("no violation")
}

func TestOnePreemptionIsNoNondeterminism(t *testing.T) {
	// Only the first command of all processes can remove this folder.
	const variable = "KITTEST_ONCE"
	once := os.Getenv(variable)
	if once == "" {
		once = t.TempDir()
	}
	// With few kinds of events, a later run takes the same step again.
	options := Options{Servers: 2, Runs: 16, Bounds: map[string]int{"elections": 0, "crashes": 0}}
	try(t, showing(func(*toy) string {
		isSlow := os.Remove(once) == nil
		var isOvertaken atomic.Bool
		go isOvertaken.Store(true)
		for isSlow && !isOvertaken.Load() {
		}
		return fmt.Sprint(isOvertaken.Load())
	}), options, variable+"="+once).Passes("no violation", "a rare result")
}

func TestNondeterminismNeedsOverlay(t *testing.T) {
	generator := oldrand.New(oldrand.NewSource(time.Now().UnixNano()))
	result := try(t, showing(func(*toy) string {
		ready := make(chan int)
		close(ready)
		chosen := map[int]bool{}
		for i := range 40 {
			select {
			case <-ready:
				chosen[i] = true
			case <-ready:
			}
		}
		digest := rand.Int() + generator.Int()
		for i := range chosen {
			digest = 31*digest + i
		}
		return fmt.Sprint(digest)
	}), few)
	if overlay == nil {
		result.Aborts("not deterministic", "The usual causes in Go", "go run quorate/overlay")
	} else {
		result.Passes("no violation")
	}
}
