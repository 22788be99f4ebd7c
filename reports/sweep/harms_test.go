package sweep

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// load is a step that sends requests for ten seconds. Its rates are per second.
type load struct {
	step            string
	offered, served int64
	// moment is that of the lost requests; the default is overloaded. latency is the mean in seconds.
	moment  string
	latency float64
}

// served returns a run with some loads. Each has its own application, which has the name of the step, and queues if it is overloaded.
func served(loads ...load) *reports.Report {
	r := &reports.Report{Scenario: reports.Scenario{Name: "shop"}, Seed: 1, Repeat: "fauxkube run shop"}
	begin, end := 0.0, 10.0
	for _, l := range loads {
		t := reports.Traffic{Step: l.step, Sent: 10 * l.offered, Succeeded: 10 * l.served, Ended: &end, Lasted: end}
		t.Failed, t.Mean = t.Sent-t.Succeeded, max(l.latency, .01)
		t.P50, t.P99 = t.Mean, 2*t.Mean
		a := reports.Application{Name: l.step, Received: t.Sent, Busy: float64(t.Succeeded) * .01}
		a.ForWorker = float64(t.Succeeded)*t.Mean - a.Busy
		if t.Failed > 0 {
			t.Losses = []reports.Loss{{Moment: cmp.Or(l.moment, "overloaded"), Count: t.Failed, Application: a.Name}}
		}
		if l.moment == "" {
			a.Rejected = t.Failed
		}
		r.Timeline = append(r.Timeline, reports.Step{ID: l.step, Verdict: reports.Held, Started: &begin})
		r.Traffic, r.Applications = append(r.Traffic, t), append(r.Applications, a)
	}
	return r
}

func web(offered, succeeded int64) *reports.Report {
	return served(load{step: "web", offered: offered, served: succeeded})
}

// slow returns a run that loses nothing.
func slow(rate int64, latency float64) *reports.Report {
	return served(load{step: "web", offered: rate, served: rate, latency: latency})
}

func faulty(offered, succeeded int64) *reports.Report {
	return served(load{step: "web", offered: offered, served: succeeded, moment: "unreachable"})
}

// started returns a run in which pods were pending for some seconds.
func started(pods, seconds int64, saturation ...reports.Saturation) *reports.Report {
	pending := slices.Repeat(reports.Numbers{1}, int(seconds))
	return &reports.Report{
		Seed: 1, Starts: []reports.Stage{{Name: "queue", Pods: pods, Mean: 1000}}, Saturation: saturation,
		Requests: []reports.Requests{{Client: "kubelet", Count: pods + seconds}},
		History:  &reports.History{Width: 1, Lines: []reports.Line{{Name: reports.LinePending, Low: pending, High: pending}}},
	}
}

// replayed returns a run with 100 jobs, which have waited for one cause.
func replayed(hours, wait float64, cause string) *reports.Report {
	figures := map[string]float64{allJobs: 100, makespan: 3600 * hours, meanWait: wait}
	j := reports.ReplayedJobs{Step: "week", Metrics: figures, Waiting: []reports.JobWaiting{{Cause: cause, Seconds: wait}}}
	return &reports.Report{Seed: 1, Jobs: []reports.ReplayedJobs{j}}
}

// swept returns a sweep with one seed. The runs are in the order in which the text has the values.
func swept(t *testing.T, text string, runs ...*reports.Report) *Document {
	t.Helper()
	p, err := parseAxis(text)
	if err != nil {
		t.Fatal(err)
	}
	given := strings.Split(strings.TrimPrefix(text, p.Name+"="), ",")
	var sorted [][]*reports.Report
	for _, v := range p.Values {
		sorted = append(sorted, []*reports.Report{runs[slices.Index(given, v)]})
	}
	return New(Plan{p}, []uint64{1}, sorted, nil)
}

func terminalText(s *sheet.Sheet, width int) string {
	var out bytes.Buffer
	if err := s.WriteTerminal(&out, sheet.Screen{Width: width}); err != nil {
		return err.Error()
	}
	return out.String()
}

