package stages

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	jsonpatch "github.com/evanphx/json-patch/v5"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/stablejson"
	"github.com/fauxkube/fauxkube/cluster/kubelet/internal/typedjson"
)

// Compute renders a patch for an object. It returns nil if the patch would not change the object. The result usually
// contains a Go function instead of JSON, with the same size and effect.
func (r *Renderer) Compute(p *CompiledPatch, obj api.Object) (*api.PatchBody, error) {
	text, err := r.execute(p.template, obj)
	if err != nil {
		return nil, err
	}
	if r.parsers[p] == nil {
		r.parsers[p] = &typedjson.Parser{ToJSON: p.toJSON}
	}
	patch, err := r.parsers[p].Parse(text)
	if err != nil {
		return nil, err
	}
	result := patch.Patch(p.Type, obj)
	if result == nil || api.EqualObjects(result, obj) {
		return encodedPatch(obj, p.Type, patch.JSON())
	}
	apply := func(stored api.Object) (api.Object, error) {
		if stored == obj {
			return api.ShallowCopy(result), nil
		}
		return applyTo(stored, p.Type, &patch)
	}
	return &api.PatchBody{Type: p.Type, Apply: apply, ApplyCopies: true, SizeBytes: patch.SizeBytes()}, nil
}

// applyTo patches another version of the object than the one for which the patch was rendered.
func applyTo(stored api.Object, t types.PatchType, patch *typedjson.Document) (api.Object, error) {
	if result := patch.Patch(t, stored); result != nil {
		return result, nil
	}
	result := api.ResourceOf(stored).New()
	_, patched, err := patchJSON(stored, t, patch.JSON())
	if err == nil {
		err = stablejson.Unmarshal(patched, result)
	} else if t == types.JSONPatchType {
		return nil, apierrors.NewGenericServerResponse(http.StatusUnprocessableEntity, "", schema.GroupResource{}, "", err.Error(), 0, false)
	}
	if err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	api.NormaliseTimes(result)
	return result, nil
}

// toJSON converts the output of the template to the body of the request.
func (p *CompiledPatch) toJSON(text []byte) ([]byte, error) {
	data, err := yaml.YAMLToJSON(text)
	if err != nil {
		return nil, fmt.Errorf("template output: %w", err)
	}
	if p.root == "" {
		return data, nil
	}
	return wrap(p.root, p.Type, data)
}

func wrap(root string, t types.PatchType, data []byte) ([]byte, error) {
	if t != types.JSONPatchType {
		return json.Marshal(map[string]json.RawMessage{root: data})
	}
	var operations []operation
	if err := stablejson.Unmarshal(data, &operations); err != nil {
		return nil, err
	}
	for i := range operations {
		operations[i].Path = "/" + root + operations[i].Path
	}
	return json.Marshal(operations)
}

// operation is an operation of a JSON patch.
type operation struct {
	Op    string          `json:"op"`
	Path  string          `json:"path"`
	Value json.RawMessage `json:"value,omitempty"`
	From  string          `json:"from,omitempty"`
}

// encodedPatch returns a patch for the API server to decode, or nil if it would not change the object.
func encodedPatch(obj api.Object, t types.PatchType, data []byte) (*api.PatchBody, error) {
	original, patched, err := patchJSON(obj, t, data)
	if err == nil && t != types.JSONPatchType {
		result := api.ResourceOf(obj).New()
		if err = stablejson.Unmarshal(patched, result); err == nil {
			patched, err = json.Marshal(result)
		}
	}
	if err != nil || bytes.Equal(original, patched) {
		return nil, err
	}
	return &api.PatchBody{Type: t, Data: data}, nil
}

// patchJSON returns the JSON of an object before and after a patch.
func patchJSON(obj api.Object, t types.PatchType, data []byte) (original, patched []byte, err error) {
	if original, err = json.Marshal(obj); err != nil {
		return nil, nil, err
	}
	switch t {
	case types.JSONPatchType:
		var operations jsonpatch.Patch
		if operations, err = jsonpatch.DecodePatch(data); err == nil {
			patched, err = operations.Apply(original)
		}
	case types.StrategicMergePatchType:
		patched, err = strategicpatch.StrategicMergePatch(original, data, obj)
	case types.MergePatchType:
		patched, err = jsonpatch.MergePatch(original, data)
	default:
		err = fmt.Errorf("unknown patch type %s", t)
	}
	return original, patched, err
}

// FinalizersPatch returns the JSON patch that changes the finalizers, or nil if there is nothing to change.
func FinalizersPatch(has []string, f *Finalizers) *api.PatchBody {
	operations := finalizerOperations(has, f)
	if len(operations) == 0 {
		return nil
	}
	data, err := json.Marshal(operations)
	if err != nil {
		panic(fmt.Sprintf("stages: finalizers: %v", err))
	}
	return &api.PatchBody{Type: types.JSONPatchType, Data: data}
}

func finalizerOperations(has []string, f *Finalizers) []operation {
	removed := removals(has, f.Remove)
	if !f.Empty && (len(f.Remove) == 0 || len(removed) != len(has)) {
		return append(removed, additions(has, f.Add)...)
	}
	var out []operation
	if len(has) > 0 {
		out = append(out, operation{Op: "remove", Path: "/metadata/finalizers"})
	}
	return append(out, additions(nil, f.Add)...)
}

func removals(has []string, remove []Finalizer) []operation {
	var out []operation
	for i, h := range slices.Backward(has) {
		if slices.ContainsFunc(remove, func(f Finalizer) bool { return f.Value == h }) {
			out = append(out, operation{Op: "remove", Path: fmt.Sprintf("/metadata/finalizers/%d", i)})
		}
	}
	return out
}

func additions(has []string, add []Finalizer) []operation {
	if len(add) == 0 {
		return nil
	}
	if len(has) == 0 {
		values := make([]string, len(add))
		for i, f := range add {
			values[i] = f.Value
		}
		return []operation{{Op: "add", Path: "/metadata/finalizers", Value: rawJSON(values)}}
	}
	var out []operation
	for _, f := range add {
		if !slices.Contains(has, f.Value) {
			out = append(out, operation{Op: "add", Path: "/metadata/finalizers/-", Value: rawJSON(f.Value)})
		}
	}
	return out
}

func rawJSON(v any) json.RawMessage {
	data, err := json.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("stages: %v", err))
	}
	return data
}
