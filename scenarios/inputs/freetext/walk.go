package freetext

import (
	"encoding/base64"
	"fmt"
	"reflect"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apiresource "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
)

// place says what a JSON value is.
type place struct {
	// t is the Go type, or nil if there is none.
	t reflect.Type
	// field is the last field of a Go type on the way to the value, such as EnvVar.value. It is empty if t is nil.
	field string
	// key is the last key on the way to the value.
	key string
	// path has the keys on the way to a value without a type, as in .spec.limits.
	path   string
	within family
}

// family is a group of kinds with rules of their own.
type family int

const (
	otherKind family = iota
	karpenterKind
	webhookConfiguration
	claimTemplate
)

// rootOf returns the place of an object of a built-in kind.
func rootOf(r *api.Resource) place {
	at := place{t: reflect.TypeOf(r.New()).Elem()}
	if webhook.IsConfiguration(r) {
		at.within = webhookConfiguration
	}
	return at
}

// object scrubs an object that states its type.
func (s *scrubber) object(fields map[string]any) map[string]any {
	apiVersion, _ := fields["apiVersion"].(string)
	kind, _ := fields["kind"].(string)
	return s.mapping(fields, placeOfKind(schema.FromAPIVersionAndKind(apiVersion, kind).Group, kind))
}

// placeOfKind returns the place of an object of any kind.
func placeOfKind(group, kind string) place {
	for _, r := range api.Resources() { // An applied configuration may have an older version.
		if r.Kind == kind && (r.Group == group || group == "extensions") {
			return rootOf(r)
		}
	}
	at := place{t: reflect.TypeFor[metav1.PartialObjectMetadata]()}
	if known := addons.Find(group, kind); known != nil && known.AddOn == addons.Karpenter {
		at.within = karpenterKind
	} else if group == rollouts.Group && kind == rollouts.Kind {
		at.t = reflect.TypeFor[rollouts.Rollout]()
	}
	return at
}

// walk returns a scrubbed copy of a value.
func (s *scrubber) walk(value any, at place) any {
	for at.t != nil && at.t.Kind() == reflect.Pointer {
		at.t = at.t.Elem()
	}
	switch v := value.(type) {
	case map[string]any:
		return s.mapping(v, at)
	case []any:
		if at.t != nil && at.t.Kind() == reflect.Slice {
			at.t = at.t.Elem()
		} else {
			at.t, at.field = nil, ""
		}
		items := make([]any, len(v))
		for i, item := range v {
			items[i] = s.walk(item, at)
		}
		return items
	case string:
		return s.text(v, at)
	case nil, bool:
		return v
	}
	if !s.keepsNumber(at) { // YAML makes a number of a password without quotes.
		return s.hash(fmt.Sprint(value))
	}
	return value
}

// keepsNumber reports whether a number is in a numeric field of the API, or is one that the twin reads in a custom object.
func (s *scrubber) keepsNumber(at place) bool {
	if at.t != nil {
		return at.t.Kind() != reflect.String && at.t.Kind() != reflect.Slice
	}
	if s.mask != nil && (strings.HasPrefix(at.path, statusPath) || isShown("", at)) {
		return true
	}
	return s.replicaPaths[at.path] || at.within == karpenterKind && !strings.HasPrefix(at.path, ".spec.tags.")
}

