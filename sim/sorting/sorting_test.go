package sorting

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func TestTheOrderIsThatOfPackageSlices(t *testing.T) {
	type item struct{ key, index int }
	byKey := func(a, b item) int { return a.key - b.key }
	rapid.Check(t, func(t *rapid.T) {
		var items []item
		for i, key := range rapid.SliceOfN(rapid.IntRange(0, 9), 0, 200).Draw(t, "keys") {
			items = append(items, item{key, i})
		}
		check := func(name string, ours, theirs func([]item, func(a, b item) int)) {
			got, want := slices.Clone(items), slices.Clone(items)
			ours(got, byKey)
			theirs(want, byKey)
			if !slices.Equal(got, want) {
				t.Fatalf("%s: got %v, want %v", name, got, want)
			}
		}
		check("Stable", Stable, slices.SortStableFunc)
		check("Sort", Sort, slices.SortFunc)
		check("Sorted", func(s []item, by func(a, b item) int) { copy(s, Sorted(slices.Values(s), by)) }, slices.SortStableFunc)
	})
}
