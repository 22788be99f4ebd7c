//go:build unix

package cluster_test

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// BenchmarkCommitAndWatchEvent shows how the cost of a change grows with the cluster. Each node has one pod, and pods are annotated in scattered
// order. commit_ns is the processor time of one such change, from the request to the handlers of the scheduler and all controllers, with all checks. It
// includes the renewals of leases in that time. A second cluster also has an informer for each node and 20 for all pods: event_ns is what they add,
// for each event that they receive. The clusters take turns, because the speed of a machine drifts by more than that difference.
// Collections are left out, because whether one falls into the measurement is chance.
func BenchmarkCommitAndWatchEvent(b *testing.B) {
	for _, nodes := range []int{500, 15_000} {
		b.Run(fmt.Sprint(nodes, "nodes"), func(b *testing.B) {
			defer debug.SetGCPercent(debug.SetGCPercent(gcPercent))
			alone, watched := newGrowth(b, nodes), newGrowth(b, nodes)
			events := watched.watch()
			debug.SetGCPercent(-1)
			var commits, added [rounds]time.Duration
			for i := range rounds {
				runtime.GC()
				commits[i] = alone.annotate()
				added[i] = watched.annotate() - commits[i]
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(median(commits[:])/annotations, "commit_ns")
			b.ReportMetric(median(added[:])*rounds/float64(*events), "event_ns")
		})
	}
}

const annotations, wholeWatchers, rounds = 15_000, 20, 7

type growth struct {
	b          *testing.B
	simulation *sim.Simulation
	cluster    *cluster.Cluster
	nodes      int
	changes    int
}

func newGrowth(b *testing.B, nodes int) *growth {
	s, c := bootedScale(b, nodes, fastStages(b), &memoryPeak{})
	g := &growth{b: b, simulation: s, cluster: c, nodes: nodes}
	g.createPods()
	return g
}

// send makes requests, 100 at a time, and returns when all are answered.
func (g *growth) send(count int, request func(i int) *api.Request) {
	sent, answered := 0, 0
	var next func()
	next = func() {
		if sent == count {
			return
		}
		sent++
		g.cluster.Kubectl().Start(request(sent-1), func(_ *api.Response, err error) {
			if err != nil {
				panic(err)
			}
			answered++
			next()
		})
	}
	g.cluster.Kubectl().Process().After(0, func() {
		for range 100 {
			next()
		}
	})
	runUntil(g.b, g.simulation, time.Hour, func() bool { return answered == count })
}

func (g *growth) createPods() {
	running := countRunning(g.cluster)
	nodes := g.cluster.Nodes()
	g.send(g.nodes, func(i int) *api.Request {
		return &api.Request{Verb: api.VerbCreate, Resource: api.Pods, Namespace: "default", Object: &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Name: "p" + strconv.Itoa(i)},
			Spec:       corev1.PodSpec{NodeName: nodes[i].Name, Containers: []corev1.Container{{Name: "web", Image: "web:1"}}},
		}}
	})
	runUntil(g.b, g.simulation, time.Hour, func() bool { return *running == g.nodes })
}

func median(times []time.Duration) float64 {
	slices.Sort(times)
	return float64(times[len(times)/2])
}

// annotate returns the processor time that the changes took.
func (g *growth) annotate() time.Duration {
	began := g.processorTime()
	g.send(annotations, func(i int) *api.Request {
		g.changes++
		value := map[string]string{"change": strconv.Itoa(g.changes)}
		return &api.Request{Verb: api.VerbPatch, Resource: api.Pods, Namespace: "default", Name: "p" + strconv.Itoa(i*7919%g.nodes), Patch: &api.PatchBody{
			SizeBytes: 50, Apply: func(old api.Object) (api.Object, error) {
				pod := api.ShallowCopy(old)
				pod.SetAnnotations(value)
				return pod, nil
			},
		}}
	})
	return g.processorTime() - began
}

func (g *growth) processorTime() time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		g.b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// watch starts the informers, and returns the count of the changes that they receive.
func (g *growth) watch() (events *int) {
	events = new(int)
	var all []*client.Informer
	start := func(o client.Options) {
		informers := client.NewInformers(g.cluster.Kubectl())
		i := informers.For(api.Pods, o)
		i.OnEvent(client.Handler{Update: func(_, _ api.Object) { *events++ }})
		informers.Start()
		all = append(all, i)
	}
	g.cluster.Kubectl().Process().After(0, func() {
		for _, n := range g.cluster.Nodes() {
			start(client.Options{FieldSelector: api.ByField("spec.nodeName", n.Name)})
		}
		for range wholeWatchers {
			start(client.Options{})
		}
	})
	synced := 0
	runUntil(g.b, g.simulation, time.Hour, func() bool {
		for synced < len(all) && all[synced].Synced() {
			synced++
		}
		return synced == g.nodes+wholeWatchers
	})
	return events
}
