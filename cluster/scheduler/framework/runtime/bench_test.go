package runtime_test

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/internal/testcluster"
	"github.com/fauxkube/fauxkube/cluster/scheduler/cache"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework/runtime"
)

// equalNodes returns a cache with equal nodes in three zones.
func equalNodes(symbols *framework.Symbols, nodes int) *cache.Cache {
	c := cache.New(symbols)
	for i := range nodes {
		name := fmt.Sprintf("node-%05d", i)
		n := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{
			corev1.LabelHostname: name, corev1.LabelTopologyZone: string(rune('a' + i%3)), corev1.LabelTopologyRegion: "r1",
			corev1.LabelOSStable: "linux", corev1.LabelArchStable: "amd64",
		}}}
		n.Status.Allocatable = api.Quantities("cpu", "4", "memory", "32Gi", "pods", "110")
		c.AddNode(n)
	}
	return c
}

// benchmark measures scheduling cycles (snapshot, filter, score, assume) in a cluster of equal nodes in three zones,
// which already run a number of pods. After 20 new pods per node on average, the new pods are removed.
func benchmark(b *testing.B, nodes, filled int, pod func(i int) *corev1.Pod) {
	fakes, symbols := testcluster.NewFakes(), framework.NewSymbols()
	fw := newFramework(fakes, symbols)
	c, snapshot := equalNodes(symbols, nodes), framework.NewSnapshot()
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
	b.ReportAllocs()
	b.ResetTimer()
	for i := range b.N {
		if len(placed) == 7*nodes { // With affinity, a third of the nodes gets them all, and each has room for 40.
			b.StopTimer()
			for _, p := range placed {
				if err := c.RemovePod(p); err != nil {
					b.Fatal(err)
				}
			}
			placed = placed[:0]
			b.StartTimer()
		}
		info := symbols.NewPodInfo(pod(i))
		c.UpdateSnapshot(snapshot)
		attempt := algorithm.Schedule(fw, framework.NewCycle(info, snapshot))
		if attempt.Err != nil || attempt.Diagnosis != nil {
			b.Fatal(attempt.Err, attempt.Diagnosis.Message(nodes))
		}
		bound := api.Shallow(info.Pod)
		bound.Spec.NodeName = attempt.Result.Node
		if err := c.AssumePod(symbols.With(info, bound)); err != nil {
			b.Fatal(err)
		}
		placed = append(placed, bound)
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "decisions/s")
}

func plainPod(i int) *corev1.Pod {
	name := fmt.Sprintf("pod-%d", i)
	p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "one", Name: name, UID: types.UID(name), Labels: map[string]string{"app": "batch"}}}
	p.Spec.Containers = plainContainers
	p.Spec.Tolerations = defaultTolerations
	return p
}

var (
	plainContainers    = []corev1.Container{{Name: "c", Image: "nginx:1.25", Resources: corev1.ResourceRequirements{Requests: api.Quantities("cpu", "100m", "memory", "500Mi")}}}
	defaultTolerations = []corev1.Toleration{
		{Key: corev1.TaintNodeNotReady, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: api.Ptr(int64(300))},
		{Key: corev1.TaintNodeUnreachable, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: api.Ptr(int64(300))},
	}
)

func servicePod(i int) *corev1.Pod {
	p := plainPod(i)
	p.Labels = map[string]string{"app": "web"}
	return p
}

func spreadPod(i int) *corev1.Pod {
	p := plainPod(i)
	p.Spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{
		MaxSkew: 5, TopologyKey: corev1.LabelTopologyZone, WhenUnsatisfiable: corev1.DoNotSchedule,
		LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "batch"}},
	}}
	return p
}

func affinityPod(i int) *corev1.Pod {
	p := plainPod(i)
	p.Spec.Affinity = &corev1.Affinity{PodAffinity: &corev1.PodAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{
		TopologyKey: corev1.LabelTopologyZone, LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "batch"}},
	}}}}
	return p
}

func antiAffinityPod(i int) *corev1.Pod {
	p := plainPod(i)
	p.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{{
		Weight: 100, PodAffinityTerm: corev1.PodAffinityTerm{
			TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "batch"}},
		},
	}}}}
	return p
}

// workloadPod belongs to one of many workloads of 300 pods, five of which arrive at a time. It has the constraints that the pods of
// a Deployment get by default.
func workloadPod(i int) *corev1.Pod {
	p := plainPod(i)
	p.Labels = map[string]string{"app": fmt.Sprint("app", i/1500, "-", i%5)}
	own := workloadSelectors[p.Labels["app"]]
	if own == nil {
		own = &metav1.LabelSelector{MatchLabels: p.Labels}
		workloadSelectors[p.Labels["app"]] = own
	}
	p.Spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{
		{MaxSkew: 3, TopologyKey: corev1.LabelHostname, WhenUnsatisfiable: corev1.ScheduleAnyway, LabelSelector: own},
		{MaxSkew: 5, TopologyKey: corev1.LabelTopologyZone, WhenUnsatisfiable: corev1.ScheduleAnyway, LabelSelector: own},
	}
	return p
}

var workloadSelectors = map[string]*metav1.LabelSelector{}

// kinds contains the pods to schedule.
var kinds = []struct {
	name string
	pod  func(int) *corev1.Pod
}{{"plain", plainPod}, {"service", servicePod}, {"workloads", workloadPod}, {"spread", spreadPod}, {"affinity", affinityPod}, {"anti-affinity", antiAffinityPod}}

// BenchmarkSchedule measures the time of a decision for several cluster sizes. It is proportional to the number of
// nodes examined: half of 500, a tenth of 5000 and a twentieth of 15,000.
func BenchmarkSchedule(b *testing.B) {
	for _, kind := range kinds {
		for _, nodes := range []int{500, 5000, 15000} {
			b.Run(fmt.Sprintf("%s/nodes=%d", kind.name, nodes), func(b *testing.B) { benchmark(b, nodes, 0, kind.pod) })
		}
	}
}

// BenchmarkScheduleAmongPods measures the time of a decision for several numbers of existing pods. It should not depend
// on them.
func BenchmarkScheduleAmongPods(b *testing.B) {
	for _, kind := range kinds {
		for _, filled := range []int{0, 2, 18} {
			b.Run(fmt.Sprintf("%s/nodes=5000/pods=%d", kind.name, filled*5000), func(b *testing.B) { benchmark(b, 5000, filled, kind.pod) })
		}
	}
}
