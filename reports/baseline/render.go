package baseline

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// headline is the result in a few words.
func (r *Result) headline() string {
	if len(r.Problems) > 0 && !r.broke() {
		return "Baseline: nothing could be compared"
	}
	if n := len(r.Regressions()) - len(r.Problems); n > 0 {
		return "Baseline: " + layout.Count(n, "regression")
	}
	runs, changed, equal, figures := 0, 0, 0, 0
	for _, s := range r.Scenarios {
		runs, changed, equal = runs+len(s.Seeds), changed+len(s.Changes), equal+len(s.Equal)
		figures += len(s.figures)
	}
	if slices.ContainsFunc(r.Scenarios, (*Scenario).hasRedefined) {
		return fmt.Sprintf("Baseline: redefined figures were not compared; no other is worse in %s", layout.Count(runs, "run"))
	}
	if changed == 0 && figures > 0 {
		return fmt.Sprintf("Baseline: nothing is worse in %s; %s changed, which `fauxkube report diff --verbose` shows", layout.Count(runs, "run"), layout.Count(figures, "figure"))
	}
	if changed == 0 {
		return fmt.Sprintf("Baseline: all simulated metrics of %s are equal", layout.Count(runs, "run"))
	}
	return fmt.Sprintf("Baseline: nothing is worse by more than %s in %s; %d of %d metrics changed", percent(r.Threshold), layout.Count(runs, "run"), changed, changed+equal)
}

// broke reports whether a run fails in a way in which it did not in the baseline.
func (r *Result) broke() bool {
	return slices.ContainsFunc(r.Scenarios, func(s *Scenario) bool { return s.broke })
}

// remarks are what was not compared, and the cost on the host.
func (r *Result) remarks() []string {
	all := r.notes()
	if r.fewSeeds() {
		all = append(all, fewSeedsText)
	}
	if r.Host != "" {
		all = append(all, r.Host)
	}
	return all
}

var fewSeedsText = fmt.Sprintf("with fewer than %d seeds, changed scenarios may look worse by chance; use more seeds to be sure", MinSeeds)

// fewSeeds reports whether a regression may be chance.
func (r *Result) fewSeeds() bool {
	return slices.ContainsFunc(r.Scenarios, func(s *Scenario) bool {
		return len(s.Seeds) < MinSeeds && slices.ContainsFunc(s.Changes, func(c *Change) bool { return c.Regression })
	})
}

// shownRegressions is how many of them the terminal shows without details.
const shownRegressions = 10

// Lines are the result in sentences, the most important first.
func (r *Result) Lines() []string {
	return slices.Concat(r.OtherCosts, []string{r.headline()}, r.shown(Regressions), r.remarks())
}

// shown returns the regressions to print.
func (r *Result) shown(detail Detail) []string {
	all := r.Regressions()
	if more := len(all) - shownRegressions; more > 0 && detail != Everything {
		return append(all[:shownRegressions], fmt.Sprintf("and %d more; `fauxkube report diff --verbose` shows all", more))
	}
	return all
}

// Detail is how much is written of changes that are no regressions.
type Detail int

// Values of Detail.
const (
	Regressions  Detail = iota
	ClearChanges        // those beyond the threshold and chance as well, such as improvements
	Everything
)

// WriteTerminal writes the result for a terminal.
func (r *Result) WriteTerminal(w io.Writer, width int, detail Detail) error {
	var lines []string
	for _, text := range append(slices.Clone(r.OtherCosts), r.headline()) {
		lines = append(lines, layout.Wrap(text, "", "  ", width)...)
	}
	for _, text := range r.shown(detail) {
		lines = append(lines, layout.Wrap(text, "  ", "    ", width)...)
	}
	for _, text := range r.remarks() {
		lines = append(lines, layout.Wrap(text, "  note: ", "    ", width)...)
	}
	if rows := r.rows(detail); len(rows) > 0 {
		lines = append(append(lines, ""), layout.Table(append([][]string{{"scenario", "metric", "was", "is", "change"}}, rows...), nil, width)...)
	}
	_, err := io.WriteString(w, strings.Join(lines, "\n")+"\n")
	return err
}

// rows are the changes that are no regressions.
func (r *Result) rows(detail Detail) (rows [][]string) {
	for _, s := range r.Scenarios {
		for _, c := range s.Changes {
			if c.Regression || detail == Regressions || detail == ClearChanges && !c.Clear {
				continue
			}
			change, _, _ := strings.Cut(c.text(), ", was")
			if strings.HasPrefix(change, "was ") {
				change = ""
			}
			rows = append(rows, []string{s.Name, c.shownName(), c.amount(c.Before), c.amount(c.After), change})
		}
		if detail == Everything {
			for _, f := range s.figures {
				rows = append(rows, []string{s.Name, f.name, f.before, f.after, seedList([]uint64{f.seed})})
			}
		}
	}
	return rows
}

// summaryLines is the length of the Markdown.
const summaryLines = 10

// WriteMarkdown writes the result for a job summary, in at most ten lines.
func (r *Result) WriteMarkdown(w io.Writer) error {
	mark, all := "✅", slices.Concat(r.OtherCosts, r.Regressions(), r.remarks())
	if r.Regressed() {
		mark = "❌"
	}
	lines := []string{fmt.Sprintf("### %s %s", mark, layout.Markdown(r.headline())), ""}
	for i, text := range all {
		if len(lines) == summaryLines-1 && i < len(all)-1 {
			lines = append(lines, fmt.Sprintf("- and %d more lines; the log of the job has them", len(all)-i))
			break
		}
		lines = append(lines, "- "+layout.Markdown(text))
	}
	_, err := io.WriteString(w, strings.Join(lines, "\n")+"\n\n")
	return err
}

// Checks returns the result as a single test case. There is none without a baseline.
func (r *Result) Checks() []reports.Check {
	if r == nil {
		return nil
	}
	return []reports.Check{{Suite: "baseline", Name: "nothing is worse than in the baseline", Failures: r.withOtherCosts(r.Regressions())}}
}
