//go:build go1.22

package history

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Answers wait no longer than this for those behind them, so that the program knows which step hangs.
const longestDelay = 20 * time.Millisecond

// Keeps an answer far below the program's limit for a line.
const longestText = 10_000

const changedState = "a state has changed, to %s. Step must copy a map or a slice before it changes it, also before append"

// A server answers the requests of the program, in which numbers stand for states and calls.
type server struct {
	model   Model
	hasKeys bool
	calls   []call
	// The fingerprints of the input and the output of each call.
	prints [][2]fingerprint
	states *states
	// The state after the last step, from which a chain goes on; -1 if that step was refused.
	last int
}

func newServer(model Model, calls []call, hasKeys bool) *server {
	return &server{model, hasKeys, calls, make([][2]fingerprint, len(calls)), newStates(model.Equal), -1}
}

func (s *server) serve(socket io.ReadWriteCloser) {
	defer socket.Close()
	requests := bufio.NewReaderSize(socket, 1<<16)
	answers := bufio.NewWriterSize(socket, 1<<13) // Small, so that the program reads while the model works.
	var mutex sync.Mutex
	flush := func() {
		mutex.Lock()
		defer mutex.Unlock()
		_ = answers.Flush() // If the program has ended, the next read fails.
	}
	defer flush()
	var hasFired atomic.Bool // Setting the timer for each batch would wake a thread.
	timer := time.AfterFunc(longestDelay, func() {
		hasFired.Store(true)
		flush()
	})
	defer timer.Stop()
	var answer []byte
	for {
		if requests.Buffered() == 0 {
			flush()
		}
		request, err := requests.ReadSlice('\n')
		if err != nil {
			return
		}
		answer = append(s.answer(request, append(answer[:0], '{')), "}\n"...)
		mutex.Lock()
		if hasFired.Swap(false) {
			timer.Reset(longestDelay)
		}
		_, _ = answers.Write(answer)
		mutex.Unlock()
	}
}

// answer appends the fields of the answer to a request.
func (s *server) answer(request, to []byte) (answer []byte) {
	defer func() {
		if cause := recover(); cause != nil {
			_, stack, _ := strings.Cut(string(debug.Stack()), "/panic.go:")
			_, stack, _ = strings.Cut(stack, "\n")
			stack, _, _ = strings.Cut(stack, "quorate/history.(*")
			answer = withText(to, `"error":`, fmt.Sprintf("panic: %v\n%s", cause, stack))
		}
	}()
	switch {
	case bytes.HasPrefix(request, []byte(`{"do":"step"`)):
		return s.step(request, to)
	case bytes.HasPrefix(request, []byte(`{"do":"operation"`)):
		return s.introduce(number(request, `"input":`), to)
	case bytes.HasPrefix(request, []byte(`{"do":"describe"`)):
		return withText(to, `"text":`, s.describe(s.states.all[number(request, `"state":`)].value))
	case bytes.HasPrefix(request, []byte(`{"do":"original"`)):
		call := s.calls[number(request, `"input":`)]
		return fmt.Appendf(to, `"original":{"input":%s,"output":%s}`, asJSON(call.input), asJSON(call.output))
	case bytes.HasPrefix(request, []byte(`{"do":"begin"`)):
		return withNumber(to, `"pending":true,"chains":true,"state":`, s.states.number(s.model.Init()))
	}
	return to
}

func (s *server) introduce(index int, to []byte) []byte {
	call := s.calls[index]
	var text string
	switch {
	case call.isPending && call.output == nil:
		text = plain(call.input)
	case s.model.DescribeOperation == nil:
		text = plain(call.input, call.output)
	default:
		text = described(func() string { return s.model.DescribeOperation(call.input, call.output) }, call.input, call.output)
	}
	s.prints[index] = [2]fingerprint{guardOf(call.input), guardOf(call.output)}
	if to = withText(to, `"text":`, text); s.hasKeys {
		return withNumber(to, `,"key":`, call.partition)
	}
	return to
}

func (s *server) step(request, to []byte) []byte {
	from := number(request, `"state":`)
	if from < 0 {
		from = s.last
	}
	if s.last = -1; from < 0 {
		return append(to, `"ok":false`...)
	}
	before := s.states.all[from]
	if before.canChange && s.model.Equal != nil {
		// Equal and DescribeState may sort a set in place, as those of etcd do.
		before.ordered = fingerprintOf(before.value).ordered
	}
	index := number(request, `"input":`)
	call, prints := s.calls[index], s.prints[index]
	isAllowed, next := s.model.Step(before.value, call.input, call.output)
	switch earlier := number(request, `"earlier":`); {
	case before.hasChanged(before.value):
		return withText(to, `"error":`, fmt.Sprintf(changedState, s.describe(before.value)))
	case prints[0].hasChanged(call.input) || prints[1].hasChanged(call.output):
		return withText(to, `"error":`, "the input or the output has changed. Step must copy what it changes")
	case !isAllowed:
		return append(to, `"ok":false`...)
	case earlier >= 0 && s.states.isAgain(earlier, next):
		s.last = earlier
	default:
		s.last = s.states.number(next)
	}
	return withNumber(to, `"ok":true,"state":`, s.last)
}

func (s *server) describe(state any) string {
	if s.model.DescribeState == nil {
		return plain(state)
	}
	return described(func() string { return s.model.DescribeState(state) }, state)
}

// number returns the number behind a name in a request, or -1. encoding/json would take longer than most steps.
func number(request []byte, name string) (value int) {
	_, digits, exists := bytes.Cut(request, []byte(name))
	if !exists {
		return -1
	}
	for ; '0' <= digits[0] && digits[0] <= '9'; digits = digits[1:] {
		value = 10*value + int(digits[0]-'0')
	}
	return value
}

func withNumber(to []byte, name string, value int) []byte {
	return strconv.AppendInt(append(to, name...), int64(value), 10)
}

func withText(to []byte, name, text string) []byte {
	to, text = append(to, name...), text[:min(len(text), longestText)]
	for _, character := range []byte(text) {
		if character < ' ' || character > '~' || character == '"' || character == '\\' {
			quoted, _ := json.Marshal(text)
			return append(to, quoted...)
		}
	}
	return append(append(append(to, '"'), text...), '"')
}

// asJSON returns a value in JSON, or in words if it has no such form, hides all its fields or is too long.
func asJSON(value any) []byte {
	encoded, err := json.Marshal(value)
	if err != nil || string(encoded) == "{}" || len(encoded) > longestText {
		return withText(nil, "", plain(value))
	}
	return encoded
}
