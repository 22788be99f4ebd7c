package baseline

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
)

// OldVersion is a baseline that the command runs itself, as with test --from.
type OldVersion struct {
	// Name is the revision or the folder.
	Name string
	// Runs returns a run of the old version for each later run whose scenario it has. The error says why it has stopped early.
	Runs func(later []*reports.Report) ([]*reports.Report, error)
	// Deleted names the scenarios that only the old version has.
	Deleted []string
	// Unreadable are the files of the old version that cannot be loaded.
	Unreadable []Unreadable
}

// Unreadable is a file with its first mistake.
type Unreadable struct{ File, Why string }

// Confirm is like the function of that name, but both versions run the extra seeds.
//
// It is no failure if nothing can be compared: the change may add the first scenario, or repair the only one.
func (v *OldVersion) Confirm(after []*reports.Report, threshold float64, run Runner) (*Result, []*reports.Report) {
	var stopped error
	before := func(later []*reports.Report) (earlier []*reports.Report) {
		earlier, stopped = v.Runs(later)
		return earlier
	}
	r, all := confirmWith(before, after, threshold, run)
	r.from, r.Problems = v.Name, nil
	if stopped != nil {
		r.Problems = []string{"not all runs of " + v.Name + " were made: " + stopped.Error()}
	}
	for _, s := range r.Scenarios {
		s.dropAdviceAboutFiles()
		if s.later == nil && len(s.Problems) == 0 {
			if s.Notes, s.notes = nil, nil; stopped == nil {
				s.note(reports.Skipped, codeScenarioNotCompared, "not compared, because it is new, or cannot be read in "+v.Name)
			}
		}
	}
	for _, name := range v.Deleted {
		r.addUncompared(name, "not run, because only "+v.Name+" has it")
	}
	for _, u := range v.Unreadable {
		r.addUncompared(u.File, "cannot be read in "+v.Name+": "+u.Why)
	}
	return r, all
}

func (r *Result) addUncompared(name, why string) {
	s := &Scenario{Name: name}
	s.note(reports.Skipped, codeScenarioNotCompared, why)
	r.Scenarios = append(r.Scenarios, s)
}

// dropAdviceAboutFiles rewords the problem that asks for a new file with a baseline.
func (s *Scenario) dropAdviceAboutFiles() {
	if i := slices.IndexFunc(s.findings, func(f *reports.Tallied) bool { return f.Code == codeOutdated }); i >= 0 {
		s.Problems[i] = "no longer has what the old version measured: " + strings.Join(s.removed, ", ")
		s.findings[i].Finding = finding(codeMetricGone, s.Name, s.Name+" "+s.Problems[i])
	}
}
