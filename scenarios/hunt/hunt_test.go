package hunt

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/shrink"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/scenarios/observe/feedback"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/sim/rare"
)

const small = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: small}
spec:
  steps:
  - name: up
    kubectl: create deployment web --image=shop/web:1 --replicas=3
`

func decoded(t *testing.T, text string) *scenarios.Scenario {
	t.Helper()
	all, err := scenarios.Decode("small.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return all[0]
}

// field is ground for plans that are only drawn, not run.
func field(t *testing.T) *plans.Ground {
	return &plans.Ground{Facts: surveys.Facts{
		Scenario: decoded(t, small), Record: &feedback.Record{},
		Steps: 5 * time.Minute, ApiServers: 2, Hosts: []string{"cp-0", "cp-1", "cp-2"},
		Nodes: []string{"node-0", "node-1", "node-2", "node-3"},
		Zones: map[string][]string{"a": {"node-0", "node-2"}, "b": {"node-1", "node-3"}},
		Workloads: []surveys.Workload{{
			Resource: api.Deployments, Namespace: "default", Name: "web",
			Selector: metav1.LabelSelector{MatchLabels: map[string]string{"app": "web"}}, Replicas: 3,
		}},
	}}
}

// Every plan is a valid scenario, and a seed always stands for the same.
func TestPlansAreValid(t *testing.T) {
	g := field(t)
	g.Scenario = decoded(t, small+"  - {name: scale-1, kubectl: get pods}\n  - {name: drain-1-ends, kubectl: get pods}\n"+
		"  cluster: {applications: [{image: shop/web, files: {/data/log: [write]}}]}\n")
	g.Traffic, g.Workloads[0].Mounts = true, []corev1.VolumeMount{{MountPath: "/data"}}
	h := New(g, Options{Random: true})
	for seed := range uint64(300) {
		trial := h.trial(trials.ID{Seed: seed})
		s, err := trials.Decode(trial)
		if err == nil {
			err = planning.Check(s)
		}
		if err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, err, trial.Scenario)
		}
		if again := New(g, Options{Random: true}).trial(trial.Origin.ID); again.Scenario != trial.Scenario {
			t.Fatalf("seed %d stands for two scenarios", seed)
		}
	}
}

// Within the budget, no more machines of a class are away at a time than it allows, which a look at every second shows.
func TestPlansKeepTheBudget(t *testing.T) {
	g := field(t)
	rapid.Check(t, func(t *rapid.T) {
		budget := plans.Budget{Nodes: rapid.IntRange(0, 3).Draw(t, "nodes"), Hosts: rapid.IntRange(0, 2).Draw(t, "hosts"),
			Zones: rapid.IntRange(0, 1).Draw(t, "zones")}
		l := plans.NewLedger(g, budget)
		type away struct {
			class plans.Class
			who   int
			when  timeline.Span
		}
		var taken []away
		for range rapid.IntRange(1, 20).Draw(t, "faults") {
			a := away{class: plans.Class(rapid.IntRange(1, 3).Draw(t, "class")), who: rapid.IntRange(0, 2).Draw(t, "who")}
			a.when.From = time.Duration(rapid.IntRange(0, 300).Draw(t, "from")) * time.Second
			a.when.To = a.when.From + time.Duration(rapid.IntRange(1, 100).Draw(t, "lasts"))*time.Second
			if l.Take(a.class, fmt.Sprint(a.who), a.when) {
				taken = append(taken, a)
			}
		}
		for now := time.Duration(0); now < 400*time.Second; now += time.Second {
			machines := map[plans.Class]map[int]bool{plans.OneNode: {}, plans.OneHost: {}, plans.OneZone: {}}
			for _, a := range taken {
				if a.when.From <= now && now < a.when.To {
					machines[a.class][a.who] = true
				}
			}
			if len(machines[plans.OneNode]) > budget.Nodes || len(machines[plans.OneHost]) > budget.Hosts ||
				len(machines[plans.OneZone]) > budget.Zones {
				t.Fatalf("at %v: %v, with the budget %+v", now, machines, budget)
			}
		}
	})
}

// What is drawn under one name does not depend on other draws.
func TestDrawsAreIndependent(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := plans.NewDraws(rapid.Uint64().Draw(t, "seed"), "test")
		want := d.Of("fault 1").Between("at", 0, time.Hour)
		for _, name := range rapid.SliceOf(rapid.String()).Draw(t, "others") {
			_ = d.Of(name).Below("x", 10)
		}
		if got := d.Of("fault 1").Between("at", 0, time.Hour); got != want {
			t.Fatalf("%v, then %v", want, got)
		}
	})
}

// needs is a Runner in which a trial fails if its scenario has all of some words, and is valid.
type needs struct {
	class findings.Class // of the finding; Promise if empty
	words []string
	runs  int
	// waiting is the result's.
	waiting []string
}

func (n *needs) Run(_ context.Context, next func() *trials.Trial, done func(*trials.Trial, *trials.Result)) error {
	for t := next(); t != nil; t = next() {
		n.runs++
		r := &trials.Result{Waiting: n.waiting}
		s, err := trials.Decode(t)
		if err == nil {
			err = planning.Check(s)
		}
		if err != nil {
			r.Invalid = err.Error()
		} else if !slices.ContainsFunc(n.words, func(w string) bool { return !strings.Contains(t.Scenario, w) }) {
			r.Finding = &findings.Finding{Class: cmp.Or(n.class, findings.Promise), What: "it breaks"}
		}
		done(t, r)
	}
	return nil
}

// A failure that needs two faults of thirty shrinks to these two.
func TestShrinkingFindsTheFaultsThatMatter(t *testing.T) {
	s := decoded(t, small)
	trial := &trials.Trial{Seed: 7, File: "small.yaml"}
	for i := range 30 {
		name := fmt.Sprintf("fault-%d", i)
		trial.Origin.Added = append(trial.Origin.Added, name)
		s.Spec.Steps = append(s.Spec.Steps, format.Step{
			Name: name, At: format.Duration(time.Duration(61+7*i) * time.Second), HasAt: true,
			Do: plans.Kubectl(fmt.Sprintf("cordon node-%d", i)), MayFail: true,
		})
	}
	trial.Scenario = string(format.Encode(s))
	runner := &needs{words: []string{"cordon node-11", "cordon node-23"}}
	small, err := shrink.Shrink(t.Context(), runner, trial, &findings.Finding{Class: findings.Promise, What: "it breaks"})
	if err != nil {
		t.Fatal(err)
	}
	if steps, faults := shrink.CountSteps(small); steps != 2 || faults != 2 || runner.runs > 300 {
		t.Errorf("%d steps, %d of them faults, after %d runs:\n%s", steps, faults, runner.runs, small.Scenario)
	}
}

// The end of an operation goes if it had not begun, or if the operation has gone.
func TestShrinkingLeavesOutEndsOfOperations(t *testing.T) {
	s := decoded(t, small)
	s.Spec.Steps = append(s.Spec.Steps,
		format.Step{Name: "a", At: format.Duration(time.Minute), HasAt: true, Do: plans.Kubectl("cordon node-1")},
		plans.Undoing(format.Step{Disturbance: true, Do: plans.Kubectl("uncordon node-2")}, "a", 0),
		format.Step{Name: "b" + timeline.EndOf, Do: plans.Kubectl("uncordon node-3")},
	)
	for _, x := range []struct{ waiting, left []string }{{nil, []string{"a", "a-ends"}}, {[]string{"a-ends"}, []string{"a"}}} {
		trial := &trials.Trial{
			Origin: trials.Origin{Added: []string{"a", "a-ends", "b-ends"}}, File: "small.yaml", Scenario: string(format.Encode(s)),
		}
		got, err := shrink.Shrink(t.Context(), &needs{words: []string{"cordon node-1"}, waiting: x.waiting}, trial,
			&findings.Finding{Class: findings.Promise, What: "it breaks"})
		if err != nil {
			t.Fatal(err)
		}
		var left []string
		for _, step := range trials.MustDecode(got.Trial).Spec.Steps {
			left = append(left, step.Name)
		}
		if !slices.Equal(left, x.left) {
			t.Errorf("waiting %v: %v are left, want %v", x.waiting, left, x.left)
		}
	}
}

// What does not fail again is left as it was.
func TestShrinkingKeepsWhatDoesNotFailAgain(t *testing.T) {
	trial := &trials.Trial{File: "small.yaml", Scenario: small}
	got, err := shrink.Shrink(t.Context(), &needs{words: []string{"never there"}}, trial, &findings.Finding{Class: findings.Promise})
	if err != nil || !got.Unsure || got.Scenario != small {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestEntriesAreRemovedFromTheOutsideIn(t *testing.T) {
	const text = "spec:\n  a: {b: 1, c: 2}\n  steps:\n  - kubectl: x\n    manifest: |\n      kind: One\n      x: 1\n      ---\n      kind: Two\n"
	var got []string
	for n := 0; ; n++ {
		shorter := shrink.Without(text, n, 1, false)
		if shorter == "" {
			break
		}
		got = append(got, strings.Join(strings.Fields(shorter), " "))
	}
	want := []string{
		"spec: steps: - kubectl: x manifest: | kind: One x: 1 --- kind: Two",
		"spec: a: {c: 2} steps: - kubectl: x manifest: | kind: One x: 1 --- kind: Two",
		"spec: a: {b: 1} steps: - kubectl: x manifest: | kind: One x: 1 --- kind: Two",
		"spec: a: {b: 1, c: 2}",
		"spec: a: {b: 1, c: 2} steps: []",
		"spec: a: {b: 1, c: 2} steps: - manifest: | kind: One x: 1 --- kind: Two",
		"spec: a: {b: 1, c: 2} steps: - kubectl: x",
		"spec: a: {b: 1, c: 2} steps: - kubectl: x manifest: | kind: Two",
		"spec: a: {b: 1, c: 2} steps: - kubectl: x manifest: | kind: One --- kind: Two",
		"spec: a: {b: 1, c: 2} steps: - kubectl: x manifest: | kind: One x: 1",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// Several entries go at once, and what they consist of is not counted.
func TestSeveralEntriesAreRemoved(t *testing.T) {
	if got := strings.Join(strings.Fields(shrink.Without("spec: {a: {b: 1, c: 2}, d: 3, e: 4, f: 5}", 0, 3, false)),
		" "); got != "spec: {f: 5}" {
		t.Error(got)
	}
}

func TestSimplerValues(t *testing.T) {
	for _, x := range []struct{ field, text, want string }{
		{"replicas", "10", "1 5 9"}, {"replicas", "1", ""}, {"at", "1m17.3s", "0s 1m 1m20s 1m17s"}, {"duration", "40s", "1m"}, {"after", "ready+33s", "ready+0s ready+1m ready+30s"},
		{"after", "ready", ""},
	} {
		if got := strings.Join(shrink.SimplerValues(x.field, x.text), " "); got != x.want {
			t.Errorf("%s: %s: got %q, want %q", x.field, x.text, got, x.want)
		}
	}
}

// A hunt that goes on knows everything that the first part knew.
func TestHuntsGoOn(t *testing.T) {
	g := field(t)
	var journal bytes.Buffer
	first := New(g, Options{Seeds: format.Seeds{1, 2, 3, 4}, Random: true, Journal: &journal})
	for range 2 {
		trial := first.Next()
		first.Done(trial, &trials.Result{Simulated: 60, Finding: &findings.Finding{Class: findings.Promise, What: fmt.Sprint(trial.Seed)}})
	}
	journal.WriteString(`{"seed": 3, "resu`) // It was interrupted while it wrote.
	second := New(g, Options{Seeds: format.Seeds{1, 2, 3, 4}, Random: true})
	if err := second.Resume(&journal); err != nil {
		t.Fatal(err)
	}
	if second.Tried != 2 || len(second.Groups()) != 2 || second.Next().Seed != 3 || second.Next().Seed != 4 || second.Next() != nil {
		t.Errorf("%d trials are known, %d findings", second.Tried, len(second.Groups()))
	}
}

