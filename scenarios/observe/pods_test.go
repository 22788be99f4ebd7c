package observe_test

import (
	"fmt"
	"math"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/internal/testkit/commits"
	"github.com/fauxkube/fauxkube/scenarios/observe/pods"
	"github.com/fauxkube/fauxkube/sim"
)

var tableEpoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// fedTable writes pods into a table.
type fedTable struct {
	*pods.Table
	last map[string]*corev1.Pod
}

func newFedTable(origin time.Duration) *fedTable {
	t := pods.New(pods.Source{Start: tableEpoch, Path: func() sim.Path { return sim.Path{} }, OwnerOf: refs.Of})
	t.Begin(sim.Time(origin))
	return &fedTable{t, map[string]*corev1.Pod{}}
}

// write creates a pod or changes it.
func (f *fedTable) write(at time.Duration, name string, changes ...func(*corev1.Pod)) {
	old, pod := f.last[name], commits.Pod(name, nil)
	if old != nil {
		pod = old.DeepCopy()
	}
	for _, change := range changes {
		change(pod)
	}
	if f.last[name] = pod; old == nil {
		f.Commit(commits.Change(at, nil, pod))
	} else {
		f.Commit(commits.Change(at, old, pod))
	}
}

func (f *fedTable) remove(at time.Duration, name string) {
	f.Commit(commits.Change(at, f.last[name], nil))
}

func (f *fedTable) event(at time.Duration, pod, reason, message string) {
	about := corev1.ObjectReference{UID: f.last[pod].UID}
	f.Commit(commits.Change(at, nil, &corev1.Event{InvolvedObject: about, Reason: reason, Message: message}))
}

func (f *fedTable) sample(now time.Duration, l *pods.Latency) *pods.Sample {
	return pods.Query{Table: f.Table, Now: sim.Time(now)}.Sample(l)
}

func bindPod(p *corev1.Pod) { p.Spec.NodeName = "n" }

func inPhase(phase corev1.PodPhase, containersStarted ...time.Duration) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.Status.Phase = phase
		for _, at := range containersStarted {
			running := &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(tableEpoch.Add(at))}
			status := corev1.ContainerStatus{State: corev1.ContainerState{Running: running}}
			p.Status.ContainerStatuses = append(p.Status.ContainerStatuses, status)
		}
	}
}

func TestLatenciesOfOnePod(t *testing.T) {
	const ms = time.Millisecond
	f := newFedTable(0)
	f.write(1000*ms, "a")
	f.write(1250*ms, "a", bindPod)
	f.write(3500*ms, "a", inPhase(corev1.PodRunning, 2*time.Second, 3*time.Second))
	f.write(4000*ms, "a")
	f.write(5000*ms, "mirror", bindPod, func(p *corev1.Pod) { p.Annotations = map[string]string{corev1.MirrorPodAnnotationKey: "x"} })
	for i, want := range []time.Duration{250 * ms, 2250 * ms, 0, 2250 * ms, 2500 * ms} {
		if s := f.sample(time.Minute, pods.Latencies[i]); s.Count() != 1 || s.Mean() != want || s.Unfinished != 0 {
			t.Errorf("%s: %d values with the mean %v, want one of %v", s.Latency.Name, s.Count(), s.Mean(), want)
		}
	}
}

// Failed scheduling attempts count as time in the queue, and the objective excludes the pull.
func TestStagesOfAStart(t *testing.T) {
	f := newFedTable(0)
	f.write(0, "a")
	f.SchedulingAttempt("a", 1e8)
	f.SchedulingAttempt("a", 1e9)
	f.write(3*time.Second, "a", bindPod)
	f.SchedulingAttempt("a", 4e9) // by a scheduler with a stale cache
	f.event(6*time.Second, "a", "Pulled", "Successfully pulled")
	f.write(10*time.Second, "a", inPhase(corev1.PodRunning))
	f.write(15*time.Second, "a", commits.Ready)
	for i, stage := range pods.Stages {
		if got, want := f.sample(time.Minute, stage).Mean(), time.Duration(i+1)*time.Second; got != want {
			t.Errorf("%s took %v, want %v", stage.Name, got, want)
		}
	}
	if got := f.sample(time.Minute, pods.StatelessStartup).Mean(); got != 7*time.Second {
		t.Errorf("the start without the pull took %v, want 7s", got)
	}
}

