package runtests_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// autoscaled returns a scenario with node pools and steps.
func autoscaled(pools string, steps ...string) string {
	return `  timeout: 1h
  cluster:
    controlPlane: {apiservers: 1, etcd: 1, external: true}
    images: {stubborn: {ignoreSigterm: true}}
    autoscaler: none
    nodePools: [` + pools + "]\n  steps:\n  - " + strings.Join(steps, "\n  - ") + "\n"
}

// scaledPool returns a pool whose nodes cost a dollar an hour for each CPU.
func scaledPool(name string, count, cpus int, scaling string) string {
	return fmt.Sprintf(`{name: %s, count: %d, zones: [a, b], capacity: {cpu: "%d"}, labels: {fauxkube.dev/cost-per-hour: "%[3]d"}, autoscaling: {%s}}`, name, count, cpus, scaling)
}

func applying(manifest string) string {
	return fmt.Sprintf("{kubectl: apply -f -, manifest: %q}", "---\n"+manifest)
}

// webPods returns a step that creates the Deployment web. Fields are added to the spec of its pods.
func webPods(replicas int, cpu string, fields ...string) string {
	return applying(fmt.Sprintf(`{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: %d, selector: {matchLabels: {app: web}},
template: {metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: stubborn, resources: {requests: {cpu: %q}}}], %s}}}}`, replicas, cpu, strings.Join(fields, ", ")))
}

const (
	webOnHost = "{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}"
	bothKinds = "cluster-autoscaler karpenter"
	// allRouted waits until the first nodes take pods, so that these are spread evenly.
	allRouted = `{at: 12s, wait: "true"}`
)

var (
	noNodes    = scaledPool("n", 0, 4, "max: 9")
	threeNodes = scaledPool("n", 3, 4, "max: 9")
	twoSizes   = noNodes + ", " + scaledPool("big", 0, 16, "max: 9")
	agentPods  = applying(`{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent}, spec: {selector: {matchLabels: {app: agent}},
template: {metadata: {labels: {app: agent}}, spec: {priorityClassName: system-node-critical, containers: [{name: c, image: a, resources: {limits: {cpu: "2"}}}]}}}}`)
	strictBudget = applying(`{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web}, spec: {maxUnavailable: 0, selector: {matchLabels: {app: web}}}}`)

	growing   = autoscaled(noNodes, webPods(4, "3"))
	shrinking = autoscaled(threeNodes, allRouted, webPods(3, "1"))
	soldOut   = autoscaled(noNodes, "nodes: {stockOut: [n]}", webPods(1, "3"), "{at: 1m, nodes: {restock: [n/b]}}")
)

func interruption(scaling string) string {
	return autoscaled(scaledPool("n", 1, 4, "max: 3, spot: true, "+scaling), webPods(1, "3"), "{at: 1m, nodes: {interrupt: [n-0]}}")
}

