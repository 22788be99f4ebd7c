package registry

import (
	"encoding"
	"encoding/json"
	"reflect"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/types"
	kjson "sigs.k8s.io/json"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/bounds"
	"github.com/fauxkube/fauxkube/cluster/internal/plainjson"
)

// An object and a patch of at most these sizes cannot reach the limits of package bounds together, except for those of quantities.
const smallObjectBytes, smallPatchBytes = 4 << 10, 2 << 10

// RecentPatches has the latest results of merge patches. Controllers repeat a patch that has failed or changed nothing. The zero value is
// ready for use.
type RecentPatches struct{ results map[recentPatch]api.Object }

type recentPatch struct {
	old  api.Object // Objects are never modified, so their addresses identify them.
	kind types.PatchType
	data string
}

// maxRecentPatches is how many are kept.
const maxRecentPatches = 64

// patched is Entry.patchedInPart. p may be nil.
func (p *RecentPatches) patched(e *Entry, old api.Object, body *api.PatchBody) api.Object {
	if p == nil || len(body.Data) > smallPatchBytes || e.custom != nil {
		return e.patchedInPart(old, body)
	}
	key := recentPatch{old, body.Type, string(body.Data)}
	result := p.results[key]
	if result == nil {
		if p.results == nil || len(p.results) == maxRecentPatches {
			p.results = map[recentPatch]api.Object{}
		}
		result = e.patchedInPart(old, body)
		p.results[key] = result
	}
	return result
}

// patchedInPart is like patched, but turns only those fields of a built-in object into JSON that a merge patch mentions. The result shares
// the others with old. It is nil for any other patch, and for one that causes an error or a warning.
func (e *Entry) patchedInPart(old api.Object, body *api.PatchBody) api.Object {
	merges := body.Type == types.MergePatchType || body.Type == types.StrategicMergePatchType
	if r := api.ResourceOf(old); !merges || r == nil || r.Custom || len(body.Data) > smallPatchBytes || api.SizeOf(old) > smallObjectBytes {
		return nil
	}
	patch, part := plainjson.Decode(body.Data), newLike(old)
	if patch == nil || !copyMentioned(structOf(part), structOf(old), patch) {
		return nil
	}
	before, err := json.Marshal(part)
	if err != nil {
		return nil
	}
	after, err := e.patchJSON(before, old, body)
	if err != nil || bounds.Quantities(after, func(probe []byte) error { return kjson.UnmarshalCaseSensitivePreserveInts(probe, newLike(old)) }) != nil {
		return nil
	}
	part = newLike(old)
	if strict, err := kjson.UnmarshalStrict(after, part); err != nil || len(strict) > 0 {
		return nil
	}
	api.NormaliseTimes(part)
	obj := api.ShallowCopy(old)
	copyMentioned(structOf(obj), structOf(part), patch)
	return obj
}

func structOf(obj api.Object) reflect.Value { return reflect.ValueOf(obj).Elem() }

// copyMentioned copies the fields of a struct that a patch mentions. It copies nothing and returns false if the patch has another key, such
// as a directive.
func copyMentioned(to, from reflect.Value, patch map[string]any) bool {
	fields := jsonFieldsOf(to.Type())
	for key := range patch { //sim:unordered any of them decides
		if _, known := fields[key]; !known {
			return false
		}
	}
	for key, value := range patch { //sim:unordered each is copied by itself
		field := fields[key]
		inner, isMap := value.(map[string]any)
		if !isMap || !field.merged || !copyMentioned(to.Field(field.index), from.Field(field.index), inner) {
			to.Field(field.index).Set(from.Field(field.index))
		}
	}
	return true
}

// jsonField is a field of a struct that has a name in JSON.
type jsonField struct {
	index int
	// merged says that it is a struct whose fields a patch changes one by one.
	merged bool
}

var jsonFields sync.Map //sim:allow syncmap it has the result of jsonFieldsOf for each type

func jsonFieldsOf(t reflect.Type) map[string]jsonField {
	if known, ok := jsonFields.Load(t); ok {
		return known.(map[string]jsonField)
	}
	fields := map[string]jsonField{}
	for i := range t.NumField() {
		f := t.Field(i)
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && name != "-" {
			pointer := reflect.PointerTo(f.Type)
			encodesItself := pointer.Implements(reflect.TypeFor[json.Marshaler]()) || pointer.Implements(reflect.TypeFor[encoding.TextMarshaler]())
			fields[name] = jsonField{i, f.Type.Kind() == reflect.Struct && !encodesItself && f.Tag.Get("patchStrategy") == ""}
		}
	}
	jsonFields.Store(t, fields)
	return fields
}
