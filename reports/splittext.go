package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

const (
	// A sentence names at most namedParts parts, each with at least leastNamed of the time.
	namedParts, leastNamed = 3, .05
	// mostOf is the share of a time from which a queue or the costs decide it.
	mostOf = .5
)

// String says in a sentence where most of the time went.
func (s *Split) String() string {
	var named []string
	rest := s.Seconds
	for i := range s.Parts {
		p := &s.Parts[i]
		if len(named) == namedParts || len(named) > 0 && p.Seconds < leastNamed*s.Seconds {
			break
		}
		if p.Name == OtherWaits && len(named) > 0 {
			continue
		}
		verb := " to "
		if len(named) == 0 {
			verb = " went to "
		}
		named, rest = append(named, units.Seconds(p.Seconds)+verb+p.Title()), rest-p.Seconds
	}
	if rest >= .005*s.Seconds {
		named = append(named, units.Seconds(rest)+" to "+OtherWaits)
	}
	if queue := s.InQueue(); queue != "" {
		return s.whole() + queue + ". In all, " + enumerate(named)
	}
	return s.whole() + enumerate(named)
}

// whole begins a sentence about the parts.
func (s *Split) whole() string {
	if s.Metric == catalogue.Throughput {
		return "of the " + units.Seconds(s.Seconds) + " in which pods were bound, "
	}
	return "of " + units.Seconds(s.Seconds) + ", "
}

// Title returns the wait, and its object if it has one.
func (p *Part) Title() string {
	if p.Object == "" {
		return p.String()
	}
	return p.String() + " for " + p.Object
}

// InQueue returns a clause about the queue in which most of the time was spent, or "" if there is none. The time is a lower bound: it
// lacks small parts, and the turns before the first mark and after the last.
func (s *Split) InQueue() string {
	q, found := s.decidingQueue()
	if !found {
		return ""
	}
	return "at least " + units.Seconds(q.Seconds) + " was a wait in " + q.String()
}

func enumerate(items []string) string {
	last := len(items) - 1
	if last < 1 {
		return strings.Join(items, "")
	}
	return strings.Join(items[:last], ", ") + ", and " + items[last]
}

