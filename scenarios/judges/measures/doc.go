// Package measures has what a scenario can measure beside the components' own metrics and the table of pods: how many pods are in each
// phase, and how long replicas were missing. catalogue.go lists every metric that a scenario may name.
//
// It only observes.
package measures
