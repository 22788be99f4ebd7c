package generated_test

import (
	"maps"
	"math"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// never is later than the end of every run.
const never = time.Duration(math.MaxInt64)

// lifetimeLabel marks the objects and pods to which a scenario of these tests gives a lifetime.
const lifetimeLabel = "short-lived"

// evictingTaint is the only taint of these scenarios that evicts pods from a ready node. No pod tolerates it.
const evictingTaint = "retired"

// snapshot is the cluster after a write, or after a machine has lost or regained power.
type snapshot struct {
	at      time.Duration
	objects map[types.UID]metav1.Object
	down    map[string]bool
	// stopped has the pods whose machine has lost power, until their status changes after it has booted.
	stopped map[types.UID]bool
	// succeeded has the Job of each pod that has done its work, even if it is gone. Of a pod that was being deleted, the Job decides that.
	succeeded map[types.UID]types.UID
	// written is the object that has changed. It is nil for a change of power.
	written metav1.Object
}

// history is all that the second calculation knows of a run. After finish, its times count from the first step.
type history struct {
	simulation *sim.Simulation
	snapshots  []*snapshot
	// seen has the last version of each object, even if it is gone.
	seen map[types.UID]metav1.Object
	// finished has the pods that finished before their deletion began.
	finished map[types.UID]bool
	// firstWrite has the time of the first write of each step.
	firstWrite map[string]time.Duration
	steps      []reports.Step
	// arrivals has the steps with a workload. Their first change is their first write, and that of other steps is their beginning.
	arrivals map[string]bool
	end      time.Duration
}

func follow(c *cluster.Cluster) *history {
	first := &snapshot{
		objects: map[types.UID]metav1.Object{}, down: map[string]bool{}, stopped: map[types.UID]bool{},
		succeeded: map[types.UID]types.UID{},
	}
	h := &history{simulation: c.Simulation(), snapshots: []*snapshot{first}, seen: map[types.UID]metav1.Object{}}
	h.finished, h.firstWrite = map[types.UID]bool{}, map[string]time.Duration{}
	c.Store().OnCommit(h.write)
	for _, machine := range host.FleetOf(c.Simulation()).All() {
		machine.Observe(h)
	}
	return h
}

func (h *history) next(at sim.Time) *snapshot {
	last := h.snapshots[len(h.snapshots)-1]
	s := &snapshot{
		at: at.Duration(), objects: maps.Clone(last.objects), down: maps.Clone(last.down), stopped: maps.Clone(last.stopped),
		succeeded: maps.Clone(last.succeeded),
	}
	h.snapshots = append(h.snapshots, s)
	return s
}

func (h *history) write(commit cluster.Commit) {
	if commit.IsByAdministrator() && h.firstWrite[commit.Author.User.Step] == 0 {
		h.firstWrite[commit.Author.User.Step] = commit.At.Duration()
	}
	for _, change := range commit.Changes {
		var o metav1.Object = change.New
		if change.New == nil {
			o = change.Old
		}
		isBooting := o.GetAnnotations()[corev1.MirrorPodAnnotationKey] != "" && h.seen[o.GetUID()] == nil && !isReady(o)
		if kindOf(o) == "" || isBooting {
			continue
		}
		s := h.next(commit.At)
		old := s.objects[o.GetUID()]
		s.objects[o.GetUID()], h.seen[o.GetUID()], s.written = o, o, o
		if hasFinished(o) && o.GetDeletionTimestamp() == nil {
			h.finished[o.GetUID()] = true
			if o.(*corev1.Pod).Status.Phase == corev1.PodSucceeded {
				s.succeeded[o.GetUID()] = h.workloadOf(o).GetUID()
			}
		}
		if job, ok := o.(*batchv1.Job); ok && job.Status.UncountedTerminatedPods != nil {
			for _, uid := range job.Status.UncountedTerminatedPods.Succeeded {
				s.succeeded[uid] = job.UID
			}
		}
		if pod, ok := o.(*corev1.Pod); ok && !s.down[pod.Spec.NodeName] && (!isReady(old) || restarts(old) != restarts(pod)) {
			delete(s.stopped, pod.UID)
		}
		if change.New == nil {
			delete(s.objects, o.GetUID())
		}
	}
}

func (h *history) MachineDown(m *host.Machine) {
	s := h.next(h.simulation.Now())
	s.down[m.Name()] = true
	for uid, o := range s.objects {
		if pod, ok := o.(*corev1.Pod); ok && pod.Spec.NodeName == m.Name() {
			s.stopped[uid] = true
		}
	}
}

func (h *history) MachineUp(m *host.Machine)    { h.next(h.simulation.Now()).down[m.Name()] = false }
func (h *history) ProcessDown(*host.Process)    {}
func (h *history) ProcessPaused(*host.Process)  {}
func (h *history) ProcessResumed(*host.Process) {}

// finish takes the times of the boot, the steps and the repairs from a report, and no figure.
func (h *history) finish(s *scenarios.Scenario, r *reports.Report) {
	h.arrivals = map[string]bool{}
	for _, step := range s.Spec.Steps {
		_, h.arrivals[step.Name] = step.Do.(steps.Workload)
	}
	boot := duration(r.Boot.Seconds)
	for _, s := range h.snapshots {
		s.at -= boot
	}
	for step := range h.firstWrite {
		h.firstWrite[step] -= boot
	}
	h.end = h.simulation.Now().Duration() - boot
	for _, s := range r.Timeline[1:] {
		h.steps = append(h.steps, reports.Step{
			ID: s.ID, Started: s.Started, Ended: s.Ended, Waits: s.Waits, Tolerated: s.Tolerated,
			Fault: s.Fault, FaultEnded: s.FaultEnded, FaultLasts: s.FaultLasts,
		})
	}
}

func duration(seconds float64) time.Duration { return time.Duration(math.Round(seconds * 1e9)) }

func kindOf(o metav1.Object) string {
	switch o.(type) {
	case *corev1.Node:
		return "Node"
	case *corev1.Pod:
		return "Pod"
	case *appsv1.ReplicaSet:
		return "ReplicaSet"
	case *appsv1.Deployment:
		return "Deployment"
	case *appsv1.StatefulSet:
		return "StatefulSet"
	case *batchv1.Job:
		return "Job"
	}
	return ""
}

// isReady reports whether o is a node or a pod with the condition Ready.
func isReady(o metav1.Object) bool {
	switch o := o.(type) {
	case *corev1.Node:
		ready := func(c corev1.NodeCondition) bool { return c.Type == "Ready" && c.Status == "True" }
		return slices.ContainsFunc(o.Status.Conditions, ready)
	case *corev1.Pod:
		return slices.ContainsFunc(o.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == "Ready" && c.Status == "True" })
	}
	return false
}

