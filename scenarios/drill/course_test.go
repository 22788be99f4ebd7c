package drill

import (
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
	"github.com/fauxkube/fauxkube/sim"
)

func lowestOf(all []sample) sample {
	return slices.MinFunc(all, func(a, b sample) int { return int(a.Count - b.Count) })
}

func TestPageDrawsTheWorstTrialWithAndWithoutItsFix(t *testing.T) {
	const drawnToOne = "affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 100, " +
		"preference: {matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node-0]}]}}]}}"
	manifest := deployment("replicas: 3", drawnToOne, probe) + service
	r := tryWith(t, manifest, 3, Options{Skip: allBut(NodeLoss), TryFixes: true})
	drawn, o := r.drawnTrials()[0], r.Workloads[0].Outcomes[0]
	before, after := drawn.before, drawn.after
	if before.Serving[0] != (sample{0, 3}) || lowestOf(before.Serving).Count != 0 || lowestOf(after.Serving).Count == 0 {
		t.Errorf("%v serve without the fix, and %v with it", before.Serving, after.Serving)
	}
	if end := before.Serving[len(before.Serving)-1]; end.Count != 3 || int(end.Seconds) != int(o.RecoverySeconds) {
		t.Errorf("the chart ends with %v, but it has recovered after %v s", end, o.RecoverySeconds)
	}
	if int(before.lost()) != o.LostRequests || after.lost() == 0 || after.lost() > before.lost()/2 {
		t.Errorf("%v requests are lost without the fix and %v with it; the table has %d", before.lost(), after.lost(), o.LostRequests)
	}
	page := pageOf(t, r)
	for _, want := range []string{
		"<h2>deployment/web in the loss of a node (", "Replicas that serve", "Requests lost so far", "with the fix: ",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

func TestPageDrawsTheGapOfAChange(t *testing.T) {
	next := with(shop, "track: one", "track: two", "selector: {app: web}", "selector: {track: two}")
	r := drillChange(t, changeOfTrees(t, plain(shop), plain(next)), Options{Skip: allBut(RollOut)})
	endpoints := r.drawnTrials()[0].before.Serving
	gap := slices.Index(endpoints, lowestOf(endpoints))
	if endpoints[0].Count != 3 || endpoints[gap].Count != 0 || endpoints[gap+1].Seconds-endpoints[gap].Seconds < 20 {
		t.Errorf("the endpoints are %v", endpoints)
	}
	page := pageOf(t, r)
	for text, want := range map[string]bool{
		"service/web while the change is deployed": true, "1 object</b> harmed": true, "figure held": false,
	} {
		if strings.Contains(page, text) != want {
			t.Errorf("the page has %q: %t", text, !want)
		}
	}
}

func TestThinningKeepsTheEndsAndTheLowest(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var all []sample
		for i := range rapid.IntRange(1, 10*mostSamples).Draw(t, "samples") {
			all = append(all, sample{float64(i), float64(rapid.IntRange(0, 999).Draw(t, "count"))})
		}
		kept := thinned(all)
		if len(kept) > mostSamples || kept[0] != all[0] || kept[len(kept)-1] != all[len(all)-1] || lowestOf(kept) != lowestOf(all) {
			t.Fatalf("kept %v", kept)
		}
	})
}

func TestOverlappingLossesAddUp(t *testing.T) {
	at := func(seconds time.Duration) sim.Time { return sim.Time(seconds * time.Second) }
	stretches := []clients.Stretch{{From: at(102), To: at(106), Share: .5}, {From: at(104), To: at(105), Share: 1}}
	want := []sample{{2, 0}, {4, 100}, {5, 250}, {6, 300}}
	if got := lostOverTime(stretches, 100*time.Second, 300); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
