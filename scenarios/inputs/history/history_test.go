package history

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func meta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: "shop", Name: name, UID: types.UID(name)}
}

func web(generation int64, replicas int32, image string, available int32) *appsv1.Deployment {
	d := &appsv1.Deployment{ObjectMeta: meta("web")}
	d.Generation, d.Spec.Replicas, d.Spec.Template.Spec.Containers = generation, &replicas, []corev1.Container{{Image: image}}
	d.Status = appsv1.DeploymentStatus{ObservedGeneration: generation, Replicas: replicas, UpdatedReplicas: replicas}
	d.Status.AvailableReplicas = available
	return d
}

func podOfWeb(name, node string, conditions ...corev1.PodCondition) *corev1.Pod {
	p := &corev1.Pod{ObjectMeta: meta(name), Spec: corev1.PodSpec{NodeName: node, Containers: []corev1.Container{{Image: "web:1"}}}}
	p.Labels, p.Status.Conditions = map[string]string{"pod-template-hash": "5d"}, conditions
	p.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: "web-5d", Controller: new(true)}}
	return p
}

func nodeWith(name string, ready corev1.ConditionStatus, spec corev1.NodeSpec) *corev1.Node {
	n := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: spec}
	n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: ready}}
	return n
}

func wantChanges(t *testing.T, h *History, want ...string) {
	t.Helper()
	var got []string
	for _, c := range h.Changes {
		got = append(got, fmt.Sprint(c.At, " ", c.Verb, " ", c.Object.GetName(), c.Fields))
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnlyWhatOthersThanKubernetesDoIsAChange(t *testing.T) {
	job := &batchv1.Job{ObjectMeta: meta("job"), Spec: batchv1.JobSpec{TTLSecondsAfterFinished: new(int32(1))}}
	finished := job.DeepCopy()
	finished.Status.Conditions = []batchv1.JobCondition{{Type: batchv1.JobComplete, Status: corev1.ConditionTrue}}
	r := NewRecorder(Watch, []api.Object{web(1, 2, "hashed", 2)})
	r.See(1, web(1, 2, "web:1", 1))
	r.See(2, web(2, 3, "web:1", 1))
	r.See(3, podOfWeb("a", ""))
	r.See(4, web(3, 3, "web:2", 0))
	r.See(5, job)
	r.SeeRemoval(6, finished)
	r.See(9, web(3, 3, "web:2", 3))
	r.SeeRemoval(8, web(3, 3, "web:2", 3))
	h := r.Finish(10)
	wantChanges(t, h, "2 update web[spec.replicas]", "4 update web[spec.template]", "5 create job[]", "9 delete web[]")
	if want := (Rollout{Workload: RefOf(web(0, 0, "", 0)), At: 4, Converged: 9}); len(h.Rollouts) != 1 || *h.Rollouts[0] != want {
		t.Errorf("got the roll-outs %+v", h.Rollouts)
	}
	text, err := json.Marshal(h)
	var read History
	if err != nil || json.Unmarshal(text, &read) != nil {
		t.Fatal(err)
	}
	if again, _ := json.Marshal(&read); string(again) != string(text) {
		t.Errorf("wrote %s, and read %s", text, again)
	}
	if field, err := read.Check(); err != nil {
		t.Error(field, err)
	}
}

func TestAJobStartedByHandIsAChangeAndAReleasedPodIsNot(t *testing.T) {
	scheduled := &batchv1.Job{ObjectMeta: meta("scheduled")}
	scheduled.OwnerReferences = []metav1.OwnerReference{{APIVersion: "batch/v1", Kind: "CronJob", Name: "report", Controller: new(true)}}
	manual, released := scheduled.DeepCopy(), podOfWeb("a", "n")
	manual.Name, manual.UID, manual.Annotations = "manual", "manual", map[string]string{"cronjob.kubernetes.io/instantiate": "manual"}
	released.OwnerReferences = nil
	r := NewRecorder(Watch, []api.Object{podOfWeb("a", "n")})
	r.See(1, scheduled)
	r.See(2, manual)
	r.See(3, released)
	h := r.Finish(4)
	wantChanges(t, h, "2 create manual[]")
	if want := []Omission{{What: "releases of pods from their workloads", Count: 1}}; !slices.Equal(h.Omissions, want) {
		t.Errorf("got the omissions %v", h.Omissions)
	}
}

func TestNodesComeWhenTheyAreReadyAndAreDrainedOnce(t *testing.T) {
	evicted := corev1.PodCondition{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: evictionReason}
	starting := corev1.NodeSpec{Taints: []corev1.Taint{{Key: corev1.TaintNodeNotReady}}}
	r := NewRecorder(Watch, []api.Object{
		nodeWith("old", corev1.ConditionTrue, corev1.NodeSpec{}), podOfWeb("a", "old"), podOfWeb("b", "old"), podOfWeb("c", "old"),
	})
	r.See(1, nodeWith("new", corev1.ConditionFalse, starting))
	r.See(2, nodeWith("new", corev1.ConditionTrue, starting))
	r.See(3, nodeWith("new", corev1.ConditionTrue, corev1.NodeSpec{}))
	r.See(4, podOfWeb("a", "old", evicted))
	r.See(5, nodeWith("old", corev1.ConditionTrue, corev1.NodeSpec{Unschedulable: true}))
	r.See(6, podOfWeb("b", "old", evicted))
	r.See(7, podOfWeb("c", "old", evicted))
	r.See(8, nodeWith("new", corev1.ConditionUnknown, starting))
	r.See(9, nodeWith("new", corev1.ConditionTrue, starting))
	r.SeeRemoval(10, nodeWith("old", corev1.ConditionTrue, corev1.NodeSpec{}))
	wantChanges(t, r.Finish(0), "3 create new[]", "4 evict web[]", "5 update old[spec.unschedulable]", "6 drain old[]", "8 fail new[]",
		"9 recover new[]", "10 delete old[]")
}

func TestWhatHappensAfterTheEndDoesNotCount(t *testing.T) {
	preempted := corev1.PodCondition{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue}
	preempted.Reason = corev1.PodReasonPreemptionByScheduler
	w := NewObserver()
	w.See(Before, web(1, 1, "web:1", 1))
	w.SeeRemoval(5000, podOfWeb("victim", "n", preempted))
	w.See(5000, web(2, 1, "web:2", 0))
	for end, want := range map[Moment]int{4999: 0, 5000: 1} {
		if f := w.Figures(end); f.Preemptions != want || len(f.Convergence) != want {
			t.Errorf("until %d: %d preemptions and the roll-outs %v", end, f.Preemptions, f.Convergence)
		}
	}
}

func TestWaitsThatHaveNotEndedCountUntilTheEnd(t *testing.T) {
	w := NewObserver()
	w.See(Before, podOfWeb("early", "n"))
	w.See(1000, podOfWeb("placed", ""))
	w.See(3000, podOfWeb("placed", "n"))
	w.See(2000, podOfWeb("waiting", ""))
	w.SeeRemoval(5000, podOfWeb("early", "n"))
	w.SeeRemoval(6000, podOfWeb("placed", "n"))
	f := w.Figures(10_000)
	if !slices.Equal(f.Scheduling, []float64{2, 8}) || !slices.Equal(f.Readiness, []float64{5, 8}) {
		t.Errorf("got %v and %v", f.Scheduling, f.Readiness)
	}
	if got := f.Pending.Means(5); !slices.Equal(got, []float64{.5, 1.5, 1, 1, 1}) {
		t.Errorf("pending: %v", got)
	}
	// The node is in use for 6 s. The curves differ by one in the first and third seconds, and in the last four.
	if mean, distance := f.NodesInUse.Mean(), f.Pending.Distance(f.NodesInUse); math.Abs(mean-.6)+math.Abs(distance-.6) > 1e-9 {
		t.Errorf("got the mean %v and the distance %v", mean, distance)
	}
}
