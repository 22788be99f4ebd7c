package comparison

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// mostShownGroups is the number of groups that the first screen has room for. If there are more, it has only the worst.
const mostShownGroups = 8

// mostGroupColumns is the number of candidates up to which the first screen has room for a column each.
const mostGroupColumns = 4

// accountSections says what work was lost, why jobs waited, and who did.
func (v jobsView) accountSections() (all []sheet.Section, hasGroups bool) {
	if len(v.figures()) == 0 {
		return nil, false
	}
	shown, alarming := sheet.Everywhere, sheet.EvenQuiet
	if len(v.Scenarios) > mostRankings || v.Partial != "" || v.varied() {
		shown, alarming = sheet.Verbose, sheet.Verbose
	}
	lost := section{lines: v.losses()}.shown(alarming)
	if len(lost.Lines) > 0 && v.varied() {
		lost.Title = "Lost time" + v.suffix
	}
	lost.LeastRows = mostGroupColumns
	all = append(all, lost)
	why, who := v.whyWaited(), v.whoWaited()
	if len(why.rows) == 0 {
		return all, false
	}
	causes := why.shown(shown)
	causes.LeastRows = len(reports.WaitingCauses()) + 1
	all = append(all, causes)
	if len(who.rows) == 0 {
		return all, false
	}
	if len(v.Schedulers) > mostGroupColumns {
		who = v.worstByCandidate()
	}
	worst := section{lines: v.worstGroups(v.figures()[0])}.shown(shown)
	worst.LeastRows = len(worst.Lines)
	if v.varied() {
		worst.Title = "The worst groups" + v.suffix
	}
	return append(all, worst, who.shown(shown), v.allGroups().shown(sheet.Folded)), true
}

// losses says what interruptions and slowdowns cost each candidate. The waiting time does not show that, and a median may not.
func (v jobsView) losses() (lines []string) {
	average := ""
	if len(v.complete(v.scenario)) > 1 {
		average = " on average"
	}
	for _, f := range v.figures() {
		var parts []string
		if text := v.interruptions(f.Scheduler); text != "" {
			parts = append(parts, text)
		}
		if f.SlowedJobs > 0 {
			parts = append(parts, fmt.Sprintf("slowdowns add %s to %s", units.Seconds(f.SlowedSeconds), meanCount(f.SlowedJobs, "job")))
		}
		if len(parts) > 0 {
			lines = append(lines, fmt.Sprintf("With %s%s%s, %s.", f.Scheduler, v.suffix, average, strings.Join(parts, "; ")))
		}
	}
	return lines
}

func (v jobsView) interruptions(scheduler string) string {
	mean := func(metric string) float64 {
		if s := v.Summary(v.scenario, scheduler, metric, nil); s != nil {
			return s.Mean
		}
		return 0
	}
	var causes []string
	if n := mean("preempted_jobs"); n > 0 {
		causes = append(causes, meanCount(n, "preemption"))
	}
	if n := mean("restarts"); n > 0 {
		causes = append(causes, meanCount(n, "restart"))
	}
	lost, unit := mean("lost_gpu_hours"), "GPU"
	if lost == 0 {
		lost, unit = mean("lost_cpu_hours"), "CPU"
	}
	if len(causes) == 0 || lost == 0 {
		return ""
	}
	return fmt.Sprintf("%s %s hours are lost in %s", units.Number(lost), unit, strings.Join(causes, " and "))
}

func meanCount(n float64, thing string) string {
	if n == 1 {
		return "1 " + thing
	}
	return units.Number(n) + " " + thing + "s"
}

// whoWaited has the mean waiting time of the groups that wait longest with any candidate.
func (v jobsView) whoWaited() section {
	all, seconds := v.figures(), Metric{Digits: 1}
	s := section{title: "Who waited: mean waiting time, s" + v.suffix, header: []string{"group", "jobs"}}
	for _, f := range all {
		s.header = append(s.header, f.Scheduler)
	}
	groups := shownGroups(all)
	for _, g := range groups {
		row := []string{g.title(), units.Grouped(int64(g.Jobs))}
		for _, f := range all {
			row = append(row, f.cell(g, func(g *JobGroup) string { return seconds.Figure(g.WaitingMean) }))
		}
		s.rows = append(s.rows, row)
	}
	if len(groups) < len(all[0].Groups) {
		s.title = "Who waited longest: mean waiting time, s" + v.suffix
	}
	if len(s.rows) == 0 {
		return section{}
	}
	return s
}

// worstByCandidate has a row for each of many candidates, with the group that waits longest.
func (v jobsView) worstByCandidate() section {
	s := section{title: "Who waited longest: mean waiting time, s" + v.suffix, header: []string{v.noun(), "group", "mean"}}
	seconds := Metric{Digits: 1}
	for _, f := range v.figures() {
		var groups []*JobGroup
		for _, by := range groupings {
			groups = append(groups, groupsBy(f.Groups, by)...)
		}
		if len(groups) > 0 {
			worst := slices.MinFunc(groups, longestFirst)
			s.rows = append(s.rows, []string{f.Scheduler, worst.title(), seconds.Figure(worst.WaitingMean)})
		}
	}
	return s
}

func (f *JobFigures) cell(of *JobGroup, text func(*JobGroup) string) string {
	for i := range f.Groups {
		if g := &f.Groups[i]; g.By == of.By && g.Name == of.Name {
			return text(g)
		}
	}
	return ""
}

