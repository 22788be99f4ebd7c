package trend

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/internal/curves"
	"github.com/fauxkube/fauxkube/reports/internal/harms"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// shiftIn is a shift with its scenario.
type shiftIn struct {
	Shift
	scenario *Scenario
}

// worst returns the worst of some shifts of all scenarios, if one of them is for the worse.
func (d *Document) worst(some func(*Scenario) []Shift) (worst shiftIn, found bool) {
	for _, s := range d.Scenarios {
		for _, shift := range some(s) {
			if shift.Direction == Worse && (!found || worstFirst(shift, worst.Shift) < 0) {
				worst, found = shiftIn{shift, s}, true
			}
		}
	}
	return worst, found
}

func (s *Scenario) lastShifts() []Shift { return s.last().Shifts }

func (s *Scenario) oldShifts() []Shift { return s.SinceFirst }

// brief describes a shift for the heading. It adds the other percentiles of the latency that are among some shifts.
func (s shiftIn) brief(among []Shift) string {
	text := s.change()
	for _, other := range among {
		if other.Direction == Worse && other.curve != s.curve && other.curve.Main && other.curve.Family == s.curve.Family {
			text += ", and " + other.change()
		}
	}
	return text
}

func (s *Shift) change() string {
	verb := "rose"
	if s.After < s.Before {
		verb = "fell"
	}
	return fmt.Sprintf("%s %s from %s to %s", s.curve.Title, verb, s.curve.Format(s.Before), s.curve.Format(s.After))
}

// addHarms adds the harms of each scenario's last report, and the worst figure that is worse than before or than at first.
func (d *Document) addHarms(to *sheet.Sheet) {
	var all []sheet.Harm
	for _, s := range d.Scenarios {
		all = append(all, harms.In(d.place(s), s.last().harms)...)
	}
	if len(all) > 1 { // The heading names only the worst of each severity.
		to.Sections = slices.Insert(to.Sections, 0, harms.Section("Harms, whether or not earlier reports had them", all))
	}
	var named []sheet.Harm // These come last, so that they hide no other harm.
	if worst, found := d.worst((*Scenario).lastShifts); found {
		text := worst.brief(worst.scenario.lastShifts())
		if len(d.Scenarios) > 1 {
			text = "for " + worst.scenario.Name + ", " + text
		}
		to.Also = append(to.Also, text)
		named = []sheet.Harm{{Severity: worst.curve.Severity(), Text: text, InReason: true}}
	}
	if worst, found := d.worst((*Scenario).oldShifts); found {
		text := worst.brief(worst.scenario.oldShifts())
		isReason := d.Verdict == reports.Held || d.Verdict == reports.NotSeen && worst.FewSeeds
		h := sheet.Harm{Severity: worst.curve.Severity(), Text: "since the first report, " + text, InReason: isReason}
		h.InReason = h.InReason && len(named) == 0 // Otherwise the reason is about the last report.
		if h.InReason {
			to.Also = append(to.Also, text)
		}
		isNew := func(s Shift) bool { return s.curve == worst.curve && s.Direction == Worse }
		if !slices.ContainsFunc(worst.scenario.lastShifts(), isNew) { // Otherwise the reason is about this figure, or about a worse one.
			all = append(all, h)
		}
	}
	to.Harms = append(all, named...)
}

// place names the last report of a scenario.
func (d *Document) place(s *Scenario) string {
	if len(d.Scenarios) == 1 {
		return "the last report"
	}
	return "the last report of " + s.Name
}

// status is Failed if a figure has just become worse. It is Harmed if that may be chance, if it is worse than at first, or counts losses.
func (s *Scenario) status(c *baseline.Curve) sheet.Status {
	isWorse := func(shift Shift) bool { return shift.curve == c && shift.Direction == Worse }
	fails := func(shift Shift) bool { return isWorse(shift) && !shift.FewSeeds }
	switch last := c.Points[len(c.Points)-1]; {
	case slices.ContainsFunc(s.lastShifts(), fails):
		return sheet.Failed
	case slices.ContainsFunc(slices.Concat(s.lastShifts(), s.SinceFirst), isWorse),
		last != nil && last.Median > 0 && c.Severity() == sheet.Loss:
		return sheet.Harmed
	}
	return ""
}

// harmOf is greatest for a family that shows losses, then for one that has just become worse, then for one that is worse than at first.
func (s *Scenario) harmOf(family curves.Family) (harm int) {
	order := []sheet.Status{"", sheet.Harmed, sheet.Failed}
	for _, c := range family {
		if status := s.status(c); status != "" {
			harm = max(harm, len(order)*int(c.Severity())+slices.Index(order, status))
		}
	}
	return harm
}

// worstScenarioFirst puts scenarios with failed runs first, and orders the others by their worst shift.
func worstScenarioFirst(a, b *Scenario) int {
	x, y := slices.Concat(a.lastShifts(), a.oldShifts()), slices.Concat(b.lastShifts(), b.oldShifts())
	order := cmp.Or(min(len(b.last().Failed), 1)-min(len(a.last().Failed), 1), min(len(y), 1)-min(len(x), 1))
	if order != 0 || len(x) == 0 {
		return order
	}
	return worstFirst(slices.MinFunc(x, worstFirst), slices.MinFunc(y, worstFirst))
}
