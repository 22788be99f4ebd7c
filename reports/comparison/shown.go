package comparison

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// onRequest are the metrics that rest on an assumed model of power. Every run measures them, and JSON and CSV have them.
var onRequest = []string{"power_kilowatts", "energy_kilowatt_hours"}

// Hides reports whether results for people leave out a metric in a scenario, because nobody has asked for it.
func (d *Document) Hides(scenario, metric string) bool {
	isNamed := func(m *Metric) bool { return m.Name == metric }
	if !slices.Contains(onRequest, metric) || isNamed(d.Deciding(scenario)) || slices.ContainsFunc(d.own(scenario), isNamed) {
		return false
	}
	return !slices.ContainsFunc(d.Metrics, func(m Metric) bool { return m.Asked && isNamed(&m) })
}

// own returns the metrics of a scenario's own measures, in the scenario's order.
func (d *Document) own(scenario string) (all []*Metric) {
	i := slices.IndexFunc(d.Scenarios, func(x Scenario) bool { return x.Name == scenario })
	if i < 0 {
		return nil
	}
	for _, name := range d.Scenarios[i].Measures {
		if j := slices.IndexFunc(d.Metrics, func(m Metric) bool { return m.Name == name }); j >= 0 {
			all = append(all, &d.Metrics[j])
		}
	}
	return all
}

// Shown returns the metrics that results for people have for a scenario. Its own measures come first.
func (d *Document) Shown(scenario string) []*Metric {
	all := d.own(scenario)
	for i := range d.Metrics {
		if m := &d.Metrics[i]; !slices.Contains(all, m) && !d.Hides(scenario, m.Name) {
			all = append(all, m)
		}
	}
	return all
}

// judged returns those of the Shown metrics for which there are verdicts.
func (d *Document) judged(scenario string) []*Metric {
	return slices.DeleteFunc(d.Shown(scenario), func(m *Metric) bool { return m.Better == catalogue.Neither })
}

// otherOwn returns the scenario's own measures without the one that decides, which has a table of its own.
func (d *Document) otherOwn(scenario string) []*Metric {
	return slices.DeleteFunc(d.own(scenario), func(m *Metric) bool { return m == d.Deciding(scenario) })
}

// ownDecides reports whether one of the scenario's own measures ranks the candidates.
func (d *Document) ownDecides(scenario string) bool {
	return slices.Contains(d.own(scenario), d.Deciding(scenario))
}

const ownTitle = "Medians of the scenario's measures"

// ownMedians has a row for each of otherOwn.
func (d view) ownMedians(scenario, suffix string) sheet.Section {
	listed := d.listed(scenario)
	s := section{title: ownTitle + suffix, header: append([]string{"measure"}, d.labels(scenario, listed)...)}
	for _, m := range d.otherOwn(scenario) {
		s.rows = append(s.rows, d.MedianRow(scenario, m, listed))
	}
	if len(listed) == 0 || len(s.rows) == 0 {
		return sheet.Section{}
	}
	own := s.shown(sheet.Everywhere)
	own.LeastRows = mostColumns + 1
	return own
}

// ownMediansAlong has a row for each of otherOwn and each point of a curve at which all jobs fit.
func (v pointsView) ownMediansAlong(curve []point) sheet.Section {
	s := section{title: ownTitle + withCurve(curve), header: append([]string{"measure"}, v.candidates()...)}
	for _, m := range v.otherOwn(curve[0].Name) {
		for _, p := range curve {
			if p.unfit == 0 {
				row := v.MedianRow(p.Name, m, v.candidates())
				row[0] = p.Varied + "=" + p.label() + ": " + row[0]
				s.rows = append(s.rows, row)
			}
		}
	}
	switch {
	case len(s.rows) == 0:
		return sheet.Section{}
	case v.Partial != "" || len(v.candidates()) > mostColumns:
		return s.shown(sheet.Verbose)
	}
	return s.shown(sheet.Requested)
}

// ownFirst orders the table of a scenario's own measures and the sections about its deciding metric.
func (d *Document) ownFirst(scenario string, own sheet.Section, deciding ...sheet.Section) []sheet.Section {
	if d.ownDecides(scenario) {
		return append(deciding, own)
	}
	return append([]sheet.Section{own}, deciding...)
}
