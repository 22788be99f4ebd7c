package expressions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// fixture is a View of a few objects.
type fixture struct {
	objects map[*api.Resource][]api.Object
}

func (f fixture) Get(r *api.Resource, key string) (api.Object, bool) {
	for _, o := range f.objects[r] {
		if api.KeyOf(o) == key {
			return o, true
		}
	}
	return nil, false
}

func (f fixture) List(r *api.Resource, namespace string, selector labels.Selector) []api.Object {
	var found []api.Object
	for _, o := range f.objects[r] {
		if (namespace == "" || o.GetNamespace() == namespace) && selector.Matches(labels.Set(o.GetLabels())) {
			found = append(found, o)
		}
	}
	return found
}

func (fixture) File(claim, path string) (string, bool) {
	return "kept\n", claim == "default/data" && path == "log"
}

func (fixture) Metric(name string, set map[string]string) (float64, bool) {
	return 42, name == "known" && (len(set) == 0 || set["verb"] == "GET")
}

func (fixture) Now() time.Time { return time.Date(2026, 1, 1, 0, 1, 0, 0, time.UTC) }

func (fixture) Since(step string) (time.Duration, bool) { return 90 * time.Second, step == "cut" }

func small() fixture {
	created := metav1.NewTime(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
	pod := func(name, app string) *corev1.Pod {
		return &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name, Labels: map[string]string{"app": app}, CreationTimestamp: created},
			Spec: corev1.PodSpec{NodeName: "n1", Containers: []corev1.Container{{
				Name: "c", Image: "web", Ports: []corev1.ContainerPort{{ContainerPort: 80}},
				Resources:      corev1.ResourceRequirements{Requests: corev1.ResourceList{"cpu": resource.MustParse("250m")}},
				ReadinessProbe: &corev1.Probe{ProbeHandler: corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Port: intstr.FromString("http")}}},
			}}},
			Status: corev1.PodStatus{Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}},
		}
	}
	return fixture{map[*api.Resource][]api.Object{
		api.Deployments: {&appsv1.Deployment{
			ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}, Status: appsv1.DeploymentStatus{AvailableReplicas: 2},
		}},
		api.Pods:   {pod("web-1", "web"), pod("web-2", "web"), pod("db-1", "db")},
		api.Events: {&corev1.Event{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "e"}, Reason: "Scheduled"}},
		api.Nodes:  {&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "n1"}}},
	}}
}

func TestExpressions(t *testing.T) {
	for _, text := range []string{
		"get('Deployment', 'shop/web').status.availableReplicas == 2",
		"get('Deployment', 'shop/web').status.updatedReplicas == 0",
		"get('Deployment', 'shop/web').spec.replicas == 0", // An absent optional number.
		"get('Deployment', 'shop/web').spec.strategy.rollingUpdate.maxSurge == 0",
		"!has(get('Deployment', 'shop/web').spec.replicas)",
		"get('apps/v1/Deployment', 'shop/web').kind == '' || true",
		"list('Pod', 'shop', 'app=web').size() == 2",
		"list('Pod').all(p, p.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True'))",
		"list('pods', 'shop').filter(p, p.metadata.labels['app'] == 'db').size() == 1",
		"list('Pod', 'other').size() == 0",
		"list('Pod', '', 'app in (web, db)').map(p, p.metadata.name) == ['web-1', 'web-2', 'db-1']",
		"exists('Node', 'n1') && !exists('Node', 'n2')",
		"events().exists(e, e.reason == 'Scheduled')",
		"metric('known') == 42.0 && metric('known', 'verb=GET') > 41.0",
		"file('default/data', 'log') == 'kept\\n'",
		"now - get('Pod', 'shop/web-1').metadata.creationTimestamp == duration('60s')",
		"since('cut') >= duration('1m30s')",
		"get('Pod', 'shop/web-1').spec.containers[0].resources.requests['cpu'] == quantity('250m')",
		"ready(get('Pod', 'shop/web-1')) && list('Pod').all(p, ready(p)) && !ready(get('Node', 'n1'))",
		"get('Pod', 'shop/web-1').spec.containers[0].readinessProbe.httpGet.port == 'http'",
		"get('Pod', 'shop/web-1').spec.containers[0].ports[0].containerPort in [80, 443]",
		"get('Pod', 'shop/web-1').metadata.deletionTimestamp < now",
	} {
		p, err := Compile(text, nil)
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		if ok, err := p.Eval(small()); err != nil || !ok {
			t.Errorf("%s: %v, %v; %v", text, ok, err, p.Explain(small()))
		}
	}
}