// Queues returns the time that was spent in each queue, the longest first. Queues can overlap, because the work that is ahead in one
// may wait in another.
func (s *Split) Queues() (all []QueuedTime) {
	for i := range s.Parts {
		for _, q := range s.Parts[i].Queues {
			if at := slices.IndexFunc(all, func(other QueuedTime) bool { return other.Wait == q.Wait }); at >= 0 {
				all[at].Seconds += q.Seconds
			} else {
				all = append(all, q)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b QueuedTime) int { return cmp.Compare(b.Seconds, a.Seconds) })
	return all
}

// decidingQueue returns the queue in which most of the time was spent. Of several, it prefers one that has a setting.
func (s *Split) decidingQueue() (QueuedTime, bool) {
	long := slices.DeleteFunc(s.Queues(), func(q QueuedTime) bool { return q.Seconds < mostOf*s.Seconds })
	if len(long) == 0 {
		return QueuedTime{}, false
	}
	return long[max(slices.IndexFunc(long, func(q QueuedTime) bool { return q.Setting != "" }), 0)], true
}

// RestsOnCosts reports whether most of the time is measured, assumed or metered costs.
func (s *Split) RestsOnCosts() bool {
	return s.Share(BasisMeasured, BasisAssumed, BasisMetered) > mostOf
}

// Title returns the words for a basis.
func (b Basis) Title() string {
	return cmp.Or(map[Basis]string{
		BasisTimer: "timers and limits", BasisScenario: "faults and times of the scenario",
		BasisMeasured: "measured costs", BasisAssumed: "assumed costs", BasisMetered: "metered work", BasisUnnamed: UnnamedWaits,
	}[b], string(b))
}

// Bases says how much of the time has each basis, as in "90 % timers and limits, 10 % assumed costs".
func (s *Split) Bases() string {
	all := []Basis{BasisTimer, BasisScenario, BasisMeasured, BasisAssumed, BasisMetered, BasisUnnamed}
	slices.SortStableFunc(all, func(a, b Basis) int { return cmp.Compare(s.Share(b), s.Share(a)) })
	var texts []string
	for _, b := range all {
		if percent := 100 * s.Share(b); percent >= 1 {
			texts = append(texts, fmt.Sprintf("%.0f %% %s", percent, b.Title()))
		}
	}
	return strings.Join(texts, ", ")
}

// basisOfMeasure returns the words that follow a measure's value if costs decide it, or else "".
func (r *Report) basisOfMeasure(m *Measure) string {
	switch s := r.SplitOfMeasure(m.ID); {
	case s == nil || !s.RestsOnCosts():
		return ""
	case s.Share(BasisAssumed) > mostOf:
		return ", from assumed times"
	case s.Share(BasisMeasured) > mostOf:
		return ", from measured times"
	case s.Share(BasisMetered) > mostOf:
		return ", from metered work"
	}
	return ", estimated"
}

// splitFacts returns the cause of a time that was too long, and its basis if costs decide it.
func (r *Report) splitFacts(f *Finding) []sheet.Fact {
	facts := []sheet.Fact{{Label: "cause", Text: r.NameSteps(f.Cause.Text), Whole: true}}
	if f.Cause.Basis == ByExperiment { // The origin stands above.
		facts[0].Label = "time"
	}
	if s := r.SplitOfFinding(f); s != nil && s.RestsOnCosts() {
		facts = append(facts, sheet.Fact{Label: "basis", Text: s.Bases() + "; the real time may differ widely"})
	}
	return facts
}

// restsOnProcessors reports whether costScale changes most of the time. Of the measured costs, it changes all but that of the disk.
func (s *Split) restsOnProcessors() bool {
	seconds := 0.0
	for i := range s.Parts {
		if p := &s.Parts[i]; p.Basis == BasisMeasured && p.Setting != "etcd.fsync" || p.Basis == BasisMetered {
			seconds += p.Seconds
		}
	}
	return seconds > mostOf*s.Seconds
}

// splitAdvice says how to learn more about a time that was too long.
func (r *Report) splitAdvice(f *Finding) string {
	if s := r.SplitOfFinding(f); s != nil && s.restsOnProcessors() {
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
	*Split
	Title string
}

// MainSplits returns the splits that people are shown: those of missed deadlines, then those of measures with a bound, the missed ones
// first, then the longest convergences, and then the median and the slowest of the main latencies.
func (r *Report) MainSplits() []TitledSplit {
	all := r.missedDeadlines()
	for _, verdict := range []Verdict{Failed, Held} {
		for i := range r.Measures {
			m := &r.Measures[i]
			if s := r.SplitOfMeasure(m.ID); s != nil && m.Verdict == verdict && (!m.isUnbounded() || len(r.Phases) == 0) {
				all = append(all, TitledSplit{s, r.titleOfSplit(s, m)})
			}
		}
	}
	return slices.Concat(all, r.longestConvergences(all), r.splitsOfLatencies(all))
}

func (r *Report) missedDeadlines() (all []TitledSplit) {
	for i := range r.Timeline {
		id := r.Timeline[i].ID
		if s := r.SplitOfFinding(&Finding{Source: SourceStep, Subject: id}); s != nil {
			all = append(all, TitledSplit{s, r.NameSteps("the wait of step " + id)})
		}
	}
	for i := range r.Expectations {
		e := &r.Expectations[i]
		if s := r.SplitOfFinding(&Finding{Source: SourceExpectation, Subject: e.ID}); s != nil {
			all = append(all, TitledSplit{s, "the wait for " + e.Title()})
		}
	}
	return all
}

func (r *Report) titleOfSplit(s *Split, of *Measure) string {
	if s.Metric == catalogue.Throughput {
		return "the time from the first binding to the last"
	}
	return r.NameSteps(of.Title())
}

// longestConvergences leaves out the steps that have a split already.
func (r *Report) longestConvergences(known []TitledSplit) (all []TitledSplit) {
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
func (r *Report) splitsOfLatencies(known []TitledSplit) (all []TitledSplit) {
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
func (r *Report) longestMeasured() (_ TitledSplit, found bool) {
	all := slices.DeleteFunc(r.MainSplits(), func(s TitledSplit) bool { return s.Measure == "" })
	if len(all) == 0 {
		return TitledSplit{}, false
	}
	return slices.MaxFunc(all, func(a, b TitledSplit) int { return cmp.Compare(a.Seconds, b.Seconds) }), true
}

// longestMeasure adds a line for the longest time that was measured and held, if it is long enough to wonder about.
func (t *tables) longestMeasure(r *Report) {
	const long = 10 // seconds
	if s, found := r.longestMeasured(); found && s.Seconds >= long && r.Held() {
		t.sentences(whereTimeWent, sheet.AsText, s.Title+": "+s.String())
	}
}

// splits adds a table with all parts of the main splits.
func (t *tables) splits(r *Report) {
	var rows [][]string
	for _, s := range r.MainSplits() {
		rows = append(rows, []string{s.Title, units.Seconds(s.Seconds), ""})
		for i := range s.Parts {
			p := &s.Parts[i]
			rows = append(rows, []string{"- " + p.Title(), units.Seconds(p.Seconds), p.Basis.Title()})
		}
		if q, found := s.decidingQueue(); found {
			rows = append(rows, []string{"of these, in " + q.String(), units.Seconds(q.Seconds), ""})
		}
	}
	t.folded("All waits", []string{"figure and its parts", "time", "basis"}, rows)
}
