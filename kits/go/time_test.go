//go:build go1.25

package quorate

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"
)

// pinging returns a function that asks a server which sends a message and a call every 10 ms.
func pinging(t *testing.T, options Options) func(fields string) string {
	c := newCluster(t, func(node *Node) Server {
		failed := 0
		go func() {
			for count := 0; ; count++ {
				time.Sleep(10 * time.Millisecond)
				node.Send("S2", "Ping", count)
				go func() {
					if node.Call("S2", "Ask", count, new(int)) != nil {
						node.mutex.Lock()
						defer node.mutex.Unlock()
						failed++
					}
				}()
			}
		}()
		return Server{State: func() State { return State{"failed": failed} }}
	}, options)
	ask := func(fields string) string {
		var answer struct {
			Sent   []any
			Waited float64
			State  struct{ Failed int }
		}
		if err := json.Unmarshal(c.answer(parseRequest([]byte(`{"at":"S1",`+fields+`}`))), &answer); err != nil {
			t.Fatal(err)
		}
		return fmt.Sprintf("%v ms, %d sent, %d failed", answer.Waited, len(answer.Sent), answer.State.Failed)
	}
	ask(`"do":"begin","servers":["S1","S2"]`)
	ask(`"do":"start"`)
	t.Cleanup(func() { ask(`"do":"crash"`) })
	return ask
}

func TestWaits(t *testing.T) {
	t.Cleanup(tameRuntime())
	short := `"do":"wait","at_most":4`
	for name, test := range map[string]struct {
		options Options
		steps   [][2]string
	}{
		"long":    {Options{}, [][2]string{{`"do":"wait","at_least":105`, "105 ms, 2 sent, 9 failed"}}},
		"ordered": {Options{Ordered: true}, [][2]string{{`"do":"wait","at_least":105`, "105 ms, 20 sent, 0 failed"}}},
		"short":   {Options{}, [][2]string{{short, "4 ms, 0 sent, 0 failed"}, {`"do":"wait","at_most":50`, "6 ms, 2 sent, 0 failed"}}},
		"ticks": {Options{Tick: 55 * time.Millisecond}, [][2]string{
			{short, "4 ms, 0 sent, 0 failed"}, {short, "1.5 ms, 0 sent, 0 failed"}, {`"do":"timeout"`, "49.5 ms, 10 sent, 0 failed"},
		}},
	} {
		ask := pinging(t, test.options)
		for _, step := range test.steps {
			if found := ask(step[0]); found != step[1] {
				t.Errorf("%s: %s gives %s", name, step[0], found)
			}
		}
	}
}
