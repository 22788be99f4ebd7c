package hunt

import (
	"bytes"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/search"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
	"github.com/fauxkube/fauxkube/scenarios/observe/feedback"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/sim"
)

// world gives a trial a result without running it.
type world func(*trials.Trial, *feedback.Record) *trials.Result

// lateWeakness has a small margin for two seconds, long after the first roll-out. It fails if a pod is taken then.
func lateWeakness(t *trials.Trial, survey *feedback.Record) *trials.Result {
	g := feedback.Gauge{Name: "serves/0", Expectation: "serves"}
	if i := slices.IndexFunc(t.Origin.Plan.Moves, func(m plans.Move) bool { return m.Name() == timeline.RollOut }); i >= 0 {
		from := t.Origin.Plan.Moves[i].At + 83*second
		g.Value, g.When = 1, feedback.Span{From: from, To: from + 2*second}
	}
	record := *survey
	record.Gauges = []feedback.Gauge{g}
	r := &trials.Result{Digest: "1", Feedback: &record, States: []trials.State{trials.State(sim.HashString(t.Scenario) % 40)}}
	if slices.ContainsFunc(t.Origin.Plan.Moves, func(m plans.Move) bool {
		return search.RoleOf(m.Kind) == search.TakesPods && g.When.Contains(m.At)
	}) {
		r.Finding = &findings.Finding{Class: findings.Unsettled, What: "it breaks"}
	}
	return r
}

// searchWith runs a hunt in a world, with workers that end in reverse order. It returns all trials.
func (h *Hunt) searchWith(t *testing.T, workers int, w world) (all []*trials.Trial) {
	t.Helper()
	for {
		var running []*trials.Trial
		for len(running) < workers {
			trial := h.nextReady()
			if trial == nil {
				break
			}
			running = append(running, trial)
		}
		if len(running) == 0 {
			return all
		}
		for _, trial := range slices.Backward(running) {
			h.Done(trial, w(trial, h.ground.Record))
		}
		all = append(all, running...)
	}
}

// trialWith returns a trial with some moves, which repeats the survey until they begin.
func (h *Hunt) trialWith(moves ...plans.Move) *trials.Trial {
	o := &plans.Outline{Luck: h.ground.SurveyLuck(), Moves: moves}
	return h.trialOf(trials.ID{Seed: 1}, o.Build(h.ground, plans.Budget{Nodes: 99}), h.ground)
}

// plansOf returns the scenarios of the trials that count, by their seeds.
func plansOf(tried []*trials.Trial) map[uint64]string {
	plans := map[uint64]string{}
	for _, t := range tried {
		if !t.Origin.OnlyTeaches && t.Origin.ID.Original() {
			plans[t.Origin.ID.Seed] = t.Scenario
		}
	}
	return plans
}

func TestPlansBuildOnTheRunsThatCameClosest(t *testing.T) {
	g := groundOf(t, small)
	isBlind := func(trial *trials.Trial, survey *feedback.Record) *trials.Result {
		r := lateWeakness(trial, survey)
		r.Feedback.Gauges, r.States = nil, nil
		return r
	}
	found := func(w world) int {
		h := New(g, Options{Seeds: seedsUpTo(6 * search.BlockSize)})
		h.searchWith(t, 1, w)
		blocks := map[uint64]bool{}
		for _, group := range h.Groups() {
			for _, seed := range group.Seeds {
				blocks[search.BlockNumber(seed)] = true
			}
		}
		return len(blocks)
	}
	if with, without := found(lateWeakness), found(isBlind); with < 6 || without > 2 {
		t.Errorf("of 6 blocks, %d find it with feedback, and %d without", with, without)
	}
}

