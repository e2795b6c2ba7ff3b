//go:build go1.25

// Package quorate checks servers with goroutines, sleeps and blocking calls, from `go test`. It runs them through
// lost and late messages, timeouts and crashes, and prints the steps to a violated invariant.
//
// It needs Unix, Go 1.25 or later, and the program quorate in PATH or in QUORATE_PROGRAM. Add it to a module by
//
//	go mod edit -require quorate@v0.0.0 -replace quorate=CHECKOUT/kits/go
//
// In a library, give the test a module of its own, because Go ignores that line for all who import the library.
//
// The packages quorate/hashicorp and quorate/lab connect hashicorp/raft and solutions of MIT's Raft lab.
//
// # A test
//
// Say how a server starts, how it takes a command, and what it shows. Here, S1 keeps a list that the others copy:
//
//	func TestList(t *testing.T) {
//		quorate.Simulate(t, start, quorate.Options{})
//	}
//
//	func start(node *quorate.Node) quorate.Server {
//		var list []int
//		json.Unmarshal(node.Disk.Get("list"), &list)
//		quorate.Handle(node, "Fetch", func(from string, known int) []int { return list[known:] })
//		go func() {
//			for node.Name != "S1" {
//				time.Sleep(time.Second)
//				var news []int
//				if node.Call("S1", "Fetch", len(list), &news) == nil {
//					list = append(list, news...)
//				}
//			}
//		}()
//		return quorate.Server{
//			Command: func(n int) error {
//				if node.Name == "S1" {
//					list = append(list, n)
//					saved, _ := json.Marshal(list)
//					node.Disk.Set("list", saved)
//				}
//				return nil
//			},
//			State: func() quorate.State { return quorate.State{"applied": list} },
//		}
//	}
//
// Without the line that writes to the disk, the test fails. It prints the steps, the place of a page that draws them,
// and a line that replays them under the debugger dlv. To search for longer:
//
//	QUORATE_OPTIONS="--time-limit 5min --seed 1" go test -run TestList
//
// # Time
//
// Each server has a virtual clock of testing/synctest. A step gives it one event, and waits until all of its
// goroutines are idle. The clock moves in a timeout, to the next election or heartbeat, and to end a short sleep.
// So the clocks of servers are unrelated; code with leases needs Options.Tick.
//
// # Messages
//
// Messages are copied through JSON, and arrive exactly, with the types of the values in their interfaces. A private
// field that is set ends the test. To test your own encoding too, send its bytes.
//
// # Limits
//
// The same events must have the same effects, so servers must not share variables. The kit seeds math/rand,
// crypto/rand and node.Rand. Stock Go still orders maps and the cases of a select at random, and stops the clock
// while a goroutine waits for a mutex. If that matters, the test says so, and this helps:
//
//	go test -overlay $(go run quorate/overlay)
//
// Other orders of the goroutines within one step are not explored, and a pass is no proof.
package quorate
