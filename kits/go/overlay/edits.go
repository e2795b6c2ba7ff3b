//go:build go1.25

package main

// In a new text, @ stands for the old one. Except for the keys of hashes, nothing changes until the kit has given a
// seed, so that other tests keep their randomness. Code that has moved between releases of Go names each of its files.
var edits = []struct{ files, old, new string }{
	{"runtime/rand.go", "var readRandomFailed", seeding + "@"},

	// Maps get one value in each step, so that caches which are filled only once do not shift the stream.
	{"runtime/rand.go", "func rand() uint64 {", "@ if isSeeded() { return bubbleSeed }"},
	{"runtime/alg.go internal/runtime/maps/runtime_alg.go", "bootstrapRand()", "uint64(i+1) * 0x9e3779b97f4a7c15"},

	// Ties of select and of timers.
	{"runtime/select.go", "cheaprandn(uint32(norder + 1))", "uint32(bubbleRand() % uint64(norder+1))"},
	{"runtime/time.go", "t.rand = cheaprand()", "t.rand = uint32(bubbleRand())"},

	// A goroutine runs until it blocks. After a second it is still preempted, so that the watchdog can run.
	{"runtime/proc.go", "func retake(now int64) uint32 {", "@ if bubbleSeed != 0 && isStepYoung(now) { return 0 }"},
	{"runtime/proc.go", "pp.schedtick%61 == 0", "(pp.schedtick-bubbleTick)%61 == 0"},
	{"runtime/proc.go", "if randomizeScheduler ", "@&& bubbleSeed == 0 "},

	// A wait for a mutex is idle, and its fairness follows the virtual clock.
	{"runtime/runtime2.go", "return isIdleInSynctest[w]", "@ || bubbleSeed != 0 && w.isMutexWait()"},
	{"runtime/sema.go", "func internal_sync_nanotime() int64 {", "@ if isSeeded() { return getg().bubble.now }"},

	// Global generators, and those that were seeded outside a server, often from the real clock.
	{"math/rand/v2/rand.go", "runtime_rand runtime.rand", "runtime_rand runtime.bubbleRand"},
	{"os/tempfile.go", "runtime_rand runtime.rand", "runtime_rand runtime.bubbleRand"},
	{"math/rand/rand.go", "//go:linkname runtime_rand runtime.rand",
		"//go:linkname isSeeded runtime.isSeeded\nfunc isSeeded() bool\n\n//go:linkname runtime_rand runtime.bubbleRand"},
	{"math/rand/rng.go", "type rngSource struct {", "@ isOwn bool"},
	{"math/rand/rng.go", "func (rng *rngSource) Seed(seed int64) {", "@ rng.isOwn = isSeeded()"},
	{"math/rand/rng.go", "func (rng *rngSource) Uint64() uint64 {", "@ if !rng.isOwn && isSeeded() { return runtime_rand() }"},
}

const seeding = `
var (
	bubbleSeed, bubbleStream uint64
	bubbleTick               uint32
	bubbleBegan              int64
)

func (*Frames) SeedBubbles(seed uint64) {
	bubbleStream = seed
	bubbleSeed = bubbleNext() | 1
	bubbleTick = getg().m.p.ptr().schedtick - 1
	bubbleBegan = nanotime()
}

func isStepYoung(now int64) bool { return now-bubbleBegan < 1e9 }

//go:nosplit
//go:linkname isSeeded
func isSeeded() bool { return bubbleSeed != 0 && getg().bubble != nil }

// The package from which the runtime gets Mul64 differs between releases.
func bubbleMultiply(a, b uint64) (high, low uint64) {
	const half = 1<<32 - 1
	middle := (a>>32)*(b&half) + (a&half)*(b&half)>>32
	return (a>>32)*(b>>32) + middle>>32 + (middle&half+(a&half)*(b>>32))>>32, a * b
}

func bubbleNext() uint64 {
	bubbleStream += 0xa0761d6478bd642f
	high, low := bubbleMultiply(bubbleStream, bubbleStream^0xe7037ed1a0b428db)
	return high ^ low
}

//go:linkname bubbleRand
func bubbleRand() uint64 {
	if isSeeded() {
		return bubbleNext()
	}
	return rand()
}

`
