// Package compile groups the packages that turn a user's input into a scenario, and a scenario into the plan of a run.
package compile
