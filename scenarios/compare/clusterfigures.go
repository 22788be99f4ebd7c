package compare

import (
	"cmp"
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/scenarios"
)

// chooseFigures lets the scenarios measure what the comparison needs besides the usual metrics.
func (s *Clusters) chooseFigures(usual []comparison.Metric) (err error) {
	asked := append([]string{s.options.Decides}, s.options.Further...)
	for _, scenario := range s.scenarios {
		asked = append(asked, scenario.Metadata.Annotations[DecidesAnnotation])
	}
	if s.figures, err = newFigures(s.scenarios, usual, asked); err != nil {
		return err
	}
	metrics := s.figures.addTo(usual)
	for i, scenario := range s.scenarios {
		if m := find(metrics, s.decides(scenario)); m == nil || m.Better == catalogue.Neither {
			return fmt.Errorf("scenario %s: %w", scenario.Metadata.Name, cannotDecide(s.decides(scenario), metrics, otherMetrics))
		}
		s.ownMetrics = append(s.ownMetrics, s.figures.ownMetrics(scenario))
		s.scenarios[i] = s.figures.measuredIn(scenario)
	}
	return nil
}

// decidingTime returns the time whose split explains the ranking in a scenario, if there is one and the result is to show it.
func (s *Clusters) decidingTime(scenario string) (catalogue.Figure, bool) {
	of, found := s.figures.timeOf(cmp.Or(s.options.Decides, s.decides(s.scenario(scenario))))
	return of, found && !s.options.WithoutSplits && !s.onHistories() // Splits would double the time of a long replay.
}

func (s *Clusters) runOptions(c Cell) scenarios.Options {
	_, splits := s.decidingTime(c.Scenario)
	return scenarios.Options{
		Seed: c.Seed, VaryJobs: true, SecondRun: c.Seed == s.options.Seeds[0], Splits: splits, Pods: s.options.KeepPods,
		AsRecorded: s.isUnchanged(c),
	}
}

// addFigures gives a run the values of the figures, and the split of the deciding time.
func (s *Clusters) addFigures(run *comparison.Run, r *reports.Report) {
	s.figures.read(run, r)
	noteLowerBounds(run)
	if of, found := s.decidingTime(run.Scenario); found {
		run.Split = splitOf(r, of)
	}
}
