package wording

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// replayOf returns a replay of 100 s. The recording has a latency of 10 s and 4 pending pods, and neither roll-outs nor preemptions.
func replayOf(latency float64, changes ...string) *reports.Replay {
	r := &reports.Replay{Source: "watch", RecordedSeconds: 100, ComparedSeconds: 100, Changes: changes}
	r.Add(reports.ReplayFigure{Metric: catalogue.MeanScheduling, Recorded: new(10.0), Replayed: &latency}, 0)
	pending := reports.ReplayFigure{Metric: catalogue.MeanPending, Recorded: new(4.0), Replayed: new(4.0)}
	pending.RecordedCurve, pending.ReplayedCurve = []float64{3, 5}, []float64{4, 4}
	r.Add(pending, 1)
	r.Add(reports.ReplayFigure{Metric: catalogue.MeanRollout}, 0)
	r.Add(reports.ReplayFigure{Metric: catalogue.Preemptions, Recorded: new(0.0), Replayed: new(0.5)}, 0)
	return r
}

func TestAReplaySaysHowCloseItIs(t *testing.T) {
	const errors = "the replay's error is 10 % (1 s) in mean scheduling latency, and 25 % (1) in pending pods"
	const early = "the run ended early, so only the first 40 s of the recorded 100 s are compared"
	worse, short, omitting, trace := replayOf(9), replayOf(9), replayOf(9), &reports.Replay{NotJudged: "it is a trace"}
	worse.Add(reports.ReplayFigure{Metric: catalogue.NodesUsed, Recorded: new(2.0), Replayed: new(3.0)}, 1)
	invented := replayOf(9)
	invented.Add(reports.ReplayFigure{Metric: catalogue.MeanPlaced, Recorded: new(0.0), Replayed: new(32.0)}, 0)
	short.ComparedSeconds = 40
	omitting.NotReplayed = []reports.Omitted{{What: "a", Count: 1}, {What: "b", Count: 2000}, {What: "c", Count: 3}, {What: "d", Count: 4}}
	for name, c := range map[string]struct {
		replays Replays
		want    []string
	}{
		"one seed":            {Replays{replayOf(9)}, []string{errors}},
		"errors don't cancel": {Replays{replayOf(9), replayOf(10), replayOf(12)}, []string{errors}},
		"a larger error":      {Replays{worse}, []string{errors, "its largest error is 50 % (1) in nodes in use"}},
		"a recorded 0":        {Replays{invented}, []string{errors, "its largest error is 32 in pods on nodes"}},
		"an early end":        {Replays{short}, []string{errors, early}},
		"one seed ends early": {LongestReplays(short, nil, replayOf(11)), []string{errors}},
		"omissions":           {Replays{omitting}, []string{errors, "not replayed: b (2,000); d (4); c (3); and 1 more kind"}},
		"no recorded figures": {Replays{trace}, []string{"the replay's closeness is not judged: it is a trace"}},
	} {
		if got := c.replays.Summary(); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestOnlyARecordedValueGivesARelativeError(t *testing.T) {
	stored, err := reports.Parse((&reports.Report{Version: reports.Version, Replay: replayOf(9)}).JSON())
	if err != nil || !reflect.DeepEqual(stored.Replay, replayOf(9)) {
		t.Fatalf("got %+v, %v", stored, err)
	}
	all := Replays{stored.Replay}
	if e := all.ErrorIn(catalogue.Preemptions); e == nil || e.Absolute != .5 || e.Relative != nil {
		t.Errorf("with a recorded 0, the error is %+v", e)
	}
	if e := all.ErrorIn(catalogue.MeanRollout); e != nil {
		t.Errorf("without samples, the error is %+v", e)
	}
}

func TestAChangedReplayHasNoError(t *testing.T) {
	r := &reports.Report{Replay: replayOf(30, "further steps")}
	s := RunSheet(r)
	if s.Reason != "a changed replay, with further steps" || !strings.Contains(s.Also[0], "fauxkube run --cluster") {
		t.Errorf("the heading is %q", s.Heading())
	}
	if header := s.Sections[0].Table[0]; !slices.Equal(header, sheet.Cells("figure", "recorded", "replayed")) {
		t.Errorf("the table has %v", header)
	}
	if strings.Contains(string(r.JSON()), `"error"`) {
		t.Errorf("JSON has an error:\n%s", r.JSON())
	}
}

func TestClosenessComesFirstAndDecidesNoVerdict(t *testing.T) {
	runs := []*reports.Report{{Seed: 1, Replay: replayOf(50)}, {Seed: 2, Replay: replayOf(70)}}
	for want, s := range map[string]*sheet.Sheet{"400 %": RunSheet(runs[0]), "500 %": SuiteSheet(runs)} {
		if s.Status != sheet.Held || !strings.HasPrefix(s.Summary()[0], "the replay's error is "+want) || len(s.Sections[0].Charts) != 1 {
			t.Errorf("want %s: %s, %q, with %d charts", want, s.Status, s.Heading(), len(s.Sections[0].Charts))
		}
	}
	want := sheet.Cells("mean scheduling latency", "10 s", "60 s", "50 s to 70 s", "50 s", "500 %")
	if got := SuiteSheet(runs).Sections[0].Table[1]; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	runs[0].Expectations = []reports.Expectation{{ID: "up", Verdict: reports.Failed}}
	if got := RunSheet(runs[0]).Summary(); !strings.Contains(got[0], "up") || !strings.HasPrefix(got[1], "the replay's error") {
		t.Errorf("a failed run begins with %q", got)
	}
}
