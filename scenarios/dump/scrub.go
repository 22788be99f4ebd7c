package dump

import (
	"cmp"
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

// Scrub replaces the free text of a dump by keyed hashes, as fauxkube import does, and with anonymize also its names. The key must be
// random and stay secret. After an error the dump must not be written.
func (d *Dump) Scrub(ctx context.Context, key []byte, anonymize bool) error {
	var changes []history.Change
	if d.History != nil {
		changes = d.History.Changes
	}
	all := slices.Clone(d.Objects)
	for _, c := range changes {
		all = append(all, c.Object)
	}
	rename, err := freetext.Hash(ctx, key, all, d.Custom, anonymize)
	if err != nil {
		return err
	}
	for i, o := range all[copy(d.Objects, all):] {
		changes[i].Object = o
	}
	d.Hashed = true
	if anonymize {
		d.Anonymized = true
		d.anonymizeRest(rename)
		if d.History != nil {
			anonymizeOutcome(&d.History.Outcome, rename)
		}
	}
	return nil
}

func anonymizeOutcome(o *history.Outcome, rename func(string) string) {
	for _, p := range o.Pods {
		p.Name, p.Image, p.Node = rename(p.Name), rename(p.Image), rename(p.Node)
		p.Owner.Namespace, p.Owner.Name = rename(p.Owner.Namespace), rename(p.Owner.Name)
	}
	for _, r := range o.Rollouts {
		r.Workload.Namespace, r.Workload.Name = rename(r.Workload.Namespace), rename(r.Workload.Name)
	}
}

// anonymizeRest replaces the names outside of objects, and sorts anew, since the order says something about the names.
func (d *Dump) anonymizeRest(rename func(string) string) {
	usage := make(map[string]corev1.ResourceList, len(d.Usage))
	for container, used := range d.Usage { //sim:unordered it fills a map
		renamed := corev1.ResourceList{}
		for name, amount := range used { //sim:unordered it fills a map
			renamed[corev1.ResourceName(rename(string(name)))] = amount
		}
		usage[rename(container)] = renamed
	}
	d.Usage, d.ServerVersion = usage, rename(d.ServerVersion)
	for i, kind := range d.Listed {
		d.Listed[i] = schema.GroupKind{Group: rename(kind.Group), Kind: rename(kind.Kind)}
	}
	for i, g := range d.Gaps {
		d.Gaps[i] = Gap{Group: rename(g.Group), Kind: rename(g.Kind), Namespace: rename(g.Namespace), Forbidden: g.Forbidden}
	}
	for _, g := range d.Guesses {
		for i := range g.Objects {
			g.Objects[i] = "(anonymized)"
		}
	}
	byName := func(a, b metav1.Object) int {
		return cmp.Or(cmp.Compare(a.GetNamespace(), b.GetNamespace()), cmp.Compare(a.GetName(), b.GetName()))
	}
	slices.SortFunc(d.Objects, func(a, b api.Object) int {
		return cmp.Or(api.ResourceOf(a).ID-api.ResourceOf(b).ID, byName(a, b))
	})
	slices.SortFunc(d.Custom, func(a, b *unstructured.Unstructured) int {
		return cmp.Or(cmp.Compare(a.GroupVersionKind().Group, b.GroupVersionKind().Group), cmp.Compare(a.GetKind(), b.GetKind()), byName(a, b))
	})
	slices.SortFunc(d.Gaps, func(a, b Gap) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Namespace, b.Namespace))
	})
}
