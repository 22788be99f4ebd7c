package cli

import (
	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/listing"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// loadAll is load for many arguments, which may also be folders. It reports everything that is wrong, not only the first.
// The notes name what the folders contain and is not used.
func (a *app) loadAll(arguments []string, l changes) ([]source, []reports.Note, error) {
	if len(arguments) == 0 && l.cluster != "" {
		sources, err := a.load("", l)
		return sources, nil, err
	}
	var found listing.Files
	var problems []error
	for _, argument := range arguments {
		problems = append(problems, found.Add(argument))
	}
	var sources []source
	for _, file := range found.Scenarios {
		some, err := a.load(file, l)
		sources, problems = append(sources, some...), append(problems, err)
	}
	if err := format.JoinDistinct(problems...); err != nil {
		return sources, nil, err
	}
	var loaded []*scenarios.Scenario
	for _, s := range sources {
		loaded = append(loaded, s.scenario)
	}
	return sources, found.Notes(loaded, filesOf), nil
}
