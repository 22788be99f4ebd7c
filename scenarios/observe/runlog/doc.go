// Package runlog shows what happened in a run, in words.
//
// While a run goes on, its components write into the simulation's log (sim.Log) who asked whom for what, and how things
// turned out. Each entry knows the entry that led to it. This package selects entries (Selection), prints them (WriteText), and
// follows them from a change of an object back to the step that started it (Recorder.WriteWhy).
package runlog