// A bug that is planted is found, shrunk and explained, in a real cluster.
func TestHuntInACluster(t *testing.T) {
	g, report, err := plans.Survey(t.Context(), decoded(t, small), 1)
	if err != nil || !report.Held() {
		t.Fatal(err, report.Findings())
	}
	g.Plant([]string{"replicaset/creates-twice"})
	h := New(g, Options{Seeds: format.Seeds{1, 2}})
	if err := (trials.Here{}).Run(t.Context(), h.Next, h.Done); err != nil {
		t.Fatal(err)
	}
	groups := h.Groups()
	if len(groups) == 0 || groups[0].Class != findings.Promise || !strings.HasPrefix(groups[0].What, "a ReplicaSet never creates") {
		t.Fatalf("found %+v", groups)
	}
	shrunk, err := shrink.Shrink(t.Context(), trials.Here{}, groups[0].Best, &groups[0].Finding)
	if err != nil || shrunk.Faults() != 0 {
		t.Fatalf("%v\n%s", err, shrunk.Scenario)
	}
	told, err := Tell(t.Context(), trials.Here{}, shrunk.Trial, shrunk.Finding, "repeat")
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	if err := told.Sheet().WriteTerminal(&text, sheet.Screen{Width: 80, Verbose: true}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"a ReplicaSet never creates", "kubectl create deployment web", "was created", "It was inevitable from the beginning"} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("the story lacks %q:\n%s", want, text.String())
		}
	}
}

