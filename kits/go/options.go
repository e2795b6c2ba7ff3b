//go:build go1.25

package quorate

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"
)

const (
	defaultRuns  = 300
	defaultDrift = 10
)

func (o *Options) validate() error {
	switch {
	case o.Servers < 0 || o.Runs < 0 || o.Drift < 0 || o.Tick < 0 || o.LongestTimeout < 0:
		return errors.New("the numbers in Options must not be negative")
	case o.Tick%time.Millisecond != 0:
		return fmt.Errorf("Options.Tick must be whole milliseconds, but is %v", o.Tick)
	case o.Drift != 0 && o.Tick == 0:
		return errors.New("Options.Drift needs Options.Tick")
	case o.Reconnects && !o.Ordered:
		return errors.New("Options.Reconnects needs Options.Ordered")
	}
	return nil
}

// declaration returns the answer to `begin`.
func (o *Options) declaration() map[string]any {
	bounds := map[string]int{}
	if o.Servers > 0 {
		bounds["servers"] = o.Servers
	}
	if o.Tick > 0 {
		bounds["drift"] = cmp.Or(o.Drift, defaultDrift)
	}
	maps.Copy(bounds, o.Bounds)
	events := map[string]int{}
	for _, name := range o.Events {
		events[name] = 0
	}
	declared := map[string]any{
		"threads":         true,
		"virtual_time":    true,
		"calls":           true,
		"reconnects":      o.Reconnects,
		"bounds":          bounds,
		"events":          events,
		"several_leaders": o.SeveralLeaders,
		"at_most_once":    o.AtMostOnce,
		"judges":          len(o.Invariants)+len(o.Goals) > 0,
	}
	if o.Ordered {
		declared["network"] = "ordered"
	}
	if o.Reads {
		declared["clients"] = "register"
	}
	if o.RecoversWith != "" {
		declared["recovers_with"] = o.RecoversWith
	}
	return declared
}

// arguments returns the options of `quorate simulate`. The program lets later ones replace earlier ones.
func (o *Options) arguments() []string {
	all := []string{"--runs=" + strconv.Itoa(cmp.Or(o.Runs, defaultRuns))}
	// Of the bounds in the declaration, a simulation keeps only some.
	for _, name := range slices.Sorted(maps.Keys(o.Bounds)) {
		all = append(all, fmt.Sprintf("--set=%s=%d", name, o.Bounds[name]))
	}
	for _, name := range o.Skip {
		all = append(all, "--skip="+name)
	}
	return append(append(all, "--then"), o.Arguments...)
}
