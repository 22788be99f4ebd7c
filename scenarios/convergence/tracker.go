package convergence

import (
	"slices"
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
	"github.com/fauxkube/fauxkube/scenarios/internal/judges"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
	"github.com/fauxkube/fauxkube/scenarios/internal/twin/baseline"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Tracker knows since when every desired state holds. Desired is:
//
//   - of a workload, a claim, a quota and whatever else has a state: it is ready, as package kinds has it, unless nobody acts
//     on its kind; a claim also has the size that it asks for;
//   - of a custom object that a real controller handles: see custom.go;
//   - of a Node: it is Ready if its machine is up, and not Ready if it is not;
//   - of a Pod: it is ready and has the resources that it asks for, or it has ended. One that is being deleted must go, unless its machine is down, when nobody can
//     say that its containers have stopped; static pods and those of DaemonSets stay on such a machine as they are.
type Tracker struct {
	// FindsOrphans says that the run reports Orphans, and must therefore wait for the garbage collector.
	FindsOrphans bool
	// Watches reports whether an expectation without a verdict reads a kind, or with nil whether there is such an expectation.
	Watches func(*api.Resource) bool
	// asked is the last outlook of the cluster. usageChanged is when a container last reached the end of its described usage.
	asked        *timers
	usageChanged sim.Time
	sightings    map[string]sighting

	simulation *sim.Simulation
	cluster    *cluster.Cluster
	// unsettled has the objects that are not as desired. The value is true for those of turnover.
	unsettled map[objectKey]bool
	// lastSettled is when an object that is not of turnover last became as desired.
	lastSettled sim.Time
	since       sim.Time
	changed     func()
	refreshing  bool
	watched     map[string]bool
	health      *health.Record
	// disturbed is when a step or a fault last acted.
	disturbed sim.Time
	// workloadChanged is when an object with a pod template was last written.
	workloadChanged sim.Time
	// tainted is when the taints of nodes changed last.
	tainted map[string]sim.Time
	// renewed is when each Lease was written last.
	renewed    map[string]sim.Time
	vanished   vanished
	collection collection
	// turnover has the objects that exist because of a CronJob.
	turnover map[types.UID]*shortLived
	// cronClaims has the keys of the claims that pods of CronJobs name. These claims stay, but their attachments are of turnover.
	cronClaims map[string]bool
	// departed has the removed objects of turnover, oldest first. A controller that is behind may still create dependents for them.
	departed []departure
	mounts   mounts
	// baseline is nil unless the cluster is imported.
	baseline *baseline.Baseline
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
	t := &Tracker{simulation: s, cluster: c, unsettled: map[objectKey]bool{}, changed: changed, watched: map[string]bool{},
		tainted: map[string]sim.Time{}, health: health.Of(c), renewed: map[string]sim.Time{},
		turnover: map[types.UID]*shortLived{}, cronClaims: map[string]bool{}}
	t.vanished = vanished{latest: map[objectKey]*removal{}, failedPods: map[types.UID]bool{}}
	t.mounts = mounts{}
	t.sightings = map[string]sighting{}
	t.FindsOrphans = s.Mode() == sim.Hunt
	t.WatchMachines()
	c.Containers().OnHandled(func(r *api.Resource) { t.refreshKinds(r) })
	return t
}

// WatchMachines begins to follow machines that are new.
func (t *Tracker) WatchMachines() {
	for _, m := range t.cluster.ControlPlane() {
		t.watch(m)
	}
	for _, n := range t.cluster.Nodes() {
		if n.Machine() != nil {
			t.watch(n.Machine())
		}
	}
}

func (t *Tracker) watch(m *host.Machine) {
	if !t.watched[m.Name()] {
		t.watched[m.Name()] = true
		cluster.PowerOf(t.cluster, m.Name()).OnChange(t.refreshLater)
	}
}

// Since is the instant from which every desired state has held; or, with false, from which one has not.
func (t *Tracker) Since() (sim.Time, bool) { return t.since, len(t.unsettled) == 0 }

// Commit takes over a commit.
func (t *Tracker) Commit(c *cluster.Commit) {
	before := len(t.unsettled)
	for i := range c.Changes {
		change := &c.Changes[i]
		t.followTurnover(change)
		k := objectKey{change.Resource, change.Key}
		if change.Resource.ReadyWhen != "" || change.Resource.Custom || change.New != nil && change.New.GetDeletionTimestamp() != nil || t.isUnsettled(k) {
			t.note(k, change.New)
		}
		if change.Resource.HasPodTemplate() {
			t.workloadChanged = c.At
		}
		t.follow(change)
		t.collection.follow(change, c.At)
		t.vanished.follow(change, c.Author)
	}
	t.compare(before)
}

// Progress returns when a pod last got further in its life.
func (t *Tracker) Progress() sim.Time { return t.health.Progress() }

// follow notes new taints, the claims of new pods, and renewals of Leases.
func (t *Tracker) follow(change *cluster.Change) {
	switch new := change.New.(type) {
	case *corev1.Pod:
		if change.Old == nil {
			t.mounts.note(new)
		}
	case *coordinationv1.Lease:
		t.renewed[change.Key] = t.simulation.Now()
	case *corev1.Node:
		if n := t.cluster.Node(new.Name); n != nil && n.Machine() != nil {
			t.watch(n.Machine()) // An autoscaler may have launched it, and a provider may have created its Node before.
		}
		if old, _ := change.Old.(*corev1.Node); old == nil || !slices.Equal(old.Spec.Taints, new.Spec.Taints) {
			t.tainted[new.Name] = t.simulation.Now()
		}
	}
}

func (t *Tracker) isUnsettled(k objectKey) bool {
	_, is := t.unsettled[k]
	return is
}

// IsDesired reports whether an object was as desired when it was last judged.
func (t *Tracker) IsDesired(r *api.Resource, key string) bool {
	return !t.isUnsettled(objectKey{r, key})
}

// IsOfCronJob reports whether an object exists because of a CronJob.
func (t *Tracker) IsOfCronJob(uid types.UID) bool { return t.turnover[uid] != nil }

// OnRefresh calls f with the objects that were judged again without a commit.
func (t *Tracker) OnRefresh(f func([]api.Object)) { t.refreshed = f }

func (t *Tracker) note(k objectKey, o api.Object) {
	if o != nil && !t.Desired(o) {
		t.unsettled[k] = t.turnover[o.GetUID()] != nil
	} else if ofTurnover, was := t.unsettled[k]; was {
		if delete(t.unsettled, k); !ofTurnover {
			t.lastSettled = t.simulation.Now()
		}
	}
}

func (t *Tracker) compare(before int) {
	now := len(t.unsettled)
	if (before == 0) != (now == 0) {
		t.since = t.simulation.Now()
	}
	if (before == 0) != (now == 0) && t.changed != nil {
		t.changed()
	}
}

// Refresh looks at all nodes, pods and DaemonSets again, after power has come or gone.
func (t *Tracker) Refresh() { t.refreshKinds(api.Nodes, api.Pods, api.DaemonSets) }

// refreshKinds judges the objects of some kinds again.
func (t *Tracker) refreshKinds(kinds ...*api.Resource) {
	before := len(t.unsettled)
	var all []api.Object
	for _, r := range kinds {
		for _, o := range t.cluster.Store().List(r, "", nil) {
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
	t.simulation.World().After(0, func() {
		t.refreshing = false
		t.Refresh()
	})
}

// up reports whether a node's machine has power and runs.
func (t *Tracker) up(node string) bool { return cluster.PowerOf(t.cluster, node).Up() }

// Desired reports whether an object is as it should be; those of other kinds are.
func (t *Tracker) Desired(o api.Object) bool {
	if t.cluster.Containers().IsHandled(o) && !t.isSimulatedRollout(api.ResourceOf(o)) {
		return !t.customReason(o).Found()
	}
	return t.desired(o) || t.baseline != nil && t.noWorse(o)
}

func (t *Tracker) desired(o api.Object) bool {
	switch o := o.(type) {
	case *corev1.Node:
		return api.IsNodeReady(o) == t.up(o.Name)
	case *corev1.Pod:
		return t.podDesired(o) || t.worksOnSchedule(o)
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
	return o.GetDeletionTimestamp() == nil && api.ResourceOf(o).IsReady(o) || kinds.Inactive(o) != "" && !t.isSimulatedRollout(api.ResourceOf(o))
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
		if node := p.Pod.Spec.NodeName; node == "" || t.up(node) {
			return false
		}
		whole.Status.NumberAvailable = min(whole.Status.NumberAvailable+1, set.Status.DesiredNumberScheduled)
	}
	return api.DaemonSets.IsReady(whole)
}

// hasCompletedBefore reports whether a Job is of a CronJob whose template has led to a completed Job since the last disturbance.
// Its retries are then no finding.
func (t *Tracker) hasCompletedBefore(job *batchv1.Job) bool {
	w := t.health.Workload(health.OwnerOf(t.cluster.Store(), job).Ref)
	return w != nil && w.Jobs != nil && w.Jobs.Completed > 0 && w.Jobs.CompletedSince >= t.disturbed
}

// waitsForConsumer reports whether a claim gets its volume with the first pod that uses it, and no pod does. One that names its volume is
// bound at once, or never.
func (t *Tracker) waitsForConsumer(claim *corev1.PersistentVolumeClaim) bool {
	if claim.Spec.VolumeName != "" {
		return false
	}
	store := t.cluster.Store()
	o, ok := store.Get(api.StorageClasses, api.Deref(claim.Spec.StorageClassName, ""))
	if !ok || api.Deref(o.(*storagev1.StorageClass).VolumeBindingMode, "") != storagev1.VolumeBindingWaitForFirstConsumer {
		return false
	}
	return !t.isMounted(claim)
}

// startTime is how long a pod may take to start before that is a finding where others come and go.
const startTime = time.Minute

// worksOnSchedule reports whether a pod does the work of a CronJob. Such pods come and go for ever, so that there is no
// moment to wait for at which all are done. A pod with a container that has failed does no work.
func (t *Tracker) worksOnSchedule(pod *corev1.Pod) bool {
	if ref := api.ControllerOf(&pod.ObjectMeta); ref == nil || ref.Kind != api.Jobs.Kind {
		return false
	}
	job, ok := health.ControllerOf(t.cluster.Store(), pod).(*batchv1.Job)
	if !ok || !t.isScheduled(job) {
		return false
	}
	if pod.Status.Phase == corev1.PodRunning {
		failed := func(c corev1.ContainerStatus) bool { return containerReason(&c) != "" }
		// A sidecar is killed when the work is done, so one exit code says nothing.
		loops := func(c corev1.ContainerStatus) bool { return c.RestartCount > 1 && failed(c) }
		return (!slices.ContainsFunc(pod.Status.ContainerStatuses, failed) || t.hasCompletedBefore(job)) && !slices.ContainsFunc(pod.Status.InitContainerStatuses, loops)
	}
	return t.age(pod) < startTime
}

// isStarting reports whether a pod has had little time to become ready, and nothing has gone wrong with it.
func (t *Tracker) isStarting(pod *corev1.Pod) bool {
	scheduled := api.PodCondition(pod, corev1.PodScheduled)
	failing := func(c corev1.ContainerStatus) bool { return c.RestartCount > 0 || containerReason(&c) != "" }
	return t.age(pod) < startTime && pod.DeletionTimestamp == nil && pod.Status.Phase != corev1.PodFailed &&
		(scheduled == nil || scheduled.Status == corev1.ConditionTrue) &&
		!slices.ContainsFunc(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), failing)
}

// creationTime is how long a CronJob's Job may have no pod. It covers the election of another controller manager.
const creationTime = 30 * time.Second

// isScheduled reports whether a Job belongs to a CronJob and nothing has gone wrong with it yet.
func (t *Tracker) isScheduled(job *batchv1.Job) bool {
	owner := api.ControllerOf(&job.ObjectMeta)
	return owner != nil && owner.Kind == api.CronJobs.Kind && (job.Status.Failed == 0 || t.hasCompletedBefore(job)) && health.JobFailure(job) == nil &&
		(hasPods(job) || t.age(job) < creationTime)
}

// hasPods reports whether a Job has, or has had, a pod. One that is suspended needs none.
func hasPods(job *batchv1.Job) bool {
	s := &job.Status
	return s.Active+s.Succeeded+s.Failed+api.Deref(s.Terminating, 0) > 0 || api.Deref(job.Spec.Suspend, false)
}

// age is how long ago an object was created.
func (t *Tracker) age(o api.Object) time.Duration {
	return t.simulation.Start().Add(t.simulation.Now().Duration()).Sub(o.GetCreationTimestamp().Time)
}

func (t *Tracker) podDesired(pod *corev1.Pod) bool {
	switch {
	case api.IsPodTerminal(pod):
		return pod.DeletionTimestamp == nil
	case pod.Spec.NodeName == "" || t.up(pod.Spec.NodeName):
		return pod.DeletionTimestamp == nil && api.IsPodReady(pod) && unfinishedResize(pod) == nil
	case pod.DeletionTimestamp != nil:
		return true
	}
	owner := api.ControllerOf(&pod.ObjectMeta)
	return owner != nil && (owner.Kind == "Node" || owner.Kind == "DaemonSet")
}
