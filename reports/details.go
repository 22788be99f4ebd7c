package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// details prints the tables of --verbose.
func (p *printer) details(r *Report) {
	p.timeline(r)
	p.expectations(r)
	p.measures(r)
	p.checks(r)
	p.traffic(r)
	p.latencies(r)
	p.requests(r)
	p.controllers(r)
	p.storeLoad(r)
	p.costs(r)
	if r.CostTable != nil {
		p.printf("cost table: %s\n", layout.OneLine(r.CostTable.String()))
	}
	s := r.Store
	p.printf("\nstore: revision %d, %d keys, %d leader changes, %d fsyncs\n", s.Revision, s.Keys, s.LeaderChanges, s.Fsyncs)
	if b := r.Boot; b != nil {
		p.printf("boot, not counted above: %.1f s, %d requests with a p99 of %s ms, %.3f s of CPU, %d fsyncs\n", b.Seconds, b.Requests, ms(b.APICallP99), b.CPUSeconds, b.Fsyncs)
	}
	if s.SteadySeconds > 0 {
		effect := "their latencies and CPU times are estimated"
		if r.Definitions == 0 {
			effect = "counts and CPU times lack them"
		}
		p.printf("heartbeats: left out for %.0f s, with %d requests; %s, unless you give --all-heartbeats\n", s.SteadySeconds, s.SkippedRequests, effect)
	}
	if text := r.ControllerTime(); text != "" {
		p.printf("%s\n", text)
	}
	p.printf("%s events a second\noutcome: %s\n", thousands(r.Host.EventsPerSecond), r.Outcome)
}

func (p *printer) timeline(r *Report) {
	var rows [][]string
	for _, s := range r.Timeline {
		name, text := s.ID, cmp.Or(s.Error, s.What)
		if s.Unnamed {
			name, text = "", strings.TrimSuffix(s.What+": "+s.Error, ": ")
		}
		rows = append(rows, []string{string(s.Verdict), at(s.Started), at(s.Ended), at(s.Convergence), name, text})
	}
	p.table("Steps", []string{"", "began", "ended", "converged after", "step", ""}, rows)
}

func (p *printer) expectations(r *Report) {
	var rows [][]string
	for _, e := range r.Expectations {
		rows = append(rows, []string{string(e.Verdict), at(e.At), e.Kind, e.ID, e.Text})
	}
	p.table("Expectations", []string{"", "at", "", "what", ""}, rows)
}

func (p *printer) measures(r *Report) {
	var rows [][]string
	for _, m := range r.Measures {
		rows = append(rows, []string{string(m.Verdict), m.Metric, figure(m.Value), m.Bound, m.Message})
	}
	p.table("Measures", []string{"", "metric", "value", "bound", ""}, rows)
}

func (p *printer) latencies(r *Report) {
	var rows [][]string
	for _, l := range r.Latencies {
		name := l.Name
		if l.Labels != "" {
			name += "{" + l.Labels + "}"
		}
		rows = append(rows, []string{name, fmt.Sprint(l.Count), ms(l.P50), ms(l.P90), ms(l.P99), ms(l.Max)})
	}
	p.table("Simulated latency, ms", []string{"", "count", "p50", "p90", "p99", "max"}, rows)
}

// requests sums the requests of each client over verbs, resources and codes. The JSON output contains the individual
// numbers.
func (p *printer) requests(r *Report) {
	type sum struct {
		client               string
		reads, writes, fails int64
	}
	var sums []*sum
	for _, q := range r.Requests {
		i := slices.IndexFunc(sums, func(s *sum) bool { return s.client == q.Client })
		if i < 0 {
			i, sums = len(sums), append(sums, &sum{client: q.Client})
		}
		switch q.Verb {
		case "get", "list", "watch":
			sums[i].reads += q.Count
		default:
			sums[i].writes += q.Count
		}
		if q.Code >= 400 {
			sums[i].fails += q.Count
		}
	}
	var rows [][]string
	for _, s := range sums {
		rows = append(rows, []string{s.client, fmt.Sprint(s.reads), fmt.Sprint(s.writes), fmt.Sprint(s.fails)})
	}
	p.table("API requests", []string{"client", "reads", "writes", "refused"}, rows)
}

// storeLoad shows throughput, latency, leader changes and faults in one table.
func (p *printer) storeLoad(r *Report) {
	if r.StoreLoad == nil {
		return
	}
	var rows [][]string
	for _, w := range r.StoreLoad.Windows {
		rows = append(rows, []string{
			seconds(w.At), fmt.Sprintf("%.1f", w.PerSecond), fmt.Sprint(w.Failed), ms(w.WriteP50), ms(w.WriteP99), ms(w.ReadP50), ms(w.ReadP99),
			strings.Join(w.Leaders, ", "), strings.Join(w.Faults, ", "),
		})
	}
	p.table("The store under load", []string{"from", "answers/s", "failed", "write p50, ms", "p99", "read p50, ms", "p99", "new leader", "faults"}, rows)
	rows = nil
	for _, e := range r.StoreLoad.Exits {
		times := ""
		if e.Times > 1 {
			times = fmt.Sprintf("%d times, until %s", e.Times, seconds(e.Last))
		}
		rows = append(rows, []string{seconds(e.At), e.Host, e.Why, times})
	}
	p.table("Members that ended themselves", []string{"at", "host", "why", ""}, rows)
}

// shownCosts is the number of rows of the cost model that the terminal shows.
const shownCosts = 8

func (p *printer) costs(r *Report) {
	var rows [][]string
	for _, c := range r.Costs[:min(len(r.Costs), shownCosts)] {
		operation := c.Operation
		if c.Assumed {
			operation += " (assumed cost)"
		}
		rows = append(rows, []string{operation, fmt.Sprint(c.Count), fmt.Sprintf("%.3f", c.CPUSeconds), fmt.Sprintf("%.1f %%", 100*c.Share)})
	}
	p.table("Simulated CPU, the largest rows", []string{"operation", "count", "CPU s", "share"}, rows)
}
