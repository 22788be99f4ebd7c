// Package generated draws whole scenarios at random, for tests: clusters of every shape, every kind of step, every fault,
// with a seed and a mode. The text that it draws is a file that `fauxkube run` takes.
//
//	c := rapid.Custom(generated.Draw).Draw(t, "scenario")
//
// What must hold for all of them is in this package's test: two runs are equal, every run ends, nothing panics, and no
// promise that is always checked is broken, unless the harm that the faults do excuses it: see Harm.
//
// # Adding to it
//
// There is one table for each sort of thing: kubectl verbs (kubectl.go), faults (faults.go, machines.go), kinds of steps
// (steps.go), kinds of objects (objects.go). A test fails where the scenario format, the table of faults or the table of
// verbs has something that is never drawn.
//
// The files figures_*_test.go compute the figures of pods and unavailability a second time, from the writes to the store. A changed
// definition changes both calculations. For convergence, they check properties that follow from its definition.
package generated
