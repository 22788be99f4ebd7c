package compare

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/nodefit"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios/compare/alone"
	"github.com/fauxkube/fauxkube/scenarios/compare/internal/bound"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/observe/usage"
	"github.com/fauxkube/fauxkube/sim"
)

func offering(cpus, gibibytes int64) corev1.ResourceList {
	return corev1.ResourceList{
		corev1.ResourceCPU:    *resource.NewQuantity(cpus, resource.DecimalSI),
		corev1.ResourceMemory: *resource.NewQuantity(gibibytes<<30, resource.BinarySI),
	}
}

func nodeWith(name string, cpus, gibibytes int64) *corev1.Node {
	n := &corev1.Node{Name: name, Labels: map[string]string{corev1.LabelHostname: name}}
	n.Status.Allocatable = offering(cpus, gibibytes)
	n.Status.Allocatable[corev1.ResourcePods] = resource.MustParse("110")
	return n
}

func podWith(name, app string, cpus, gibibytes int64) *corev1.Pod {
	p := &corev1.Pod{Name: name, Namespace: "default", Labels: map[string]string{"app": app}}
	p.Spec.Containers = []corev1.Container{{Resources: corev1.ResourceRequirements{Requests: offering(cpus, gibibytes)}}}
	return p
}

func termFor(app, key string) corev1.PodAffinityTerm {
	return corev1.PodAffinityTerm{TopologyKey: key, LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": app}}}
}

// followed is a run that consists only of commits.
type followed struct {
	usage  *usage.Usage
	bounds *bound.Follower
	now    sim.Time
}

func followNodes(nodes ...*corev1.Node) *followed {
	f := &followed{usage: usage.NewUsage(), bounds: bound.NewFollower()}
	for _, n := range nodes {
		f.commit(api.Nodes, n.Name, nil, n)
	}
	f.usage.Begin(0)
	f.bounds.Begin(0)
	return f
}

func (f *followed) commit(r *api.Resource, key string, before, after api.Object) {
	c := cluster.Commit{At: f.now, Changes: []cluster.Change{{Resource: r, Key: key, Old: before, New: after}}}
	f.usage.Commit(c)
	f.bounds.Commit(c)
}

// place returns the pod on its node. It is created there, or else bound at once.
func (f *followed) place(pod *corev1.Pod, node string, createdThere bool) *corev1.Pod {
	placed := pod.DeepCopy()
	if placed.Spec.NodeName = node; createdThere {
		f.commit(api.Pods, pod.Name, nil, placed)
	} else {
		f.commit(api.Pods, pod.Name, nil, pod)
		f.commit(api.Pods, pod.Name, pod, placed)
	}
	return placed
}

func drawNode(t *rapid.T, name string) *corev1.Node {
	n := nodeWith(name, 4<<rapid.IntRange(0, 2).Draw(t, "cpus"), 8<<rapid.IntRange(0, 2).Draw(t, "memory"))
	n.Labels[rapid.SampledFrom([]string{"a", "b", "node-role.kubernetes.io/control-plane"}).Draw(t, "label")] = ""
	if rapid.IntRange(0, 4).Draw(t, "taint") == 4 {
		n.Spec.Taints = []corev1.Taint{{Key: "special", Effect: corev1.TaintEffectNoSchedule}}
	}
	return n
}

func drawPod(t *rapid.T, name string) *corev1.Pod {
	app := rapid.SampledFrom([]string{"plain", "selective", "tolerant", "alone", "daemon"}).Draw(t, "app")
	p := podWith(name, app, rapid.Int64Range(1, 4).Draw(t, "cpus"), 1<<rapid.IntRange(0, 3).Draw(t, "memory"))
	switch app {
	case "selective":
		p.Spec.NodeSelector = map[string]string{"a": ""}
	case "tolerant":
		p.Spec.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
	case "alone":
		p.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{termFor(app, corev1.LabelHostname)},
		}}
	case "daemon":
		p.OwnerReferences = []metav1.OwnerReference{{Kind: "DaemonSet", Controller: new(true)}}
	}
	return p
}

