package typedjson

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Patch applies the document to a copy of an object, which shares all unchanged parts. Times become whole seconds in UTC, as they are stored.
//
// It returns nil for a patch that is wrong, and for one that has a directive such as $patch, merges a list without distinct strings as
// merge keys, has an operation other than add, replace and remove, or changes the kind or UID.
func (d *Document) Patch(t types.PatchType, obj api.Object) api.Object {
	result, ok := api.ShallowCopy(obj), false
	v := reflect.ValueOf(result).Elem()
	switch t {
	case types.StrategicMergePatchType:
		ok = d.write(v, d.root, mergeMapsAndLists)
	case types.MergePatchType:
		ok = d.write(v, d.root, mergeMaps)
	case types.JSONPatchType:
		ok = d.applyOperations(v)
	}
	if !ok || result.GetUID() != obj.GetUID() || result.GetObjectKind().GroupVersionKind() != obj.GetObjectKind().GroupVersionKind() {
		return nil
	}
	return result
}

// mode says how a part of a patch is combined with the existing value.
type mode int

const (
	fillZeroValue mode = iota
	mergeMaps
	mergeMapsAndLists
)

// write changes v, but nothing that v points to. Like the functions below, it returns false to decline the patch.
func (d *Document) write(v reflect.Value, n *node, how mode) bool {
	switch kind := v.Kind(); {
	case n.kind == nullNode:
		return false
	case kind == reflect.Pointer:
		unshare(v)
		return d.write(v.Elem(), n, how)
	case n.kind == mapNode:
		return kind == reflect.Struct && d.writeStruct(v, n, how) || kind == reflect.Map && d.writeMap(v, n, how)
	case n.kind == listNode:
		return kind == reflect.Slice && d.replaceList(v, n)
	}
	return d.writeScalar(v, n)
}

func (d *Document) writeScalar(v reflect.Value, n *node) bool {
	text, isString := d.stringOf(n)
	switch {
	case v.Kind() == reflect.String:
		v.SetString(text)
		return isString
	case v.Type() == timeType:
		t, err := time.Parse(time.RFC3339, text)
		v.Addr().Interface().(*metav1.Time).Time = t.UTC().Truncate(time.Second)
		return err == nil
	case !n.decoded.IsValid() || n.decoded.Type() != v.Type() || n.decodedText != text:
		encoded, decoded := text, reflect.New(v.Type())
		if isString {
			encoded = `"` + text + `"`
		}
		if strings.ContainsFunc(text, NeedsEscape) || json.Unmarshal([]byte(encoded), decoded.Interface()) != nil {
			return false
		}
		n.decoded, n.decodedText = decoded.Elem(), text
	}
	v.Set(n.decoded)
	return true
}

func (d *Document) writeStruct(v reflect.Value, n *node, how mode) bool {
	l := layoutOf(v.Type())
	for _, child := range n.children {
		if f := l.byName[child.key]; f == nil || !d.writeField(v.FieldByIndex(f.index), f, child, how) {
			return false
		}
	}
	return !l.encodesItself
}

func (d *Document) writeField(v reflect.Value, f *field, n *node, how mode) bool {
	switch {
	case n.kind == nullNode:
		v.SetZero()
		return true
	case how != mergeMapsAndLists, f.strategy == "", v.IsZero():
		return d.write(v, n, how)
	}
	return f.strategy == "merge" && n.kind == listNode && v.Kind() == reflect.Slice && d.mergeList(v, n, f.mergeKey)
}

// writeMap copies the map only if it changes, so that the nodes of a pool keep sharing their capacity.
func (d *Document) writeMap(v reflect.Value, n *node, how mode) bool {
	key, element, copied := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem(), false
	for _, child := range n.children {
		key.SetString(child.key)
		value := element
		switch {
		case strings.HasPrefix(child.key, "$"), child.kind == mapNode:
			return false
		case child.kind == nullNode && how != fillZeroValue:
			value = reflect.Value{}
		case !d.write(element, child, how):
			return false
		case element.Type().Comparable() && element.Equal(v.MapIndex(key)):
			continue
		}
		if !copied {
			unshare(v)
			copied = true
		}
		v.SetMapIndex(key, value)
	}
	return true
}

func (d *Document) replaceList(v reflect.Value, n *node) bool {
	v.Set(reflect.MakeSlice(v.Type(), len(n.children), len(n.children)))
	for i, child := range n.children {
		if !d.write(v.Index(i), child, fillZeroValue) {
			return false
		}
	}
	return true
}

// mergeList merges the elements that have equal keys.
func (d *Document) mergeList(v reflect.Value, n *node, mergeKey string) bool {
	if v.Type().Elem().Kind() != reflect.Struct {
		return false
	}
	f := layoutOf(v.Type().Elem()).byName[mergeKey]
	if f == nil || v.Type().Elem().FieldByIndex(f.index).Type.Kind() != reflect.String {
		return false
	}
	own, patch := make([]string, v.Len()), make([]string, len(n.children))
	for i := range own {
		own[i] = v.Index(i).FieldByIndex(f.index).String()
	}
	for i, child := range n.children {
		patch[i], _ = d.stringOf(child.member(mergeKey)) // Writing a key of another type fails below.
	}
	if !distinctAndSet(own) || !distinctAndSet(patch) {
		return false
	}
	order := mergedOrder(own, patch)
	merged := reflect.MakeSlice(v.Type(), len(order), len(order))
	for i, key := range order {
		how := fillZeroValue
		if at := slices.Index(own, key); at >= 0 {
			merged.Index(i).Set(v.Index(at))
			how = mergeMapsAndLists
		}
		if at := slices.Index(patch, key); at >= 0 && !d.write(merged.Index(i), n.children[at], how) {
			return false
		}
	}
	v.Set(merged)
	return true
}

func distinctAndSet(keys []string) bool {
	for i, key := range keys {
		if key == "" || slices.Contains(keys[:i], key) {
			return false
		}
	}
	return true
}

// mergedOrder returns the order of keys after a strategic merge patch without $setElementOrder. Keys that exist only in own follow those of
// the patch, unless they preceded a key that exists in both.
func mergedOrder(own, patch []string) []string {
	order, next := make([]string, 0, len(own)+len(patch)), 0
	takeOwn := func(end int) {
		for ; next < end; next++ {
			if !slices.Contains(patch, own[next]) {
				order = append(order, own[next])
			}
		}
	}
	for _, key := range patch {
		takeOwn(slices.Index(own, key))
		order = append(order, key)
	}
	takeOwn(len(own))
	return order
}
