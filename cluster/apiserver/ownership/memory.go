package ownership

import (
	"slices"
	"strconv"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/lru"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/internal/plainjson"
)

// maxResults is how many results a manager remembers.
const maxResults = 256

// Remembering returns a manager that runs the library only once for writes that differ in nothing but their values, as most writes of
// controllers do. The results are the same. The manager is safe for concurrent use.
func (m Manager) Remembering() Manager {
	if m.converter.kind.Other == nil {
		m.results, m.empty = lru.New(maxResults), m.converter.document(nil)
	}
	return m
}

// stored returns the document that an update replaces. The library does not modify its tree.
func (m Manager) stored(live api.Object) *document {
	if live == nil && m.empty != nil {
		return m.empty.with(m.empty.Object)
	}
	return m.converter.document(live)
}

// remembered is like decide, but returns nil if the write has no outline or fails.
func (m Manager) remembered(w write, now time.Time) *document {
	// For kubectl the library reads an annotation, and it compares an object without entries with an empty one, which has no placeholders.
	if m.results == nil || w.applies && (w.manager == "kubectl" || len(w.live.entries) == 0) {
		return nil
	}
	w.live, w.sent = w.live.with(w.live.Object), w.sent.with(w.sent.Object)
	aside := m.narrow(w)
	if hasOwners(w.live) || hasOwners(w.sent) { // Entries name owners by their UIDs, so such outlines would hardly repeat.
		return nil
	}
	times := hideTimes(w.live, w.sent)
	result := m.byOutline(w)
	if result != nil {
		result.entries = times.restore(result.entries, now)
		aside.putBack(result, m.converter.kind.Subresource)
	}
	return result
}

// outlines keeps their buffers.
var outlines = sync.Pool{New: func() any { return &outline{numbers: map[placed]int{}} }} //sim:allow pool each use begins with an empty outline

// byOutline is like run. The library always gets the placeholders, so the result does not depend on what is remembered.
func (m Manager) byOutline(w write) *document {
	t, o := m.converter.kind.Type, outlines.Get().(*outline)
	defer outlines.Put(o)
	clear(o.numbers)
	*o = outline{schema: t.Schema, data: o.data[:0], values: o.values[:0], numbers: o.numbers}
	o.document(w.live.Object, t.TypeRef)
	middle := o.document(w.sent.Object, t.TypeRef)
	end := len(o.data)
	if o.data = w.appendRest(o.data); o.failed || len(o.data) > maxOutlineBytes {
		return nil
	}
	key := string(o.data)
	found, known := m.results.Get(key)
	if !known {
		w.live, w.sent = w.live.with(plainjson.Decode(o.data[:middle])), w.sent.with(plainjson.Decode(o.data[middle:end]))
		found = m.learn(w)
		m.results.Add(key, found)
	}
	result := found.(*document)
	if result == nil {
		return nil
	}
	tree, _ := o.filled(result.Object).(map[string]any)
	return result.with(tree)
}

// learn returns what is kept of the result of a write with placeholders.
func (m Manager) learn(w write) *document {
	if w.live.Object == nil || w.sent.Object == nil {
		return nil
	}
	result, err := m.run(w)
	if err != nil {
		return nil
	}
	if !w.applies {
		result.Object = nil
	}
	return result
}

// with returns a document with another tree, and a copy of the entries.
func (d *document) with(tree map[string]any) *document {
	return &document{unstructured.Unstructured{Object: tree}, slices.Clone(d.entries)}
}

func hasOwners(d *document) bool {
	metadata, _ := d.Object["metadata"].(map[string]any)
	return metadata["ownerReferences"] != nil
}

// appendRest appends all of a write but its trees.
func (w write) appendRest(data []byte) []byte {
	text := func(text string) { data = append(append(strconv.AppendInt(data, int64(len(text)), 10), ':'), text...) }
	text(w.manager)
	data = strconv.AppendBool(strconv.AppendBool(data, w.applies), w.force)
	for _, entries := range [...]Entries{w.live.entries, w.sent.entries} {
		data = strconv.AppendBool(data, entries == nil) // An empty list removes all entries.
		for _, e := range entries {
			for _, field := range [...]string{e.Manager, string(e.Operation), e.APIVersion, e.Subresource, e.FieldsType, string(e.FieldsV1.GetRawBytes())} {
				text(field)
			}
			data = strconv.AppendBool(strconv.AppendInt(data, seconds(e), 10), e.FieldsV1 == nil)
		}
	}
	return data
}
