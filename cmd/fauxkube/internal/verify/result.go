package verify

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/sim/lockstep"
)

const codeRunsDiffer reports.Code = "runs-differ"

// Result has the comparisons of a scenario's seeds.
type Result struct {
	Scenario, File string
	GOMAXPROCS     [2]int
	// Seeds are those that were compared, of a Planned number.
	Seeds   []Seed
	Planned int
	Notes   []reports.Note
}

// Seed is one comparison.
type Seed struct {
	Seed   uint64
	Repeat string
	// Equal is valid if Difference is nil.
	Equal      lockstep.Result
	Difference *lockstep.Difference
	// Controllers says whether real controllers repeat. Unless it is nil, the processes have replayed them.
	Controllers *reports.Note
}

func (s *Seed) controllersDiffer() bool { return s.Controllers != nil && s.Controllers.MayDiffer() }

// Bug returns the error for a seed with a Difference.
func (s *Seed) Bug(scenario string) *batch.Bug {
	return &batch.Bug{
		Label: batch.Label{Run: fmt.Sprintf("scenario %s, seed %d", scenario, s.Seed), Repeat: s.Repeat},
		Code:  codeRunsDiffer, What: fmt.Sprintf("two runs of one seed differ at step %d", s.Difference.Step),
	}
}

// Tally returns the findings and notes about controllers. A difference between processes is an error of the command: see Bug.
func (r *Result) Tally() *reports.Tally {
	t := &reports.Tally{Name: r.Scenario, File: r.File, Runs: len(r.Seeds), Findings: []*reports.Tallied{}, Notes: slices.Clone(r.Notes)}
	for _, s := range r.Seeds {
		if n := s.Controllers; s.controllersDiffer() {
			f := reports.Finding{Source: reports.SourceRun, Code: n.Code, Subject: n.Subject, Object: r.Scenario, Message: n.Message}
			t.Add(reports.Tallied{Finding: f, Repeat: s.Repeat, Seeds: []uint64{s.Seed}})
		} else if n != nil {
			t.AddNote(*n)
		}
	}
	return t
}

// Sheet returns the result for people.
func (r *Result) Sheet() *sheet.Sheet {
	s := &sheet.Sheet{Status: sheet.Held, Subject: r.Scenario}
	s.Extent = fmt.Sprintf("%s with GOMAXPROCS=%d and %d; expectations are not judged",
		units.Count(len(r.Seeds), "seed"), r.GOMAXPROCS[0], r.GOMAXPROCS[1])
	var rows [][]string
	what, steps := "two processes", int64(0)
	for _, seed := range r.Seeds {
		if seed.Controllers != nil {
			what = "two replays of its controllers"
		}
		if seed.Difference == nil {
			steps += int64(seed.Equal.Steps)
			rows = append(rows,
				[]string{fmt.Sprint(seed.Seed), units.Grouped(int64(seed.Equal.Steps)), fmt.Sprintf("%016x", seed.Equal.Digest)})
		}
	}
	s.Sections = []sheet.Section{{Table: sheet.Table([]string{"seed", "equal steps", "digest of both"}, rows)}}
	s.Reason = fmt.Sprintf("%s went through the same %s steps", what, units.Grouped(steps))
	tally := r.Tally()
	if len(tally.Findings) > 0 {
		s.Status, s.Reason, s.Sections[0].Title = sheet.Failed, "a real controller does not repeat", s.Reason
	} else if len(r.Seeds) < r.Planned {
		s.Status, s.Reason = sheet.Undecided, fmt.Sprintf("only %d of %d seeds were compared", len(r.Seeds), r.Planned)
	}
	for _, seed := range r.Seeds {
		seed.addDifference(s)
	}
	for _, f := range tally.Findings {
		s.Findings = append(s.Findings, sheet.Finding{Text: f.Message, Facts: []sheet.Fact{
			{Label: "seeds", Text: units.Numbers(f.Seeds)}, {Label: "see", Text: "fauxkube help repeating"}, sheet.Repeat(f.Repeat),
		}})
	}
	wording.AddNotes(s, tally.Notes...)
	return s
}

func (s *Seed) addDifference(to *sheet.Sheet) {
	d := s.Difference
	if d == nil {
		return
	}
	to.Status, to.Reason = sheet.Failed, fmt.Sprintf("the runs of seed %d differ at step %d", s.Seed, d.Step)
	to.Findings = append(to.Findings, sheet.Finding{
		Text:  "This is a bug of Fauxkube. Please report it with the scenario and this output.",
		Facts: []sheet.Fact{{Text: d.ALine, Command: true}, {Text: d.BLine, Command: true}, sheet.Repeat(s.Repeat)}, // Whole lines can be compared.
	})
	to.Sections = append(to.Sections, sheet.Section{Title: "The steps before, in both processes", Code: strings.Join(d.Before, "\n")})
}
