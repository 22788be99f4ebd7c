package judges

import (
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/keda"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/reports"
)

// outdated says how many pods of a workload keep an earlier template because its spec says so. The run has not tried the new one on them.
func outdated(o api.Object) []reports.Note {
	if !api.ResourceOf(o).IsReady(o) {
		return nil
	}
	var old int32
	field := ""
	switch o := o.(type) {
	case *appsv1.Deployment:
		old, field = o.Status.Replicas-o.Status.UpdatedReplicas, "spec.paused is true"
	case *api.Custom:
		old, field = rollouts.Outdated(o), "it is paused"
	case *appsv1.StatefulSet:
		old, field = o.Status.Replicas-o.Status.UpdatedReplicas, "spec.updateStrategy.rollingUpdate.partition excludes them"
		if o.Spec.UpdateStrategy.Type == appsv1.OnDeleteStatefulSetStrategyType {
			field = "spec.updateStrategy is OnDelete"
		}
	case *appsv1.DaemonSet:
		old, field = o.Status.DesiredNumberScheduled-o.Status.UpdatedNumberScheduled, "spec.updateStrategy is OnDelete"
	}
	if old <= 0 {
		return nil
	}
	return []reports.Note{remark("earlier-template", "", "%d of its pods still have an earlier template, since %s", old, field)}
}

// statefulSetDoubts finds StatefulSets whose pods cannot be reached by name.
func (s *selectors) statefulSetDoubts(set *appsv1.StatefulSet) []reports.Note {
	name := set.Spec.ServiceName
	if _, ok := s.store.Get(api.Services, api.Key(set.Namespace, name)); ok || name == "" {
		return nil
	}
	n := remark("no-governing-service", "",
		"its pods have no DNS names such as %s-0.%s, since there is no Service %s, which spec.serviceName names", set.Name, name, name)
	if api.Deref(set.Spec.Replicas, 1) < 2 { // It has no peers that need these names.
		n.Class = reports.ClassRemark
	}
	return []reports.Note{n}
}

// autoscalerDoubts finds autoscalers that are switched off because their target has no replicas. That may be intended, but no pod runs.
func autoscalerDoubts(h *autoscalingv2.HorizontalPodAutoscaler) []reports.Note {
	for _, c := range h.Status.Conditions {
		if c.Type == autoscalingv2.ScalingActive && c.Reason == "ScalingDisabled" && !keda.Owns(h) {
			target := &h.Spec.ScaleTargetRef
			return []reports.Note{remark("autoscaler-off", "",
				"it is switched off, and no pod runs, since %s %s has spec.replicas: 0; without that field it would keep %d or more",
				strings.ToLower(target.Kind), target.Name, api.Deref(h.Spec.MinReplicas, 1))}
		}
	}
	return nil
}
