package fit

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/limits"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// census knows which workloads a cluster began with, and which were applied later.
type census struct {
	store *cluster.Store
	// replicas has what each workload wanted at the beginning, by name.
	replicas map[string]int
	// applied are the names of the workloads that kubectl has written.
	applied []string
}

// operator is the user of a scenario's kubectl commands.
const operator = "kubernetes-admin"

// countable returns the kinds whose pods can be counted. A DaemonSet has no number of replicas.
func countable(store *cluster.Store) []*api.Resource {
	return slices.DeleteFunc(store.Resources(), func(r *api.Resource) bool { return !isCountable(r) })
}

func isCountable(r *api.Resource) bool {
	return r != nil && (r == api.Pods || r.HasPodTemplate() && r != api.DaemonSets)
}

func nameOf(o api.Object) string { return api.ResourceOf(o).ObjectName(o.GetNamespace(), o.GetName()) }

// wanted returns the number of pods that a workload wants. A pod wants itself.
func wanted(o api.Object) int {
	if api.ResourceOf(o) == api.Pods {
		return 1
	}
	if api.ResourceOf(o) == api.CronJobs {
		return 0
	}
	if api.IsRollout(api.ResourceOf(o)) {
		return int(api.Deref(rollouts.View(o).Spec.Replicas, 1))
	}
	n, _ := limits.Replicas(o)
	return int(n)
}

func newCensus(store *cluster.Store) *census {
	c := &census{store: store, replicas: map[string]int{}}
	for _, r := range countable(store) {
		for _, o := range store.List(r, "", nil) {
			c.replicas[nameOf(o)] = wanted(o)
		}
	}
	store.OnCommit(func(commit cluster.Commit) {
		if commit.Author == nil || commit.Author.User == nil || commit.Author.User.Name != operator {
			return
		}
		for _, change := range commit.Changes {
			if change.New != nil && isCountable(change.Resource) && api.ControllerOf(api.Meta(change.New)) == nil &&
				!slices.Contains(c.applied, nameOf(change.New)) {
				c.applied = append(c.applied, nameOf(change.New))
			}
		}
	})
	return c
}

// workload is the object whose replicas are counted.
type workload struct {
	api.Object
	store *cluster.Store
	// before is the number of replicas that it wanted when the cluster began.
	before int
}

// find returns the workload that the user has named.
func (c *census) find(name string) (*workload, error) {
	applied := slices.DeleteFunc(slices.Clone(c.applied), c.isTemplate)
	switch {
	case name != "":
	case len(applied) == 0:
		return nil, errors.New("the manifests add or change no workload that can be counted: name one, as in deployment/NAMESPACE/NAME")
	case len(applied) > 1:
		return nil, fmt.Errorf("the manifests have %d workloads: name one of %s", len(applied), format.Abridge(applied))
	default:
		name = applied[0]
	}
	parts := strings.Split(name, "/")
	r := c.kindOf(parts[0])
	switch {
	case len(parts) < 2 || len(parts) > 3 || slices.Contains(parts, ""):
		return nil, fmt.Errorf("%q is not a workload: want KIND/NAMESPACE/NAME, as in deployment/shop/web", name)
	case r == api.DaemonSets:
		return nil, fmt.Errorf("%s: a DaemonSet has one pod on each node, and no number of replicas", name)
	case r == nil && isRolloutName(parts[0]):
		return nil, fmt.Errorf("the cluster has no %s, and no other rollout", name)
	case !isCountable(r):
		return nil, fmt.Errorf("%s: want a deployment, statefulset, replicaset, replicationcontroller, rollout, job, cronjob or pod", name)
	}
	var all, matching []string
	var found api.Object
	for _, o := range c.store.List(r, "", nil) {
		all = append(all, nameOf(o))
		if o.GetName() == parts[len(parts)-1] && (len(parts) == 2 || o.GetNamespace() == parts[1]) {
			found, matching = o, append(matching, nameOf(o))
		}
	}
	switch near := format.Nearest(name, all); {
	case len(matching) == 1:
		return &workload{Object: found, store: c.store, before: c.replicas[nameOf(found)]}, nil
	case len(matching) > 1:
		return nil, fmt.Errorf("%s is in %d namespaces: name one of %s", name, len(matching), format.Abridge(matching))
	case near != "":
		return nil, fmt.Errorf("the cluster has no %s; did you mean %s?", name, near)
	case len(all) > 0:
		return nil, fmt.Errorf("the cluster has no %s; it has %s", name, format.Abridge(all))
	}
	return nil, fmt.Errorf("the cluster has no %s, and no other %s", name, r.Singular)
}

func isRolloutName(kind string) bool {
	return slices.Contains([]string{"rollout", "rollouts", "ro"}, strings.TrimSuffix(strings.ToLower(kind), "."+rollouts.Group))
}

// kindOf returns a built-in kind or that of Rollouts, or nil.
func (c *census) kindOf(name string) *api.Resource {
	if found := rollouts.In(c.store.Resources()); found != nil && isRolloutName(name) {
		return found[0]
	}
	return api.ForName(name)
}

// isTemplate reports whether a workload is the workloadRef of a Rollout that was applied too.
func (c *census) isTemplate(name string) bool {
	for _, r := range rollouts.In(c.store.Resources()) {
		for _, o := range c.store.List(r, "", nil) {
			ref := rollouts.View(o).Spec.WorkloadRef
			if ref != nil && slices.Contains(c.applied, nameOf(o)) &&
				name == api.Deployments.ObjectName(o.GetNamespace(), string(ref.Name)) {
				return true
			}
		}
	}
	return false
}

// replicaSets returns those of a Deployment or a Rollout.
func (w *workload) replicaSets() (sets []*appsv1.ReplicaSet) {
	for _, o := range w.store.List(api.ReplicaSets, w.GetNamespace(), nil) {
		if api.IsControlledBy(api.Meta(o), w.GetUID()) {
			sets = append(sets, o.(*appsv1.ReplicaSet))
		}
	}
	return sets
}

// pods returns the workload's active pods, the oldest first.
func (w *workload) pods() (pods []*corev1.Pod) {
	if api.ResourceOf(w.Object) == api.CronJobs { // Its running Jobs are no replicas.
		return nil
	}
	for _, o := range w.store.List(api.Pods, w.GetNamespace(), nil) {
		pod := o.(*corev1.Pod)
		// The user may have named a part of a workload: a pod, a ReplicaSet or a Job.
		isPart := pod.UID == w.GetUID() || api.IsControlledBy(&pod.ObjectMeta, w.GetUID())
		if api.IsPodActive(pod) && (isPart || health.OwnerOf(w.store, pod).Ref == refs.Of(w.Object)) {
			pods = append(pods, pod)
		}
	}
	slices.SortStableFunc(pods, func(a, b *corev1.Pod) int { return cmp.Compare(a.CreationTimestamp.Unix(), b.CreationTimestamp.Unix()) })
	return pods
}