// shownGroups returns all groups if they are few. Otherwise it returns each candidate's worst of each grouping, and the highest priority.
func shownGroups(all []*JobFigures) (shown []*JobGroup) {
	for _, f := range all {
		for _, by := range groupings {
			groups := groupsBy(f.Groups, by)
			switch {
			case len(groups) == 0 || len(f.Groups) <= mostShownGroups:
				shown = append(shown, groups...)
			case by == ByPriority:
				shown = append(shown, groups[0], slices.MinFunc(groups, longestFirst))
			default:
				shown = append(shown, slices.MinFunc(groups, longestFirst))
			}
		}
	}
	slices.SortStableFunc(shown, inOrder)
	return slices.CompactFunc(shown, func(a, b *JobGroup) bool { return inOrder(a, b) == 0 })
}

// worstGroups names the group of each grouping that waits longest with a candidate, and the queue that decides its fairness.
func (v jobsView) worstGroups(f *JobFigures) (lines []string) {
	var worst []string
	for _, by := range groupings {
		if groups := groupsBy(f.Groups, by); len(groups) > 0 {
			worst = append(worst, slices.MinFunc(groups, longestFirst).title())
		}
	}
	if len(worst) == 0 || totalOf(f.Waiting) == 0 {
		return nil
	}
	lines = append(lines, fmt.Sprintf("With %s, these wait longest: %s.", f.Scheduler, strings.Join(worst, "; ")))
	if queues := groupsBy(f.Groups, ByQueue); len(queues) > 0 {
		if g := slices.MaxFunc(queues, byShortfall); g.shortfall() >= 1 {
			lines = append(lines, fmt.Sprintf("The least fairly served is %s, with %.0f %% of its equal share.", g.title(), *g.Share))
		}
	}
	return lines
}

// allGroups has all figures of each group with each candidate.
func (v jobsView) allGroups() section {
	s := section{title: "Waiting time by queue, priority and size, s: means over the seeds" + v.suffix}
	s.header = []string{"group", v.noun(), "jobs", "mean", "p95", "longest", "mean completion", "% of equal share", "main cause"}
	var groups []*JobGroup
	owners, seconds := map[*JobGroup]string{}, Metric{Digits: 1}
	for _, f := range v.figures() {
		for i := range f.Groups {
			groups = append(groups, &f.Groups[i])
			owners[&f.Groups[i]] = f.Scheduler
		}
	}
	slices.SortStableFunc(groups, inOrder)
	for _, g := range groups {
		var share, why string
		if g.Share != nil {
			share = fmt.Sprintf("%.0f", *g.Share)
		}
		if cause, part := MainCause(g.Waiting); part > 0 {
			why = cause.Title() + ", " + units.RoundedPercent(part)
		}
		times := []string{seconds.Figure(g.WaitingMean), seconds.Figure(g.WaitingP95), seconds.Figure(g.WaitingMax)}
		times = append(times, seconds.Figure(g.CompletionMean))
		s.rows = append(s.rows, slices.Concat([]string{g.title(), owners[g], units.Grouped(int64(g.Jobs))}, times, []string{share, why}))
	}
	return s
}

// figures returns those of the candidates that have some, the best first.
func (v jobsView) figures() (all []*JobFigures) {
	for _, name := range v.listed(v.scenario) {
		if f := v.figuresOf(v.scenario, name); f != nil {
			all = append(all, f)
		}
	}
	return all
}

// A cause's remedy is named from this share of a candidate's waiting time, and from so many seconds.
const remedyShare, remedySeconds = 0.25, 10

// whyWaited is the table of the causes. It has a column for each candidate, and its rows add up.
func (v jobsView) whyWaited() section {
	s := section{title: "Why jobs waited: parts of the mean waiting time, s" + v.suffix, header: []string{"cause"}}
	all, seconds := v.figures(), Metric{Digits: 1}
	sums := []string{"all"}
	for _, f := range all {
		s.header = append(s.header, f.Scheduler)
		sums = append(sums, seconds.Figure(totalOf(f.Waiting)))
	}
	for _, cause := range reports.WaitingCauses() {
		row, occurs, matters := []string{cause.Title()}, false, false
		for _, f := range all {
			part := secondsOf(f.Waiting, cause)
			row = append(row, seconds.Figure(part))
			occurs = occurs || part > 0
			matters = matters || part >= max(remedySeconds, remedyShare*totalOf(f.Waiting))
		}
		if occurs {
			s.rows = append(s.rows, row)
		}
		if matters && cause.Remedy() != "" {
			s.lines = append(s.lines, fmt.Sprintf("%s: %s.", capital(cause.Title()), cause.Remedy()))
		}
	}
	if len(s.rows) == 0 {
		return section{}
	}
	if len(v.complete(v.scenario)) > 1 {
		sums[0] = "all (means over the seeds)"
	}
	s.rows = append(s.rows, sums)
	if len(all) > mostGroupColumns {
		return v.byCandidate(s)
	}
	return s
}

// byCandidate turns the table of the causes, so that it has a row for each of many candidates.
func (v jobsView) byCandidate(causes section) section {
	s := section{title: causes.title, lines: causes.lines, header: []string{v.noun()}}
	all := reports.WaitingCauses()
	for _, row := range causes.rows[:len(causes.rows)-1] {
		i := slices.IndexFunc(all, func(c reports.WaitingCause) bool { return c.Title() == row[0] })
		s.header = append(s.header, string(all[i]))
	}
	s.header = append(s.header, "all")
	for column, name := range causes.header[1:] {
		cells := []string{name}
		for _, row := range causes.rows {
			cells = append(cells, row[column+1])
		}
		s.rows = append(s.rows, cells)
	}
	return s
}
