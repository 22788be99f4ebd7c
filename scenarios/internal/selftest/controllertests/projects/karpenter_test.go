//go:build long

package projects

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/internal/selftest/controllertests/spread"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

var (
	firstSeed = flag.Uint64("first", 101, "the first of the random scenarios; those up to 100 are for correcting the model")
	count     = flag.Uint64("scenarios", 40, "the number of random scenarios")
	keep      = flag.String("keep", "", "a folder to write the scenarios to")
)

const length = 25 * time.Minute

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

// randomScenario returns Deployments that change their size three times. Their nodes come from pools with autoscaling, or from a NodePool
// with the built-in instance types.
func randomScenario(seed uint64) string {
	r := rand.New(rand.NewPCG(seed, 0))
	disruption := fmt.Sprintf(`{consolidateAfter: %s, consolidationPolicy: %s, budgets: [{nodes: "%s"}]}`, pick(r, "0s", "30s", "2m"),
		pick(r, "WhenEmptyOrUnderutilized", "WhenEmptyOrUnderutilized", "WhenEmptyOrUnderutilized", "WhenEmpty"), pick(r, "10%", "2", "50%", "100%"))
	var cluster string
	var objects, steps []string
	if r.IntN(3) == 0 {
		pool := func(name string, cpus int, price float64, count int) string {
			return fmt.Sprintf(`{name: %s, count: %d, zones: [a, b], capacity: {cpu: "%d", memory: %dGi}, labels: {fauxkube.dev/cost-per-hour: "%v"}, autoscaling: {max: 30}}`,
				name, count, cpus, 4*cpus, price)
		}
		cluster = fmt.Sprintf("karpenter: {disruption: %s}, nodePools: [%s, %s, %s]", disruption, pool("small", 4, .2, r.IntN(3)), pool("medium", 8, .38, 0), pool("large", 16, .74, r.IntN(2)))
	} else {
		cluster = "nodePools: [{name: none, count: 0, zones: [a, b]}]"
		capacityTypes, families := pick(r, "on-demand", "on-demand", "spot, on-demand"), pick(r, "m6i", "c6i, m6i, r6i", "c6a, m6a, c5")
		mostCPUs := pick(r, 4, 8, 16)
		objects = append(objects, "{apiVersion: karpenter.kwok.sh/v1alpha1, kind: KWOKNodeClass, metadata: {name: default}}", fmt.Sprintf(
			`{apiVersion: karpenter.sh/v1, kind: NodePool, metadata: {name: default}, spec: {disruption: %s, template: {spec: {
        nodeClassRef: {group: karpenter.kwok.sh, kind: KWOKNodeClass, name: default}, requirements: [
        {key: karpenter.sh/capacity-type, operator: In, values: [%s]}, {key: karpenter.k8s.aws/instance-family, operator: In, values: [%s]},
        {key: karpenter.k8s.aws/instance-cpu, operator: Lt, values: ["%d"]}]}}}}`,
			disruption, capacityTypes, families, mostCPUs+1))
		switch r.IntN(5) {
		case 0:
			steps = append(steps, `{at: 9m, kubectl: 'patch nodepool default --type=merge -p "spec: {template: {metadata: {labels: {generation: next}}}}"'}`)
		case 1:
			soldOut := "*.xlarge"
			if mostCPUs == 4 { // The largest pods would fit nowhere.
				soldOut = "*.large"
			}
			if pick(r, true, false) && capacityTypes != "on-demand" {
				soldOut = "spot"
			}
			steps = append(steps, fmt.Sprintf("{at: 4m, nodes: {stockOut: [%q]}}", soldOut))
		}
	}
	if r.IntN(3) == 0 {
		objects = append(objects, `{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent}, spec: {selector: {matchLabels: {app: agent}}, template: {metadata: {labels: {app: agent}},
        spec: {priorityClassName: system-node-critical, containers: [{name: c, image: agent, resources: {requests: {cpu: 200m, memory: 128Mi}}}]}}}}`)
	}
	for i := range 2 + r.IntN(2) {
		name := fmt.Sprint("app-", i)
		more, most := randomWorkload(r, name)
		objects = append(objects, more...)
		for _, at := range []int{5, 10, 15} {
			if r.IntN(4) > 0 {
				steps = append(steps, fmt.Sprintf("{at: %ds, kubectl: scale deployment %s --replicas=%d}", at*60+r.IntN(90), name, r.IntN(most+1)))
			}
		}
	}
	return fmt.Sprintf(`apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: random-%d}
spec:
  timeout: %v
  cluster: {autoscaler: karpenter, controlPlane: {apiservers: 1, etcd: 1}, %s}
  steps:
  - kubectl: apply -f -
    manifest: |
      ---
      %s
  - %s
`, seed, length, cluster, strings.Join(objects, "\n      ---\n      "), strings.Join(append(steps, "{at: 24m, kubectl: get nodes}"), "\n  - "))
}

