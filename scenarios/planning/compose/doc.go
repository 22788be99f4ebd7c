// Package compose makes scenarios, and changes them as the flags of commands ask. Nothing here runs one.
//
// FromCluster makes a scenario of a dump, and Starters makes some of manifests. Set, UseCluster, UseBenchmark and WithScheduler change
// what a scenario does. Embed, WithCopies and WithFile change where it finds its files.
package compose
