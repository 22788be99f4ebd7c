package drill

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
)

// anyResult draws a drill, and returns the texts that its heading must have.
func anyResult(t *rapid.T) (r *Result, worst []string) {
	r = &Result{Version: Version, Nodes: 3, Trials: 9, name: "cluster", Cluster: &Cluster{}}
	longest, mostLost := 0, 0
	for i := range rapid.IntRange(1, 12).Draw(t, "workloads") {
		w := &Workload{Name: fmt.Sprintf("deployment/%s/web-%d.", strings.Repeat("team", 1+i), i), Replicas: 3}
		for _, trial := range []string{nodeLoss, zoneLoss, rollOut} {
			down, lost := max(0, rapid.IntRange(-299, 59).Draw(t, "down")), max(0, rapid.IntRange(-9999, 9999).Draw(t, "lost"))
			o := Outcome{Trial: trial, Trials: 1, Lowest: 2, Recovered: true, RecoverySeconds: 99, LostRequests: lost}
			if down > 0 {
				o.Lowest, o.DownSeconds, lost = 0, float64(down), 0
			}
			w.Outcomes, longest, mostLost = append(w.Outcomes, o), max(longest, down), max(mostLost, lost)
		}
		r.Workloads = append(r.Workloads, w)
	}
	for i := range rapid.IntRange(0, 8).Draw(t, "findings") {
		f := reports.Finding{Code: CodeNotRecovered, Object: fmt.Sprint("object ", i), Message: strings.Repeat("word ", 80)}
		r.Findings = append(r.Findings, &reports.Tallied{Finding: f})
	}
	if rapid.Bool().Draw(t, "quorum") {
		r.Cluster.SinglePoints = []SinglePoint{{Kind: ZoneLoss, Target: "north", ControlPlaneDown: true}}
		worst = append(worst, "the loss of the zone north stops the control plane")
	}
	named := drawCause(t, r)
	if longest > 0 && 20*longest > 21*named { // The cause stands for an outage that is at most 5 % longer.
		worst = append(worst, fmt.Sprintf(" down for %ds", longest))
	} else if longest > 0 {
		worst = append(worst, " down for ")
	}
	if mostLost > longest*clients.Rate {
		worst = append(worst, ". "+units.GroupedCount(int64(mostLost), "request"))
	}
	return r, worst
}

// drawCause gives some results a cause that only warns, which is about any of the outages. It returns the seconds of that outage, or 0.
func drawCause(t *rapid.T, r *Result) int {
	outages := slices.DeleteFunc(r.harmfulOutcomes(), func(w *weakness) bool { return w.harm != HarmOutage })
	if len(outages) == 0 || rapid.Bool().Draw(t, "without a cause") {
		return 0
	}
	w := rapid.SampledFrom(outages).Draw(t, "outage")
	r.partial = rapid.Bool().Draw(t, "partial")
	r.Causes = []*Cause{{Warning: true, Effect: effectOf(w, w.workload.Name), weaknesses: []weakness{*w}}}
	return int(w.outcome.DownSeconds)
}

func TestNoDrillHidesItsWorstHarm(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r, worst := anyResult(t)
		var b strings.Builder
		if err := r.Sheet().WriteTerminal(&b, sheet.Screen{Width: rapid.IntRange(80, 200).Draw(t, "width")}); err != nil {
			t.Fatal(err)
		}
		heading, rest, _ := strings.Cut(b.String(), "\n\n")
		for _, text := range worst {
			if !strings.Contains(layout.OneLine(heading), text) {
				t.Fatalf("%q is not in the heading of\n%s", text, &b)
			}
		}
		if isGreen := len(worst)+len(r.Findings) == 0; (r.Sheet().Tone() == sheet.Held) != isGreen {
			t.Fatalf("it is %s:\n%s", r.Sheet().Tone(), &b)
		}
		for line := range strings.Lines(rest) {
			if strings.Contains(line, " of 3 ") && !strings.Contains(line, "/web-") {
				t.Fatalf("a row lacks the name of its workload:\n%s", &b)
			}
		}
	})
}

func TestATileIsGreenOnlyIfNothingIsLost(t *testing.T) {
	r := &Result{Version: Version, Trials: 3, Workloads: []*Workload{{Name: "deployment/shop", Replicas: 3, Outcomes: []Outcome{
		{Trial: zoneLoss, Lowest: 2, Recovered: true, LostRequests: 3041},
		{Trial: leaderLoss, Lowest: 3, Recovered: true},
		{Trial: drain, Lowest: 2, Recovered: true},
	}}}}
	page := pageOf(t, r)
	for want, times := range map[string]int{
		`<h1 class="harmed">every workload that was tried survives<`:           1,
		`<li>the loss of a zone costs deployment/shop 3,041 requests (some`:    1,
		`<b class="figure harmed">3,041 requests</b> lost for deployment/shop`: 1,
		`<b class="figure">1 of 1</b> workloads lack replicas for a time`:      1,
		`class="figure held"`: 1,
	} {
		if got := strings.Count(page, want); got != times {
			t.Errorf("the page has %s %d times, want %d", want, got, times)
		}
	}
}

func TestAChangeToFewerReplicasIsNotGreen(t *testing.T) {
	change := changeOfTrees(t, plain(shop), plain(with(shop, "replicas: 3", "replicas: 2")))
	s := drillChange(t, change, Options{Skip: allBut(NodeLoss)}).Sheet()
	const want = "with fewer replicas, the loss of a node costs deployment/web "
	if s.Tone() != sheet.Harmed || !strings.HasPrefix(s.Heading(), want) {
		t.Errorf("%s: %s", s.Tone(), s.Heading())
	}
}

func TestTheTableBeginsWithAWorkloadThatFails(t *testing.T) {
	r := &Result{Version: Version, Trials: 2, Workloads: []*Workload{
		{Name: "daemonset/proxy", Replicas: 1, Outcomes: []Outcome{{Trial: rollOut, Recovered: true, RecoverySeconds: 3}}},
		{Name: "deployment/dns", Replicas: 2, Outcomes: []Outcome{{Trial: nodeLoss, Recovered: true, RecoverySeconds: 600, fails: true}}},
	}}
	if first := newOverview(r).tables()[0].Table[1][0].Text; first != "deployment/dns" {
		t.Errorf("the first row is %s", first)
	}
}
