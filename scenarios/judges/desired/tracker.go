package desired

import (
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kinds"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin/baseline"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Tracker knows since when every desired state holds. Desired is:
//
//   - of a workload, a claim, a quota and whatever else has a state: it is ready, as package kinds has it, unless nobody acts
//     on its kind; a claim also has the size that it asks for;
//   - of a custom object that a real controller handles: see custom.go;
//   - of a Node: it is Ready if its machine is up, and not Ready if it is not;
//   - of a Pod: it is ready and has the resources that it asks for, or it has ended. One that is being deleted must go, unless its
//     machine is down, when nobody can say that its containers have stopped; static pods and those of DaemonSets stay on such a machine
//     as they are.
type Tracker struct {
	// Baseline is nil unless the cluster is imported. What was wrong there is accepted, as long as it does not get worse.
	Baseline   *baseline.Baseline
	Simulation *sim.Simulation
	Cluster    *cluster.Cluster

	// unconverged has the objects that are not as desired. The value is true for those of CronJobs.
	unconverged map[objectKey]bool
	// lastConverged is when an object that is not of a CronJob last became as desired.
	lastConverged sim.Time
	since         sim.Time
	changed       func()
	refreshing    bool
	watched       map[string]bool
	health        *health.Record
	// disturbed is when a step or a fault last acted.
	disturbed sim.Time
	// workloadChanged is when an object with a pod template was last written.
	workloadChanged sim.Time
	// renewed is when each Lease was written last.
	renewed    map[string]sim.Time
	collection collection
	// cronObjects has the objects that exist because of a CronJob.
	cronObjects map[types.UID]*cronObject
	// cronClaims has the keys of the claims that pods of CronJobs name. These claims stay, but their attachments come and go.
	cronClaims map[string]bool
	// removed has the removed objects of CronJobs, oldest first. A controller that is behind may still create dependents for them.
	removed []removedObject
	mounts  mounts
	// readiness judges custom objects.
	readiness judges.Readiness
	// refreshed is told of the objects that were judged again without a commit. It may be nil.
	refreshed func([]api.Object)
}

type objectKey struct {
	resource *api.Resource
	key      string
}

// NewTracker follows a cluster. changed is called when everything desired has come to hold, and when it has ceased to.
func NewTracker(s *sim.Simulation, c *cluster.Cluster, changed func()) *Tracker {
	t := &Tracker{Simulation: s, Cluster: c, unconverged: map[objectKey]bool{}, changed: changed, watched: map[string]bool{},
		health: health.Of(c), renewed: map[string]sim.Time{}, mounts: mounts{},
		cronObjects: map[types.UID]*cronObject{}, cronClaims: map[string]bool{}}
	t.WatchMachines()
	c.Containers().OnHandled(func(r *api.Resource) { t.refreshKinds(r) })
	return t
}

// WatchMachines begins to follow machines that are new.
func (t *Tracker) WatchMachines() {
	for _, m := range t.Cluster.ControlPlane() {
		t.watch(m)
	}
	for _, n := range t.Cluster.Nodes() {
		if n.Machine() != nil {
			t.watch(n.Machine())
		}
	}
}

func (t *Tracker) watch(m *host.Machine) {
	if !t.watched[m.Name()] {
		t.watched[m.Name()] = true
		cluster.PowerOf(t.Cluster, m.Name()).OnChange(t.refreshLater)
	}
}

// Since is the instant from which every desired state has held; or, with false, from which one has not.
func (t *Tracker) Since() (sim.Time, bool) { return t.since, len(t.unconverged) == 0 }

// Commit takes over a commit.
func (t *Tracker) Commit(c *cluster.Commit) {
	before := len(t.unconverged)
	for i := range c.Changes {
		change := &c.Changes[i]
		t.followCronJobs(change)
		k := objectKey{change.Resource, change.Key}
		if change.Resource.ReadyWhen != "" || change.Resource.Custom ||
			change.New != nil && change.New.GetDeletionTimestamp() != nil || t.isUnconverged(k) {
			t.note(k, change.New)
		}
		if change.Resource.HasPodTemplate() {
			t.workloadChanged = c.At
		}
		t.follow(change)
		t.collection.follow(change, c.At)
	}
	t.compare(before)
}

// LastConverged returns when an object that is not of a CronJob last reached its desired state.
func (t *Tracker) LastConverged() sim.Time { return t.lastConverged }

// LastProgress returns when a workload was last written, or a pod last got further in its life.
func (t *Tracker) LastProgress() sim.Time { return max(t.workloadChanged, t.health.Progress()) }

// follow notes new machines, the claims of new pods, and renewals of Leases.
func (t *Tracker) follow(change *cluster.Change) {
	switch new := change.New.(type) {
	case *corev1.Pod:
		if change.Old == nil {
			t.mounts.note(new)
		}
	case *coordinationv1.Lease:
		t.renewed[change.Key] = t.Simulation.Now()
	case *corev1.Node:
		if n := t.Cluster.Node(new.Name); n != nil && n.Machine() != nil {
			t.watch(n.Machine()) // An autoscaler may have launched it, and a provider may have created its Node before.
		}
	}
}

func (t *Tracker) isUnconverged(k objectKey) bool {
	_, is := t.unconverged[k]
	return is
}

// IsDesired reports whether an object was as desired when it was last judged.
func (t *Tracker) IsDesired(r *api.Resource, key string) bool {
	return !t.isUnconverged(objectKey{r, key})
}

// IsOfCronJob reports whether an object exists because of a CronJob.
func (t *Tracker) IsOfCronJob(uid types.UID) bool { return t.cronObjects[uid] != nil }

// OnRefresh calls f with the objects that were judged again without a commit.
func (t *Tracker) OnRefresh(f func([]api.Object)) { t.refreshed = f }

func (t *Tracker) note(k objectKey, o api.Object) {
	if o != nil && !t.Desired(o) {
		t.unconverged[k] = t.cronObjects[o.GetUID()] != nil
	} else if ofCronJob, was := t.unconverged[k]; was {
		if delete(t.unconverged, k); !ofCronJob {
			t.lastConverged = t.Simulation.Now()
		}
	}
}

func (t *Tracker) compare(before int) {
	now := len(t.unconverged)
	if (before == 0) != (now == 0) {
		t.since = t.Simulation.Now()
	}
	if (before == 0) != (now == 0) && t.changed != nil {
		t.changed()
	}
}

// Refresh looks at all nodes, pods and DaemonSets again, after power has come or gone.
func (t *Tracker) Refresh() { t.refreshKinds(api.Nodes, api.Pods, api.DaemonSets) }

// refreshKinds judges the objects of some kinds again.
func (t *Tracker) refreshKinds(kinds ...*api.Resource) {
	before := len(t.unconverged)
	var all []api.Object
	for _, r := range kinds {
		for _, o := range t.Cluster.Store().List(r, "", nil) {
			t.note(objectKey{r, api.KeyOf(o)}, o)
			all = append(all, o)
		}
	}
	if t.refreshed != nil {
		t.refreshed(all)
	}
	t.compare(before)
}

// refreshLater calls Refresh once what happens to a machine has happened.
func (t *Tracker) refreshLater() {
	if t.refreshing {
		return
	}
	t.refreshing = true
	t.Simulation.World().After(0, func() {
		t.refreshing = false
		t.Refresh()
	})
}

// IsUp reports whether a node's machine has power and runs.
func (t *Tracker) IsUp(node string) bool { return cluster.PowerOf(t.Cluster, node).Up() }

// Desired reports whether an object is as it should be; those of other kinds are.
func (t *Tracker) Desired(o api.Object) bool {
	if t.Cluster.Containers().IsHandled(o) && !t.IsSimulatedRollout(api.ResourceOf(o)) {
		return !t.CustomReason(o).Found()
	}
	return t.desired(o) || t.Baseline != nil && t.noWorse(o)
}

func (t *Tracker) desired(o api.Object) bool {
	switch o := o.(type) {
	case *corev1.Node:
		return api.IsNodeReady(o) == t.IsUp(o.Name)
	case *corev1.Pod:
		return t.IsPodDesired(o) || t.WorksOnSchedule(o)
	case *appsv1.DaemonSet:
		if o.DeletionTimestamp == nil && !api.DaemonSets.IsReady(o) && t.lacksOnlyDeadNodes(o) {
			return true
		}
	case *batchv1.Job:
		rests := health.IsPutAside(o) && o.Status.Active+api.Deref(o.Status.Terminating, 0) == 0 && health.JobFailure(o) == nil
		return o.DeletionTimestamp == nil && (api.Jobs.IsReady(o) || t.isScheduled(o) || rests)
	case *corev1.PersistentVolumeClaim:
		return o.DeletionTimestamp == nil && (api.PersistentVolumeClaims.IsReady(o) && !t.isExpanding(o) || t.waitsForConsumer(o))
	}
	return o.GetDeletionTimestamp() == nil && api.ResourceOf(o).IsReady(o) ||
		kinds.Inactive(o) != "" && !t.IsSimulatedRollout(api.ResourceOf(o))
}

// lacksOnlyDeadNodes reports whether a DaemonSet would be ready without its pods on machines that are down. Its controller does not notice
// the loss of a node whose pod was not ready.
func (t *Tracker) lacksOnlyDeadNodes(set *appsv1.DaemonSet) bool {
	w := t.health.Workload(refs.Of(set))
	if w == nil || set.Status.CurrentNumberScheduled < set.Status.DesiredNumberScheduled {
		return false
	}
	whole := api.Shallow(set)
	for _, p := range w.Replicas {
		if p.Serves {
			continue
		}
		if node := p.Pod.Spec.NodeName; node == "" || t.IsUp(node) {
			return false
		}
		whole.Status.NumberAvailable = min(whole.Status.NumberAvailable+1, set.Status.DesiredNumberScheduled)
	}
	return api.DaemonSets.IsReady(whole)
}

// waitsForConsumer reports whether a claim gets its volume with the first pod that uses it, and no pod does. One that names its volume is
// bound at once, or never.
func (t *Tracker) waitsForConsumer(claim *corev1.PersistentVolumeClaim) bool {
	if claim.Spec.VolumeName != "" {
		return false
	}
	store := t.Cluster.Store()
	o, ok := store.Get(api.StorageClasses, api.Deref(claim.Spec.StorageClassName, ""))
	if !ok || api.Deref(o.(*storagev1.StorageClass).VolumeBindingMode, "") != storagev1.VolumeBindingWaitForFirstConsumer {
		return false
	}
	return !t.isMounted(claim)
}

// Age is how long ago an object was created.
func (t *Tracker) Age(o api.Object) time.Duration {
	return t.Simulation.Start().Add(t.Simulation.Now().Duration()).Sub(o.GetCreationTimestamp().Time)
}

// IsPodDesired is Desired for a pod, without the exceptions for CronJobs and imported clusters.
func (t *Tracker) IsPodDesired(pod *corev1.Pod) bool {
	switch {
	case api.IsPodTerminal(pod):
		return pod.DeletionTimestamp == nil
	case pod.Spec.NodeName == "" || t.IsUp(pod.Spec.NodeName):
		return pod.DeletionTimestamp == nil && api.IsPodReady(pod) && UnfinishedResize(pod) == nil
	case pod.DeletionTimestamp != nil:
		return true
	}
	owner := api.ControllerOf(&pod.ObjectMeta)
	return owner != nil && (owner.Kind == "Node" || owner.Kind == "DaemonSet")
}

// ContainerReason explains a container that does not run.
func ContainerReason(c *corev1.ContainerStatus) string {
	switch {
	case c.State.Waiting != nil && c.State.Waiting.Reason != "" &&
		c.State.Waiting.Reason != "PodInitializing" && c.State.Waiting.Reason != "ContainerCreating":
		text := fmt.Sprintf("container %s waits: %s", c.Name, c.State.Waiting.Reason)
		if c.State.Waiting.Message != "" {
			text += ": " + c.State.Waiting.Message
		}
		return text
	case c.State.Terminated != nil && c.State.Terminated.ExitCode != 0:
		return fmt.Sprintf("container %s ended with exit code %d: %s", c.Name, c.State.Terminated.ExitCode, c.State.Terminated.Reason)
	}
	return ""
}

// TimeOf converts a time of the API, which is cut to seconds.
func (t *Tracker) TimeOf(at time.Time) sim.Time {
	return sim.Time(at.Sub(t.Simulation.Start())).Add(time.Second)
}
