package mutants

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
)

// operators do with three Deployments whatever comes to their minds, while machines and control plane fail. Commands may fail.
type operators struct{ *draws }

const operatorsLast = 12 * time.Minute

func newOperators(seed uint64) operators {
	return operators{&draws{Rand: rand.New(rand.NewPCG(seed, 3)), members: 3, down: make([]time.Duration, 3)}}
}

func (o operators) pick(of ...string) string { return of[o.IntN(len(of))] }

// manifest is a Deployment with a Service and a budget.
func (o operators) manifest(name string) string {
	return fmt.Sprintf(`
apiVersion: apps/v1
kind: Deployment
metadata: {name: %[1]s}
spec:
  replicas: %[2]d
  minReadySeconds: %[3]s
  strategy: %[4]s
  selector: {matchLabels: {app: %[1]s}}
  template:
    metadata: {labels: {app: %[1]s}}
    spec:
      terminationGracePeriodSeconds: %[5]s
      containers: [{name: main, image: "x/web:1", resources: {requests: {cpu: %[6]s}}, %[7]s}]
---
apiVersion: v1
kind: Service
metadata: {name: %[1]s}
spec: {selector: {app: %[1]s}, ports: [{port: 80}], publishNotReadyAddresses: %[8]s}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: %[1]s}
spec: {%[9]s, selector: {matchLabels: {app: %[1]s}}}
`, name, 1+o.IntN(15), o.pick("0", "5"),
		o.pick("{type: Recreate}", "{rollingUpdate: {maxSurge: 25%, maxUnavailable: 25%}}", "{rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}", "{rollingUpdate: {maxSurge: 3, maxUnavailable: 0}}"),
		o.pick("1", "10", "30"), o.pick("100m", "500m", "900m"), o.pick("", "readinessProbe: {httpGet: {path: /, port: 80}, periodSeconds: 2}"),
		o.pick("true", "false", "false"), o.pick("maxUnavailable: 1", "maxUnavailable: 30%", "minAvailable: 50%"))
}

// command draws one, with its standard input.
func (o operators) command() (line, input string) {
	name, node := o.pick("a", "b", "c"), o.IntN(4)
	switch o.IntN(16) {
	case 0, 1:
		return "apply -f -", o.manifest(name)
	case 2, 3, 4:
		return fmt.Sprintf("scale deployment/%s --replicas=%d", name, o.IntN(20)), ""
	case 5, 6:
		return fmt.Sprintf("set image deployment/%s main=x/%s:%d", name, o.pick("web", "web", "slow", "bad", "crash"), o.IntN(6)), ""
	case 7:
		return fmt.Sprintf("rollout %s deployment/%s", o.pick("restart", "undo", "pause", "resume", "resume"), name), ""
	case 8:
		return fmt.Sprintf("drain node-%d --force --timeout=60s", node), ""
	case 9, 10, 11:
		return fmt.Sprintf("uncordon node-%d", node), ""
	case 12:
		return fmt.Sprintf("delete pod -l app=%s --wait=false --grace-period=%s", name, o.pick("-1", "1", "60")), ""
	case 13:
		return fmt.Sprintf("delete deployment %s --cascade=%s --wait=false", name, o.pick("orphan", "foreground", "background")), ""
	case 14:
		return fmt.Sprintf("taint nodes node-%d key=%s:NoExecute --overwrite", node, o.pick("a", "b")), ""
	default:
		return fmt.Sprintf("taint nodes node-%d key-", node), ""
	}
}

// operate begins to run commands when the cluster is placed.
func (o operators) operate(c *cluster.Cluster) {
	for worker := range 2 {
		c.Operator().Go(fmt.Sprintf("operator %d", worker), func(t *sim.Task) {
			for t.Sleep(15 * time.Second); c.Simulation().Now() < sim.Time(operatorsLast); t.Sleep(o.between(time.Second, 25*time.Second)) {
				line, input := o.command()
				if command, err := kubectl.Parse(line, kubectl.Files{Stdin: []byte(input)}); err == nil {
					t.Within(90*time.Second, func() { _, _ = command.Run(t, c.Kubectl(), new(kubectl.Progress)) })
				}
			}
		})
	}
}

// disturb draws a fault of machines or of the control plane.
func (o operators) disturb() {
	lasts := []time.Duration{2, 10, 30, 70, 120, 200}[o.IntN(6)] * time.Second
	short := format.Duration(min(lasts, 30*time.Second))
	node := fault.Selector{Nodes: []string{fmt.Sprintf("node-%d", o.IntN(4))}}
	host := fault.Selector{Nodes: []string{fmt.Sprintf("cp-%d", o.IntN(3))}}
	o.add(0, o.fault(node, host, short, format.Duration(lasts)))
	o.at += lasts
}

