package wording

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

var web = reports.Ref{Kind: "Deployment", Namespace: "shop", Name: "web"}

func TestARunNamesItsWorstHarm(t *testing.T) {
	for want, change := range map[string]func(*reports.Report){
		"the run met its expectation": func(r *reports.Report) { r.Traffic = []reports.Traffic{{Sent: 10, Succeeded: 10}} },
		"1,000 of 4,000 requests of step “a” were lost (and 200 of other steps); the run met its expectation": func(r *reports.Report) {
			r.Traffic = []reports.Traffic{{Step: "a", Succeeded: 3000, Failed: 1000}, {Step: "b", Succeeded: 600, Unsent: 200}}
		},
		"deployment/shop/web had no serving replica for 37s; the run met its expectation; " +
			"1 of 10 requests was lost": func(r *reports.Report) {
			r.Outages, r.Traffic = []reports.Outage{{Workload: web, Seconds: 37}}, []reports.Traffic{{Succeeded: 9, Failed: 1}}
		},
		"3 of 20 jobs did not finish; the run met its expectation": func(r *reports.Report) {
			r.Jobs = []reports.ReplayedJobs{{Metrics: map[string]float64{"jobs": 20, "jobs_never_fit": 1, "jobs_unfinished": 2}}}
		},
		"3 of 10 requests were lost; the run met its expectation": func(r *reports.Report) {
			r.StoreLoad = &reports.StoreLoad{Answered: 7, Failed: 1, Refused: 2}
		},
		"2 of 10 requests were lost; the run met its expectation": func(r *reports.Report) {
			r.StoreLoad = &reports.StoreLoad{Answered: 5, Failed: 1, Refused: 4, AnsweredWithError: 3}
		},
		"the API servers failed most requests for about 20s; the run met its expectation": func(r *reports.Report) {
			r.History = &reports.History{From: -20, Width: 10, Lines: []reports.Line{
				{Name: reports.LineRequests, High: reports.Numbers{9, 9, 9, 9, 9, 0, 9, 9}},
				{Name: reports.LineErrors, High: reports.Numbers{9, 9, 9, 1, 8, 0, 5, 4}},
			}}
		},
		"no API server answered for the last 40s; the run met its expectation": func(r *reports.Report) {
			r.APISilence = &reports.Silence{From: 10, Seconds: 40, Lasts: true}
		},
		"the median latency of requests ranged from 23 ms to 4 s during the run; the run met its expectation": func(r *reports.Report) {
			r.Traffic = []reports.Traffic{{Succeeded: 101}}
			r.AnswerHistory = &reports.History{Lines: []reports.Line{
				{Name: reports.LineP50, High: reports.Numbers{0, 23e3, 4e6, 9e6}},
				{Name: reports.LineSucceeded, High: reports.Numbers{0, 50, 50, 1}},
			}}
		},
		"deployment/shop/web was not ready at the end, which was accepted; the run met its expectation": func(r *reports.Report) {
			r.AddNote(reports.Note{Kind: reports.Accepted, Code: reports.CodeNotReady, Objects: []reports.Ref{web}, Message: "accepted"})
		},
		"1 of 10 requests of step “allowed” was lost; the run met its expectation": func(r *reports.Report) {
			r.Traffic = []reports.Traffic{{Step: "allowed", Succeeded: 9, Failed: 1}, {Step: "blocked", Failed: 78}}
			r.Expectations[0].Reading = &reports.Reading{Subject: "blocked", Operand: `requests("blocked").successRate`}
			r.AddNote(reports.Note{Code: codePacketsDenied, Message: "dropped"})
		},
		"77 of 77 requests were lost; the run met its expectation": func(r *reports.Report) {
			r.Traffic = []reports.Traffic{{Step: "blocked", Failed: 77, Losses: []reports.Loss{{Moment: "handling", Count: 77}}}}
			r.Expectations[0].Reading = &reports.Reading{Subject: "blocked", Operand: `requests("blocked").succeeded`}
			r.AddNote(reports.Note{Code: codePacketsDenied, Message: "dropped"})
		},
		"the p99 latency of step “b” was 4 s, and its median 23 ms; the run met its expectation": func(r *reports.Report) {
			r.Traffic = []reports.Traffic{{Step: "a", Succeeded: 99, P50: 1.5, P99: 1.6}, {Step: "b", Succeeded: 99, P50: .023, P99: 4}}
		},
		"78 of 78 requests were lost; the run met its expectation": func(r *reports.Report) {
			r.Traffic = []reports.Traffic{{Step: "customers", Failed: 78}}
			r.Expectations[0].Reading = &reports.Reading{Subject: "customers", Operand: `requests("customers").p99`}
		},
		"a job waited for 59m23s, and the average job for 2m24s; the run met its expectation": func(r *reports.Report) {
			r.Jobs = []reports.ReplayedJobs{
				{Metrics: map[string]float64{"jobs": 26, "waiting_seconds_max": 3563, "waiting_seconds_mean": 144}},
			}
		},
		"90 % succeeded; all were wanted": func(r *reports.Report) {
			r.Expectations[0].Verdict, r.Traffic = reports.Failed, []reports.Traffic{{Step: "a", Succeeded: 9, Failed: 1}}
			r.Expectations[0].Reading = &reports.Reading{
				Seen: "90 % succeeded", Wanted: "all were wanted", Subject: "a", Topic: reports.TopicLost,
			}
		},
		"p99 was 2s; 1s was wanted; 5 of 10 requests were lost": func(r *reports.Report) {
			r.Expectations[0].Verdict, r.Traffic = reports.Failed, []reports.Traffic{{Succeeded: 5, Failed: 5}}
			r.Expectations[0].Reading = &reports.Reading{
				Seen: "p99 was 2s", Wanted: "1s was wanted", Subject: "a", Topic: reports.TopicSlow,
			}
		},
	} {
		r := sample(1, reports.Held)
		change(r)
		if got := RunSheet(r).Heading(); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestRunsAndSuitesNeverHideTheirWorstHarm(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var runs []*reports.Report
		mostLost, longest := int64(0), 0
		for seed := range rapid.IntRange(1, 6).Draw(t, "runs") {
			r, _ := anyReport(t, uint64(seed))
			lost, down := max(0, rapid.Int64Range(-5000, 5000).Draw(t, "lost")), max(0, rapid.IntRange(-99, 50).Draw(t, "down"))
			r.Traffic = []reports.Traffic{{Step: "customers", Sent: 5000, Failed: lost, Succeeded: 5000 - lost}}
			drawReadings(t, r)
			if down > 0 {
				r.Outages = []reports.Outage{{Workload: web, Seconds: float64(down)}}
			}
			runs, mostLost, longest = append(runs, r), max(mostLost, lost), max(longest, down)
		}
		s := SuiteSheet(runs)
		if len(runs) == 1 {
			s = RunSheet(runs[0])
		}
		var b strings.Builder
		if err := s.WriteTerminal(&b, sheet.Screen{Width: rapid.IntRange(80, 200).Draw(t, "width")}); err != nil {
			t.Fatal(err)
		}
		heading, _, _ := strings.Cut(b.String(), "\n\n")
		heading = layout.OneLine(heading)
		if mostLost > 0 && !strings.Contains(heading, " "+units.Grouped(mostLost)+" of 5,000 requests") ||
			longest > 0 && !strings.Contains(heading, fmt.Sprintf("no serving replica for %ds", longest)) {
			t.Fatalf("%d were lost, and the longest outage took %ds:\n%s", mostLost, longest, &b)
		}
		if isGreen := s.Status == sheet.Held && mostLost == 0 && longest == 0; (s.Tone() == sheet.Held) != isGreen {
			t.Fatalf("it is %s:\n%s", s.Tone(), &b)
		}
	})
}

