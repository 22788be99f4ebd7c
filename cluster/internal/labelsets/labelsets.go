// Package labelsets helps to find the selectors that may match some labels, without testing all of them.
//
// The selectors of a cluster differ in their values, but ask for few different sets of keys. An index files each selector under a hash of
// the labels that it requires. A search computes the hash that each set of keys has with the given values.
package labelsets

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim/content"
)

// Hash stands for a set of labels. Different sets rarely have the same.
type Hash uint64

// Keys are the sets of keys that selectors have asked for. A copy is independent of its original.
type Keys struct{ sets [][]string }

// Add returns the hash under which to file a selector that requires some labels, which may be none.
func (k *Keys) Add(required map[string]string) Hash {
	keys := api.SortedKeys(required)
	if !slices.ContainsFunc(k.sets, func(known []string) bool { return slices.Equal(known, keys) }) {
		k.sets = append(slices.Clip(k.sets), keys)
	}
	hash, _ := hashOf(keys, required)
	return hash
}

// Each visits hashes, among which are those of all added selectors whose required labels are in a set.
func (k *Keys) Each(labels map[string]string, visit func(Hash)) {
	for _, keys := range k.sets {
		if hash, complete := hashOf(keys, labels); complete {
			visit(hash)
		}
	}
}

func hashOf(keys []string, labels map[string]string) (hash Hash, complete bool) {
	var h uint64
	for _, key := range keys {
		value, has := labels[key]
		if !has {
			return 0, false
		}
		h = content.Text(content.Text(h, key), value)
	}
	return Hash(h), true
}
