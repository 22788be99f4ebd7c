package wording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// BasisTitle returns the words for a basis.
func BasisTitle(b reports.Basis) string {
	return cmp.Or(map[reports.Basis]string{
		reports.BasisTimer: "timers and limits", reports.BasisScenario: "faults and times of the scenario",
		reports.BasisMeasured: "measured costs", reports.BasisAssumed: "assumed costs", reports.BasisMetered: "metered work",
		reports.BasisUnnamed: reports.UnnamedWaits,
	}[b], string(b))
}

// Bases says how much of the time has each basis, as in "90 % timers and limits, 10 % assumed costs".
func Bases(s *reports.Split) string {
	all := []reports.Basis{
		reports.BasisTimer, reports.BasisScenario, reports.BasisMeasured, reports.BasisAssumed, reports.BasisMetered,
		reports.BasisUnnamed,
	}
	slices.SortStableFunc(all, func(a, b reports.Basis) int { return cmp.Compare(s.Share(b), s.Share(a)) })
	var texts []string
	for _, b := range all {
		if percent := 100 * s.Share(b); percent >= 1 {
			texts = append(texts, fmt.Sprintf("%.0f %% %s", percent, BasisTitle(b)))
		}
	}
	return strings.Join(texts, ", ")
}

// basisOfMeasure returns the words that follow a measure's value if costs decide it, or else "".
func basisOfMeasure(r *reports.Report, m *reports.Measure) string {
	switch s := r.SplitOfMeasure(m.ID); {
	case s == nil || !s.RestsOnCosts():
		return ""
	case s.Share(reports.BasisAssumed) > reports.MostOf:
		return ", from assumed times"
	case s.Share(reports.BasisMeasured) > reports.MostOf:
		return ", from measured times"
	case s.Share(reports.BasisMetered) > reports.MostOf:
		return ", from metered work"
	}
	return ", estimated"
}

// splitFacts returns the cause of a time that was too long, and its basis if costs decide it.
func splitFacts(r *reports.Report, f *reports.Finding) []sheet.Fact {
	facts := []sheet.Fact{{Label: "cause", Text: r.NameSteps(f.Cause.Text), Whole: true}}
	if f.Cause.Basis == reports.ByExperiment { // The origin stands above.
		facts[0].Label = "time"
	}
	if s := r.SplitOfFinding(f); s != nil && s.RestsOnCosts() {
		facts = append(facts, sheet.Fact{Label: "basis", Text: Bases(s) + "; the real time may differ widely"})
	}
	return facts
}

// restsOnProcessors reports whether costScale changes most of the time. Of the measured costs, it changes all but that of the disk.
func restsOnProcessors(s *reports.Split) bool {
	seconds := 0.0
	for i := range s.Parts {
		if p := &s.Parts[i]; p.Basis == reports.BasisMeasured && p.Setting != "etcd.fsync" || p.Basis == reports.BasisMetered {
			seconds += p.Seconds
		}
	}
	return seconds > reports.MostOf*s.Seconds
}

// splitAdvice says how to learn more about a time that was too long.
func splitAdvice(r *reports.Report, f *reports.Finding) string {
	if s := r.SplitOfFinding(f); s != nil && restsOnProcessors(s) {
		return "--vary costScale=0.5,1,2 to see whether the verdict depends on the costs"
	}
	return "--verbose or --html FILE for all parts of the time"
}

// mainLatencies are those whose splits a page and --verbose show.
var mainLatencies = []string{
	catalogue.PodStartup, catalogue.CreateToSchedule, "apiserver_request_sli_duration_seconds", "store_client_write_seconds",
}

// TitledSplit is a split with the name of its figure.
type TitledSplit struct {
	*reports.Split
	Title string
}

// MainSplits returns the splits that people are shown: those of missed deadlines, then those of measures with a bound, the missed ones
// first, then the longest convergences, and then the median and the slowest of the main latencies.
func MainSplits(r *reports.Report) []TitledSplit {
	all := missedDeadlines(r)
	for _, verdict := range []reports.Verdict{reports.Failed, reports.Held} {
		for i := range r.Measures {
			m := &r.Measures[i]
			if s := r.SplitOfMeasure(m.ID); s != nil && m.Verdict == verdict && (!m.IsUnbounded() || len(r.Phases) == 0) {
				all = append(all, TitledSplit{s, titleOfSplit(r, s, m)})
			}
		}
	}
	return slices.Concat(all, longestConvergences(r, all), splitsOfLatencies(r, all))
}

