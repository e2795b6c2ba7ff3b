package example

import (
	"errors"
	"flag"
	"io"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"
	"quorate"
	"quorate/hashicorp"
)

var (
	events         = flag.String("events", "", "some of snapshot,transfer,add,remove,demote")
	trailingLogs   = flag.Uint64("trailing-logs", raft.DefaultConfig().TrailingLogs, "entries that a snapshot leaves")
	batch          = flag.Int("batch", raft.DefaultConfig().MaxAppendEntries, "most entries in a message")
	reads          = flag.Bool("reads", false, "read after VerifyLeader")
	noCopy         = flag.Bool("no-copy", false, "a planted mistake: a snapshot shares the state with later calls of Apply")
	noRestore      = flag.Bool("no-restore", false, "a planted mistake: Restore does nothing")
	fastHeartbeats = flag.Bool("fast-heartbeats", false, "handle heartbeats as the library's TCP transport does")
)

// TestVariant is TestRaft with the choices that the rows of the track record make by flags.
func TestVariant(t *testing.T) {
	chosen := strings.Fields(strings.ReplaceAll(*events, ",", " "))
	quorate.Simulate(t, startVariant, quorate.Options{Events: chosen, Reads: *reads})
}

func startVariant(node *quorate.Node) quorate.Server {
	config := raft.DefaultConfig()
	config.TrailingLogs = *trailingLogs
	config.MaxAppendEntries = *batch
	var applied list
	var machine raft.FSM = &applied
	if *noCopy {
		machine = uncopied{&applied}
	} else if *noRestore {
		machine = unrestored{&applied}
	}
	server := hashicorp.Start(node, config, machine)
	server.Transport.FastHeartbeats = *fastHeartbeats

	var read func() (int, error)
	if *reads {
		read = verifiedReads(server, &applied)
	}
	// Only this server leaves and joins.
	last := raft.ServerID(node.Names[len(node.Names)-1])
	return quorate.Server{
		Command: func(n int) error { return server.Apply([]byte(strconv.Itoa(n)), 0).Error() },
		Read:    read,
		State:   func() quorate.State { return server.Show(applied) },
		Events: map[string]func(){
			"snapshot": func() { server.Snapshot() },
			"transfer": func() { server.LeadershipTransfer() },
			"add":      func() { server.AddVoter(last, raft.ServerAddress(last), 0, 0) },
			"remove":   func() { server.RemoveServer(last, 0, 0) },
			"demote":   func() { server.DemoteVoter(last, 0, 0) },
		},
	}
}

type uncopied struct{ *list }

func (u uncopied) Snapshot() (raft.FSMSnapshot, error) { return u.list, nil }

type unrestored struct{ *list }

func (unrestored) Restore(io.ReadCloser) error { return nil }

// verifiedReads reads after a Barrier in each term, and VerifyLeader for each read.
func verifiedReads(server *hashicorp.Raft, applied *list) func() (int, error) {
	var readyIn atomic.Value
	term := func() string { return server.Stats()["term"] }
	go func() {
		for leads := range server.LeaderCh() {
			if began := term(); leads && server.Barrier(0).Error() == nil {
				readyIn.Store(began)
			}
		}
	}()
	return func() (int, error) {
		if server.VerifyLeader().Error() != nil || readyIn.Load() != term() {
			return 0, errors.New("ask the leader")
		}
		if len(*applied) == 0 {
			return 0, nil
		}
		return (*applied)[len(*applied)-1], nil
	}
}
