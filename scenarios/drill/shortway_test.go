package drill_test

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
)

var changeCount = flag.Int("changes", 0, "the number of generated changes; by default 2, or 200 with the tag long")

// edit changes the Deployment a, which has three replicas. other has two, and is the only further one in its namespace.
type edit struct {
	name string
	// prepare, if not nil, is applied to both versions.
	prepare, apply func(a, other *app)
	// dropsKey excludes dumps, where kubectl apply keeps a key that it has not written.
	dropsKey bool
}

func newImage(a, _ *app) { a.image += "1" }

func withSettings(a, _ *app) {
	a.container = "envFrom: [{configMapRef: {name: " + a.name + "}}]"
	a.add("v1", "ConfigMap", "data: {level: info}")
}

func (a *app) addJob(label string) {
	const pod = "{restartPolicy: Never, containers: [{name: job, image: job}]}"
	a.add("batch/v1", "Job", "spec: {template: {metadata: {labels: {app: "+label+"}}, spec: "+pod+"}}")
}

var harmlessEdits = []edit{
	{name: "image", apply: newImage},
	{name: "image beside a weak workload", prepare: func(_, other *app) { other.budget = "maxUnavailable: 0" }, apply: newImage},
	{name: "image of a single replica", prepare: func(a, _ *app) { a.replicas, a.budget = 1, "" }, apply: newImage},
	{name: "image without a hook", prepare: func(a, _ *app) { a.sleepSeconds = 0 }, apply: newImage},
	{name: "variable", apply: func(a, _ *app) { a.container = "env: [{name: LEVEL, value: debug}]" }},
	{name: "label", apply: func(a, _ *app) { a.labels = "tier: front" }},
	{name: "longer hook", apply: func(a, _ *app) { a.sleepSeconds += 5 }},
	{name: "slower start", apply: func(a, _ *app) { a.startSeconds += 20 }},
	{name: "new settings", apply: withSettings},
	{name: "further replica", apply: func(a, _ *app) { a.replicas++ }},
}

var harmfulEdits = []edit{
	{name: "no hook", apply: func(a, _ *app) { a.sleepSeconds = 0 }},
	{name: "no grace period", apply: func(a, _ *app) { a.sleepSeconds, a.pod = 0, "terminationGracePeriodSeconds: 1" }},
	{name: "blocking budget", apply: func(a, _ *app) { a.budget = "maxUnavailable: 0" }},
	{name: "recreate", apply: func(a, _ *app) { a.spec = "strategy: {type: Recreate}" }},
	{name: "single replica", apply: func(a, _ *app) { a.replicas = 1 }},
	{name: "quota", apply: func(a, _ *app) { a.add("v1", "ResourceQuota", "spec: {hard: {pods: 5}}") }},
	{name: "new Service without a hook", apply: func(a, other *app) { a.sleepSeconds, other.service = 0, "type: NodePort" }},
	{
		name:    "Job in a budget",
		prepare: func(a, _ *app) { a.budget = oneAtATime },
		apply:   func(a, _ *app) { a.addJob(a.name) },
	},
	{
		name:    "Job in a quota",
		prepare: func(a, _ *app) { a.add("v1", "ResourceQuota", "spec: {hard: {count/pods: 6}}") },
		apply:   func(a, _ *app) { a.addJob("job") },
	},
	{
		name: "key that another workload reads", dropsKey: true,
		prepare: func(a, other *app) {
			withSettings(a, other)
			other.container = "env: [{name: LEVEL, valueFrom: {configMapKeyRef: {name: " + a.name + ", key: level}}}]"
		},
		apply: func(a, _ *app) { a.objects[0] = strings.Replace(a.objects[0], "level", "depth", 1) },
	},
	{
		name: "label that another workload needs",
		prepare: func(a, other *app) {
			a.labels = "tier: cache"
			other.pod = "affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
				"[{topologyKey: " + zoneLabel + ", labelSelector: {matchLabels: {tier: cache}}}]}}"
		},
		apply: func(a, _ *app) { a.labels = "tier: store" },
	},
	{
		name: "label of another budget",
		prepare: func(_, other *app) {
			other.labels, other.budget = "tier: cache", ""
			other.add("policy/v1", "PodDisruptionBudget", "spec: {minAvailable: 1, selector: {matchLabels: {tier: cache}}}")
		},
		apply: func(a, _ *app) { a.labels = "tier: cache" },
	},
}

