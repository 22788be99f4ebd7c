// Package topology converts spec.cluster of a scenario to a cluster.Topology and to the applications that run in the cluster.
//
// A Builder applies defaults and the settings of components, and reads the files that the scenario names. It remembers where
// each setting was given, so that an error that the cluster finds later still has a file, a line and a field.
package topology
