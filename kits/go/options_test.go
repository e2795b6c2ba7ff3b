//go:build go1.25

package quorate

import (
	"errors"
	"reflect"
	"testing"
	"time"
)

func TestOptionsChangeTheVerdict(t *testing.T) {
	t.Parallel()
	noCrashes := map[string]int{"crashes": 0}
	isShort := func(states map[string]State) bool { return states["S2"]["applied"] == nil }
	isEqual := func(states map[string]State) bool { return reflect.DeepEqual(states["S1"], states["S2"]) }
	for name, test := range map[string]struct {
		change        func(*toy)
		fails, passes Options
		expected      string
	}{
		"Bounds":  {forgetful, Options{}, Options{Bounds: noCrashes}, "`agreement` is violated"},
		"Skip":    {forgetful, Options{}, Options{Skip: []string{"agreement", "progress"}}, "`agreement` is violated"},
		"Ordered": {needsOrder, Options{Bounds: noCrashes}, Options{Bounds: noCrashes, Ordered: true}, "overtaken"},
		"Leaders": {allLead, Options{}, Options{SeveralLeaders: true}, "`election safety` is violated"},
		"Once":    {appliesTwice, Options{AtMostOnce: true}, Options{}, "`at most once` is violated"},
		"Broken":  {countsOnOrder, Options{Bounds: noCrashes, Ordered: true, Reconnects: true}, Options{Bounds: noCrashes, Ordered: true}, "a gap"},
		"Events":  {canWipe, Options{Events: []string{"wipe"}}, Options{}, "is violated.*: wipe"},
		"Types":   {sendsDuration, Options{}, Options{Types: []any{time.Second}}, "Options.Types"},
		"Tick":    {correct, Options{Tick: 1}, Options{Tick: time.Second, Drift: 5}, "whole milliseconds"},
		"Invariants": {correct, Options{Invariants: map[string]Predicate{"short": isShort}},
			Options{Goals: map[string]Predicate{"equal": isEqual}}, "`short` is violated"},
	} {
		test.fails.Servers, test.passes.Servers, test.passes.Runs = 2, 2, few.Runs
		t.Run(name+" fails", func(t *testing.T) { try(t, test.change, test.fails).Fails(test.expected) })
		t.Run(name+" passes", func(t *testing.T) { try(t, test.change, test.passes).Passes("no violation") })
	}
}

func appliesTwice(s *toy) {
	s.Command = func(n int) error { return errors.Join(s.add(n), s.add(n)) }
}

func needsOrder(s *toy) {
	var sent, received int
	Receive(s.Node, "Count", func(_ string, count int) {
		if count < received {
			panic("overtaken")
		}
		received = count
	})
	onCommand(func(s *toy) {
		sent++
		s.Send(s.Names[1-s.Index], "Count", sent)
	})(s)
}

func countsOnOrder(s *toy) {
	var sent, received int
	Receive(s.Node, "Count", func(_ string, count int) {
		if received++; count != received {
			panic("a gap")
		}
	})
	onCommand(func(s *toy) {
		sent++
		s.Send(s.Names[1-s.Index], "Count", sent)
	})(s)
}

func allLead(s *toy) {
	s.State = func() State { return State{"applied": s.list, "role": "leader", "current_term": len(s.list)} }
}

func canWipe(s *toy) { s.Events = map[string]func(){"wipe": func() { s.list = nil }} }

func sendsDuration(s *toy) {
	Receive(s.Node, "Any", func(_ string, values []any) { _ = values[0].(time.Duration) })
	s.Send(s.Names[1-s.Index], "Any", []any{time.Second})
}

func TestReads(t *testing.T) {
	readsAt := func(name string) func(*toy) {
		return func(s *toy) {
			s.Read = func() (int, error) {
				if s.Name != name {
					return 0, errors.New("ask another server")
				}
				return append([]int{0}, s.list...)[len(s.list)], nil
			}
		}
	}
	options := Options{Servers: 2, Runs: 32, Reads: true}
	t.Run("fresh", func(t *testing.T) { try(t, readsAt("S1"), options).Passes("no violation") })
	t.Run("stale", func(t *testing.T) { try(t, readsAt("S2"), options).Fails("`linearizability` is violated") })
}

func TestOptionsThatFail(t *testing.T) {
	never := map[string]Predicate{"never": func(map[string]State) bool { return false }}
	for expected, options := range map[string]Options{
		"must not be negative": {Runs: -1},
		"needs Options.Tick":   {Drift: 5},
		"needs Server.Read":    {Reads: true},
		"Server.Events lacks":  {Events: []string{"wipe"}},
		"unexpected argument":  {Arguments: []string{"--wrong"}},
		"a goal panics":        {Invariants: map[string]Predicate{"broken": nil}},
		"`never`":              {Servers: 2, Runs: 2, Goals: never},
	} {
		t.Run(expected, func(t *testing.T) { try(t, correct, options).Fails(" " + expected) })
	}
}

func TestLaterArgumentsReplaceEarlierOnes(t *testing.T) {
	options := Options{Servers: 2, Runs: 500, Bounds: map[string]int{"commands": 2},
		Arguments: []string{"--runs", "9", "--set", "commands=3"}}
	try(t, correct, options).Passes("no violation in 9 runs.*commands.3")
}
