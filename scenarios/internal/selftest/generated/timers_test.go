package generated_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	table "github.com/fauxkube/fauxkube/scenarios/inputs/settings"
)

const (
	fixedNodes = "nodePools: [{name: n, count: 3, capacity: {memory: 4Gi}}]"
	spareNodes = "nodePools: [{name: n, count: 3, autoscaling: {min: 1, max: 3}}]"
	deployWeb  = "{name: up, kubectl: [create deployment web --image=web:1 --replicas=3, expose deployment web --port=80, " +
		"set resources deployment web --requests=cpu=100m, rollout status deployment/web]}"
	threeStay = "get('Deployment', 'default/web').status.readyReplicas == 3"
	crashNode = "{chaos: {kind: NodeChaos, spec: {action: crash, mode: one, selector: {labelSelectors: {app: web}}}}}"
)

// timedScenario has an act whose effect comes after timers, and a condition that holds until then, or for ever.
type timedScenario struct {
	// about has parts of the names of the settings that are likely to matter.
	about                []string
	cluster, act, always string
}

var timedScenarios = []timedScenario{
	{[]string{"horizontal"}, fixedNodes, "{kubectl: autoscale deployment web --min=1 --max=3 --cpu=80%}", threeStay},
	{[]string{"horizontal"}, fixedNodes, "{kubectl: autoscale deployment web --min=3 --max=4 --cpu=80%}", threeStay},
	{[]string{"node-", "toleration"}, fixedNodes, crashNode, "!events().exists(e, e.reason == 'TaintManagerEviction')"},
	{[]string{"node-", "scheduler.", "kubelet."}, fixedNodes, crashNode, "exists('Deployment', 'default/web')"},
	{[]string{"leader-elect"}, fixedNodes, "{chaos: {kind: ControlPlaneChaos, spec: {action: leader-kill, component: scheduler}}}, " +
		"{kubectl: scale deployment web --replicas=4}", "get('Deployment', 'default/web').status.readyReplicas < 4"},
	{[]string{"batch-period", "kubeProxy."}, fixedNodes, "{kubectl: scale deployment web --replicas=4}",
		"list('EndpointSlice', 'default').all(s, !has(s.endpoints) || s.endpoints.size() < 4)"},
	{[]string{"eviction", "nodeStatus"}, fixedNodes + ", images: {big: {usage: {memory: {0s: 1Gi, 1m: 3500Mi}}}}",
		"{kubectl: run big --image=big}", "!events().exists(e, e.reason == 'Evicted')"},
	{[]string{"clusterAutoscaler."}, spareNodes + ", autoscaler: cluster-autoscaler", "{kubectl: get nodes}",
		"list('Node').filter(n, n.metadata.name.startsWith('n-')).size() == 3"},
	{[]string{"karpenter."}, spareNodes + ", autoscaler: karpenter", "{kubectl: get nodes}",
		"list('Node').filter(n, n.metadata.name.startsWith('n-')).size() == 3"},
}

// timers returns the settings that are times or rates of eviction, with the names that --set takes.
func timers() (names []string) {
	for _, c := range table.Components() {
		settings.Flags(c.Defaults).VisitAll(func(f *pflag.Flag) {
			if _, is := settings.Timer(f.Name, f.DefValue); is || strings.HasSuffix(f.Name, "eviction-rate") {
				names = append(names, c.Name+"."+f.Name)
			}
		})
	}
	return names
}

func lengthened(name string, length time.Duration) string {
	switch {
	case strings.HasSuffix(name, "eviction-rate"):
		return name + "=0.001"
	case strings.HasSuffix(strings.ToLower(name), "seconds"):
		return fmt.Sprint(name, "=", length.Seconds())
	}
	return fmt.Sprint(name, "=", length)
}

func TestFiguresOfARunWithALongerTimerAreThoseOfALongRun(t *testing.T) {
	all := timers()
	rapid.Check(t, func(t *rapid.T) {
		c := rapid.SampledFrom(timedScenarios).Draw(t, "scenario")
		likely := slices.DeleteFunc(slices.Clone(all), func(name string) bool {
			return !slices.ContainsFunc(c.about, func(part string) bool { return strings.Contains(name, part) })
		})
		name := rapid.OneOf(rapid.SampledFrom(likely), rapid.SampledFrom(likely), rapid.SampledFrom(all)).Draw(t, "timer")
		length := rapid.SampledFrom([]time.Duration{12 * time.Minute, 35 * time.Minute, 3 * time.Minute}).Draw(t, "length")
		run := func(duration time.Duration) *reports.Report {
			s := decode(t, fmt.Sprintf(`{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: timers}, spec: {
cluster: {controlPlane: {apiservers: 1, etcd: 1}, %s}, steps: [%s, %s], expect: [{always: %q, from: up}]}}`,
				c.cluster, deployWeb, c.act, c.always))
			const soft = "kubelet.evictionSoft"
			if err := errors.Join(s.Set(soft+".memory.available=1Gi"), s.Set(soft+"GracePeriod.memory.available=10s")); err != nil {
				t.Fatal(err)
			}
			if err := s.Set(lengthened(name, length)); err != nil {
				t.Skip(err) // The scenario does not run the component.
			}
			r, err := scenarios.Run(context.Background(), s, scenarios.Options{Seed: 1, Duration: duration, NoExperiments: true})
			if _, refused := errors.AsType[*format.Error](err); refused {
				t.Skip(err) // Some timers are bounded, or must fit others.
			}
			if err != nil {
				t.Fatal(err)
			}
			return r
		}
		short, long := run(0), run(3*length+25*time.Minute)
		if got := short.Verdict(); got != long.Verdict() && got != reports.NotSeen {
			t.Fatalf("the run has %s after %.0f s: %v\nA long one has %s: %v",
				got, short.SimulatedSeconds, short.Findings(), long.Verdict(), long.Findings())
		}
	})
}
