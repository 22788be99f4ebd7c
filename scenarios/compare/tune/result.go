package tune

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/names"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/statistics"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/batch"
)

// Version is the version of the JSON of a Result.
const Version = "fauxkube.dev/tuning/v1alpha1"

// The outcomes of a search.
const (
	Improved      reports.Code = "improved"
	NothingBetter reports.Code = "nothing-better" // no candidate that keeps the constraints is ahead of today's in the search
	NotConfirmed  reports.Code = "not-confirmed"  // the winner is not better on new seeds, or breaks a constraint on them
	Incomplete    reports.Code = "incomplete"     // the search was interrupted, or a run had an error
)

// Result is the result of a search.
type Result struct {
	Version  string `json:"version"`
	Build    string `json:"build"`
	Scenario string `json:"scenario"`
	// Today is the name of today's scheduler.
	Today string            `json:"today"`
	Goal  comparison.Metric `json:"goal"`
	// Outcome is Improved, NothingBetter, NotConfirmed or Incomplete, and Conclusion says it in words.
	Outcome    reports.Code `json:"outcome"`
	Conclusion string       `json:"conclusion"`
	// Configuration is the winner's KubeSchedulerConfiguration in YAML. It is empty unless the outcome is Improved.
	Configuration string `json:"configuration,omitempty"`
	// Winner is the candidate that the search chose, Confirmation its comparison with today's on new seeds, and Checks its constraints on
	// those. They are empty if there was none.
	Winner       *Scoring             `json:"winner,omitempty"`
	Checks       []Check              `json:"checks,omitempty"`
	Confirmation *comparison.Document `json:"confirmation,omitempty"`
	// Findings are those of the winner's runs in the confirmation.
	Findings []*reports.Tallied `json:"findings,omitempty"`
	Notes    []reports.Note     `json:"notes,omitempty"`
	Runs     int                `json:"runs"`
	// Candidates are in the order in which they were tried. The first is today's.
	Candidates []Candidate `json:"candidates"`
}

// Candidate is a scoring with its results in the search.
type Candidate struct {
	Scoring
	Seeds []uint64 `json:"seeds"`
	// Values has the goal's value for each seed. It is empty if a run has none.
	Values []float64 `json:"values"`
	// FailedRuns is the number of runs with a finding.
	FailedRuns int     `json:"failed_runs"`
	Checks     []Check `json:"checks"`
}

// The codes of notes.
const (
	codeTodayFails reports.Code = "today-fails"
	codeNoSpread   reports.Code = "spread-disabled"
	codeExcluded   reports.Code = "candidate-excluded"
)

// incomplete returns what is known without an outcome.
func (s *search) incomplete() *Result {
	r := &Result{
		Version: Version, Build: batch.Build(), Scenario: s.scenario.Metadata.Name, Today: s.todayName(), Goal: s.goal, Runs: s.runs,
		Outcome: Incomplete, Conclusion: fmt.Sprintf("The search was stopped after %s. Nothing is confirmed.", units.Count(s.runs, "run")),
		Notes: notesOf(s.today.runs),
	}
	for _, c := range s.tried {
		if len(c.runs) > 0 {
			r.Candidates = append(r.Candidates, Candidate{c.scoring, s.seeds(0, len(c.runs)), valuesOf(c.runs, &s.goal), c.failed, c.checks})
		}
	}
	return r
}

func notesOf(runs []comparison.Run) []reports.Note {
	var t reports.Tally
	for i := range runs {
		for _, n := range runs[i].Notes {
			t.AddNote(n)
		}
	}
	return t.Notes
}

// result returns the result of a complete search. winner and confirmation may be nil.
func (s *search) result(winner *candidate, confirmation *comparison.Document) (r *Result, err error) {
	r = s.incomplete()
	if winner == nil {
		r.Outcome = NothingBetter
		r.Conclusion = fmt.Sprintf("Nothing is better than today's scheduler (%s) in %s: none of %s gets ahead of its %s, passes every run and keeps the constraints.",
			r.Today, s.goal.Title, units.Count(len(s.tried)-1, "other configuration"), s.mean(s.today))
	} else if s.decide(r, winner, confirmation); r.Outcome == Improved {
		r.Configuration, err = s.configuration.with(winner.scoring)
	}
	r.Notes = slices.Concat(s.remarks(winner), r.Notes)
	return r, err
}

