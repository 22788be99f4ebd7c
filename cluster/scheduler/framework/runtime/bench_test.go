//go:build unix

package runtime_test

import (
	"fmt"
	goruntime "runtime"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/internal/testcluster"
	"github.com/fauxkube/fauxkube/cluster/scheduler/cache"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

// mixedNodes returns a cache with nodes of five sizes in three zones. Another pod uses up to half of each node's CPU and memory.
func mixedNodes(symbols *framework.Symbols, nodes int) *cache.Cache {
	c := equalNodes(symbols, nodes)
	for i := range nodes {
		name, drawn := fmt.Sprintf("node-%05d", i), sim.Mix(uint64(i), 1)
		before, cores := c.NodeInfo(name).Node, uint64(8)<<(drawn%5)
		n := before.DeepCopy()
		n.Status.Allocatable = api.Quantities("cpu", fmt.Sprint(cores), "memory", fmt.Sprint(8*cores, "Gi"), "pods", "110")
		c.UpdateNode(before, n)
		p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "two", Name: name, UID: types.UID(name)}}
		p.Spec.NodeName, p.Spec.Containers = name, []corev1.Container{{Name: "c", Resources: corev1.ResourceRequirements{
			Requests: api.Quantities("cpu", fmt.Sprint(drawn>>8%(500*cores), "m"), "memory", fmt.Sprint(drawn>>32%(4096*cores), "Mi")),
		}}}
		if err := c.AddPod(p); err != nil {
			panic(err)
		}
	}
	return c
}

// benchmark measures scheduling cycles (snapshot, filter, score, assume) in a cluster whose nodes already run a number of pods. After
// 7 new pods per node on average, the new pods are removed.
func benchmark(b *testing.B, cluster func(*framework.Symbols, int) *cache.Cache, nodes, filled int, pod func(i int) *corev1.Pod) {
	fakes, symbols := testcluster.NewFakes(), framework.NewSymbols()
	fw := newFramework(fakes, symbols)
	c, snapshot := cluster(symbols, nodes), framework.NewSnapshot()
	for i := range filled * nodes {
		p := pod(-1 - i)
		p.Spec.NodeName = fmt.Sprintf("node-%05d", i%nodes)
		if err := c.AddPod(p); err != nil {
			b.Fatal(err)
		}
	}
	c.UpdateSnapshot(snapshot)
	var algorithm runtime.Algorithm
	var placed []*corev1.Pod
	var next [100]*corev1.Pod
	goruntime.GC()
	b.ReportAllocs()
	b.ResetTimer()
	used := -processorTime(b)
	for i := range b.N {
		if i%len(next) == 0 { // Making pods is no part of a decision.
			used += processorTime(b)
			for n := range next {
				next[n] = pod(i + n)
			}
			used -= processorTime(b)
		}
		if len(placed) == 7*nodes { // With affinity, a third of the nodes gets them all, and each has room for 40.
			used += processorTime(b)
			for _, p := range placed {
				if err := c.RemovePod(p); err != nil {
					b.Fatal(err)
				}
			}
			placed = placed[:0]
			used -= processorTime(b)
		}
		info := symbols.NewPodInfo(next[i%len(next)])
		c.UpdateSnapshot(snapshot)
		attempt := algorithm.Schedule(fw, framework.NewCycle(info, snapshot))
		if attempt.Err != nil || attempt.Diagnosis != nil {
			b.Fatal(attempt.Err, attempt.Diagnosis.Message(nodes))
		}
		bound := api.Shallow(info.Pod)
		bound.Spec.NodeName = attempt.Result.Node
		c.Expect(attempt.Result.Slot)
		if err := c.AssumePod(symbols.With(info, bound)); err != nil {
			b.Fatal(err)
		}
		placed = append(placed, bound)
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(float64(used+processorTime(b))/float64(b.N), "decision_ns")
}

func processorTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// BenchmarkSchedule measures the processor time of a decision for several cluster sizes. A decision examines half of 500 nodes, a tenth of 5000
// and a twentieth of 15,000.
func BenchmarkSchedule(b *testing.B) {
	for _, kind := range kinds {
		for _, nodes := range []int{500, 5000, 15000} {
			b.Run(fmt.Sprintf("%s/equal/nodes=%d", kind.name, nodes), func(b *testing.B) { benchmark(b, equalNodes, nodes, 0, kind.pod) })
			b.Run(fmt.Sprintf("%s/mixed/nodes=%d", kind.name, nodes), func(b *testing.B) { benchmark(b, mixedNodes, nodes, 0, kind.pod) })
		}
	}
}

// BenchmarkScheduleAmongPods measures the time of a decision for several numbers of existing pods. It should not depend
// on them.
func BenchmarkScheduleAmongPods(b *testing.B) {
	for _, kind := range kinds {
		for _, filled := range []int{0, 2, 18} {
			b.Run(fmt.Sprintf("%s/nodes=5000/pods=%d", kind.name, filled*5000), func(b *testing.B) { benchmark(b, equalNodes, 5000, filled, kind.pod) })
		}
	}
}