// The scheduler of this test gives each pod any node on which it fits, at once.
func TestNoSchedulerBeatsTheBoundsOfARun(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var nodes []*corev1.Node
		for i := range rapid.IntRange(1, 5).Draw(t, "nodes") {
			nodes = append(nodes, drawNode(t, fmt.Sprint("n", i)))
		}
		f, running := followNodes(nodes...), []*corev1.Pod{}
		for i := range rapid.IntRange(1, 20).Draw(t, "changes") {
			f.now += sim.Time(rapid.SampledFrom([]time.Duration{0, time.Millisecond, time.Minute}).Draw(t, "pause"))
			if gone := rapid.IntRange(0, 30).Draw(t, "gone"); gone < len(running) {
				f.commit(api.Pods, running[gone].Name, running[gone], nil)
				running = slices.Delete(running, gone, gone+1)
			}
			pod, all := drawPod(t, fmt.Sprint("p", i)), nodefit.NewNodes(nil, nodes, running)
			fit := all.Fit(nodefit.NewPod(nil, pod))
			if all = slices.DeleteFunc(all, func(n nodefit.Node) bool { return fit.First(n).Rule != nodefit.None }); len(all) > 0 {
				node := all[rapid.IntRange(0, len(all)-1).Draw(t, "node")]
				running = append(running, f.place(pod, node.Name, rapid.IntRange(0, 5).Draw(t, "created there") == 5))
			}
		}
		end := f.now + sim.Time(time.Minute)
		got := f.usage.Finish(end)
		if b, found := f.bounds.Mean(f.usage, end); !found || b.NodesInUse > got.NodesInUse+1e-9 ||
			b.DollarsPerHour > got.CostPerHour+1e-9 {
			t.Fatalf("the bounds are %+v (%v), and the run has %v nodes for %v", b, found, got.NodesInUse, got.CostPerHour)
		}
	})
}

func TestNoBoundIfPodsOrNodesDependOnThePlacement(t *testing.T) {
	node := nodeWith("n", 4, 8)
	changePod := func(change func(*corev1.Pod)) func(*followed, *corev1.Pod) {
		return func(f *followed, pod *corev1.Pod) {
			after := pod.DeepCopy()
			change(after)
			f.commit(api.Pods, pod.Name, pod, after)
		}
	}
	for name, c := range map[string]struct {
		change func(*followed, *corev1.Pod)
		// mean is -1 if there is no bound.
		mean  float64
		atEnd bool
	}{
		"nothing":    {func(*followed, *corev1.Pod) {}, 1, true},
		"a deletion": {func(f *followed, pod *corev1.Pod) { f.commit(api.Pods, pod.Name, pod, nil) }, .25, true},
		"a pod after a wait": {func(f *followed, _ *corev1.Pod) {
			f.place(podWith("q", "web", 1, 1), "n", false)
			f.bounds.Waited(time.Second)
		}, -1, true},
		"a wait at the end": {func(f *followed, _ *corev1.Pod) { f.bounds.Waited(time.Second) }, 1, true},
		"a pod ends":        {changePod(func(p *corev1.Pod) { p.Status.Phase = corev1.PodSucceeded }), -1, true},
		"an eviction": {changePod(func(p *corev1.Pod) {
			p.Status.Conditions = []corev1.PodCondition{{Type: corev1.DisruptionTarget}}
		}), -1, true},
		"a resize":     {changePod(func(p *corev1.Pod) { p.Spec.Containers[0].Resources.Requests = offering(2, 1) }), -1, false},
		"a new node":   {func(f *followed, _ *corev1.Pod) { f.commit(api.Nodes, "m", nil, nodeWith("m", 1, 1)) }, -1, false},
		"a node grows": {func(f *followed, _ *corev1.Pod) { f.commit(api.Nodes, "n", node, nodeWith("n", 8, 8)) }, -1, false},
		"a roll-out": {func(f *followed, _ *corev1.Pod) {
			after := &appsv1.Deployment{Generation: 1}
			after.Spec.Template.Spec.Hostname = "new"
			f.commit(api.Deployments, "web", &appsv1.Deployment{}, after)
		}, -1, true},
		"more replicas by load": {func(f *followed, _ *corev1.Pod) {
			after := &autoscalingv2.HorizontalPodAutoscaler{}
			after.Status.LastScaleTime = &metav1.Time{}
			f.commit(api.HorizontalPodAutoscalers, "web", &autoscalingv2.HorizontalPodAutoscaler{}, after)
		}, -1, false},
	} {
		f := followNodes(node)
		pod := f.place(podWith("p", "web", 1, 1), "n", false)
		f.now = sim.Time(time.Minute)
		c.change(f, pod)
		mean, found := f.bounds.Mean(f.usage, 4*f.now)
		if _, atEnd := f.bounds.AtEnd(f.usage); found != (c.mean >= 0) || found && mean.NodesInUse != c.mean || atEnd != c.atEnd {
			t.Errorf("%s: the mean is %+v (%v), and a bound at the end is %v", name, mean, found, atEnd)
		}
	}
}