func TestMistakesInExpressions(t *testing.T) {
	for text, want := range map[string]string{
		"get('Deployment', 'shop/web').status.availableReplica == 2": "column 37: undefined field 'availableReplica'",
		"get('Deployment', 'shop/web').status.availableReplicas":     "the expression gives a int: want true or false",
		"get('Deploymint', 'shop/web').status.x == 1":                `column 5: "Deploymint" is not a kind that is served here: want a literal such as 'Pod'`,
		"1 ==":                        "column 5: Syntax error",
		"get('Pod', 'a/b').spec == 3": "column 24: found no matching overload for '_==_'",
		"ready(1)":                    "column 6: found no matching overload for 'ready'",
		// What can never find anything.
		"exists('apps/v1/Pod', 'a/b')":               `column 8: "apps/v1/Pod" is not a kind that is served here`,
		"exists('Pod', 'web')":                       `column 15: "web" has no namespace, and a Pod is in one: want 'default/web'`,
		"exists('Node', 'default/n1')":               `column 16: "default/n1" has a namespace, and a Node is in none: want 'n1'`,
		"exists('Pod', 'a/')":                        `column 15: "" is not the name of an object`,
		"exists('Pod', 'a/b/c')":                     `column 15: "b/c" is not the name of an object`,
		"exists('Pod', 'A b/c')":                     `column 15: "A b" is not a namespace`,
		"list('Pod', 'app=web').size() == 0":         `column 13: "app=web" is not a namespace: a label selector is the third argument, as in list('Pod', '', 'app=web')`,
		"list('Node', 'default').size() == 0":        `column 14: a Node is in no namespace: want ''`,
		"list('Pod', '', 'app in web').size() == 0":  `column 17: the label selector "app in web": `,
		"list('Pod', '', 'app==a==b').size() == 0":   `column 17: the label selector "app==a==b": `,
		"list('Pod', '', '-app- = web').size() == 0": `column 17: the label selector "-app- = web": `,
	} {
		if _, err := Compile(text, nil); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s:\ngot  %v\nwant %s", text, err, want)
		}
	}
}

func TestAbsentObjectsAreToldFromErrors(t *testing.T) {
	p, err := Compile("get('Pod', 'shop/none').status.phase == 'Running'", nil)
	if err != nil {
		t.Fatal(err)
	}
	var absent *AbsentError
	if _, err := p.Eval(small()); !errors.As(err, &absent) || absent.What != "Pod shop/none does not exist" {
		t.Errorf("Eval returned %v", err)
	}
	if p, err = Compile("[1, 2][int(metric('known'))] == 1", nil); err != nil {
		t.Fatal(err)
	}
	if _, err := p.Eval(small()); err == nil || errors.As(err, &absent) {
		t.Errorf("an index out of range gave %v", err)
	}
}

func TestProgramsSayWhatTheyRead(t *testing.T) {
	p, err := Compile("list('Pod').all(p, exists('Node', p.spec.nodeName)) && "+
		"since('cut') > duration('1s') && metric('m') > 0.0 && events().size() > 0", nil)
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Contains(p.Reads, api.Pods) || !slices.Contains(p.Reads, api.Nodes) || !slices.Contains(p.Reads, api.Events) || len(p.Reads) != 3 {
		t.Errorf("reads %d kinds", len(p.Reads))
	}
	if !p.ReadsTime || !p.ReadsMetrics || !slices.Equal(p.Steps, []string{"cut"}) {
		t.Errorf("time %v, metrics %v, steps %v", p.ReadsTime, p.ReadsMetrics, p.Steps)
	}
}

