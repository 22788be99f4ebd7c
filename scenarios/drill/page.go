package drill

import (
	_ "embed"
	"html/template"
	"io"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/sheet"
)

var (
	//go:embed drawings.html
	drawingsText string
	//go:embed page.css
	pageStyle template.CSS
	//go:embed page.js
	pageScript template.JS
)

// WriteHTML writes the result as one self-contained page.
func (r *Result) WriteHTML(w io.Writer) error {
	s, err := r.Page()
	if err != nil {
		return err
	}
	return s.WriteHTML(w)
}

// Page returns the sheet with its drawings: the harm by kind of trial and, for an imported cluster, a map of the nodes that shows each trial.
func (r *Result) Page() (*sheet.Sheet, error) {
	s := r.Sheet()
	if r.NotReady != nil || r.Trials == 0 {
		return s, nil
	}
	t, err := template.New("drill").Funcs(template.FuncMap{"harm": Harm.words}).Parse(drawingsText)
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
	var b strings.Builder
	err = t.Execute(&b, v)
	s.Style, s.Sections = pageStyle, slices.Insert(s.Sections, 0, sheet.Section{Shown: sheet.InPage, HTML: template.HTML(b.String())})
	return s, err
}
