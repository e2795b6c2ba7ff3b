//go:build go1.25

package history_test

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"quorate/history"
	"quorate/internal/kittest"
)

type add struct {
	key    string
	amount int
}

// An add returns the old count, or nil after a timeout.
var counter = history.Model{
	Init: func() any { return 0 },
	Step: func(state, input, output any) (bool, any) {
		return output == nil || output == state, state.(int) + input.(add).amount
	},
}

func adds(amount int, output any, call, end int64) history.Operation {
	return history.Operation{Input: add{"x", amount}, Output: output, Call: call, Return: end}
}

func expect(t *testing.T, expected bool, model, recorded any) {
	t.Helper()
	if holds, err := history.Check(model, recorded); holds != expected || err != nil {
		t.Errorf("%v: %v, %v", recorded, holds, err)
	}
}

func expectError(t *testing.T, err error, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if err == nil || !strings.Contains(strings.Join(strings.Fields(err.Error()), " "), part) {
			t.Errorf("%q is not in: %v", part, err)
		}
	}
}

func TestTimesMeanWhatTheyDoInPorcupine(t *testing.T) {
	for first, holds := range map[history.Operation]bool{
		adds(1, 2, 0, 9):               false,
		adds(1, 2, 0, 10):              true,
		adds(1, nil, 0, math.MaxInt64): true,
		adds(1, 7, 0, math.MaxInt64):   false,
		adds(1, 7, 0, history.Pending): true,
	} {
		expect(t, holds, counter, []history.Operation{first, adds(2, 0, 10, 20)})
	}
}

func TestAChainEndsAtARefusedStep(t *testing.T) {
	var operations []history.Operation
	for count := range 100 {
		end := 10*count + 1
		if count%7 == 6 {
			end += 15 // Returns after the next one, which is therefore tried too early.
		}
		operations = append(operations, adds(1, count, int64(10*count), int64(end)))
	}
	expect(t, true, counter, operations)
	operations[80].Output = 79
	expect(t, false, counter, operations)
}

func TestForeignTypesWithEvents(t *testing.T) {
	type kind bool
	type event struct {
		Id, ClientId int
		Kind         kind
		Value        any
	}
	var model struct {
		Init           func() any
		StepContext    func(context.Context, any, any, any) (bool, any)
		PartitionEvent func([]event) [][]event
	}
	model.Init = counter.Init
	model.StepContext = func(_ context.Context, state, input, output any) (bool, any) {
		return counter.Step(state, input, output)
	}
	events := []event{
		{0, 0, false, add{"x", 5}}, {1, 1, false, add{"x", 1}}, {1, 1, true, 5},
		{2, 1, false, add{"y", 1}}, {2, 1, true, 0},
	}
	expect(t, false, model, events)
	_, err := history.Check(model, events[2:])
	expectError(t, err, "Id 1 has no call")
	model.PartitionEvent = func(all []event) [][]event { return [][]event{all[:3], all[3:]} }
	expect(t, true, &model, events)
}

func TestTypesOfEarlyPorcupine(t *testing.T) {
	type event struct {
		Kind  bool
		Value any
		Id    uint
	}
	type operation struct {
		Input, Output any
		Call, Return  int64
	}
	for output, holds := range map[int]bool{0: true, 1: false} {
		expect(t, holds, counter, []event{{false, add{"x", 1}, 7}, {true, output, 7}})
		expect(t, holds, counter, []operation{{add{"x", 1}, output, 0, 1}})
	}
}

func TestStatesAtNewAddressesOrInAnyOrder(t *testing.T) {
	var concurrent []history.Operation
	for amount := range 7 {
		concurrent = append(concurrent, adds(amount, nil, 0, 1))
	}
	pointers := history.Model{Init: func() any { return new(int) }, Step: func(state, _, _ any) (bool, any) {
		next := *state.(*int) + 1
		return true, &next
	}}
	expect(t, true, pointers, concurrent)
	steps := 0
	sorted := func(set any) []int { slices.Sort(set.([]int)); return set.([]int) }
	sets := history.Model{
		Init:  func() any { return []int{} },
		Equal: func(one, other any) bool { return slices.Equal(sorted(one), sorted(other)) },
		Step: func(state, input, output any) (bool, any) {
			if steps++; steps > 2*8<<7 {
				panic("equal sets were not merged")
			}
			next := map[int]bool{input.(add).amount: true}
			for _, element := range state.([]int) {
				next[element] = true
			}
			return output == nil, slices.Collect(maps.Keys(next))
		},
	}
	expect(t, false, sets, append(concurrent, adds(0, "impossible", 2, 3)))
}

