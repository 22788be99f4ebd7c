package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/drill"
)

// blame is what a cause names as the obstacle.
type blame struct {
	kind          reports.CauseKind
	object, field string
}

func blameOf(c *reports.RootCause) blame {
	if c == nil {
		return blame{}
	}
	return blame{c.Kind, c.Object.Name, c.Field}
}

// weakApplication is a Deployment with a replica for each node, and one weakness that an operation reveals.
type weakApplication struct {
	name     string
	replicas int
	// pod and container are further fields, and object is another manifest.
	pod, container, object string

	trial drill.TrialKind
	want  blame
}

// weaknesses plant a weakness in an application.
var weaknesses = []func(*weakApplication){
	func(a *weakApplication) {
		a.container = "resources: {requests: {cpu: 2500m}}"
		a.trial, a.want = drill.RollOut, blame{kind: reports.CauseScheduling, field: decision.RequestsField}
	},
	func(a *weakApplication) {
		a.container = "resources: {requests: {memory: 10Gi}}"
		a.trial, a.want = drill.NodeLoss, blame{kind: reports.CauseScheduling, field: decision.RequestsField}
	},
	func(a *weakApplication) {
		a.container = "ports: [{containerPort: 80, hostPort: 80}]"
		a.trial, a.want = drill.RollOut, blame{kind: reports.CauseScheduling, field: decision.PortsField}
	},
	func(a *weakApplication) {
		a.pod = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
			"[{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: weak}}}]}}"
		a.trial, a.want = drill.RollOut, blame{kind: reports.CauseScheduling, field: "affinity"}
	},
	func(a *weakApplication) {
		a.object = fmt.Sprintf("{apiVersion: v1, kind: ResourceQuota, metadata: {name: tight}, spec: {hard: {pods: '%d'}}}", a.replicas)
		a.trial, a.want = drill.RollOut, blame{kind: reports.CauseQuota, object: "tight"}
	},
	func(a *weakApplication) {
		a.object = "{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: strict}, " +
			fmt.Sprintf("spec: {minAvailable: %d, selector: {matchLabels: {app: weak}}}}", a.replicas)
		a.trial, a.want = drill.Drain, blame{kind: reports.CauseBudget, object: "strict"}
	},
}

func drawWeakApplication(t *rapid.T) *weakApplication {
	a := &weakApplication{name: rapid.StringMatching(`web[a-z]{0,3}`).Draw(t, "name"), replicas: rapid.IntRange(2, 3).Draw(t, "replicas")}
	weaknesses[rapid.IntRange(0, len(weaknesses)-1).Draw(t, "weakness")](a)
	return a
}

func (a *weakApplication) scenario() string {
	return fmt.Sprintf(`apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: weak}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    nodePools: [{name: node, count: %[2]d, capacity: {cpu: "4", memory: 16Gi}}]
  hunt: {faults: [%[6]s]}
  steps:
  - kubectl: apply -f -
    manifest: |
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: %[1]s}, spec: {replicas: %[2]d, selector: {matchLabels: {app: weak}},
       template: {metadata: {labels: {app: weak}}, spec: {containers: [{name: web, image: web, %[3]s}], %[4]s}}}}
      ---
      %[5]s
  - {name: ready, kubectl: rollout status deployment/%[1]s}
`, a.name, a.replicas, a.container, a.pod, a.object, drillKinds[a.trial].name)
}

// operation returns the step that reveals the weakness.
func (a *weakApplication) operation() string {
	if a.trial == drill.NodeLoss {
		return "  - {at: 1m, nodes: {crash: [node-0]}}\n  - {at: 8m, kubectl: rollout status deployment/" + a.name + ", within: 1m}\n"
	}
	if a.trial == drill.Drain {
		return "  - {at: 1m, kubectl: drain node-0 --timeout=1m}\n"
	}
	return "  - {at: 1m, kubectl: rollout restart deployment/" + a.name + "}\n"
}

