package baseline

import (
	"cmp"
	"math"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/figures"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// size is the change as a fraction of the earlier value. It is infinite if that is zero, or if either value is infinite.
func (c *Change) size() float64 {
	if size := math.Abs(c.share(c.Difference)); !math.IsNaN(size) {
		return size
	}
	return math.Inf(1)
}

// largestFirst ignores errors of rounding, so that equal changes keep their order.
func largestFirst(a, b *Change) int { return cmp.Compare(float32(b.size()), float32(a.size())) }

func (c *Change) severity() sheet.Severity {
	if c.Loss || c.successRate {
		return sheet.Loss
	}
	return sheet.Degradation
}

// class orders the kinds of change. Simulated CPU time is the last kind of regression, because it usually follows from the others.
func (c *Change) class() int {
	worse := c.Regression || c.Suspect
	return slices.Index([]bool{
		worse && c.severity() == sheet.Loss,
		worse && (!c.Grows || c.Unit != figures.Seconds),
		worse,
		c.status() != "" && c.severity() == sheet.Loss,
		c.status() != "",
		c.Clear,
		true,
	}, true)
}

func worstFirst(a, b *Change) int { return cmp.Or(a.class()-b.class(), largestFirst(a, b)) }

// rank turns regressions with too few seeds into suspects, sorts the changes, and mentions the largest that may be chance.
func (s *Scenario) rank() {
	for _, c := range s.Changes {
		if c.Regression && c.fewSeeds {
			c.Regression, c.Suspect = false, true
		}
	}
	slices.SortStableFunc(s.Changes, worstFirst)
	if text := s.doubt(); text != "" {
		s.note(reports.Remark, codePossibleRegression, text)
	}
}

// changeIn is a change with its scenario.
type changeIn struct {
	*Change
	scenario *Scenario
}

// collect returns some changes of all scenarios in an order.
func (r *Result) collect(some func(*Scenario) []*Change, order func(a, b *Change) int) (all []changeIn) {
	for _, s := range r.Scenarios {
		for _, c := range some(s) {
			all = append(all, changeIn{c, s})
		}
	}
	slices.SortStableFunc(all, func(a, b changeIn) int { return order(a.Change, b.Change) })
	return all
}

func (s *Scenario) with(wanted func(*Change) bool) []*Change {
	return slices.DeleteFunc(slices.Clone(s.Changes), func(c *Change) bool { return !wanted(c) })
}

// worse returns the regressions, the worst first.
func (s *Scenario) worse() []*Change { return s.with(func(c *Change) bool { return c.Regression }) }

// suspects returns what is worse with too few seeds, the worst first.
func (s *Scenario) suspects() []*Change { return s.with(func(c *Change) bool { return c.Suspect }) }

// excused returns the clear worsenings that are no regressions.
func (s *Scenario) excused() []*Change {
	return s.with(func(c *Change) bool { return c.Clear && c.excuse != "" })
}

// clear returns the other changes beyond threshold and chance.
func (s *Scenario) clear() []*Change {
	return s.with(func(c *Change) bool { return c.Clear && !c.Regression && !c.Suspect && c.excuse == "" })
}

// small returns the remaining changes, with the values of all seeds.
func (s *Scenario) small() []*Change {
	all := s.with(func(c *Change) bool { return !c.Clear })
	for i, c := range all {
		all[i] = cmp.Or(c.overall, c)
	}
	return all
}

// unjudged returns the clear changes in the seeds of which a run failed.
func (s *Scenario) unjudged() []*Change { return s.ofFailed }