func (o operators) fault(node, host fault.Selector, short, lasts format.Duration) fault.Spec {
	switch o.IntN(12) {
	case 0, 1:
		return &fault.NodeChaos{Action: o.pick("crash", "pause", "kubelet-stop"), Mode: "one", Selector: node, Duration: lasts}
	case 2:
		return &fault.NodeChaos{Action: "reboot", Mode: "one", Selector: node}
	case 3:
		return &fault.NetworkChaos{
			Action: "partition", Mode: "one", Selector: node, Target: &fault.Target{Mode: "all", Selector: controlPlanes}, Direction: "both", Duration: lasts,
		}
	case 4, 5:
		return &fault.ControlPlaneChaos{
			Component: o.pick("controller-manager", "scheduler"), Action: o.pick("kill", "pause", "restart"), Mode: o.pick("one", "all"), Duration: lasts,
		}
	case 6:
		return &fault.ControlPlaneChaos{Component: "apiserver", Action: o.pick("kill", "pause", "restart"), Mode: "one", Duration: short}
	case 7:
		e := &fault.EtcdChaos{Action: o.pick("kill", "pause", "clock-skew"), Mode: "one", Duration: short}
		if e.Action == "clock-skew" {
			e.DriftPPM = 50000
		}
		return e
	case 8:
		n := latency(o.between(5*time.Millisecond, 400*time.Millisecond), 50*time.Millisecond)
		n.Mode, n.Selector, n.Direction, n.Duration = "all", controlPlanes, "both", lasts
		return &n
	case 9:
		return &fault.NodeChaos{Action: "slow", SpeedPercent: []int{2, 10, 30}[o.IntN(3)], Mode: "one", Selector: host, Duration: lasts}
	case 10:
		return &fault.NodeChaos{Action: "crash", Mode: "one", Selector: host, Duration: short}
	default:
		return &fault.NetworkChaos{Action: "partition", Mode: "one", Selector: host, Direction: "both", Duration: short}
	}
}

func (o operators) scenario(t *testing.T, _ uint64) *scenarios.Scenario {
	t.Helper()
	for o.at = o.between(10*time.Second, 2*time.Minute); o.at < operatorsLast; o.at += o.between(2*time.Second, 90*time.Second) {
		o.disturb()
	}
	const second = format.Duration(time.Second)
	return written(t, format.Spec{
		Cluster: format.ClusterSpec{
			NodePools: []format.NodePool{{Name: "node", Count: 4, Zones: []string{"a", "b"}}},
			Images: map[string]format.Image{
				"x/slow:*": {Termination: 20 * second, Startup: 10 * second}, "x/bad:*": {FailProbes: []string{"readiness"}}, "x/crash:*": {RunFor: 7 * second, ExitCode: 1},
			},
		},
		Steps: append(o.steps, format.Step{Name: "end", At: format.Duration(operatorsLast + 8*time.Minute), HasAt: true,
			Do: steps.Wait("true")}),
	})
}

// The checks of package invariants find nothing, however much goes wrong.
func TestChecksAreSilentInChaos(t *testing.T) {
	first, last := 1, 4
	if all {
		last = 400
	}
	if seeds := os.Getenv("CHAOS_SEEDS"); seeds != "" { // 7 or 1-100
		of, to, ranged := strings.Cut(seeds, "-")
		first, _ = strconv.Atoi(of)
		if last = first; ranged {
			last, _ = strconv.Atoi(to)
		}
	}
	for seed := first; seed <= last; seed++ {
		o, mode := newOperators(uint64(seed)), []sim.Mode{sim.Benchmark, sim.Hunt}[seed%2]
		run, err := scenarios.Start(o.scenario(t, 0), scenarios.Options{Seed: uint64(seed), Mode: mode})
		if err != nil {
			t.Fatal(err)
		}
		o.operate(run.Cluster())
		r, err := run.Finish(t.Context())
		if err != nil {
			t.Errorf("seed %d: %v", seed, err)
			continue
		}
		for _, f := range r.Findings() {
			if f.Source == reports.SourcePromise {
				t.Errorf("seed %d after %v s: %s: %s", seed, r.SimulatedSeconds, f.Object, f.Message)
			}
		}
	}
}