func TestTheWorstHarm(t *testing.T) {
	limited := reports.Saturation{Resource: reports.RateLimit, Component: "kube-scheduler", From: 1, To: 60, Limit: 50}
	duringBoot := reports.Saturation{Resource: reports.CPU, Component: "kube-scheduler", From: -40, To: 0}
	both := func(a, b int64) *reports.Report {
		return served(load{step: "api", offered: 100, served: a}, load{step: "web", offered: 100, served: b})
	}
	type runs = []*reports.Report
	for _, test := range []struct {
		name, values string
		runs         runs
		want         string
	}{
		{
			"values in any order", "rate=800,100,400,200", runs{web(800, 300), web(100, 100), web(400, 300), web(200, 200)},
			"requests are lost from rate=400 on: 62.5 % in the worst run, at 800; at rate=400, the bottleneck is the workers of web",
		},
		{
			"more is better", "replicas=1,2,4,8", runs{web(400, 100), web(400, 200), web(400, 400), web(400, 400)},
			"requests are lost at replicas=2 and below: 75 % in the worst run, at 1; at replicas=2, the bottleneck is the workers of web",
		},
		{
			"no numbers", "mode=b,a,c", runs{web(100, 100), web(100, 80), web(100, 90)},
			"requests are lost at mode=a and c: 20 % in the worst run, at a; at mode=a, the bottleneck is the workers of web",
		},
		{
			"one value", "rate=100,800", runs{web(100, 100), web(800, 600)},
			"25 % of the requests are lost at rate=800; at rate=800, the bottleneck is the workers of web",
		},
		{
			"a fault", "rate=100,200", runs{faulty(100, 90), faulty(200, 190)},
			"requests are lost at every value: 10 % in the worst run, at 100",
		},
		{
			"a fault, and then overload", "rate=100,200,400", runs{faulty(100, 99), faulty(200, 198), web(400, 300)},
			"requests are lost at every value: 25 % in the worst run, at 400; at rate=400, the bottleneck is the workers of web",
		},
		{
			"a fault that is worse than overload", "n=1,2", runs{web(100, 99), faulty(100, 50)},
			"requests are lost at every value: 50 % in the worst run, at 2",
		},
		{
			"two steps", "n=1,2,3", runs{both(100, 100), both(90, 100), both(90, 50)},
			"50 % of the requests of step “web” are lost at n=3; at n=3, the bottleneck is the workers of web",
		},
		{"flat load", "replicas=2,4,8", runs{slow(100, .02), slow(100, .011), slow(100, .01)}, ""},
		{"flat load, slower answers", "cpu=1,2,4", runs{slow(100, .01), slow(100, .02), slow(100, .04)}, ""},
		{"few requests, which differ by chance", "cpu=1,2,4", runs{slow(10, .01), slow(12, .02), slow(11, .04)}, ""},
		{"growing load", "rate=100,200,400", runs{slow(100, .01), slow(200, .02), slow(400, .04)}, ""},
		{"users who want no more", "replicas=1,2,4", runs{slow(100, .1), slow(200, .02), slow(201, .01)}, ""},
		{"values that are close", "users=10,100,101", runs{slow(100, .01), slow(300, .02), slow(301, .04)}, ""},
		{
			"users who wait", "users=10,50,200", runs{slow(100, .01), slow(295, .05), slow(300, .5)},
			"the throughput of step “web” stops growing at users=50, with 295 req/s; at users=50, the bottleneck is the workers of web",
		},
		{
			"less is more load", "think=1,2,10", runs{slow(300, .5), slow(295, .05), slow(100, .01)},
			"the throughput of step “web” stops growing at think=2, with 295 req/s; at think=2, the bottleneck is the workers of web",
		},
		{
			"pods", "replicas=100,1000,2000", runs{started(100, 10), started(1000, 20), started(2000, 40, limited)},
			"the throughput of pod starts stops growing at replicas=1000, with 50 pods/s; " +
				"at replicas=2000, the bottleneck is the rate limit of kube-scheduler",
		},
		{"pods one after the other", "replicas=100,200", runs{started(100, 100), started(200, 200, duringBoot)}, ""},
		{
			"the control plane", "qps=5,50", runs{started(500, 100, limited), started(500, 10)},
			"the rate limit of kube-scheduler is saturated at qps=5",
		},
		{
			"jobs", "load=1,2,4", runs{replayed(10, 5, "gpus"), replayed(5, 600, "gpus"), replayed(5, 4000, "gpus")},
			"the throughput of step “week” stops growing at load=2, with 20 jobs/h; at load=2, the bottleneck is the GPUs of the cluster",
		},
		{
			"jobs behind others", "load=1,2,4", runs{replayed(10, 5, "order"), replayed(5, 600, "order"), replayed(5, 4000, "order")},
			"the throughput of step “week” stops growing at load=2, with 20 jobs/h",
		},
		{
			"enough nodes for the jobs", "nodes=1,2,4", runs{replayed(10, 4000, "gpus"), replayed(5, 600, "gpus"), replayed(5, 5, "gpus")},
			"",
		},
	} {
		s := swept(t, test.values, test.runs...).Sheet()
		harm, _ := s.WorstHarm()
		if i := slices.IndexFunc(s.Also, func(text string) bool { return strings.Contains(text, "bottleneck") }); i >= 0 {
			harm.Text += "; " + s.Also[i]
		}
		if harm.Text != test.want || s.Status != sheet.Held || (s.Tone() == sheet.Harmed) != (test.want != "") {
			t.Errorf("%s: %s, %s: %q, want %q", test.name, s.Status, s.Tone(), harm.Text, test.want)
		}
	}
}

