//go:build long

package drill

import (
	"strings"
	"testing"
)

func TestChangeFailsOnlyForWhatItMakesWorse(t *testing.T) {
	small := podSpec("100m", "")
	d := twoZones().deployment("web", small, "a", "b").deployment("weak", small, "a", "a")
	manifest := func(name string, replicas int, spec string) string {
		return strings.Replace(deploymentOf(name, replicas, spec), ", uid: "+name, "", 1)
	}
	for name, test := range map[string]struct {
		change string
		kind   TrialKind
		want   []string
		shown  string
	}{
		"another image": {manifest("web", 2, strings.Replace(small, "app:1", "app:2", 1)), NodeLoss, nil, "makes none of 2 workloads worse"},
		"one replica":   {manifest("web", 1, small), NodeLoss, []string{"deployment/web all-replicas-lost NodeLoss"}, "before deployment/web loss of a node (2) 0 of 1 after"},
		"strict budget": {budgetOf("web", "minAvailable: 2"), PoolUpgrade, []string{"deployment/web drain-blocked PoolUpgrade"}, "the budget default/web of"},
		"new workload":  {manifest("big", 2, podSpec("1", "")), NodeLoss, []string{"deployment/big not-recovered NodeLoss"}, "(fails) new"},
	} {
		t.Run(name, func(t *testing.T) {
			r := d.drill(t, test.change, Options{Full: true}, test.kind)
			checkFindings(t, r, test.want...)
			checkShown(t, r, test.shown, "!deployment/weak")
			checkFindings(t, d.drill(t, test.change, Options{}, test.kind), test.want...)
		})
	}
	if r := d.drill(t, manifest("web", 2, podSpec("3", "")), Options{}, NodeLoss); r.NotReady == nil || !r.Failed() {
		t.Error("a change that does not become ready has not failed the drill")
	}
}

func TestDrillStopsAtWhatIsWorseThanBaseline(t *testing.T) {
	spec := podSpec("1500m", "")
	roomy := twoZones().node("c", "east", "main", "").deployment("web", spec, "a", "b").drill(t, "", Options{}, NodeLoss)
	checkFindings(t, roomy)
	full := twoZones().deployment("web", spec, "a", "b")
	r := full.drill(t, "", Options{Baseline: roomy, StopAtFailure: true}, NodeLoss)
	if checkFindings(t, r, "deployment/web not-recovered NodeLoss"); r.Trials != 1 {
		t.Errorf("%d trials, want 1", r.Trials)
	}
	checkFindings(t, full.drill(t, "", Options{Baseline: r, StopAtFailure: true}, NodeLoss))
}
