//go:build go1.22

package history

import "reflect"

// Number of states with the same elements in another order that Equal is asked about. A queue has very many.
const mostReordered = 8

type state struct {
	value any
	fingerprint
}

// states numbers the states of a model.
//
// Porcupine compares only states after the same operations, so an Equal may ignore whatever follows from those. Here all
// states meet, and Equal only decides between those with the same content.
type states struct {
	all                []state
	equal              func(one, other any) bool
	byValue            map[any]int
	byHash, byElements map[uint64][]int
}

func newStates(equal func(one, other any) bool) *states {
	return &states{nil, equal, map[any]int{}, map[uint64][]int{}, map[uint64][]int{}}
}

func (s *states) number(value any) int {
	next := len(s.all)
	if s.equal == nil {
		if number, isComparable := intern(s.byValue, value, next); isComparable {
			if number == next {
				s.all = append(s.all, state{value, fingerprintOf(value)})
			}
			return number
		}
		s.equal = reflect.DeepEqual
	}
	print := fingerprintOf(value)
	for _, candidates := range [][]int{s.byHash[print.ordered], s.byElements[print.unordered]} {
		for _, number := range candidates[max(0, len(candidates)-mostReordered):] {
			if s.equal(s.all[number].value, value) {
				return number
			}
		}
	}
	s.all = append(s.all, state{value, print})
	s.byHash[print.ordered] = append(s.byHash[print.ordered], next)
	s.byElements[print.unordered] = append(s.byElements[print.unordered], next)
	return next
}

// isAgain says whether a repeated step has led to the same state as before, which may be at another address.
func (s *states) isAgain(earlier int, value any) bool {
	known := s.all[earlier]
	return known.ordered == fingerprintOf(value).ordered || s.equal != nil && s.equal(known.value, value)
}