func TestJobsThatDoNotFinishAreAHarm(t *testing.T) {
	stuck := replayed(1, 1, "gpus")
	stuck.Jobs[0].Metrics[unfinished] = 3
	s := swept(t, "nodes=1,2", stuck, replayed(1, 1, "gpus")).Sheet()
	if want := "3 % of the jobs do not finish at nodes=1"; s.Summary()[0] != want {
		t.Errorf("%q, want %q", s.Heading(), want)
	}
}

func TestTheHeadingHasTheLongestOutageAndTheLosses(t *testing.T) {
	short, long := faulty(100, 99), faulty(100, 50)
	short.Outages, long.Outages = []reports.Outage{{Seconds: 2}}, []reports.Outage{{Seconds: 30}}
	heading := swept(t, "replicas=1,2,3", long, short, web(100, 100)).Sheet().Heading()
	want := "had no serving replica for 30s at replicas=1 (outages occur at replicas=2 and below); " +
		"the scenario holds at every value of replicas; requests are lost at replicas=2"
	if !strings.Contains(heading, want) {
		t.Errorf("want %q in %q", want, heading)
	}
}

func TestADocumentFromJSONCanBeDrawn(t *testing.T) {
	var data, page bytes.Buffer
	var back Document
	if err := swept(t, "rate=100,200", web(100, 100), web(200, 200)).WriteJSON(&data); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(json.Unmarshal(data.Bytes(), &back), back.Page().WriteHTML(&page)); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(page.String(), "200 req/s") {
		t.Error("the page lacks the throughput")
	}
}

