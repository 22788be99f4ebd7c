package baseline

import (
	"errors"
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/figures"
)

// Parse reads a report or a list of reports, and refuses those that nothing can be compared with: they would be equal to anything.
func Parse(data []byte) ([]*reports.Report, error) {
	all, err := reports.ParseAll(data)
	if err != nil {
		return nil, err
	}
	for i, r := range all {
		if err := complete(r); err != nil {
			return nil, fmt.Errorf("report %d of %d: %w", i+1, len(all), err)
		}
	}
	return all, nil
}

// complete returns an error if a report lacks what every run has. A run that ended early says why instead.
func complete(r *reports.Report) error {
	switch {
	case r.Partial != "":
		return nil
	case r.Scenario.Name == "":
		return errors.New("it does not name its scenario, so it is not the report of a run")
	case len(figures.Read(r, figures.Baselines)) <= len(figures.Read(&reports.Report{}, figures.Baselines)):
		// An empty report may have figures too, such as a count of 0.
		return errors.New("it has no metrics, so it is not the report of a run")
	}
	return nil
}
