package kubectl

import (
	"encoding/json"
	"errors"
	"fmt"

	jsonpatch "github.com/evanphx/json-patch/v5"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/jsonmergepatch"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// lastApplied is the annotation in which apply remembers what it was given.
const lastApplied = "kubectl.kubernetes.io/last-applied-configuration"

const notAppliedWarning = "Warning: resource %s/%s is missing the " + lastApplied + " annotation which is required by kubectl apply. " +
	"kubectl apply should only be used on resources created declaratively by either kubectl create --save-config or kubectl apply. " +
	"The missing annotation will be patched automatically."

// TooLongToApply reports whether the annotation of an object would be longer than API servers allow, so that apply fails. It happens to
// large definitions of custom resources.
func (m Manifest) TooLongToApply() bool {
	return len(lastApplied)+len(m.encoded())+len("\n") > apivalidation.TotalAnnotationSizeLimitB
}

func runApply(e *execution) error {
	if e.definesFirst {
		if err := e.define(); err != nil {
			return err
		}
	}
	return e.forEach(func(m Manifest) error {
		if e.definesFirst && m.resource == api.CustomResourceDefinitions {
			return nil
		}
		if e.options.serverSide {
			return e.applyServerSide(m)
		}
		modified := m.annotated()
		meta := api.Meta(m.object)
		current, err := client.Get[api.Object](e.task, e.client, m.resource, meta.Namespace, meta.Name)
		if apierrors.IsNotFound(err) {
			if modified, err = modified.withoutNulls(); err == nil {
				_, err = client.Create(e.task, e.client, m.resource, modified.object)
			}
			if err != nil {
				return m.failed("creating", err)
			}
			e.printf("%s created", title(m.resource, meta.Name))
			return nil
		}
		if err != nil {
			return err
		}
		if _, applied := current.GetAnnotations()[lastApplied]; !applied {
			e.printf(notAppliedWarning, m.resource.Name, meta.Name)
		}
		patch, err := threeWay(current, modified)
		if err != nil {
			return err
		}
		if string(patch) == "{}" {
			e.printf("%s unchanged", title(m.resource, meta.Name))
			return nil
		}
		if _, err := e.patch(m.resource, meta.Namespace, meta.Name, patchTypeOf(m.resource), patch, ""); err != nil {
			return m.failed("patching", err)
		}
		e.printf("%s configured", title(m.resource, meta.Name))
		return nil
	})
}

// forEach runs fn over the manifests; the first errors do not keep the later objects from being tried.
func (e *execution) forEach(fn func(Manifest) error) error {
	var problems []error
	for _, m := range e.objects {
		m, err := e.mapped(m)
		e.touch(m.resource, m.object.GetNamespace(), m.object.GetName())
		if err == nil {
			err = fn(m)
		}
		if err != nil {
			problems, e.failed = append(problems, err), append(e.failed, refs.To(m.resource, api.KeyOf(m.object)))
		}
	}
	return errors.Join(problems...)
}

// mapped finds the resource of a custom object in the cluster, as kubectl does through discovery.
func (e *execution) mapped(m Manifest) (Manifest, error) {
	custom, ok := m.object.(*api.Custom)
	if !ok {
		return m, nil
	}
	r := e.resources.ForKind(m.resource.APIVersion(), m.resource.Kind)
	if r == nil {
		return m, fmt.Errorf("resource mapping not found for name: %q namespace: %q from %q: no matches for kind %q in version %q\nensure CRDs are installed first",
			custom.Name, custom.Namespace, m.source, m.resource.Kind, m.resource.APIVersion())
	}
	m.resource, m.object = r, custom.As(r)
	return m, nil
}

// failed adds to an error what was done and with which file. An answer of the API server stays one.
func (m Manifest) failed(doing string, err error) error {
	var status *apierrors.StatusError
	if !errors.As(err, &status) {
		return fmt.Errorf("error when %s %q: %w", doing, m.source, err)
	}
	answer := status.ErrStatus
	answer.Message = fmt.Sprintf("error when %s %q: %v", doing, m.source, err)
	return &apierrors.StatusError{ErrStatus: answer}
}

// annotated is the manifest with the annotation that holds it: JSON with sorted keys, an empty annotation map where
// there was none, and a final newline.
func (m Manifest) annotated() Manifest {
	raw := deepCopyJSON(m.raw)
	metadata, _ := raw["metadata"].(map[string]any)
	annotations, _ := metadata["annotations"].(map[string]any)
	if annotations == nil {
		annotations = map[string]any{}
		metadata["annotations"] = annotations
	}
	delete(annotations, lastApplied)
	text := string(mustJSON(raw)) + "\n"
	object := m.object.DeepCopyObject().(api.Object)
	object.SetAnnotations(api.With(object.GetAnnotations(), lastApplied, text))
	annotations[lastApplied] = text
	return Manifest{resource: m.resource, object: object, raw: raw}
}

// withoutNulls removes the fields whose value is null, as apply does when it creates an object. Otherwise a null in a map would
// become an empty string. It modifies the manifest's document.
func (m Manifest) withoutNulls() (Manifest, error) {
	if !removeNulls(m.raw) {
		return m, nil
	}
	return decodeAs(m.resource, m.raw)
}

func removeNulls(value any) (removed bool) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			removed = removeNulls(item) || removed
		}
	case map[string]any:
		for key, field := range v { //sim:unordered each field is handled by itself
			if field == nil {
				delete(v, key)
			}
			removed = removeNulls(field) || field == nil || removed
		}
	}
	return removed
}

