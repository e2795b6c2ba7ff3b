//go:build go1.22

// Package history checks whether a history is linearizable, by a model of your own.
//
// It takes the models, operations and events of Porcupine as they are, by the names of their fields:
//
//	history.Validate(t, model, operations) // in place of porcupine.CheckOperations(model, operations)
//
// Without Porcupine, use [Model] and [Operation]. The model runs in your process, and the search in the program
// quorate. See docs/your-model.md.
package history

import (
	"errors"
	"math"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
)

// A Model is a sequential specification. Only Init and Step are required. No function may change its arguments.
type Model struct {
	Init func() any
	// Step says whether the operation can have this output in this state, and returns the next state.
	Step func(state, input, output any) (bool, any)
	// Equal compares states; by default ==, or reflect.DeepEqual where == would panic.
	Equal func(one, other any) bool
	// Partition splits a history into independent ones, each of which begins with Init.
	Partition         func(history []Operation) [][]Operation
	DescribeOperation func(input, output any) string
	DescribeState     func(state any) string
}

// An Operation is a call and its return, with the times of one clock. Equal times count as concurrent.
type Operation struct {
	ClientId int
	Input    any
	Call     int64
	Output   any
	Return   int64
}

// Pending is the Return of an operation that may take effect at any time after its call, or never. A call event
// without a return is pending too, with the output nil.
const Pending = math.MinInt64

// ErrUnknown means that there is no verdict, for example at a limit.
var ErrUnknown = errors.New("unknown")

// Validate fails the test with an explanation and a page, unless the history is linearizable. The history is a slice
// of operations or events. Arguments such as "--time-limit=30s" go to `quorate validate`.
func Validate(t testing.TB, model, history any, arguments ...string) {
	t.Helper()
	folder, err := filepath.Abs(filepath.Join(".quorate", url.QueryEscape(t.Name())))
	if err != nil {
		t.Fatal(err)
	}
	switch holds, report, err := run(model, history, append([]string{"--kit", folder}, arguments...)); {
	case err != nil:
		t.Fatal(err)
	case !holds:
		t.Fatal("\n" + report)
	default:
		t.Log("\n" + report)
	}
}

// Check is like Validate, but returns only whether the history is linearizable.
func Check(model, history any, arguments ...string) (bool, error) {
	if !strings.Contains(strings.Join(arguments, " "), "--explain-time") {
		arguments = append([]string{"--explain-time=0s"}, arguments...)
	}
	holds, _, err := run(model, history, arguments)
	return holds, err
}