// What is only so for a while is no expectation of a hunt: a fault can keep it from being seen. Commands get more time.
func TestPassingStates(t *testing.T) {
	s := decoded(t, small+`  - {name: more, after: up+20s, kubectl: [scale deployment web --replicas=4, rollout status deployment/web --timeout=1m]}
  - {name: fewer, after: more+20s, kubectl: scale deployment web --replicas=3}
  expect:
  - {name: passing, eventually: "get('Deployment', 'default/web').status.availableReplicas == 4", within: 2m, after: up}
  - {name: lasting, eventually: "get('Deployment', 'default/web').status.availableReplicas == 3", within: 1m, after: fewer}
`)
	g, report, err := plans.Survey(t.Context(), s, 1)
	if err != nil {
		t.Fatal(err)
	}
	if !report.Held() {
		t.Fatal(report.Findings())
	}
	text := trials.Bare(g, 1).Scenario
	if strings.Contains(text, "passing") || !strings.Contains(text, "lasting") || strings.Contains(text, "--timeout=1m]") || !strings.Contains(text, "--timeout=") {
		t.Error(text)
	}
}

// A trial that fails with and without its faults can still be made smaller: it has failed again.
func TestShrinkingWithoutAControl(t *testing.T) {
	s := decoded(t, small)
	s.Spec.Steps = append(s.Spec.Steps, format.Step{
		Name: "fault", At: format.Duration(time.Minute), HasAt: true, Do: plans.Kubectl("cordon node-1"), MayFail: true,
	})
	trial := &trials.Trial{Origin: trials.Origin{Added: []string{"fault"}}, File: "small.yaml", Scenario: string(format.Encode(s))}
	got, err := shrink.Shrink(t.Context(), &needs{words: []string{"create deployment"}}, trial,
		&findings.Finding{Class: findings.Promise, What: "it breaks"})
	if err != nil || got.Unsure || got.Faults() != 0 {
		t.Errorf("%+v, %v", got, err)
	}
}

