package baseline

import (
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/figures"
)

// Metric is a number about a run: a reading of the table of figures, or a value of a stored comparison.
type Metric struct {
	figures.Reading
	// score is true for a metric of a comparison. It is no success rate, even if it lies between 0 and 1.
	score bool
	// exact is true if the seed does not change the value, so that one run is enough to judge it.
	exact bool
}

// metricsOf returns the figures of a run, with the titles of steps in place of their IDs.
func metricsOf(r *reports.Report, in figures.Commands) (all []Metric) {
	titles := titlesOf(r)
	for _, m := range figures.Read(r, in) {
		if m.NamedAfter != "" {
			m.Title = strings.TrimSuffix(m.ShownName(), m.NamedAfter) + titles.of(m.NamedAfter)
		}
		all = append(all, Metric{Reading: m})
	}
	return all
}
