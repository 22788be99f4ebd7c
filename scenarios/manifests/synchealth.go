package manifests

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/claims"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// This file makes the tasks of a lane wait until objects are healthy, as Argo CD and Flux do.

// checkMayExist refuses a health check for a workload or unit that nothing can create: no manifest, no operator and no skipped source.
func (y *syncer) checkMayExist(u *gitops.Unit, check gitops.Reference) error {
	isUnit := check.Kind == gitops.HelmRelease || check.Kind == gitops.Kustomization
	isWorkload := slices.Contains([]string{api.Deployments.Kind, api.StatefulSets.Kind, api.DaemonSets.Kind}, check.Kind)
	if !isUnit && !isWorkload || y.Run.Cluster != nil || check.Namespace == metav1.NamespaceSystem ||
		mayDeployTo(y.plan.SkippedUnits(), check.Namespace) || y.early[Refs(api.Deployments, check.Namespace, check.Name)[0]] {
		return nil
	}
	if check.Namespace == fluxNamespace && (check.Name == fluxNamespace || strings.HasSuffix(check.Name, "-controller")) {
		return nil // It is a part of Flux.
	}
	mayHaveOperator := func(m kubectl.Manifest) bool { return m.Resource().Custom && addons.Of(m.Resource()) == "" }
	if slices.ContainsFunc(y.plan.objects, mayHaveOperator) {
		return nil
	}
	return u.Problem("spec.healthChecks", "nothing creates %s, so it never becomes ready: correct its name or namespace", check)
}

// addCheck makes a task wait for a unit or object, and reports whether there is one.
func (y *syncer) addCheck(healthy *Task, check gitops.Reference) bool {
	for _, l := range y.lanes {
		if l.Unit != nil && l != healthy.Lane && l.Unit.Reference() == check {
			healthy.after = append(healthy.after, l.last())
			return true
		}
		for _, t := range l.tasks {
			i := slices.IndexFunc(t.writes, func(m kubectl.Manifest) bool {
				ref := RefOf(m.Object())
				return ref.Kind == check.Kind && ref.Name == check.Name && cmp.Or(ref.Namespace, check.Namespace) == check.Namespace
			})
			if i >= 0 {
				healthy.after, healthy.awaits = append(healthy.after, t), append(healthy.awaits, t.writes[i])
				return true
			}
		}
	}
	return false
}

// addWaits gives the tasks that wait for health their conditions. Objects that hold up nothing are left to the run's expectations.
// The tasks are in order.
func (y *syncer) addWaits(tasks []*Task) {
	holdsUp := map[*Task]bool{}
	for _, t := range slices.Backward(tasks) {
		for _, before := range t.after {
			holdsUp[before] = holdsUp[before] || holdsUp[t] || len(t.writes) > 0 || t.Step.Role == format.RoleRemove
		}
		if !holdsUp[t] && !t.limited {
			t.awaits = nil
		}
		if condition := y.health(t); t.Step.Do == nil && condition != "" {
			t.Step.Do = y.Run.Wait(condition)
		}
	}
}

// health returns the condition for which a task waits, or "".
func (y *syncer) health(t *Task) string {
	var all []string
	for i, m := range slices.Concat(t.hooks, t.awaits) {
		o, r, isHook := m.Object(), m.Resource(), i < len(t.hooks)
		object := fmt.Sprintf("get('%s', '%s')", r.Kind, api.KeyOf(o))
		switch {
		case !api.IsRollout(r) && (r.ReadyWhen == "" || r == api.CronJobs || !acted(o)):
		case tolerates(y.Scenario.Spec.AcceptUnready, o) || !isHook && y.Run.Cluster.wasBroken(o):
		case isHook && r == api.Pods:
			all = append(all, object+".status.phase == 'Succeeded'")
		case api.PodSpecOf(o) != nil, r == api.PersistentVolumeClaims && (y.claims[api.KeyOf(o)] || t.limited && y.waitsForPod(o)):
			all = append(all, "ready("+object+")")
		}
	}
	return strings.Join(all, " && ")
}

// waitsForPod reports whether the manifests give a claim a class that binds it only for a pod. Stubs and assumed classes may differ from
// the real ones.
func (y *syncer) waitsForPod(o api.Object) bool {
	claim := o.(*corev1.PersistentVolumeClaim)
	m, given := y.current[Refs(api.StorageClasses, "", claims.Class(claim))[0]]
	if !given || claim.Spec.VolumeName != "" {
		return false
	}
	return api.Deref(m.Object().(*storagev1.StorageClass).VolumeBindingMode, "") == storagev1.VolumeBindingWaitForFirstConsumer
}