// drawReadings lets the expectations of a run read its replicas, all its losses, or only those with one cause.
func drawReadings(t *rapid.T, r *reports.Report) {
	for i := range r.Expectations {
		r.Expectations[i].Reading = rapid.SampledFrom([]*reports.Reading{
			nil,
			{Subject: "web", Topic: reports.TopicUnready, Seen: "2 replicas were ready"},
			{Subject: "customers", Topic: reports.TopicLost, Key: "timeout", Seen: "1 request timed out"},
			{Subject: "customers", Topic: reports.TopicLost, Seen: units.Grouped(r.Traffic[0].Failed) + " of 5,000 requests failed"},
		}).Draw(t, "reading")
	}
}

func TestASlowStepNeedsSomethingToBeComparedWith(t *testing.T) {
	slow := reports.Traffic{Step: "b", Target: "web:80/", Succeeded: 99, P50: 3, P99: 3}
	for name, c := range map[string]struct {
		other reports.Traffic
		harms int
	}{
		"the same target":    {reports.Traffic{Target: "web:80/", Succeeded: 99, P50: .02}, 1},
		"another path":       {reports.Traffic{Target: "web:80/fast", Succeeded: 99, P50: .02}, 0},
		"too few answers":    {reports.Traffic{Target: "web:80/", Succeeded: 2, P50: .02}, 0},
		"a small difference": {reports.Traffic{Target: "web:80/", Succeeded: 99, P50: .5}, 0},
	} {
		for _, steps := range [][]reports.Traffic{{c.other, slow}, {slow, c.other}} {
			if got := Harms(&reports.Report{Traffic: steps}); len(got) != c.harms {
				t.Errorf("%s: %v", name, got)
			}
		}
	}
}
