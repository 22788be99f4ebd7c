package measures

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/scenarios/internal/testkit/commits"
)

func TestStartup(t *testing.T) {
	epoch := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	startup := NewStartup(epoch)
	bound := commits.Pod("a", func(p *corev1.Pod) { p.Spec.NodeName = "n" })
	running := commits.Pod("a", func(p *corev1.Pod) {
		p.Spec.NodeName = "n"
		p.Status.Phase = corev1.PodRunning
		p.Status.ContainerStatuses = []corev1.ContainerStatus{
			{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(epoch.Add(2 * time.Second))}}},
			{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(epoch.Add(3 * time.Second))}}},
		}
	})
	startup.Commit(commits.Change(1000*time.Millisecond, nil, commits.Pod("a", nil)))
	startup.Commit(commits.Change(1250*time.Millisecond, commits.Pod("a", nil), bound))
	startup.Commit(commits.Change(3500*time.Millisecond, bound, running))
	startup.Commit(commits.Change(4*time.Second, running, running)) // Counted once.
	mirror := commits.Pod("m", func(p *corev1.Pod) {
		p.Annotations = map[string]string{corev1.MirrorPodAnnotationKey: "x"}
		commits.Ready(p)
	})
	startup.Commit(commits.Change(5*time.Second, nil, mirror))
	for i, want := range []time.Duration{250 * time.Millisecond, 1750 * time.Millisecond, 500 * time.Millisecond, 2250 * time.Millisecond, 2500 * time.Millisecond} {
		h := startup.Of(StartupNames[i])
		if h.Count() != 1 || time.Duration(h.Max()) != want {
			t.Errorf("%s: %d values, the greatest %v, want %v", StartupNames[i], h.Count(), time.Duration(h.Max()), want)
		}
	}
	if startup.Of("pod_shutdown") != nil {
		t.Error("a latency that there is not")
	}
}

// Ten pods a second for five seconds.
func TestThroughput(t *testing.T) {
	startup := NewStartup(time.Time{})
	for i := range 50 {
		name := string(rune('A' + i))
		startup.Commit(commits.Change(time.Duration(i)*100*time.Millisecond, nil, commits.Pod(name, func(p *corev1.Pod) { p.Spec.NodeName = "n" })))
	}
	summary, ok := startup.Throughput()
	if !ok || summary.Perc50 != 10 || summary.Average < 9 || summary.Average > 10 {
		t.Errorf("%+v, %v", summary, ok)
	}
	if _, ok := NewStartup(time.Time{}).Throughput(); ok {
		t.Error("a throughput without pods")
	}
}

func TestPhases(t *testing.T) {
	phases := NewPhases()
	pending := commits.Pod("a", func(p *corev1.Pod) { p.Status.Phase = corev1.PodPending })
	running := commits.Pod("a", commits.Ready)
	phases.Commit(commits.Change(0, nil, pending))
	phases.Commit(commits.Change(0, nil, commits.Pod("b", commits.Ready)))
	if got := phases.Counts(); !slices.Equal(got, []PhaseCount{{"Pending", 1}, {"Running", 1}}) {
		t.Errorf("%v", got)
	}
	phases.Commit(commits.Change(0, pending, running))
	phases.Commit(commits.Change(0, running, nil))
	if got := phases.Counts(); !slices.Equal(got, []PhaseCount{{"Running", 1}}) || phases.Total() != 1 {
		t.Errorf("%v, in all %d", got, phases.Total())
	}
}

// Failed scheduling attempts count as time in the queue, and the SLI excludes the pull.
func TestStagesOfAStart(t *testing.T) {
	s := NewStartup(time.Time{})
	pod := func(at time.Duration, fill func(*corev1.Pod)) {
		s.Commit(commits.Change(at*time.Second, commits.Pod("a", nil), commits.Pod("a", fill)))
	}
	s.Commit(commits.Change(0, nil, commits.Pod("a", nil)))
	s.SchedulingAttempt("a", 1e8)
	s.SchedulingAttempt("a", 1e9)
	pod(3, func(p *corev1.Pod) { p.Spec.NodeName = "n" })
	s.SchedulingAttempt("a", 4e9) // by a scheduler with a stale cache
	s.Commit(commits.Change(6*time.Second, nil, &corev1.Event{InvolvedObject: corev1.ObjectReference{UID: "a"}, Reason: "Pulled", Message: "Successfully pulled"}))
	pod(10, func(p *corev1.Pod) { p.Status.Phase = corev1.PodRunning })
	pod(15, commits.Ready)
	for i, name := range StageNames {
		if got, want := time.Duration(s.Stage(i).Sum()), time.Duration(i+1)*time.Second; got != want {
			t.Errorf("%s took %v, want %v", name, got, want)
		}
	}
	if got := time.Duration(s.SLI().Sum()); got != 7*time.Second {
		t.Errorf("the SLI is %v, want 7s", got)
	}
}
