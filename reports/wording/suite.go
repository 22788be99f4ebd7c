package wording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
)

// SuiteSheet returns the result of any number of scenarios and seeds for people. A cause that several seeds share is one finding,
// and so is one that several scenarios have at the same line.
func SuiteSheet(runs []*reports.Report) *sheet.Sheet {
	all := groups(runs)
	for i, name := range uniqueNames(all, func(g *group) (string, string) { return g.name, g.runs[0].Scenario.File }) {
		all[i].name = name
	}
	worstFirst := []reports.Verdict{reports.Failed, reports.NotSeen, reports.Held}
	slices.SortStableFunc(all, func(a, b *group) int {
		return slices.Index(worstFirst, countRuns(a.runs).verdict()) - slices.Index(worstFirst, countRuns(b.runs).verdict())
	})
	total := countRuns(runs)
	findings, worstOf := suiteFindings(all)
	s := &sheet.Sheet{Status: Status(total.verdict()), Findings: findings}
	summarizeSuite(s, all, runs)
	s.Extent = fmt.Sprintf("%s, %s simulated", units.Count(total.all-total.notRun, "run"), units.Seconds(total.simulated))
	if len(all) == 1 {
		s.Subject, s.Question = all[0].name, runs[0].Scenario.Description
	}
	var rows [][]string
	var traffic []sheet.Line
	var controllers []string
	for _, g := range all {
		prefix, n := "", countRuns(g.runs)
		if len(all) > 1 {
			prefix = g.name + ": "
		}
		seeds := n.String()
		if n.all == 1 && g.runs[0].Seed > 1 { // "seeds: 3" is easily taken for three seeds.
			seeds += fmt.Sprintf(" (only seed %d)", g.runs[0].Seed)
		}
		rows = append(rows, []string{g.name, string(n.verdict()), seeds, units.Seconds(n.simulated)})
		notes := g.sheetNotes()
		for i := range notes {
			notes[i].Message = prefix + notes[i].Message
		}
		finding, found := worstOf[g]
		if !found {
			finding = len(findings)
		}
		known := len(s.Notes)
		addNotesOfRuns(s, finding, g.basis(), notes)
		for i := known; i < len(s.Notes) && len(all) > 1; i++ {
			if n := &s.Notes[i]; n.Role == sheet.Defect && n.Brief != "" { // The heading has the worst defect.
				n.Brief = "in “" + g.name + "”, " + n.Brief
			}
		}
		traffic = append(traffic, g.traffic(prefix)...)
		for _, text := range controllerSentences(g.controllers()) {
			controllers = append(controllers, prefix+text)
		}
	}
	var t tables
	t.replays(s, all)
	t.scenariosAndMeasures(s, all, rows)
	t.lines("Requests", traffic)
	t.printedOfFirst(runs)
	t.sentences(controllersTitle((&group{runs: runs}).controllers()), sheet.Everywhere, controllers...)
	t.sentences("Cost table", sheet.Verbose, costTables(runs)...)
	s.Sections = t.sections
	return s
}

// scenariosAndMeasures adds the first two tables. The heading has the verdict of a single scenario, so its measures come first.
func (t *tables) scenariosAndMeasures(s *sheet.Sheet, all []*group, rows [][]string) {
	if len(all) == 1 {
		t.measuresOfSuite(all)
	}
	t.add("Scenarios", sheet.Everywhere, []string{"scenario", "verdict", "seeds", "simulated"}, rows)
	if t.addHarms(s, all); len(all) > 1 {
		t.measuresOfSuite(all)
	}
}

// runCounts divides runs by their results.
type runCounts struct {
	all, held, failed, undecided, notRun int
	simulated                            float64
}

func countRuns(runs []*reports.Report) (n runCounts) {
	for _, r := range runs {
		n.all, n.simulated = n.all+1+r.MoreNotRun, n.simulated+r.SimulatedSeconds
		switch v := r.Verdict(); {
		case r.PartialProblem != nil && r.PartialProblem.Code == reports.CodeNotRun:
			n.notRun += 1 + r.MoreNotRun
		case v == reports.Held:
			n.held++
		case v == reports.Failed:
			n.failed++
		default:
			n.undecided++
		}
	}
	return n
}

func (n runCounts) verdict() reports.Verdict {
	switch {
	case n.failed > 0:
		return reports.Failed
	case n.held < n.all, n.all == 0:
		return reports.NotSeen
	}
	return reports.Held
}

