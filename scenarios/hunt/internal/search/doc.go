// Package search chooses the plan of a seed from the results of earlier seeds. It runs nothing itself: the caller runs the trials that
// [Search.Missing] names, passes their results to [Search.Learn], and then asks for [Search.Plan].
//
// Each result has feedback: gauges of how close the run came to a failure, the moments that stood out, where the pods were, and the
// states that it reached. Seeds form blocks, which learn separately (search.go). A block begins with a run without faults.
// Some of its seeds get random plans. The others get one of these (planner.go):
//
//   - A denial: it takes away something that a workload uses, while pods of that workload start or run (uses.go, denial.go).
//   - An episode: several moves, which are faults and operations, at a moment of the run without faults (episode.go, victims.go).
//   - A change of one of the best earlier plans (leads.go, mutate.go). It keeps the seed of that run, so it repeats it up to the change.
//
// More episodes follow after the recovery, as long as an expectation applies. A plan depends only on the earlier seeds of its block,
// without the last few, so that several trials can run at once.
//
// With built services, some plans add a fault to one that has satisfied a rare Sometimes assertion (services.go).
package search