func (s *scrubber) mapping(fields map[string]any, at place) map[string]any {
	if at.field == "ControllerRevision.data" {
		if patch, ok := s.revision(fields); ok {
			return patch
		}
	}
	scrubbed := make(map[string]any, len(fields))
	for key, value := range fields { //sim:unordered it fills a map
		inner, isField := s.fieldsOf(at.t)[key]
		switch {
		case isField:
			if inner.within = at.within; inner.field == "StatefulSetSpec.volumeClaimTemplates" {
				inner.within = claimTemplate
			}
			scrubbed[key] = s.walk(value, inner)
		case at.t != nil && at.t.Kind() == reflect.Map:
			scrubbed[s.name(key)] = s.walk(value, place{t: at.t.Elem(), field: at.field, key: key, within: at.within})
		default:
			scrubbed[s.name(key)] = s.walk(value, untyped(at, key))
		}
	}
	isContainer := at.t == reflect.TypeFor[corev1.Container]() || at.t == reflect.TypeFor[corev1.EphemeralContainer]()
	hasCommand := isContainer || at.t == reflect.TypeFor[corev1.ExecAction]()
	// A report must not show a command that the object does not have.
	if kept := hasCommand && s.mask == nil && keepPlainCommand(fields, scrubbed); !kept && at.field == "LifecycleHandler.exec" {
		keepSleeps(fields, scrubbed)
	}
	return scrubbed
}

// fieldsOf returns the fields of a struct by their names in JSON, and nil for any other type.
func (s *scrubber) fieldsOf(t reflect.Type) map[string]place {
	if t == nil || t.Kind() != reflect.Struct {
		return nil
	}
	fields, known := s.fields[t]
	if known {
		return fields
	}
	fields = map[string]place{}
	for f := range t.Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "" && f.Anonymous {
			for name, inner := range s.fieldsOf(f.Type) { //sim:unordered it fills a map
				fields[name] = inner
			}
		} else if name != "" && name != "-" {
			fields[name] = place{t: f.Type, field: t.Name() + "." + name, key: name}
		}
	}
	s.fields[t] = fields
	return fields
}

func (s *scrubber) text(text string, at place) string {
	switch {
	case s.mask != nil && at.field == "EnvVar.name":
		return maskAssignment(text)
	case s.mask != nil && isShown(text, at):
		return s.messages.Hide(text)
	case s.mask != nil && at.t == reflect.TypeFor[[]byte]():
		return s.hash(text)
	case at.t == reflect.TypeFor[[]byte]():
		decoded, err := base64.StdEncoding.DecodeString(text)
		if err != nil {
			decoded = []byte(text)
		}
		return base64.StdEncoding.EncodeToString([]byte(s.hashAs(hashForm(text, at), string(decoded))))
	case at.t == reflect.TypeFor[apiresource.Quantity]() && isQuantity(text), at.field == "ObjectMeta.resourceVersion" && isDigits(text):
		return text
	case at.field == "ObjectMeta.annotations":
		return s.annotation(at.key, text, at.within)
	case isKept(text, at):
	case isValue(at):
		return s.hashAs(hashForm(text, at), text)
	default:
		return s.hashTextAs(hashForm(text, at), text)
	}
	// Words that were replaced one by one would still show much of a sentence.
	if s.names != nil && strings.ContainsAny(text, " \n") && !isFormula(at.key) {
		return s.hash(text)
	}
	if strings.EqualFold(at.key, "timeZone") && isTimeZone(text) {
		return text
	}
	return s.name(text)
}

// revision scrubs the data of a StatefulSet's or a DaemonSet's revision, which is a patch that replaces the pod template.
func (s *scrubber) revision(fields map[string]any) (patch map[string]any, ok bool) {
	spec, _ := fields["spec"].(map[string]any)
	template, ok := spec["template"].(map[string]any)
	if !ok || len(fields) > 1 || len(spec) > 1 {
		return nil, false
	}
	replaces := template["$patch"] == "replace"
	delete(template, "$patch")
	template = s.mapping(template, place{t: reflect.TypeFor[corev1.PodTemplateSpec]()})
	if replaces {
		template["$patch"] = "replace"
	}
	return map[string]any{"spec": map[string]any{"template": template}}, true
}

// untyped returns the place of a value that is no field of its parent's type.
func untyped(parent place, key string) place {
	at := place{key: key, path: parent.path + "." + key, within: parent.within}
	switch {
	case at.within != karpenterKind:
	case at.path == ".spec.template.metadata":
		at.t = reflect.TypeFor[metav1.ObjectMeta]()
	case at.path == ".spec.limits":
		at.t = reflect.TypeFor[corev1.ResourceList]()
	}
	return at
}
