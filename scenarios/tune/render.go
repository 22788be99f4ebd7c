package tune

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// WriteJSON writes the result as JSON.
func (r *Result) WriteJSON(w io.Writer) error {
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(r)
}

// FirstLine is the line with which WriteConfiguration begins.
const FirstLine = "# Written by fauxkube tune.\n"

// WriteConfiguration writes the configuration, with the conclusion and the notes as comments. It fails unless the outcome is Improved.
func (r *Result) WriteConfiguration(w io.Writer) error {
	if r.Outcome != Improved {
		return errors.New("no configuration was confirmed")
	}
	const width = 120
	lines := layout.Wrap(layout.OneLine(r.Conclusion), "# ", "# ", width)
	for _, n := range r.Notes {
		lines = append(lines, layout.Wrap(layout.OneLine(n.Message), "# note: ", "#   ", width)...)
	}
	_, err := io.WriteString(w, FirstLine+strings.Join(lines, "\n")+"\n"+r.Configuration)
	return err
}

// WriteTerminal writes the result for a terminal with a number of columns, beginning with the conclusion.
func (r *Result) WriteTerminal(w io.Writer, width int) error {
	lines, notes := reports.SaturationLines(r.Notes, width)
	add := func(first, text string) {
		lines = append(lines, layout.Wrap(layout.OneLine(text), first, strings.Repeat(" ", len(first)), width)...)
	}
	add("", r.Conclusion)
	lines = append(lines, "")
	add("today's:  ", r.Candidates[0].String())
	if r.Winner != nil {
		add("tuned:    ", r.Winner.String())
	}
	add("search:   ", fmt.Sprintf("%s on %s, %s", layout.Count(len(r.Candidates), "configuration"), r.Scenario, layout.Count(r.Runs, "run")))
	if r.Confirmation != nil {
		if v := r.verdict(r.Goal.Name); v != nil {
			add("test:     ", v.Sentence)
		}
		for _, c := range r.Checks {
			held := "holds"
			if !c.Held {
				held = "does not hold"
			}
			add("requires: ", fmt.Sprintf("%s %s: within the limit on %d of %d seeds", c.Constraint, held, c.Within, c.Seeds))
		}
		for _, f := range r.Findings {
			add("fails:    ", fmt.Sprintf("seed %d: %s", f.Seeds[0], f.Finding))
		}
		rows := r.medians()
		lines = slices.Concat(lines, []string{""}, layout.Table(rows, func(column int) bool { return column > 0 && column < len(rows[0])-1 }, width))
	}
	if len(notes) > 0 {
		lines = slices.Concat(lines, []string{""}, reports.NoteLines(notes, "", width))
	}
	_, err := io.WriteString(w, strings.Join(lines, "\n")+"\n")
	return err
}

// medians returns a table of all metrics of the confirmation, so that it shows what the gain costs.
func (r *Result) medians() [][]string {
	d := r.Confirmation
	schedulers, header := []string{r.Today, tunedName}, []string{"medians", "today's", tunedName, "tuned is"}
	if d.Reference != "" {
		schedulers, header = slices.Insert(schedulers, 0, d.Reference), slices.Insert(header, 1, d.Reference)
	}
	rows := [][]string{header}
	for i := range d.Metrics {
		m := &d.Metrics[i]
		v := r.verdict(m.Name)
		if v == nil {
			continue
		}
		unit, _, _ := strings.Cut(m.Unit, " of ")
		row := []string{strings.TrimSuffix(m.Title+", "+unit, ", ")}
		if m.JudgedAt != nil {
			row[0] += fmt.Sprintf(", p%g", *m.JudgedAt)
		}
		for _, name := range schedulers {
			if row = append(row, "-"); d.Summary(r.Scenario, name, m.Name, m.JudgedAt) != nil {
				row[len(row)-1] = number(m, d.Summary(r.Scenario, name, m.Name, m.JudgedAt).Median)
			}
		}
		rows = append(rows, append(row, word(v)))
	}
	return rows
}

// verdict returns the winner's verdict against today's in a metric, or nil.
func (r *Result) verdict(metric string) *comparison.Verdict {
	if all := r.Confirmation.Against(r.Scenario, tunedName, metric); len(all) > 0 {
		return &all[0]
	}
	return nil
}

const better, worse = "better", "worse"

// word says how the winner did in a verdict, which may be nil.
func word(v *comparison.Verdict) string {
	switch {
	case v == nil || v.Decision == comparison.Undecided:
		return "can't tell"
	case v.Decision == comparison.Equal:
		return "equal"
	case v.Effect > 0:
		return better
	}
	return worse
}

func number(m *comparison.Metric, value float64) string { return fmt.Sprintf("%.*f", m.Digits, value) }

func amount(m *comparison.Metric, value float64) string {
	return strings.TrimSpace(number(m, value) + " " + m.Unit)
}
