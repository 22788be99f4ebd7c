// Package steps has the kinds of steps that a scenario can have: Kubectl, Nodes, Chaos, Workload, Jobs, Demand (the step load), Requests,
// Lookup, Etcd, Wait, ReplacePods, Helm and History. Each is a type with a file of its own, and Kinds lists them.
//
// A step passes through three forms:
//
//	format.Step  is what the file says. Its field Do has a value of one of the kinds
//	Planned      adds the Operation that the kind has prepared before the run, with the commands and expressions parsed
//	Step         adds what became of the operation in one run
//
// A kind prepares its operation with a Preparation, which has the scenario's cluster and files and the earlier steps. The operation sees
// the run only through the interface Run. Package scenarios decides when a step begins, and what its failure means.
//
// The packages below this one act on a running cluster for a step, and topology makes the machines of spec.cluster and of later steps.
//
// # Add a kind of step
//
//  1. NAME.go: a type that implements action, which kinds.go defines. replacepods.go is the smallest example.
//  2. kinds.go: add it to kinds. The JSON Schema, and reading and writing of files follow from the type.
//  3. scenarios/internal/selftest/generated/steps.go: draw it in random scenarios.
//  4. The manual: add it to the table of steps in scenarios.md, and run make generate.
package steps
