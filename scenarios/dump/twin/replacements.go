package twin

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// lookup shows admission the objects of the model, except quotas: those have room again when a pod has gone.
type lookup struct {
	*builder
	byNamespace map[*api.Resource]map[string][]api.Object
}

func (l lookup) Get(r *api.Resource, namespace, name string) api.Object {
	return get[api.Object](l.builder, r, namespace, name)
}

func (l lookup) Each(r *api.Resource, namespace string, fn func(api.Object) bool) {
	if r == api.ResourceQuotas {
		return
	}
	if l.byNamespace[r] == nil {
		l.byNamespace[r] = map[string][]api.Object{}
		for _, o := range all[api.Object](l.builder, r) {
			l.byNamespace[r][o.GetNamespace()] = append(l.byNamespace[r][o.GetNamespace()], o)
		}
	}
	for _, o := range l.byNamespace[r][namespace] {
		if !fn(o) {
			return
		}
	}
}

// tryReplacements notes the workloads whose new pods the simulated API server would refuse. That may be true of the real one too, or be
// caused by values that were redacted.
func (b *builder) tryReplacements() {
	ctx := &registry.Context{
		Gates: api.GatesOf(int(b.Minor.Simulated()), nil), Minor: int(b.Minor.Simulated()),
		Now: b.Time, UID: func() types.UID { return "trial" }, Random: func() uint64 { return 0 }, DryRun: true, User: &api.User{},
		Lookup: lookup{b, map[*api.Resource]map[string][]api.Object{}}, NodeTolerations: registry.NodeTolerations(defaultTolerationSeconds, defaultTolerationSeconds),
	}
	n := reports.Note{Kind: reports.Remark, Code: codeRefused}
	var first error
	for _, o := range b.workloads() {
		if !createsPods(api.ResourceOf(o)) || isIdle(o) || len(active(b.podsOf(o))) == 0 || get[api.Object](b, api.Namespaces, "", o.GetNamespace()).GetDeletionTimestamp() != nil {
			continue
		}
		t := api.PodTemplate(o)
		pod := &corev1.Pod{Spec: t.Spec}
		pod.Name, pod.Labels, pod.Annotations = "new", t.Labels, t.Annotations
		if set, ok := o.(*appsv1.StatefulSet); ok {
			addClaimVolumes(set, pod)
		}
		if _, err := registry.For(api.Pods).Create(ctx, o.GetNamespace(), pod); err != nil {
			if n.Objects = append(n.Objects, refs.Of(b.topOf(o))); first == nil {
				first = err
			}
		}
		ctx.Warnings = nil
	}
	if n.Objects = refs.Distinct(n.Objects); first != nil {
		n.Message = fmt.Sprintf("the twin's API server refuses new pods of %s, so lost pods are not replaced; for the first: %v", some(n.Objects), first)
		b.Notes = append(b.Notes, n)
	}
}
