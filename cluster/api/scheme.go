package api

import (
	"bufio"
	"bytes"
	stdjson "encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"

	autoscalingv1 "k8s.io/api/autoscaling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/util/yaml"
	sigsyaml "sigs.k8s.io/yaml"
)

// Scheme knows every served type, and those of subresources.
var Scheme = func() *runtime.Scheme {
	s := runtime.NewScheme()
	metav1.AddToGroupVersion(s, schema.GroupVersion{Version: "v1"})
	if err := autoscalingv1.AddToScheme(s); err != nil {
		panic(fmt.Sprintf("api: scheme: %v", err))
	}
	return s
}()

// Codecs decodes strictly: an unknown or repeated field is an error.
var Codecs = serializer.NewCodecFactory(Scheme, serializer.EnableStrict)

// group adds the types of an API group to the scheme.
func group(version schema.GroupVersion, addToScheme func(*runtime.Scheme) error) schema.GroupVersion {
	if err := addToScheme(Scheme); err != nil {
		panic(fmt.Sprintf("api: scheme: %v", err))
	}
	return version
}

// ErrNotServed says that a manifest names a kind outside the resource table.
type ErrNotServed struct{ APIVersion, Kind string }

func (e *ErrNotServed) Error() string {
	text := fmt.Sprintf("no matches for kind %q in version %q", e.Kind, e.APIVersion)
	if r := e.Served(); r != nil {
		text += ": the simulated cluster serves it as " + r.APIVersion()
	}
	return text
}

// Served returns the resource of the same kind if only the version is not served, such as apps/v1beta2, which v1.16 has removed.
// Otherwise it returns nil.
func (e *ErrNotServed) Served() *Resource {
	group, _, _ := strings.Cut(e.APIVersion, "/")
	for _, r := range resources {
		// Ingresses, Deployments and others were in the group extensions at first.
		if r.Kind == e.Kind && (r.Group == group || group == "extensions") {
			return r
		}
	}
	return nil
}

// Decode reads one object of a built-in kind: see Table.Decode.
func Decode(data []byte) (Object, *Resource, error) { return (&Table{all: resources}).Decode(data) }

// Decode reads one object from YAML or JSON, strictly. Objects carry no TypeMeta afterwards: ResourceOf knows their kind.
// A kind that is not served gives *ErrNotServed. Unknown fields of custom resources are left to the API server.
func (t *Table) Decode(data []byte) (Object, *Resource, error) {
	json, err := sigsyaml.YAMLToJSONStrict(data)
	if err != nil {
		return nil, nil, err
	}
	var tm metav1.TypeMeta
	if stdjson.Unmarshal(json, &tm) != nil { // The YAML parser is slower, but takes a number for a text.
		if err := sigsyaml.Unmarshal(json, &tm); err != nil {
			return nil, nil, err
		}
	}
	r := t.ForKind(tm.APIVersion, tm.Kind)
	switch {
	case r == nil:
		return nil, nil, &ErrNotServed{APIVersion: tm.APIVersion, Kind: tm.Kind}
	case r.Custom:
		o := r.New()
		if err := sigsyaml.Unmarshal(json, o); err != nil {
			return nil, nil, err
		}
		NormaliseTimes(o)
		return o, r, nil
	}
	obj, _, err := Codecs.UniversalDeserializer().Decode(json, nil, nil)
	if err != nil {
		return nil, nil, err
	}
	o := obj.(Object)
	o.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	NormaliseTimes(o)
	return o, r, nil
}

// NormaliseTimes puts every time in an object into UTC: decoding JSON leaves them in the host's zone. It walks the whole
// object, so it belongs to the edge, right after decoding.
func NormaliseTimes(obj Object) { normaliseTimes(reflect.ValueOf(obj)) }

var (
	timeType      = reflect.TypeFor[metav1.Time]()
	microTimeType = reflect.TypeFor[metav1.MicroTime]()
)

func normaliseTimes(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() {
			normaliseTimes(v.Elem())
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return
		}
		for i := range v.Len() {
			normaliseTimes(v.Index(i))
		}
	case reflect.Map:
		normaliseMap(v)
	case reflect.Struct:
		normaliseStruct(v)
	}
}

func normaliseStruct(v reflect.Value) {
	switch v.Type() {
	case timeType:
		t := v.Addr().Interface().(*metav1.Time)
		t.Time = t.UTC()
	case microTimeType:
		t := v.Addr().Interface().(*metav1.MicroTime)
		t.Time = t.UTC()
	default:
		for i := range v.NumField() {
			if field := v.Field(i); field.CanInterface() { // It is exported.
				normaliseTimes(field)
			}
		}
	}
}

// normaliseMap handles the one map of times that the API has, a disruption budget's disruptedPods.
func normaliseMap(v reflect.Value) {
	times, ok := v.Interface().(map[string]metav1.Time)
	if !ok {
		return
	}
	for name, t := range times { //sim:unordered each entry is rewritten by itself
		times[name] = metav1.Time{Time: t.UTC()}
	}
}

// Documents splits a multi-document YAML stream, dropping documents without content.
func Documents(data []byte) ([][]byte, error) {
	var docs [][]byte
	r := yaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(data)))
	for {
		doc, err := r.Read()
		if errors.Is(err, io.EOF) {
			return docs, nil
		}
		if err != nil {
			return nil, err
		}
		if json, err := sigsyaml.YAMLToJSON(doc); err == nil && string(json) == "null" {
			continue
		}
		docs = append(docs, doc)
	}
}

// Encode writes an object as JSON with its apiVersion and kind, as the API shows it.
func Encode(obj Object) ([]byte, error) {
	u, err := ToMap(obj)
	if err != nil {
		return nil, err
	}
	return marshalMap(u)
}