// threeWay computes apply's patch from what was applied last, what is wanted, and what is there.
func threeWay(current api.Object, modified Manifest) ([]byte, error) {
	var original []byte
	if text := current.GetAnnotations()[lastApplied]; text != "" {
		original = []byte(text)
	}
	now, err := api.Encode(current)
	if err != nil {
		return nil, err
	}
	if patchTypeOf(modified.resource) == types.MergePatchType {
		return jsonmergepatch.CreateThreeWayJSONMergePatch(original, mustJSON(modified.raw), now)
	}
	schema, err := strategicpatch.NewPatchMetaFromStruct(modified.object)
	if err != nil {
		return nil, err
	}
	return strategicpatch.CreateThreeWayMergePatch(original, mustJSON(modified.raw), now, schema, true)
}

// patchTypeOf is the type of patches for a resource. kubectl knows how to merge the lists of the built-in ones only, and custom
// resource definitions are none of those.
func patchTypeOf(r *api.Resource) types.PatchType {
	if r.Custom || r == api.CustomResourceDefinitions {
		return types.MergePatchType
	}
	return types.StrategicMergePatchType
}

func mustJSON(v any) []byte {
	data, err := json.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("kubectl: a decoded document cannot be encoded: %v", err))
	}
	return data
}

func deepCopyJSON(m map[string]any) map[string]any {
	var out map[string]any
	if err := json.Unmarshal(mustJSON(m), &out); err != nil {
		panic(fmt.Sprintf("kubectl: an encoded document cannot be decoded: %v", err))
	}
	return out
}

// patch sends a patch as bytes.
func (e *execution) patch(r *api.Resource, namespace, name string, t types.PatchType, data []byte, subresource string) (api.Object, error) {
	return client.Patch[api.Object](e.task, e.client, r, namespace, name, &api.PatchBody{Type: t, Data: data, SizeBytes: len(data)}, subresource)
}

// twoWay sends the strategic patch from before to after; nothing where they are equal.
func (e *execution) twoWay(r *api.Resource, before, after api.Object) error {
	old, err := api.Encode(before)
	if err != nil {
		return err
	}
	changed, err := api.Encode(after)
	if err != nil {
		return err
	}
	var data []byte
	if patchTypeOf(r) == types.MergePatchType {
		data, err = jsonpatch.CreateMergePatch(old, changed)
	} else {
		data, err = strategicpatch.CreateTwoWayMergePatch(old, changed, r.New())
	}
	if err != nil {
		return err
	}
	if string(data) == "{}" {
		return nil
	}
	meta := api.Meta(before)
	_, err = e.patch(r, meta.Namespace, meta.Name, patchTypeOf(r), data, "")
	return err
}