// Findings of other kinds are counted, so that nobody takes a hunt with --only for one that found nothing.
func TestFindingsThatAreLeftOutAreCounted(t *testing.T) {
	h := New(field(t), Options{Only: []findings.Class{findings.Promise}})
	for _, class := range []findings.Class{findings.Promise, findings.Unsettled, findings.Step} {
		h.Done(h.Next(), &trials.Result{Finding: &findings.Finding{Class: class, What: string(class)}})
	}
	if len(h.Groups()) != 1 || h.LeftOut != 2 {
		t.Errorf("%d groups, %d left out", len(h.Groups()), h.LeftOut)
	}
}

// What earlier hunts found with other seeds says nothing about those of this one.
func TestHuntsJudgeTheirOwnSeeds(t *testing.T) {
	g := field(t)
	var journal bytes.Buffer
	first := New(g, Options{Seeds: format.Seeds{1, 2}, Journal: &journal})
	for trial := first.Next(); trial != nil; trial = first.Next() {
		r := &trials.Result{Digest: "1"}
		if trial.Origin.ID.Seed == 1 {
			r.Finding = &findings.Finding{Class: findings.Promise, What: "it breaks"}
		}
		first.Done(trial, r)
	}
	if !first.Failed() || first.Tried != 2 {
		t.Fatalf("%d trials, failed: %t", first.Tried, first.Failed())
	}
	for _, x := range []struct {
		seeds         format.Seeds
		failed        bool
		tried, others int
	}{{format.Seeds{1}, true, 1, 1}, {format.Seeds{2}, false, 1, 1}, {format.Seeds{1, 2}, true, 2, 0}, {nil, true, 2, 0}} {
		h := New(g, Options{Seeds: x.seeds})
		if err := h.Resume(bytes.NewReader(journal.Bytes())); err != nil {
			t.Fatal(err)
		}
		if h.Failed() != x.failed || h.Tried != x.tried || h.Others() != x.others {
			t.Errorf("seeds %v: failed: %t, %d trials, %d others; want %+v", x.seeds, h.Failed(), h.Tried, h.Others(), x)
		}
	}
}