// The figures begin at 10 s, and the run ends at 100 s.
func TestHowAPodCounts(t *testing.T) {
	const s, none = time.Second, "none"
	for _, c := range []struct {
		name                        string
		life                        func(*fedTable)
		scheduling, startup, object string
	}{
		{"deleted while it waits", func(f *fedTable) { f.write(20*s, "a"); f.remove(50*s, "a") },
			"30s in vain", "30s in vain", "30s in vain"},
		{"waits until the end", func(f *fedTable) { f.write(20*s, "a") }, "at least 1m20s", "at least 1m20s", "at least 1m20s"},
		{"created with its node", func(f *fedTable) {
			f.write(20*s, "a", bindPod)
			f.write(22*s, "a", inPhase(corev1.PodRunning))
		}, none, "2s", "2s"},
		{"succeeds before it is seen running", func(f *fedTable) {
			f.write(20*s, "a")
			f.write(21*s, "a", bindPod)
			f.write(24*s, "a", inPhase(corev1.PodSucceeded))
		}, "1s", "4s", "4s"},
		{"rejected by its node", func(f *fedTable) {
			f.write(20*s, "a")
			f.write(21*s, "a", bindPod)
			f.write(22*s, "a", inPhase(corev1.PodFailed))
		}, "1s", "2s in vain", "2s in vain"},
		{"deleted during a pull", func(f *fedTable) {
			f.write(20*s, "a")
			f.write(21*s, "a", bindPod)
			f.event(22*s, "a", "Pulling", "")
			f.remove(60*s, "a")
		}, "1s", "40s in vain", "2s in vain"},
		{"its pull fails", func(f *fedTable) {
			f.write(20*s, "a")
			f.write(21*s, "a", bindPod)
			f.event(22*s, "a", "Pulling", "")
			f.event(23*s, "a", "Failed", "")
			f.remove(60*s, "a")
		}, "1s", "40s in vain", "40s in vain"},
		{"bound during the boot", func(f *fedTable) {
			f.write(1*s, "a")
			f.write(2*s, "a", bindPod)
			f.write(12*s, "a", inPhase(corev1.PodRunning))
		}, none, none, none},
		{"waits since the boot", func(f *fedTable) {
			f.write(1*s, "a")
			f.write(15*s, "a", bindPod)
			f.write(17*s, "a", inPhase(corev1.PodRunning))
		}, "5s", "7s", "7s"},
		{"appears running after a restore", func(f *fedTable) { f.write(20*s, "a", bindPod, commits.Ready) }, none, none, none},
	} {
		f := newFedTable(10 * s)
		c.life(f)
		describe := func(l *pods.Latency) string {
			switch x := f.sample(100*s, l); {
			case x.Count() == 0:
				return none
			case math.IsInf(x.Most(1, 0), 1):
				return fmt.Sprint("at least ", x.Mean())
			case x.Unfinished > 0:
				return fmt.Sprint(x.Mean(), " in vain")
			default:
				return x.Mean().String()
			}
		}
		got := [3]string{describe(pods.Scheduling), describe(pods.Startup), describe(pods.StatelessStartup)}
		if want := [3]string{c.scheduling, c.startup, c.object}; got != want {
			t.Errorf("%s: got %q, want %q", c.name, got, want)
		}
	}
}

func TestAPodThatStillWaitsOnlyOpensThePercentilesThatItCanRaise(t *testing.T) {
	f := newFedTable(0)
	for i := range 9 {
		f.write(0, fmt.Sprint(i))
		f.write(time.Duration(i+1)*time.Second, fmt.Sprint(i), bindPod)
	}
	f.write(10*time.Second-time.Millisecond, "late")
	s := f.sample(10*time.Second, pods.Scheduling)
	if median := time.Duration(s.Quantile(.5)); median != 4*time.Second || s.Most(.5, 0) != 5 || s.Most(.9, 0) != 9 {
		t.Errorf("the median is %v and may become %v s, and p90 may become %v s", median, s.Most(.5, 0), s.Most(.9, 0))
	}
	if !math.IsInf(s.Most(.91, 0), 1) || !math.IsInf(s.Most(.9, 1), 1) {
		t.Error("a percentile that depends on a waiting or absent pod has an upper bound")
	}
}

func TestDeletingAWaitingPodLaterLowersNoPercentileOfTheTable(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		times := rapid.Int64Range(0, int64(time.Hour))
		bound := rapid.SliceOfN(times, 0, 20).Draw(t, "bindings")
		early, delay := times.Draw(t, "deletion"), times.Draw(t, "delay")
		q := rapid.Float64Range(0, 1).Draw(t, "quantile")
		quantile := func(deleted int64) int64 {
			f := newFedTable(0)
			for i, at := range bound {
				f.write(0, fmt.Sprint(i))
				f.write(time.Duration(at), fmt.Sprint(i), bindPod)
			}
			f.write(0, "waits")
			f.remove(time.Duration(deleted), "waits")
			return f.sample(3*time.Hour, pods.Scheduling).Quantile(q)
		}
		if a, b := quantile(early), quantile(early+delay); b < a {
			t.Fatalf("the quantile fell from %d to %d", a, b)
		}
	})
}

// Ten pods a second for five seconds.
func TestThroughput(t *testing.T) {
	f := newFedTable(0)
	q := pods.Query{Table: f.Table, Now: sim.Time(time.Minute)}
	if _, _, ok := q.Throughput(); ok {
		t.Error("a throughput without pods")
	}
	for i := range 50 {
		f.write(0, fmt.Sprint(i))
		f.write(time.Duration(i)*100*time.Millisecond, fmt.Sprint(i), bindPod)
		f.write(0, fmt.Sprint("placed by hand ", i), bindPod)
	}
	if summary, _, ok := q.Throughput(); !ok || summary.Perc50 != 10 || summary.Average < 9 || summary.Average > 10 {
		t.Errorf("%+v, %v", summary, ok)
	}
}