// decide sets the outcome from the confirmation.
func (s *search) decide(r *Result, winner *candidate, d *comparison.Document) {
	runs, today := runsOf(d, tunedName), runsOf(d, r.Today)
	r.Winner, r.Confirmation, r.Notes = &winner.scoring, d, notesOf(slices.Concat(runs, today))
	var failures reports.Tally
	for i := range runs {
		for _, f := range runs[i].Findings {
			failures.Add(reports.Tallied{Finding: f, Seeds: []uint64{runs[i].Seed}})
		}
	}
	r.Findings = failures.Findings
	for i := range s.constraints {
		r.Checks = append(r.Checks, s.constraints[i].check(runs, today))
	}
	r.Checks = append(r.Checks, s.falseGains(runs, today)...)
	why := r.objection()
	if why == "" {
		v := r.verdict(s.goal.Name)
		r.Outcome = Improved
		r.Conclusion = fmt.Sprintf("A configuration is better than today's (%s) in %s: %s instead of %s, on %d seeds that the search has not seen.",
			r.Today, s.goal.Title, s.goal.Amount(v.MedianA), s.goal.Amount(v.MedianB), v.Pairs)
		if losses := r.losses(); len(losses) > 0 {
			r.Conclusion += " It is worse in " + strings.Join(losses, ", ") + "."
		}
		return
	}
	r.Outcome = NotConfirmed
	r.Conclusion = fmt.Sprintf("The best configuration of the search is not confirmed: on %d new seeds, %s. Keep today's (%s).", len(runs), why, r.Today)
}

// objection says why the confirmation rejects the winner, or returns "".
func (r *Result) objection() string {
	switch broken := slices.IndexFunc(r.Checks, func(c Check) bool { return !c.Held }); {
	case len(r.Findings) > 0:
		return "some of its runs fail"
	case broken >= 0:
		return "it breaks " + r.Checks[broken].Constraint
	case word(r.verdict(r.Goal.Name)) != better:
		return "it is not shown to be better in " + r.Goal.Title
	}
	return ""
}

// losses names the metrics in which the winner is worse than today's.
func (r *Result) losses() (all []string) {
	for _, m := range r.Confirmation.Shown(r.Scenario) {
		if v := r.verdict(m.Name); word(v) == worse {
			all = append(all, fmt.Sprintf("%s (%s instead of %s)", m.Title, m.Amount(v.MedianA), m.Amount(v.MedianB)))
		}
	}
	return all
}

// remarks say what is wrong with today's scheduler, what the winner gives up, and why the candidate with the best value is not the winner.
func (s *search) remarks(winner *candidate) (notes []reports.Note) {
	if !s.today.feasible() {
		notes = append(notes, reports.Note{Kind: reports.Remark, Code: codeTodayFails, Message: "today's scheduler " + problem(s.today)})
	}
	best := s.today
	if winner != nil {
		best = winner
		if off := (PluginWeight{Name: names.PodTopologySpread}); slices.Contains(winner.scoring.Plugins, off) && !slices.Contains(s.today.scoring.Plugins, off) {
			notes = append(notes, reports.Note{Kind: reports.Remark, Code: codeNoSpread,
				Message: "the tuned configuration does not score by " + off.Name + ": spread constraints with ScheduleAnyway, including the default ones, have no effect"})
		}
	}
	for _, c := range s.tried[1:] {
		if !c.feasible() && c.cost < best.cost {
			best = c
		}
	}
	if best != winner && best != s.today {
		notes = append(notes, reports.Note{Kind: reports.Remark, Code: codeExcluded,
			Message: fmt.Sprintf("a configuration with a %s is excluded, because it %s. It is %s", s.mean(best), problem(best), best.scoring)})
	}
	return notes
}

// problem continues a sentence with the reason why a candidate is not feasible.
func problem(c *candidate) string {
	for _, r := range c.runs {
		if len(r.Findings) > 0 {
			return fmt.Sprintf("fails with seed %d: %s", r.Seed, r.Findings[0])
		}
	}
	for _, check := range c.checks {
		if !check.Held {
			return fmt.Sprintf("breaks %s on %d of %d seeds", check.Constraint, check.Seeds-check.Within, check.Seeds)
		}
	}
	return "was not measured in every run"
}

// mean formats a candidate's mean of the goal.
func (s *search) mean(c *candidate) string {
	values := valuesOf(c.runs, &s.goal)
	if values == nil {
		return "unknown value"
	}
	return "mean of " + s.goal.Amount(statistics.Mean(values))
}
