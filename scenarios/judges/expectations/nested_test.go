package expectations

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
)

// nestedDrawer draws loops in up to three levels. pods are the variables of the loops around it. They may hide each other.
type nestedDrawer struct {
	t    *rapid.T
	pods []string
}

// one draws a form, in which $p is the innermost variable, $q is any, $c is a condition and $s is a statement.
func (d nestedDrawer) one(forms ...string) string {
	text := rapid.SampledFrom(forms).Draw(d.t, "form")
	if len(d.pods) > 0 {
		text = strings.NewReplacer("$p", d.pods[len(d.pods)-1], "$q", rapid.SampledFrom(d.pods).Draw(d.t, "variable")).Replace(text)
	}
	if strings.Contains(text, "$c") {
		text = strings.ReplaceAll(text, "$c", "("+d.condition()+")")
	}
	if strings.Contains(text, "$s") {
		text = strings.ReplaceAll(text, "$s", "("+d.statement()+")")
	}
	return text
}

func (d nestedDrawer) condition() string {
	simple := d.one(`$p.status.phase == $q.status.phase`, `$p.metadata.name < $q.metadata.name`, `ready($p) != ready($q)`, `ready($p)`,
		`$p.metadata.labels['app'] == $q.metadata.labels.app`, `has($q.status.conditions)`, `$p == $q`, `$p.status != $q.status`,
		`dyn($p).status.phase == 'Failed'`, `[$p, 1][0].status.phase == 'Failed'`, `{'k': $q}.k.status.phase == 'Failed'`,
		`(true ? $p.status : $q.status).phase == 'Failed'`, `$q in list('Pod', 'a')`, `ready(get('Pod', 'b/' + $q.metadata.name))`,
		`exists('Node', $p.metadata.name)`, `list('Node').exists(n, n.metadata.name == $q.metadata.name && n.spec.unschedulable)`,
		`$q.spec.containers.exists(c, list('Pod', 'b').exists(o, o.metadata.name == c.name))`,
		`$q.metadata.labels.exists(k, list('Pod', 'a', k).size() > 1)`, `$p.metadata.name == 'x' && now.getSeconds() % 2 == 0`)
	if len(d.pods) == 3 {
		return simple
	}
	return d.one(simple, `$s`, simple+` || $s`, simple+` && !$s`)
}

func (d nestedDrawer) statement() string {
	lists := []string{`list('Pod')`, `list('Pod', 'a')`, `list('Pod', 'a', 'app=web')`, `(list('Pod', 'b') + list('Pod', 'a'))`}
	if len(d.pods) > 0 {
		lists = append(lists, `list('Pod', $q.metadata.namespace)`, `list('Pod', '', 'app=' + $q.metadata.labels['app'])`)
	}
	list := d.one(lists...)
	d.pods = append(slices.Clip(d.pods), d.one("p", "q", "r"))
	list += d.one(``, ``, `.filter($p, $c)`, `.map($p, $c, $q)`, `.filter($p, ready($p)).filter($p, $c)`)
	return list + d.one(`.all($p, $c)`, `.exists($p, $c)`, `.exists_one($p, $c)`, `.size() % 2 == 0`, `[0].status.phase == 'Failed'`,
		`.map($p, $c).distinct().size() == 1`, `.map($p, $p.metadata.name).join() < 'xz'`,
		`.sortBy($p, $p.metadata.name)[0].status.phase == 'Failed'`)
}

// nodeStore adds one node to a podStore.
type nodeStore struct {
	podStore
	node *corev1.Node
}

func (s *nodeStore) Get(r *api.Resource, key string) (api.Object, bool) {
	if r == api.Nodes && s.node != nil {
		return s.node, key == s.node.Name
	}
	return s.podStore.Get(r, key)
}

func (s *nodeStore) List(r *api.Resource, namespace string, selector labels.Selector) []api.Object {
	if r == api.Nodes && s.node != nil {
		return []api.Object{s.node}
	}
	return s.podStore.List(r, namespace, selector)
}

func (s *nodeStore) drawChange(t *rapid.T) Change {
	one := nestedDrawer{t: t}.one
	key := one("a/x", "x", "a/y", "a/z", "b/x", "b/y")
	phase := corev1.PodPhase(one("Running", "Failed", "Pending", ""))
	if key != "x" {
		return s.set(key, one("web", "web", "web", "db", ""), phase)
	}
	s.node = nil
	if phase != "" {
		s.node = &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: key}, Spec: corev1.NodeSpec{Unschedulable: phase == corev1.PodFailed}}
	}
	return Change{Resource: api.Nodes, Key: key}
}

