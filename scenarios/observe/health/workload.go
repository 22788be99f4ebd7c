package health

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

// Workload is the health of the pods that have one owner. Readers must not change it.
type Workload struct {
	Owner
	// Replicas are its pods that exist and have not ended.
	Replicas []*Replica
	// Serving counts those that serve. Desired is 0 for kinds that keep no number of replicas.
	Serving, Desired int
	// Series are its deaths without an injected cause.
	Series []*Series
	// Jobs is nil unless it is a CronJob.
	Jobs *Jobs

	// Resource and outage are nil for kinds that keep no number of replicas.
	Resource *api.Resource
	outage   *outage
	// periods are the history of its pods' labels. They stay after the workload is deleted.
	periods []labelPeriod
}

// Replica is a pod of a workload.
type Replica struct {
	Pod      *corev1.Pod
	Workload *Workload
	// Serves is true if the pod is ready, is not being deleted, and its machine and containers really run.
	Serves bool
	// Gone is true once the pod has ended or was removed.
	Gone bool
	// Died has the names of the containers that have died without an injected cause since the pod's spec last changed.
	Died []string

	// stopped has the names of the containers that should run and do not.
	stopped  []string
	machine  *machine
	created  sim.Time
	index    int // in Workload.Replicas
	wasReady bool
	// isPlaceholder is true if the pod was created with the image that the fault pod-failure uses.
	isPlaceholder bool
}

func (p *Replica) canServe() bool {
	if !p.isPlaceholder && slices.ContainsFunc(p.Pod.Status.ContainerStatuses, runsPause) {
		return false // A fault has replaced the program. Without a probe, the pod is ready nevertheless.
	}
	return !p.Gone && p.Pod.DeletionTimestamp == nil && len(p.stopped) == 0 && (p.machine == nil || p.machine.up) && api.IsPodReady(p.Pod)
}

func runsPause(s corev1.ContainerStatus) bool { return s.Image == runtime.PauseImage }

func wantsPause(c corev1.Container) bool { return c.Image == runtime.PauseImage }

// KubeletUID returns the UID by which a kubelet knows a pod.
func KubeletUID(pod *corev1.Pod) types.UID {
	return cmp.Or(types.UID(pod.Annotations[corev1.MirrorPodAnnotationKey]), pod.UID)
}

func (w *Workload) add(p *Replica) {
	p.Workload, p.index = w, len(w.Replicas)
	w.Replicas = append(w.Replicas, p)
}

func (w *Workload) remove(p *Replica) {
	last := len(w.Replicas) - 1
	w.Replicas[p.index], w.Replicas[last].index = w.Replicas[last], p.index
	w.Replicas = slices.Delete(w.Replicas, last, last+1)
}

// ReplicaTime is a number of replicas times microseconds. A time.Duration would overflow in large clusters.
type ReplicaTime int64

// Seconds returns replicas times seconds.
func (t ReplicaTime) Seconds() float64 { return float64(t) / 1e6 }

// outage adds up for how long replicas were lacking.
type outage struct {
	// expected is the most that have served at once, as far as they are still desired.
	expected       int
	since          sim.Time
	missing, short ReplicaTime
	down           downtime
}

// Outage returns the replicas that were lacking, times how long. missing leaves out replicas that start for the first time, and short
// includes them.
func (w *Workload) Outage(now sim.Time) (missing, short ReplicaTime) {
	o := w.outage
	if o == nil {
		return 0, 0
	}
	passed := ReplicaTime(now.Sub(o.since) / time.Microsecond)
	return o.missing + ReplicaTime(w.Missing())*passed, o.short + ReplicaTime(max(w.Desired-w.Serving, 0))*passed
}

// Missing returns the number of replicas that have served, are still asked for, and cannot serve now.
func (w *Workload) Missing() int {
	if w.outage == nil {
		return 0
	}
	return max(w.outage.expected-w.Serving, 0)
}

func (w *Workload) setCounts(now sim.Time, serving, desired int) {
	if o := w.outage; o != nil {
		o.missing, o.short = w.Outage(now)
		o.since, o.expected = now, min(desired, max(o.expected, serving))
	}
	w.Serving, w.Desired = serving, desired
}
