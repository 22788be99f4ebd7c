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