// A finding of another kind that comes first hides nothing, and what repeats the trial looks for the right one.
func TestOnlyLooksPastTheFirstFinding(t *testing.T) {
	const text = small + `  - {name: fails, kubectl: get pod nope}
  expect:
  - {name: never-so, always: "get('Deployment', 'default/web').status.replicas == 7", from: up}
`
	trial := &trials.Trial{Seed: 1, Scenario: text}
	r := trial.Run(t.Context())
	if r.Finding == nil || r.Finding.Class != findings.Step {
		t.Fatalf("%+v %s", r.Finding, r.Invalid)
	}
	h := New(field(t), Options{Only: []findings.Class{findings.Expectation}})
	drawn := h.Next()
	drawn.Scenario = text
	h.Done(drawn, r)
	if groups := h.Groups(); len(groups) != 1 || groups[0].What != "never-so" || h.LeftOut != 0 {
		t.Fatalf("%+v, %d left out", groups, h.LeftOut)
	}
	if again := h.Groups()[0].Best.Run(t.Context()); !again.Finding.Same(&h.Groups()[0].Finding) || again.FailedAt == 0 {
		t.Errorf("%+v", again)
	}
}

// A planted bug that nothing reaches is told from one that only breaks nothing.
func TestPlantedBugsWithoutEffect(t *testing.T) {
	g, _, err := plans.Survey(t.Context(), decoded(t, small), 1)
	if err != nil {
		t.Fatal(err)
	}
	const never = "cronjob/gives-up" // There is no CronJob.
	g.Plant([]string{never, "replicaset/creates-twice"})
	h := New(g, Options{Seeds: format.Seeds{1, 2}})
	if err := (trials.Here{}).Run(t.Context(), h.Next, h.Done); err != nil {
		t.Fatal(err)
	}
	bugs, compared, err := h.WithoutEffect(t.Context(), trials.Here{})
	if err != nil || !slices.Equal(bugs, []string{never}) || compared != h.Tried {
		t.Errorf("%v in %d trials, %v", bugs, compared, err)
	}
}