// String lists the counts that are not zero.
func (n runCounts) String() string {
	var parts []string
	words := []string{" held", " failed", " not decided", " did not run"}
	for i, count := range []int{n.held, n.failed, n.undecided, n.notRun} {
		if count > 0 {
			parts = append(parts, units.Grouped(int64(count))+words[i])
		}
	}
	return strings.Join(parts, ", ")
}

// share counts what failed and what is open, or what held if nothing failed.
func (n runCounts) share(noun string) string {
	if n.failed == 0 {
		return fmt.Sprintf("%d of %s held", n.held, units.Count(n.all, noun))
	}
	text := fmt.Sprintf("%d of %s failed", n.failed, units.Count(n.all, noun))
	if n.undecided > 0 {
		text += fmt.Sprintf(", %d not decided", n.undecided)
	}
	return text
}

// causes returns each cause of a scenario with all its occurrences, by harm and then by their number.
func (g *group) causes() (all [][]runCause) {
	index := map[reports.CauseKey]int{}
	for _, r := range g.runs {
		for _, c := range rankedCauses(r, r.Findings()) {
			i, known := index[c.key()]
			if !known {
				i, index[c.key()], all = len(all), len(all), append(all, nil)
			}
			all[i] = append(all[i], c)
		}
	}
	slices.SortStableFunc(all, func(a, b []runCause) int {
		return cmp.Or(cmp.Compare(a[0].harm(), b[0].harm()), cmp.Compare(len(b), len(a)))
	})
	return all
}

// suiteFindings begins with the worst cause of each scenario, so that one scenario does not hide the others. It ends with one finding for
// all seeds that did not run, unless they go with a run that was stopped. worstOf has the index of each scenario's worst cause.
func suiteFindings(all []*group) (findings []sheet.Finding, worstOf map[*group]int) {
	stopped := -1
	var worst, others []*sharedFinding
	var notRun []sheet.Finding
	first, byMistake := map[*group]*sharedFinding{}, map[mistake]*sharedFinding{}
	repeated := map[*reports.Report]bool{}
	for _, g := range all {
		for _, same := range g.causes() {
			c := same[0]
			if c.findings[0].Code == reports.CodeNotRun {
				if notRun == nil {
					notRun = []sheet.Finding{{Text: "seeds " + c.run.Partial}}
				}
				seeds := units.Count(countRuns(g.runs).notRun, "seed")
				notRun[0].Affects = append(notRun[0].Affects, fmt.Sprintf("%s of %s", seeds, g.name))
				continue
			}
			f, m := &sharedFinding{overSeeds(g.name, same), []*group{g}}, c.mistake()
			if known := byMistake[m]; known != nil && !slices.Contains(known.groups, g) {
				known.add(g, f.Finding)
				first[g] = cmp.Or(first[g], known)
				continue
			}
			if m != (mistake{}) && byMistake[m] == nil {
				byMistake[m] = f
			}
			if !repeated[c.run] {
				repeated[c.run], f.Facts = true, append(f.Facts, sheet.Repeat(c.run.Repeat))
			}
			if first[g] == nil {
				if stopped < 0 && c.findings[0].Code == reports.CodeStopped {
					stopped = len(worst)
				}
				first[g], worst = f, append(worst, f)
			} else {
				others = append(others, f)
			}
		}
	}
	if stopped >= 0 && notRun != nil {
		left := sheet.Fact{Label: "did not run", Text: strings.Join(notRun[0].Affects, ", ")}
		worst[stopped].Facts, notRun = slices.Insert(worst[stopped].Facts, 0, left), nil
	}
	worstOf = map[*group]int{}
	for i, f := range slices.Concat(worst, others) {
		findings = append(findings, f.Finding)
		for _, g := range f.groups {
			if first[g] == f {
				worstOf[g] = i
			}
		}
	}
	return append(findings, notRun...), worstOf
}

// overSeeds describes a cause by its first occurrence. The details have all of them.
func overSeeds(scenario string, same []runCause) sheet.Finding {
	f := same[0].describe()
	f.Details = nil
	var seeds []uint64
	for _, c := range same {
		seeds, f.Details = append(seeds, c.run.Seed), append(f.Details, c.details(fmt.Sprintf("seed %d: ", c.run.Seed))...)
	}
	also := ""
	if seeds = slices.Compact(seeds); len(seeds) > 1 {
		also = " (also " + units.Numbers(seeds[1:]) + ")"
	}
	f.Text = fmt.Sprintf("%s, seed %d%s: %s", scenario, seeds[0], also, f.Text)
	return f
}

// costTables returns the different cost tables that runs name.
func costTables(runs []*reports.Report) (names []string) {
	for _, r := range runs {
		if name := r.CostTable.String(); r.CostTable != nil && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