func missedDeadlines(r *reports.Report) (all []TitledSplit) {
	for i := range r.Timeline {
		id := r.Timeline[i].ID
		if s := r.SplitOfFinding(&reports.Finding{Source: reports.SourceStep, Subject: id}); s != nil {
			all = append(all, TitledSplit{s, r.NameSteps("the wait of step " + id)})
		}
	}
	for i := range r.Expectations {
		e := &r.Expectations[i]
		if s := r.SplitOfFinding(&reports.Finding{Source: reports.SourceExpectation, Subject: e.ID}); s != nil {
			all = append(all, TitledSplit{s, "the wait for " + e.Title()})
		}
	}
	return all
}

func titleOfSplit(r *reports.Report, s *reports.Split, of *reports.Measure) string {
	if s.Metric == catalogue.Throughput {
		return "the time from the first binding to the last"
	}
	return r.NameSteps(of.Title())
}

// longestConvergences leaves out the steps that have a split already.
func longestConvergences(r *reports.Report, known []TitledSplit) (all []TitledSplit) {
	const shown = 3
	for i := range r.Timeline {
		id := r.Timeline[i].ID
		if s := r.SplitOfStep(id); s != nil && !slices.ContainsFunc(known, func(k TitledSplit) bool { return k.Step == id }) {
			all = append(all, TitledSplit{s, "convergence after step " + id})
		}
	}
	slices.SortStableFunc(all, func(a, b TitledSplit) int { return cmp.Compare(b.Seconds, a.Seconds) })
	all = all[:min(len(all), shown)]
	for i := range all {
		all[i].Title = r.NameSteps(all[i].Title)
	}
	return all
}

// splitsOfLatencies leaves out the samples that have a split already.
func splitsOfLatencies(r *reports.Report, known []TitledSplit) (all []TitledSplit) {
	for i := range r.Splits {
		s := &r.Splits[i]
		isSame := func(k TitledSplit) bool { return k.Ended == s.Ended && k.Seconds == s.Seconds }
		switch {
		case !slices.Contains(mainLatencies, s.Metric) || s.Measure != "":
		case slices.ContainsFunc(known, isSame), slices.ContainsFunc(all, isSame):
		case s.Percentile == 100:
			all = append(all, TitledSplit{s, catalogue.TitleOf(s.Metric) + ", the slowest"})
		default:
			all = append(all, TitledSplit{s, catalogue.TitleOf(s.Metric) + ", the median"})
		}
	}
	return all
}

// whereTimeWent is the title of the sections with splits.
const whereTimeWent = "Where the time went"

// longestMeasured returns the split of the longest time that a measure has.
func longestMeasured(r *reports.Report) (_ TitledSplit, found bool) {
	all := slices.DeleteFunc(MainSplits(r), func(s TitledSplit) bool { return s.Measure == "" })
	if len(all) == 0 {
		return TitledSplit{}, false
	}
	return slices.MaxFunc(all, func(a, b TitledSplit) int { return cmp.Compare(a.Seconds, b.Seconds) }), true
}

// longestMeasure adds a line for the longest time that was measured and held, if it is long enough to wonder about.
func (t *tables) longestMeasure(r *reports.Report) {
	const long = 10 // seconds
	if s, found := longestMeasured(r); found && s.Seconds >= long && r.Held() {
		t.sentences(whereTimeWent, sheet.AsText, s.Title+": "+s.String())
	}
}

// splits adds a table with all parts of the main splits.
func (t *tables) splits(r *reports.Report) {
	var rows [][]string
	for _, s := range MainSplits(r) {
		rows = append(rows, []string{s.Title, units.Seconds(s.Seconds), ""})
		for i := range s.Parts {
			p := &s.Parts[i]
			rows = append(rows, []string{"- " + p.Title(), units.Seconds(p.Seconds), BasisTitle(p.Basis)})
		}
		if q, found := s.DecidingQueue(); found {
			rows = append(rows, []string{"of these, in " + q.String(), units.Seconds(q.Seconds), ""})
		}
	}
	t.folded("All waits", []string{"figure and its parts", "time", "basis"}, rows)
}
