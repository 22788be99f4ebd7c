package twin

import (
	"crypto/sha256"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/scenarios/dump"
)

// builder holds copies of the objects of a dump. It may set their fields, but what is behind pointers, slices and maps may be shared with
// the dump, and is replaced instead of changed.
type builder struct {
	*Model
	dump    *dump.Dump
	objects map[*api.Resource]map[string]api.Object
}

// Build models a dump, without changing it. An error is a *format.Error that points to the object at fault.
func Build(d *dump.Dump) (*Model, error) {
	b := &builder{Model: &Model{Source: d.Source, ServerVersion: d.ServerVersion, Time: d.Time, Usage: d.Usage}, dump: d}
	if b.Time.IsZero() {
		b.Time = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)
	}
	b.objects = map[*api.Resource]map[string]api.Object{}
	for _, o := range d.Objects {
		b.add(o)
	}
	for _, r := range api.Resources() {
		for _, o := range all[api.Object](b, r) {
			if ns := o.GetNamespace(); ns != "" && b.objects[api.Namespaces][ns] == nil {
				b.add(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: ns}, Status: corev1.NamespaceStatus{Phase: corev1.NamespaceActive}})
			}
		}
	}
	for _, r := range api.Resources() {
		b.Objects = append(b.Objects, all[api.Object](b, r)...)
	}
	b.Nodes, b.Pods = all[*corev1.Node](b, api.Nodes), all[*corev1.Pod](b, api.Pods)
	return b.Model, nil
}

func (b *builder) add(o api.Object) {
	r := api.ResourceOf(o)
	o = registry.For(r).Defaulted(o)
	m := api.Meta(o)
	if r.Namespaced && m.Namespace == "" {
		m.Namespace = metav1.NamespaceDefault
	}
	if m.UID == "" {
		h := sha256.Sum256([]byte(r.String() + "/" + api.KeyOf(o)))
		m.UID = types.UID(fmt.Sprintf("%x-%x-%x-%x-%x", h[:4], h[4:6], h[6:8], h[8:10], h[10:16]))
	}
	if m.CreationTimestamp.IsZero() {
		m.CreationTimestamp = api.Time(b.Time.Add(-time.Hour))
	}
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
