package drill

import (
	_ "embed"
	"errors"
	"html/template"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

var (
	//go:embed drawings.html
	drawingsText string
	//go:embed page.css
	pageStyle template.CSS
	//go:embed page.js
	pageScript template.JS
)

// Page returns the sheet with its drawings: the harm by kind of trial, the worst trial of each finding over time and, for an imported
// cluster, a map of the nodes that shows each trial.
func (r *Result) Page() (*sheet.Sheet, error) {
	s := r.Sheet()
	if r.NotReady != nil || r.Trials == 0 {
		return s, nil
	}
	functions := template.FuncMap{"harm": Harm.words, "grouped": units.GroupedCount, "count": units.Count}
	t, err := template.New("drill").Funcs(functions).Parse(drawingsText)
	if err != nil {
		return nil, err
	}
	v := newOverview(r)
	if c := r.Cluster; c != nil {
		v.Map, s.Script = newClusterMap(c), pageScript
		if !c.Time.IsZero() {
			v.Taken = strings.TrimSpace(c.ServerVersion + " as of " + c.Time.UTC().Format("2006-01-02 15:04 MST"))
		}
	}
	var cards, nodes strings.Builder
	err = errors.Join(t.ExecuteTemplate(&cards, "cards", v), t.ExecuteTemplate(&nodes, "map", v))
	drawn := func(b *strings.Builder) []sheet.Section {
		return []sheet.Section{{Shown: sheet.InPage, HTML: template.HTML(b.String())}} //nolint:gosec // The template has escaped all text.
	}
	s.Style, s.Sections = pageStyle, slices.Concat(drawn(&cards), r.courseSections(), drawn(&nodes), s.Sections)
	return s, err
}
