package api

import (
	"bytes"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// A write of a custom object needs its size, hash or JSON about ten times. This file gives the same bytes as json.Marshal does for
// Custom.Tree, without reflection, and without parsing managedFields.
//
// That saves an estimated quarter of the simulation's processor time when a controller applies 200 of Kueue's Workloads six times each:
// this code has 6 % of three profiles, and json.Marshal takes seven times as long for the same objects.

// jsonWriters keeps their buffers.
var jsonWriters = sync.Pool{New: func() any { return new(jsonWriter) }} //sim:allow pool each use begins with an empty buffer

// withJSON returns what use makes of an object's JSON, which it must not keep.
func withJSON[T any](c *Custom, use func([]byte) T) (result T, err error) {
	w := jsonWriters.Get().(*jsonWriter)
	defer jsonWriters.Put(w)
	w.data, w.err = w.data[:0], nil
	if w.custom(c); w.err != nil {
		return result, w.err
	}
	return use(w.data), nil
}

func (w *jsonWriter) custom(c *Custom) {
	members := append(make([]member, 0, usualMembers), member{"apiVersion", c.resource.APIVersion()}, member{"kind", c.resource.Kind}, member{"metadata", &c.ObjectMeta})
	for key, value := range c.Fields { //sim:unordered they are sorted later
		if key != "apiVersion" && key != "kind" && key != "metadata" {
			members = append(members, member{key, value})
		}
	}
	w.members(members)
}

// metadata writes the fields in the order of their names.
func (w *jsonWriter) metadata(m *metav1.ObjectMeta) {
	w.data = append(w.data, '{')
	w.optionalMap("annotations", m.Annotations)
	if !m.CreationTimestamp.IsZero() {
		w.optionalTime("creationTimestamp", &m.CreationTimestamp)
	}
	if m.DeletionGracePeriodSeconds != nil {
		w.key("deletionGracePeriodSeconds").value(*m.DeletionGracePeriodSeconds)
	}
	w.optionalTime("deletionTimestamp", m.DeletionTimestamp)
	optionalList(w, "finalizers", m.Finalizers, func(w *jsonWriter, name *string) { w.text(*name) })
	w.optionalText("generateName", m.GenerateName)
	if m.Generation != 0 {
		w.key("generation").value(m.Generation)
	}
	w.optionalMap("labels", m.Labels)
	optionalList(w, "managedFields", m.ManagedFields, (*jsonWriter).managedFields)
	w.optionalText("name", m.Name)
	w.optionalText("namespace", m.Namespace)
	optionalList(w, "ownerReferences", m.OwnerReferences, (*jsonWriter).owner)
	w.optionalText("resourceVersion", m.ResourceVersion)
	w.optionalText("selfLink", m.SelfLink) //nolint:staticcheck // Clients can still send it.
	w.optionalText("uid", string(m.UID))
	w.data = append(w.data, '}')
}

func (w *jsonWriter) owner(o *metav1.OwnerReference) {
	w.data = append(w.data, '{')
	w.key("apiVersion").text(o.APIVersion)
	if o.BlockOwnerDeletion != nil {
		w.key("blockOwnerDeletion").value(*o.BlockOwnerDeletion)
	}
	if o.Controller != nil {
		w.key("controller").value(*o.Controller)
	}
	w.key("kind").text(o.Kind)
	w.key("name").text(o.Name)
	w.key("uid").text(string(o.UID))
	w.data = append(w.data, '}')
}

// managedFields leaves the field set as it is, if encoding it again would not change it.
func (w *jsonWriter) managedFields(e *metav1.ManagedFieldsEntry) {
	set := e.FieldsV1.GetRawBytes()
	if rest, isSorted := cutSortedSet(set); !isSorted || len(rest) > 0 {
		entry, err := runtime.DefaultUnstructuredConverter.ToUnstructured(e)
		w.fail(err)
		w.object(entry)
		return
	}
	w.data = append(w.data, '{')
	w.optionalText("apiVersion", e.APIVersion)
	w.optionalText("fieldsType", e.FieldsType)
	w.key("fieldsV1")
	w.data = append(w.data, set...)
	w.optionalText("manager", e.Manager)
	w.optionalText("operation", string(e.Operation))
	w.optionalText("subresource", e.Subresource)
	w.optionalTime("time", e.Time)
	w.data = append(w.data, '}')
}

// cutSortedSet removes a field set from the start of data. It fails unless the set has no spaces, its keys are in ascending order,
// and they need no escapes except for quotes.
func cutSortedSet(data []byte) (rest []byte, ok bool) {
	if rest, ok = bytes.CutPrefix(data, []byte("{}")); ok {
		return rest, true
	}
	var previous []byte
	for separator := byte('{'); len(data) > 1 && data[0] == separator && data[1] == '"'; separator = ',' {
		end := 2
		for ; end < len(data); end++ {
			if isPlain[data[end]] {
				continue
			}
			if !bytes.HasPrefix(data[end:], []byte(`\"`)) {
				break
			}
			end++
		}
		key := data[2:end]
		if !bytes.HasPrefix(data[end:], []byte(`":`)) || separator == ',' && !precedes(previous, key) {
			return nil, false
		}
		if data, ok = cutSortedSet(data[end+2:]); !ok {
			return nil, false
		}
		previous = key
	}
	if previous == nil {
		return nil, false
	}
	return bytes.CutPrefix(data, []byte("}"))
}

// precedes compares two keys in which only quotes are escaped.
func precedes(a, b []byte) bool {
	for len(a) > 0 && len(b) > 0 {
		a, b = bytes.TrimPrefix(a, []byte(`\`)), bytes.TrimPrefix(b, []byte(`\`))
		if a[0] != b[0] {
			return a[0] < b[0]
		}
		a, b = a[1:], b[1:]
	}
	return len(b) > 0
}

// isPlain says whether json.Marshal writes a byte of a string as it is, whatever follows.
var isPlain = func() (plain [256]bool) {
	for b := ' '; b <= '~'; b++ {
		plain[b] = !strings.ContainsRune(`"\<>&`, b)
	}
	return plain
}()

// jsonWriter encodes trees.
type jsonWriter struct {
	data []byte
	err  error
}

func (w *jsonWriter) fail(err error) {
	if w.err == nil {
		w.err = err
	}
}

func (w *jsonWriter) value(value any) {
	switch v := value.(type) {
	case string:
		w.text(v)
	case int64:
		w.data = strconv.AppendInt(w.data, v, 10)
	case bool:
		w.data = strconv.AppendBool(w.data, v)
	case map[string]any:
		w.object(v)
	case []any:
		w.list(v)
	case *metav1.ObjectMeta:
		w.metadata(v)
	default:
		w.other(v)
	}
}

func (w *jsonWriter) other(value any) {
	data, err := json.Marshal(value)
	w.data = append(w.data, data...)
	w.fail(err)
}

func (w *jsonWriter) text(text string) {
	for i := range len(text) {
		if !isPlain[text[i]] {
			w.other(text)
			return
		}
	}
	w.data = append(append(append(w.data, '"'), text...), '"')
}

// next begins an entry of a list or map.
func (w *jsonWriter) next() {
	if last := w.data[len(w.data)-1]; last != '[' && last != '{' {
		w.data = append(w.data, ',')
	}
}

func (w *jsonWriter) key(name string) *jsonWriter {
	w.next()
	w.text(name)
	w.data = append(w.data, ':')
	return w
}

func (w *jsonWriter) list(items []any) {
	if items == nil {
		w.other(nil)
		return
	}
	w.data = append(w.data, '[')
	for _, item := range items {
		w.next()
		w.value(item)
	}
	w.data = append(w.data, ']')
}

// member is an entry of a map.
type member struct {
	key   string
	value any
}

// usualMembers is how many of them fit on the stack.
const usualMembers = 16

func (w *jsonWriter) object(fields map[string]any) {
	if fields == nil {
		w.other(nil)
		return
	}
	members := make([]member, 0, usualMembers)
	for key, value := range fields { //sim:unordered they are sorted later
		members = append(members, member{key, value})
	}
	w.members(members)
}

func (w *jsonWriter) members(all []member) {
	slices.SortFunc(all, func(a, b member) int { return strings.Compare(a.key, b.key) })
	w.data = append(w.data, '{')
	for _, m := range all {
		w.key(m.key).value(m.value)
	}
	w.data = append(w.data, '}')
}

// The following write an entry of a map, unless omitempty leaves it out.

func (w *jsonWriter) optionalText(key, text string) {
	if text != "" {
		w.key(key).text(text)
	}
}

func (w *jsonWriter) optionalTime(key string, t *metav1.Time) {
	switch {
	case t == nil:
	case t.IsZero():
		w.key(key).other(nil)
	default:
		w.key(key)
		w.data = append(t.UTC().AppendFormat(append(w.data, '"'), time.RFC3339), '"')
	}
}

func (w *jsonWriter) optionalMap(key string, texts map[string]string) {
	if len(texts) == 0 {
		return
	}
	w.key(key)
	w.data = append(w.data, '{')
	for _, name := range SortedKeys(texts) {
		w.key(name).text(texts[name])
	}
	w.data = append(w.data, '}')
}

func optionalList[T any](w *jsonWriter, key string, items []T, write func(*jsonWriter, *T)) {
	if len(items) == 0 {
		return
	}
	w.key(key)
	w.data = append(w.data, '[')
	for i := range items {
		w.next()
		write(w, &items[i])
	}
	w.data = append(w.data, ']')
}