// Each rare event that can be switched on happens in an ordinary run, and breaks nothing.
func TestRareEventsHappen(t *testing.T) {
	run := func(seed uint64, events ...string) string {
		s := decoded(t, strings.Replace(small, "replicas=3", "replicas=20", 1)+"  - {name: again, after: up+20s, kubectl: rollout restart deployment web}\n  - {name: end, at: 3m, kubectl: get nodes}\n")
		s.Source, s.Spec.Mode, s.Spec.Rare = nil, "hunt", events
		r := (&trials.Trial{Seed: seed, Scenario: string(format.Encode(s))}).Run(t.Context())
		if r.Finding != nil || r.Invalid != "" {
			t.Errorf("%s: %v %s", events, r.Finding, r.Invalid)
		}
		return r.Digest
	}
	// In so short a run, watches end and clients are slow only because of these.
	needs := map[string][]string{"apiserver/expired-watch": {"apiserver/short-watch"}, "apiserver/queue-of-one": {"apiserver/late-event"}}
	for _, e := range rare.Events() {
		others := needs[e.Name]
		happens := false
		for seed := uint64(1); seed <= 40 && !happens; seed++ { // A queue of one overflows with about one seed in ten.
			happens = run(seed, append(others, e.Name)...) != run(seed, others...)
		}
		if !happens {
			t.Errorf("%s never happens", e.Name)
		}
	}
}

// idle runs nothing.
type idle struct{}

func (idle) Run(context.Context, func() *trials.Trial, func(*trials.Trial, *trials.Result)) error {
	return nil
}

// The fault and the violation have no event in common here: the controller acts because of what it has not been told.
func TestStoriesLeadToTheFault(t *testing.T) {
	trial := &trials.Trial{Seed: 1, Scenario: small +
		`  - {name: blind, at: 30s, chaos: {kind: WatchChaos, ` +
		`spec: {action: freeze, mode: all, component: controller-manager, resources: [pods], duration: 12m}}}
  - {name: more, at: 1m, kubectl: scale deployment web --replicas=4}
  - {name: still-more, at: 7m, kubectl: scale deployment web --replicas=5}
  bugs: [replicaset/stops-waiting]
`}
	r := trial.Run(t.Context())
	if r.Finding == nil {
		t.Fatalf("nothing broke: %s", r.Invalid)
	}
	told, err := Tell(t.Context(), idle{}, trial, r.Finding, "repeat")
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	if err := told.Sheet().WriteTerminal(&text, sheet.Screen{Width: 1000, Verbose: true}); err != nil {
		t.Fatal(err)
	}
	_, causes, _ := strings.Cut(text.String(), "What led to it")
	for _, want := range []string{
		"FAULT: watches of cp-0/kube-controller-manager frozen", "patches the scale of deployment/default/web", "replicaset-controller creates pod/default/web-",
		"kube-controller-manager has not been told: pod/default/web-", "so it broke: ",
	} {
		if !strings.Contains(causes, want) {
			t.Errorf("the causes lack %q:\n%s", want, causes)
		}
	}
}

// An expectation about a list names no object. The story is then about the one that changed.
func TestStoriesFollowWhatChanged(t *testing.T) {
	trial := &trials.Trial{Seed: 1, Scenario: small + `  - {name: more, at: 1m, kubectl: scale deployment web --replicas=4}
  expect: [{name: few, always: "list('Pod', 'default').size() < 4"}]
`}
	told, err := Tell(t.Context(), idle{}, trial, trial.Run(t.Context()).Finding, "repeat")
	if err != nil {
		t.Fatal(err)
	}
	causes := fmt.Sprint(told.Causes)
	if !strings.Contains(causes, "step “more” set replicas of deployment default/web") || strings.Contains(causes, "serviceaccount") {
		t.Errorf("the causes are %s", causes)
	}
}

// Stories about applications show the link between what was done and what broke, and why it does not recover.
func TestStoriesExplainApplications(t *testing.T) {
	for _, c := range []struct{ spec, want string }{
		{`  - {name: ready, kubectl: rollout status deployment/web}
  - {at: 1m, kubectl: ["patch deployment web -p '{\"spec\":{\"strategy\":{\"type\":\"Recreate\",\"rollingUpdate\":null}}}'", rollout restart deployment/web]}
  expect: [{always: "get('Deployment', 'default/web').status.availableReplicas > 0", from: ready}]
`, "strategy: Recreate"},
		{`  - {at: 1m, kubectl: set resources deployment web --requests=cpu=100}
  - {name: check, wait: "ready(get('Deployment', 'default/web'))", within: 12m}
`, "Insufficient cpu"},
	} {
		trial := &trials.Trial{Seed: 1, Scenario: small + c.spec}
		r := trial.Run(t.Context())
		if r.Finding == nil {
			t.Fatalf("nothing broke: %s", r.Invalid)
		}
		told, err := Tell(t.Context(), idle{}, trial, r.Finding, "repeat")
		if err != nil || !strings.Contains(fmt.Sprint(told.Causes), c.want) {
			t.Errorf("the causes lack %q (%v): %v", c.want, err, told)
		}
	}
}

