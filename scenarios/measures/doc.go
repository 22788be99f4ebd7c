// Package measures has what a scenario can measure beside the components' own metrics: how long pods take to start, how many
// are in each phase, and how long replicas were missing. catalogue.go lists every metric that a scenario may name.
//
// It only observes.
package measures
