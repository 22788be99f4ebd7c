package comparison

import (
	_ "embed"
	"html/template"
	"io"
	"slices"

	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/layout"
)

//go:embed page.html
var pageText string

var page = template.Must(template.New("page").Funcs(template.FuncMap{"style": func() template.CSS { return layout.Style + chart.Style }}).Parse(pageText))

// pageData is the data for the HTML template.
type pageData struct {
	Title, Heading, Partial string
	Scenarios               []scenarioData
	Notes                   []sectionData
}

type scenarioData struct {
	Name, Conclusion string
	// Failing means that the scheduler with the best median cannot win, or that none can.
	Failing   bool
	Standings []standing
	// Remarks stand before the charts, and Evidence after them.
	Remarks, Evidence []string
	Saturated         []string
	Charts, Overviews []template.HTML
	Tables            []sectionData
}

// sectionData is a section whose table cells are marked as text or numbers.
type sectionData struct {
	Title  string
	Lines  []string
	Header []cell
	Rows   [][]cell
}

type cell struct {
	Text string
	Word bool
}

// WriteHTML writes the comparison as a self-contained HTML page with verdicts, charts and tables.
func (d *Document) WriteHTML(w io.Writer) error {
	data := pageData{Heading: d.heading(), Partial: d.Partial, Title: d.Subject}
	for _, s := range d.Scenarios {
		data.Scenarios = append(data.Scenarios, scenarioData{
			Name: s.Name, Conclusion: d.furtherConclusion(s.Name), Failing: d.exclusionsDecide(s.Name), Standings: d.standings(s.Name),
			Remarks: d.remarks(s.Name), Evidence: d.evidence(s.Name), Charts: d.charts(s.Name), Overviews: d.overviews(s.Name),
			Saturated: d.saturationSection(s.Name, "").lines,
			Tables:    tables(d.failureSection(s.Name, ""), d.noteSection(s.Name, ""), d.curves(s.Name, ""), d.medians(s.Name, ""), d.differences(s.Name, "")),
		})
	}
	if len(d.Scenarios) == 1 {
		data.Title = d.answer(d.Scenarios[0].Name)[0]
	}
	data.Notes = tables(d.method(), d.host())
	return page.Execute(w, data)
}

func tables(sections ...section) []sectionData {
	var all []sectionData
	for _, s := range sections {
		if len(s.rows) == 0 && len(s.lines) == 0 {
			continue
		}
		words := nameColumns(s.header)
		cells := func(texts []string) (row []cell) {
			for i, text := range texts {
				row = append(row, cell{text, words[i]})
			}
			return row
		}
		t := sectionData{Title: s.title, Lines: s.lines, Header: cells(s.header)}
		for _, row := range s.rows {
			t.Rows = append(t.Rows, cells(row))
		}
		all = append(all, t)
	}
	return all
}

// charts returns the charts for a scenario: the ranking, the differences, and the curves.
func (d *Document) charts(scenario string) []template.HTML {
	order := d.Ranked(scenario)
	if len(order) == 0 {
		return nil
	}
	charts := []template.HTML{d.intervalChart(scenario, d.listed(scenario))}
	if len(order) > 1 {
		charts = append(charts, d.differenceChart(scenario))
	}
	for i := range d.Metrics {
		if m := &d.Metrics[i]; m.Chart {
			charts = append(charts, d.curveChart(scenario, order, m))
		}
	}
	return charts
}

// overviews returns a chart of all metrics for each candidate, if there are many metrics.
func (d *Document) overviews(scenario string) (charts []template.HTML) {
	if len(d.judged()) <= glanceFrom {
		return nil
	}
	for _, s := range d.challengers(scenario) {
		charts = append(charts, d.glanceChart(scenario, s, d.baseline(scenario)))
	}
	return charts
}

func (d *Document) color(scheduler string) chart.Color {
	return chart.Nth(slices.Index(d.Schedulers, scheduler))
}
