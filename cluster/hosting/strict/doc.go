// Package strict makes a built program repeat exactly, by changing Go's runtime with a build overlay.
//
//	ProgramFiles  reads the sources of an installed Go, and returns changed copies
//	WriteOverlay  writes them, and the file for go build -overlay
//	Seed          gives the changed runtime the run's seed
//
// The changes, called strict mode, take effect in a process that a simulation has started:
//
//   - One goroutine of the bubble runs at a time, until it blocks, ends or calls runtime.Gosched. The seed chooses the next one. Time
//     slices, system calls and the garbage collector do not change that order.
//   - The order of maps, of the cases of a select and of timers that are due together, and the numbers of math/rand and math/rand/v2,
//     depend on the seed and the virtual time.
//   - A pointer in the key of a map is hashed by a number that its object gets when it is first hashed, because addresses depend on the
//     garbage collector. Contexts and informers keep such maps.
//   - A goroutine that waits for a mutex does not stop the clock.
//
// The logic is in the folder additions, whose files are added to the standard library. edits.go lists the places that call it, and
// versions.go the supported versions of Go with their differences. Each place must be found as often as expected: a runtime in which only
// some hashes are changed would corrupt maps.
//
// meter.go has the further edits of a metered build, also those of Go's compiler. Each goroutine then counts its instructions and
// allocations, and pays for them before others can see its work. Counters for each place, as in -cover, could not tell who has to wait.
//
// # Support a new version of Go
//
// fauxkube build refuses a version of Go that it does not know, and make test then lists its tests as skipped.
//
//  1. Compare the new version's sources with those of the previous one. versions.go says what to look for.
//  2. Add a row to that file, with the edits that differ. Check meter.go too, and run make long-meter.
//  3. Run make test test-more long-cluster long-operators with each supported version, which GOTOOLCHAIN selects.
//  4. Name the version in the README, the manual, the help of build and the comments of cluster/foreign.
package strict