// Each run must also hold, which means that it waited for the autoscaler and that all pods are ready.
func TestNodesFollowPods(t *testing.T) {
	for _, c := range []struct {
		name, autoscalers, spec       string
		launched, terminated, evicted int64
	}{
		{"pending pods get nodes", bothKinds, growing, 4, 0, 0},
		{"DaemonSets need room", bothKinds, autoscaled(noNodes, agentPods, webPods(4, "1")), 2, 0, 0},
		{"anti-affinity", bothKinds, autoscaled(noNodes, webPods(3, "1", "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: ["+webOnHost+"]}}")), 3, 0, 0},
		{"zone spread", bothKinds, autoscaled(noNodes, webPods(2, "1",
			"topologySpreadConstraints: [{topologyKey: topology.kubernetes.io/zone, maxSkew: 1, minDomains: 2, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]")), 2, 0, 0},
		{"empty nodes go, down to the minimum", bothKinds, autoscaled(scaledPool("n", 3, 4, "min: 1, max: 3"), allRouted), 0, 2, 0},
		{"pods move together", bothKinds, autoscaled(scaledPool("n", 2, 4, "max: 2"), allRouted, webPods(2, "1")), 0, 1, 1},
		{"a disruption budget keeps nodes", bothKinds, shrinking + "  - " + strictBudget, 0, 0, 0},
		{"annotations keep nodes", bothKinds, shrinking + "  - kubectl: annotate nodes --all karpenter.sh/do-not-disrupt=true cluster-autoscaler.kubernetes.io/scale-down-disabled=true", 0, 0, 0},
		{"so do those of pods", bothKinds, shrinking + "  - {at: 14s, kubectl: annotate pods --all karpenter.sh/do-not-disrupt=4h cluster-autoscaler.kubernetes.io/safe-to-evict=on-completion}", 0, 0, 0},
		{"a stock-out ends", bothKinds, soldOut, 1, 0, 0},
		{"a cheaper node", "karpenter", autoscaled(noNodes+", "+scaledPool("big", 1, 16, "max: 1"), webPods(2, "1")), 1, 1, 2},
		{"a spot node is drained", "karpenter", interruption(""), 1, 1, 1},
		{"a spot node dies", "none", interruption(""), 1, 1, 0},
		{"the group's own replacement does not count as upcoming", "cluster-autoscaler", // The pod must wait while the replacement boots.
			interruption("") + "  - {at: 3m10s, kubectl: delete pods --all --force --grace-period=0}", 2, 2, 0},
		{"a termination handler", "none", interruption("terminationHandler: true"), 1, 1, 1},
		{"a volume holds its pod in its zone", bothKinds, autoscaled(scaledPool("n", 1, 4, "max: 3"),
			applying("{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}"),
			webPods(1, "3", "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]"), "{at: 1m, nodes: {stockOut: [n/a]}}", "kubectl: drain n-0", "{at: 3m, nodes: {restock: [n]}}"), 1, 1, 0},
	} {
		for name := range strings.FieldsSeq(c.autoscalers) {
			t.Run(c.name+"/"+name, func(t *testing.T) {
				r := runWith(t, c.spec, "autoscaler="+name)
				if a := r.Autoscaling; !r.Held() || a.Launched != c.launched || a.Terminated != c.terminated || a.EvictedPods != c.evicted {
					t.Errorf("%v; want %d launched, %d terminated, %d evicted; findings: %v", a, c.launched, c.terminated, c.evicted, r.Findings())
				}
			})
		}
	}
}

func TestPodsBeyondTheMaximumFailTheRun(t *testing.T) {
	for name := range strings.FieldsSeq(bothKinds) {
		if r := runWith(t, autoscaled(scaledPool("n", 0, 4, "max: 2"), webPods(3, "3")), "autoscaler="+name); r.Held() || r.Autoscaling.Launched != 2 {
			t.Errorf("%s, %v", r.Verdict(), r.Autoscaling)
		}
	}
}

func TestSimilarNodeGroupsAreBalanced(t *testing.T) {
	spec := growing + "  measure: [{metric: nodes_launched_total, labels: {zone: a}, min: 2, max: 2}]"
	for _, balance := range []bool{false, true} {
		if r := runWith(t, spec, "autoscaler=cluster-autoscaler", fmt.Sprint("clusterAutoscaler.balance-similar-node-groups=", balance)); r.Held() != balance {
			t.Errorf("balance %v: %v nodes in zone a", balance, *r.Measures[0].Value)
		}
	}
}

func TestPodsCanDelayAScaleUp(t *testing.T) {
	for _, c := range []struct {
		annotation, flag string
		launched         int64
	}{{"pod-scale-up-delay: 600s", "0s", 0}, {"pod-scale-up-delay: 20s", "0s", 1}, {"pod-scale-up-delay: 20s", "10m", 0}, {"enable-ds-eviction: 'false'", "0s", 1}} {
		s := decode(t, autoscaled(noNodes, applying(`{apiVersion: v1, kind: Pod, metadata: {name: p, annotations: {cluster-autoscaler.kubernetes.io/`+c.annotation+`}},
spec: {containers: [{name: c, image: c}]}}`)))
		if err := errors.Join(s.Set("autoscaler=cluster-autoscaler"), s.Set("clusterAutoscaler.new-pod-scale-up-delay="+c.flag)); err != nil {
			t.Fatal(err)
		}
		r := runScenario(t, s, scenarios.Options{Duration: time.Minute})
		if r.Autoscaling.Launched != c.launched || foundIn(messages(r), "is not simulated") {
			t.Errorf("%+v: %d launched, found %q", c, r.Autoscaling.Launched, messages(r))
		}
	}
}

