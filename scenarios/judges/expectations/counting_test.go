package expectations

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/scenarios/observe/disturbance"
	"github.com/fauxkube/fauxkube/sim"
)

// podStore holds pods by key, and counts those that it returns.
type podStore struct {
	fakeStore
	pods     map[string]api.Object
	returned int
}

func (s *podStore) Get(r *api.Resource, key string) (api.Object, bool) {
	s.returned++
	o, ok := s.pods[key]
	return o, ok && r == api.Pods
}

func (s *podStore) List(r *api.Resource, namespace string, selector labels.Selector) (found []api.Object) {
	for _, key := range slices.Sorted(maps.Keys(s.pods)) {
		if o := s.pods[key]; r == api.Pods && (namespace == "" || o.GetNamespace() == namespace) && selector.Matches(labels.Set(o.GetLabels())) {
			found = append(found, o)
		}
	}
	s.returned += len(found)
	return found
}

// set deletes the pod if the phase is empty.
func (s *podStore) set(key, app string, phase corev1.PodPhase) Change {
	c := Change{Resource: api.Pods, Key: key, Old: s.pods[key]}
	if delete(s.pods, key); phase != "" {
		namespace, name := api.SplitKey(key)
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}, Status: corev1.PodStatus{Phase: phase}}
		pod.Spec.Containers = []corev1.Container{{Name: app}, {Name: name}}
		if phase == corev1.PodRunning {
			pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
		}
		if app != "" {
			pod.Labels = map[string]string{"app": app}
		}
		s.pods[key], c.New = pod, pod
	}
	return c
}

func drawExpression(t *rapid.T) string {
	if rapid.Bool().Draw(t, "nested") {
		return nestedDrawer{t: t}.statement()
	}
	one := func(choices ...string) string { return rapid.SampledFrom(choices).Draw(t, "part") }
	condition := func() string {
		return one(`p.status.phase == 'Running'`, `p.status.phase != 'Failed'`, `p.metadata.labels['app'] == 'web'`, `p.metadata.labels.exists(k, k == 'app')`,
			`['x', 'y'].exists(n, n == p.metadata.name)`, `exists('Pod', 'b/' + p.metadata.name)`, `p.status.phase == 'Running' || now.getSeconds() > 9`)
	}
	statement := func() string {
		list := one(`list('Pod')`, `list('Pod', 'a')`, `list('Pod', 'a', 'app=web')`, `list('Pod', '', 'app!=web')`, `list('Pod', 'b', 'app in (web, db)')`, `events()`)
		if list == `events()` {
			return list + `.all(e, e.count < 3)`
		}
		list += one(``, ``, `.filter(p, `+condition()+`)`, `.map(p, `+condition()+`, p)`)
		return one(list+`.all(p, `+condition()+`)`, list+`.exists(p, `+condition()+`)`, list+`.exists_one(p, `+condition()+`)`, list+`.size() < 3`,
			`size(`+list+`) == 1`, `[true, false, true, true, true, false, true][size(`+list+`)]`, `[1, 2].all(n, `+list+`.size() != n)`,
			`['x', 'z'].exists(n, `+list+`.exists(p, p.metadata.name == n))`)
	}
	return fmt.Sprintf(one(`%[1]s`, `%[1]s`, `%s && %s`, `%s || !(%s)`, `(%s) ? %s : false`), statement(), statement())
}

func drawExpectation(t *rapid.T) format.Expectation {
	text, outside := drawExpression(t), &format.OutsideFaults{Recovery: new(duration("1s"))}
	return rapid.SampledFrom([]format.Expectation{
		{Always: text, OutsideFaults: outside}, {Always: text}, {Never: text, From: after("up")}, {Eventually: text, Stable: duration("3s")}, {Finally: text},
	}).Draw(t, "kind")
}

// twinJudges are one that counts and one that evaluates from scratch, with the same expectations.
type twinJudges struct {
	judges   [2]*Judge
	trackers [2]*disturbance.Tracker
	waits    [2]*Wait
}

func newTwinJudges(t *rapid.T, s *sim.Simulation, store Source) *twinJudges {
	tw := &twinJudges{}
	specs := rapid.SliceOfN(rapid.Custom(drawExpectation), 1, 2).Draw(t, "expectations")
	awaited := drawExpression(t)
	compile := func(text string) *expressions.Program {
		p, err := expressions.Compile(text, nil)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		return p
	}
	for i := range tw.judges {
		j := New(s, store)
		j.fromScratch, tw.judges[i], tw.trackers[i] = i == 1, j, disturbance.NewTracker(s)
		for _, e := range specs {
			e.ID = e.Always + e.Never + e.Eventually + e.Finally
			if err := j.Expect(&e, compile(e.ID)); err != nil {
				t.Fatal(err)
			}
		}
		j.Track(tw.trackers[i])
		j.Begin()
		tw.waits[i] = j.Await(compile(awaited))
	}
	return tw
}

// compare evaluates every expression, including those that are decided.
func (tw *twinJudges) compare(t *rapid.T) {
	for n, counting := range tw.judges[0].trials {
		scratch := tw.judges[1].trials[n]
		got, gotErr := counting.watch.program.Eval(counting.watch.view)
		want, wantErr := scratch.watch.program.Eval(scratch.watch.view)
		if got != want || fmt.Sprint(gotErr) != fmt.Sprint(wantErr) {
			t.Fatalf("%s is %v, %v; from scratch %v, %v", counting.result.ID, got, gotErr, want, wantErr)
		}
	}
}

