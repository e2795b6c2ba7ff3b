//go:build go1.25

package quorate

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"
)

// Simulate tries random runs of a cluster, and fails the test with a counterexample if one violates an invariant.
//
// The function start begins one life of one server, from what node.Disk holds. It runs in other processes, which
// execute the test again up to this call, and must create everything that the server uses.
func Simulate(t *testing.T, start func(node *Node) Server, options Options) {
	t.Helper()
	if err := options.validate(); err != nil {
		t.Fatal(err)
	}
	if start == nil {
		t.Fatal("Simulate needs a function that starts a server")
	}
	test := newTest(t, options)
	if number := os.Getenv(adapterVariable); number != "" {
		name := os.Getenv(testVariable)
		if number == strconv.Itoa(test.number) && (name == "" || name == t.Name()) {
			serve(newCluster(t, start, options))
		}
	} else if folder := os.Getenv(replayVariable); folder == "" {
		test.simulate()
	} else if filepath.Base(folder) == filepath.Base(test.folder) {
		test.replay(folder, newCluster(t, start, options))
	} else {
		t.Logf("not simulated, because %s names another test", replayVariable)
	}
}

// A Server tells the kit how to use a running server. Only State is required. Each of the other functions runs in a
// goroutine of its own, and may block.
type Server struct {
	// State returns what reports show and invariants read. It must not block. It needs no lock, because all
	// goroutines of the server are idle.
	State func() State
	// Command submits the command with this number, from 1. With Options.Reads, nil tells the client that the
	// number is written; otherwise the result is ignored.
	Command func(number int) error
	// Read returns the number that was written last, or 0. See Options.Reads.
	Read func() (int, error)
	// Events are what an operator can do, such as taking a snapshot. Options.Events chooses among them.
	Events map[string]func()
	// Stop ends the goroutines after a crash, when they can neither send nor write any more. Without it, they
	// are frozen, and the process is replaced now and then.
	Stop func()
	// Reconnect is told that a new connection to a peer has replaced a broken one. See Options.Reconnects.
	Reconnect func(peer string)
}

// A State may have any fields. Invariants read "current_term", "role", "log", "commit_index", "snapshot_index",
// "voters" and "applied", as docs/adapter-format.md describes.
type State map[string]any

// A Machine shows any state of an application as "applied", in place of a list of its commands. Servers that show the
// same index must show the same state.
type Machine struct {
	Index uint64 `json:"index"` // of the last entry that has changed State
	State any    `json:"state"`
}

// A Predicate judges the states of all running servers, by their names. The states have been through
// encoding/json, so numbers are float64 and lists are []any.
type Predicate func(states map[string]State) bool

// Options are all optional.
type Options struct {
	Servers        int                  // the size of the cluster; by default, Quorate draws it
	Runs           int                  // by default 300
	Bounds         map[string]int       // such as "crashes": 0, or "duplicates": 1
	Skip           []string             // invariants to switch off
	Ordered        bool                 // messages between two servers keep their order, as over TCP
	SeveralLeaders bool                 // a term may have several leaders
	Reads          bool                 // check that Command and Read are a linearizable register
	Events         []string             // those of Server.Events that may happen
	Invariants     map[string]Predicate // must always be true
	Goals          map[string]Predicate // must become true once the faults have ended
	Types          []any                // a value of each of your types that messages have in interfaces
	Arguments      []string             // further arguments of `quorate simulate`

	// LongestTimeout is how far a timeout runs the clock of a server that does nothing; by default a minute.
	LongestTimeout time.Duration
	// Tick relates the clocks of the servers, as leases need: they all move in steps of this length.
	Tick time.Duration
	// Drift is the percentage by which the rates of clocks with a Tick differ; by default 10.
	Drift int
	// AtMostOnce promises that no command is applied twice, so that this is a violation, and not only a remark.
	AtMostOnce bool
	// Reconnects lets the connections of an Ordered network break, and lose their messages.
	Reconnects bool
	// RecoversWith says which servers have to be up for progress: "majority" or "all". By default, it is a majority
	// if they show the fields of Raft.
	RecoversWith string
}
