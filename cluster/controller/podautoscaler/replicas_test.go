package podautoscaler

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Each pod is a state and, except for missing metrics, its use in percent of its request. The target is 50 %.
func TestPodsThatAreNotReadyDampChanges(t *testing.T) {
	now := time.Unix(10_000, 0)
	for _, c := range []struct {
		name, pods string
		want       int32 // -1 is an error
	}{
		{"at the target", "ready:50 ready:50", 2},
		{"within the tolerance", "ready:55 ready:54", 2},
		{"above the target", "ready:100 ready:100", 4},
		{"far below the target", "ready:10 ready:10 ready:10 ready:10", 1},
		{"starting pods will help", "ready:100 ready:100 starting:100 starting:100", 4},
		{"starting pods will not be enough", "ready:100 ready:100 starting:0", 4},
		{"missing metrics count as idle when the others are busy", "ready:80 missing missing", 3},
		{"missing metrics count as busy when the others are idle", "ready:10 ready:10 missing", 3},
		{"deleted pods don't count", "ready:100 deleted:0", 2},
		{"only starting pods", "starting:100", -1},
	} {
		calc := &calculation{settings: new(DefaultSettings()), tolerance: tolerance{.1, .1}, now: now, target: 50,
			samples: map[string]Sample{}, requests: map[string]int64{}}
		for i, text := range strings.Fields(c.pods) {
			state, percent, measured := strings.Cut(text, ":")
			pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: string(rune('a' + i))}}
			status := corev1.ConditionTrue
			if state == "starting" {
				status = corev1.ConditionFalse
			}
			if state == "deleted" {
				pod.DeletionTimestamp = &metav1.Time{Time: now}
			}
			pod.Status = corev1.PodStatus{
				Phase: corev1.PodRunning, StartTime: &metav1.Time{Time: now.Add(-2 * time.Minute)},
				Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: status, LastTransitionTime: metav1.NewTime(now.Add(-2 * time.Minute))}},
			}
			if calc.pods = append(calc.pods, pod); measured {
				value := int64(0)
				for _, digit := range percent {
					value = 10*value + int64(digit-'0')
				}
				calc.samples[pod.Name] = Sample{value * 10, now.Add(-10 * time.Second), 15 * time.Second}
			}
			calc.requests[pod.Name] = 1000
			if state != "deleted" {
				calc.current++
			}
		}
		got, _, err := calc.run(true)
		if err != nil {
			got = -1
		}
		if got != c.want {
			t.Errorf("%s: got %d (%v), want %d", c.name, got, err, c.want)
		}
	}
}

// An old pod that is not ready counts, unless it has never been ready.
func TestOldPodsThatWereReadyCount(t *testing.T) {
	settings, now := DefaultSettings(), time.Unix(10_000, 0)
	started := now.Add(-time.Hour)
	for _, c := range []struct {
		unreadyAfter, delay time.Duration
		warmsUp             bool
	}{{10 * time.Second, 30 * time.Second, true}, {40 * time.Second, 30 * time.Second, false}, {40 * time.Second, time.Minute, true}} {
		settings.InitialReadinessDelay = c.delay
		pod := &corev1.Pod{Status: corev1.PodStatus{StartTime: &metav1.Time{Time: started}, Conditions: []corev1.PodCondition{
			{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: metav1.NewTime(started.Add(c.unreadyAfter))},
		}}}
		calc := &calculation{settings: &settings, now: now}
		if got := calc.warmsUp(pod, Sample{At: now, Window: time.Second}); got != c.warmsUp {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

// The CPU use of a young pod counts only when it has been ready for a whole window.
func TestYoungPodsCountWhenTheyHaveBeenReady(t *testing.T) {
	settings, now := DefaultSettings(), time.Unix(10_000, 0)
	for _, c := range []struct {
		period, readyFor time.Duration
		warmsUp          bool
	}{{5 * time.Minute, 10 * time.Second, true}, {5 * time.Minute, 20 * time.Second, false}, {0, 10 * time.Second, false}} {
		settings.CPUInitializationPeriod = c.period
		pod := &corev1.Pod{Status: corev1.PodStatus{StartTime: &metav1.Time{Time: now.Add(-time.Minute)}, Conditions: []corev1.PodCondition{
			{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(now.Add(-c.readyFor))},
		}}}
		calc := &calculation{settings: &settings, now: now}
		if got := calc.warmsUp(pod, Sample{At: now, Window: 15 * time.Second}); got != c.warmsUp {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestAPodsOwnRequestExcludesItsOverheadFromV138(t *testing.T) {
	cpu := func(amount string) corev1.ResourceList {
		return corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(amount)}
	}
	pod := &corev1.Pod{Spec: corev1.PodSpec{Overhead: cpu("250m"), Resources: &corev1.ResourceRequirements{Requests: cpu("1")}}}
	for minor, want := range map[int]int64{37: 1250, 38: 1000} {
		c := &Calculator{Minor: minor, Pods: []*corev1.Pod{pod}}
		if got, err := c.requestsOf("", corev1.ResourceCPU); err != nil || got[pod.Name] != want {
			t.Errorf("v1.%d: got %v, %v, want %d", minor, got, err, want)
		}
	}
}

func TestASucceededPodIsIgnoredFromV138(t *testing.T) {
	for minor, want := range map[int]int{37: 0, 38: 1} {
		c := &calculation{minor: minor, pods: []*corev1.Pod{{Status: corev1.PodStatus{Phase: corev1.PodSucceeded}}}}
		if g := c.group(false); len(g.ignored) != want {
			t.Errorf("v1.%d: %+v", minor, g)
		}
	}
}
