// Package batch runs many simulations. Every command that runs more than one uses it, so that they all treat panics, interrupts,
// shards and journals alike.
//
//   - Guard turns a panic or a livelock of one run into a *Bug.
//   - A Pool runs jobs side by side. Its jobs run on threads, or in Workers, which are processes that may die.
//   - A List is a Pool for jobs that are known in advance. It runs one Shard of them, and skips those that a Journal has.
//     Run does that in one call.
//   - A Split spreads a command over machines. Each shard runs its jobs and writes their results as a Part. The merge is the same command
//     once more, with the results taken from the parts, so that one piece of code sums up a whole run and a merged one.
//   - An Observer in the context learns how far batches and runs have come.
//   - Build identifies the program, because results of different builds must not be mixed. Any build can merge the parts of one build.
//
// The package runs beside simulations and never in one. It is therefore allowed to use goroutines and the host's clock. Each
// simulation still runs on one thread, and its result does not depend on what runs beside it.
package batch