func TestCountingAgreesWithEvaluatingFromScratch(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s, store := sim.New(sim.Config{NoWatchdog: true}), &podStore{pods: map[string]api.Object{}}
		defer s.Close()
		change := rapid.Custom(func(t *rapid.T) Change {
			return store.set(rapid.SampledFrom([]string{"a/x", "a/y", "a/z", "b/x", "b/y", "b/z"}).Draw(t, "key"), rapid.SampledFrom([]string{"web", "web", "db", ""}).Draw(t, "app"),
				rapid.SampledFrom([]corev1.PodPhase{corev1.PodRunning, corev1.PodRunning, corev1.PodFailed, ""}).Draw(t, "phase"))
		})
		for range rapid.IntRange(0, 6).Draw(t, "pods") {
			change.Draw(t, "pod")
		}
		tw := newTwinJudges(t, s, store)
		for second := range int64(25) {
			if err := s.Run(sim.Time(time.Duration(second) * time.Second)); err != nil {
				t.Fatal(err)
			}
			var changes []Change
			for range rapid.IntRange(0, 3).Draw(t, "changes") {
				changes = append(changes, change.Draw(t, "change"))
			}
			for i, j := range tw.judges {
				switch j.Commit(second+1, changes); second {
				case 5:
					j.StepEnded("up")
				case 8:
					tw.trackers[i].Begin("fault", true)
				case 14:
					tw.trackers[i].End("fault")
				}
			}
			if a, b := tw.waits[0], tw.waits[1]; a.IsSet() != b.IsSet() || fmt.Sprint(a.Err) != fmt.Sprint(b.Err) {
				t.Fatalf("the wait is %v, %v; from scratch %v, %v", a.IsSet(), a.Err, b.IsSet(), b.Err)
			}
			if rapid.Bool().Draw(t, "compare") {
				tw.compare(t)
			}
		}
		got, want := tw.judges[0].Finish(Ending{}), tw.judges[1].Finish(Ending{})
		for _, e := range slices.Concat(got, want) {
			if e.Problem != nil { // The objects are in the order in which they were first read, and counting reads them as they change.
				slices.SortFunc(e.Problem.Objects, func(a, b reports.Ref) int { return strings.Compare(a.String(), b.String()) })
			}
		}
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("the verdicts are\n%+v\nand from scratch\n%+v", got, want)
		}
	})
}

// CEL's all is false if one element is, even if others fail. filter fails if any element does.
func TestAFilterThatFailsForOneObjectFailsAll(t *testing.T) {
	store := &podStore{pods: map[string]api.Object{}}
	store.set("a/x", "web", corev1.PodFailed)
	store.set("a/y", "", corev1.PodRunning)
	for text, fails := range map[string]bool{
		`list('Pod').filter(p, p.metadata.labels['app'] == 'web').all(p, false)`: true,
		`list('Pod').all(p, p.metadata.labels['app'] != 'web')`:                  false,
	} {
		w := newWorld(t)
		w.judge = New(w.sim, store)
		w.expect(format.Expectation{Always: text})
		watch := w.judge.trials[0].watch
		if value, err := watch.program.Eval(watch.view); value || (err != nil) != fails {
			t.Errorf("%s is %v, %v", text, value, err)
		}
	}
}

func TestObjectsThatAViewHidesAreNotCounted(t *testing.T) {
	w, store := newWorld(t), &podStore{pods: map[string]api.Object{}}
	w.judge = New(w.sim, store)
	w.expect(format.Expectation{Always: `list('Pod').size() == 0`})
	watch := w.judge.trials[0].watch
	watch.counting.Hides = func(_ *api.Resource, key string) bool { return key == "a/hidden" }
	for _, key := range []string{"", "a/hidden", "a/shown"} {
		if key != "" {
			store.set(key, "web", corev1.PodRunning)
			watch.counting.Changed(api.Pods, key)
		}
		if empty, err := watch.program.Eval(watch.view); err != nil || empty != (key != "a/shown") {
			t.Errorf("after %q, the list is empty: %v, %v", key, empty, err)
		}
	}
}

func TestACommitCostsWhatItChanges(t *testing.T) {
	for _, text := range []string{
		`list('Pod').all(p, p.status.phase != 'Failed')`, `list('Pod', 'a').filter(p, p.status.phase == 'Pending').size() < 500`,
		`!list('Pod', 'a', 'app=web').exists(p, p.metadata.labels.exists(k, k == 'canary'))`, `list('Pod').filter(p, p.status.phase == 'Failed').all(p, false)`,
	} {
		w, store := newWorld(t), &podStore{pods: map[string]api.Object{}}
		w.judge = New(w.sim, store)
		w.expect(format.Expectation{Always: text})
		w.judge.Begin()
		for i := range int64(200) {
			w.judge.Commit(i+1, []Change{store.set(fmt.Sprint("a/", i), "web", corev1.PodPending)})
		}
		if _, failed := w.judge.FirstFailure(); failed || store.returned < 200 || store.returned > 2*200 {
			t.Errorf("%s: 200 commits read %d pods; failed: %v", text, store.returned, failed)
		}
	}
}
