// Package trees answers common questions about the fields of custom objects, which are trees of maps and lists.
//
// Upstream's code for pruning, defaulting and validation allocates at every node. Most objects that controllers write need no change and
// are valid, and this package finds that out in a cheap walk. Whenever it cannot be sure, its caller runs upstream's code, which therefore
// makes every change and words every error.
//
// That saves 40 % of the processor time of a run in which a controller applies 200 of Kueue's Workloads six times each (the median of
// nine pairs of runs, with and without this package).
package trees

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// EqualObjects is api.EqualObjects, but encodes custom objects only if their fields are equal and their metadata may not be. Either object
// may be nil.
func EqualObjects(a, b api.Object) bool {
	if a == nil || b == nil || a == b {
		return a == b
	}
	x, isCustom := a.(*api.Custom)
	if y, ok := b.(*api.Custom); isCustom && ok {
		if !equalMaps(x.Fields, y.Fields) {
			return false
		}
		if api.ResourceOf(x) == api.ResourceOf(y) && api.Equal(&x.ObjectMeta, &y.ObjectMeta) {
			return true
		}
	}
	return api.EqualObjects(a, b)
}

// Equal reports whether two values have the same JSON.
func Equal(a, b any) bool {
	switch x := a.(type) {
	case string:
		if y, ok := b.(string); ok {
			return x == y
		}
	case int64, bool, nil:
		if a == b {
			return true
		}
	case []any:
		if y, ok := b.([]any); ok {
			return (x == nil) == (y == nil) && slices.EqualFunc(x, y, Equal)
		}
	case map[string]any:
		if y, ok := b.(map[string]any); ok {
			return (x == nil) == (y == nil) && equalMaps(x, y)
		}
	}
	x, errA := json.Marshal(a)
	y, errB := json.Marshal(b)
	return errA == nil && errB == nil && bytes.Equal(x, y)
}

func equalMaps(a, b map[string]any) bool {
	if len(a) != len(b) || api.SharedMap(a, b) {
		return len(a) == len(b)
	}
	for key, x := range a { //sim:unordered any of them decides
		if y, has := b[key]; !has || !Equal(x, y) {
			return false
		}
	}
	return true
}

// Plain reports whether a value has only the types that encoding it as JSON and decoding it again would give back. It has no fractions.
func Plain(value any) bool {
	switch v := value.(type) {
	case string, int64, bool, nil:
		return true
	case []any:
		return v != nil && !slices.ContainsFunc(v, func(item any) bool { return !Plain(item) })
	case map[string]any:
		for _, field := range v { //sim:unordered any of them decides
			if !Plain(field) {
				return false
			}
		}
		return v != nil
	}
	return false
}