func boundOf(d *comparison.Document, metric string) float64 {
	if s := d.Summary(d.Scenarios[0].Name, comparison.BoundRow, metric, nil); s != nil {
		return s.Median
	}
	return math.NaN()
}

func TestComparisonsHaveBounds(t *testing.T) {
	d, err := All(t.Context(), twoZones(t, Options{Schedulers: []string{"bin-packing"}, Seeds: []uint64{1}, Decides: nodesUsed}))
	if err != nil {
		t.Fatal(err)
	}
	if got := boundOf(d, nodesUsed); !(got > .9 && got <= 1) { // All pods fit on one large node.
		t.Errorf("the bound of a scenario is %v", got)
	}
	d = onSpread(t, &clusters, Options{}, nil)
	if boundOf(d, nodesUsed) != 1 || boundOf(d, costPerHour) != .5 {
		t.Errorf("the bounds of an imported cluster are %v and %v", boundOf(d, nodesUsed), boundOf(d, costPerHour))
	}
}

func TestTablesHaveABoundOfTheMakespan(t *testing.T) {
	for _, c := range []struct {
		rows  string
		whole bool
		want  float64
	}{
		{"0,100,8\n0,100,8\n0,100,8\n0,100,8\n0,5,64\n", false, 200}, // The last job never fits.
		{"0,100,8\n0,100,8\n0,100,8\n0,100,8\n0,5,64\n", true, 200},
		{"0,10,1\n500,100,1\n", false, 600},
		{"0,10,1\n500,100,16\n500,100,16\n", false, 700},
		{"0,100,6\n0,100,6\n0,100,6\n0,100,6\n", false, 200}, // Only two run at once.
	} {
		o := Options{Schedulers: []string{"fcfs"}, Loads: []string{Recorded}, WholeCluster: c.whole}
		run := runsOfTable(t, "submit,duration,gpus\n"+c.rows, 2, o)[0]
		if got := run.LowerBounds; len(got) != 1 || got[0].Value != c.want || valueInRun(run, got[0].Metric) < c.want {
			t.Errorf("%s: got the bounds %v, want %v", strings.Fields(c.rows), got, c.want)
		}
	}
}

func TestNoSchedulerBeatsTheBoundOfTheMakespan(t *testing.T) {
	var candidates []*resolved
	for _, name := range []string{"default", "fcfs", "easy", "sjf", "bin-packing"} {
		r, err := (&Options{Ties: "name"}).find(name)
		if err != nil {
			t.Fatal(err)
		}
		candidates = append(candidates, r)
	}
	rapid.Check(t, func(t *rapid.T) {
		nodes := []*corev1.Node{nodeWith("a", 4, 16), nodeWith("b", 8, 16)}[:rapid.IntRange(1, 2).Draw(t, "nodes")]
		table, submit := make([]jobs.Job, rapid.IntRange(1, 6).Draw(t, "jobs")), time.Duration(0)
		for i := range table {
			table[i] = jobs.Job{
				Submit: submit, Duration: time.Duration(rapid.IntRange(1, 60).Draw(t, "duration")) * time.Second,
				Members: rapid.Int32Range(1, 2).Draw(t, "members"),
				Each: jobs.Resources{
					MilliCPU: 500 * rapid.Int64Range(1, 4).Draw(t, "cpus"), MemoryBytes: rapid.Int64Range(1, 8).Draw(t, "memory") << 30,
				},
			}
			submit += time.Duration(rapid.IntRange(0, 20).Draw(t, "pause")) * time.Second
		}
		scheduler := candidates[rapid.IntRange(0, len(candidates)-1).Draw(t, "scheduler")]
		result, err := alone.Run(t.Context(), alone.Config{Jobs: table, Nodes: nodes, Scheduler: scheduler.config, Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		least := jobs.MakespanBound(result.Records, nodes)[0]
		if got := valueInRun(comparison.Run{Measures: jobs.Measure(&result.Outcome)}, least.Metric); got < least.Value {
			t.Fatalf("%s takes %v s, and the bound is %v", scheduler.name, got, least.Value)
		}
	})
}
