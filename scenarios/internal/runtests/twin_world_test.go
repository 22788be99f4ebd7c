package runtests_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/sim"
)

// failer is a *testing.T or a *rapid.T.
type failer interface {
	Helper()
	Errorf(format string, args ...any)
	Fatalf(format string, args ...any)
}

func parse(t failer, text string) *dump.Dump {
	t.Helper()
	d, err := dump.Read(func(string) ([]byte, error) { return []byte(text), nil }, "dump.yaml")
	if err != nil {
		t.Fatalf("%v", err)
	}
	return d
}

func build(t failer, d *dump.Dump) *twin.Model {
	t.Helper()
	m, err := twin.Build(d)
	if err != nil {
		t.Fatalf("%v", err)
	}
	return m
}

// find returns the object with a key, or nil.
func find[T api.Object](objects []api.Object, key string) (none T) {
	for _, o := range objects {
		if typed, ok := o.(T); ok && api.KeyOf(o) == key {
			return typed
		}
	}
	return none
}

// noted returns the objects of a note, separated by spaces.
func noted(m *twin.Model, code reports.Code) string {
	var names []string
	for _, n := range m.Notes {
		for _, ref := range n.Objects {
			if n.Code == code {
				names = append(names, ref.String())
			}
		}
	}
	return strings.Join(names, " ")
}

// world is a simulation that began with a model.
type world struct {
	failer
	simulation *sim.Simulation
	cluster    *cluster.Cluster
	// moves are the creations, deletions and bindings so far, and the pods that have ended or stopped being ready.
	moves []string
}

// startTwin runs the objects of a model. The caller closes the simulation.
func startTwin(t failer, m *twin.Model, objects []api.Object) *world {
	t.Helper()
	existing, err := cluster.NewExisting(objects, m.Usage)
	if err != nil {
		t.Fatalf("%v", err)
	}
	pool := cluster.NodePool{Name: "imported"}
	for _, o := range objects {
		if n, ok := o.(*corev1.Node); ok {
			pool.Names, pool.Count = append(pool.Names, n.Name), pool.Count+1
		}
	}
	w := &world{failer: t, simulation: sim.New(sim.Config{Seed: 1, Start: m.Time, NoWatchdog: true})}
	w.cluster, err = cluster.New(w.simulation, cluster.Topology{
		Existing: existing, NodePools: []cluster.NodePool{pool}, WithoutStorage: true, CSIDrivers: m.CSIDrivers, Images: m.Images,
		ControlPlane: cluster.ControlPlane{Headless: true, APIServers: 1, EtcdMembers: 1},
	})
	if err != nil {
		t.Fatalf("%v", err)
	}
	w.cluster.OnViolation(func(err error) { t.Errorf("%v", err) })
	w.follow()
	return w
}

// follow records the moves from now on.
func (w *world) follow() {
	w.cluster.Store().OnCommit(func(c cluster.Commit) {
		for i := range c.Changes {
			if move := moveOf(&c.Changes[i]); move != "" && c.At > 0 {
				w.moves = append(w.moves, fmt.Sprint(move, " ", c.Changes[i].Resource.Kind, " ", c.Changes[i].Key))
			}
		}
	})
}

func moveOf(c *cluster.Change) string {
	// Controllers derive these from other objects, also where a dump lacks them.
	if slices.Contains([]*api.Resource{api.Events, api.Leases, api.Endpoints, api.EndpointSlices, api.CSINodes}, c.Resource) {
		return ""
	}
	switch {
	case c.Old == nil:
		return "created"
	case c.New == nil || c.Old.GetDeletionTimestamp() == nil && c.New.GetDeletionTimestamp() != nil:
		return "deleted"
	}
	before, _ := c.Old.(*corev1.Pod)
	switch after, _ := c.New.(*corev1.Pod); {
	case after == nil:
	case before.Spec.NodeName != after.Spec.NodeName:
		return "bound"
	case api.IsPodReady(before) && !api.IsPodReady(after):
		return "unready"
	}
	return ""
}

func (w *world) run(d time.Duration) {
	w.Helper()
	if err := w.simulation.Run(w.simulation.Now().Add(d)); err != nil {
		w.Fatalf("%v", err)
	}
}

// staysStill runs for ten minutes, in which nothing must move.
func (w *world) staysStill() {
	w.Helper()
	if w.run(10 * time.Minute); len(w.moves) > 0 {
		w.Errorf("the twin did not stay still:\n%s", strings.Join(w.moves, "\n"))
	}
}

func (w *world) pods() []*corev1.Pod {
	return api.Items[*corev1.Pod](w.cluster.Store().List(api.Pods, "", nil))
}

// replace deletes pods, and lets their replacements start.
func (w *world) replace(pods []*corev1.Pod, wait time.Duration) {
	w.cluster.Operator().Go("delete", func(t *sim.Task) {
		for _, pod := range pods {
			if err := client.Delete(t, w.cluster.Kubectl(), api.Pods, pod.Namespace, pod.Name, &metav1.DeleteOptions{}); err != nil {
				w.Errorf("%v", err)
			}
		}
	})
	w.run(wait)
}

func hasNote(m *twin.Model, code reports.Code) bool {
	return slices.ContainsFunc(m.Notes, func(n reports.Note) bool { return n.Code == code })
}

func equal[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}
