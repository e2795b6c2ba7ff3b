package main

import (
	"encoding/json"
	"fmt"
	"reflect"

	"go.etcd.io/etcd/raft"
)

// clients has the operations of -reads that wait for the state machine. A crash loses them.
type clients struct {
	Writes []json.Number
	Reads  []raft.ReadState
}

// replies answers the writes that are applied, and the reads whose index is.
func (s *server) replies() (sent []object) {
	reply := func(fields object) {
		sent = append(sent, object{"to": "client", "message": object{"ClientReply": fields}})
	}
	var waiting clients
	for _, command := range s.clients.Writes {
		if contains(s.applied, command) {
			reply(object{"command": command})
		} else {
			waiting.Writes = append(waiting.Writes, command)
		}
	}
	var value any
	if len(s.applied) > 0 {
		value = s.applied[len(s.applied)-1]
	}
	for _, read := range s.clients.Reads {
		if read.Index <= s.node.BasicStatus().Applied {
			reply(object{"read": json.Number(read.RequestCtx), "value": value})
		} else {
			waiting.Reads = append(waiting.Reads, read)
		}
	}
	s.clients = waiting
	return sent
}

// pendingReads dumps the reads that wait inside the library, which keeps them private.
func pendingReads(private reflect.Value) []string {
	texts := []string{fmt.Sprint(private.FieldByName("pendingReadIndexMessages"))}
	readOnly := private.FieldByName("readOnly").Elem()
	queue := readOnly.FieldByName("readIndexQueue")
	for i := 0; i < queue.Len(); i++ {
		key := reflect.ValueOf(queue.Index(i).String())
		texts = append(texts, fmt.Sprint(readOnly.FieldByName("pendingReadIndex").MapIndex(key).Elem()))
	}
	return texts
}
