package values

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
)

// Trees converts each object only once.
type Trees struct{ trees, shownTrees map[api.Object]Tree }

// NewTrees returns an empty cache.
func NewTrees() *Trees {
	return &Trees{trees: map[api.Object]Tree{}, shownTrees: map[api.Object]Tree{}}
}

// Tree is an object as JSON has it.
type Tree = map[string]any

// ContentOf returns the paths at which a version may have changed what an object says, the most relevant first.
func (t *Trees) ContentOf(v *past.Version) []string {
	all := slices.Concat(slices.Sorted(maps.Keys(t.Of(v.Old))), slices.Sorted(maps.Keys(t.Of(v.Object))))
	all = slices.DeleteFunc(all, func(key string) bool { return key == "metadata" || key == "status" })
	slices.Sort(all)
	return append(slices.Compact(all), "metadata.labels")
}

// Of returns the tree of an object, which may be nil.
func (t *Trees) Of(o api.Object) Tree {
	if o == nil {
		return nil
	}
	known, has := t.trees[o]
	if !has {
		known, _ = api.ToMap(o) // Stored objects can be encoded. Without a tree, no field has a value.
		t.trees[o] = known
	}
	return known
}

// Shown is Of without the free text, which reports hide.
func (t *Trees) Shown(o api.Object) Tree {
	shown, has := t.shownTrees[o]
	if has || o == nil || api.ResourceOf(o) == api.Secrets {
		return shown
	}
	data, err := json.Marshal(freetext.Masked(o))
	if err != nil || json.Unmarshal(data, &shown) != nil {
		return nil
	}
	t.shownTrees[o] = shown
	return shown
}

// Diff returns the leaves of a field that a version has added, and those that it has removed.
func (t *Trees) Diff(v *past.Version, r Reader) (added, removed []Leaf) {
	return Difference(r.Leaves(t.Of(v.Old)), r.Leaves(t.Of(v.Object)))
}