// Of 20 instances, 63 % are due to be interrupted within their mean lifetime. The bounds are three standard deviations. None is replaced
// yet, since the notice lasts two minutes.
func TestSpotInstancesAreInterruptedAtRandom(t *testing.T) {
	spec := autoscaled(scaledPool("n", 20, 4, "max: 20, spot: true, meanLifetime: 100s"), allRouted)
	r := runScenario(t, decode(t, spec), scenarios.Options{Seed: 1, Duration: 85 * time.Second}) // The boot takes the rest.
	if n := r.Autoscaling.Interrupted; n < 6 || n > 19 {
		t.Errorf("%d instances were interrupted", n)
	}
}

func TestTerminatedMachinesStayOffWhenAFaultEnds(t *testing.T) {
	for _, action := range []string{"crash, mode: all, selector: {nodes: [n-1]}", "zone-outage, zone: b"} {
		spec := autoscaled(threeNodes, "chaos: {kind: NodeChaos, spec: {duration: 4m, action: "+action+"}}", `{name: gone, at: 230s, wait: "true"}`)
		r := runWith(t, spec+`  expect: [{never: "size(list('Node')) > 0", from: gone}]`, "autoscaler=karpenter", "karpenter.template.spec.expireAfter=1m")
		if !r.Held() {
			t.Errorf("%s: %v", action, r.Findings())
		}
	}
}

const dearer, cheaper = 1, -1

// autoscalerEffects says how each setting changes the cost of a scenario's first minutes.
var autoscalerEffects = []struct {
	setting, spec string
	minutes       time.Duration
	effect        int
}{
	{"clusterAutoscaler.scan-interval=1m", growing, 3, cheaper},
	{"clusterAutoscaler.new-pod-scale-up-delay=1m", growing, 3, cheaper},
	{"clusterAutoscaler.max-node-provision-time=20s", growing, 3, cheaper},
	{"clusterAutoscaler.max-nodes-total=2", growing, 3, cheaper},
	{"clusterAutoscaler.expendable-pods-priority-cutoff=1", growing, 3, cheaper},
	{"clusterAutoscaler.initial-node-group-backoff-duration=1m", soldOut, 3, dearer},
	{"clusterAutoscaler.expander=least-nodes", autoscaled(twoSizes, webPods(2, "3")), 1, dearer},
	{"clusterAutoscaler.scale-down-enabled=false", shrinking, 13, dearer},
	{"clusterAutoscaler.scale-down-unneeded-time=1m", shrinking, 13, cheaper},
	{"clusterAutoscaler.scale-down-utilization-threshold=0.2", shrinking, 13, dearer},
	{"clusterAutoscaler.scale-down-delay-after-delete=5m", shrinking, 13, dearer},
	{"clusterAutoscaler.max-drain-parallelism=2", shrinking, 13, cheaper},
	{"clusterAutoscaler.max-graceful-termination-sec=5", shrinking, 13, cheaper},
	{"clusterAutoscaler.max-scale-down-parallelism=1", autoscaled(threeNodes, allRouted), 12, dearer},
	{"clusterAutoscaler.scale-down-unready-time=1m", autoscaled(threeNodes, allRouted, "nodes: {crash: [n-0]}"), 3, cheaper},
	{"clusterAutoscaler.scale-down-delay-after-add=20m", growing + "  - {at: 20s, kubectl: delete deployment web}", 13, dearer},
	{"clusterAutoscaler.ignore-daemonsets-utilization=true", autoscaled(scaledPool("n", 3, 3, "max: 9"), agentPods), 12, cheaper},
	{"clusterAutoscaler.skip-nodes-with-local-storage=false", autoscaled(threeNodes, allRouted, webPods(3, "1", "volumes: [{name: v, emptyDir: {}}]")), 12, cheaper},
	{"clusterAutoscaler.skip-nodes-with-system-pods=false", strings.Replace(shrinking, "{name: web}", "{name: web, namespace: kube-system}", 1), 12, cheaper},

	{"karpenter.batch-idle-duration=9s", growing, 3, cheaper},
	{"karpenter.batch-max-duration=100ms", growing, 3, dearer},
	{"karpenter.limits.cpu=8", growing, 3, cheaper},
	{"karpenter.limits.memory=32Gi", growing, 3, cheaper},
	{"karpenter.preference-policy=Ignore", autoscaled(noNodes, webPods(3, "1",
		"affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: "+webOnHost+"}]}}")), 1, cheaper},
	{"karpenter.disruption.consolidationPolicy=WhenEmpty", shrinking, 4, dearer},
	{"karpenter.disruption.consolidateAfter=2m", shrinking, 4, dearer},
	{"karpenter.disruption.consolidateAfter=Never", shrinking, 4, dearer},
	{"karpenter.disruption.budgets=100%", shrinking, 4, cheaper},
	{"karpenter.template.spec.terminationGracePeriod=10s", shrinking, 4, cheaper},
	{"karpenter.template.spec.expireAfter=2m", growing, 3, dearer},
}

