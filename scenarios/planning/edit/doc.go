// Package edit changes the YAML of a scenario's spec, for the flags --set and --vary.
//
//	Path      a field, by its path
//	Word      a word, wherever it stands
//	Nodes     the number of nodes
//	Rate      the rate of a step's requests or arrivals
//	Replicas  the replicas of a workload, also in files
//
// Each returns an error if it finds nothing to change. format.Scenario.Change validates the result.
package edit
