package baseline

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
)

// Regressions lists what makes the comparison fail, in sentences: problems first, then the metrics of each scenario, the worst first. If
// nothing was compared because runs fail now, those runs come first. Of the percentiles of a distribution only the worst is named.
func (r *Result) Regressions() []string {
	var all []string
	for _, s := range r.Scenarios {
		for _, problem := range s.Problems {
			all = append(all, s.Name+" "+problem)
		}
	}
	for _, s := range r.Scenarios {
		for _, c := range s.worse() {
			all = append(all, s.Name+": "+c.sentence())
		}
	}
	if r.broke() {
		return append(all, r.Problems...)
	}
	return slices.Concat(r.Problems, all)
}

// worse returns the regressions, with only the worst percentile of each distribution.
func (s *Scenario) worse() (named []*Change) {
	for _, c := range s.Changes {
		if c.Regression && (c.total == "" || !slices.ContainsFunc(named, func(n *Change) bool { return n.total == c.total })) {
			named = append(named, c)
		}
	}
	return named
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
	text := c.shownName() + " is worse than in the baseline"
	switch share := math.Abs(c.share(c.Difference)); {
	case math.IsInf(share, 0) || math.IsNaN(share):
	case share >= manyTimes:
		text = fmt.Sprintf("%s is %.0f times what it was in the baseline", c.shownName(), share+1)
	default:
		text = fmt.Sprintf("%s is %s worse than in the baseline", c.shownName(), percent(share))
	}
	after := c.amount(c.After)
	if c.atLeast && !math.IsInf(c.After, 0) {
		after = "at least " + after
	}
	text += fmt.Sprintf(": %s, was %s (%s)", after, c.amount(c.Before), c.evidence())
	if c.Since != "" {
		text += ", since step " + cmp.Or(c.sinceTitle, c.Since)
	}
	return text
}

// evidence formats the number of seeds and the confidence interval.
func (c *Change) evidence() string {
	if c.Some != nil {
		return fmt.Sprintf("with %d of %s: %s", len(c.Some), layout.Count(c.Seeds, "seed"), layout.Numbers(c.Some))
	}
	text := layout.Count(c.Seeds, "seed")
	low, high := math.Abs(c.share(c.Low)), math.Abs(c.share(c.High))
	if low > high {
		low, high = high, low
	}
	if c.Seeds == 1 || high >= manyTimes || math.IsNaN(high) || math.IsNaN(low) || percent(low) == percent(high) {
		return text
	}
	return fmt.Sprintf("%s, from %s to %s", text, percent(low), percent(high))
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
	word := "more"
	if c.Difference < 0 {
		word = "less"
	}
	share := math.Abs(c.share(c.Difference))
	switch {
	case share == 0 || math.IsInf(share, 0) || math.IsNaN(share):
		return ""
	case share >= manyTimes:
		return fmt.Sprintf("%.0f times", share+1)
	}
	return percent(share) + " " + word
}

// amount formats a value with its unit.
func (m *Metric) amount(value float64) string {
	switch {
	case math.IsInf(value, 0):
		return "never"
	case m.Unit == unitSeconds && value != 0 && math.Abs(value) < 1:
		return fmt.Sprintf("%.3g ms", 1000*value)
	case m.Unit == unitRequests:
		return fmt.Sprintf("%.0f %s", value, m.Unit)
	case m.Unit == "":
		return layout.Number(value)
	}
	return layout.Number(value) + " " + m.Unit
}

// percent formats a share.
func percent(share float64) string {
	if share != 0 && math.Abs(share) < .01 {
		return fmt.Sprintf("%.1g %%", 100*share)
	}
	return fmt.Sprintf("%.0f %%", 100*share)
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
		return "seed " + layout.Numbers(seeds)
	}
	return "seeds " + layout.Numbers(seeds)
}
