//go:build go1.25

package quorate

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
	"time"

	"quorate/internal/wire"
)

const replySuffix = "Reply"

// An effect is a message or, without a receiver, a write to the disk.
type effect struct {
	to, kind string
	body     wire.Raw
	result   chan wire.Raw // where a call waits
	answers  *int          // the call of a reply
	time     time.Time
}

type callID struct {
	peer   string
	number int
}

// record adds an effect to this step. The caller holds the mutex.
func (n *Node) record(e effect) {
	e.time = time.Now()
	n.effects = append(n.effects, e)
	select {
	case n.activity <- struct{}{}:
	default:
	}
}

// effectsSoFar tells whether this step has any effect, and whether it has written or failed.
func (n *Node) effectsSoFar() (hasAny, isUrgent bool) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	isWrite := func(e effect) bool { return e.to == "" }
	return len(n.effects) > 0, n.failure != nil || slices.ContainsFunc(n.effects, isWrite)
}

// loseRepetitions loses each message that was sent again later, but for its numbers. Such a call times out.
func (n *Node) loseRepetitions() {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	withoutDigits := func(c rune) rune {
		if '0' <= c && c <= '9' {
			return -1
		}
		return c
	}
	form := func(e effect) string { return e.to + e.kind + string(bytes.Map(withoutDigits, e.body)) }
	latest := map[string]time.Time{}
	for _, e := range n.effects {
		latest[form(e)] = e.time
	}
	n.effects = slices.DeleteFunc(n.effects, func(e effect) bool {
		isLost := slices.Contains(n.Names, e.to) && e.answers == nil && e.time.Before(latest[form(e)])
		if isLost && e.result != nil {
			e.result <- nil
		}
		return isLost
	})
}

func (n *Node) beginStep() {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.Disk.undo = n.Disk.undo[:0]
	select {
	case <-n.activity:
	default:
	}
}

// endStep appends the items of `sent`, and opens their calls.
func (n *Node) endStep(text []byte, isOrdered bool) ([]byte, error) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	sortMessages(n.effects, isOrdered)
	for i, e := range n.effects {
		if i > 0 {
			text = append(text, ',')
		}
		text = append(n.appendEffect(text, e), '}')
	}
	n.effects = n.effects[:0]
	return text, n.failure
}

func (n *Node) appendEffect(text []byte, e effect) []byte {
	if e.to == "" {
		return wire.Quote(append(text, `{"sync":`...), e.kind)
	}
	text = wire.Quote(append(text, `{"to":`...), e.to)
	text = wire.Quote(append(text, `,"message":{`...), e.kind)
	text = append(append(append(text, ':'), e.body...), '}')
	if e.answers != nil {
		text = strconv.AppendInt(append(text, `,"reply":`...), int64(*e.answers), 10)
	}
	if e.result != nil {
		n.lastCall[e.to]++
		id := callID{e.to, n.lastCall[e.to]}
		n.open[id] = e.result
		text = strconv.AppendInt(append(text, `,"call":`...), int64(id.number), 10)
	}
	return text
}

// sortMessages hides the order of the goroutines that have sent. No message passes a write.
func sortMessages(effects []effect, isOrdered bool) {
	compare := func(a, b effect) int {
		if a.to != b.to || isOrdered {
			return cmp.Compare(a.to, b.to)
		}
		return cmp.Or(cmp.Compare(a.kind, b.kind), bytes.Compare(a.body, b.body))
	}
	first := 0
	for i, e := range effects {
		if e.to == "" {
			slices.SortStableFunc(effects[first:i], compare)
			first = i + 1
		}
	}
	slices.SortStableFunc(effects[first:], compare)
}
