package main

import (
	"flag"

	pb "go.etcd.io/etcd/raft/raftpb"
)

var learners = flag.Bool("learners", false, "like -any-member, but a server returns as a learner, and is then promoted")
var joint = flag.Bool("joint", false, "like -any-member, but two servers change at once, by a joint configuration")

// changeAnyMember removes or adds other servers. The length of the log picks them, so that runs differ.
func (s *server) changeAnyMember() {
	if len(names) == 1 {
		return
	}
	last, _ := s.disk.LastIndex()
	switch first := s.changeOf(last); {
	case !*joint:
		s.node.ProposeConfChange(pb.ConfChange{Type: first.Type, NodeID: first.NodeID})
	case len(s.conf.VotersOutgoing) > 0:
		s.node.ProposeConfChange(pb.ConfChangeV2{})
	default:
		changes := []pb.ConfChangeSingle{first, s.changeOf(last + 1)}
		s.node.ProposeConfChange(pb.ConfChangeV2{Transition: pb.ConfChangeTransitionJointExplicit, Changes: changes})
	}
}

func (s *server) changeOf(number uint64) pb.ConfChangeSingle {
	count := uint64(len(names))
	id := (s.node.BasicStatus().ID+number%(count-1))%count + 1
	switch {
	case contains(s.conf.Voters, id):
		return pb.ConfChangeSingle{Type: pb.ConfChangeRemoveNode, NodeID: id}
	case *learners && !contains(s.conf.Learners, id):
		return pb.ConfChangeSingle{Type: pb.ConfChangeAddLearnerNode, NodeID: id}
	}
	return pb.ConfChangeSingle{Type: pb.ConfChangeAddNode, NodeID: id}
}

func (s *server) applyChange(entry pb.Entry) {
	var change pb.ConfChangeV2
	if entry.Type == pb.EntryConfChange {
		var single pb.ConfChange
		must(single.Unmarshal(entry.Data))
		change = single.AsV2()
	} else {
		must(change.Unmarshal(entry.Data))
	}
	s.conf = *s.node.ApplyConfChange(change)
	// A server refuses a snapshot unless it is a voter or a learner there.
	first, _ := s.disk.FirstIndex()
	for _, one := range change.Changes {
		if first > 2 && one.Type != pb.ConfChangeRemoveNode {
			s.compact(entry.Index)
		}
	}
}

// voters returns the names of the voters, or both lists of a joint configuration.
func (s *server) voters() any {
	namesOf := func(voters []uint64) (all []string) {
		for _, id := range voters {
			all = append(all, names[id-1])
		}
		return all
	}
	if len(s.conf.VotersOutgoing) > 0 {
		return [][]string{namesOf(s.conf.Voters), namesOf(s.conf.VotersOutgoing)}
	}
	return namesOf(s.conf.Voters)
}