func TestASeedHasOnePlanHoweverTheHuntRuns(t *testing.T) {
	g, seeds := groundOf(t, small), seedsUpTo(search.BlockSize+20)
	var journal bytes.Buffer
	tried := New(g, Options{Seeds: seeds, Journal: &journal}).searchWith(t, 1, lateWeakness)
	want := plansOf(tried)
	if distinct := slices.Compact(slices.Sorted(maps.Values(want))); len(distinct) != len(seeds) {
		t.Fatalf("%d seeds have %d plans", len(seeds), len(distinct))
	}
	for _, trial := range tried {
		if err := planning.Check(trials.MustDecode(trial)); err != nil {
			t.Fatalf("%v\n%s", err, trial.Scenario)
		}
	}
	check := func(how string, got map[uint64]string, count int) {
		t.Helper()
		for seed, plan := range got {
			if plan != want[seed] {
				t.Errorf("%s, seed %d has another plan", how, seed)
			}
		}
		if len(got) != count {
			t.Errorf("%s, %d seeds count, want %d", how, len(got), count)
		}
	}
	check("with 9 workers", plansOf(New(g, Options{Seeds: seeds}).searchWith(t, 9, lateWeakness)), len(seeds))
	check("alone", plansOf(New(g, Options{Seeds: format.Seeds{67, 37}}).searchWith(t, 2, lateWeakness)), 2)
	for _, shards := range []uint64{2, 3} {
		all := map[uint64]string{}
		for shard := range shards {
			h := New(g, Options{Seeds: seeds, Shard: shard + 1, Shards: shards})
			maps.Copy(all, plansOf(h.searchWith(t, 2, lateWeakness)))
		}
		check("in shards", all, len(seeds))
	}
	resumed := New(g, Options{Seeds: seeds})
	if err := resumed.Resume(bytes.NewReader(journal.Bytes()[:journal.Len()/3])); err != nil || resumed.Others() > 0 {
		t.Fatalf("%v, %d results do not count", err, resumed.Others())
	}
	left := len(seeds) - resumed.Tried
	check("after an interrupt", plansOf(resumed.searchWith(t, 3, lateWeakness)), left)
}

func TestEachShardGetsSeedsAndTakesWholeBlocksIfItCan(t *testing.T) {
	for _, c := range []struct{ seeds, shards, blocksOfEach int }{
		{seeds: 400, shards: 4, blocksOfEach: 2},
		{seeds: 200, shards: 8, blocksOfEach: 1},
		{seeds: 3, shards: 3, blocksOfEach: 1},
	} {
		seeds := seedsUpTo(uint64(c.seeds))
		l := newSeedList(seeds)
		for n := range c.shards {
			own := slices.DeleteFunc(slices.Clone(seeds), func(seed uint64) bool {
				return !l.isOf(batch.Shard{Number: n + 1, Of: c.shards}, seed)
			})
			if len(own) != c.seeds/c.shards || len(newSeedList(own).blocks) != c.blocksOfEach {
				t.Errorf("shard %d of %+v has %v", n+1, c, own)
			}
		}
	}
}

func TestAFailureOfTheRunWithoutFaultsIsReported(t *testing.T) {
	h := New(groundOf(t, small), Options{Seeds: format.Seeds{search.BlockSize + 1}})
	h.searchWith(t, 1, func(trial *trials.Trial, _ *feedback.Record) *trials.Result {
		if len(trial.Origin.Items) == 0 {
			return &trials.Result{Finding: &findings.Finding{Class: findings.Unsettled, What: "it breaks by itself"}}
		}
		return &trials.Result{}
	})
	if !h.Failed() || h.Tried != 1 {
		t.Errorf("failed: %t, after %d runs", h.Failed(), h.Tried)
	}
}

func TestFeedbackHasMarginsMomentsAndPods(t *testing.T) {
	trial := &trials.Trial{Seed: 1, Followed: []string{"deployment/default/web"}, Scenario: fourReplicas + `  - name: users
    after: ready+20s
    requests: {url: "http://web.default/", rate: {0s: 1, 2m: 1, 121s: 8, 3m: 8, 181s: 1}, for: 4m}
  - {at: 100s, kubectl: rollout restart deployment/web}
  expect:
  - name: up
    from: ready
    always: get('Deployment', 'default/web').status.readyReplicas >= 1 && list('Pod', 'default').size() < 20
  - {name: few fail, finally: "requests('users').failed <= 1000"}
`}
	r := trial.Run(t.Context())
	if r.Finding != nil || r.Invalid != "" {
		t.Fatal(r.Finding, r.Invalid)
	}
	if g := r.Feedback.Gauge("up/0"); g == nil || g.Value != -2 || !g.When.Contains(110*time.Second) {
		t.Errorf("two of four replicas stay during the roll-out, but the gauge is %+v", g)
	}
	if g := r.Feedback.Gauge("few fail/0"); g == nil || g.Value != -1001 {
		t.Errorf("no request fails, but the gauge is %+v", g)
	}
	peak := func(m feedback.Moment) bool { return m.Contains(200*time.Second) && m.To-m.From < 70*time.Second }
	if !slices.ContainsFunc(r.Feedback.Moments[:4], peak) {
		t.Errorf("the peak of requests is not among the first of %v", r.Feedback.Moments)
	}
	if stays := r.Feedback.Stays["deployment/default/web"]; len(stays) != 8 {
		t.Errorf("want four old and four new pods: %v", stays)
	}
	if plain := ran(t, trials.MustDecode(trial)); plain.Digest != r.Digest {
		t.Errorf("the digest is %s with feedback, and %s without", r.Digest, plain.Digest)
	}
}