// generateChange returns the scenario of an edit. The options have the cluster without it, if that is a dump.
func generateChange(t *testing.T, seed uint64, e edit) (*scenarios.Scenario, drill.Options) {
	t.Helper()
	random := rand.New(rand.NewPCG(seed, 0))
	f := allForms[random.IntN(len(allForms))]
	if f == asDump && e.dropsKey {
		f = onNodes
	}
	in := generate(random, f, 1+random.IntN(2))
	a, other := in.deployment(), in.deployment()
	a.replicas, a.namespace = 3, "pair"
	other.replicas, other.namespace = 2, "pair"
	if e.prepare != nil {
		e.prepare(a, other)
	}
	o, old := in.manifestOptions(t), writeFile(t, "old.yaml", manifestsOf(in.apps...))
	e.apply(a, other)
	if in.form == asDump {
		s, err := scenarios.FromManifests([]string{writeFile(t, "app.yaml", manifestsOf(a, other))}, o)
		noError(t, err)
		return s, drill.Options{Seed: seed, Before: o.Cluster}
	}
	present := writeFile(t, "app.yaml", manifestsOf(in.apps...))
	inOld := func(path string) string { return strings.Replace(path, present, old, 1) }
	s, err := scenarios.FromChange([]string{present}, o, change.OldVersion{Name: "main", Path: inOld})
	noError(t, err)
	return s, drill.Options{Seed: seed}
}

// harmsIn lists the causes with each of their workloads, and the codes of the findings and of the new defects.
func harmsIn(r *drill.Result) (all []string) {
	for _, c := range r.Causes {
		for _, w := range c.Workloads {
			all = append(all, fmt.Sprintf("cause %s of %s, warning: %t", c.Kind, w, c.Warning))
		}
	}
	for _, f := range r.Findings {
		all = append(all, fmt.Sprint("finding ", f.Code))
	}
	for i := range r.Notes {
		if n := &r.Notes[i]; n.IsDefect() {
			all = append(all, fmt.Sprint("defect ", n.Code))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func TestTheShortWayHasTheFindingsOfTheFullDrill(t *testing.T) {
	count := 2
	if thorough {
		count = 200
	}
	for i := range cmp.Or(*changeCount, count) {
		edits, isHarmful := harmlessEdits, i%2 == 1
		if isHarmful {
			edits = harmfulEdits
		}
		e := edits[i/2%len(edits)]
		t.Run(fmt.Sprint(i, " ", e.name), func(t *testing.T) {
			t.Parallel()
			s, o := generateChange(t, *firstSeed+uint64(i), e)
			short, err := drill.Run(t.Context(), s, drill.WarmAtAnySize(o))
			noError(t, err)
			o.Full = true
			full, err := drill.Run(t.Context(), s, o)
			noError(t, err)
			t.Logf("%d of %d trials, %d unaffected, failed: %t", short.Trials, full.Trials, len(short.Change.Unaffected), full.Failed())
			if got, want := harmsIn(short), harmsIn(full); !slices.Equal(got, want) || isHarmful != (len(want) > 0) {
				t.Errorf("the short way has %q, and the full drill %q:\n%s\n%s", got, want, shown(t, short), shown(t, full))
			}
			if len(full.Change.Unaffected) > 0 || e.name == "image" && len(short.Change.Unaffected) == 0 {
				t.Errorf("the short way leaves out %q, and the full drill %q", short.Change.Unaffected, full.Change.Unaffected)
			}
		})
	}
}
