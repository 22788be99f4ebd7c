package comparison

import (
	"bytes"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// onHistory returns a stored comparison whose recording has a latency of 10 s, and whose unchanged replay has 12 s.
func onHistory(t *testing.T, metric string, today, other float64, edit func(*reports.Replay)) *Document {
	t.Helper()
	h := Header{Schedulers: []string{"default", "packing", Recording}, Reference: Recording, Seeds: []uint64{1, 2, 3, 4, 5, 6}}
	h.Scenarios = []Scenario{{Name: "day"}}
	replay := &reports.Replay{Source: "watch", RecordedSeconds: 100, ComparedSeconds: 100}
	replay.Add(reports.ReplayFigure{Metric: catalogue.MeanScheduling, Recorded: new(10.0), Replayed: new(12.0)}, 0)
	if edit != nil {
		edit(replay)
	}
	var runs []Run
	for _, seed := range h.Seeds {
		noise := float64(seed)/10 - .35
		for i, value := range []float64{today + noise, other + noise, 10} {
			measures := []catalogue.Measure{{Metric: metric, Value: value}}
			runs = append(runs, Run{Scheduler: h.Schedulers[i], Scenario: "day", Seed: seed, Measures: measures})
		}
		runs[len(runs)-1].Replay = replay
	}
	d, err := Decode(bytes.NewReader(New(h, []Metric{MetricOf(metric)}, runs).JSON()))
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestALeadMustExceedTheErrorOfTheReplay(t *testing.T) {
	const latency, unknown = catalogue.MeanScheduling, "is not judged, because the replay's error in it is unknown"
	for _, c := range []struct {
		name, metric string
		today, other float64
		edit         func(*reports.Replay)
		winner, want string
	}{
		{"a large lead", latency, 12, 9, nil, "packing", "packing is 25 % better than default"},
		{"a small lead", latency, 12, 10.5, nil, "", "1.5 s in mean scheduling latency, and the replay's error can explain up to 2.1 s"},
		{"a small lead of today's", latency, 12, 13, nil, "", "no winner: default and packing differ by 1 s"},
		{"a small share of high values", latency, 100, 90, nil, "", "can explain up to 18 s"},
		{"a metric that was not recorded", "cost_dollars", 12, 1, nil, "", unknown},
		{"a trace", latency, 12, 1, func(r *reports.Replay) { r.Figures = nil }, "", unknown},
		{"a replay that ended early", latency, 12, 1, func(r *reports.Replay) { r.ComparedSeconds = 5 }, "", unknown},
	} {
		d := onHistory(t, c.metric, c.today, c.other, c.edit)
		if got := d.Winner("day"); got != c.winner {
			t.Errorf("%s: the winner is %q, want %q", c.name, got, c.winner)
		}
		if s := d.Sheet(); !strings.HasPrefix(s.Reason, "the replay's ") || !strings.Contains(s.Heading(), c.want) {
			t.Errorf("%s: want %q in %q", c.name, c.want, s.Heading())
		}
		if strings.Contains(d.Brief(), "is better") != (c.winner != "") {
			t.Errorf("%s: in brief:\n%s", c.name, d.Brief())
		}
	}
}

func TestTheRecordingHasARowAndMoreSeedsDoNotHelp(t *testing.T) {
	var out strings.Builder
	if err := onHistory(t, catalogue.MeanScheduling, 12, 11, nil).Sheet().WriteTerminal(&out, sheet.Screen{}); err != nil {
		t.Fatal(err)
	}
	text := strings.Join(strings.Fields(out.String()), " ")
	for part, want := range map[string]bool{"within the error": true, "recorded 10 ": true, "--seeds": false, "imported": false} {
		if strings.Contains(text, part) != want {
			t.Errorf("%q is there: want %v in\n%s", part, want, out.String())
		}
	}
}
