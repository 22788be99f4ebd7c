package baseline

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/figures"
	"github.com/fauxkube/fauxkube/reports/units"
)

// Regressions lists what makes the comparison fail, in sentences: problems first, then the metrics, the worst first. If
// nothing was compared because runs fail now, those runs come first.
func (r *Result) Regressions() []string {
	all := r.culpritSentences()
	for _, s := range r.Scenarios {
		for _, problem := range s.Problems {
			all = append(all, s.Name+" "+problem)
		}
	}
	for _, c := range r.collect((*Scenario).worse, worstFirst) {
		all = append(all, c.scenario.Name+": "+c.sentence())
	}
	for _, f := range r.undecided() {
		all = append(all, f.Message)
	}
	if r.broke() {
		return append(all, r.Problems...)
	}
	return slices.Concat(r.Problems, all)
}

// notes lists what was not compared, in sentences.
func (r *Result) notes() (all []string) {
	for _, s := range r.Scenarios {
		for _, note := range s.Notes {
			all = append(all, s.Name+": "+note)
		}
	}
	return all
}

// manyTimes is the smallest relative change that is printed as a factor: "31 times" instead of "3000 % more".
const manyTimes = 9

// sentence says what is worse, by how much, and since when.
func (c *Change) sentence() string {
	text := c.ShownName() + " is worse than in the baseline"
	switch share := math.Abs(c.share(c.Difference)); {
	case math.IsInf(share, 0) || math.IsNaN(share):
	case share >= manyTimes:
		text = fmt.Sprintf("%s is %.0f times what it was in the baseline", c.ShownName(), share+1)
	case c.Awaited != "":
		text = fmt.Sprintf("“%s” took %s longer than in the baseline", c.Awaited, units.RoundedPercent(share))
	default:
		text = fmt.Sprintf("%s is %s worse than in the baseline", c.ShownName(), units.RoundedPercent(share))
	}
	was, is := c.amounts()
	return text + fmt.Sprintf(": %s, was %s", is, was) + c.circumstances()
}

// supplement has what sentence says and brief does not.
func (c *Change) supplement() string {
	if c.moreWork != "" { // The comparison with the work needs the figures.
		return c.sentence()
	}
	if c.isBriefWithoutAmounts() {
		was, is := c.amounts()
		return fmt.Sprintf("it took %s instead of %s", is, was) + c.circumstances()
	}
	return "the result is worse than in the baseline" + c.circumstances()
}

func (c *Change) isBriefWithoutAmounts() bool {
	share := c.share(c.Difference)
	return c.Awaited != "" && share > 0 && share < manyTimes
}

// circumstances ends a sentence with the seeds, and with the step at which the change began.
func (c *Change) circumstances() string {
	text := " (" + c.evidence() + ")"
	if c.moreWork != "" {
		text += ", which is more than " + c.moreWork + " explain"
	}
	if c.Since != "" {
		text += ", since step " + cmp.Or(c.sinceTitle, c.Since)
	}
	return text
}

// brief is a short form of sentence, for a heading.
func (c *Change) brief() string {
	if c.isBriefWithoutAmounts() {
		return fmt.Sprintf("“%s” took %s longer", c.Awaited, units.RoundedPercent(c.share(c.Difference)))
	}
	was, is := c.amounts()
	verb := "rose"
	if c.Difference < 0 {
		verb = "fell"
	}
	text := fmt.Sprintf("%s %s from %s to %s", c.ShownName(), verb, was, is)
	if change := c.relative(); change != "" {
		text += " (" + change + ")"
	}
	return text
}

// amounts formats the two values, with the digits that tell them apart.
func (c *Change) amounts() (was, is string) {
	was, is = c.amount(c.Before), c.amount(c.After)
	if was == is {
		bounds := between(c.Before, c.After)
		was, is = c.amount(c.Before, bounds...), c.amount(c.After, bounds...)
	}
	if (c.AtLeast || c.Unmet) && !math.IsInf(c.After, 0) {
		is = "at least " + is
	}
	return was, is
}

// between returns a value that lies between two others, if they differ.
func between(a, b float64) []float64 {
	if a == b {
		return nil
	}
	return []float64{(a + b) / 2}
}

// evidence formats the number of seeds and the range of their own changes.
func (c *Change) evidence() string {
	if c.Some != nil {
		return fmt.Sprintf("with %d of %s: %s", len(c.Some), units.Count(c.Seeds, "seed"), units.Numbers(c.Some))
	}
	text := units.Count(c.Seeds, "seed")
	low, high := c.least, c.most
	if math.IsNaN(low) || max(-low, high) >= manyTimes || units.RoundedPercent(low) == units.RoundedPercent(high) {
		return text
	}
	return fmt.Sprintf("%s, from %s to %s", text, units.RoundedPercent(low), units.RoundedPercent(high))
}

// text says in a few words how a metric has changed, for beside its value.
func (c *Change) text() string {
	if change := c.relative(); change != "" {
		return change + ", was " + c.amount(c.Before)
	}
	return "was " + c.amount(c.Before)
}

// relative returns the change as a share or a factor, or "" if it has none.
func (c *Change) relative() string {
	share := math.Abs(c.share(c.Difference))
	switch {
	case share == 0 || math.IsInf(share, 0) || math.IsNaN(share):
		return ""
	case share >= manyTimes:
		return fmt.Sprintf("%.0f times", share+1)
	}
	return units.RoundedPercent(share) + " " + c.direction()
}

func (c *Change) direction() string {
	if c.Difference < 0 {
		return "less"
	}
	return "more"
}

func (m *Metric) isPercentage() bool { return strings.HasPrefix(m.Unit, figures.Percent) }

// amount formats a value with its unit. It has enough digits to stay on its side of each bound.
func (m *Metric) amount(value float64, bounds ...float64) string {
	switch {
	case math.IsInf(value, 0):
		return "never"
	case m.Unit == figures.Seconds && value != 0 && math.Abs(value) < 1:
		return units.Seconds(value, bounds...)
	case m.Unit == figures.Requests && len(bounds) == 0:
		return fmt.Sprintf("%.0f %s", value, m.Unit)
	case m.Unit == "":
		return units.Number(value, bounds...)
	}
	return units.Number(value, bounds...) + " " + m.Unit
}

// shownNames is the length of a list of names in a note.
const shownNames = 8

func nameList(names []string) string {
	if more := len(names) - shownNames; more > 0 {
		return fmt.Sprintf("%s, and %d more", strings.Join(names[:shownNames], ", "), more)
	}
	return strings.Join(names, ", ")
}

func seedList(seeds []uint64) string {
	if len(seeds) == 1 {
		return "seed " + units.Numbers(seeds)
	}
	return "seeds " + units.Numbers(seeds)
}
