package ownership

import (
	"encoding/json"
	"reflect"
	"slices"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// flatUpdate is Update for objects without entries in lists or maps, such as Events. For those it only matters which fields are set, and
// which differ. That is found without building trees.
func (m Manager) flatUpdate(live, obj api.Object, w Writer) (_ Entries, ok bool) {
	if _, isCustom := obj.(*api.Custom); isCustom || m.results == nil || len(obj.GetLabels())+len(obj.GetOwnerReferences()) > 0 {
		return nil, false
	}
	old := live
	if old == nil {
		old = m.converter.kind.Empty
	}
	const usualKeyBytes = 1 << 10
	key := strconv.AppendBool(make([]byte, 0, usualKeyBytes), live == nil) // No outline begins like this.
	if key = appendFlat(key, withoutEntries(old), withoutEntries(obj)); key == nil {
		return nil, false
	}
	hidden := write{live: &document{entries: old.GetManagedFields()}, sent: &document{entries: obj.GetManagedFields()}, manager: w.Name}
	times := hideTimes(hidden.live, hidden.sent)
	if key = hidden.appendRest(key); len(key) > maxOutlineBytes {
		return nil, false
	}
	found, known := m.results.Get(string(key))
	if !known {
		hidden.live.Object, hidden.sent.Object = m.stored(live).Object, m.converter.document(obj).Object
		found = m.learn(hidden)
		m.results.Add(string(key), found)
	}
	if result := found.(*document); result != nil {
		return times.restore(slices.Clone(result.entries), w.Now), true
	}
	return nil, false
}

func withoutEntries(obj api.Object) reflect.Value {
	bare := api.ShallowCopy(obj)
	bare.SetManagedFields(nil)
	return reflect.ValueOf(bare).Elem()
}

// appendFlat appends for each field of two values whether it is set in each, and whether they differ. It returns nil if they are not flat.
func appendFlat(key []byte, a, b reflect.Value) []byte {
	if a.Type() != b.Type() {
		return nil
	}
	switch a.Kind() {
	case reflect.String, reflect.Bool, reflect.Int32, reflect.Int64:
		return appendBits(key, a.IsZero(), b.IsZero(), a.Equal(b))
	case reflect.Slice, reflect.Map:
		if a.Len()+b.Len() == 0 {
			return appendBits(key, a.IsNil(), b.IsNil(), true)
		}
	case reflect.Pointer:
		if key = appendBits(key, a.IsNil(), b.IsNil(), true); a.IsNil() && b.IsNil() {
			return key
		}
		return appendFlat(key, pointee(a), pointee(b))
	case reflect.Struct:
		return appendStructs(key, a, b)
	default:
	}
	return nil
}

// appendStructs compares times in the precision of their JSON. It knows no other type that encodes itself.
func appendStructs(key []byte, a, b reflect.Value) []byte {
	switch x := a.Addr().Interface().(type) {
	case *metav1.Time:
		y := b.Addr().Interface().(*metav1.Time)
		return appendBits(key, x.IsZero(), y.IsZero(), x.Unix() == y.Unix())
	case *metav1.MicroTime:
		y := b.Addr().Interface().(*metav1.MicroTime)
		return appendBits(key, x.IsZero(), y.IsZero(), x.UnixMicro() == y.UnixMicro())
	case json.Marshaler:
		return nil
	}
	for i := 0; i < a.NumField() && key != nil; i++ {
		key = appendFlat(key, a.Field(i), b.Field(i))
	}
	return key
}

// pointee takes nil for a pointer to the zero value.
func pointee(pointer reflect.Value) reflect.Value {
	if pointer.IsNil() {
		return reflect.New(pointer.Type().Elem()).Elem()
	}
	return pointer.Elem()
}

func appendBits(key []byte, bits ...bool) []byte {
	var all byte
	for _, bit := range bits {
		if all <<= 1; bit {
			all++
		}
	}
	return append(key, all)
}
