package measures

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/catalogue"
)

// Metric is a row of the catalogue that scenarios can bound under measure. metric() can read it too if its Source is Series.
type Metric struct{ catalogue.Metric }

// FindMetric looks a metric up. The error says what was probably meant; nearest finds the nearest of several names.
func FindMetric(name string, labels []string, nearest func(string, []string) string) (Metric, error) {
	row, found := catalogue.Find(name)
	switch {
	case !found:
		var names []string
		for _, m := range catalogue.All() {
			if m.Source != catalogue.Comparison && m.Source != catalogue.Objective {
				names = append(names, m.Name)
			}
		}
		return Metric{}, fmt.Errorf("no metric is called %q%s; `fauxkube list metrics` lists them", name, meant(nearest(name, names)))
	case row.Source == catalogue.Comparison:
		return Metric{}, fmt.Errorf("only compare and tune measure %s", name)
	case row.Source == catalogue.Objective:
		return Metric{}, fmt.Errorf("%s is an objective: write {objective: %[1]s} under measure", name)
	}
	m := Metric{row}
	for _, label := range labels {
		if !slices.Contains(m.Labels, label) {
			return m, fmt.Errorf("%s has no label %q%s; it has: %s", name, label, meant(nearest(label, m.Labels)), orNone(m.Labels))
		}
	}
	return m, nil
}

func meant(name string) string {
	if name == "" {
		return ""
	}
	return "; did you mean " + name + "?"
}

func orNone(labels []string) string {
	if len(labels) == 0 {
		return "none"
	}
	return strings.Join(labels, ", ")
}
