package drill_test

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/reach"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// fixture has the workloads api and web, a budget for web, and a quota.
type fixture struct {
	reach.State
	template *corev1.PodSpec
	quota    *corev1.ResourceQuota
}

func newFixture(version string) *fixture {
	meta := func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: "shop", Name: name, ResourceVersion: version, Labels: map[string]string{"app": name}}
	}
	f := &fixture{quota: &corev1.ResourceQuota{ObjectMeta: meta("quota")}}
	for _, name := range []string{"web", "api"} {
		d := &appsv1.Deployment{ObjectMeta: meta(name)}
		d.Spec.Template.Spec = corev1.PodSpec{InitContainers: []corev1.Container{{}}, Containers: []corev1.Container{{}}}
		f.template = &d.Spec.Template.Spec
		f.Objects = append(f.Objects, d)
		f.Workloads = append(f.Workloads, reach.Workload{Ref: refs.Of(d), Object: d, Pods: []*corev1.Pod{{ObjectMeta: meta(name)}}})
	}
	budget := &policyv1.PodDisruptionBudget{ObjectMeta: meta("web")}
	budget.Spec.Selector = &metav1.LabelSelector{MatchLabels: budget.Labels}
	f.Objects = append(f.Objects, budget, f.quota)
	return f
}

func TestWhatAffectsANeighbor(t *testing.T) {
	memory := corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("1Gi")}
	adding := func(o api.Object) func(*fixture) {
		return func(f *fixture) { f.Objects = append(f.Objects, o) }
	}
	admitting := func(spec corev1.PodSpec) func(*fixture) {
		return func(f *fixture) {
			f.Workloads[1].Pods[0].UID = "new"
			f.Workloads[1].Pods[0].Spec = spec
		}
	}
	likeWeb := metav1.ObjectMeta{Namespace: "shop", Name: "migration", Labels: map[string]string{"app": "web"}}
	for name, c := range map[string]struct {
		edit    func(*fixture)
		affects bool
	}{
		"image":                {func(f *fixture) { f.template.Containers[0].Image = "api:2" }, false},
		"unused Secret":        {adding(&corev1.Secret{ObjectMeta: likeWeb}), false},
		"limit of a sidecar":   {func(f *fixture) { f.template.InitContainers[0].Resources.Limits = memory }, true},
		"host network":         {func(f *fixture) { f.template.HostNetwork = true }, true},
		"other node":           {admitting(corev1.PodSpec{NodeName: "other"}), false},
		"field from admission": {admitting(corev1.PodSpec{HostNetwork: true}), true},
		"runtime class":        {func(f *fixture) { f.template.RuntimeClassName = new("sandbox") }, true},
		"usage of a quota":     {func(f *fixture) { f.quota.Status.Used = memory }, true},
		"pod in its budget":    {adding(&corev1.Pod{ObjectMeta: likeWeb}), true},
		"kind without rule":    {adding(&corev1.PersistentVolume{}), true},
	} {
		before, after := newFixture("1"), newFixture("2")
		c.edit(after)
		if got := reach.Of(before.State, after.State).Has(before.Workloads[0].Ref); got != c.affects {
			t.Errorf("%s: web is tried: %t, want %t", name, got, c.affects)
		}
	}
}
