// Package sorting sorts slices of structs with one copy of the algorithm.
//
// The compiler repeats the sort functions of package slices for each type of struct, which adds about 20 kB to the program each time.
// These functions give the same order, and are about half as fast. Use package slices for pointers and strings, and where speed matters.
//
// The package is for Fauxkube's own packages. It is not internal only because several layers sort.
package sorting

import (
	"iter"
	"slices"
	"sort"
)

// Stable is slices.SortStableFunc.
func Stable[T any](s []T, compare func(a, b T) int) {
	sort.SliceStable(s, func(i, j int) bool { return compare(s[i], s[j]) < 0 })
}

// Sort is slices.SortFunc.
func Sort[T any](s []T, compare func(a, b T) int) {
	sort.Slice(s, func(i, j int) bool { return compare(s[i], s[j]) < 0 })
}

// Sorted is slices.SortedStableFunc.
func Sorted[T any](values iter.Seq[T], compare func(a, b T) int) []T {
	s := slices.Collect(values)
	Stable(s, compare)
	return s
}