func hasFinished(o metav1.Object) bool {
	pod, ok := o.(*corev1.Pod)
	return ok && (pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed)
}

func restarts(o metav1.Object) (n int32) {
	for _, c := range o.(*corev1.Pod).Status.ContainerStatuses {
		n += c.RestartCount
	}
	return n
}

// workloadOf returns the topmost controller of an object, or the object itself.
func (h *history) workloadOf(o metav1.Object) metav1.Object {
	for owner := metav1.GetControllerOf(o); owner != nil; owner = metav1.GetControllerOf(o) {
		o = h.seen[owner.UID]
	}
	return o
}

func (h *history) podsOf(s *snapshot, workload metav1.Object) (all []*corev1.Pod) {
	for _, o := range s.objects {
		if pod, ok := o.(*corev1.Pod); ok && h.workloadOf(pod).GetUID() == workload.GetUID() {
			all = append(all, pod)
		}
	}
	return all
}

// chooses reports whether an object is in the scope of a measure. In these tests, a workload has the same labels as its pods.
func (h *history) chooses(m *format.Measure, o metav1.Object) bool {
	if len(m.Labels) == 0 && m.Selector == "" {
		return true
	}
	selector, err := labels.Parse(m.Selector)
	w := h.workloadOf(o)
	has := labels.Set{"workload": w.GetName(), "namespace": w.GetNamespace(), "kind": kindOf(w)}
	return err == nil && kindOf(o) != "Node" && selector.Matches(labels.Set(o.GetLabels())) && labels.SelectorFromSet(m.Labels).Matches(has)
}

// window returns the times that from and until of a measure stand for.
func (h *history) window(m *format.Measure) (from, until time.Duration) {
	until = never
	for _, s := range h.steps {
		if s.ID == m.From.Step {
			from = duration(*s.Ended) + m.From.Pause.Duration()
		}
		if s.ID == m.Until.Step {
			until = duration(*s.Started) + m.Until.Pause.Duration()
		}
	}
	return from, until
}

// figure is a value in seconds. The zero value says that there is none.
type figure struct {
	Exists, AtLeast bool
	Seconds         float64
}

// figure computes the value of a measure.
func (h *history) figure(m *format.Measure) figure {
	switch m.Metric {
	case "create_to_schedule", "pod_startup":
		return percentile(h.waits(m), m.Percentile)
	case "pending_seconds_p50":
		return percentile(h.waits(m), 50)
	case "pending_seconds_p90":
		return percentile(h.waits(m), 90)
	case "pending_seconds_p99":
		return percentile(h.waits(m), 99)
	case "pending_seconds_mean":
		return mean(h.waits(m))
	case "unavailability_seconds":
		return h.unavailability(m)
	}
	panic("the second calculation lacks " + m.Metric)
}