func TestAutoscalerSettingsChangeTheCost(t *testing.T) {
	costs := map[string]float64{}
	for _, e := range autoscalerEffects {
		cost := func(changed ...string) float64 {
			key, s := fmt.Sprint(e.spec, e.minutes, changed), decode(t, e.spec)
			for _, text := range changed {
				if err := s.Set(text); err != nil {
					t.Fatal(err)
				}
			}
			if _, known := costs[key]; !known {
				costs[key] = runScenario(t, s, scenarios.Options{Duration: e.minutes * time.Minute}).Autoscaling.CostDollars
			}
			return costs[key]
		}
		name := "autoscaler=cluster-autoscaler"
		if strings.HasPrefix(e.setting, "karpenter") {
			name = "autoscaler=karpenter"
		}
		if without, with := cost(name), cost(name, e.setting); (with-without)*float64(e.effect) < .001 {
			t.Errorf("%s: $%.4f with it, $%.4f without", e.setting, with, without)
		}
	}
}

func TestMistakesInAutoscaling(t *testing.T) {
	for _, c := range []struct{ spec, want string }{
		{strings.Replace(growing, "autoscaler: none", "", 1), "test.yaml:10: spec.cluster.nodePools[0].autoscaling: requires spec.cluster.autoscaler"},
		{autoscaled("{name: n, count: 1}", allRouted), "no node pool can be scaled"},
		{autoscaled(scaledPool("n", 0, 4, "min: 1, max: 2"), allRouted), "want a count between min 1 and max 2"},
		{autoscaled(noNodes, "nodes: {stockOut: [n/c]}"), `"n/c" matches no pool with autoscaling`},
		{autoscaled(noNodes, "nodes: {interrupt: [n-0]}"), "no spot instances"},
		{autoscaled(noNodes, "nodes: {add: {name: n, count: 1}}"), "only the autoscaler adds nodes"},
		{strings.Replace(growing, "none", "none\n    karpenter: {disruption: {consolidateAftr: 1m}}", 1), "did you mean disruption.consolidateAfter?"},
		{strings.Replace(growing, "none", "none\n    karpenter: {disruption: {budgets: [{nodes: 1, duration: 1h}]}}", 1), "schedule and duration"},
	} {
		all, err := scenarios.Decode("test.yaml", []byte(head+c.spec))
		if err == nil {
			err = planning.Check(all[0])
		}
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
}

// Only as many nodes are unneeded at a time as a disruption budget allows, and each waits its own ten minutes.
func TestBudgetsSlowDownTheClusterAutoscaler(t *testing.T) {
	spec := autoscaled(threeNodes, allRouted, webPods(3, "500m"), strings.Replace(strictBudget, "maxUnavailable: 0", "maxUnavailable: 1", 1),
		`{at: 18m, wait: "list('Node').size() == 2", within: 1s}`)
	if r := runWith(t, spec, "autoscaler=cluster-autoscaler"); !r.Held() || r.Autoscaling.Terminated != 2 {
		t.Error(r.Autoscaling, r.Findings())
	}
}

func TestNewReplicasThatWaitForNodesAreAShortfall(t *testing.T) {
	if a := runWith(t, growing, "autoscaler=karpenter").Autoscaling; a.ShortfallSeconds < 4*30 || a.UnavailabilitySeconds != 0 {
		t.Errorf("four pods wait for about a minute: the shortfall is %v s, the unavailability %v s",
			a.ShortfallSeconds, a.UnavailabilitySeconds)
	}
}
