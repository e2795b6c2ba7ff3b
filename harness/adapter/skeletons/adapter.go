// An adapter between Quorate and your server. Fill in each TODO, and run:
//
//	quorate check -- go run adapter.go
//
// The same events must always lead to the same answers, so use no goroutines, sockets, clocks or random numbers.
//
// For code with goroutines and sleeps, use the kit for `go test` instead; see docs/your-code.md.
package main

import (
	"encoding/json"
	"fmt"
	"os"
)

type object = map[string]any

type Server struct {
	disk object // Empty at first. Only this survives a crash.
	sent []object
}

func start(name string, names []string, disk object) *Server {
	// TODO: Start your server from the disk, and make it send its messages with send.
	return &Server{disk: disk}
}

// send sends any JSON that holds the whole message, best in the form {"Kind": {...}}.
func (s *Server) send(to string, message any) {
	s.sent = append(s.sent, object{"to": to, "message": message})
}

// TODO: Fire this timer.
func (s *Server) timeout(timer string) {}

// TODO: Hand this message to your server.
func (s *Server) deliver(from string, message json.RawMessage) {}

// TODO: Propose this command of a client. A server that does not lead may ignore it.
func (s *Server) command(number int) {}

// TODO: Show what the invariants read. An entry of the log looks like {"term": 1, "command": 7}.
func (s *Server) state() object {
	return object{"current_term": 0, "role": "follower", "log": []object{}, "commit_index": 0}
}

// TODO: Name the timers that are set now, such as "Heartbeat" for a leader.
func (s *Server) timers() []string { return []string{"Election"} }

// TODO: Add all else that influences later steps, such as votes. Leave out statistics and addresses.
func (s *Server) dump() any { return object{"disk": s.disk} }

type question struct {
	Do, At, From, Timer string
	Servers             []string
	Message             json.RawMessage
}

var names []string
var servers = map[string]*Server{}

func answer(q question) (result object) {
	blame := "error"
	defer func() {
		if problem := recover(); problem != nil {
			result = object{blame: fmt.Sprint(problem)}
		}
	}()
	switch q.Do {
	case "begin":
		names = q.Servers
		return object{} // Code that relies on the order of TCP answers {"network": "ordered"}.
	case "crash":
		return object{"dump": servers[q.At].disk}
	case "start":
		servers[q.At] = start(q.At, names, object{})
	case "restart":
		servers[q.At] = start(q.At, names, servers[q.At].disk)
	case "timeout":
		servers[q.At].timeout(q.Timer)
	case "deliver":
		servers[q.At].deliver(q.From, q.Message)
	case "command":
		var message struct{ ClientCommand struct{ Command int } }
		must(json.Unmarshal(q.Message, &message))
		servers[q.At].command(message.ClientCommand.Command)
	}
	blame = "adapter_error" // The step is over, so a panic is no longer the server's.
	s := servers[q.At]
	result = object{"sent": s.sent, "timers": s.timers(), "state": s.state(), "dump": s.dump()}
	s.sent = nil
	return result
}

func main() {
	questions, answers := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	os.Stdout = os.Stderr // The standard output is for answers only.
	for questions.More() {
		var q question
		must(questions.Decode(&q))
		must(answers.Encode(answer(q)))
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
