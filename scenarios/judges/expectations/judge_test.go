package expectations

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// fakeStore holds Deployments of which only the available replicas matter.
type fakeStore map[string]api.Object

func (f fakeStore) Get(r *api.Resource, key string) (api.Object, bool) {
	o, ok := f[r.Kind+" "+key]
	return o, ok
}

func (f fakeStore) List(*api.Resource, string, labels.Selector) []api.Object { return nil }

func (f fakeStore) Metric(string, map[string]string) (float64, bool) { return 0, false }
func (f fakeStore) File(string, string) (string, bool)               { return "", false }

func (f fakeStore) Serving(api.Object) (int, bool) { return 0, false }

func (f fakeStore) Requests(string, string) (*requests.Stats, bool) { return nil, false }

// world is a judge with its store, played by a script.
type world struct {
	t        *testing.T
	sim      *sim.Simulation
	judge    *Judge
	store    fakeStore
	revision int64
}

func newWorld(t *testing.T) *world {
	w := &world{t: t, sim: sim.New(sim.Config{NoWatchdog: true}), store: fakeStore{}}
	t.Cleanup(w.sim.Close)
	w.judge = New(w.sim, w.store)
	return w
}

func (w *world) expect(e format.Expectation) {
	w.t.Helper()
	p, err := expressions.Compile(e.Finally+e.Always+e.Never+e.Eventually, nil)
	if err != nil {
		w.t.Fatal(err)
	}
	e.ID = "it"
	if err := w.judge.Expect(&e, p); err != nil {
		w.t.Fatal(err)
	}
}

// play runs a script: "10s web=3" commits, "10s web=-" deletes, "10s began up" and "10s ended up" are steps.
func (w *world) play(script string) {
	w.t.Helper()
	w.judge.Begin()
	for line := range strings.SplitSeq(script, ",") {
		words := strings.Fields(line)
		at, err := time.ParseDuration(words[0])
		if err != nil {
			w.t.Fatal(err)
		}
		if len(words) == 1 { // Only time passes.
			w.run(at)
			continue
		}
		w.sim.World().AtTime(sim.Time(at), 0, w.sim.Kind("act", func(_ uint64, ref any) { ref.(func())() }), 0, func() { w.act(words[1:]) })
		w.run(at)
	}
}

func (w *world) run(until time.Duration) {
	if err := w.sim.Run(sim.Time(until)); err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) act(words []string) {
	switch words[0] {
	case "began":
		w.judge.StepBegan(words[1])
	case "ended":
		w.judge.StepEnded(words[1])
	default:
		name, text, _ := strings.Cut(words[0], "=")
		w.commit(name, text)
	}
}

func (w *world) commit(name, text string) {
	w.revision++
	if available, err := strconv.Atoi(text); err == nil {
		w.store["Deployment a/"+name] = &appsv1.Deployment{
			ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: name}, Status: appsv1.DeploymentStatus{AvailableReplicas: int32(available)},
		}
	} else {
		delete(w.store, "Deployment a/"+name)
	}
	w.judge.Commit(w.revision, []Change{{Resource: api.Deployments, Key: "a/" + name}})
}

const available = "get('Deployment', 'a/web').status.availableReplicas >= 2"

func duration(text string) format.Duration {
	d, err := time.ParseDuration(text)
	if err != nil {
		panic(err)
	}
	return format.Duration(d)
}

func after(text string) format.After {
	step, pause, _ := strings.Cut(text, "+")
	if pause == "" {
		pause = "0s"
	}
	return format.After{Step: step, Pause: duration(pause)}
}

