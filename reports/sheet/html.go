package sheet

import (
	_ "embed"
	"html/template"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
)

// Page has sections by their place in a page. Each figure element in a page gets a button that saves it as SVG.
type Page struct {
	// Findings, if there are any, take the place of those of the sheet.
	Findings []Finding
	// Overview follows the findings and the warnings. Beside is next to all these, so that it is on the first screen.
	Overview, Beside []Section
	// Before and After surround the sections of the sheet.
	Before, After []Section
}

const (
	// openFindings is the number of findings that a page does not fold.
	openFindings = 5
	// longReason is the width, about two lines, above which the reason gets smaller letters.
	longReason = 130
)

var (
	//go:embed page.js
	pageScript template.JS
	//go:embed page.html
	pageText string
	//go:embed style.css
	baseStyle template.CSS // colours for light and dark screens and for paper, and the text
	//go:embed answer.css
	answerStyle template.CSS // the top of a page: the badge, the question, the answer and its cause
	//go:embed page.css
	pageStyle template.CSS
)

var page = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("page").Funcs(template.FuncMap{
		"style":    func() template.CSS { return baseStyle + answerStyle + pageStyle + chart.Style },
		"script":   func() template.JS { return pageScript },
		"open":     func(all []Finding) int { return min(len(all), openFindings) },
		"next":     func(n int) int { return n + 1 },
		"long":     func(reason string) bool { return layout.Width(reason) > longReason },
		"text":     layout.OneLine,
		"exact":    layout.Printable,
		"count":    units.Count,
		"headline": (*Sheet).headline,
		"reason":   (*Sheet).firstSentence,
		"also":     (*Sheet).otherSentences,
		"findings": (*Sheet).unrepeated,
		"body":     (*Sheet).body,
		"extent":   (*Sheet).extent,
		"defects":  (*Sheet).defects,
		"warnings": (*Sheet).warnings,
		"gaps":     (*Sheet).gaps,
		"gapTitle": (*Sheet).gapTitle,
		"details":  (*Sheet).details,
		"title":    (*Finding).title,
		"facts":    (*Finding).facts,
		"filled":   filled,
		"join":     strings.Join,
		"inPage":   isInPage,
		"folded":   isFolded,
		"classOf":  func(s Status) string { return classes[s] },
		"columns":  columnClasses,
	}).Parse(pageText))
})

func isInPage(s Section) bool {
	return s.Shown != AsText && (s.hasText() || len(s.Charts)+len(s.HTML) > 0)
}

func isFolded(s Section) bool { return s.Shown == Folded }

// body is what follows the first screen of a page.
type body struct {
	Sections []Section
	// Appendix is folded as a whole.
	Appendix []Section
}

// body gathers the folded sections in the appendix if there are more than a few.
func (s *Sheet) body() body {
	const few = 3
	all := slices.DeleteFunc(slices.Concat(s.Page.Before, s.Sections, s.Page.After), func(x Section) bool { return !isInPage(x) })
	var b body
	for _, section := range all {
		if isFolded(section) {
			section.Shown = InPage
			b.Appendix = append(b.Appendix, section)
		} else {
			b.Sections = append(b.Sections, section)
		}
	}
	if len(b.Appendix) <= few {
		return body{Sections: all}
	}
	return b
}

var classes = map[Status]string{Held: "held", Done: "held", Failed: "failed", Undecided: "undecided", Harmed: "harmed"}

// columnClasses marks the columns that have figures.
func columnClasses(table [][]Cell) map[int]string {
	all := map[int]string{}
	for i := range table[0] {
		if hasFigures(table, i) {
			all[i] = "n"
		}
	}
	return all
}

// WriteHTML writes the sheet as a page that loads nothing.
func (s *Sheet) WriteHTML(w io.Writer) error { return page().Execute(w, s) }