// randomWorkload returns a Deployment, perhaps with a PodDisruptionBudget, and the most replicas that it may get.
func randomWorkload(r *rand.Rand, name string) (objects []string, most int) {
	selector, constraint := "{matchLabels: {app: "+name+"}}", ""
	switch most = 12; r.IntN(5) {
	case 0:
		constraint = "topologySpreadConstraints: [{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: " + selector + "}], "
	case 1:
		most, constraint = 4, "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: "+selector+"}]}}, "
	}
	objects = append(objects, fmt.Sprintf(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: %s}, spec: {replicas: %d, selector: %s, template: {metadata: {labels: {app: %[1]s}},
        spec: {%[4]scontainers: [{name: c, image: app, resources: {requests: {cpu: "%s", memory: %s}}}]}}}}`,
		name, 1+r.IntN(most), selector, constraint, pick(r, "250m", "500m", "1", "1500m", "3"), pick(r, "256Mi", "1Gi", "3Gi")))
	if r.IntN(3) == 0 {
		objects = append(objects, fmt.Sprintf("{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: %s}, spec: {maxUnavailable: 1, selector: %s}}", name, selector))
	}
	return objects, most
}

func figures(t *testing.T, text, autoscaler string, seed uint64) *reports.Autoscaling {
	t.Helper()
	all, err := scenarios.Decode("scenario.yaml", []byte(text))
	must(t, err)
	s := all[0]
	if err := s.UseAutoscaler(autoscaler); err != nil {
		t.Fatal(err)
	}
	e, err := scenarios.Start(s, scenarios.Options{Seed: seed, Duration: length})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := e.Close(); err != nil {
			t.Error(err)
		}
	}()
	if err := e.RunUntil(t.Context(), scenarios.End()); err != nil {
		t.Fatal(err)
	}
	atEnd := e.Report().Autoscaling
	// The run may be cut off during a consolidation, which has to finish before the objects are judged.
	x := e.Simulation()
	x.StopAt(0)
	for limit := x.Now().Add(5 * time.Minute); len(e.Unsettled()) > 0 && x.Now() < limit; {
		if err := x.Run(x.Now().Add(time.Second)); err != nil {
			t.Fatal(err)
		}
	}
	e.Cluster().Containers().InspectControllers()
	for _, f := range e.Report().Findings() {
		t.Errorf("%s with %s: %v", s.Metadata.Name, autoscaler, f)
	}
	return atEnd
}

// series contains the figures of one run of each scenario.
type series []*reports.Autoscaling

// runSeries returns a series for each number. Different numbers give different seeds.
func runSeries(t *testing.T, texts []string, autoscaler string, numbers ...uint64) (all []series) {
	t.Helper()
	for _, n := range numbers {
		var s series
		for i, text := range texts {
			s = append(s, figures(t, text, autoscaler, *firstSeed+uint64(i)+n*1_000_000))
		}
		for _, m := range measures {
			t.Logf("%s, series %d, %s: %.4g", autoscaler, n, m.name, m.runs(s)[0])
		}
		all = append(all, s)
	}
	return all
}

type measure struct {
	name string
	of   func(*reports.Autoscaling) float64
}

var measures = []measure{
	{"cost", func(a *reports.Autoscaling) float64 { return a.CostDollars }},
	{"node hours", func(a *reports.Autoscaling) float64 { return a.NodeHours }},
	{"nodes launched", func(a *reports.Autoscaling) float64 { return float64(a.Launched) }},
	{"pods evicted", func(a *reports.Autoscaling) float64 { return float64(a.EvictedPods) }},
}

func (m measure) runs(all ...series) []spread.Run {
	runs := make([]spread.Run, len(all))
	for i, s := range all {
		for _, a := range s {
			runs[i] = append(runs[i], m.of(a))
		}
	}
	return runs
}

// judge logs a table like that in docs/autoscaling-reference.md, and returns the measures in which a model is not close.
func judge(t *testing.T, name string, model, real []series) (far []string) {
	t.Helper()
	rows := []string{"| | total | single scenarios | spread |"}
	for _, m := range measures {
		c := spread.Compare(m.runs(model...), m.runs(real...))
		rows = append(rows, fmt.Sprintf("| %s | %+.1f %% | %.1f %% | %.1f %% |", m.name, c.Bias, c.Distance, c.Spread))
		if !c.Close() {
			far = append(far, m.name)
		}
	}
	t.Logf("%s against %d real runs:\n%s", name, len(real), strings.Join(rows, "\n"))
	return far
}

var consolidateAfter = regexp.MustCompile(`consolidateAfter: \w+`)

// No two series share their seeds, so that the model and a real run have no more in common than two real runs.
func TestTheModelIsCloseToTheRealKarpenter(t *testing.T) {
	need(t, planning.KarpenterImage)
	var texts, late []string
	for seed := *firstSeed; seed < *firstSeed+*count; seed++ {
		text := randomScenario(seed)
		texts, late = append(texts, text), append(late, consolidateAfter.ReplaceAllString(text, "consolidateAfter: 5m"))
		if *keep != "" {
			if err := os.WriteFile(filepath.Join(*keep, fmt.Sprint("random-", seed, ".yaml")), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	real, model := runSeries(t, texts, "real-karpenter", 0, 1, 2), runSeries(t, texts, "karpenter", 3, 4, 5, 6)
	if len(judge(t, "the model", model, real)) > 0 { // Three runs can agree unusually well. They still count among the six.
		real = append(real, runSeries(t, texts, "real-karpenter", 7, 8, 9)...)
		for _, name := range judge(t, "the model", model, real) {
			t.Errorf("%s: want the total within the spread of the real runs, and single scenarios within twice that", name)
		}
	}
	if len(judge(t, "a model that consolidates late", runSeries(t, late, "karpenter", 10), real)) == 0 {
		t.Error("the real runs differ so much that a model that ignores consolidateAfter passes")
	}
}
