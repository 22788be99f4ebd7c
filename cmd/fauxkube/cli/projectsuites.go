package cli

import (
	"fmt"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/listing"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/drill/project"
)

// projectSuites returns the arguments for test without any, and the levels of their findings and notes.
func projectSuites(a *app) (paths []string, levels project.Levels, err error) {
	if a.loadedAll != nil {
		return nil, nil, fmt.Errorf("--on requires a PATH: its pods do not have %s", project.FileName)
	}
	p, err := readProject(a, project.NewBoundary(a.folders...), "a PATH, e.g. scenarios/...")
	if err != nil {
		return nil, nil, err
	}
	if len(p.Suites) == 0 {
		return nil, nil, fmt.Errorf("%s has no suites; `fauxkube drill` tries its targets", p.File)
	}
	if folder := p.Path("."); folder != "." { // Scenarios may read the same files as when the command runs there.
		a.folders = append(a.folders, folder)
	}
	for _, path := range p.Paths(p.Suites) {
		paths = append(paths, listing.Explicit(path))
	}
	return paths, p.Levels, nil
}

// leveled applies the project's levels to the runs of a suite, and to its notes. The first run gets the findings that these become.
func (s *suite) leveled(runs []*reports.Report) []*reports.Report {
	if len(s.levels) == 0 || len(runs) == 0 {
		return runs
	}
	for i, r := range runs {
		runs[i] = s.leveling.Report(s.levels, r)
	}
	kept, raised := s.leveling.Notes(s.levels, project.FileName, s.notes)
	for _, f := range raised {
		runs[0].Add(f)
	}
	s.notes = append(kept, s.leveling.Lowered()...)
	return runs
}
