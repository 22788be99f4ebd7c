package comparison

import (
	"encoding/csv"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// Setting is the value that a varied setting has in a scenario. Both parts are as the user wrote them.
type Setting struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// RunTable contains runs with the descriptions of their scenarios and metrics.
type RunTable struct {
	Scenarios []Scenario
	Metrics   []Metric
	Runs      []Run
	// WhyExcluded returns the reason why a run cannot contribute to a win, or "".
	WhyExcluded func(*Run) string
}

// WriteCSV writes a row for each value of each run. A run that has measured nothing gets one row without a metric.
// The columns of varied settings come last, so that the others always have the same place.
func (t *RunTable) WriteCSV(w io.Writer) error {
	out := csv.NewWriter(w)
	write := func(parts ...[]string) { _ = out.Write(slices.Concat(parts...)) } // Error returns it at the end.
	header, varied := t.variedColumns()
	write([]string{"scenario", "candidate", "seed"}, []string{"metric", "at", "value", "unit", "axis", "at_least"},
		[]string{"failed", "excluded", "reason"}, header)
	metrics := map[string]Metric{}
	for _, m := range t.Metrics {
		metrics[m.Name] = m
	}
	for i := range t.Runs {
		r := &t.Runs[i]
		run := []string{layout.TextCell(r.Scenario), layout.TextCell(r.Scheduler), strconv.FormatUint(r.Seed, 10)}
		why, settings := t.WhyExcluded(r), make([]string, len(header))
		copy(settings, varied[r.Scenario])
		result := []string{strconv.FormatBool(len(r.Failures()) > 0), strconv.FormatBool(why != ""), why}
		for _, m := range r.Measures {
			write(run, valueCells(m, metrics[m.Metric]), result, settings)
		}
		if len(r.Measures) == 0 {
			write(run, []string{"", "", "", "", "", ""}, result, settings)
		}
	}
	out.Flush()
	return out.Error()
}

// valueCells returns the columns metric, at, value, unit, axis and at_least.
func valueCells(m catalogue.Measure, of Metric) []string {
	at, axis := "", ""
	if m.At != nil {
		at, axis = strconv.FormatFloat(*m.At, 'f', -1, 64), strings.TrimPrefix(of.Axis, percentileAxis)
	}
	value := strconv.FormatFloat(m.Value, 'f', -1, 64)
	return []string{layout.TextCell(m.Metric), at, value, layout.TextCell(of.Unit), layout.TextCell(axis), strconv.FormatBool(m.AtLeast)}
}

// variedColumns returns a header for each varied setting, and the cells of each scenario. The prefix keeps a setting from taking the name
// of another column.
func (t *RunTable) variedColumns() (header []string, cells map[string][]string) {
	cells = map[string][]string{}
	for i := range t.Scenarios {
		x := &t.Scenarios[i]
		row := make([]string, len(header))
		for _, s := range x.settings() {
			name := layout.TextCell("vary_" + s.Name)
			if !slices.Contains(header, name) {
				header, row = append(header, name), append(row, "")
			}
			row[slices.Index(header, name)] = layout.TextCell(s.Value)
		}
		cells[x.Name] = row
	}
	return header, cells
}

// settings returns Vary. Older documents only have the point on their axis.
func (s *Scenario) settings() []Setting {
	switch {
	case s.Vary != nil || s.Varied == "":
		return s.Vary
	case s.Label != "":
		return []Setting{{s.Varied, s.Label}}
	}
	return []Setting{{s.Varied, chart.Number(s.Value)}}
}

// WriteCSV writes the rows of the JSON as a RunTable.
func (d *Document) WriteCSV(w io.Writer) error {
	t := RunTable{Scenarios: d.Scenarios, Metrics: d.Metrics, Runs: d.runs, WhyExcluded: d.whyRunExcluded}
	return t.WriteCSV(w)
}

// whyRunExcluded returns the code of the Exclusion of a run's candidate, or another reason why the run has no part in the ranking.
func (d *Document) whyRunExcluded(r *Run) string {
	switch code := d.exclusion(r.Scenario, r.Scheduler, d.Deciding(r.Scenario)).Code; {
	case code != "":
		return string(code)
	case !slices.Contains(d.candidates(), r.Scheduler):
		return "no-candidate"
	case !slices.Contains(d.complete(r.Scenario), r.Seed):
		return "seed-incomplete"
	case d.unfit(r.Scenario) > 0:
		return "jobs-never-fit"
	}
	return ""
}
