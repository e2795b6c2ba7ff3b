//go:build go1.25

package quorate

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"quorate/internal/stacks"
	"quorate/internal/wire"
)

const (
	// firstLook is the time after which a timeout first compares the state. Later pauses are longer.
	firstLook = 10 * time.Millisecond
	// stopTime is the virtual time that goroutines get to notice Stop.
	stopTime = 10 * time.Second
	// momentsInTick limits how far a clock gets ahead of the others between two ticks.
	momentsInTick = 10
)

// A life runs a server from a start to a crash, in a bubble of synctest, which has its own clock.
type life struct {
	*cluster
	node   *Node
	server Server
	clock  time.Time
	state  []byte        // as shown last
	ahead  time.Duration // of the last tick
	leads  bool
	leaks  bool

	// Made outside the bubble, so that the clock stands still while the life waits for them.
	requests chan *request
	answers  chan []byte
}

func newLife(c *cluster, name string, m *machine) *life {
	l := &life{cluster: c, requests: make(chan *request, 1), answers: make(chan []byte, 1)}
	go func() {
		defer close(l.answers)
		// synctest panics if goroutines remain. They never run again, because their clock has stopped.
		defer func() { l.leaks = recover() != nil }()
		synctest.Test(c.t, func(*testing.T) {
			l.node = newNode(name, c.names, m.disk)
			l.node.folder = m.folder
			// Code that takes ids from the clock must not get those of another server or life.
			time.Sleep(max(0, time.Until(m.clock)) + time.Duration(l.node.Index+1)*time.Second)
			for r := range l.requests {
				l.answers <- l.step(r)
			}
			l.stop()
		})
	}()
	return l
}

func newNode(name string, names []string, disk map[string][]byte) *Node {
	node := &Node{
		Name:     name,
		Index:    slices.Index(names, name),
		Names:    slices.Clone(names),
		Rand:     rand.New(&random),
		handlers: map[string]handler{},
		lastCall: map[string]int{},
		open:     map[callID]chan wire.Raw{},
		activity: make(chan struct{}, 1),
		crashed:  make(chan struct{}),
	}
	node.Disk = &Disk{node: node, values: disk}
	return node
}

// step injects an event, and answers when all goroutines are idle.
func (l *life) step(r *request) []byte {
	began := time.Now()
	l.node.beginStep()
	l.inject(r)
	synctest.Wait()
	l.look()
	text, err := l.node.endStep(append(l.buffer[:0], `{"sent":[`...), l.options.Ordered)
	if err != nil {
		return adapterError(err.Error())
	}
	text = append(append(text, `],"state":`...), l.state...)
	if r.Do == "timeout" || r.Do == "wait" {
		text = fmt.Appendf(text, `,"waited":%.3f`, time.Since(began).Seconds()*1000)
	}
	switch {
	case l.options.Tick > 0 && r.starts():
		text = fmt.Appendf(text, `,"timers":["Tick"],"started_timers":{"Tick":%d}}`, l.options.Tick.Milliseconds())
	case l.options.Tick > 0:
		text = append(text, `,"timers":["Tick"]}`...)
	case l.leads:
		text = append(text, `,"timers":["Heartbeat"]}`...)
	default:
		text = append(text, `,"timers":["Election"]}`...)
	}
	l.buffer = text
	return text
}

func (l *life) inject(r *request) {
	switch {
	case r.starts():
		l.boot()
	case r.Do == "deliver" && r.Reply != nil:
		l.node.endCall(callID{r.From, *r.Reply}, r.body)
	case r.Do == "deliver":
		go l.node.receive(r)
	case r.Do == "call_timeout" && r.Call != nil:
		l.node.endCall(callID{r.Peer, *r.Call}, nil)
	case r.Do == "timeout" && l.options.Tick > 0:
		time.Sleep(l.options.Tick - l.ahead)
		l.ahead = 0
	case r.Do == "timeout":
		l.runClock(0, l.longestTimeout())
	case r.Do == "wait":
		l.wait(r)
	case r.Do == "reconnect":
		if l.server.Reconnect != nil {
			go l.server.Reconnect(r.Peer)
		}
	case r.Do == "command":
		go l.serveClient(r)
	case r.Do == "event" && l.server.Events[r.Event] != nil:
		go l.server.Events[r.Event]()
	default:
		l.node.Abort(fmt.Errorf("unknown request: %s %s", r.Do, r.Event))
	}
}

