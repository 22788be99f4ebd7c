package trend

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/baseline"
	"github.com/fauxkube/fauxkube/reports/internal/setup"
	"github.com/fauxkube/fauxkube/reports/units"
)

// Event is something about a report other than a shift of a figure.
type Event struct {
	Code    reports.Code `json:"code"`
	Message string       `json:"message"`
}

// Codes of events.
const (
	CodeFailed        reports.Code = "runs-failed"
	CodeMissing       reports.Code = "scenario-missing"
	CodeOtherInputs   reports.Code = "other-inputs" // the scenario, a file that it reads, or the mode
	CodeOtherSettings reports.Code = "other-settings"
	CodeOtherCosts    reports.Code = "other-cost-table"
	CodeOtherSeeds    reports.Code = "other-seeds"
	CodeOtherBuild    reports.Code = "other-build"
	CodeFiguresGone   reports.Code = "figures-gone"
)

func (g *group) failures() []Event {
	if len(g.failed) == 0 {
		return nil
	}
	return []Event{{CodeFailed, fmt.Sprintf("%d of %s did not hold; %s", len(g.failed), units.Count(len(g.seeds), "run"), g.finding)}}
}

// changesSince returns what differs from an earlier group, except for figures that both have.
func (g *group) changesSince(before *group) (all []Event) {
	add := func(code reports.Code, format string, args ...any) {
		all = append(all, Event{code, fmt.Sprintf(format, args...)})
	}
	changedSettings := setup.Differences(&before.cluster, &g.cluster)
	if len(changedSettings) > 0 {
		add(CodeOtherSettings, "other settings: %s", setup.Text(changedSettings))
	}
	for _, n := range setup.VersionNotes(before.cluster.Kubernetes, g.cluster.Kubernetes) {
		all = append(all, Event{n.Code, n.Message})
	}
	was, is := before.scenario, g.scenario
	edited := was.Hash != is.Hash // Older reports have no other hash. This one also covers comments.
	if was.Inputs != "" && is.Inputs != "" {
		edited = was.Inputs != is.Inputs
	}
	switch {
	case before.mode != g.mode:
		add(CodeOtherInputs, "the mode is %s, and was %s", g.mode, before.mode)
	case edited && len(changedSettings) > 0:
		add(CodeOtherInputs, "the scenario and its files may have changed too")
	case edited:
		add(CodeOtherInputs, "the scenario, a file that it reads, or a flag has changed")
	}
	if redefined := g.redefinedSince(before); len(redefined) > 0 {
		add(codeRedefined, "not compared with earlier reports, because the definitions differ: %s", abridge(redefined))
	}
	if !g.costs.Same(before.costs) {
		add(CodeOtherCosts, "another cost table, which alone changes latencies and CPU times: it is %s, and was %s", g.costs, before.costs)
	}
	if !slices.Equal(before.seeds, g.seeds) {
		add(CodeOtherSeeds, "other seeds: %s", units.Numbers(g.seeds))
	}
	if (g.mayDiffer || before.mayDiffer) && min(len(g.seeds), len(before.seeds)) < baseline.MinSeeds {
		add(reports.CodeMayNotRepeat, "a real controller is not known to repeat: with fewer than %d seeds, a shift can be chance", baseline.MinSeeds)
	}
	if gone := g.lacks(before); len(gone) > 0 {
		add(CodeFiguresGone, "no longer measured: %s", abridge(gone))
	}
	return all
}

// lacks returns the titles of the figures that only an earlier group has.
func (g *group) lacks(before *group) (titles []string) {
	for _, c := range before.curves {
		has := slices.ContainsFunc(g.curves, func(own *baseline.Curve) bool { return own.Name == c.Name })
		if !has && !c.Optional() && !c.Redefined(before.definitions, g.definitions) {
			titles = append(titles, c.Title)
		}
	}
	return titles
}

// redefinedSince returns the titles of an earlier group's figures that now mean something else.
func (g *group) redefinedSince(before *group) (titles []string) {
	for _, c := range before.curves {
		if c.Redefined(before.definitions, g.definitions) {
			titles = append(titles, c.Title)
		}
	}
	return titles
}

func buildChange(was, is string) []Event {
	if was == is {
		return nil
	}
	const unknown = "not recorded"
	return []Event{{CodeOtherBuild, fmt.Sprintf("another build of Fauxkube: it is %s, and was %s", cmp.Or(is, unknown), cmp.Or(was, unknown))}}
}

// shownNames is the length of a list of names in a sentence.
const shownNames = 5

func abridge(names []string) string {
	if more := len(names) - shownNames; more > 0 {
		return fmt.Sprintf("%s, and %d more", strings.Join(names[:shownNames], ", "), more)
	}
	return strings.Join(names, ", ")
}
