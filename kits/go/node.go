//go:build go1.25

package quorate

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"quorate/internal/private"
	"quorate/internal/wire"
)

// A Node is the world of one server, from its start to its crash. All of its goroutines may use it.
type Node struct {
	Name  string     // such as "S1"
	Index int        // the position of Name in Names
	Names []string   // all servers, including this one
	Rand  *rand.Rand // depends only on the server's name and its events
	Disk  *Disk

	folder   func() string
	mutex    sync.Mutex
	handlers map[string]handler
	effects  []effect
	lastCall map[string]int
	open     map[callID]chan wire.Raw
	failure  error
	activity chan struct{} // wakes a timeout at the first effect
	crashed  chan struct{}

	hasWaited atomic.Bool
}

func init() {
	private.Linger = func(node any) {
		// Saved counterexamples without the request `wait` have no step in which the work could go on.
		if node.(*Node).hasWaited.Load() {
			time.Sleep(time.Millisecond)
		}
	}
}

type handler func(from string, body wire.Raw) (reply any)

// ErrNoReply is the result of a call that has timed out. Its request may have arrived, or may still arrive.
var ErrNoReply = errors.New("the call has timed out")

// Send sends a copy of a message, which may be delayed or lost, to the receiver's function for this kind.
func (n *Node) Send(to, kind string, message any) {
	if n.knows(to) {
		n.post(effect{to: to, kind: kind}, message)
	}
}

// Call is like Send, but waits for the reply and stores it behind the pointer reply. Quorate decides when a call
// times out. To give up earlier, call from another goroutine.
func (n *Node) Call(to, kind string, request, reply any) error {
	result := make(chan wire.Raw, 1)
	if n.knows(to) {
		n.post(effect{to: to, kind: kind, result: result}, request)
	}
	select {
	case body := <-result:
		if body != nil && n.decode(kind+replySuffix, body, reply) {
			return nil
		}
	case <-n.crashed:
		time.Sleep(time.Second) // A loop of retries must not spin.
	}
	return ErrNoReply
}

// Handle sets the function that answers calls of this kind. Each runs in a goroutine of its own, and may block.
func Handle[Request, Reply any](node *Node, kind string, answer func(from string, request Request) Reply) {
	if reflect.TypeFor[Request]().Kind() == reflect.Interface || reflect.TypeFor[Reply]().Kind() == reflect.Interface {
		node.Abort(fmt.Errorf("the function for %s needs concrete types; put an interface into a struct", kind))
	}
	node.mutex.Lock()
	defer node.mutex.Unlock()
	node.handlers[kind] = func(from string, body wire.Raw) any {
		var request Request
		if !node.decode(kind, body, &request) {
			return nil
		}
		return answer(from, request)
	}
}

// Receive is like Handle for messages without a reply.
func Receive[Message any](node *Node, kind string, receive func(from string, message Message)) {
	Handle(node, kind, func(from string, message Message) struct{} {
		receive(from, message)
		return struct{}{}
	})
}

// Directory returns a folder for real files, which is empty at the server's first start. A crash keeps all that was
// written there, even by Stop. Use either this or Disk, since a crash can undo writes to Disk within a step.
func (n *Node) Directory() string {
	path := n.folder()
	if err := os.MkdirAll(path, 0o700); err != nil {
		n.Abort(err)
	}
	return path
}

// Abort ends the test after this step, without a verdict. It is for mistakes in the test's own code, since a panic
// counts as a bug of the server.
func (n *Node) Abort(reason error) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if n.failure == nil {
		n.failure = reason
	}
}

func (n *Node) knows(name string) bool {
	isKnown := slices.Contains(n.Names, name)
	if !isKnown {
		n.Abort(fmt.Errorf("%s sends to %q, but the servers are %v", n.Name, name, n.Names))
	}
	return isKnown
}

func (n *Node) decode(kind string, body wire.Raw, pointer any) bool {
	err := wire.Decode(body, pointer)
	if err != nil {
		n.Abort(fmt.Errorf("the message %s does not fit %T: %w", kind, pointer, err))
	}
	return err == nil
}

func (n *Node) post(message effect, body any) {
	var err error
	if message.body, err = wire.Encode(body); err != nil {
		n.Abort(fmt.Errorf("the message %s cannot be sent: %w", message.kind, err))
		return
	}
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.record(message)
}

// receive runs the handler of a message.
func (n *Node) receive(r *request) {
	n.mutex.Lock()
	handle := n.handlers[r.kind]
	n.mutex.Unlock()
	if handle == nil {
		n.Abort(fmt.Errorf("%s has no function for the message %s; set one with Handle or Receive", n.Name, r.kind))
		return
	}
	reply := handle(r.From, r.body)
	if r.Call != nil {
		n.post(effect{to: r.From, kind: r.kind + replySuffix, answers: r.Call}, reply)
	}
}

// endCall wakes a caller with the body of its reply, or with nil.
func (n *Node) endCall(id callID, body wire.Raw) {
	if result, isOpen := n.open[id]; isOpen {
		delete(n.open, id)
		result <- body
	}
}