// isBlamedBy reports whether a cause of a drill names the weakness. A drill has its own kinds, and its IDs end in the object or field.
func (a *weakApplication) isBlamedBy(c *drill.Cause) bool {
	if a.trial == drill.NodeLoss {
		return c.Kind == drill.CauseNoRoom
	}
	kind := drill.CauseRollOutBlocked
	if a.trial == drill.Drain {
		kind = drill.CauseBudget
	}
	return c.Kind == kind && strings.HasSuffix(c.ID, cmp.Or(a.want.object, a.want.field))
}

func TestRunDrillAndHuntBlameTheSame(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		a := drawWeakApplication(rt)
		seed := rapid.Uint64Range(1, 1000).Draw(rt, "seed")
		noExperiments := rapid.SampledFrom([]bool{true, true, true, false}).Draw(rt, "no experiments") // They double the time.
		checkBlameOfRun(rt, a, decoded(t, a.scenario()+a.operation()), scenarios.Options{Seed: seed, NoExperiments: noExperiments})
		checkBlameOfDrill(rt, a, decoded(t, a.scenario()), seed)
		if a.trial == drill.NodeLoss { // A hunt repairs each node, so it never meets a lasting lack of room.
			return
		}
		checkBlameOfHunt(rt, a, decoded(t, a.scenario()), Options{Folder: t.TempDir(), NoExperiments: noExperiments})
	})
}

func TestADrillAndARunExplainUnreadyManifestsAlike(t *testing.T) {
	a := &weakApplication{name: "web", replicas: 2, container: "resources: {requests: {cpu: 6}}", trial: drill.RollOut}
	report, err := scenarios.Run(t.Context(), decoded(t, a.scenario()), scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	result, err := drill.Run(t.Context(), decoded(t, a.scenario()), drill.Options{Seed: 1, TryFixes: true})
	if err != nil {
		t.Fatal(err)
	}
	if got, want := result.Findings[0].Cause, report.Lead().Cause; got.Text != want.Text || got.Basis != reports.ByExperiment {
		t.Errorf("the drill has %+v, and the run %+v", got, want)
	}
}

func checkBlameOfRun(t *rapid.T, a *weakApplication, s *scenarios.Scenario, o scenarios.Options) {
	report, err := scenarios.Run(t.Context(), s, o)
	if err != nil || report.Held() {
		t.Fatalf("want a run that fails: %v", err)
	}
	if c := report.Lead().Cause; blameOf(c) != a.want || !c.IsEstablished() {
		t.Errorf("the run blames %+v, want %+v: %+v", blameOf(c), a.want, c)
	}
}

func checkBlameOfDrill(t *rapid.T, a *weakApplication, s *scenarios.Scenario, seed uint64) {
	result, err := drill.Run(t.Context(), s, drill.Options{Seed: seed, Skip: func(kind drill.TrialKind) bool { return kind != a.trial }})
	if err != nil {
		t.Fatal(err)
	}
	causes := slices.DeleteFunc(result.Causes, func(c *drill.Cause) bool { return c.Warning })
	if len(causes) != 1 {
		t.Fatalf("want a drill with one cause: %+v", result.Sheet().Findings)
	}
	if !a.isBlamedBy(causes[0]) {
		t.Errorf("the drill blames %s, want %+v", causes[0].ID, a.want)
	}
}

func checkBlameOfHunt(t *rapid.T, a *weakApplication, s *scenarios.Scenario, o Options) {
	o.Seeds, o.FailFast, o.Stories = seedsUpTo(3), true, 1
	out, err := Run(t.Context(), s, o)
	if err != nil || len(out.Findings) == 0 || out.Findings[0].Story == nil {
		t.Fatalf("want a hunt with a story: %v, %v", out, err)
	}
	if c := out.Findings[0].Cause; blameOf(c) != a.want || !c.IsEstablished() {
		t.Errorf("the hunt blames %+v, want %+v: %+v", blameOf(c), a.want, c)
	}
	shown := out.Sheet().Findings[0]
	hasFix := slices.ContainsFunc(shown.Facts, func(f sheet.Fact) bool { return f.Label == sheet.Try })
	if hasFix == o.NoExperiments {
		t.Errorf("want a tried fix exactly if there are experiments: %+v", shown)
	}
}
