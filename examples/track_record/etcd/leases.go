package main

import (
	"flag"
	"strconv"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

var leases = flag.Bool("leases", false, "tick in real time, and serve a register, with reads under a leader's lease")
var leaseBased = flag.Bool("lease-based", false, "for -leases: read by the library's ReadOnlyLeaseBased, which returns stale values")
var longLease = flag.Bool("long-lease", false, "a planted mistake for -leases: leave too little time for the drift")
var votesAfterRestart = flag.Bool("votes-after-restart", false, "a planted mistake for -leases: vote right after a restart")
var votesAfterNewTerm = flag.Bool("votes-after-new-term", false, "a planted mistake for -leases: vote right after a reply with a later term")

const (
	driftPercent  = 10
	tickMillis    = 100
	electionTicks = 3
	// A follower may tick right after a heartbeat, so it refuses votes for only 200 ms. The drift takes a tenth of that.
	leaseMillis     = 180
	longLeaseMillis = 195
)

// Each tick begins a round, so the leases of two rounds overlap.
var leaseTimers = [...]string{"EvenLease", "OddLease"}

// lease counts from the sending of a round that a majority then confirms, as in TiKV's raftstore.
type lease struct {
	LastRound         int
	Rounds            map[int]map[uint64]bool // The rounds whose timer runs, with the servers that have confirmed them.
	TicksWithoutVotes int                     // Keeps a promise to a leader that the library has forgotten.
	startedTimers     object
}

func (s *server) startTicking(isRestart bool) {
	s.lease = lease{Rounds: map[int]map[uint64]bool{}, startedTimers: object{"Tick": tickMillis}}
	if isRestart && !*votesAfterRestart {
		s.lease.TicksWithoutVotes = electionTicks
	}
}

func (s *server) stepWithLease(q question) {
	s.lease.startedTimers = object{}
	switch {
	case q.Timer == "Tick":
		s.tick()
	case *leaseBased:
		s.step(q)
	case q.Do == "timeout":
		for round := range s.lease.Rounds {
			if timerOf(round) == q.Timer {
				delete(s.lease.Rounds, round)
			}
		}
	case q.Do == "deliver":
		s.receive(q.peerMessage())
	case q.Message["ClientRead"] != nil:
		status := s.node.BasicStatus()
		if term, _ := s.disk.Term(status.Commit); term == status.Term && s.hasLease() {
			s.clients.Reads = append(s.clients.Reads, raft.ReadState{Index: status.Commit, RequestCtx: q.read()})
		}
	default:
		s.step(q)
	}
	if !s.isLeader() {
		s.lease.LastRound, s.lease.Rounds = 0, map[int]map[uint64]bool{}
	}
}

func (s *server) tick() {
	if s.lease.TicksWithoutVotes > 0 {
		s.lease.TicksWithoutVotes--
	}
	// The library has no setting that makes its timeout deterministic.
	*(*int)(s.private().FieldByName("randomizedElectionTimeout").Addr().UnsafePointer()) = electionTicks
	s.node.Tick()
	if s.isLeader() && !*leaseBased {
		millis := leaseMillis
		if *longLease {
			millis = longLeaseMillis
		}
		s.lease.LastRound++
		s.lease.Rounds[s.lease.LastRound] = map[uint64]bool{s.node.BasicStatus().ID: true}
		s.lease.startedTimers[timerOf(s.lease.LastRound)] = millis
	}
}

// stamp puts the round into the context of a heartbeat, which a follower returns.
func (l *lease) stamp(message *pb.Message) {
	if message.Type == pb.MsgHeartbeat && l.LastRound > 0 {
		message.Context = []byte(strconv.Itoa(l.LastRound))
	}
}

func (s *server) receive(message pb.Message) {
	if message.Type == pb.MsgVote && s.lease.TicksWithoutVotes > 0 {
		return
	}
	before := s.node.BasicStatus()
	if message.Type == pb.MsgHeartbeatResp && message.Term == before.Term {
		if round, _ := strconv.Atoi(string(message.Context)); s.lease.Rounds[round] != nil {
			s.lease.Rounds[round][message.From] = true
		}
	}
	s.node.Step(message)
	// A reply with a later term makes the library forget its leader, whose lease may still run.
	wasFollowing := before.Lead != raft.None && before.Lead != before.ID
	if wasFollowing && s.node.BasicStatus().Lead == raft.None && message.Type != pb.MsgVote && !*votesAfterNewTerm {
		s.lease.TicksWithoutVotes = electionTicks
	}
}

func (s *server) hasLease() bool {
	for _, confirmed := range s.lease.Rounds {
		if 2*len(confirmed) > len(names) {
			return true
		}
	}
	return false
}

func (s *server) showWithLease(sent []object, state, dump object) object {
	timers := []string{"Tick"}
	for age := range leaseTimers {
		if round := s.lease.LastRound - age; s.lease.Rounds[round] != nil {
			timers = append(timers, timerOf(round))
		}
	}
	state["ticks"], state["has_lease"] = s.private().FieldByName("electionElapsed").Int(), s.hasLease()
	dump["lease"] = s.lease
	return object{"sent": sent, "timers": timers, "started_timers": s.lease.startedTimers, "state": state, "dump": dump}
}

func timerOf(round int) string {
	return leaseTimers[round%len(leaseTimers)]
}
