package observe_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/runtime"
)

func inShop() string {
	return "{apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: Namespace, metadata: {name: shop}}, " +
		strings.Replace(workload("Deployment", 2, ""), "{name: web}", "{name: web, namespace: shop}", 1) + "]}"
}

func TestReportHasTheLongestTimeWithoutAReplica(t *testing.T) {
	const crash = "{at: %s, chaos: {kind: NodeChaos, spec: {action: crash, mode: %s, duration: %s}}}"
	fill := func(at, mode, duration string) string { return fmt.Sprintf(crash, at, mode, duration) }
	for name, c := range map[string]struct {
		steps []string
		// from is when the outage begins, and least its shortest duration, in seconds. Both are 0 if there is none.
		from, least float64
	}{
		"the first start":     {},
		"one of two replicas": {steps: []string{fill("1m", "one", "20s")}},
		"scaled to zero":      {steps: []string{"{at: 1m, kubectl: scale deployment web -n shop --replicas=0}"}},
		"a deleted namespace": {steps: []string{"{at: 1m, kubectl: delete namespace shop}"}},
		"deleted while it is down": {
			steps: []string{fill("1m", "all", "1m"), "{at: 90s, kubectl: delete deployment web -n shop --wait=false}"}, from: 60, least: 29,
		},
		"the longer of two":    {steps: []string{fill("1m", "all", "5s"), fill("3m", "all", "30s")}, from: 180, least: 30},
		"the first of the two": {steps: []string{fill("1m", "all", "30s"), fill("3m", "all", "5s")}, from: 60, least: 30},
	} {
		got := trial{object: inShop(), steps: c.steps}.run(t).Outages
		switch {
		case c.least == 0 && len(got) == 0:
		case len(got) != 1, got[0].Workload.Name != "web", got[0].Lasts,
			got[0].From < c.from, got[0].From > c.from+1, got[0].Seconds < c.least, got[0].Seconds > c.least+20:
			t.Errorf("%s: the outages are %+v", name, got)
		}
	}
}

func TestAnOutageEndsWhenItsNamespaceIsDeleted(t *testing.T) {
	got := trial{object: inShop(), steps: []string{
		"{at: 1m, chaos: {kind: NodeChaos, spec: {action: crash, mode: all, duration: 5m}}}",
		"{at: 90s, kubectl: delete namespace shop --wait=false}",
	}}.run(t).Outages
	if len(got) != 1 || math.Abs(got[0].Seconds-30) > 1 {
		t.Errorf("the outages are %+v, want one of 30 s", got)
	}
}

// A pod without a probe stays ready while the fault has replaced its program.
func TestPodFailureIsAnOutageWithoutAProbe(t *testing.T) {
	const failure = "{at: 1m, chaos: {kind: PodChaos, spec: {action: pod-failure, mode: all, duration: 40s, " +
		"selector: {namespaces: [default]}}}}"
	got := trial{object: workload("Deployment", 2, ""), steps: []string{failure}}.run(t).Outages
	if len(got) != 1 || math.Abs(got[0].Seconds-40) > 4 {
		t.Errorf("the outages are %+v, want one of about 40 s", got)
	}
}

func TestAPlaceholderWithTheImageOfPodFailureServes(t *testing.T) {
	placeholder := strings.Replace(workload("Deployment", 2, ""), "image: app", `image: "`+runtime.PauseImage+`"`, 1)
	record, r := trial{object: placeholder}.finish(t)
	if serving := record.Replicated()[0].Serving; serving != 2 || !r.Held() {
		t.Errorf("%d of 2 replicas serve, and the findings are %v", serving, r.Findings())
	}
}