// The meaning of every sort of expectation and bound, as a story of commits and steps.
func TestExpectations(t *testing.T) {
	cases := []struct {
		name    string
		expect  format.Expectation
		script  string
		ending  Ending
		verdict reports.Verdict
		at      string // "" is none
		message string // a part of it
	}{
		{"always holds", format.Expectation{Always: available, From: after("up")}, "1s web=1,2s web=2,3s ended up,9s web=3,20s", Ending{}, reports.Held, "", ""},
		{"always is violated at the very commit", format.Expectation{Always: available, From: after("up")}, "1s web=2,3s ended up,9.25s web=1,9.5s web=2,20s", Ending{}, reports.Failed, "9.25s",
			"was false at 9.25s (revision 2 changed Deployment a/web); it must hold from the end of step up to the end; availableReplicas was 1 at worst, below 2 for 250ms in one spell"},
		{"the worst of several spells, the last of which is open", format.Expectation{Always: available + " && true"}, "0s web=5,1s web=1,3s web=2,4s web=0,5s web=1,6s web=3,8s web=1,9s", Ending{}, reports.Failed, "0s", "availableReplicas was 0 at worst, below 2 for 5s in 4 spells, the last of which had not ended"},
		{"an always that ends is followed no further", format.Expectation{Always: available, From: after("up"), Until: after("cut")}, "1s web=2,2s ended up,3s web=1,4s began cut,5s web=0", Ending{}, reports.Failed, "3s", "was 1 at worst, below 2 for 1s in one spell, which had not ended"},
		{"the worst of a never", format.Expectation{Never: "2 <= get('Deployment', 'a/web').status.availableReplicas"}, "1s web=2,2s web=7,3s web=1,4s", Ending{}, reports.Failed, "1s", "availableReplicas was 7 at worst, not below 2 for 2s in one spell"},
		{"without numbers there is only the time", format.Expectation{Never: "exists('Deployment', 'a/web')"}, "1s web=2,2s web=-,3s web=1,4s", Ending{}, reports.Failed, "1s", "was true for 2s in 2 spells, the last of which had not ended"},
		{"never over an object that never existed", format.Expectation{Never: "get('Deployment', 'a/wep').status.availableReplicas == 0"}, "1s web=2,2s web=3", Ending{}, reports.Failed, "", "during the whole run, nothing matched get('Deployment', 'a/wep')"},
		{"which may be meant", format.Expectation{Never: "get('Deployment', 'a/wep').status.availableReplicas == 0", AllowEmpty: true}, "1s web=2,2s web=3", Ending{}, reports.Held, "", ""},
		{"always over an empty list is vacuous", format.Expectation{Always: "list('Pod', 'a').all(p, p.status.phase == 'Running')"},
			"1s web=2", Ending{}, reports.Failed, "", "during the whole run, nothing matched list('Pod', 'a')"},
		{"eventually over an empty list is, too", format.Expectation{Eventually: "list('Pod', 'a', 'app=x').size() == 0"}, "1s web=2", Ending{}, reports.Failed, "0s", "nothing matched list('Pod', 'a', 'app=x')"},
		{"one call that finds something is enough",
			format.Expectation{Always: "list('Pod', 'a').size() == 0 || get('Deployment', 'a/web').status.availableReplicas > 0",
				From: after("up")},
			"1s web=2,2s ended up,3s", Ending{}, reports.Failed, "", "list('Pod', 'a')"},
		{"of both get and list",
			format.Expectation{Always: "get('Deployment', 'a/web').status.availableReplicas > 0 && list('Pod', 'a').size() == 0",
				From: after("up")},
			"1s web=2,2s ended up,3s", Ending{}, reports.Held, "", ""},
		{"exists and events look for nothing", format.Expectation{Always: "!exists('Pod', 'a/b') && !events().exists(e, e.reason == 'Killing')"}, "1s web=2", Ending{}, reports.Held, "", ""},
		{"always counts absence as violated", format.Expectation{Always: available}, "1s web=2", Ending{}, reports.Failed, "0s", "was false at 0s (at the start): Deployment a/web does not exist; it must hold during the whole run"},
		{"always ends at until", format.Expectation{Always: available, From: after("up"), Until: after("cut")}, "1s web=2,3s ended up,5s began cut,6s web=0", Ending{}, reports.Held, "", ""},
		{"always with pauses", format.Expectation{Always: available, From: after("up+2s"), Until: after("cut+2s")}, "1s web=1,3s ended up,4s web=2,5.5s began cut,7s web=1", Ending{}, reports.Failed, "7s",
			"from 2s after the end of step up until 2s after the beginning of step cut"},
		{"always with a window that never opens", format.Expectation{Always: available, From: after("up"), Until: after("cut")}, "1s began cut,2s ended up", Ending{}, reports.NotSeen, "", "step cut began before step up had ended"},
		{"always over no time", format.Expectation{Always: available, From: after("up"), Until: after("cut")},
			"1s web=2,2s ended up,2s began cut,3s web=0", Ending{}, reports.NotSeen, "", "no time passed"},
		{"never over no time between pauses", format.Expectation{Never: available, From: after("up+3s"), Until: after("cut+1s")},
			"1s web=1,2s ended up,4s began cut,9s", Ending{}, reports.NotSeen, "", "no time passed"},
		{"always until the first step", format.Expectation{Always: "true", Until: after("up")}, "0s began up,9s", Ending{},
			reports.NotSeen, "", "no time passed"},
		{"always from the end of the run", format.Expectation{Always: available, From: after("up")}, "1s web=2,2s ended up", Ending{},
			reports.NotSeen, "", "the run ended as soon as"},
		{"always over the shortest time", format.Expectation{Always: available, From: after("up"), Until: after("cut+1ns")},
			"1s web=2,2s ended up,2s began cut,3s web=0", Ending{}, reports.Held, "", ""},
		{"a violation needs no time", format.Expectation{Always: available, From: after("up"), Until: after("cut")},
			"1s web=1,2s ended up,2s began cut", Ending{}, reports.Failed, "2s", "was false at 2s"},
		{"always without its step", format.Expectation{Always: available, From: after("up")}, "1s web=2", Ending{}, reports.NotSeen, "", "the run ended, before the end of step up"},
		{"finally in a broken run", format.Expectation{Finally: "false"}, "1s web=2", Ending{Why: "it was cancelled", Broken: true},
			reports.NotSeen, "", "not decided: it was cancelled"},
		{"always in a broken run", format.Expectation{Always: "true"}, "1s web=2", Ending{Why: "it was cancelled", Broken: true}, reports.NotSeen, "", "held so far, but it was cancelled"},
		{"never begins with its object", format.Expectation{Never: available}, "1s web=1,3s", Ending{}, reports.Held, "", ""},
		{"never fails at a deletion", format.Expectation{Never: available}, "1s web=1,2s web=-,3s web=1", Ending{}, reports.Failed, "2s",
			"Deployment a/web was deleted"},
		{"also beside an object that never was", format.Expectation{Never: "get('Pod', 'a/b').spec.hostPID || " + available},
			"1s web=1,2s web=-", Ending{}, reports.Failed, "2s", "Deployment a/web was deleted"},
		{"not after its window", format.Expectation{Never: available, Until: after("cut")}, "1s web=1,2s began cut,3s web=-", Ending{},
			reports.Held, "", ""},
		{"nor if it tests existence", format.Expectation{Never: "exists('Deployment', 'a/web') && " + available}, "1s web=1,2s web=-",
			Ending{}, reports.Held, "", ""},
		{"never is violated", format.Expectation{Never: available}, "1s web=1,2s web=2,3s web=1", Ending{}, reports.Failed, "2s", "was true at 2s (revision 2 changed Deployment a/web); it must never hold during the whole run"},
		{"eventually comes true", format.Expectation{Eventually: available, After: after("up"), Within: duration("10s")}, "3s ended up,9s web=2,30s", Ending{}, reports.Held, "9s", ""},
		{"eventually that is true at first says so", format.Expectation{Eventually: available, After: after("up"), Within: duration("10s")}, "1s web=2,3s ended up,30s", Ending{}, reports.Held, "3s", "already true when its window opened at 3s"},
		{"eventually turns false in its window", format.Expectation{Eventually: available, After: after("up"), Within: duration("10s")}, "1s web=2,3s ended up,5s web=1,30s", Ending{}, reports.Failed, "13s",
			"still false at 13s, 10s after the end of step up; it was true at first, when its window opened at 3s, and has been false since 5s; it must be true again within 10s"},
		{"eventually is true again in time", format.Expectation{Eventually: available, After: after("up"), Within: duration("10s")}, "1s web=2,3s ended up,5s web=1,9s web=2,30s", Ending{}, reports.Held, "9s",
			"then false from 5s, and true again at 9s"},
		{"eventually is true again, but not at the end of its window", format.Expectation{Eventually: available, After: after("up"), Within: duration("10s")}, "1s web=2,3s ended up,5s web=1,9s web=2,10s web=1,30s", Ending{}, reports.Failed, "13s", "false since 10s"},
		{"eventually may turn false after its window", format.Expectation{Eventually: available, After: after("up"), Within: duration("10s")}, "1s web=2,3s ended up,14s web=1,30s", Ending{}, reports.Held, "3s", "already true"},
		{"eventually is true again, but not for long enough", format.Expectation{Eventually: available, Within: duration("10s"), Stable: duration("5s"), After: after("up")}, "1s web=2,3s ended up,5s web=1,12s web=2,15s web=1,30s", Ending{}, reports.Failed, "15s", "held from 12s to 15s, which is less than 5s"},
		{"without within the window ends with the run", format.Expectation{Eventually: available, After: after("up")}, "1s web=2,3s ended up,5s web=1,30s", Ending{Why: "the time was up", TimedOut: true}, reports.Failed, "30s", "has been false since 5s"},
		{"without within it may turn false in between", format.Expectation{Eventually: available, After: after("up")}, "1s web=2,3s ended up,5s web=1,9s web=2,30s", Ending{}, reports.Held, "9s", "true again at 9s"},
		{"a run that ends within the window does not know", format.Expectation{Eventually: available, After: after("up"), Within: duration("10s")}, "1s web=2,3s ended up,5s", Ending{Why: "the time was up", TimedOut: true}, reports.NotSeen, "",
			"has held since 3s, but the time was up before the window had ended"},
		{"eventually that was false at first is decided when it is true", format.Expectation{Eventually: available, After: after("up"), Within: duration("10s")}, "1s web=1,3s ended up,5s web=2,6s web=1,30s", Ending{}, reports.Held, "5s", ""},
		{"eventually holds at once", format.Expectation{Eventually: available, After: after("up"), Within: duration("10s")}, "1s web=2,3s ended up", Ending{}, reports.Held, "3s", ""},
		{"eventually is late", format.Expectation{Eventually: available, After: after("up"), Within: duration("10s")}, "3s ended up,13.5s web=2", Ending{}, reports.Failed, "13s",
			"still false at 13s, 10s after the end of step up; it must come true within 10s: Deployment a/web does not exist"},
		{"eventually and stable", format.Expectation{Eventually: available, Within: duration("10s"), Stable: duration("5s")}, "8s web=2,14s", Ending{}, reports.Held, "8s", ""},
		{"eventually, lost, and again", format.Expectation{Eventually: available, Within: duration("10s"), Stable: duration("5s")}, "2s web=2,4s web=1,8s web=2,14s", Ending{}, reports.Held, "8s", ""},
		{"eventually, lost after its time", format.Expectation{Eventually: available, Within: duration("10s"), Stable: duration("5s")}, "8s web=2,11s web=1,14s", Ending{}, reports.Failed, "11s",
			"it held from 8s to 11s, which is less than 5s"},
		{"eventually, unless the run is out of time", format.Expectation{Eventually: available}, "1s web=1,30s", Ending{Why: "the time was up", TimedOut: true}, reports.Failed, "30s", "still false at 30s, 30s after the start"},
		{"eventually is not decided by a short run", format.Expectation{Eventually: available, Within: duration("1m")}, "1s web=1,30s", Ending{Why: "the run was cut at 30s"}, reports.NotSeen, "", "it was false when the run was cut at 30s"},
		{"not stable yet in a short run", format.Expectation{Eventually: available, Stable: duration("1m")}, "1s web=2,30s", Ending{Why: "the run was cut at 30s"}, reports.NotSeen, "", "held since 1s, but the run was cut at 30s before it had held for 1m0s"},
		{"an error is a failure, not a no", format.Expectation{Eventually: "get('Deployment', 'a/web').spec.template.spec.containers[0].image == 'x'", Within: duration("1m")}, "1s web=2,30s", Ending{}, reports.Failed, "1s", "cannot be evaluated at 1s: index out of bounds"},
		{"time alone changes the value", format.Expectation{Always: "since('up') < duration('10s')", From: after("up"), Until: after("cut")}, "3s ended up,14s began cut", Ending{}, reports.Failed, "14s", "was false at 14s (step cut began)"},
		{"time is looked at by every commit", format.Expectation{Never: "since('up') > duration('5s') && since('up') < duration('7s')", From: after("up")}, "3s ended up,9s other=1,30s", Ending{}, reports.Failed, "9s", "(at revision 1)"},
		{"waits for time at its deadline", format.Expectation{Eventually: "since('up') >= duration('8s')", After: after("up"), Within: duration("8s")}, "3s ended up,30s", Ending{}, reports.Held, "11s", ""},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t)
			w.expect(c.expect)
			w.play(c.script)
			got := w.judge.Finish(c.ending)[0]
			at := ""
			if got.At != nil {
				at = time.Duration(*got.At * 1e9).Round(time.Millisecond).String()
			}
			if got.Verdict != c.verdict || at != c.at || !strings.Contains(got.Message, c.message) {
				t.Errorf("got %s at %q: %s\nwant %s at %q: %s", got.Verdict, at, got.Message, c.verdict, c.at, c.message)
			}
			if got.Verdict == reports.Failed && len(got.Sides) == 0 && !strings.Contains(got.Message, "no object was ever found") && !strings.Contains(got.Message, "was true for") {
				t.Error("a failure shows no values")
			}
		})
	}
}