func TestExplainGivesBothSides(t *testing.T) {
	p, err := Compile("get('Deployment', 'shop/web').status.availableReplicas >= list('Pod').size() && true", nil)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{`get("Deployment", "shop/web").status.availableReplicas is 2`, `list("Pod").size() is 3`}
	if got := p.Explain(small()); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Of all and exists, the elements that decided are named.
func TestExplainNamesTheElements(t *testing.T) {
	for text, want := range map[string]string{
		"list('Pod').all(p, p.metadata.labels['app'] == 'db')":                 `list("Pod").filter(p, !(p.metadata.labels["app"] == "db")) is a list of 2: shop/web-1, shop/web-2`,
		"list('Pod').exists(p, p.metadata.labels['app'] == 'db') && true":      `list("Pod").filter(p, p.metadata.labels["app"] == "db") is a list of 1: shop/db-1`,
		"!events().exists(e, e.reason == 'Killing')":                           `events().filter(e, e.reason == "Killing") is a list of 0`,
		"list('Pod').filter(p, p.metadata.labels['app'] == 'web').size() == 3": `list("Pod").filter(p, p.metadata.labels["app"] == "web").size() is 2`,
		"list('Pod').map(p, p.metadata.name) == ['x']":                         `list("Pod").map(p, p.metadata.name) is a list of 3`,
	} {
		p, err := Compile(text, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := p.Explain(small()); len(got) == 0 || got[0] != want {
			t.Errorf("%s\ngot  %q\nwant %s", text, got, want)
		}
	}
}

// A program is evaluated again only where a commit can change its value.
func TestProgramsSayWhatTouchesThem(t *testing.T) {
	cases := []struct {
		text     string
		resource *api.Resource
		key      string
		want     bool
	}{
		{"get('Pod', 'a/b').status.phase == 'Running'", api.Pods, "a/b", true},
		{"get('Pod', 'a/b').status.phase == 'Running'", api.Pods, "a/c", false},
		{"get('Pod', 'a/b').status.phase == 'Running'", api.Nodes, "a/b", false},
		{"exists('Node', 'n1')", api.Nodes, "n1", true},
		{"get('Pod', 'a/' + 'b').status.phase == 'Running'", api.Pods, "z/z", true},
		{"list('Pod', 'a').size() > 0", api.Pods, "a/b", true},
		{"list('Pod', 'a').size() > 0", api.Pods, "b/b", false},
		{"list('Pod', '').size() > 0", api.Pods, "b/b", true},
		{"list('Pod').size() > 0 && exists('Pod', 'a/b')", api.Pods, "b/b", true},
		{"list('Pod', 'a').all(p, exists('Node', p.spec.nodeName))", api.Nodes, "n7", true},
		{"events().size() == 0", api.Events, "x/y", true},
	}
	for _, c := range cases {
		p, err := Compile(c.text, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := p.TouchedBy(c.resource, c.key, nil, nil); got != c.want {
			t.Errorf("%s: touched by %s %s: %v, want %v", c.text, c.resource.Kind, c.key, got, c.want)
		}
	}
}

func TestObjectsArePrintedOnRequest(t *testing.T) {
	p, err := Compile("get('Deployment', 'shop/web').spec.template.spec.containers[0].image == 'x'", nil)
	if err != nil {
		t.Fatal(err)
	}
	if got := p.Objects(small()); len(got) != 1 || !strings.HasPrefix(got[0], `get("Deployment", "shop/web") is {`) {
		t.Errorf("got %q", got)
	}
}

func BenchmarkEval(b *testing.B) {
	p, err := Compile("get('Deployment', 'shop/web').status.availableReplicas >= 2", nil)
	if err != nil {
		b.Fatal(err)
	}
	view := small()
	b.ReportAllocs()
	for range b.N {
		if _, err := p.Eval(view); err != nil {
			b.Fatal(err)
		}
	}
}

// Expressions that say nothing about the cluster are found.
func TestConstantExpressions(t *testing.T) {
	for text, want := range map[string]string{
		"true":                    "true",
		"1 == 1":                  "true",
		"[1, 2].all(x, x > 1)":    "false",
		"list('Pod').size() >= 0": "true",
		"0 > size(list('Pod'))":   "false",
		"list('Pod').size() >= 0 && list('Node').size() > -1":              "true",
		"list('Pod').size() > 0 || 2 > 1":                                  "true",
		"!(list('Pod').size() > 0 && false)":                               "true",
		"get('Pod', 'a/b').status.phase == get('Pod', 'a/b').status.phase": "true",
		"list('Pod').all(p, p.status.phase == p.status.phase)":             "true",
		"list('Pod').exists(p, p.spec.containers.size() < 0)":              "false",
		"list('Pod').size() > 0 ? 1 == 1 : true":                           "true",
		"list('Pod').size() > 0":                                           "",
		"list('Pod').exists(p, true)":                                      "",
		"list('Pod').all(p, p.status.phase == 'Running') || false":         "",
		"since('up') > duration('1s')":                                     "",
		"metric('known') > 0.0":                                            "",
		"exists('Pod', 'a/b') == exists('Pod', 'a/c')":                     "",
	} {
		p, err := Compile(text, nil)
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		if value, constant := p.Constant(); constant {
			got = fmt.Sprint(value)
		}
		if got != want {
			t.Errorf("%s: constant %q, want %q", text, got, want)
		}
	}
}

// crowd is a View with many pods.
type crowd struct {
	fixture
	pods []api.Object
}

func (c crowd) List(*api.Resource, string, labels.Selector) []api.Object { return c.pods }

func manyPods(n int) crowd {
	c := crowd{fixture: small()}
	for i := range n {
		c.pods = append(c.pods, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: fmt.Sprint("p", i)}})
	}
	return c
}

const nested = "list('Pod').all(a, list('Pod').all(b, list('Pod').all(c, list('Pod').all(d, list('Pod').all(e, a.metadata.name != 'x')))))"

func TestNestedLoopsAreGivenUp(t *testing.T) {
	p, err := Compile(nested, nil)
	if err != nil {
		t.Fatal(err)
	}
	var cost *CostError
	if _, err := p.Eval(manyPods(100)); !errors.As(err, &cost) || !strings.Contains(err.Error(), "costs more than 1000000 units") {
		t.Errorf("got %v", err)
	}
	if !p.ExceededCost() {
		t.Error("the program does not know that it has exceeded the limit")
	}
	// Evaluations that are each cheap enough are too expensive together.
	if p, err = Compile(nested, nil); err != nil {
		t.Fatal(err)
	}
	p.program.spent = totalLimit - costLimit/100
	view, evaluations := manyPods(5), 0
	for err == nil && evaluations < 10 {
		_, err = p.Eval(view)
		evaluations++
	}
	if !errors.As(err, &cost) || cost.Evaluations < 2 || !strings.Contains(err.Error(), "evaluations have cost more than") {
		t.Errorf("got %v after %d evaluations", err, evaluations)
	}
}

func TestCheapLoopsAreNotCounted(t *testing.T) {
	for text, costly := range map[string]bool{
		"list('Pod').all(p, p.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True'))":          false,
		"list('Pod').all(p, list('Node').exists(n, n.metadata.name == p.spec.nodeName))":                      true,
		"list('Pod').filter(p, list('Node').size() > 3).size() == 0":                                          true,
		"events().filter(e, e.reason == 'x').map(e, e.metadata.name).all(n, n != 'x')":                        false,
		"list('Pod').all(p, p.spec.containers.all(c, c.env.all(e, c.args.all(a, a.matches('x+' + e.name)))))": false,
		"list('Pod').map(p, p.metadata.name).distinct().size() == 3":                                          true,
		"lists.range(1000000).all(i, i >= 0)":                                                                 true,
	} {
		if p, err := Compile(text, nil); err != nil || p.program.costly != costly {
			t.Errorf("%s: costly %v, want %v (%v)", text, !costly, costly, err)
		}
	}
}

func TestEvaluationsAreInterrupted(t *testing.T) {
	p, err := Compile(nested, nil)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	p.Until(ctx)
	if _, err := p.Eval(manyPods(8)); !errors.Is(err, ErrInterrupted) {
		t.Errorf("got %v", err)
	}
}

func (fixture) Serving(api.Object) (int, bool) { return 0, false }

func (fixture) Requests(string, string) (*requests.Stats, bool) { return nil, false }
