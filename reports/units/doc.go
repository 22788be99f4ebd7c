// Package units writes numbers with their units for people: durations, percentages, money, counts and lists of seeds.
//
// Format a measured quantity here, so that equal quantities look alike in all output. Text that imitates Kubernetes or
// kubectl, and text that goes into objects or Events, follows Kubernetes instead. The outputs of steps and the messages of findings are
// part of a run's outcome hash, so a change here can change outcomes. The package imports only the standard library.
package units