// A run goes on for verdicts that time will bring, and only for those.
func TestUndecided(t *testing.T) {
	cases := []struct {
		expect format.Expectation
		want   bool
	}{
		{format.Expectation{Always: "true"}, false},
		{format.Expectation{Always: "true", Until: after("up+5s")}, true},
		{format.Expectation{Always: "true", From: after("up+5s")}, true},
		{format.Expectation{Never: "true"}, false},
		{format.Expectation{Eventually: available}, true},
		{format.Expectation{Eventually: "true", Stable: duration("1m")}, true},
		{format.Expectation{Eventually: "true"}, false},
		{format.Expectation{Eventually: "true", Within: duration("1m")}, true}, // It may turn false.
	}
	for _, c := range cases {
		w := newWorld(t)
		w.expect(c.expect)
		w.play("1s began up,2s ended up")
		if got := w.judge.Undecided(); got != c.want {
			t.Errorf("%+v: undecided %v", c.expect, got)
		}
	}
}

// counter counts how often the store is asked.
type counter struct {
	fakeStore
	asked int
}

func (c *counter) Get(r *api.Resource, key string) (api.Object, bool) {
	c.asked++
	return c.fakeStore.Get(r, key)
}

// Commits of other kinds, and of other objects, cost nothing.
func TestOnlyTouchedExpressionsAreEvaluated(t *testing.T) {
	w := newWorld(t)
	source := &counter{fakeStore: w.store}
	w.judge = New(w.sim, source)
	w.expect(format.Expectation{Never: available})
	w.judge.Begin()
	before := source.asked
	w.judge.Commit(1, []Change{{Resource: api.Leases, Key: "kube-node-lease/n1"}, {Resource: api.Deployments, Key: "a/other"}})
	if source.asked != before {
		t.Errorf("%d looks at objects that no commit has touched", source.asked-before)
	}
	w.judge.Commit(2, []Change{{Resource: api.Deployments, Key: "a/web"}, {Resource: api.Deployments, Key: "a/web"}})
	if source.asked != before+1 {
		t.Errorf("%d evaluations of one commit", source.asked-before)
	}
}

