package scheduler

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Without nodes, the attempt fails with an error instead of a rejection. The pod is retried after the back-off for
// errors, even if the scheduler is idle.
func TestNoNodesAtAll(t *testing.T) {
	w := newWorld(t, Config{})
	w.run(time.Second)
	w.put(testPod("p", "1"))
	w.run(time.Second)
	if got, want := w.conditionOf("p"), "False Unschedulable no nodes available to schedule pods"; got != want {
		t.Errorf("\n got %s\nwant %s", got, want)
	}
	w.put(testNode("node-0", "4"))
	w.run(5 * time.Second)
	if got := w.conditionOf("p"); got != "True" {
		t.Errorf("condition %s", got)
	}
}

func TestPodsOfOtherSchedulersAreLeftAlone(t *testing.T) {
	w := newWorld(t, Config{}, testNode("node-0", "4"))
	w.run(time.Second)
	w.put(testPod("theirs", "1", func(p *corev1.Pod) { p.Spec.SchedulerName = "other" }))
	w.run(time.Minute)
	if got := w.conditionOf("theirs"); got != "" || len(w.api.requests) != 0 {
		t.Errorf("touched: %s %q", got, w.api.requests)
	}
}

// After a crash, assumed pods are lost. The new scheduler finds these pods unbound and schedules them again.
func TestRestartSchedulesWhatIsUnbound(t *testing.T) {
	w := newWorld(t, Config{}, testNode("node-0", "4"))
	w.run(time.Second)
	lost := 0
	w.api.refuse = func(r *api.Request) error {
		if r.Subresource == "binding" && lost == 0 {
			lost++
			w.scheduler.process.Restart(time.Second)
		}
		return nil
	}
	w.put(testPod("a", "1"), testPod("b", "1"))
	w.run(10 * time.Second)
	for _, name := range []string{"a", "b"} {
		if got := w.conditionOf(name); got != "True" {
			t.Errorf("%s: %s", name, got)
		}
	}
	if _, pods, assumed := w.scheduler.cache.Counts(); pods != 2 || assumed != 0 {
		t.Errorf("%d pods, %d assumed", pods, assumed)
	}
}

// After a gap in its watch, an informer reports a pod that was deleted and created again as one update. The new pod gets the room of
// the old one, and the scheduler keeps running.
func TestAReplacedPodReleasesItsNode(t *testing.T) {
	tests := []struct {
		name       string
		hideUpdate bool
	}{
		{name: "the old pod is known to be bound"},
		{name: "the old pod is only assumed", hideUpdate: true},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			w := newWorld(t, Config{}, testNode("node-0", "4"))
			w.run(time.Second)
			first, watches := w.scheduler, w.api.watches[api.Pods]
			w.put(testPod("p", "3"))
			if test.hideUpdate {
				w.api.watches[api.Pods] = nil
			}
			w.run(time.Second)
			w.api.watches[api.Pods] = watches
			w.put(testPod("p", "3", func(p *corev1.Pod) { p.UID = "second" }))
			w.run(10 * time.Second)
			if got := w.conditionOf("p"); got != "True" {
				t.Errorf("the new pod has the condition %s", got)
			}
			if _, pods, assumed := w.scheduler.cache.Counts(); pods != 1 || assumed != 0 {
				t.Errorf("%d pods, %d assumed", pods, assumed)
			}
			if w.scheduler != first {
				t.Error("the scheduler has restarted")
			}
		})
	}
}
