package labelsets

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func TestASearchFindsExactlyTheSelectorsThatMatch(t *testing.T) {
	sets := rapid.MapOfN(rapid.SampledFrom([]string{"app", "tier", "team"}), rapid.SampledFrom([]string{"", "a", "b"}), 0, 3)
	rapid.Check(t, func(t *rapid.T) {
		var keys Keys
		selectors := rapid.SliceOfN(sets, 1, 8).Draw(t, "selectors")
		var hashes []Hash
		for _, s := range selectors {
			hashes = append(hashes, keys.Add(s))
		}
		labels, found := sets.Draw(t, "labels"), map[Hash]bool{}
		keys.Each(labels, func(h Hash) { found[h] = true })
		for i, s := range selectors {
			if got, want := found[hashes[i]], api.MatchesSet(s, labels); got != want {
				t.Errorf("%v for %v: found is %v, want %v", s, labels, got, want)
			}
		}
	})
}