func TestNestedLoopsAgreeWithEvaluatingFromScratchAtEachCommit(t *testing.T) {
	w := newWorld(t)
	rapid.Check(t, func(t *rapid.T) {
		text := nestedDrawer{t: t}.statement()
		remembering, err := expressions.Compile(text, nil)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		scratch, _ := expressions.Compile(text, nil)
		store := &nodeStore{podStore: podStore{pods: map[string]api.Object{}}}
		view := &expressions.CountingView{View: New(w.sim, store).View()}
		for range 25 {
			for range rapid.IntRange(1, 3).Draw(t, "changes") {
				if c := store.drawChange(t); remembering.TouchedBy(c.Resource, c.Key, c.Old, c.New) {
					view.Changed(c.Resource, c.Key)
				}
			}
			got, want := fmt.Sprint(remembering.Eval(view)), fmt.Sprint(scratch.Eval(view.View))
			if got != want {
				t.Fatalf("%s is %s; from scratch %s", text, got, want)
			}
			if got, want := remembering.Found.Missed(), scratch.Found.Missed(); !reflect.DeepEqual(got, want) {
				t.Fatalf("%s has missed %v; from scratch %v", text, got, want)
			}
		}
	})
}

func TestAMapLooksUpNothingAfterAnItemHasFailed(t *testing.T) {
	const twin = `get('Pod', 'b/' + p.metadata.name).status.phase`
	w, store := newWorld(t), &podStore{pods: map[string]api.Object{}}
	for _, key := range []string{"a/x", "a/y"} {
		store.set(key, "web", corev1.PodRunning)
	}
	for _, text := range []string{
		`list('Pod', 'a').map(p, ` + twin + `).distinct().size() == 1`,
		`list('Pod', 'a').map(p, ` + twin + `).exists(phase, phase == 'Failed')`,
		`list('Pod', 'a').map(p, p.metadata.name != 'z', ` + twin + `).size() == 1`,
	} {
		program, err := expressions.Compile(text, nil)
		if err != nil {
			t.Fatal(err)
		}
		value, err := program.Eval(&expressions.CountingView{View: New(w.sim, store).View()})
		if got := fmt.Sprint(program.Found.Missed()); got != "[get('Pod', 'b/x')]" {
			t.Errorf("%s is %t, %v, and has missed %s", text, value, err, got)
		}
	}
}

func TestANestedLoopDoesNotListAgainForAFieldThatItDoesNotRead(t *testing.T) {
	const pods = 50
	w, store := newWorld(t), &podStore{pods: map[string]api.Object{}}
	w.judge = New(w.sim, store)
	w.expect(format.Expectation{Always: `list('Pod').all(p, list('Pod').filter(q, q.metadata.name == p.metadata.name).size() == 1)`})
	w.judge.Begin()
	for _, c := range []struct {
		phase corev1.PodPhase
		most  int
	}{{corev1.PodPending, pods * pods}, {corev1.PodRunning, pods}} {
		store.returned = 0
		for i := range pods {
			w.judge.Commit(1, []Change{store.set(fmt.Sprint("a/", i), "web", c.phase)})
		}
		if _, failed := w.judge.FirstFailure(); failed || store.returned > c.most {
			t.Errorf("%s: read %d pods, want at most %d; failed: %v", c.phase, store.returned, c.most, failed)
		}
	}
}

func TestAnExpressionBeyondTheCostLimitIsNeverMet(t *testing.T) {
	const costly = `list('Pod').all(p, lists.range(20000).distinct().size() > 0)`
	for _, e := range []format.Expectation{{Always: costly + " || true"}, {Never: costly + " && false"}, {Eventually: costly}} {
		w, store := newWorld(t), &podStore{pods: map[string]api.Object{}}
		store.set("a/x", "web", corev1.PodRunning)
		w.judge = New(w.sim, store)
		w.expect(e)
		w.judge.Begin()
		if got := w.judge.Finish(Ending{})[0]; got.Verdict != reports.Failed || !strings.Contains(got.Message, "take a loop away") {
			t.Errorf("%s: %s, %s", got.Text, got.Verdict, got.Message)
		}
	}
}
