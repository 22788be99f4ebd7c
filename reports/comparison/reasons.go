package comparison

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
)

// reasons says why the leader is ahead in a time: which parts of it are longer with the other candidate, and which settings differ.
func (d prose) reasons(scenario string) (lines []string) {
	order, m := d.Ranked(scenario), d.Deciding(scenario)
	if _, isTime := inSeconds(0, m.Unit); !isTime || len(order) < 2 {
		return nil
	}
	leader, other := order[0], d.opponent(scenario, order)
	v := d.pair(scenario, m.Name, leader, other)
	if v.word() != "better" {
		return nil
	}
	if parts := d.longerParts(scenario, leader, other); parts != "" {
		lines = append(lines, fmt.Sprintf("Why %s takes %s longer: %s.", other, m.withUnit(math.Abs(v.Difference), m.Difference), parts))
	}
	return append(lines, d.settingLines(scenario, other, leader, mostSettings)...)
}

// One sentence has room for so many parts and settings. leastPart is the share of the growth below which a part is left out.
const (
	mostParts, mostSettings = 3, 4
	leastPart               = .1
)

// longerParts names the parts of the deciding time that are longer with the slower of two candidates. It returns "" if the runs have no
// splits, or if these are of samples that have not grown.
func (d prose) longerParts(scenario, faster, slower string) string {
	splits := d.splits(scenario, slower)
	changes, growth := reports.ChangedParts(d.splits(scenario, faster), splits), 0.0
	for _, c := range changes {
		growth += c.After - c.Before
	}
	var parts []string
	named := 0.0
	for _, c := range changes[:min(len(changes), mostParts)] {
		if more := c.After - c.Before; growth > 0 && more >= leastPart*growth {
			parts = append(parts, units.Seconds(more)+" more in "+c.String())
			named += more
		}
	}
	if len(parts) == 0 {
		return ""
	}
	if less := named - growth; less >= leastPart*growth {
		parts = append(parts, units.Seconds(less)+" less in "+reports.OtherWaits)
	}
	text := strings.Join(parts, ", ")
	if q, found := reports.ChangedQueue(d.splits(scenario, faster), splits); found && q.After-q.Before >= growth/2 {
		longer := units.Seconds(q.After - q.Before)
		text = fmt.Sprintf("it waits %s longer in %s. With what it waits for there, %s", longer, q.Wait, text)
	}
	return sampleOfSplit(splits[0]) + text
}

// sampleOfSplit begins a clause about a split that is of another sample than the deciding metric.
func sampleOfSplit(s *reports.Split) string {
	switch {
	case s.Measure != "" || s.Percentile == 0:
		return ""
	case s.Percentile == 100:
		return "for the slowest sample, "
	}
	return "for the median sample, "
}

// splits returns those of a candidate's runs with the seeds that all candidates have run.
func (d *Document) splits(scenario, candidate string) (all []*reports.Split) {
	for _, r := range d.runsOf(scenario, candidate) {
		if r.Split != nil && slices.Contains(d.complete(scenario), r.Seed) {
			all = append(all, r.Split)
		}
	}
	return all
}

// allSettingLines has a sentence for each candidate whose settings differ from the baseline's.
func (d prose) allSettingLines(scenario string) (lines []string) {
	for _, s := range d.challengers(scenario) {
		lines = append(lines, d.settingLines(scenario, s, d.baseline(scenario), math.MaxInt)...)
	}
	return lines
}

// settingLines returns a sentence with some of the settings in which a candidate differs from another, if both have told theirs.
func (d prose) settingLines(scenario, candidate, other string, most int) []string {
	all := differentSettings(d.settingsOf(scenario, candidate), d.settingsOf(scenario, other))
	if len(all) == 0 {
		return nil
	}
	if len(all) > most {
		all = append(all[:most], fmt.Sprintf("and %d more", len(all)-most))
	}
	return []string{fmt.Sprintf("Settings of %s against %s: %s.", candidate, other, strings.Join(all, "; "))}
}

func (d *Document) settingsOf(scenario, candidate string) map[string]string {
	for _, r := range d.runsOf(scenario, candidate) {
		if r.Settings != nil {
			return r.Settings
		}
	}
	return nil
}

// longestValue is the number of columns to which the value of a setting is shortened.
const longestValue = 60

// differentSettings has a clause for each setting that differs. Those that both sides have come first.
func differentSettings(own, other map[string]string) []string {
	if own == nil || other == nil {
		return nil
	}
	short := func(value string) string { return layout.Shorten(layout.OneLine(cmp.Or(value, `""`)), longestValue) }
	var changed, added, removed []string
	for _, name := range slices.Sorted(maps.Keys(own)) {
		if value, has := other[name]; !has {
			added = append(added, name+" "+short(own[name]))
		} else if value != own[name] {
			changed = append(changed, name+" "+short(own[name])+", not "+short(value))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(other)) {
		if _, has := own[name]; !has {
			removed = append(removed, "without "+name+" "+short(other[name]))
		}
	}
	return slices.Concat(changed, added, removed)
}

// differInTime reports whether a time decides, and one of two candidates is shown to be ahead in it, or takes less than half as long.
func (d *Document) differInTime(scenario, a, b string) bool {
	m := d.Deciding(scenario)
	_, isTime := inSeconds(0, m.Unit)
	if !isTime {
		return false
	}
	x, y := d.Summary(scenario, a, m.Name, m.JudgedAt), d.Summary(scenario, b, m.Name, m.JudgedAt)
	farApart := x != nil && y != nil && 2*min(x.Median, y.Median) < max(x.Median, y.Median)
	return farApart || d.pair(scenario, m.Name, a, b).Decision == Better
}
