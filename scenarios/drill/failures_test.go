package drill

import (
	"fmt"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

func TestWorkloadsOfOneNodeAreOneFinding(t *testing.T) {
	d := twoZones()
	for i := range 12 {
		d = d.deployment(fmt.Sprint("web", i), podSpec("10m", ""), "a", "a")
	}
	r := d.deployment("pinned", podSpec("10m", "nodeSelector: {kubernetes.io/hostname: b}"), "b").drill(t, "", Options{}, NodeLoss, ZoneLoss)
	var b strings.Builder
	if err := r.WriteTerminal(&b, reports.Screen{Width: 100}); err != nil {
		t.Fatal(err)
	}
	found := r.Sheet().Findings
	if len(found) != 2 || !strings.Contains(found[0].Facts[0].Text, "nodeSelector") || len(found[1].Affects) != 12 ||
		!strings.Contains(found[1].Facts[0].Text, "topologySpreadConstraints") || strings.Count(b.String(), "\n") > sheet.Height {
		t.Errorf("want the lasting harm first, and then one finding for node a, on one screen:\n%s", &b)
	}
}

func TestAllSingleReplicasAreCountedWithTheirLongestOutage(t *testing.T) {
	r := &Result{Version: Version, Trials: 2}
	for i := range 8 {
		r.Workloads = append(r.Workloads, &Workload{Name: fmt.Sprint("w", i), Replicas: 1, Outcomes: []Outcome{
			{Trial: nodeLoss, Recovered: true, RecoverySeconds: 300}, {Trial: zoneLoss, Recovered: true, RecoverySeconds: float64(360 + i)},
		}})
	}
	v := newOverview(r)
	if row := v.tables()[0].Table[1]; !strings.Contains(v.reason(), "8 of 8 workloads") || row[0].Text != "w7" || row[3].Text != "after 6m7s" {
		t.Errorf("the reason is %q, and the first row %v", v.reason(), row)
	}
}

func TestStatefulSetsThatWaitForLostNodesAreOneCause(t *testing.T) {
	var all []failure
	for _, name := range []string{"a", "b"} {
		all = append(all, failure{
			Tallied: &reports.Tallied{Finding: reports.Finding{Subject: name}}, outcome: Outcome{Trial: nodeLoss, Target: name}, remedy: Advice{Field: lostNodeField},
		})
	}
	if n := len(groupByCause(all)); n != 1 {
		t.Errorf("got %d causes", n)
	}
}
