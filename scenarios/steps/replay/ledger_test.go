package replay

import (
	"math"
	"slices"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/sim"
)

// jobHistory feeds a ledger with Jobs that have one pod each.
type jobHistory struct {
	ledger *Ledger
	stored map[string]api.Object
}

func (h *jobHistory) write(minute int, r *api.Resource, key string, o api.Object) {
	c := cluster.Commit{At: sim.Time(0).Add(time.Duration(minute) * time.Minute)}
	c.Changes = slices.Grow(c.Changes, 1)[:1]
	c.Changes[0].Resource, c.Changes[0].Key, c.Changes[0].Old, c.Changes[0].New = r, key, h.stored[r.Kind+key], o
	h.stored[r.Kind+key] = o
	h.ledger.Commit(c)
}

func (h *jobHistory) outcome() *jobs.Outcome { return h.ledger.Outcome(sim.Time(h.ledger.now)) }

func gpuList(n int64) corev1.ResourceList {
	return corev1.ResourceList{"nvidia.com/gpu": *resource.NewQuantity(n, resource.DecimalSI)}
}

func (h *jobHistory) job(name string) *batchv1.Job {
	return h.stored["Job"+name].(*batchv1.Job).DeepCopy()
}

func (h *jobHistory) create(minute int, name, queue string, gpus int64) {
	job := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{UID: types.UID(name), Labels: map[string]string{queueLabel: queue}}}
	job.Spec.Suspend = new(true)
	job.Spec.Template.Spec.Containers = []corev1.Container{{Resources: corev1.ResourceRequirements{Limits: gpuList(gpus)}}}
	h.write(minute, api.Jobs, name, job)
}

func (h *jobHistory) start(minute int, name string) {
	job := h.job(name)
	job.Spec.Suspend = nil
	h.write(minute, api.Jobs, name, job)
	pod := &corev1.Pod{Spec: job.Spec.Template.Spec}
	pod.UID, pod.Spec.NodeName = "pod-"+job.UID, "node"
	pod.OwnerReferences = []metav1.OwnerReference{{UID: job.UID, Controller: new(true)}}
	h.write(minute, api.Pods, name, pod)
}

// stop ends a Job's pod, which exits with 0 even if it is preempted.
func (h *jobHistory) stop(minute int, name string, preempted bool) {
	job, pod := h.job(name), h.stored["Pod"+name].(*corev1.Pod).DeepCopy()
	pod.Status.Phase = corev1.PodSucceeded
	if preempted {
		job.Spec.Suspend, pod.DeletionTimestamp = new(true), &metav1.Time{}
	} else {
		job.Status.Conditions = []batchv1.JobCondition{{Type: batchv1.JobComplete, Status: corev1.ConditionTrue}}
	}
	h.write(minute, api.Pods, name, pod)
	h.write(minute, api.Jobs, name, job)
}

func TestTheLedgerOfJobsAgreesWithAComputationOnPaper(t *testing.T) {
	h := &jobHistory{ledger: NewLedger(), stored: map[string]api.Object{}}
	rates := map[string]string{"fauxkube.dev/cost-per-hour": "6", "fauxkube.dev/idle-watts": "600", "fauxkube.dev/busy-watts": "1200"}
	h.write(0, api.Nodes, "node", &corev1.Node{ObjectMeta: metav1.ObjectMeta{Labels: rates}, Status: corev1.NodeStatus{Allocatable: gpuList(4)}})
	h.create(10, "large", "a", 4)
	h.start(10, "large")
	h.create(20, "small", "b", 2)
	h.stop(40, "large", true)
	h.start(40, "small")
	h.stop(50, "small", false)
	h.start(50, "large")
	if got := h.outcome().Records; got[0].State != jobs.Unfinished || got[1].State != jobs.Finished {
		t.Errorf("incomplete: %v", got)
	}
	h.stop(110, "large", false)
	h.write(200, api.Jobs, "large", nil)
	want := map[string]float64{
		"waiting_seconds_mean": 15 * 60, "waiting_seconds_p90": 20 * 60, "waiting_seconds_max": 20 * 60, "worst_queue_waiting_seconds": 20 * 60,
		// While b waited for 20 minutes, 2 of the 4 busy GPUs were its share. While it ran for 10, its share was 1 of 2.
		"fairness": 100 * 10.0 / (2*20 + 10),
		"gpu_use":  100 * (4*60 + 2*10) / (4 * 100.0), "lost_gpu_hours": 2, "preempted_jobs": 1, "makespan_seconds": 100 * 60, "jobs": 2,
		"completion_seconds_mean": 65 * 60, "completion_seconds_p90": 100 * 60, "bounded_slowdown_mean": (100.0/60 + 3) / 2,
		"cost_dollars": 10, "energy_kilowatt_hours": (0.6*100 + 0.6*95) / 60, "lost_cpu_hours": 0, "jobs_unfinished": 0, "jobs_never_fit": 0,
		"restarts": 0,
	}
	got := jobs.Measure(h.outcome())
	for _, m := range got {
		if math.Abs(m.Value-want[m.Metric]) > 1e-9 {
			t.Errorf("%s is %v, want %v", m.Metric, m.Value, want[m.Metric])
		}
	}
	if len(got) != len(want) {
		t.Errorf("measured %v", got)
	}
}
