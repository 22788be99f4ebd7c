package trend

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// runs returns eight runs of each of the scenarios shop and bank, after a change to those of shop.
func runs(change func(*reports.Report)) (all []*reports.Report) {
	for _, name := range []string{"shop", "bank"} {
		for seed := range uint64(8) {
			r := &reports.Report{
				Scenario: reports.Scenario{Name: name, Hash: "1", Inputs: "1"}, Seed: seed, Mode: "benchmark", CostTable: &reports.CostTable{Fingerprint: "1"},
				Latencies: []reports.Latency{{Name: "pod_startup", P50: 1000, P99: 2000 + float64(seed)}},
			}
			if name == "shop" && change != nil {
				change(r)
			}
			all = append(all, r)
		}
	}
	return all
}

func slow(r *reports.Report) { r.Latencies[0].P99 *= 2 }

func TestWhatIsNewInTheLastReport(t *testing.T) {
	for _, test := range []struct {
		last    []*reports.Report
		verdict reports.Verdict
		want    string
	}{
		{runs(nil), reports.Held, "no figure has become worse by more than 10 %"},
		{runs(slow), reports.Failed, "worse: start-up time of pods p99 is 4.01 s, and was 2 s in report 1"},
		{runs(func(r *reports.Report) { r.Latencies[0].P99 /= 2 }), reports.Held, "better: start-up time of pods p99"},
		{runs(func(r *reports.Report) { slow(r); r.CostTable.Fingerprint = "2" }), reports.Failed, "another cost table"},
		{runs(func(r *reports.Report) { r.Scenario.Inputs = "2" }), reports.Held, "other inputs, but no figure is marked: report 3"},
		{runs(func(r *reports.Report) { r.Seed += 8; slow(r) }), reports.Failed, "other seeds: 8 9"},
		{runs(func(r *reports.Report) { r.Add(reports.Finding{Object: "<b>pod", Message: "is stuck"}) }), reports.Failed, "8 of 8 runs did not hold"},
		{runs(func(r *reports.Report) { r.Latencies = nil }), reports.NotSeen, "no longer measured: start-up time of pods p"},
		{runs(func(r *reports.Report) { r.Scenario.Name = "renamed" })[:8], reports.NotSeen, "none of its scenarios is in an earlier one"},
		{runs(func(r *reports.Report) { r.Latencies[0].AtLeastFrom = 99 }), reports.NotSeen, "only a lower bound is known of start-up"},
		{runs(nil)[8:], reports.NotSeen, "the scenario is not in this report"},
		{[]*reports.Report{{Partial: "nothing ran: a bad file"}}, reports.NotSeen, "10.json: nothing ran: a bad file"},
	} {
		var c Collection
		c.Add("10.json", test.last)
		c.Add("8.json", runs(nil))
		c.Add("9.json", runs(nil))
		d := c.Document(ByTime, .1)
		if got := (&reports.Summary{Tallies: d.Tallies()}).Verdict(); got != test.verdict {
			t.Errorf("%s: the findings say %s, want %s", test.want, got, test.verdict)
		}
		var terminal, markdown, page, data bytes.Buffer
		if err := errors.Join(d.Sheet().WriteTerminal(&terminal, sheet.Screen{Width: 200}), d.Sheet().WriteMarkdown(&markdown),
			d.Page().WriteHTML(&page), d.WriteJSON(&data)); err != nil {
			t.Fatal(err)
		}
		for _, text := range []string{terminal.String(), strings.ReplaceAll(markdown.String(), `\`, ""), page.String()} {
			if d.Verdict != test.verdict || !strings.Contains(text, test.want) {
				t.Errorf("%s, want %s and %q in\n%s", d.Verdict, test.verdict, test.want, text)
			}
		}
		if strings.Contains(page.String(), "<b>pod") {
			t.Error("the name of an object is markup")
		}
	}
}

func TestAnOldWorseningStaysInTheAnswer(t *testing.T) {
	var c Collection
	c.Add("1.json", runs(nil))
	c.Add("2.json", runs(slow))
	c.Add("3.json", runs(slow))
	d := c.Document(ByName, .1)
	const want = "“shop” has not recovered since it became worse in report 2"
	if s := d.Sheet(); d.Verdict != reports.Held || len(s.Findings) == 0 || !strings.Contains(s.Reason, want) {
		t.Errorf("%s: %s, with %v", d.Verdict, s.Reason, s.Findings)
	}
}

func TestOrder(t *testing.T) {
	for _, test := range []struct {
		order Order
		times []string
		want  string
	}{
		{ByTime, []string{"2026-01-03T00:00:00Z", "2026-01-02T00:00:00Z"}, "time 10.json"},
		{ByName, []string{"2026-01-03T00:00:00Z", "2026-01-02T00:00:00Z"}, "name 9.json"},
		{ByTime, []string{"2026-01-03T00:00:00Z", ""}, "time 10.json"},
		{ByTime, []string{"", ""}, "name 9.json"},
	} {
		var c Collection
		for i, at := range test.times {
			c.Add(fmt.Sprintf("%d.json", 9+i), runs(func(r *reports.Report) { r.Host.Time = at }))
		}
		if d := c.Document(test.order, .1); fmt.Sprintf("%s %s", d.Order, d.Reports[0].File) != test.want {
			t.Errorf("%+v: by %s, %+v", test, d.Order, d.Reports)
		}
	}
}

func TestTheHeadingNamesTheWorst(t *testing.T) {
	losing := func(lost int64) func(*reports.Report) {
		return func(r *reports.Report) {
			r.Traffic = []reports.Traffic{{Step: "buy", Sent: 100, Succeeded: 100 - lost, Failed: lost}}
		}
	}
	both := func(r *reports.Report) {
		slow(r)
		losing(30)(r)
	}
	for _, test := range []struct {
		reports []func(*reports.Report)
		tone    sheet.Status
		want    string
	}{
		{[]func(*reports.Report){nil, nil}, sheet.Held, "no figure has become worse"},
		{[]func(*reports.Report){losing(25), losing(25)}, sheet.Harmed, "last report of shop, 25 of 100 requests were lost"},
		{[]func(*reports.Report){nil, slow, slow}, sheet.Harmed, "in report 2; start-up time of pods p99 rose from 2 s to 4.01 s"},
		{[]func(*reports.Report){nil, slow}, sheet.Failed, "for shop, start-up time of pods p99 rose from 2 s to 4.01 s"},
		{[]func(*reports.Report){losing(25), both}, sheet.Failed, "for shop, share of lost requests of step “buy” rose from 25 % to 30 %"},
		{[]func(*reports.Report){losing(30), both}, sheet.Failed, "; in the last report of shop, 30 of 100 requests were lost"},
	} {
		var c Collection
		for i, change := range test.reports {
			c.Add(fmt.Sprintf("%d.json", i), runs(change))
		}
		if s := c.Document(ByName, .1).Sheet(); s.Tone() != test.tone || !strings.Contains(s.Heading(), test.want) {
			t.Errorf("%s: %s, want %s and %q", s.Tone(), s.Heading(), test.tone, test.want)
		}
	}
}

func TestATrendNamesThePartAndTheSettings(t *testing.T) {
	with := func(version string, seconds float64) []*reports.Report {
		return runs(func(r *reports.Report) {
			r.Cluster.Kubernetes, r.Latencies[0].P50 = version, 1000*seconds
			parts := []reports.Part{{Wait: reports.Wait{Name: "pulling images"}, Seconds: seconds}}
			r.Splits = []reports.Split{{Metric: "pod_startup", Percentile: 50, Seconds: seconds, Parts: parts}}
		})
	}
	var c Collection
	c.Add("1.json", with("v1.35", 1))
	c.Add("2.json", with("v1.36", 2))
	var terminal bytes.Buffer
	if err := c.Document(ByName, .1).Sheet().WriteTerminal(&terminal, sheet.Screen{Width: 300}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"pulling images grew from 1 s to 2 s", "Kubernetes is v1.36, and was v1.35", "speed are not simulated"} {
		if !strings.Contains(terminal.String(), want) {
			t.Errorf("want %q in\n%s", want, &terminal)
		}
	}
}

func TestFewSeedsAndOtherDefinitions(t *testing.T) {
	redefined := func(r *reports.Report) {
		r.Definitions = 2
		slow(r)
	}
	for _, test := range []struct {
		first, last   []*reports.Report
		verdict       reports.Verdict
		want, warning string
	}{
		{runs(nil)[:1], runs(slow)[:1], reports.NotSeen, "the last report of shop may be worse than before", "--seeds 1-8"},
		{runs(nil)[:7], runs(slow)[:7], reports.NotSeen, "the last report of shop may be worse than before", "--seeds 1-8"},
		{runs(nil)[:1], runs(slow)[:8], reports.Failed, "the last report of shop is worse than before", "--seeds 1-8"},
		{runs(nil)[:8], runs(redefined)[:8], reports.Held, "definitions differ", "definitions differ: start-up time of pods"},
	} {
		var c Collection
		c.Add("1.json", test.first)
		c.Add("2.json", test.last)
		d := c.Document(ByName, .1)
		if got := (&reports.Summary{Tallies: d.Tallies()}).Verdict(); d.Verdict != test.verdict || got != test.verdict {
			t.Errorf("%s: %s, and the findings say %s, want %s", test.want, d.Verdict, got, test.verdict)
		}
		reason, warnings := d.Sheet().Reason, fmt.Sprint(d.Warnings())
		if !strings.Contains(reason, test.want) || !strings.Contains(warnings, test.warning) {
			t.Errorf("%q with %s, want %q with %q", reason, warnings, test.want, test.warning)
		}
	}
}

func TestRepeatingAReportWithFewSeedsDecidesNothing(t *testing.T) {
	var c Collection
	c.Add("1.json", runs(nil)[:1])
	c.Add("2.json", runs(slow)[:1])
	c.Add("3.json", runs(slow)[:1])
	if d := c.Document(ByName, .1); d.Verdict != reports.NotSeen || !strings.Contains(d.Sheet().Reason, "too few seeds") {
		t.Errorf("%s: %s", d.Verdict, d.Sheet().Reason)
	}
}

func TestAReportWithEnoughSeedsJudgesAnEarlierWorsening(t *testing.T) {
	all := [][]*reports.Report{runs(nil)[:8], runs(slow)[:1], runs(slow)[:8], runs(slow)[:8]}
	for i := range all {
		var c Collection
		for j, report := range all[:i+1] {
			c.Add(fmt.Sprintf("%d.json", j), report)
		}
		if got := c.Document(ByName, .1).Verdict; (got == reports.Failed) != (i == 2) {
			t.Errorf("report %d: %s", i+1, got)
		}
	}
}
