// Package result groups the packages that make a report from the state in which a run has ended.
package result
