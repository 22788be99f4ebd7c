package wording

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// tables collects the sections of a sheet, and leaves out empty ones.
type tables struct{ sections []sheet.Section }

func (t *tables) add(title string, shown sheet.Shown, header []string, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	table := sheet.Table(header, rows)
	if column := slices.Index(header, "verdict"); column >= 0 {
		for _, row := range table[1:] {
			row[column].Status = Status(reports.Verdict(row[column].Text))
		}
	}
	t.sections = append(t.sections, sheet.Section{Title: title, Shown: shown, Table: table})
}

func (t *tables) folded(title string, header []string, rows [][]string) {
	t.add(title, sheet.Folded, header, rows)
}

func (t *tables) sentences(title string, shown sheet.Shown, texts ...string) {
	if len(texts) > 0 {
		t.sections = append(t.sections, sheet.Section{Title: title, Shown: shown, Lines: sheet.Lines(texts...)})
	}
}

// lines adds a section that all renderings have, unless it would be empty.
func (t *tables) lines(title string, lines []sheet.Line) {
	if len(lines) > 0 {
		t.sections = append(t.sections, sheet.Section{Title: title, Lines: lines})
	}
}

func milliseconds(v float64) string { return units.Seconds(v / 1000) }

// details adds the tables of --verbose.
func (t *tables) details(r *reports.Report) {
	t.timeline(r)
	t.expectations(r)
	t.measures(r)
	t.checks(r)
	t.traffic(r)
	t.latencies(r)
	t.splits(r)
	t.requests(r)
	t.controllers(r)
	t.storeLoad(r)
	t.costs(r)
	if r.Digest != "" {
		t.store(r)
		t.simulation(r)
	}
}

func (t *tables) store(r *reports.Report) {
	s := r.Store
	t.folded("Store", []string{"revision", "keys", "leader changes", "fsyncs"},
		[][]string{{fmt.Sprint(s.Revision), units.Grouped(s.Keys), units.Grouped(s.LeaderChanges), units.Grouped(s.Fsyncs)}})
	if b := r.Boot; b != nil {
		row := []string{
			units.Seconds(b.Seconds), fmt.Sprint(b.Requests), milliseconds(b.APICallP99), units.Seconds(b.CPUSeconds),
			fmt.Sprint(b.Fsyncs),
		}
		t.folded("Boot, not counted above", []string{"duration", "requests", "p99", "CPU", "fsyncs"}, [][]string{row})
	}
}

func (t *tables) simulation(r *reports.Report) {
	var texts []string
	if r.CostTable != nil {
		texts = append(texts, "cost table: "+r.CostTable.String())
	}
	if s := r.Store; s.SteadySeconds > 0 {
		effect := "their latencies and CPU times are estimated"
		if r.Definitions == 0 {
			effect = "counts and CPU times lack them"
		}
		texts = append(texts, fmt.Sprintf("heartbeats: left out for %s, with %d requests; %s, unless you give --all-heartbeats",
			units.Seconds(s.SteadySeconds), s.SkippedRequests, effect))
	}
	if text := controllerTime(r); text != "" {
		texts = append(texts, text)
	}
	texts = append(texts, units.Grouped(int64(r.Host.EventsPerSecond))+" events a second", "outcome: "+r.Outcome)
	t.sentences("Simulation", sheet.Folded, texts...)
}

func (t *tables) timeline(r *reports.Report) {
	var rows [][]string
	header := []string{"step", "verdict", "began", "ended", "converged after"}
	if slices.ContainsFunc(r.Timeline, func(s reports.Step) bool { return s.Repair != nil || s.RepairAtLeast != nil }) {
		header = append(header, "after the repair")
	}
	for _, s := range r.Timeline {
		rows = append(rows, []string{
			describeStep(&s), string(s.Verdict), at(s.Started), at(s.Ended),
			convergenceCell(s.Convergence, s.ConvergenceAtLeast, s.LastEpisode),
			convergenceCell(s.Repair, s.RepairAtLeast, s.LastRepairEpisode),
		}[:len(header)])
	}
	t.folded("Steps", header, rows)
}

func convergenceCell(exact, atLeast *float64, last *reports.Episode) string {
	text := at(exact)
	if atLeast != nil {
		text = "at least " + at(atLeast)
	}
	if last.IsUncertain() {
		text += ", uncertain"
	}
	return text
}