// An expectation on a view is evaluated when the view changes, not when the store does.
func TestViews(t *testing.T) {
	w := newWorld(t)
	cache := fakeStore{}
	w.judge.AddView("apiserver-1", cache)
	w.expect(format.Expectation{Eventually: available, View: "apiserver-1"})
	w.judge.Begin()
	w.commit("web", "2")
	if !w.judge.Undecided() {
		t.Error("the store's commit was taken for the cache's")
	}
	cache["Deployment a/web"] = w.store["Deployment a/web"]
	w.judge.ViewChanged("apiserver-1", Change{Resource: api.Deployments, Key: "a/web"})
	if w.judge.Undecided() {
		t.Error("the cache's change was not seen")
	}
	p, err := expressions.Compile("true", nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := w.judge.Expect(&format.Expectation{Always: "true", View: "apiserver-7"}, p); err == nil {
		t.Error("an expectation on a view that does not exist was taken")
	}
}

func TestWaits(t *testing.T) {
	w := newWorld(t)
	compile := func(text string) *Wait {
		p, err := expressions.Compile(text, nil)
		if err != nil {
			t.Fatal(err)
		}
		return w.judge.Await(p)
	}
	wait, broken := compile(available), compile("get('Deployment', 'a/web').spec.template.spec.containers[0].image == 'x'")
	if wait.IsSet() || broken.IsSet() || wait.Absent != "Deployment a/web does not exist" {
		t.Fatalf("before the object is there: %v, %v, %q", wait.IsSet(), broken.IsSet(), wait.Absent)
	}
	w.commit("web", "1")
	if wait.IsSet() || !broken.IsSet() || broken.Err == nil {
		t.Fatalf("too early: %v; error %v", wait.IsSet(), broken.Err)
	}
	if got := wait.Explain(); !slices.Equal(got, []string{`get("Deployment", "a/web").status.availableReplicas is 1`}) {
		t.Errorf("explained by %q", got)
	}
	w.commit("web", "2")
	if !wait.IsSet() || wait.Err != nil {
		t.Errorf("the wait is not over: %v", wait.Err)
	}
}

// A judge that remembers every commit and evaluates everything at each agrees with the one that looks only where
// something was touched.
func TestAgreesWithEvaluatingEverything(t *testing.T) {
	for seed := range uint64(200) {
		w := newWorld(t)
		stream := w.sim.Stream(fmt.Sprint("seed ", seed))
		w.expect(format.Expectation{Never: "get('Deployment', 'a/web').status.availableReplicas == 3 && get('Deployment', 'a/db').status.availableReplicas == 3"})
		w.judge.Begin()
		naive := int64(0)
		for range 30 {
			name := []string{"web", "db", "other"}[stream.Int63n(0, 3)]
			w.commit(name, fmt.Sprint(stream.Int63n(1, 4)))
			three := func(name string) bool {
				o, ok := w.store["Deployment a/"+name]
				return ok && o.(*appsv1.Deployment).Status.AvailableReplicas == 3
			}
			if naive == 0 && three("web") && three("db") {
				naive = w.revision
			}
		}
		got := w.judge.Finish(Ending{})[0]
		if (got.Verdict == reports.Failed) != (naive > 0) || naive > 0 && !strings.Contains(got.Message, fmt.Sprintf("(revision %d ", naive)) {
			t.Fatalf("seed %d: %s %s, want a violation at revision %d", seed, got.Verdict, got.Message, naive)
		}
	}
}
