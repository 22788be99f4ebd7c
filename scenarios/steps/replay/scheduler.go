package replay

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/gpu"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/observe/usage"
)

// Scheduler is an installed scheduler. The zero value stands for the simulated one.
type Scheduler struct {
	Name string
	// Groups is the name of the definition of its PodGroups. It is empty if it has no known ones.
	Groups string
}

const (
	// apis/scheduling/v1alpha1 of scheduler-plugins
	pluginsGroups, pluginsLabel = "podgroups.scheduling.x-k8s.io", "scheduling.x-k8s.io/pod-group"
	// pkg/apis/scheduling/v1beta1 of volcano.sh/apis
	volcanoGroups, volcanoAnnotation = "podgroups.scheduling.volcano.sh", "scheduling.k8s.io/group-name"
)

// NewScheduler returns the scheduler whose manifests have the definitions with these names.
func NewScheduler(name string, definitions []string) Scheduler {
	for _, groups := range []string{volcanoGroups, pluginsGroups} {
		if slices.Contains(definitions, groups) {
			return Scheduler{name, groups}
		}
	}
	return Scheduler{Name: name}
}

// Equip adds usage.SchedulerNode to a cluster that has its scheduler's configuration.
func (s Scheduler) Equip(t *cluster.Topology) error {
	if slices.Contains(t.Scheduler.SchedulerNames(), s.Name) {
		return fmt.Errorf("the simulated scheduler has a profile %s, and would take the pods of the installed one", s.Name)
	}
	if !slices.ContainsFunc(t.NodePools, func(p cluster.NodePool) bool { return p.Name == usage.SchedulerNode }) {
		t.NodePools = append(slices.Clip(t.NodePools), cluster.NodePool{
			Name: usage.SchedulerNode, Count: 1, Names: []string{usage.SchedulerNode},
			Taints: []corev1.Taint{{Key: "fauxkube.dev/scheduler", Effect: corev1.TaintEffectNoSchedule}},
		})
	}
	return nil
}

// group returns the scheduler's PodGroup, of which a number of pods must start together, and makes the template a member.
func (s Scheduler) group(kind *api.Resource, meta metav1.ObjectMeta, members int32, t *corev1.PodTemplateSpec) api.Object {
	total := map[string]any{}
	for name, each := range t.Spec.Containers[0].Resources.Requests { //sim:unordered builds another map
		all := each.DeepCopy()
		all.Mul(int64(members))
		total[string(name)] = all.String()
	}
	spec := map[string]any{"minMember": int64(members), "minResources": total}
	if s.Groups == volcanoGroups {
		t.Annotations[volcanoAnnotation], spec["queue"], spec["priorityClassName"] = meta.Name, "default", t.Spec.PriorityClassName
	} else {
		t.Labels = api.With(t.Labels, pluginsLabel, meta.Name)
	}
	group := kind.New().(*api.Custom)
	group.ObjectMeta, group.Fields = meta, map[string]any{"spec": spec}
	return group
}

// WholeGPUs returns a copy of a table whose jobs ask for whole GPUs of any model, and the number of jobs that this has changed.
func WholeGPUs(t *jobs.Table) (_ *jobs.Table, changed int) {
	whole := *t
	whole.Jobs = slices.Clone(t.Jobs)
	for i := range whole.Jobs {
		if each := &whole.Jobs[i].Each; jobs.NeedsOf(whole.Jobs[i:i+1], nil).Devices {
			each.GPUMilli, each.GPUModels, changed = gpu.Whole, "", changed+1
		}
	}
	return &whole, changed
}