// wait is the time that a pod took to be bound or to run. If it is unfinished, the pod never got there. If it goesOn, the pod still waits.
type wait struct {
	took               time.Duration
	unfinished, goesOn bool
}

func (h *history) waits(m *format.Measure) (all []wait) {
	from, until := h.window(m)
	for _, s := range h.steps {
		if s.ID == m.From.Step && m.From.Pause == 0 && from <= until {
			if from = duration(*s.Started); h.arrivals[s.ID] {
				from = h.firstWrite[s.ID]
			}
		}
	}
	for uid, o := range h.seen {
		if kindOf(o) != "Pod" || kindOf(h.workloadOf(o)) == "Node" || !h.chooses(m, o) {
			continue
		}
		first := slices.IndexFunc(h.snapshots, func(s *snapshot) bool { return s.objects[uid] != nil })
		created := h.snapshots[first].at
		hasNoLatency := m.Metric != "pod_startup" && h.snapshots[first].objects[uid].(*corev1.Pod).Spec.NodeName != ""
		if created < from || created >= until || hasNoLatency {
			continue
		}
		w := wait{h.end - created, true, true}
		for _, s := range h.snapshots[first:] {
			pod, _ := s.objects[uid].(*corev1.Pod)
			isDeleted := pod == nil || pod.DeletionTimestamp != nil
			isThere := !isDeleted && pod.Spec.NodeName != "" && (m.Metric != "pod_startup" || hasRun(pod))
			if isDeleted || isThere || hasFinished(pod) {
				w = wait{s.at - created, !isThere, false}
				break
			}
		}
		all = append(all, w)
	}
	return all
}

func hasRun(pod *corev1.Pod) bool {
	started := func(c corev1.ContainerStatus) bool {
		return c.State.Terminated != nil && !c.State.Terminated.StartedAt.IsZero()
	}
	return pod.Status.Phase == corev1.PodRunning || slices.ContainsFunc(pod.Status.ContainerStatuses, started)
}

// percentile is a lower bound if it would be higher had the waiting pods waited for ever.
func percentile(waits []wait, percent float64) figure {
	if len(waits) == 0 {
		return figure{}
	}
	var soFar, atWorst []time.Duration
	for _, w := range waits {
		soFar = append(soFar, w.took)
		if w.goesOn {
			w.took = never
		}
		atWorst = append(atWorst, w.took)
	}
	slices.Sort(soFar)
	slices.Sort(atWorst)
	rank := int(math.Ceil(percent * float64(len(waits)) / 100))
	return figure{true, atWorst[rank-1] > soFar[rank-1], soFar[rank-1].Seconds()}
}

func mean(waits []wait) (f figure) {
	for _, w := range waits {
		f = figure{true, f.AtLeast || w.goesOn, f.Seconds + w.took.Seconds()/float64(len(waits))}
	}
	return f
}

// missing returns for each snapshot how many replicas a workload misses. A replica that has never served is not missing.
func (h *history) missing(workload types.UID) []int {
	all := make([]int, len(h.snapshots))
	reached := 0
	for i, s := range h.snapshots {
		wanted, serving := 0, 0
		switch w := s.objects[workload].(type) {
		case *appsv1.Deployment:
			wanted = int(*w.Spec.Replicas)
		case *appsv1.StatefulSet:
			wanted = int(*w.Spec.Replicas)
		default:
			continue
		}
		for _, pod := range h.podsOf(s, h.seen[workload]) {
			if isReady(pod) && pod.DeletionTimestamp == nil && !s.stopped[pod.UID] {
				serving++
			}
		}
		reached = min(max(reached, serving), wanted)
		all[i] = max(reached-serving, 0)
	}
	return all
}

func (h *history) unavailability(m *format.Measure) (f figure) {
	from, until := h.window(m)
	for uid, o := range h.seen {
		if kind := kindOf(o); kind != "Deployment" && kind != "StatefulSet" || !h.chooses(m, o) {
			continue
		}
		f.Exists = from < until
		for i, n := range h.missing(uid) {
			next := h.end
			if i+1 < len(h.snapshots) {
				next = h.snapshots[i+1].at
			} else if n > 0 && until > h.end {
				f.AtLeast = true
			}
			f.Seconds += float64(n) * max(min(next, until)-max(h.snapshots[i].at, from), 0).Seconds()
		}
	}
	return f
}
