package sweep

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// harms returns the losses, the plateaus, the longest outage, and what the control plane has run out of.
func (d *Document) harms(limits []*limit) (all []sheet.Harm) {
	for _, l := range limits {
		if len(l.losing) > 0 {
			all = append(all, sheet.Harm{Severity: sheet.Loss, Size: l.worstShare(), Text: d.lossHarm(l)})
		} else {
			text := "the " + l.throughput.Title + " " + d.plateauText(l)
			all = append(all, sheet.Harm{Severity: sheet.Degradation, Size: 1, Text: text})
		}
	}
	return slices.Concat(all, d.outageHarm(), d.harmsOfRuns(), d.slowValues(), d.controlPlaneHarms())
}

// harmsOfRuns returns the harms of single runs that no other function here sums up over the values.
func (d *Document) harmsOfRuns() (all []sheet.Harm) {
	for i, ofValue := range d.runs {
		for _, r := range ofValue {
			for _, h := range wording.Harms(r) {
				if h.Severity == sheet.ControlPlaneOutage || h.Severity == sheet.Degradation && !h.InReason {
					h.Text += " at " + d.setting(i)
					all = append(all, h)
				}
			}
		}
	}
	return sheet.WorstOfEach(all)
}

// slowValues returns a harm for each step whose requests take much longer at one value than at another.
func (d *Document) slowValues() (all []sheet.Harm) {
	for _, f := range d.flows {
		best, worst, at := math.Inf(1), 0.0, 0
		for i, ofValue := range f.readings {
			for _, r := range ofValue {
				if r.traffic != nil && r.delay > worst {
					worst, at = r.delay, i
				}
				best = min(best, cmp.Or(r.delay, best))
			}
		}
		if worst >= wording.SlowSeconds && worst >= wording.MuchSlower*best {
			const format = "the mean latency of %s grows from %s to %s at %s"
			text := fmt.Sprintf(format, f.title, units.Seconds(best), units.Seconds(worst), d.setting(at))
			all = append(all, sheet.Harm{Severity: sheet.Degradation, Size: worst, Text: text})
		}
	}
	return all
}

// outageHarm names the longest outage of a workload, if there is one, and the values that have outages.
func (d *Document) outageHarm() []sheet.Harm {
	var longest reports.Outage
	var values []int
	at := 0
	for i, ofValue := range d.runs {
		for _, r := range ofValue {
			for _, o := range r.Outages {
				if values == nil || o.Seconds > longest.Seconds {
					longest, at = o, i
				}
				values = append(values, i)
			}
		}
	}
	if values == nil {
		return nil
	}
	text := longest.String() + " at " + d.setting(at)
	if values = slices.Compact(values); len(values) > 1 {
		text += " (outages occur " + d.where(values) + ")"
	}
	return []sheet.Harm{{Severity: sheet.Outage, Size: longest.Seconds, Text: text}}
}

// fewLosses is the share of losses below which the limit of a throughput may matter more than they do.
const fewLosses = .05

func (d *Document) lossHarm(l *limit) string {
	things, verb := string(l.things), "are lost"
	if l.things == ofJobs {
		verb = "do not finish"
	}
	if slices.ContainsFunc(d.flows, func(f *flow) bool { return f != l.flow && f.things == l.things }) {
		things += " of " + l.title
	}
	share := units.Percent(l.worstShare())
	text := fmt.Sprintf("%s %s %s: %s in the worst run, at %s", things, verb, d.where(l.losing), share, d.Values[l.worst])
	if len(l.losing) == 1 {
		text = fmt.Sprintf("%s of the %s %s %s", share, things, verb, d.where(l.losing))
		if len(d.Seeds) > 1 {
			text = "up to " + text
		}
	}
	return text
}

// aboutLimit returns the sentences that explain the worst of some limits: what is saturated, and a plateau beside few losses.
func (d *Document) aboutLimit(limits []*limit) (all []string) {
	if len(limits) == 0 {
		return nil
	}
	l := limits[0]
	for _, other := range limits {
		if len(other.losing) > 0 && (len(l.losing) == 0 || other.worstShare() > l.worstShare()) {
			l = other
		}
	}
	switch {
	case len(l.losing) == 0:
	case l.plateau != nil && l.worstShare() < fewLosses:
		all = append(all, "the "+l.throughput.Title+" "+d.plateauText(l))
	case l.worstAt(l.worst).traffic != nil && l.worstAt(l.worst).overloadShare() < .5: // What is saturated is not the main cause.
		return nil
	}
	if l.saturated != nil {
		all = append(all, "at "+d.setting(l.saturatedAt)+", the bottleneck is "+l.saturated.shortages[0].name)
	}
	return all
}

// controlPlaneShortages returns what the control plane has run out of in any run with a value, causes first.
func (d *Document) controlPlaneShortages(value int) (names []string) {
	for _, r := range d.runsAt(value) {
		for _, s := range controlPlaneShortages(r) {
			if !slices.Contains(names, s.name) {
				names = append(names, s.name)
			}
		}
	}
	return names
}

func (d *Document) controlPlaneHarms() (all []sheet.Harm) {
	var names []string
	values := map[string][]int{}
	for i := range d.Values {
		for _, name := range d.controlPlaneShortages(i) {
			if values[name] == nil {
				names = append(names, name)
			}
			values[name] = append(values[name], i)
		}
	}
	for _, name := range names {
		all = append(all, sheet.Harm{Severity: sheet.Degradation, Text: name + " is saturated " + d.where(values[name])})
	}
	return all
}

// mostListed is the number of values that a sentence lists.
const mostListed = 3

// where names some values, which are in ascending order, such as "from rate=600 on".
func (d *Document) where(values []int) string {
	first, last := values[0], values[len(values)-1]
	isRange := d.Numbers != nil && len(values) > 1 && last-first == len(values)-1
	switch {
	case d.isGrid():
		return d.whereInGrid(values)
	case len(values) == len(d.Values):
		return "at every value"
	case isRange && last == len(d.Values)-1:
		return "from " + d.setting(first) + " on"
	case isRange && first == 0:
		return "at " + d.setting(last) + " and below"
	case isRange:
		return "from " + d.setting(first) + " to " + d.Values[last]
	case len(values) > mostListed:
		return fmt.Sprintf("at %d of the %d values of %s", len(values), len(d.Values), d.Name)
	}
	var texts []string
	for _, i := range values {
		texts = append(texts, d.Values[i])
	}
	return "at " + d.Name + "=" + strings.Join(texts, " and ")
}

func (d *Document) setting(value int) string { return d.prefix() + d.Values[value] }

// prefix makes a setting of a value. The cells of a grid need none.
func (d *Document) prefix() string {
	if d.isGrid() {
		return ""
	}
	return d.Name + "="
}

// plateauText continues a sentence about a throughput.
func (d *Document) plateauText(l *limit) string {
	c, values := l.throughput, l.plateau.values
	knee, last := c.Points[values[0]], c.Points[values[len(values)-1]]
	text := fmt.Sprintf("stops growing at %s, with %s", d.setting(values[0]), c.Median(knee))
	if !l.plateau.grew {
		text = fmt.Sprintf("does not grow beyond %s, which it has at %s", c.Median(knee), d.setting(values[0]))
	}
	if clearlyMore*last.Median < knee.Median {
		text += fmt.Sprintf(", and falls to %s at %s", c.Median(last), d.Values[values[len(values)-1]])
	}
	return text
}
