package reports

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/units"
)

// group contains all runs of a scenario.
type group struct {
	name string
	runs []*Report
}

func groups(runs []*Report) []*group {
	var all []*group
	byKey := map[string]*group{}
	for _, r := range runs {
		key := r.Scenario.File + "\x00" + r.Scenario.Name
		g := byKey[key]
		if g == nil {
			g = &group{name: r.Scenario.Name}
			byKey[key] = g
			all = append(all, g)
		}
		g.runs = append(g.runs, r)
	}
	return all
}

func (g *group) hostSeconds() (sum float64) {
	for _, r := range g.runs {
		sum += r.Host.Seconds
	}
	return sum
}

// remarks returns the notes of all runs without duplicates, except those about saturation, and what became of their requests.
func (g *group) remarks() []string {
	var all []string
	for _, line := range g.traffic("") {
		all = append(all, line.Text)
	}
	for _, h := range g.harms(nil) {
		if !h.InReason { // Saturation has a place of its own.
			all = append(all, "harm: "+h.Text)
		}
	}
	for _, n := range g.notes(func(n Note) bool { return n.Code != CodeRequestsSent && !isSaturation(n) }, true) {
		all = append(all, n.Message)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// notes returns the selected notes of all runs without duplicates. Those that not every run has come last, and begin with their seeds.
// If the text of a note differs between seeds, only the first text is returned, unless everyText is set.
func (g *group) notes(selected func(Note) bool, everyText bool) []Note {
	type variant struct {
		noteKey
		text string
	}
	var all, common, rare []Note
	seeds, seedsOfKey := map[variant][]uint64{}, map[noteKey][]uint64{}
	for _, r := range g.runs {
		for _, n := range r.AllNotes() {
			v := variant{n.key(), n.Message}
			if !selected(n) || slices.Contains(seeds[v], r.Seed) {
				continue
			}
			if seedsOfKey[v.noteKey] == nil || everyText && seeds[v] == nil {
				all = append(all, n)
			}
			seeds[v], seedsOfKey[v.noteKey] = append(seeds[v], r.Seed), append(seedsOfKey[v.noteKey], r.Seed)
		}
	}
	for _, n := range all {
		with := seeds[variant{n.key(), n.Message}]
		if !everyText && len(seedsOfKey[n.key()]) > len(with) {
			n.Message += fmt.Sprintf(" (seed %d; the details differ between seeds)", with[0])
			with = seedsOfKey[n.key()]
		}
		switch {
		case !slices.ContainsFunc(g.runs, func(r *Report) bool { return !slices.Contains(with, r.Seed) }):
			common = append(common, n)
			continue
		case len(with) == 1:
			n.Message = fmt.Sprintf("seed %d: %s", with[0], n.Message)
		default:
			n.Message = fmt.Sprintf("seeds %s: %s", units.Numbers(with), n.Message)
		}
		rare = append(rare, n)
	}
	return append(common, rare...)
}

// testCase is a property that was checked with all seeds of a scenario.
type testCase struct {
	name   string
	seeds  []uint64
	repeat string
	// failing are those of the seeds that have a verdict.
	failing []uint64
	// answer is that of the first failure, if it says more than the finding.
	answer      string
	failures    []string
	hostSeconds float64
	// follows names a failed client, whose case has findings that would otherwise be in this one.
	follows string
}

func (c *testCase) summary() string {
	list := func(label string, seeds []uint64) string {
		if len(seeds) == 0 {
			return ""
		}
		return fmt.Sprintf("%s: %s; ", label, strings.Trim(fmt.Sprint(seeds), "[]"))
	}
	failing := slices.Sorted(slices.Values(c.failing))
	open := slices.DeleteFunc(slices.Clone(c.seeds), func(seed uint64) bool {
		_, found := slices.BinarySearch(failing, seed)
		return found
	})
	return list("failing seeds", slices.Compact(failing)) + list("seeds without a verdict", open) + "repeat with: " + c.repeat
}

// fail records a finding of a run. Continuation lines are indented, so that only the first line of a finding starts at
// the margin.
func (c *testCase) fail(r *Report, message string, details []string) {
	if len(c.seeds) == 0 {
		c.repeat = r.Repeat
	}
	if len(c.seeds) == 0 || c.seeds[len(c.seeds)-1] != r.Seed {
		c.seeds = append(c.seeds, r.Seed)
	}
	text := strings.Join(append([]string{message}, details...), "\n")
	c.failures = append(c.failures, fmt.Sprintf("seed %d: %s", r.Seed, strings.ReplaceAll(layout.Printable(text), "\n", "\n  ")))
}

// property returns the name of the test case for all findings of a source, or "" if each expectation or measure is a
// separate case.
func (s Source) property() string {
	switch s {
	case SourceExpectation, SourceMeasure:
		return ""
	case SourcePromise:
		return "the cluster keeps its promises"
	case SourceController:
		return "no real controller breaks down"
	case SourceStep:
		return "every step is done"
	case SourceRun:
		return "the run reaches its end"
	}
	return "every object is as it should be"
}

// caseList contains test cases in the order in which they were first requested.
type caseList struct {
	all   []*testCase
	byKey map[string]*testCase
}

func (l *caseList) of(source Source, name string) *testCase {
	if property := source.property(); property != "" {
		name = property
	}
	key := string(source) + "\x00" + name
	c := l.byKey[key]
	if c == nil {
		c = &testCase{name: name}
		l.all, l.byKey[key] = append(l.all, c), c
	}
	return c
}

// cases returns the test cases of a scenario. Each finding makes one of them fail.
func (g *group) cases() []*testCase {
	list := caseList{byKey: map[string]*testCase{}}
	for _, r := range g.runs {
		for i := range r.Expectations {
			list.of(SourceExpectation, r.Expectations[i].ID).name = r.Expectations[i].Title()
		}
		for i := range r.Measures {
			list.of(SourceMeasure, r.Measures[i].ID).name = r.checkOf(&r.Measures[i])
		}
	}
	if slices.ContainsFunc(g.runs, func(r *Report) bool { return len(r.Timeline) > 0 }) { // If nothing ran, no case can succeed.
		for _, source := range []Source{SourcePromise, SourceStep, SourceObject} {
			list.of(source, "")
		}
	}
	if hasPlain(g.controllers()) {
		list.of(SourceController, "").name = "no program fails"
	} else if len(g.controllers()) > 0 {
		list.of(SourceController, "")
	}
	list.of(SourceRun, "")
	for _, r := range g.runs {
		for _, f := range r.NamedFindings() {
			message := f.Message
			if f.Source.property() != "" {
				message = f.String()
			}
			c := list.of(f.Source, f.Object)
			if f.followsFromClient() {
				c.follows = f.Cause.Text
				c = list.of(SourceController, "")
				message = f.String()
			}
			if len(c.failures) == 0 {
				if a := r.AnswerTo(&f); !a.plain {
					c.answer = fmt.Sprintf("%s. %s: %s. ", a.Text, a.Label(), a.Cause)
				} else if f.isStatedByProgram() {
					c.answer = a.Text + ". "
				}
			}
			c.fail(r, message, slices.Concat(f.Details, f.PowerLosses))
			if !f.Undecided {
				c.failing = append(c.failing, r.Seed)
			}
		}
	}
	for _, c := range list.all {
		c.hostSeconds = g.hostSeconds() / float64(len(list.all))
	}
	return list.all
}
