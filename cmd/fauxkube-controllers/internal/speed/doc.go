// Package speed has benchmarks of runs with real controllers. cmd/internal/speed/README.md has their results.
package speed
