package runtests_test

import (
	"reflect"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges/measures"
	"github.com/fauxkube/fauxkube/sim"
)

// maxIntervals is the most that a history may have.
const maxIntervals = 480

// However long a run takes and whatever is merged, each interval has the extremes of the number of pending pods in it.
func TestHistoryKeepsExtremes(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		type change struct {
			at    sim.Time
			count int64 // of pending pods after it
		}
		var changes []change
		var pods []*corev1.Pod
		answered := int64(0)
		h := measures.NewHistory(0)
		now := sim.Time(0)
		for range rapid.IntRange(1, 60).Draw(t, "changes") {
			now += sim.Time(rapid.Int64Range(0, int64(rapid.SampledFrom([]time.Duration{time.Second, time.Hour}).Draw(t, "scale"))).Draw(t, "pause"))
			answered++
			h.Response(now, 200)
			c := cluster.Commit{At: now, Changes: []cluster.Change{{Resource: api.Pods}}}
			if len(pods) > 0 && rapid.Bool().Draw(t, "deletes") {
				c.Changes[0].Old, pods = pods[0], pods[1:]
			} else {
				pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "a"}, Status: corev1.PodStatus{Phase: corev1.PodPending}}
				c.Changes[0].New, pods = pod, append(pods, pod)
			}
			h.Commit(&c)
			changes = append(changes, change{now, int64(len(pods))})
		}
		r := h.Report(now, 0)
		line := r.Line(reports.LinePending)
		if len(line.High) > maxIntervals {
			t.Fatalf("%d intervals", len(line.High))
		}
		for i := range line.High {
			from, to := sim.Time(int64(i)*int64(r.Width*1e9)), sim.Time(int64(i+1)*int64(r.Width*1e9))
			low, high, last := int64(-1), int64(0), int64(0)
			for _, c := range changes {
				if c.at < from {
					last = c.count
				}
			}
			low, high = last, last
			for _, c := range changes {
				if c.at >= from && c.at < to {
					low, high = min(low, c.count), max(high, c.count)
				}
			}
			if line.Low[i] != low || line.High[i] != high {
				t.Fatalf("interval %d from %v: %d to %d, want %d to %d", i, from, line.Low[i], line.High[i], low, high)
			}
		}
		sum := int64(0)
		for _, n := range r.Line(reports.LineRequests).High {
			sum += n
		}
		if sum != answered {
			t.Fatalf("%d requests, want %d", sum, answered)
		}
	})
}

// With one workload, its lines are those of the whole cluster, however often intervals were merged.
func TestPartsAgreeWithTheWhole(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h, now := measures.NewHistory(0), sim.Time(0)
		var old api.Object
		for range rapid.IntRange(1, 60).Draw(t, "changes") {
			now += sim.Time(rapid.Int64Range(1, int64(rapid.SampledFrom([]time.Duration{time.Second, time.Hour}).Draw(t, "scale"))).Draw(t, "pause"))
			d := &appsv1.Deployment{Spec: appsv1.DeploymentSpec{Replicas: new(rapid.Int32Range(1, 5).Draw(t, "wanted"))}}
			d.Status.AvailableReplicas = rapid.Int32Range(0, 5).Draw(t, "available")
			h.Commit(&cluster.Commit{At: now, Changes: []cluster.Change{{Resource: api.Deployments, Key: "a/b", Old: old, New: d}}})
			old = d
		}
		whole := h.Report(now+sim.Time(time.Minute), 0)
		parts, _ := h.Breakdowns(0, nil)
		if len(parts) != 1 || parts[0].Name != "deployment a/b" || !reflect.DeepEqual(parts[0].Lines, whole.Lines[:2]) {
			t.Fatalf("the parts are %+v, and the whole is %+v", parts, whole.Lines[:2])
		}
	})
}