func (t *tables) expectations(r *reports.Report) {
	var rows [][]string
	for _, e := range r.Expectations {
		rows = append(rows, []string{e.Title(), string(e.Verdict), at(e.At), e.Kind + ": " + e.Text})
	}
	t.folded("Expectations", []string{"expectation", "verdict", "at", "condition"}, rows)
}

func (t *tables) measures(r *reports.Report) {
	var rows [][]string
	for _, m := range r.Measures {
		rows = append(rows, []string{r.NameSteps(m.Metric), string(m.Verdict), measureCell(&m), m.Bound})
	}
	t.folded("Measures", []string{"metric", "verdict", "value", "bound"}, rows)
}

func (t *tables) latencies(r *reports.Report) {
	var rows [][]string
	for _, l := range r.Latencies {
		name := l.Name
		if l.Labels != "" {
			name += "{" + l.Labels + "}"
		}
		count := fmt.Sprint(l.Count) + Omission(&l)
		rows = append(rows, []string{name, count, milliseconds(l.P50), milliseconds(l.P90), milliseconds(l.P99), milliseconds(l.Max)})
	}
	t.folded("Simulated latency", []string{"latency", "count", "p50", "p90", "p99", "max"}, rows)
}

// Omission continues the number of values with that of the pods or calls that never got there. It is empty if there are none.
func Omission(l *reports.Latency) string {
	switch {
	case l.Unfinished > 0:
		return fmt.Sprintf(", of which %d never got there", l.Unfinished)
	case l.LeftOut > 0:
		return fmt.Sprintf(", without %d that never got there", l.LeftOut)
	}
	return ""
}

// requests sums the requests of each client over verbs, resources and codes. The JSON output contains the individual
// numbers.
func (t *tables) requests(r *reports.Report) {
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
	t.folded("API requests", []string{"client", "reads", "writes", "refused"}, rows)
}

// storeLoad shows throughput, latency, leader changes and faults in one table.
func (t *tables) storeLoad(r *reports.Report) {
	if r.StoreLoad == nil {
		return
	}
	var rows [][]string
	for _, w := range r.StoreLoad.Windows {
		rows = append(rows, []string{
			units.Moment(w.At), units.Number(w.PerSecond), fmt.Sprint(w.Failed),
			milliseconds(w.WriteP50), milliseconds(w.WriteP99), milliseconds(w.ReadP50), milliseconds(w.ReadP99),
			strings.Join(w.Leaders, ", "), strings.Join(w.Faults, ", "),
		})
	}
	header := []string{"from", "answers/s", "failed", "write p50", "p99", "read p50", "p99", "new leader", "faults"}
	t.folded("The store under load", header, rows)
	rows = nil
	for _, e := range r.StoreLoad.Exits {
		times := ""
		if e.Times > 1 {
			times = fmt.Sprintf("%d times, until %s", e.Times, units.Moment(e.Last))
		}
		rows = append(rows, []string{units.Moment(e.At), e.Host, e.Why, times})
	}
	t.folded("Members that ended themselves", []string{"at", "host", "why", "repeated"}, rows)
}

// shownCosts is the number of rows of the cost model that a sheet has.
const shownCosts = 8

func (t *tables) costs(r *reports.Report) {
	var rows [][]string
	for _, c := range r.Costs[:min(len(r.Costs), shownCosts)] {
		operation := c.Operation
		if c.Assumed {
			operation += " (assumed cost)"
		}
		rows = append(rows, []string{operation, fmt.Sprint(c.Count), units.Seconds(c.CPUSeconds), units.Percent(c.Share)})
	}
	t.folded("Simulated CPU, the largest rows", []string{"operation", "count", "CPU", "share"}, rows)
}

// checks adds the checks that were paused.
func (t *tables) checks(r *reports.Report) {
	var rows [][]string
	for _, c := range reports.PausedChecks(r.Checks) {
		var pauses []string
		for _, pause := range c.Pauses {
			pauses = append(pauses, fmt.Sprintf("%s %s", pause.Reason, units.Moment(pause.Seconds)))
		}
		rows = append(rows, []string{string(c.Guarantee), reports.JudgedPercent(c.JudgedShare), strings.Join(pauses, ", ")})
	}
	t.folded("Checks that paused", []string{"guarantee", "judged", "paused"}, rows)
}

func at(s *float64) string {
	if s == nil {
		return "-"
	}
	return units.Seconds(*s)
}