func TestWhatAnApplicationIsShortOf(t *testing.T) {
	database := reports.Application{Name: "db", Busy: 10, ForWorker: 100}
	for want, all := range map[string][]reports.Application{
		"the workers of web":                 {{Name: "web", Busy: 10, ForWorker: 100, ForCPULimit: 1}, database},
		"the CPU limit of web":               {{Name: "web", Busy: 10, Rejected: 5, ForCPULimit: 3}},
		"the CPU of the nodes that run web":  {{Name: "web", Busy: 10, ForNodeCPU: 8, ForCPULimit: 1}},
		"the workers of db,the calls of web": {{Name: "web", Busy: 200, ForWorker: 900, ForCalls: 190}, database},
		"the queue of web":                   {{Name: "web", Rejected: 5}},
		"":                                   {{Name: "web", Busy: 10, ForWorker: 1, ForCPULimit: 3}, database},
	} {
		var names []string
		for _, s := range shortagesBehind(all, "web") {
			names = append(names, s.name)
		}
		if got := strings.Join(names, ","); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestCurvesThatChangeComeFirstAndFlatOnesShareALine(t *testing.T) {
	run := func(offered, succeeded int64) *reports.Report {
		return served(load{step: "calm", offered: 10, served: 10}, load{step: "web", offered: offered, served: succeeded})
	}
	d := swept(t, "rate=100,400,800", run(100, 100), run(400, 300), run(800, 300))
	text := strings.Join(strings.Fields(terminalText(d.Sheet(), 200)), " ")
	for _, want := range []string{
		"throughput: stops growing at rate=400, with 300 req/s",
		"held held held web: throughput 100 req/s 300 req/s 300 req/s web: share of lost requests 0 % 25 % 62.5 % flat within 10 %: ",
		"share of lost requests of step “calm” (0 %)", "throughput of step “calm” (10 req/s)", "p99 latency of step “web” (20 ms)",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in\n%s", want, text)
		}
	}
	var page bytes.Buffer
	if err := d.Page().WriteHTML(&page); err != nil {
		t.Fatal(err)
	}
	n := strings.Count(page.String(), "<figcaption>")
	if n != 2 || !strings.Contains(page.String(), "<figcaption>throughput of step “web”, in req/s") {
		t.Errorf("%d charts, want the throughput and the losses of step “web”", n)
	}
}

// generated is a sweep with the largest share of requests that a run has lost, and the values at which one has lost that.
type generated struct {
	*Document
	share float64
	worst []string
}

func generate(t *rapid.T) generated {
	p := Axis{Name: rapid.SampledFrom([]string{"n", "rate", "controllerManager.kube-api-qps"}).Draw(t, "name")}
	ordered := rapid.Bool().Draw(t, "ordered")
	names := rapid.SampledFrom([]string{"web", "customers-in-europe-1", "customers-in-europe-2", "api"})
	steps := rapid.SliceOfNDistinct(names, 1, 4, rapid.ID).Draw(t, "steps")
	seeds := []uint64{1, 2, 3, 4, 5, 6, 7, 8, 9, 10}[:rapid.SampledFrom([]int{1, 2, 10}).Draw(t, "seeds")]
	rarity := rapid.SampledFrom([]int{1, 5, 200}).Draw(t, "rarity")
	var g generated
	runs := make([][]*reports.Report, rapid.IntRange(2, 9).Draw(t, "values"))
	for i := range runs {
		p.Values = append(p.Values, fmt.Sprint("v", i))
		if ordered {
			p.Values[i], p.Numbers = fmt.Sprint(100*(i+1)), append(p.Numbers, float64(100*(i+1)))
		}
		for _, seed := range seeds {
			r := generateRun(t, steps, rarity)
			r.Seed, runs[i] = seed, append(runs[i], r)
			g.count(r, p.Values[i])
		}
	}
	g.Document = New(Plan{p}, seeds, runs, nil)
	return g
}

func generateRun(t *rapid.T, steps []string, rarity int) *reports.Report {
	var loads []load
	for _, step := range steps {
		l := load{step: step, offered: rapid.Int64Range(1, 5000).Draw(t, "offered"), latency: rapid.Float64Range(0, 3).Draw(t, "latency")}
		if l.served = l.offered; rapid.IntRange(0, rarity).Draw(t, "loses") == rarity {
			l.served, l.moment = rapid.Int64Range(0, l.offered).Draw(t, "served"), rapid.SampledFrom([]string{"", "gone"}).Draw(t, "moment")
		}
		loads = append(loads, l)
	}
	r := served(loads...)
	r.Expectations = []reports.Expectation{{ID: "it is fast", Kind: "always", Verdict: reports.Held}}
	switch rapid.IntRange(0, 40).Draw(t, "end") {
	case 39:
		r.Expectations[0].Verdict = reports.Failed
	case 40:
		r.Partial = "stopped"
	}
	return r
}

func (g *generated) count(r *reports.Report, value string) {
	for i := range r.Traffic {
		share := float64(r.Traffic[i].Failed) / float64(r.Traffic[i].Sent)
		if share > g.share {
			g.share, g.worst = share, nil
		}
		if share == g.share {
			g.worst = append(g.worst, value)
		}
	}
}

func TestLostRequestsAreInTheHeading(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		g := generate(t)
		s := g.Page()
		harm, _ := s.WorstHarm()
		if g.share == 0 {
			if harm.Severity == sheet.Loss {
				t.Fatalf("nothing is lost, but: %s", harm.Text)
			}
			return
		}
		share := units.Percent(g.share)
		namesWorst := slices.ContainsFunc(g.worst, func(v string) bool {
			return strings.Contains(harm.Text, share+" in the worst run, at "+v) ||
				strings.Contains(harm.Text, share+" of ") && strings.Contains(harm.Text, "="+v)
		})
		if !namesWorst || !strings.Contains(s.Heading(), harm.Text) || s.Tone() == sheet.Held {
			t.Fatalf("%s are lost at %s, but the sheet is %s: %s", share, g.worst, s.Tone(), s.Heading())
		}
		text := terminalText(s, rapid.IntRange(80, 200).Draw(t, "width"))
		if heading, _, _ := strings.Cut(text, "\n\n"); !strings.Contains(layout.OneLine(heading), harm.Text) {
			t.Fatalf("want %q at the top of\n%s", harm.Text, text)
		}
		checkRows(t, text, g.worst)
	})
}

// checkRows checks that the table in a terminal has the worst value, and that no two of its rows have the same name.
func checkRows(t *rapid.T, text string, worst []string) {
	lines := strings.Split(text, "\n")
	i := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, "  verdict  ") })
	if i < 0 {
		return // The findings have taken the room.
	}
	if !slices.ContainsFunc(strings.Fields(lines[i-1]), func(v string) bool { return slices.Contains(worst, v) }) {
		t.Fatalf("no column for %s in\n%s", worst, text)
	}
	var names []string
	for ; strings.HasPrefix(lines[i], "  "); i++ {
		name, _, _ := strings.Cut(strings.TrimSpace(lines[i]), "  ")
		if slices.Contains(names, name) {
			t.Fatalf("two rows are named %q in\n%s", name, text)
		}
		names = append(names, name)
	}
}
