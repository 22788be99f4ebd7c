package jobs

import (
	"math"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"pgregory.net/rapid"
)

func TestOnlyJobsThatFitAreMeasured(t *testing.T) {
	job := &Job{Duration: time.Second, Members: 2, Each: Resources{MilliCPU: 1000}}
	node := &corev1.Node{}
	node.Labels = map[string]string{"fauxkube.dev/cost-per-hour": "3600"}
	got := map[string]float64{}
	for _, m := range Measure(&Outcome{Nodes: []*corev1.Node{node}, Records: []Record{
		{Job: job, State: Finished, Start: 29 * time.Second, End: 30 * time.Second, Waited: 29 * time.Second, Nodes: []int32{0, 0}},
		{Job: job, State: Unfinished, End: 50 * time.Second, Waited: 41 * time.Second, Lost: 9 * time.Second},
		{Job: job, State: NeverFits, End: time.Hour},
	}}) {
		got[m.Metric] = m.Value
	}
	for name, want := range map[string]float64{
		"jobs": 3, "jobs_never_fit": 1, MetricUnfinished: 1, "makespan_seconds": 50, "waiting_seconds_mean": 35, "bounded_slowdown_mean": 4,
		"cost_dollars": 1, "lost_cpu_hours": 18.0 / 3600,
	} {
		if math.Abs(got[name]-want) > 1e-9 {
			t.Errorf("%s is %v, want %v", name, got[name], want)
		}
	}
}

func TestCPUUseCountsTheControlPlaneOnlyIfJobsRunThere(t *testing.T) {
	worker := &corev1.Node{Status: corev1.NodeStatus{Allocatable: corev1.ResourceList{"cpu": resource.MustParse("4")}}}
	host := worker.DeepCopy()
	host.Spec.Taints = []corev1.Taint{{Key: "node-role.kubernetes.io/control-plane", Effect: corev1.TaintEffectNoSchedule}}
	job := &Job{Duration: time.Hour, Members: 1, Each: Resources{MilliCPU: 4000}}
	for node, want := range []float64{100, 50} {
		got := map[string]float64{}
		for _, m := range Measure(&Outcome{
			Nodes: []*corev1.Node{worker, host}, Records: []Record{{Job: job, State: Finished, End: time.Hour, Nodes: []int32{int32(node)}}},
		}) {
			got[m.Metric] = m.Value
		}
		if got["cpu_use"] != want {
			t.Errorf("with the job on node %d, cpu_use is %v, want %v", node, got["cpu_use"], want)
		}
	}
}

func TestFairnessAgreesWithDividingEachSecond(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const queues, seconds = 4, 30
		var o Outcome
		var queueOf []int32
		var wants, holds [seconds][queues]float64
		draw := func(most int) int { return rapid.IntRange(0, most).Draw(t, "") }
		at := func(s int) time.Duration { return time.Duration(s) * time.Second }
		for range draw(12) {
			q, size, submit := draw(queues-1), draw(8), draw(9)
			start := submit + draw(9)
			end := start + draw(9)
			job := &Job{Submit: at(submit), Members: 2, Each: Resources{MilliCPU: int64(size)}}
			o.Records = append(o.Records, Record{Job: job, State: Finished, Start: at(start), End: at(end), Nodes: []int32{0, 1}})
			queueOf = append(queueOf, int32(q))
			for s := submit; s < end; s++ {
				if wants[s][q] += float64(size); s >= start {
					holds[s][q] += float64(size)
				}
			}
		}
		var due, received [queues]float64
		for s := range seconds {
			level := 0.0
			for step := 128.0; step > 1e-12; step /= 2 {
				left := 0.0
				for q := range queues {
					left += holds[s][q] - min(wants[s][q], level+step)
				}
				if left >= 0 {
					level += step
				}
			}
			for q := range queues {
				due[q], received[q] = due[q]+min(wants[s][q], level), received[q]+min(holds[s][q], level)
			}
		}
		for q, share := range queueShares(&o, queueOf, queues) {
			want := 1.0
			if due[q] > 0 {
				want = received[q] / due[q]
			}
			if got := share.fraction(); math.Abs(got-want) > 1e-8 {
				t.Fatalf("queue %d got %v of its share, want %v", q, got, want)
			}
		}
	})
}
