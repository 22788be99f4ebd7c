package format

import (
	"maps"

	"github.com/fauxkube/fauxkube/reports"
)

// AddPlaces adds those entries of a table to Places whose objects have no place yet.
func (s *Scenario) AddPlaces(others reports.Places) {
	all := make(reports.Places, len(s.Places)+len(others)) // Copies of a scenario share its table.
	maps.Copy(all, others)
	maps.Copy(all, s.Places)
	s.Places = all
}
