package main

import (
	"flag"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

var syncs = flag.Bool("syncs", false, "mark the syncs, so that a server can crash between any two writes of a step")
var earlyAcks = flag.Bool("early-acks", false, "a planted mistake for -syncs: acknowledge entries before their sync")
var earlyVotes = flag.Bool("early-votes", false, "a planted mistake for -syncs: send a vote before its sync")
var earlyCommit = flag.Bool("early-commit", false, "a planted mistake for -syncs: sync the commit index before the entries")

// writeAndSendWithSyncs lets a leader send before its own write, as etcd's server does.
func (s *server) writeAndSendWithSyncs(ready raft.Ready) []object {
	isLeader := s.isLeader()
	var early, late []object
	for _, message := range ready.Messages {
		if isLeader || *earlyAcks && message.Type == pb.MsgAppResp || *earlyVotes && message.Type == pb.MsgVoteResp {
			early = append(early, s.envelope(message))
		} else {
			late = append(late, s.envelope(message))
		}
	}
	return append(append(early, s.writeInParts(ready)...), late...)
}

// writeInParts never leaves an entry that is ahead of the term, or a commit index that is ahead of the entries.
func (s *server) writeInParts(ready raft.Ready) (marks []object) {
	mark := func(what string) {
		s.beforeSyncs = append(s.beforeSyncs, copyOf(s.disk))
		marks = append(marks, object{"sync": what})
	}
	writeHardState := func(what string, hard pb.HardState) {
		old, _, _ := s.disk.InitialState()
		isNew := hard.Term != old.Term || hard.Vote != old.Vote || hard.Commit != old.Commit
		if isNew && !raft.IsEmptyHardState(ready.HardState) {
			mark(what)
			must(s.disk.SetHardState(hard))
		}
	}
	if *earlyCommit {
		writeHardState("hard state", ready.HardState)
	}
	hard, _, _ := s.disk.InitialState()
	hard.Term, hard.Vote = ready.Term, ready.Vote
	// The library refuses a commit index before the first snapshot.
	if hard.Commit == 0 {
		hard.Commit = 1
	}
	writeHardState("term and vote", hard)
	if len(ready.Entries) > 0 {
		mark("entries")
		must(s.disk.Append(ready.Entries))
	}
	writeHardState("commit index", ready.HardState)
	return marks
}

func (s *server) loseSyncs(count int) {
	if count > 0 {
		s.synced = s.beforeSyncs[len(s.beforeSyncs)-count]
	}
}
