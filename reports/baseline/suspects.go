package baseline

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// suspicion counts the suspects, for a heading.
func (r *Result) suspicion(all []changeIn) string {
	s := all[0].scenario
	seeds := units.Count(len(s.tried), "seed")
	if !s.needsSeeds() {
		seeds = "a baseline of " + units.Count(len(s.Seeds), "seed")
	}
	return fmt.Sprintf("%s may be worse, but %s cannot tell that from chance", units.Count(len(all), "metric"), seeds)
}

// suspicion names the worst suspect of a scenario that has one.
func (s *Scenario) suspicion() string {
	all := s.suspects()
	text := s.Name + ": " + all[0].sentence()
	if more := len(all) - 1; more > 0 {
		text += ", and so " + verb(more) + " " + units.Count(more, "other metric")
	}
	return text
}

func verb(subjects int) string {
	if subjects == 1 {
		return "is"
	}
	return "are"
}

// undecided returns a finding for each scenario with suspects, and for each with unknown metrics. It says how to get a verdict.
func (r *Result) undecided() (all []*reports.Tallied) {
	for _, s := range r.Scenarios {
		if len(s.suspects()) > 0 {
			all = append(all, s.undecided(s.suspicion()+"; "+s.missingSeeds()))
		}
		if s.unknownInput != "" {
			all = append(all, s.undecided(s.Name+": unlike in the baseline, "+s.unknownInput))
		}
		if len(s.unknown) > 0 {
			all = append(all, s.undecided(s.Name+": only a lower bound is known of "+nameList(s.unknown)+"; "+LongerRuns))
		}
	}
	return all
}

func (s *Scenario) undecided(text string) *reports.Tallied {
	f := finding(codeUndecided, s.Name, text)
	f.Undecided = true
	return &reports.Tallied{Finding: f, Seeds: slices.Sorted(slices.Values(s.tried))}
}

// missingSeeds says which runs would decide about the suspects.
func (s *Scenario) missingSeeds() string {
	switch {
	case s.unsettled != "":
		return fmt.Sprintf("a verdict takes %d seeds, but no more were run: %s", MinSeeds, s.unsettled)
	case s.needsSeeds():
		return fmt.Sprintf("for a verdict, run the new version with --seeds 1-%d", MinSeeds)
	}
	const lucky = "the seeds differ so much that the baseline may have been lucky; for a verdict, run both versions with --seeds 1-%d"
	return fmt.Sprintf(lucky, MinSeeds)
}

// now returns what has become of a change with more seeds, or nil.
func (s *Scenario) now(c *Change) *Change {
	if i := slices.IndexFunc(s.Changes, func(now *Change) bool { return now.Name == c.Name }); i >= 0 {
		return s.Changes[i]
	}
	return nil
}

// cleared returns the suspects that extra seeds have cleared, as they were before those.
func (s *Scenario) cleared() []*Change {
	return slices.DeleteFunc(slices.Clone(s.suspected), func(c *Change) bool {
		now := s.now(c)
		return now == nil || now.Regression || now.Suspect
	})
}

// extraSeeds says in a sentence that more seeds were run, why, and what they showed. It returns nothing if none were.
func (r *Result) extraSeeds() []string {
	var names []string
	var seeds, suspected, cleared int
	var open bool
	for _, s := range r.Scenarios {
		if len(s.extra) > 0 {
			names = append(names, s.Name)
			seeds, suspected, cleared = seeds+len(s.extra), suspected+len(s.suspected), cleared+len(s.cleared())
			open = open || s.needsSeeds()
		}
	}
	if seeds == 0 {
		return nil
	}
	text := "ran " + units.Count(seeds, "more seed")
	if len(r.Scenarios) > 1 {
		text += " of " + nameList(names)
	}
	text += ", because " + units.Count(suspected, "metric") + " looked worse"
	switch left := suspected - cleared; {
	case left == 0:
		text += "; other seeds did not confirm that"
	case open:
		text += fmt.Sprintf("; %d still %s", left, verb(left))
	default:
		text += fmt.Sprintf("; %d %s worse with all %d seeds", left, verb(left), MinSeeds)
	}
	return []string{text}
}

// clearedTable shows the cleared suspects with their first values.
func (r *Result) clearedTable() sheet.Section {
	var rows [][]sheet.Cell
	for _, c := range r.collect((*Scenario).cleared, worstFirst) {
		was, is := c.amounts()
		note := fmt.Sprintf("worse with %d of %d seeds", c.scenario.now(c.Change).worseSeeds, len(c.scenario.tried))
		rows = append(rows, sheet.Cells(c.ShownName(), r.label(c.scenario), was, is, c.amountOfChange(), note))
	}
	return r.section("Worse at first, but not with more seeds", rows)
}
