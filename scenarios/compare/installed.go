package compare

import (
	"fmt"
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// AddInstalled adds a candidate that is installed from manifests, and gets the jobs of tables. All candidates then run on whole clusters.
func (o *Options) AddInstalled(name string, s *compose.InstalledScheduler) error {
	if name == AsImported || slices.Contains(SchedulerNames(), name) {
		return fmt.Errorf("another scheduler is called %s: give this one a label", name)
	}
	defined := map[string]Scheduler{}
	maps.Copy(defined, o.Defined)
	defined[name] = Scheduler{
		About: "a built scheduler, installed from its manifests", installed: s,
		Configuration: configuration + "# " + inputsHash([]byte(s.Source()), nil) + "\n", // The comment is a part of the candidate's hash.
	}
	o.Defined, o.Schedulers, o.WholeCluster, o.hasInstalled = defined, append(slices.Clip(o.Schedulers), name), true, true
	return nil
}

// scenarioFor returns a scenario as a candidate runs it.
func (o *Options) scenarioFor(candidate *resolved, s *scenarios.Scenario) (*scenarios.Scenario, error) {
	if !o.hasInstalled {
		return s, nil
	}
	return compose.WithScheduler(s, candidate.source.installed)
}
