package sweep

import (
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// limitFindings explains the limits. Jobs that do not finish have a finding of a check, a note or a curve instead.
func (d *Document) limitFindings(limits []*limit) (all []sheet.Finding) {
	for _, l := range limits {
		var f sheet.Finding
		var shown *reports.Report
		switch {
		case len(l.losing) > 0 && l.things == ofRequests:
			f.Text, shown = l.title+" loses requests "+d.where(l.losing), l.worstAt(l.worst).run
			f.Facts = append(d.saturationFacts(l), d.lossFacts(l)...)
		case l.plateau != nil:
			f.Text, shown = "the "+l.throughput.Title+" "+d.plateauText(l), l.readings[l.plateau.values[0]][0].run
			f.Facts = d.saturationFacts(l)
		default:
			continue
		}
		if l.saturated != nil {
			f.Facts = append(f.Facts, sheet.Fact{Label: sheet.NotTried, Text: l.saturated.shortages[0].advice})
			shown = l.saturated.run
		}
		f.Facts = append(f.Facts, sheet.Repeat(shown.Repeat))
		all = append(all, f)
	}
	return all
}

func (d *Document) saturationFacts(l *limit) []sheet.Fact {
	if l.saturated == nil {
		return nil
	}
	first := l.saturated.shortages[0]
	text := fmt.Sprintf("%s, at %s: %s", first.name, d.setting(l.saturatedAt), first.evidence)
	for _, s := range l.saturated.shortages[1:] {
		text += "; also " + s.name
	}
	return []sheet.Fact{{Label: "saturated", Text: text}}
}

func (d *Document) lossFacts(l *limit) (all []sheet.Fact) {
	if l.plateau != nil {
		all = append(all, sheet.Fact{Label: "throughput", Text: d.plateauText(l)})
	}
	r := l.worstAt(l.worst)
	text := fmt.Sprintf("%s with seed %d lost %s of %s requests%s",
		d.setting(l.worst), r.run.Seed, units.Grouped(r.lost), units.Grouped(r.all), r.mainLoss())
	return append(all, sheet.Fact{Label: "worst run", Text: text})
}

// mainLoss says how the largest group of lost requests was lost, if that is known.
func (r *reading) mainLoss() string {
	t := r.traffic
	if t == nil {
		return ""
	}
	count, how := t.Unsent, "because no client ran"
	if len(t.Losses) > 0 && t.Losses[0].Count > count {
		l := &t.Losses[0]
		count, how = l.Count, fmt.Sprintf("%s (%s)", l.When, l.Cause)
		if l.After != "" {
			how += ", after step " + l.After
		}
	}
	switch count {
	case 0:
		return ""
	case r.lost:
		return ", all " + how
	}
	return fmt.Sprintf(", %s of them %s", units.Grouped(count), how)
}
