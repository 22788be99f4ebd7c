package hunt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// String counts the findings, and says what keeps the hunt from being complete.
func (o *Outcome) String() string {
	if o.Hunt == nil && len(o.Findings) > 0 {
		return "the scenario fails without any fault"
	}
	return strings.Join(o.sentences(), "; ")
}

// summarize sets the first lines of a sheet that has its findings.
func (o *Outcome) summarize(s *sheet.Sheet) {
	all := o.sentences()
	if len(s.Findings) > 0 {
		all = slices.Concat(o.worstFailure(), o.obstacles())
		if len(s.Findings) > 1 {
			all = append(all, "the hunt has "+units.Count(len(s.Findings), "finding"))
		}
	}
	s.Reason, s.Also = all[0], all[1:]
	if len(s.Findings) > 0 {
		s.Findings[0].Facts = slices.DeleteFunc(s.Findings[0].Facts, func(f sheet.Fact) bool {
			return f.Whole && strings.HasPrefix(s.Reason, f.Text) //wording:allow It only avoids saying the same twice.
		})
	}
}

// sentences returns at least one sentence, the most important first.
func (o *Outcome) sentences() []string {
	all, count := o.obstacles(), map[reports.Excuse]int{}
	for _, f := range o.Findings {
		count[f.Excuse]++
	}
	switch {
	case count[""] > 0:
		all = append(all, o.found(units.Count(count[""], "failure")))
	case len(o.Findings) > 0:
		all = append(all, o.found("no failure that counts"))
	case o.err == nil:
		all = append(all, "no check failed in "+o.runs())
	}
	for _, c := range excuses {
		if n := count[c.excuse]; n > 0 {
			all = append(all, fmt.Sprintf(c.format, units.Count(n, "failure")))
		}
	}
	if count[""] == 0 && len(o.obstacles()) == 0 {
		all = append(all, o.Hunt.endStateGap(), o.Outage)
	}
	return slices.DeleteFunc(all, func(text string) bool { return text == "" })
}

var excuses = []struct {
	excuse reports.Excuse
	format string
}{
	{reports.KnownBug, "a known bug of Kubernetes caused %s"},
	{reports.BeyondBudget, "faults beyond the fault limit caused %s"},
	{reports.Filtered, "--only or --ignore filtered out %s"},
	{reports.AcceptedByUser, "you have accepted %s"},
}

// obstacles says why the hunt has tried less than it should.
func (o *Outcome) obstacles() []string {
	switch {
	case o.err != nil:
		return []string{"the hunt did not finish: " + o.err.Error()}
	case o.Idle != nil:
		return []string{o.Idle.Error()}
	}
	return nil
}

func (o *Outcome) found(what string) string { return "the hunt found " + what + " in " + o.runs() }

func (o *Outcome) runs() string { return units.Count(o.Tally().Runs, "run") + o.ofShard() }

func (o *Outcome) ofShard() string {
	if o.options.Shards == 0 {
		return ""
	}
	return fmt.Sprintf(" of shard %d/%d", o.options.Shard, o.options.Shards)
}

// longestTitle is the width beyond which the error of a step is left to its finding.
const longestTitle = 120

// worstFailure says what has happened in the first finding of the sheet, and which faults that takes.
func (o *Outcome) worstFailure() []string {
	if o.drillReason != "" {
		return []string{o.drillReason}
	}
	f := o.Findings[max(slices.IndexFunc(o.Findings, func(f *Found) bool { return f.Excuse == "" }), 0)]
	text, runs := f.Title, 0
	for _, other := range o.Findings { // One check can fail for several causes.
		if other.Excuse == "" && other.Key() == f.Key() {
			runs += other.Runs
		}
	}
	switch {
	case f.Code == reports.CodeStepFailed && layout.Width(text) > longestTitle:
		text = "step “" + f.Object + "” failed"
	case f.Source == reports.SourcePromise:
		text = wording.Violation(&f.Tallied.Finding)
	case f.Source == reports.SourceController:
		text = f.Object + " failed"
	}
	if runs > 0 {
		text += fmt.Sprintf(", in %d of %s%s", runs, units.Count(o.Hunt.Tried, "run"), o.ofShard())
	}
	if f.Shrunk == nil || f.Shrunk.Unsure {
		return []string{text}
	}
	switch kinds := slices.Sorted(slices.Values(f.Shrunk.Triggers())); len(kinds) {
	case 0:
		return []string{text}
	case 1:
		return []string{text, "the smallest failing run has this event: " + kinds[0]}
	default:
		return []string{text, "the smallest failing run has these events: " + strings.Join(kinds, ", ")}
	}
}
