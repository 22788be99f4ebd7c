// Package benchmark groups the packages that run the benchmarks of other tools as scenarios. Package scenarios/inputs/benchmark has what
// they share.
package benchmark
