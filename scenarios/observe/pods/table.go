// Package pods has the table of a run's pods: when each was created, bound, running, ready and gone. Every latency of pods, in every
// command, is a query on this table.
//
// The times are those of the store's commits. The milliseconds until a watch sees a change are not counted.
package pods

import (
	"math"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/scheduler/jobinfo"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// Never is the time of what has not happened.
const Never = sim.Time(math.MaxInt64)

// Pod is a row of the table. Readers must not change it.
type Pod struct {
	Namespace, Name, Node string
	// Workload and Labels are those at the pod's creation. A pod without a controller is its own workload.
	Workload reports.Ref
	Labels   map[string]string
	// Step is the ID of the step that has led to the pod. It is empty for a pod of the boot.
	Step string
	// Running is the first status that shows started containers. Ended is when the pod finished or its deletion began, and Gone is when
	// it was removed from the API.
	Created, Bound, Running, Ready, Ended, Gone sim.Time
	// Scheduled is false for a pod that was created with its node.
	Scheduled bool
	// OfReplayedJob is true for a member of a job in a table of jobs.
	OfReplayedJob bool

	// attempted is when the pod last left the scheduler's queue.
	attempted sim.Time
	// pulling is the beginning of the pull that is under way, and pulled is the end of the last one.
	pulling, pulled sim.Time
	// initializing is the start of the init container that runs.
	initializing       sim.Time
	pullTime, initTime time.Duration
	// existed is true if the pod was running when it appeared, as after an import or a restore. Its start is unknown.
	existed, stateless bool
	// bindingPath and runningPath are the critical paths at Bound and Running. They are unknown unless the run records paths.
	bindingPath, runningPath sim.Path
}

// Ref returns the reference to the pod.
func (p *Pod) Ref() reports.Ref {
	return reports.Ref{Kind: api.Pods.Kind, Namespace: p.Namespace, Name: p.Name}
}

// Source tells a table what the commits do not.
type Source struct {
	// Start is the time of day at the virtual time 0.
	Start time.Time
	// Path returns the critical path of the present commit.
	Path func() sim.Path
	// OwnerOf returns the workload of a pod or of its controller.
	OwnerOf func(api.Object) reports.Ref
}

// Table has a row for each pod that a cluster has had, except for the mirrors of static pods.
type Table struct {
	source Source
	// all is in the order of creation, and existing has the rows of the pods that are not gone.
	all      []*Pod
	existing map[types.UID]*Pod
	// workloads has the workload of each object with a pod template, even if it is gone.
	workloads map[types.UID]reports.Ref
	steps     steps
	// origin is when the figures begin.
	origin sim.Time
}

// New returns an empty table. It must see every commit.
func New(s Source) *Table {
	return &Table{
		source: s, existing: map[types.UID]*Pod{}, workloads: map[types.UID]reports.Ref{},
		steps: steps{writers: map[reports.Ref]string{}}, origin: Never,
	}
}

// WorkloadOf returns the workload of a pod or of its controller. What a deleted workload leaves behind still belongs to it.
func (t *Table) WorkloadOf(o api.Object) reports.Ref {
	if controller := api.ControllerOf(api.Meta(o)); controller != nil {
		if workload, known := t.workloads[controller.UID]; known {
			return workload
		}
	}
	return t.source.OwnerOf(o)
}

// Begin makes the figures count from a time. They leave out the pods that had a node or had ended by then.
func (t *Table) Begin(origin sim.Time) { t.origin = origin }

// All returns the rows in the order of the pods' creation.
func (t *Table) All() []*Pod { return t.all }

// SchedulingAttempt records that a pod has left the scheduler's queue.
func (t *Table) SchedulingAttempt(pod types.UID, now sim.Time) {
	if p := t.existing[pod]; p != nil && p.Bound == Never {
		p.attempted = now
	}
}

// Commit records the changes of a commit.
func (t *Table) Commit(c *cluster.Commit) {
	for i := range c.Changes {
		switch change := &c.Changes[i]; {
		case change.Resource == api.Pods:
			t.podChanged(change, c)
		case change.Resource.HasPodTemplate():
			if change.New != nil {
				t.workloads[change.New.GetUID()] = t.WorkloadOf(change.New)
			}
			t.steps.workloadChanged(change, c, t.WorkloadOf)
		default:
			if e, ok := change.New.(*corev1.Event); ok {
				t.recordPull(e, c.At)
			}
		}
	}
}

func (t *Table) podChanged(change *cluster.Change, c *cluster.Commit) {
	pod, _ := change.New.(*corev1.Pod)
	if old := change.Old; old != nil && (pod == nil || pod.UID != old.GetUID()) {
		if p := t.existing[old.GetUID()]; p != nil {
			p.Ended, p.Gone = min(p.Ended, c.At), c.At
			delete(t.existing, old.GetUID())
		}
	}
	if pod == nil {
		return
	}
	p := t.existing[pod.UID]
	if p == nil {
		if pod.Annotations[corev1.MirrorPodAnnotationKey] != "" {
			return
		}
		p = t.add(pod, c)
	}
	t.update(p, pod, c.At)
}

func (t *Table) add(pod *corev1.Pod, c *cluster.Commit) *Pod {
	p := &Pod{
		Namespace: pod.Namespace, Name: pod.Name, Workload: t.WorkloadOf(pod), Labels: pod.Labels,
		Created: c.At, Bound: Never, Running: Never, Ready: Never, Ended: Never, Gone: Never,
		Scheduled: pod.Spec.NodeName == "", OfReplayedJob: pod.Annotations[jobinfo.AnnotationJob] != "",
		attempted: c.At, pulling: Never, initializing: Never, existed: hasRun(pod), stateless: isStateless(pod),
	}
	p.Step = t.steps.causeOf(p.Workload, c)
	t.all, t.existing[pod.UID] = append(t.all, p), p
	return p
}

func (t *Table) update(p *Pod, pod *corev1.Pod, now sim.Time) {
	if p.Bound == Never && pod.Spec.NodeName != "" {
		p.Bound, p.Node, p.bindingPath = now, pod.Spec.NodeName, t.source.Path()
	}
	if p.Running == Never && p.Bound != Never {
		t.recordInit(p, pod)
		if hasRun(pod) {
			p.Running, p.runningPath = now, t.source.Path()
		}
	}
	if p.Ready == Never && p.Running != Never && api.IsPodReady(pod) {
		p.Ready = now
	}
	if p.Ended == Never && (pod.DeletionTimestamp != nil || api.IsPodTerminal(pod)) {
		p.Ended = now
	}
}

// hasRun reports whether a pod's containers have started. A short-lived pod can end before any status shows it as running.
func hasRun(pod *corev1.Pod) bool {
	if pod.Status.Phase != corev1.PodFailed {
		return pod.Status.Phase == corev1.PodRunning || pod.Status.Phase == corev1.PodSucceeded
	}
	for i := range pod.Status.ContainerStatuses {
		if startOf(&pod.Status.ContainerStatuses[i]).IsZero() {
			return false
		}
	}
	return len(pod.Status.ContainerStatuses) > 0
}

// startOf returns when a container started, or the zero time if it has not.
func startOf(c *corev1.ContainerStatus) time.Time {
	switch {
	case c.State.Running != nil:
		return c.State.Running.StartedAt.Time
	case c.State.Terminated != nil:
		return c.State.Terminated.StartedAt.Time
	}
	return time.Time{}
}

// recordInit notes how long the init containers have run, in whole seconds. Sidecars do not count.
func (t *Table) recordInit(p *Pod, pod *corev1.Pod) {
	p.initTime, p.initializing = 0, Never
	for i := range pod.Status.InitContainerStatuses {
		switch state := &pod.Status.InitContainerStatuses[i].State; {
		case state.Terminated != nil && !state.Terminated.StartedAt.IsZero():
			p.initTime += state.Terminated.FinishedAt.Sub(state.Terminated.StartedAt.Time)
		case state.Running != nil && i < len(pod.Spec.InitContainers) && pod.Spec.InitContainers[i].RestartPolicy == nil:
			p.initializing = sim.Time(state.Running.StartedAt.Sub(t.source.Start))
		}
	}
}

// recordPull follows a pod's image pulls, which are sequential.
func (t *Table) recordPull(e *corev1.Event, now sim.Time) {
	if e.Reason != "Pulling" && e.Reason != "Pulled" && e.Reason != "Failed" {
		return
	}
	p := t.existing[e.InvolvedObject.UID]
	switch {
	case p == nil || p.Running != Never || p.Ended != Never:
	case e.Reason == "Pulling":
		p.pulling = now
	case e.Reason == "Pulled" && strings.HasPrefix(e.Message, "Successfully pulled"):
		if p.pulling == Never { // The kubelet has dropped that Event.
			p.pulling = min(max(p.pulled, p.Bound), now)
		}
		p.pulled, p.pulling, p.pullTime = now, Never, p.pullTime+now.Sub(p.pulling)
	default:
		p.pulling = Never
	}
}

// isStateless reports whether a pod mounts nothing but Secrets, ConfigMaps, the downward API and emptyDirs.
func isStateless(pod *corev1.Pod) bool {
	for i := range pod.Spec.Volumes {
		v := &pod.Spec.Volumes[i]
		if v.Secret == nil && v.ConfigMap == nil && v.DownwardAPI == nil && v.EmptyDir == nil && v.Projected == nil {
			return false
		}
	}
	return true
}
