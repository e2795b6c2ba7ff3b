// S1 keeps a list, which the others copy. With BUG, it forgets the list in a crash.
package list

import (
	"encoding/json"
	"errors"
	"os"
	"testing"
	"time"

	"quorate"
)

func start(node *quorate.Node) quorate.Server {
	var list []int
	if os.Getenv("BUG") == "" {
		_ = json.Unmarshal(node.Disk.Get("list"), &list) // A new disk is empty.
	}
	quorate.Handle(node, "Fetch", func(_ string, known int) []int { return list[min(known, len(list)):] })
	go func() {
		for node.Name != "S1" {
			time.Sleep(time.Second)
			var news []int
			if node.Call("S1", "Fetch", len(list), &news) == nil {
				list = append(list, news...)
			}
		}
	}()
	return quorate.Server{
		State: func() quorate.State { return quorate.State{"applied": list} },
		Command: func(number int) error {
			if node.Name != "S1" {
				return errors.New("only S1 writes")
			}
			list = append(list, number)
			saved, err := json.Marshal(list)
			node.Disk.Set("list", saved)
			return err
		},
	}
}

func TestList(t *testing.T) {
	quorate.Simulate(t, start, quorate.Options{Servers: 2, Runs: 16, Bounds: map[string]int{"commands": 3}})
}
