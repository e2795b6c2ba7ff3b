// Lets Quorate check the Raft library of etcd 3.4, from Debian's package golang-etcd-server-dev.
//
//	GO111MODULE=off GOPATH=/usr/share/gocode go build -o etcd-adapter ./examples/track_record/etcd
//	quorate check -- ./etcd-adapter [-events] [-forget-vote]
//
// The two events together have millions of states. `--set snapshot=0` or `--set membership=0` checks one of them.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"math"
	"os"
	"reflect"
	"strings"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

var events = flag.Bool("events", false, "take snapshots, and remove or add the last server")
var forgetVote = flag.Bool("forget-vote", false, "a planted mistake: do not write the vote to the disk")

// The library knows a server by its position in names, counted from 1.
var names []string
var ids = map[string]uint64{}
var servers = map[string]*server{}

type object = map[string]any

type question struct {
	Do, At, Timer, Event string
	Servers              []string
	Repeated             bool // Quorate knows the answer.
	Message              map[string]json.RawMessage
}

type server struct {
	node    *raft.RawNode
	disk    *raft.MemoryStorage
	conf    pb.ConfState
	applied []json.Number
}

func main() {
	flag.Parse()
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for in.More() {
		var q question
		must(in.Decode(&q))
		must(out.Encode(answer(q)))
	}
}

func answer(q question) (result object) {
	defer func() {
		if problem := recover(); problem != nil {
			result = object{"error": fmt.Sprint(problem)}
		}
	}()
	switch q.Do {
	case "begin":
		names = q.Servers
		for i, name := range names {
			ids[name] = uint64(i + 1)
		}
		// A leader sends its entries at once, so commands need no heartbeats, which multiply the states.
		if *events {
			bounds := object{"heartbeats": 0, "elections": 1, "crashes": 0}
			return object{"bounds": bounds, "events": object{"snapshot": 1, "membership": 1}}
		}
		return object{}
	case "start":
		// The library recommends a first snapshot as the way to name the voters.
		first := pb.SnapshotMetadata{Index: 1, Term: 1}
		for _, name := range names {
			first.ConfState.Voters = append(first.ConfState.Voters, ids[name])
		}
		disk := raft.NewMemoryStorage()
		must(disk.ApplySnapshot(pb.Snapshot{Metadata: first, Data: []byte("null")}))
		servers[q.At] = start(ids[q.At], disk)
	case "crash":
		return object{"dump": servers[q.At].dumpDisk()}
	case "restart":
		servers[q.At] = start(ids[q.At], servers[q.At].disk)
	default:
		servers[q.At].step(q)
	}
	sent := servers[q.At].handleReady()
	if q.Repeated {
		return object{}
	}
	return servers[q.At].show(sent)
}

func start(id uint64, disk *raft.MemoryStorage) *server {
	node, err := raft.NewRawNode(&raft.Config{
		ID: id, Storage: disk, ElectionTick: 10, HeartbeatTick: 1,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256, DisableProposalForwarding: true,
	})
	must(err)
	s := &server{node: node, disk: disk}
	snapshot, _ := disk.Snapshot()
	s.restore(snapshot)
	return s
}

// step ignores the library's errors, which only say that it has dropped a proposal or a message.
func (s *server) step(q question) {
	switch {
	case q.Timer == "Election":
		s.node.Campaign()
	case q.Timer == "Heartbeat":
		s.node.Tick()
	case q.Do == "command":
		var client struct{ Command json.Number }
		must(json.Unmarshal(q.Message["ClientCommand"], &client))
		s.node.Propose([]byte(client.Command))
	case q.Do == "deliver":
		for _, fields := range q.Message {
			var message pb.Message
			must(json.Unmarshal(fields, &message))
			s.node.Step(message)
		}
	case q.Event == "snapshot":
		s.compact(s.node.BasicStatus().Applied)
	case q.Event == "membership":
		change := pb.ConfChange{Type: pb.ConfChangeAddNode, NodeID: uint64(len(names))}
		if len(s.conf.Voters) == len(names) {
			change.Type = pb.ConfChangeRemoveNode
		}
		s.node.ProposeConfChange(change)
	}
}

