package judges

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// workload counts the replicas that a workload lacks because of its own configuration.
type workload struct {
	*health.Workload
	// fullSize is the number of replicas in its manifest, or the minimum of its autoscaler. size is smaller while it is scaled down.
	fullSize, size int
	// needed is how many must serve, and evictable how many its budgets let go. Both are 0 until it is judged.
	needed, evictable int
	// roomCanGrow says that an autoscaler adds nodes, or that the user has not chosen their size.
	roomCanGrow bool
	// rolling says that a roll-out has taken a replica since all last served.
	rolling bool
	// drained is the node of the first replica that was evicted since then.
	drained string
	// excess counts the missing replicas that a stricter strategy or budget would have kept. reason says what took the last one.
	excess int
	reason reports.Reason

	meter *clients.Meter
	// provides names a dependency that it alone serves.
	provides string
	outage   *outage
	// wasDown says that too few replicas have served, for whatever reason.
	wasDown bool
}

// begin reports whether the workload has all of several replicas, and then reads what it needs.
func (w *workload) begin(store *cluster.Store) bool {
	if w.Desired < 2 {
		return false
	}
	w.size = min(w.size, w.Desired)
	if w.Serving < w.size {
		return false
	}
	for _, h := range api.Items[*autoscalingv2.HorizontalPodAutoscaler](store.List(api.HorizontalPodAutoscalers, w.Ref.Namespace, nil)) {
		if target := h.Spec.ScaleTargetRef; target.Kind == w.Ref.Kind && target.Name == w.Ref.Name {
			w.size = int(api.Deref(h.Spec.MinReplicas, 1))
		}
	}
	if w.size < 2 || w.Serving < w.size {
		return false
	}
	w.fullSize = w.size
	w.readNeeds(store)
	return true
}

// followScaling keeps size at the desired number of replicas, up to fullSize. It grows only with the replicas that serve.
func (w *workload) followScaling(store *cluster.Store) {
	size := min(w.Desired, w.fullSize, max(w.size, w.Serving))
	if size == w.size {
		return
	}
	w.size = size
	if size >= 2 && len(w.Replicas) > 0 {
		w.readNeeds(store)
	}
}

// readNeeds sets needed and evictable for the workload's size.
func (w *workload) readNeeds(store *cluster.Store) {
	w.needed, w.evictable = 1, w.size
	for _, b := range api.Items[*policyv1.PodDisruptionBudget](store.List(api.PodDisruptionBudgets, w.Ref.Namespace, nil)) {
		if api.Selector(b.Spec.Selector).Matches(labels.Set(w.Replicas[0].Pod.Labels)) {
			w.evictable = min(w.evictable, clients.Evictable(store, b, w.size))
		}
	}
	if w.Resource == api.StatefulSets && clients.NeedsMajority(w.size, w.evictable) {
		w.needed = clients.Majority(w.size)
	}
}

// regain records that a replica has begun to serve.
func (w *workload) regain() {
	if w.excess = max(w.excess-1, 0); w.Serving >= w.size {
		w.excess, w.rolling, w.drained = 0, false, ""
	}
}

// lose records the deletion of a ready pod. It goes by the pods' status, since no controller knows of a failure before that shows it.
func (w *workload) lose(store *cluster.Store, pod *corev1.Pod, by *api.Author) {
	missing := w.size
	for _, p := range w.Replicas {
		if p.Pod.DeletionTimestamp == nil && api.IsPodReady(p.Pod) {
			missing--
		}
	}
	if missing > 0 && w.drained == "" && isEvicted(pod) {
		w.drained = pod.Spec.NodeName
	}
	switch {
	case missing <= 0, w.size < 2:
	case isWorkloadController(by):
		if w.rolling = true; missing > 1 && rollOutTakes(w.Object, w.size) > 1 || w.surgeWouldKeep(store, pod) {
			w.excess, w.reason = w.excess+1, reasonRollOut
		}
	case isEvicted(pod) && missing > 1 && w.evictable > 1 && (w.rolling || w.drained != pod.Spec.NodeName || slices.ContainsFunc(w.Replicas, isStarting)):
		// Otherwise the replicas share the drained node, which is a matter of placement, or a fault is still at work.
		w.excess, w.reason = w.excess+1, reasonDrain
	}
}

func isWorkloadController(by *api.Author) bool {
	return by != nil && by.User != nil && slices.ContainsFunc(
		[]string{":replicaset-controller", ":statefulset-controller", ":daemon-set-controller"},
		func(account string) bool { return strings.HasSuffix(by.User.Name, account) })
}

func isEvicted(pod *corev1.Pod) bool {
	c := api.PodCondition(pod, corev1.DisruptionTarget)
	return c != nil && c.Reason == "EvictionByEvictionAPI"
}

// isStarting reports whether a replica has a container that runs for the first time and is not ready yet.
func isStarting(p *health.Replica) bool {
	status := &p.Pod.Status
	return p.Pod.DeletionTimestamp == nil && slices.ContainsFunc(slices.Concat(status.InitContainerStatuses, status.ContainerStatuses), func(c corev1.ContainerStatus) bool {
		return c.State.Running != nil && !c.Ready && c.RestartCount == 0
	})
}

// rollOutTakes returns how many replicas a workload's strategy lets a roll-out take at a time.
func rollOutTakes(o api.Object, replicas int) int {
	var limit *intstr.IntOrString
	roundUp := false
	switch o := o.(type) {
	case *appsv1.Deployment:
		if o.Spec.Strategy.Type == appsv1.RecreateDeploymentStrategyType {
			return replicas
		}
		limit = api.Deref(o.Spec.Strategy.RollingUpdate, appsv1.RollingUpdateDeployment{}).MaxUnavailable
	case *api.Custom:
		return int(rollouts.MaxUnavailable(o, int32(replicas)))
	case *appsv1.StatefulSet:
		limit = api.Deref(o.Spec.UpdateStrategy.RollingUpdate, appsv1.RollingUpdateStatefulSetStrategy{}).MaxUnavailable
	case *appsv1.DaemonSet:
		limit, roundUp = api.Deref(o.Spec.UpdateStrategy.RollingUpdate, appsv1.RollingUpdateDaemonSet{}).MaxUnavailable, true
	}
	if n, err := intstr.GetScaledValueFromIntOrPercent(limit, replicas, roundUp); err == nil {
		return n
	}
	return 1
}

// lostRequests counts the requests for the workload that have failed so far.
func (w *workload) lostRequests() (n int) {
	if w.meter == nil {
		return 0
	}
	for _, l := range w.meter.Losses() {
		if l.Workload == w.Ref || w.provides != "" && l.Reason == clients.DependencyDown {
			n += l.Requests
		}
	}
	return n
}
