// Package speed has benchmarks of runs with real controllers. cmd/fauxkube/docs/speed.md has their results.
package speed
