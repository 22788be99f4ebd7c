package twin

import (
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/history"
)

// amendment builds the result of Model.Amended.
type amendment struct {
	*Model
	byUID map[types.UID]api.Object
	owned map[types.UID][]api.Object
	// next has the objects that change. It has nil for those that are removed.
	next map[types.UID]api.Object
}

// Amended returns the model as if some objects had always been different, so that nothing rolls out. changed has the new objects by UID,
// or nil for one that is removed. Pods take over only the hooks and the grace period of a changed template. Budgets must have a number
// in maxUnavailable.
func (m *Model) Amended(changed map[types.UID]api.Object, added []*policyv1.PodDisruptionBudget) *Model {
	a := &amendment{m, make(map[types.UID]api.Object, len(m.Objects)), map[types.UID][]api.Object{}, maps.Clone(changed)}
	for _, o := range m.Objects {
		a.byUID[o.GetUID()] = o
		if owner := api.ControllerOf(api.Meta(o)); owner != nil {
			a.owned[owner.UID] = append(a.owned[owner.UID], o)
		}
	}
	for uid, o := range changed { //sim:unordered each changes only what it owns
		if budget, ok := o.(*policyv1.PodDisruptionBudget); ok {
			a.next[uid] = a.counted(budget)
		} else if o != nil && api.ResourceOf(o).HasPodTemplate() {
			a.passOn(o, api.PodTemplate(a.byUID[uid]), api.PodTemplate(o))
		}
	}
	out := *m
	out.Objects, out.Pods = make([]api.Object, 0, len(m.Objects)+len(added)), slices.Clone(m.Pods)
	for _, o := range m.Objects {
		if next, differs := a.next[o.GetUID()]; !differs {
			out.Objects = append(out.Objects, o)
		} else if next != nil {
			out.Objects = append(out.Objects, next)
		}
	}
	for i, pod := range out.Pods {
		if next, differs := a.next[pod.UID].(*corev1.Pod); differs {
			out.Pods[i] = next
		}
	}
	b := &builder{Model: m, uids: a.byUID, objects: map[*api.Resource]map[string]api.Object{}}
	for _, budget := range added {
		out.Objects = withBudget(out.Objects, a.counted(add(b, budget)))
	}
	return &out
}

// withBudget inserts a budget in the order of Model.Objects.
func withBudget(objects []api.Object, budget api.Object) []api.Object {
	earlier := api.Resources()[:slices.Index(api.Resources(), api.PodDisruptionBudgets)]
	i, _ := slices.BinarySearchFunc(objects, api.KeyOf(budget), func(o api.Object, key string) int {
		if r := api.ResourceOf(o); slices.Contains(earlier, r) || r == api.PodDisruptionBudgets && api.KeyOf(o) < key {
			return -1
		}
		return 1
	})
	return slices.Insert(objects, i, budget)
}

// passOn gives a workload's new template to its current revision and the pods of that. Older revisions stay different from it.
func (a *amendment) passOn(workload api.Object, before, after *corev1.PodTemplateSpec) {
	if api.Same(before, after) {
		return
	}
	current := a.passToRevisions(workload, before, after)
	for _, o := range a.owned[workload.GetUID()] {
		switch o := o.(type) {
		case *appsv1.ReplicaSet:
			rs := api.Shallow(o)
			if t := &rs.Spec.Template; sameTemplate(*t, *before) {
				t.Spec, a.next[rs.UID] = after.Spec, rs
				a.passOn(rs, before, after)
			} else if sameTemplate(*t, *after) {
				t.Annotations, a.next[rs.UID] = api.With(t.Annotations, formerAnnotation, rs.Name), rs
			}
		case *corev1.Pod:
			if current == nil || slices.Contains(current, o.Labels[revisionLabel]) {
				a.next[o.UID] = withHooks(o, &before.Spec, &after.Spec)
			}
		}
	}
}

// passToRevisions returns the values by which pods may name the current ControllerRevision, or nil if there is none.
func (a *amendment) passToRevisions(workload api.Object, before, after *corev1.PodTemplateSpec) (current []string) {
	for _, o := range a.owned[workload.GetUID()] {
		revision, ok := o.(*appsv1.ControllerRevision)
		if !ok {
			continue
		}
		t := *after
		switch {
		case history.Holds(revision, history.Patch(before)):
			current = append(current, revision.Name, revision.Labels[revisionLabel])
		case history.Holds(revision, history.Patch(after)):
			t.Annotations = api.With(t.Annotations, formerAnnotation, revision.Name)
		default:
			continue
		}
		revision = api.Shallow(revision)
		revision.Data.Raw, a.next[revision.UID] = history.Patch(&t), revision
	}
	return current
}

// withHooks returns a pod with the hooks and the grace period in which two templates differ.
func withHooks(pod *corev1.Pod, before, after *corev1.PodSpec) *corev1.Pod {
	pod = api.Shallow(pod)
	if api.Deref(before.TerminationGracePeriodSeconds, 0) != api.Deref(after.TerminationGracePeriodSeconds, 0) {
		pod.Spec.TerminationGracePeriodSeconds = after.TerminationGracePeriodSeconds
	}
	pod.Spec.Containers = slices.Clone(pod.Spec.Containers)
	for i := range pod.Spec.Containers {
		c := &pod.Spec.Containers[i]
		if old, next := containerNamed(before, c.Name), containerNamed(after, c.Name); old != nil && !equality.Semantic.DeepEqual(old.Lifecycle, next.Lifecycle) {
			c.Lifecycle = next.Lifecycle
		}
	}
	return pod
}

// counted returns a budget with the status that its controller would write. If a pod has no simulated workload with a scale, the status
// is empty and left to the controller.
func (a *amendment) counted(budget *policyv1.PodDisruptionBudget) *policyv1.PodDisruptionBudget {
	budget = api.Shallow(budget)
	budget.Status = policyv1.PodDisruptionBudgetStatus{}
	s, selector, seen := budget.Status, api.Selector(budget.Spec.Selector), map[api.Object]bool{}
	for _, pod := range a.Pods {
		if pod.Namespace != budget.Namespace || !selector.Matches(labelsOf(pod)) {
			continue
		}
		var top api.Object
		for _, uid := range a.workloadsOf[pod.UID] {
			if o := a.byUID[uid]; top == nil || api.ResourceOf(o) == api.Deployments {
				top = o
			}
		}
		if top == nil || !api.ResourceOf(top).HasScale() {
			return budget
		}
		if replicas, _ := api.ReplicasOf(top); !seen[top] {
			seen[top], s.ExpectedPods = true, s.ExpectedPods+replicas.Desired
		}
		if pod.DeletionTimestamp == nil && api.IsPodReady(pod) {
			s.CurrentHealthy++
		}
	}
	s.ObservedGeneration, s.DesiredHealthy = budget.Generation, max(s.ExpectedPods-budget.Spec.MaxUnavailable.IntVal, 0)
	c := metav1.Condition{
		Type: policyv1.DisruptionAllowedCondition, Status: metav1.ConditionFalse, Reason: policyv1.InsufficientPodsReason,
		ObservedGeneration: budget.Generation, LastTransitionTime: api.Time(a.Time),
	}
	if s.ExpectedPods > 0 && s.CurrentHealthy > s.DesiredHealthy {
		s.DisruptionsAllowed, c.Status, c.Reason = s.CurrentHealthy-s.DesiredHealthy, metav1.ConditionTrue, policyv1.SufficientPodsReason
	}
	s.Conditions = []metav1.Condition{c}
	budget.Status = s
	return budget
}