func (l *life) longestTimeout() time.Duration {
	return cmp.Or(l.options.LongestTimeout, time.Minute)
}

func (l *life) boot() {
	started := make(chan Server, 1)
	go func() { started <- l.start(l.node) }()
	select {
	case l.server = <-started:
	case <-time.After(l.longestTimeout()):
		l.node.Abort(errors.New("the function that starts a server does not return; run loops and calls in goroutines"))
	}
	if l.server.State == nil {
		l.node.Abort(errors.New("Server.State is missing"))
	}
	if l.options.Reads && (l.server.Read == nil || l.server.Command == nil) {
		l.node.Abort(errors.New("Options.Reads needs Server.Read and Server.Command"))
	}
	for _, name := range l.options.Events {
		if l.server.Events[name] == nil {
			l.node.Abort(fmt.Errorf("Options.Events names %q, which Server.Events lacks", name))
		}
	}
}

func milliseconds(count float64) time.Duration {
	return time.Duration(count * float64(time.Millisecond))
}

func (l *life) wait(r *request) {
	began, most := time.Now(), l.longestTimeout()
	if r.AtMost != nil {
		most = min(most, milliseconds(*r.AtMost))
	}
	if l.options.Tick > 0 {
		most = min(most, l.options.Tick/momentsInTick-l.ahead)
	}
	l.node.hasWaited.Store(true)
	l.runClock(milliseconds(r.AtLeast), most)
	l.ahead += time.Since(began)
	if r.AtLeast > 0 && !l.options.Ordered {
		synctest.Wait()
		l.node.loseRepetitions()
	}
}

// runClock lets time pass until the server writes or shows something else, or has sent something and the least time is
// over. A loop that only polls does not end the timeout.
func (l *life) runClock(least, most time.Duration) {
	before := bytes.Clone(l.state)
	timer := time.NewTimer(min(firstLook, most))
	defer timer.Stop()
	for began := time.Now(); ; {
		select {
		case <-l.node.activity:
			if time.Since(began) >= least {
				return
			}
		case <-timer.C:
		}
		synctest.Wait()
		l.look()
		passed := time.Since(began)
		hasSent, isUrgent := l.node.effectsSoFar()
		if isUrgent || hasSent && passed >= least || !bytes.Equal(before, l.state) || passed >= most {
			return
		}
		pause := min(max(firstLook, 3*passed), most-passed)
		if hasSent {
			pause = min(pause, least-passed)
		}
		timer.Reset(pause)
	}
}

func (l *life) serveClient(r *request) {
	var operation map[string]int
	if !l.node.decode(r.kind, r.body, &operation) || l.server.Command == nil {
		return
	}
	reply := effect{to: "client", kind: "ClientReply"}
	if r.kind != "ClientRead" {
		if l.server.Command(operation["command"]) == nil && l.options.Reads {
			l.node.post(reply, operation)
		}
	} else if value, err := l.server.Read(); err == nil {
		result := map[string]any{"read": operation["read"], "value": nil}
		if value != 0 {
			result["value"] = value
		}
		l.node.post(reply, result)
	}
}

// look asks the server for its state.
func (l *life) look() {
	defer func() {
		if reason := recover(); reason != nil {
			l.node.Abort(fmt.Errorf("the function that shows the state panics at %s: %v", stacks.Current().Place(), reason))
		}
	}()
	l.clock = time.Now()
	state := l.server.State()
	if time.Since(l.clock) > 0 {
		l.node.Abort(errors.New(blockedState))
	}
	role, isText := state["role"].(string)
	if !isText && state["role"] != nil {
		role = fmt.Sprint(state["role"])
		state["role"] = role
	}
	l.leads = strings.EqualFold(role, "leader") || strings.EqualFold(role, "primary")
	var err error
	if l.state, err = wire.Show(l.state[:0], state); err != nil {
		l.node.Abort(fmt.Errorf("the state cannot be shown: %w", err))
	}
}

func (l *life) stop() {
	if l.server.Stop == nil {
		return
	}
	go l.server.Stop()
	synctest.Wait()
	close(l.node.crashed)
	time.Sleep(stopTime)
}
