package page

import (
	"html/template"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/internal/chart"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

const (
	// shownSplits are open in a page, and the others folded.
	shownSplits = 6
	// shownParts is the number of bars of a split, beside one for the rest.
	shownParts = 5
)

var basisColors = map[reports.Basis]chart.Color{
	reports.BasisTimer: chart.Nth(0), reports.BasisMeasured: chart.Nth(2), reports.BasisAssumed: chart.Mild,
	reports.BasisScenario: chart.Nth(3), reports.BasisMetered: chart.Nth(4), reports.BasisUnnamed: chart.Faint,
}

const aboutBases = "Timers and limits are those of Kubernetes. Measured costs come from one machine, so yours will differ. " +
	"Assumed costs are rough estimates. fauxkube help accuracy gives the known errors."

// splitCharts says where the time of a run went. Reports of older versions have only the stages of a pod's start.
func splitCharts(r *reports.Report) (open, folded sheet.Section) {
	var charts []template.HTML
	for _, s := range wording.MainSplits(r) {
		charts = append(charts, splitChart(s))
	}
	if len(charts) == 0 {
		return starts(r.Starts), sheet.Section{}
	}
	n := min(len(charts), shownSplits)
	return sheet.Section{Title: "Where the time went", Lines: sheet.Lines(aboutBases), Charts: charts[:n]},
		sheet.Section{Title: "Where the time of other figures went", Shown: sheet.Folded, Charts: charts[n:]}
}

func splitChart(s wording.TitledSplit) template.HTML {
	c := chart.Bars{Caption: s.Title + ": " + strings.ReplaceAll(units.Seconds(s.Seconds), " ", "\u00a0"), Whole: s.Seconds}
	rest := 0.0
	for i := range s.Parts {
		p := &s.Parts[i]
		if len(c.Bars) == shownParts || p.Name == reports.OtherWaits {
			rest += p.Seconds
			continue
		}
		key := chart.Key{Name: wording.BasisTitle(p.Basis), Color: basisColors[p.Basis]}
		c.Bars = append(c.Bars, chart.Bar{Name: p.Title(), Note: units.Seconds(p.Seconds), Value: p.Seconds, Key: key})
	}
	if rest > 0 {
		key := chart.Key{Name: reports.OtherWaits, Color: chart.Faint}
		c.Bars = append(c.Bars, chart.Bar{Name: reports.OtherWaits, Note: units.Seconds(rest), Value: rest, Key: key})
	}
	if c.Remark = "Basis: " + wording.Bases(s.Split) + "."; s.InQueue() != "" {
		c.Remark = "Of this time, " + s.InQueue() + ". " + c.Remark
	}
	return c.HTML()
}
