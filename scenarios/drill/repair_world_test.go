package drill_test

import (
	"os"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/repair"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/sim"
)

// world is a run that a test drives as a drill does.
type world struct {
	*scenarios.Execution
	t *testing.T
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// edited returns a file of testdata after replacements, which are pairs of old and new text.
func edited(t *testing.T, file string, edits []string) string {
	data, err := os.ReadFile("testdata/repair/" + file)
	check(t, err)
	for i := 0; i < len(edits); i += 2 {
		if !strings.Contains(string(data), edits[i]) {
			t.Fatalf("%s lacks %q", file, edits[i])
		}
	}
	return strings.NewReplacer(edits...).Replace(string(data))
}

func twin(t *testing.T, file string, edits ...string) world {
	s, err := compose.FromCluster("-", compose.ClusterOptions{Stdin: strings.NewReader(edited(t, file, edits))})
	check(t, err)
	return start(t, s)
}

func ledger(t *testing.T, edits ...string) world {
	s, err := scenarios.FromManifests([]string{"-"}, manifests.Options{Stdin: []byte(edited(t, "ledger.yaml", edits)), Inline: true})
	check(t, err)
	return start(t, s)
}

func start(t *testing.T, s *scenarios.Scenario) world {
	long := compose.LeftAlone(s, 24*time.Hour)
	long.Spec.Steps, long.Spec.Expect = append(s.Spec.Steps, long.Spec.Steps...), nil
	e, err := scenarios.Start(long, scenarios.Options{Seed: 1, Topology: func(c *cluster.Topology) { c.AvailabilityOnly = c.Existing != nil }})
	check(t, err)
	t.Cleanup(func() { check(t, e.Close()) })
	check(t, e.RunUntil(t.Context(), scenarios.At(2*time.Minute)))
	return world{e, t}
}

func (w world) pass(d time.Duration) {
	if err := w.RunUntil(w.t.Context(), scenarios.At(w.Now()+d)); err != nil || w.Ended() {
		w.t.Fatalf("the run has ended: %v: %v", err, w.Report().Findings())
	}
}

func (w world) do(f func(*sim.Task) error) {
	var err error
	done := false
	w.Cluster().Operator().Go("test", func(t *sim.Task) { err, done = f(t), true })
	for !done {
		w.pass(time.Second)
	}
	check(w.t, err)
}

func (w world) crash(node string) {
	w.do(func(*sim.Task) error { fault.SwitchOf(w.Cluster(), node).Crash(); return nil })
}

func (w world) repair(node string, way repair.Way) {
	w.do(func(t *sim.Task) error { return repair.Node(t, w.Cluster(), node, way) })
}

func (w world) pod(name string) *corev1.Pod {
	o, _ := w.Cluster().Store().Get(api.Pods, "default/"+name)
	return o.(*corev1.Pod)
}

// ready counts the pods of the default namespace that serve.
func (w world) ready() (count int) {
	for _, p := range api.Items[*corev1.Pod](w.Cluster().Store().List(api.Pods, "default", nil)) {
		if api.IsPodReady(p) && p.DeletionTimestamp == nil && cluster.PowerOf(w.Cluster(), p.Spec.NodeName).Up() {
			count++
		}
	}
	return count
}

// reaches reports whether a number of pods serve before a wait is over.
func (w world) reaches(pods int) bool {
	for wait := w.Wait(0); wait.GoesOn() && w.ready() < pods; w.pass(5 * time.Second) {
		if wait.Expired() {
			w.t.Fatal("the wait does not end")
		}
	}
	return w.ready() >= pods
}
