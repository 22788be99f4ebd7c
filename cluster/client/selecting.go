package client

import (
	"slices"
	"strconv"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/internal/labelsets"
)

// bySelector is the name of the index of objects that select others. It has each under its namespace, and under selectorValue.
const bySelector = "selector"

func selectorValue(namespace string, required labelsets.Hash) string {
	return namespace + "/" + strconv.FormatUint(uint64(required), 16)
}

// AddSelectorIndex prepares an informer for MaySelect. required returns labels that an object's selector asks for, which may be none, or
// false if it selects nothing.
func (i *Informer) AddSelectorIndex(required func(o api.Object) (map[string]string, bool)) {
	i.AddIndex(bySelector, func(o api.Object) []string {
		set, selects := required(o)
		if !selects {
			return nil
		}
		return []string{o.GetNamespace(), selectorValue(o.GetNamespace(), i.selectorKeys.Add(set))}
	})
}

// MaySelect returns objects of a namespace, sorted by key. Among them are all whose selectors match one of the sets of labels.
func (i *Informer) MaySelect(namespace string, sets ...map[string]string) (found []api.Object) {
	if i.CountByIndex(bySelector, namespace) == 0 { // This also brings the index and its keys up to date.
		return nil
	}
	for _, set := range sets {
		i.selectorKeys.Each(set, func(required labelsets.Hash) {
			found = append(found, i.ByIndex(bySelector, selectorValue(namespace, required))...)
		})
	}
	slices.SortFunc(found, func(a, b api.Object) int { return compareKeys(keyOf(a), keyOf(b)) })
	return slices.Compact(found)
}
