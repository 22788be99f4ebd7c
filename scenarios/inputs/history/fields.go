package history

import (
	"maps"
	"reflect"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// The Fields of a Change are the labels, and the fields directly below spec.
const (
	Labels   = "metadata.labels"
	Template = "spec.template"
	inSpec   = "spec."
)

func specOf(o api.Object) reflect.Value { return reflect.ValueOf(o).Elem().FieldByName("Spec") }

func nameOf(f reflect.StructField) string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return inSpec + name
}

// fieldOf returns a field of an object, or the zero value if it has none of that name.
func fieldOf(o api.Object, name string) reflect.Value {
	if name == Labels {
		return reflect.ValueOf(&api.Meta(o).Labels).Elem()
	}
	if spec := specOf(o); spec.IsValid() {
		for field, value := range spec.Fields() {
			if nameOf(field) == name {
				return value
			}
		}
	}
	return reflect.Value{}
}

// changedFields compares two versions of an object. If both have the same generation, their specs count as equal.
func changedFields(old, present api.Object) (names []string) {
	if !maps.Equal(old.GetLabels(), present.GetLabels()) {
		names = append(names, Labels)
	}
	before, spec := specOf(old), specOf(present)
	if generation := old.GetGeneration(); !spec.IsValid() || generation != 0 && generation == present.GetGeneration() {
		return names
	}
	for field, value := range spec.Fields() {
		if !equality.Semantic.DeepEqual(before.Field(field.Index[0]).Interface(), value.Interface()) {
			names = append(names, nameOf(field))
		}
	}
	return names
}

// CopyFields sets some fields of an object to those of another of its kind, with which it then shares their content.
func CopyFields(to, from api.Object, fields []string) {
	for _, name := range fields {
		fieldOf(to, name).Set(fieldOf(from, name))
	}
}

// named returns an object that has only the kind and the name of another.
func named(o api.Object) api.Object {
	empty := api.ResourceOf(o).New()
	empty.SetNamespace(o.GetNamespace())
	empty.SetName(o.GetName())
	return empty
}

// written returns an object without its status, and without the metadata that the cluster has set or that refers to other objects.
func written(o api.Object) api.Object {
	bare := api.ShallowCopy(o)
	*api.Meta(bare) = *api.Meta(named(o))
	bare.SetLabels(o.GetLabels())
	bare.SetAnnotations(o.GetAnnotations())
	if status := reflect.ValueOf(bare).Elem().FieldByName("Status"); status.IsValid() {
		status.SetZero()
	}
	return bare
}
