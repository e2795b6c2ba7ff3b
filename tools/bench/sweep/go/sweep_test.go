// Package sweep has the work that the sweep of the benchmarks times through the kit for Go.
package sweep

import (
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
	"time"

	"quorate"
	"quorate/history"
)

// TestSimulate runs servers that copy the count of the first one.
func TestSimulate(t *testing.T) {
	start := func(node *quorate.Node) quorate.Server {
		var count int
		quorate.Handle(node, "Fetch", func(string, int) int { return count })
		go func() {
			for node.Name != "S1" {
				time.Sleep(time.Second)
				var fetched int
				if node.Call("S1", "Fetch", 0, &fetched) == nil {
					count = fetched
				}
			}
		}()
		return quorate.Server{
			Command: func(int) error { count++; return nil },
			State:   func() quorate.State { return quorate.State{"count": count} },
		}
	}
	isNatural := func(states map[string]quorate.State) bool { return states["S1"]["count"] != -1 }
	invariants := map[string]quorate.Predicate{"natural": isNatural}
	quorate.Simulate(t, start, quorate.Options{Servers: 3, Invariants: invariants})
}

// TestValidate checks $N reads and writes of a register, about four of which overlap. A read has the input nil.
func TestValidate(t *testing.T) {
	size, err := strconv.Atoi(os.Getenv("N"))
	if err != nil {
		t.Fatal(err)
	}
	chance, value := rand.New(rand.NewPCG(0, 0)), 0
	operations := make([]history.Operation, size)
	for index := range operations {
		effect := int64(100 + 10*index)
		one := history.Operation{ClientId: index % 10, Call: effect - chance.Int64N(40), Return: effect + chance.Int64N(40)}
		if chance.IntN(2) == 0 {
			value = index
			one.Input = value
		} else {
			one.Output = value
		}
		operations[index] = one
	}
	step := func(state, input, output any) (bool, any) {
		if input == nil {
			return output == state, state
		}
		return true, input
	}
	history.Validate(t, history.Model{Init: func() any { return 0 }, Step: step}, operations)
}