// handleReady is the loop that the library prescribes: write, send, apply.
func (s *server) handleReady() (sent []object) {
	for s.node.HasReady() {
		ready := s.node.Ready()
		if !raft.IsEmptySnap(ready.Snapshot) {
			must(s.disk.ApplySnapshot(ready.Snapshot))
			s.restore(ready.Snapshot)
		}
		must(s.disk.Append(ready.Entries))
		if hard := ready.HardState; !raft.IsEmptyHardState(hard) {
			if *forgetVote {
				hard.Vote = raft.None
			}
			must(s.disk.SetHardState(hard))
		}
		for _, message := range ready.Messages {
			sent = append(sent, object{"to": names[message.To-1], "message": brief(message)})
		}
		for _, entry := range ready.CommittedEntries {
			if entry.Type == pb.EntryConfChange {
				var change pb.ConfChange
				must(change.Unmarshal(entry.Data))
				s.conf = *s.node.ApplyConfChange(change)
				// A server refuses a snapshot that was taken while it was no member.
				if first, _ := s.disk.FirstIndex(); first > 2 && change.Type == pb.ConfChangeAddNode {
					s.compact(entry.Index)
				}
			} else if len(entry.Data) > 0 {
				s.applied = append(s.applied, json.Number(entry.Data))
			}
		}
		s.node.Advance(ready)
	}
	return sent
}

// brief leaves out the empty fields of a message, which would fill the reports.
func brief(message pb.Message) object {
	var fields map[string]json.RawMessage
	text, _ := json.Marshal(message)
	must(json.Unmarshal(text, &fields))
	for name, value := range fields {
		if v := string(value); v == "0" || v == "false" || v == "null" || name == "snapshot" && message.Type != pb.MsgSnap {
			delete(fields, name)
		}
	}
	return object{message.Type.String(): fields}
}

func (s *server) compact(index uint64) {
	data, _ := json.Marshal(s.applied)
	if _, err := s.disk.CreateSnapshot(index, &s.conf, data); err != raft.ErrSnapOutOfDate {
		must(s.disk.Compact(index))
	}
}

func (s *server) restore(snapshot pb.Snapshot) {
	s.conf = snapshot.Metadata.ConfState
	must(json.Unmarshal(snapshot.Data, &s.applied))
}

func (s *server) show(sent []object) object {
	status := s.node.Status()
	timer := "Election"
	if status.RaftState == raft.StateLeader {
		timer = "Heartbeat"
	}
	var voters []string
	for _, id := range s.conf.Voters {
		voters = append(voters, names[id-1])
	}
	var entries []object
	for _, entry := range s.entries() {
		entries = append(entries, object{"term": entry.Term, "data": string(entry.Data)})
	}
	first, _ := s.disk.FirstIndex()
	state := object{
		"current_term": status.Term, "role": strings.ToLower(strings.TrimPrefix(status.RaftState.String(), "State")),
		"snapshot_index": first - 1, "log": entries, "commit_index": status.Commit,
		"vote": status.Vote, "voters": voters, "applied": s.applied,
	}
	// Status lacks two fields that influence later steps.
	private := reflect.ValueOf(s.node).Elem().FieldByName("raft").Elem()
	dump := object{
		"disk": s.dumpDisk(), "status": status.BasicStatus, "progress": status.Progress,
		"votes":              fmt.Sprint(private.FieldByName("prs").FieldByName("Votes")),
		"pending_conf_index": private.FieldByName("pendingConfIndex").Uint(),
	}
	return object{"sent": sent, "timers": []string{timer}, "state": state, "dump": dump}
}

func (s *server) dumpDisk() object {
	hard, _, _ := s.disk.InitialState()
	snapshot, _ := s.disk.Snapshot()
	return object{"hard_state": hard, "snapshot": snapshot, "entries": s.entries()}
}

func (s *server) entries() []pb.Entry {
	first, _ := s.disk.FirstIndex()
	last, _ := s.disk.LastIndex()
	entries, _ := s.disk.Entries(first, last+1, math.MaxUint64)
	return entries
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
