//go:build go1.22

package history

import (
	"hash/maphash"
	"math"
	"reflect"
	"time"
)

// A fingerprint is a hash of all that a value has and refers to.
type fingerprint struct {
	// The second ignores the order within slices, which may stand for sets.
	ordered, unordered uint64
	canChange          bool
}

var seed = maphash.MakeSeed()

func fingerprintOf(value any) fingerprint {
	return new(walk).visit(reflect.ValueOf(value))
}

// guardOf returns a fingerprint that is only good for hasChanged, and is quick for a type that refers to nothing.
func guardOf(value any) fingerprint {
	if isFlat(reflect.ValueOf(value)) {
		return fingerprint{}
	}
	return fingerprintOf(value)
}

func isFlat(value reflect.Value) bool {
	if kind := value.Kind(); kind != reflect.Struct {
		return kind <= reflect.Complex128 || kind == reflect.String
	}
	for index := range value.NumField() {
		if !isFlat(value.Field(index)) {
			return false
		}
	}
	return true
}

func (f fingerprint) hasChanged(value any) bool {
	return f.canChange && fingerprintOf(value) != f
}

func (f fingerprint) followedBy(next fingerprint) fingerprint {
	return fingerprint{mix(f.ordered) + next.ordered, mix(f.unordered) + next.unordered, f.canChange || next.canChange}
}

func mix(bits uint64) uint64 {
	const odd = 0x9e3779b97f4a7c15
	bits = (bits ^ bits>>32 + 1) * odd
	return (bits ^ bits>>29) * odd
}

func ofBits(bits uint64) fingerprint {
	return fingerprint{bits, bits, false}
}

type reference struct {
	address uintptr
	target  reflect.Type
}

// A walk knows the pointers that it is following, because values can have cycles.
type walk struct{ within map[reference]bool }

func (w *walk) visit(value reflect.Value) (all fingerprint) {
	switch kind := value.Kind(); {
	case value.CanInt():
		return ofBits(uint64(value.Int()))
	case value.CanUint():
		return ofBits(value.Uint())
	case value.CanFloat():
		return ofBits(math.Float64bits(value.Float()))
	case kind == reflect.Bool && value.Bool():
		return ofBits(1)
	case kind == reflect.String:
		return ofBits(maphash.String(seed, value.String()))
	case kind == reflect.Interface:
		return w.visit(value.Elem())
	case kind == reflect.Pointer && !value.IsNil():
		return fingerprint{canChange: true}.followedBy(w.follow(value))
	case kind == reflect.Struct && !changesByItself(value.Type()):
		for index := range value.NumField() {
			all = all.followedBy(w.visit(value.Field(index)))
		}
	case kind == reflect.Slice || kind == reflect.Array:
		for index := range value.Len() {
			element := w.visit(value.Index(index))
			all = fingerprint{mix(all.ordered) + element.ordered, all.unordered + mix(element.unordered), true}
		}
	case kind == reflect.Map:
		all.canChange = true
		for entries := value.MapRange(); entries.Next(); {
			entry := w.visit(entries.Key()).followedBy(w.visit(entries.Value()))
			all.ordered += mix(entry.ordered)
			all.unordered += mix(entry.unordered)
		}
	}
	return all
}

func (w *walk) follow(pointer reflect.Value) fingerprint {
	own := reference{pointer.Pointer(), pointer.Type()}
	if w.within[own] {
		return fingerprint{}
	}
	if w.within == nil {
		w.within = map[reference]bool{}
	}
	w.within[own] = true
	defer delete(w.within, own)
	return w.visit(pointer.Elem())
}

// changesByItself knows the locks and caches that change when a value is only read.
func changesByItself(kind reflect.Type) bool {
	path := kind.PkgPath()
	return path == "sync" || path == "google.golang.org/protobuf/internal/impl" || kind == reflect.TypeFor[time.Location]()
}
