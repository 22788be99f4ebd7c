package audit

import (
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// partial has what the bodies say that are not whole objects: a Binding, a Scale, a Status, a patch, or an object's metadata.
type partial struct {
	Metadata metav1.ObjectMeta `json:"metadata"`
	Target   struct {
		Name string `json:"name"`
	} `json:"target"`
	Spec struct {
		Replicas *int32 `json:"replicas"`
	} `json:"spec"`
	Status  jsontext.Value `json:"status"`
	Details struct {
		UID types.UID `json:"uid"`
	} `json:"details"`
}

// applyRequest does what the API server did for a write whose response is missing, or is of another kind than the object.
func (s *State) applyRequest(w *Write, responseKind string) ([]Version, error) {
	body := w.Response
	if body == nil || w.Subresource == binding || w.Subresource == eviction {
		body = w.Request
	}
	var p partial
	if err := decode(body, &p); err != nil {
		return nil, err
	}
	p.Metadata.UID = cmp.Or(p.Metadata.UID, p.Details.UID)
	k := key{resource: w.Resource, namespace: w.Namespace, name: w.Name}
	old := s.objects[k]
	if old == nil || !isSame(old, &p.Metadata) {
		if w.Subresource == binding || w.Subresource == status {
			s.recent[0].early[k] = append(s.recent[0].early[k], *w)
		}
		return nil, nil
	}
	if isOlder(&p.Metadata, old) || p.Metadata.UID == "" && w.At.Before(old.GetCreationTimestamp().Time) {
		return nil, nil
	}
	o := api.ShallowCopy(old)
	pod, isPod := o.(*corev1.Pod)
	switch {
	case w.Verb == verbDelete:
		markDeleted(o, w)
		return []Version{s.set(Version{At: w.At, Object: o, Removed: responseKind == "Status" || isGone(o, true)})}, nil
	case responseKind == "PartialObjectMetadata": // The garbage collector asks for no more.
		m := api.Meta(o)
		m.Labels, m.OwnerReferences, m.Finalizers = p.Metadata.Labels, p.Metadata.OwnerReferences, p.Metadata.Finalizers
	case w.Subresource == binding && isPod:
		pod.Spec.NodeName = p.Target.Name
		setCondition(pod, w, corev1.PodScheduled, "")
	case w.Subresource == eviction && isPod:
		setCondition(pod, w, corev1.DisruptionTarget, "EvictionByEvictionAPI")
		markDeleted(o, w)
	case w.Subresource == scale && w.Resource.HasScale() && (p.Spec.Replicas != nil || w.Response != nil || w.Verb == verbUpdate):
		setReplicas(o, &p, w.Response != nil)
	case w.Subresource == status && w.Response == nil:
		if err := setStatus(o, p.Status, w.Verb == verbPatch); err != nil {
			return nil, err
		}
	default:
		return nil, nil
	}
	return []Version{s.set(Version{At: w.At, Object: o, Removed: isGone(o, false)})}, nil
}

// markDeleted begins the deletion of an object. Only a pod that is on a node and has not ended gets time to stop.
func markDeleted(o api.Object, w *Write) {
	m, grace := api.Meta(o), int64(0)
	if pod, isPod := o.(*corev1.Pod); isPod && pod.Spec.NodeName != "" && !api.IsPodTerminal(pod) {
		given := cmp.Or(w.gracePeriod(), m.DeletionGracePeriodSeconds, pod.Spec.TerminationGracePeriodSeconds)
		grace = api.Deref(given, corev1.DefaultTerminationGracePeriodSeconds)
	}
	m.DeletionTimestamp, m.DeletionGracePeriodSeconds = cmp.Or(m.DeletionTimestamp, new(api.Time(w.At))), &grace
}

func setCondition(pod *corev1.Pod, w *Write, t corev1.PodConditionType, reason string) {
	others := slices.DeleteFunc(slices.Clone(pod.Status.Conditions), func(c corev1.PodCondition) bool { return c.Type == t })
	c := corev1.PodCondition{Type: t, Status: corev1.ConditionTrue, Reason: reason, LastTransitionTime: api.Time(w.At)}
	pod.Status.Conditions = append(others, c)
}

// setReplicas applies a Scale, which leaves out a number of 0.
func setReplicas(o api.Object, p *partial, isResponse bool) {
	field, replicas := api.ResourceOf(o).Scale(o).Replicas, api.Deref(p.Spec.Replicas, 0)
	if api.Deref(*field, 1) != replicas && o.GetGeneration() != 0 {
		o.SetGeneration(o.GetGeneration() + 1)
	}
	*field = &replicas
	if isResponse {
		o.SetResourceVersion(p.Metadata.ResourceVersion)
	}
}

// setStatus replaces or patches the status of an object. Kubelets send strategic merge patches.
func setStatus(o api.Object, text []byte, isPatch bool) error {
	field := reflect.ValueOf(o).Elem().FieldByName("Status")
	if !field.IsValid() || structured(text) == nil {
		return nil
	}
	present := reflect.New(field.Type())
	if isPatch {
		old, err := json.Marshal(field.Addr().Interface())
		if err != nil {
			return err
		}
		if text, err = patched(old, text, field.Type()); err != nil {
			return err
		}
	}
	if err := decode(text, present.Interface()); err != nil {
		return err
	}
	// The other fields are shared with the old version, so the times are normalised in an object that has only the status.
	bare := api.ResourceOf(o).New()
	own := reflect.ValueOf(bare).Elem().FieldByName("Status")
	own.Set(present.Elem())
	api.NormaliseTimes(bare)
	field.Set(own)
	return nil
}

// patched applies a strategic merge patch, which may have fields of a newer server, to the JSON of a type.
func patched(old, text []byte, t reflect.Type) ([]byte, error) {
	var original, patch map[string]any
	if err := cmp.Or(utiljson.Unmarshal(old, &original), utiljson.Unmarshal(text, &patch)); err != nil {
		return nil, err
	}
	schema := strategicpatch.PatchMetaFromStruct{T: t}
	dropUnknownOrders(patch, schema)
	result, err := strategicpatch.StrategicMergeMapPatchUsingLookupPatchMeta(original, patch, schema)
	if err != nil {
		return nil, err
	}
	return json.Marshal(result)
}

// dropUnknownOrders removes the directives that order unknown lists, which strategicpatch refuses. Decoding skips the lists themselves.
func dropUnknownOrders(patch map[string]any, schema strategicpatch.LookupPatchMeta) {
	for _, key := range api.SortedKeys(patch) {
		name, isOrder := strings.CutPrefix(key, "$setElementOrder/")
		lookup, values := schema.LookupPatchMetadataForStruct, []any{patch[key]}
		if list, isList := patch[key].([]any); isList {
			lookup, values = schema.LookupPatchMetadataForSlice, list
		}
		inner, _, err := lookup(name)
		if err != nil && isOrder {
			delete(patch, key)
		}
		for _, value := range values {
			if object, isObject := value.(map[string]any); isObject && err == nil {
				dropUnknownOrders(object, inner)
			}
		}
	}
}