func TestAMistakeOfTheModelNamesItsOperation(t *testing.T) {
	ticks := 0
	for words, mistake := range map[string]func(state map[int]int, output []int) (bool, any){
		"index out of range":     func(_ map[int]int, output []int) (bool, any) { return true, output[1] },
		"no answer within":       func(map[int]int, []int) (bool, any) { select {} },
		"a state has changed":    func(state map[int]int, _ []int) (bool, any) { state[0] = 0; return true, state },
		"the output has changed": func(_ map[int]int, output []int) (bool, any) { output[0]++; return false, nil },
		"two different states":   func(map[int]int, []int) (bool, any) { ticks++; return true, ticks },
	} {
		model := history.Model{
			Init:      func() any { return map[int]int{} },
			Partition: func(all []history.Operation) [][]history.Operation { return slices.Collect(slices.Chunk(all, 1)) },
			Step: func(state, _, output any) (bool, any) {
				if output == nil {
					return true, state
				}
				return mistake(state.(map[int]int), output.([]int))
			},
		}
		operations := []history.Operation{adds(1, nil, 0, 1), adds(2, []int{0}, 2, 3), adds(3, nil, 4, 5)}
		_, err := history.Check(model, operations, "--answer-time=2s")
		expectError(t, err, "exit status 2", "at `{key:x amount:2} -> [0]` (line 2 of history)", words)
	}
}

func TestAnAppendToASharedSliceIsNoticed(t *testing.T) {
	log := history.Model{Init: func() any { return make([]int, 0, 8) }, Step: func(state, input, _ any) (bool, any) {
		return true, append(state.([]int), input.(add).amount)
	}}
	_, err := history.Check(log, []history.Operation{adds(1, nil, 0, 1), adds(2, nil, 0, 1)})
	expectError(t, err, "also before append")
}

func TestADescriptionThatPanicsCostsNoVerdict(t *testing.T) {
	model := counter
	model.DescribeOperation = func(_, _ any) string { panic("no words") }
	expect(t, true, model, []history.Operation{adds(1, 0, 0, 1)})
	seven := 7
	_, err := history.Check(model, []history.Operation{{Input: struct{ value *int }{&seven}}})
	expectError(t, err, "{value:7} -> nil (its description panicked: no words)")
}

func TestALimitIsNoVerdict(t *testing.T) {
	hangs := history.Model{Init: counter.Init, Step: func(_, _, _ any) (bool, any) { select {} }}
	holds, err := history.Check(hangs, []history.Operation{adds(1, 0, 0, 1)}, "--time-limit=100ms")
	if holds || !errors.Is(err, history.ErrUnknown) {
		t.Error(holds, err)
	}
}

func TestWrongArguments(t *testing.T) {
	for words, arguments := range map[string][2]any{
		"has to be a struct": {nil, nil},
		"Init and Step":      {history.Model{}, nil},
		"ToModel":            {struct{ Init func() []any }{}, nil},
		"has to be a slice":  {counter, []int{1}},
		"Call <= Return":     {counter, []history.Operation{adds(1, 0, 5, 0)}},
		"no operations":      {counter, []history.Operation{}},
	} {
		_, err := history.Check(arguments[0], arguments[1])
		expectError(t, err, words)
	}
}

func TestAViolationFailsTheTestWithAPage(t *testing.T) {
	kittest.Run(t, func() {
		t.Chdir(t.TempDir())
		history.Validate(t, counter, []history.Operation{adds(1, 0, 0, 1), adds(2, 0, 2, 3)}, "--explain-time=1min")
	}).Fails("history: not linearizable", "These 2 operations", `state 1 refused \{key:x amount:2\} -> 0`, "counterexample.html")
}

func TestTheJSONHasTheValuesOfTheUser(t *testing.T) {
	kittest.Run(t, func() {
		t.Chdir(t.TempDir())
		history.Validate(t, counter, []history.Operation{adds(1, 0, 0, 1), adds(2, 70, 2, 3)}, "--format=json")
	}).Fails(`"value": "\{key:x amount:2\}"`, `"result": 70`)
}
