package ownership

import (
	"bytes"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// maxEntries is the number of entries above which the library merges the oldest (DefaultMaxUpdateManagers).
const maxEntries = 10

// maxNarrowed leaves room for the stand-in and the writer.
const maxNarrowed = maxEntries - 2

// setAside is what a write to the status of a custom object cannot change: most of the metadata, and the entries of those who manage
// metadata and spec. These differ from object to object, so outlines would not repeat if the library saw them.
type setAside struct {
	entries  Entries
	metadata map[string]any
}

// standIn replaces the entries that are set aside, because the library treats an object without entries differently.
var standIn = metav1.ManagedFieldsEntry{
	Manager: "stand-in", Operation: metav1.ManagedFieldsOperationUpdate, FieldsType: "FieldsV1", FieldsV1: metav1.NewFieldsV1(`{"f:metadata":{"f:labels":{}}}`),
}

// narrow removes from the documents of a write what it cannot change. It does not modify their trees.
func (m Manager) narrow(w write) *setAside {
	k := m.converter.kind
	patched, _ := w.sent.Object["metadata"].(map[string]any)
	if n := len(w.live.entries); !k.CustomStatus || n == 0 || n > maxNarrowed || w.applies && patched["name"] == nil {
		return nil
	}
	aside, visible := &setAside{}, Entries{standIn}
	visible[0].APIVersion = k.GroupVersion().String()
	for _, e := range w.live.entries {
		switch set := e.FieldsV1.GetRawBytes(); {
		case e.APIVersion != visible[0].APIVersion:
			return nil
		case e.Subresource == k.Subresource && hasOnly(set, `"f:status"`):
			visible = append(visible, e)
		case e.Subresource != k.Subresource && hasOnly(set, `"f:metadata"`, `"f:spec"`):
			aside.entries = append(aside.entries, e)
		default:
			return nil
		}
	}
	w.live.entries, w.sent.entries = visible, nil
	metadata, _ := w.live.Object["metadata"].(map[string]any)
	mentioned := map[string]any{}
	w.live.Object = maps.Clone(w.live.Object)
	if w.live.Object["metadata"] = mentioned; !w.applies {
		w.sent.Object = maps.Clone(w.sent.Object)
		w.sent.Object["metadata"] = mentioned
		return aside
	}
	aside.metadata = map[string]any{}
	for name, value := range metadata { //sim:unordered it fills two maps
		if _, has := patched[name]; has {
			mentioned[name] = value
		} else {
			aside.metadata[name] = value
		}
	}
	return aside
}

// putBack completes the result of a narrowed write.
func (a *setAside) putBack(result *document, subresource string) {
	if a == nil {
		return
	}
	if merged, ok := result.Object["metadata"].(map[string]any); ok {
		maps.Copy(merged, a.metadata)
	}
	result.entries = slices.Concat(slices.DeleteFunc(result.entries, func(e metav1.ManagedFieldsEntry) bool { return e.Subresource != subresource }), a.entries)
	sortEntries(result.entries)
}

// hasOnly reports whether a field set has fields, and only certain ones at its top.
func hasOnly(set []byte, keys ...string) (found bool) {
	open, quoted := 0, false
	for i := 0; i < len(set); i++ {
		switch c := set[i]; {
		case c == '\\':
			i++
		case c == '"':
			if quoted = !quoted; quoted && open == 1 {
				if found = slices.ContainsFunc(keys, func(key string) bool { return bytes.HasPrefix(set[i:], []byte(key)) }); !found {
					return false
				}
			}
		case c == '{' && !quoted:
			open++
		case c == '}' && !quoted:
			open--
		}
	}
	return found
}
