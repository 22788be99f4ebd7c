package existing

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Cluster is the state of a running cluster. It is immutable.
type Cluster struct {
	// Objects are those of the built-in kinds, and Custom the others.
	Objects     []api.Object
	Custom      []*api.Custom
	Definitions []*apiextensionsv1.CustomResourceDefinition
	Nodes       map[string]*Node
	// Drivers are the CSI drivers of the volumes, sorted by name.
	Drivers []*Driver
	Usage   Usage
}

// builder has shallow copies of the objects, by resource and key. What they share with the originals is replaced, never changed.
type builder struct {
	*Cluster
	objects map[*api.Resource]map[string]api.Object
}

// New prepares objects, without changing them. usage is by namespace/pod/container.
func New(objects []api.Object, usage map[string]corev1.ResourceList) (*Cluster, error) {
	b, err := newBuilder(objects)
	if err != nil {
		return nil, err
	}
	b.assignAddresses()
	b.preparePods()
	b.attachVolumes()
	b.Usage = UsageOf(all[*corev1.Pod](b, api.Pods), usage)
	return b.finish(), nil
}

func newBuilder(objects []api.Object) (*builder, error) {
	b := &builder{Cluster: &Cluster{Nodes: map[string]*Node{}}, objects: map[*api.Resource]map[string]api.Object{}}
	for _, o := range objects {
		if err := b.take(o); err != nil {
			return nil, err
		}
	}
	b.prepareDefinitions()
	b.prepareNodes()
	return b, nil
}

func (b *builder) finish() *Cluster {
	for _, r := range api.Resources() {
		b.Objects = append(b.Objects, all[api.Object](b, r)...)
	}
	slices.SortFunc(b.Custom, func(x, y *api.Custom) int { return cmp.Compare(x.UID, y.UID) })
	return b.Cluster
}

func (b *builder) take(o api.Object) error {
	r := api.ResourceOf(o)
	switch {
	case r == nil:
		return fmt.Errorf("%T %s is not of a kind that is served", o, api.KeyOf(o))
	case o.GetUID() == "":
		return fmt.Errorf("%s %s has no UID", r.Kind, api.KeyOf(o))
	case r.Namespaced == (o.GetNamespace() == ""):
		return fmt.Errorf("%s %s: the namespace does not match the scope of the kind", r.Kind, api.KeyOf(o))
	case b.objects[r.Stored()][api.KeyOf(o)] != nil:
		return fmt.Errorf("%s %s is there twice", r.Kind, api.KeyOf(o))
	}
	o = api.ShallowCopy(o)
	o.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	b.put(o)
	if custom, ok := o.(*api.Custom); ok {
		custom.Schema = nil
		b.Custom = append(b.Custom, custom)
	}
	return nil
}

func (b *builder) put(o api.Object) {
	r := api.ResourceOf(o).Stored()
	if b.objects[r] == nil {
		b.objects[r] = map[string]api.Object{}
	}
	b.objects[r][api.KeyOf(o)] = o
}

// all returns the objects of a resource, sorted by key.
func all[T api.Object](b *builder, r *api.Resource) []T {
	out := make([]T, 0, len(b.objects[r]))
	for _, key := range api.SortedKeys(b.objects[r]) {
		out = append(out, b.objects[r][key].(T))
	}
	return out
}

// get returns an object, or nil.
func get[T api.Object](b *builder, r *api.Resource, key string) T {
	o, _ := b.objects[r][key].(T)
	return o
}

// prepareDefinitions marks the definitions as served: their objects exist.
func (b *builder) prepareDefinitions() {
	b.Definitions = all[*apiextensionsv1.CustomResourceDefinition](b, api.CustomResourceDefinitions)
	for _, d := range b.Definitions {
		d.Status.AcceptedNames, d.Status.Conditions = d.Spec.Names, slices.Clone(d.Status.Conditions)
		for _, t := range []apiextensionsv1.CustomResourceDefinitionConditionType{apiextensionsv1.NamesAccepted, apiextensionsv1.Established} {
			if !slices.ContainsFunc(d.Status.Conditions, func(c apiextensionsv1.CustomResourceDefinitionCondition) bool { return c.Type == t }) {
				d.Status.Conditions = append(d.Status.Conditions, apiextensionsv1.CustomResourceDefinitionCondition{
					Type: t, Status: apiextensionsv1.ConditionTrue, LastTransitionTime: d.CreationTimestamp,
				})
			}
		}
	}
}
