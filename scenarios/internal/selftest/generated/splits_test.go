package generated_test

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/internal/selftest/generated"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// splitCases is the number of cases of each generator. The build tag long raises it.
var splitCases = 5

// runWith runs a scenario once, even if it fails.
func runWith(t *testing.T, s *scenarios.Scenario, o scenarios.Options) *reports.Report {
	t.Helper()
	run, err := scenarios.Start(s, o)
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	report, err := run.Finish(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return report
}

func TestLittleTimeHasNoName(t *testing.T) {
	t.Chdir(t.TempDir())
	var convergences, latencies unnamedTime
	for seed := range 2 * splitCases {
		c := rapid.Custom([]func(*rapid.T) generated.Case{generated.Draw, generated.DrawRecovery}[seed%2]).Example(seed)
		if _, err := c.Write("."); err != nil {
			t.Fatal(err)
		}
		all, err := scenarios.Load("scenario.yaml")
		if err != nil {
			t.Fatal(err)
		}
		report := runWith(t, all[0], scenarios.Options{Seed: c.Seed, Mode: c.Mode, Splits: true})
		checkSums(t, report)
		for i := range report.Splits {
			if s := &report.Splits[i]; s.Step != "" {
				convergences.add(s)
			} else {
				latencies.add(s)
			}
		}
		if seed < 6 && runWith(t, all[0], scenarios.Options{Seed: c.Seed, Mode: c.Mode}).Digest != report.Digest {
			t.Errorf("case %d has another digest without splits:\n%s", seed, c.Source)
		}
	}
	convergences.check(t, "convergences")
	latencies.check(t, "latencies")
}

// unnamedTime sums the time without a name, in seconds and as shares. The shares keep long times from hiding short ones.
type unnamedTime struct {
	seconds, all, shares float64
	splits               int
}

func (u *unnamedTime) add(s *reports.Split) {
	share := s.Share(reports.BasisUnnamed)
	u.seconds += share * s.Seconds
	u.all += s.Seconds
	u.shares += share
	u.splits++
}

func (u *unnamedTime) check(t *testing.T, what string) {
	t.Helper()
	ofTime, ofEach := u.seconds/u.all, u.shares/float64(u.splits)
	t.Logf("%d %s: %.1f %% of their time has no name, and %.1f %% of each on average", u.splits, what, 100*ofTime, 100*ofEach)
	if u.splits < splitCases || ofTime >= .05 || ofEach >= .05 {
		t.Errorf("want many %s, with less than 5 %% of their time unnamed", what)
	}
}

// checkSums checks that each convergence has a split, and that the parts of each split add up to its figure.
func checkSums(t *testing.T, r *reports.Report) {
	t.Helper()
	const rounding = 1e-6
	for _, step := range r.Timeline {
		if c := step.Convergence; c != nil && *c > 0 {
			if s := r.SplitOfStep(step.ID); s == nil || math.Abs(s.Seconds-*c) > rounding {
				t.Errorf("step %s has converged after %v s, and its split is %v", step.ID, *c, s)
			}
		}
	}
	for _, s := range r.Splits {
		sum := 0.0
		for _, p := range s.Parts {
			sum += p.Seconds
		}
		if math.Abs(sum-s.Seconds) > rounding {
			t.Errorf("the parts of %s add up to %v s, want %v s", s.Metric, sum, s.Seconds)
		}
	}
}

// knob makes one setting or cost worse by a factor.
type knob struct {
	// setting is that of the part which must grow most.
	setting string
	// crash says that the figure is the convergence after the crash of a node, and not after the deployment.
	crash bool
	sets  func(factor int) []string
}

func durationKnob(setting, name string, base time.Duration) knob {
	return knob{setting: setting, sets: func(factor int) []string { return []string{fmt.Sprint(name, "=", time.Duration(factor)*base)} }}
}

func costKnob(row string, base time.Duration) knob {
	return knob{setting: row, sets: func(factor int) []string {
		return []string{fmt.Sprintf("spec.cluster.costs={%s: {fixed: %v}}", row, time.Duration(factor)*base)}
	}}
}

func rateKnob(rate, burst string) knob {
	return knob{setting: rate, sets: func(factor int) []string {
		return []string{fmt.Sprint(rate, "=", max(16/factor, 1)), burst + "=1"}
	}}
}

func afterCrash(k knob) knob {
	k.crash = true
	return k
}

var knobs = []knob{
	rateKnob("kubelet.kubeAPIQPS", "kubelet.kubeAPIBurst"),
	rateKnob("scheduler.kube-api-qps", "scheduler.kube-api-burst"),
	rateKnob("controllerManager.kube-api-qps", "controllerManager.kube-api-burst"),
	durationKnob("images.*.startup", "spec.cluster.images.web.startup", 2*time.Second),
	durationKnob("images.*.readyAfter", "spec.cluster.images.web.readyAfter", 2*time.Second),
	costKnob("runtime.unpack", time.Second), costKnob("runtime.sandbox", time.Second), costKnob("kubelet.sync", 200*time.Millisecond),
	costKnob("kubelet.status", 100*time.Millisecond), costKnob("scheduler.cycle", 100*time.Millisecond),
	costKnob("kcm.replicaset.sync", 200*time.Millisecond), costKnob("apiserver.admission", 20*time.Millisecond),
	costKnob("etcd.request", 20*time.Millisecond), costKnob("etcd.fsync", 20*time.Millisecond),
	afterCrash(durationKnob("controllerManager.node-monitor-grace-period", "controllerManager.node-monitor-grace-period", 50*time.Second)),
	{"tolerationSeconds", true, func(factor int) []string {
		return []string{fmt.Sprint("apiServer.default-unreachable-toleration-seconds=", 60*factor)}
	}},
}

// deployment begins when the rest of the boot is over, which slow control planes would otherwise add to the figure.
const deployment = `{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: knobs}, spec: {
  timeout: 2h,
  cluster: {
    controlPlane: {apiservers: 1, etcd: %d}, nodePools: [{name: node, count: %d}], images: {web: {size: %dMi}},
    apiServer: {extraArgs: {default-unreachable-toleration-seconds: 60}}},
  steps: [
    {name: up, at: 2m, kubectl: apply -f -, manifest: "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: %d,
      selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: web,
      readinessProbe: {tcpSocket: {port: 80}, periodSeconds: %d}}]}}}}"},
    {wait: "ready(get('Deployment', 'default/web'))"}%s]}}`

const crashStep = `, {name: crash, chaos: {kind: NodeChaos, spec: {action: crash, mode: one, selector: {labelSelectors: {app: web}}}}}`

// drawDeployment draws a scenario, and returns it with the step whose convergence is the figure.
func drawDeployment(seed int, crash bool) (source, step string) {
	more, step := "", "up"
	if crash {
		more, step = crashStep, "crash"
	}
	return rapid.Custom(func(t *rapid.T) string {
		number := func(low, high int) int { return rapid.IntRange(low, high).Draw(t, "number") }
		return fmt.Sprintf(deployment, 1+2*number(0, 1), number(2, 4), number(10, 100), number(20, 36), number(1, 3), more)
	}).Example(seed), step
}

func splitWith(t *testing.T, source, step string, seed int, sets ...string) *reports.Split {
	t.Helper()
	all, err := scenarios.Decode("knobs.yaml", []byte(source))
	if err != nil {
		t.Fatal(err)
	}
	for _, set := range sets {
		if err := compose.Set(all[0], set); err != nil {
			t.Fatal(err)
		}
	}
	s := runWith(t, all[0], scenarios.Options{Seed: uint64(seed), Splits: true}).SplitOfStep(step)
	if s == nil {
		t.Fatalf("step %s has not converged with %v:\n%s", step, sets, source)
	}
	return s
}

func TestWhatIsMadeWorseGrowsMost(t *testing.T) {
	t.Parallel()
	runs := len(knobs) * splitCases / 5
	wrong := map[string]int{}
	misses := 0
	for seed := range runs {
		k := knobs[seed%len(knobs)]
		source, step := drawDeployment(seed, k.crash)
		before := splitWith(t, source, step, seed)
		after := before
		for factor := 2; after.Seconds < 2*before.Seconds; factor *= 2 {
			if factor > 64 {
				t.Fatalf("%s does not double the figure of case %d", k.setting, seed)
			}
			after = splitWith(t, source, step, seed, k.sets(factor)...)
		}
		if most := reports.ChangedParts([]*reports.Split{before}, []*reports.Split{after})[0]; most.Setting != k.setting {
			t.Logf("case %d with a worse %s: %v", seed, k.setting, after)
			wrong[k.setting+" taken for "+cmp.Or(most.Setting, most.Name)]++
			misses++
		}
	}
	t.Logf("the right part has grown most in %d of %d runs", runs-misses, runs)
	if misses*20 > runs {
		t.Errorf("want 95 %%; wrong were %v", slices.Sorted(maps.Keys(wrong)))
	}
}