// cutOff is needs with steps that take longer than it takes to fail: a run that is cut off has them pending.
type cutOff struct{ needs }

func (c *cutOff) Run(ctx context.Context, next func() *trials.Trial, done func(*trials.Trial, *trials.Result)) error {
	return c.needs.Run(ctx, next, func(t *trials.Trial, r *trials.Result) {
		r.FailedAt, r.Pending = 10, t.Until > 0
		done(t, r)
	})
}

// Whether a trial makes sense without its bug is judged by a whole run.
func TestShrinkingJudgesWholeRuns(t *testing.T) {
	s := decoded(t, small)
	s.Spec.Bugs = []string{"replicaset/creates-twice"}
	for i := range 6 {
		s.Spec.Steps = append(s.Spec.Steps, format.Step{
			Name: fmt.Sprintf("fault-%d", i), Do: plans.Kubectl(fmt.Sprintf("cordon node-%d", i)), MayFail: true,
		})
	}
	trial := &trials.Trial{File: "small.yaml", Scenario: string(format.Encode(s))}
	runner := &cutOff{needs{words: []string{"creates-twice", "cordon node-4"}}}
	got, err := shrink.Shrink(t.Context(), runner, trial, &findings.Finding{Class: findings.Promise, What: "it breaks"})
	if err != nil {
		t.Fatal(err)
	}
	if steps, _ := shrink.CountSteps(got); steps != 1 {
		t.Errorf("%d steps are left:\n%s", steps, got.Scenario)
	}
}

// What could not be judged with some seeds is a note. If no seed could judge it, the hunt shows nothing.
func TestMomentsThatNeverCame(t *testing.T) {
	never := &trials.Result{}
	calm := reports.Finding{Source: reports.SourceExpectation, Object: "calm", Undecided: true, Code: reports.CodeExpectationNeverCame}
	trials.ReadFindings(never, []reports.Finding{calm}, findings.Checks{})
	h := New(field(t), Options{Random: true})
	if h.Done(h.Next(), never); h.Failed() || h.Idle() == nil {
		t.Errorf("after one run: failed: %t, idle: %v", h.Failed(), h.Idle())
	}
	if h.Done(h.Next(), &trials.Result{}); h.Idle() != nil || !strings.Contains(fmt.Sprint(h.Omissions()), "not checked in 1 of 2 runs") {
		t.Errorf("after two runs: idle: %v, notes: %q", h.Idle(), h.Omissions())
	}
}

// A single fault that breaks something fails the hunt, even if it occurs only in a plan beyond the budget.
func TestPlansBeyondTheBudgetHideNothing(t *testing.T) {
	g, tried := field(t), 0
	for seed := range uint64(300) {
		p := g.RandomPlan(seed, plans.DefaultBudget)
		for _, i := range p.Items {
			if p.Beyond == "" {
				break
			}
			tried++
			h := New(g, Options{Seeds: format.Seeds{seed}, Random: true})
			for trial := h.Next(); trial != nil; trial = h.Next() {
				r := &trials.Result{}
				if slices.Contains(trial.Origin.Added, i.Step) {
					r.Finding = &findings.Finding{Class: findings.Unsettled}
				}
				h.Done(trial, r)
			}
			if want := i.Class != plans.OneZone && i.Class != plans.AllNodes; h.Failed() != want {
				t.Errorf("seed %d, broken by %s: failed is %t", seed, i.Step, !want)
			}
		}
	}
	if tried == 0 {
		t.Error("no plan exceeds the budget")
	}
}

const second, minute = time.Second, time.Minute
