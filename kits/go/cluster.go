//go:build go1.25

package quorate

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
	"time"

	"quorate/internal/stacks"
	"quorate/internal/wire"
)

// mostGoroutines is the number at which the process asks to be replaced, since Go cannot end a goroutine.
const mostGoroutines = 3000

// A request is a line of docs/adapter-format.md.
type request struct {
	Do        string   `json:"do"`
	At        string   `json:"at"`
	From      string   `json:"from"`
	Message   wire.Raw `json:"message"`
	Call      *int     `json:"call"`
	Reply     *int     `json:"reply"`
	Repeated  bool     `json:"repeated"`
	Peer      string   `json:"peer"`
	Event     string   `json:"event"`
	LostSyncs int      `json:"lost_syncs"`
	AtLeast   float64  `json:"at_least"`
	AtMost    *float64 `json:"at_most"`
	Servers   []string `json:"servers"`
	States    wire.Raw `json:"states"`

	kind string // with body, the parts of Message
	body wire.Raw
	err  error
}

func parseRequest(line []byte) *request {
	r := &request{}
	if r.err = wire.Decode(line, r); r.err == nil && r.Message != nil {
		r.kind, r.body, r.err = wire.Unwrap(r.Message)
	}
	return r
}

func (r *request) starts() bool { return r.Do == "start" || r.Do == "restart" }

// A cluster answers requests. It does not know where they come from.
type cluster struct {
	t        *testing.T
	start    func(*Node) Server
	options  Options
	names    []string
	machines map[string]*machine
	buffer   []byte    // holds the last answer
	coroner  io.Writer // is told when a crashed server runs
	remark   string    // for the next answer
	hasLeak  bool
	folder   string
}

// A machine is what outlasts the lives of a server.
type machine struct {
	life  *life // nil while it is down
	disk  map[string][]byte
	clock time.Time
	seed  uint32
	// folder names the directory of its files, which the first call empties.
	folder func() string
}

func (c *cluster) newMachine(name string) *machine {
	folder := func() string {
		path := filepath.Join(c.folder, name)
		if err := os.RemoveAll(path); err != nil {
			c.t.Error(err)
		}
		return path
	}
	return &machine{disk: map[string][]byte{}, folder: sync.OnceValue(folder)}
}

func newCluster(t *testing.T, start func(*Node) Server, options Options) *cluster {
	wire.Register(options.Types...)
	c := &cluster{t: t, start: start, options: options, machines: map[string]*machine{}, coroner: io.Discard}
	// The name is drawn here, because within a step, all processes draw the same numbers.
	c.folder = filepath.Join(os.TempDir(), fmt.Sprintf("quorate-%d-%s", os.Getpid(), rand.Text()))
	t.Cleanup(func() { _ = os.RemoveAll(c.folder) })
	return c
}

// answer returns a line without its end, which is valid until the next request.
func (c *cluster) answer(r *request) []byte {
	m := c.machines[r.At]
	switch {
	case r.err != nil:
		return adapterError("the request cannot be read: " + r.err.Error())
	case r.Do == "begin":
		c.names = r.Servers
		return object(c.options.declaration())
	case r.Do == "judge":
		return c.judge(r.States)
	case r.Do == "start":
		if m != nil && m.life != nil {
			c.crash(m, 0)
		}
		m = c.newMachine(r.At)
		c.machines[r.At] = m
	case m == nil || (m.life == nil) != (r.Do == "restart"):
		return adapterError(fmt.Sprintf("unexpected request %q for the server %q", r.Do, r.At))
	case r.Do == "crash":
		c.crash(m, r.LostSyncs)
		return []byte("{}")
	}
	m.seed = crc32.Update(m.seed, crc32.IEEETable, []byte(r.At+r.Do+r.From+r.Event+r.kind))
	seedAll(uint64(m.seed))
	if r.starts() {
		m.life = newLife(c, r.At, m)
	}
	m.life.requests <- r
	answer, isAlive := <-m.life.answers
	if !isAlive {
		m.life = nil
		return adapterError(blockedState)
	}
	return c.annotate(answer)
}

func (c *cluster) annotate(answer []byte) []byte {
	answer = answer[:len(answer)-1]
	if c.remark != "" {
		answer = wire.Quote(append(answer, `,"remark":`...), c.remark)
		c.remark = ""
	}
	if runtime.NumGoroutine() > mostGoroutines {
		answer = append(answer, `,"retire":true`...)
	}
	return append(answer, '}')
}

func (c *cluster) crash(m *machine, lostWrites int) {
	ended := m.life
	m.life = nil
	m.disk = ended.node.Disk.without(lostWrites)
	m.clock = ended.clock
	stops := ended.server.Stop != nil
	if stops {
		io.WriteString(c.coroner, stopBegins)
		defer io.WriteString(c.coroner, stopEnds)
	}
	close(ended.requests)
	<-ended.answers
	if stops && ended.leaks && !c.hasLeak {
		c.hasLeak = true
		c.remark = describeLeak(stacks.All())
	}
}

func (c *cluster) judge(text wire.Raw) (answer []byte) {
	defer func() {
		if reason := recover(); reason != nil {
			answer = adapterError(fmt.Sprintf("an invariant or a goal panics at %s: %v", stacks.Current().Place(), reason))
		}
	}()
	var states map[string]State
	if err := json.Unmarshal(text, &states); err != nil {
		return adapterError("the states cannot be read: " + err.Error())
	}
	evaluate := func(predicates map[string]Predicate) map[string]bool {
		results := map[string]bool{}
		for name, holds := range predicates {
			results[name] = holds(states)
		}
		return results
	}
	return object(map[string]any{"invariants": evaluate(c.options.Invariants), "goals": evaluate(c.options.Goals)})
}

func adapterError(message string) []byte {
	return object(map[string]any{"adapter_error": message})
}

func object(fields map[string]any) []byte {
	text, _ := wire.Show(nil, fields) // The kit's own values are all data.
	return text
}
