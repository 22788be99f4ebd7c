package drill

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// WriteTerminal prints the table, and below it what to change.
func (r *Result) WriteTerminal(w io.Writer, screen reports.Screen) error {
	if r.NotReady != nil {
		reason := "The application never became ready, so that nothing else was tried."
		if !slices.ContainsFunc(r.NotReady.Findings(), func(f reports.Finding) bool { return f.Code != reports.CodeIneffective }) {
			reason = "The application became ready, but some of its objects do not work, so that nothing was tried."
		}
		if first := r.NotReady.Findings(); len(first) > 0 && first[0].Source == reports.SourcePromise {
			reason = "A guarantee of the cluster was violated before the first trial, so that nothing was tried."
		}
		if len(r.Inactive) > 0 {
			reason = "No component handles some of the objects, so that nothing was tried. To try the rest, add --accept-inactive " + strings.Join(r.Inactive, ",") + "."
		}
		if _, err := fmt.Fprintln(w, strings.Join(layout.Wrap(reason, "", "", screen.Width), "\n")); err != nil {
			return err
		}
		return r.NotReady.WriteTerminal(w, screen)
	}
	heading := fmt.Sprintf("%d trials on %d nodes, each in a run of its own", r.Trials, r.Nodes)
	if r.Trials == 1 {
		heading = fmt.Sprintf("1 trial on %d nodes", r.Nodes)
	}
	lines := []string{heading, ""}
	if r.Trials == 0 {
		lines = []string{"Nothing was tried."}
	} else {
		lines = append(lines, r.table(screen.Width)...)
	}
	lines = append(lines, r.otherFindings(screen.Width)...)
	for _, workload := range r.Workloads {
		if len(workload.Advice) == 0 {
			continue
		}
		lines = append(lines, "", "To change in "+workload.Name+":")
		for _, a := range workload.Advice {
			lines = append(lines, layout.Wrap(a.Field+": "+a.Reason, "  ", "    ", screen.Width)...)
		}
	}
	if len(r.NotTried) > 0 {
		lines = append(lines, "", "Not tried:")
		for _, what := range r.NotTried {
			lines = append(lines, layout.Wrap(what, "  ", "    ", screen.Width)...)
		}
	}
	if notes := slices.DeleteFunc(slices.Clone(r.Notes), func(n reports.Note) bool { return n.Code == CodeNotTried }); len(notes) > 0 {
		lines = append(append(lines, ""), reports.NoteLines(notes, "", screen.Width)...)
	}
	_, err := fmt.Fprintln(w, strings.Join(lines, "\n"))
	return err
}

// otherFindings lists the findings that the table does not show, and those that are excused.
func (r *Result) otherFindings(width int) (lines []string) {
	for _, f := range r.Findings {
		text := f.String()
		switch {
		case f.Excuse != "":
			text = "accepted: " + text
		case f.Code == CodeNotRecovered || f.Code == CodeDrainBlocked || f.Code == CodeAllReplicasLost:
			continue
		default:
			text = strings.Join(append([]string{text}, f.Details...), "; ")
		}
		lines = append(lines, layout.Wrap(text, "", "  ", width)...)
	}
	if len(lines) > 0 {
		return slices.Insert(lines, 0, "")
	}
	return nil
}

// table has a row for each workload and kind of trial, with the worst trial.
func (r *Result) table(width int) []string {
	rows := [][]string{{"WORKLOAD", "TRIAL (WORST OF)", "LOWEST", "RECOVERED"}}
	for _, w := range r.Workloads {
		name := w.Name
		for _, o := range w.Outcomes {
			trial := o.Trial
			if o.Trials > 1 {
				trial += fmt.Sprintf(" (%d)", o.Trials)
			}
			rows = append(rows, []string{name, trial, fmt.Sprintf("%d of %d", o.Lowest, w.Replicas), o.Recovery(w.Replicas)})
			name = ""
		}
	}
	return layout.Table(rows, func(int) bool { return false }, width)
}

// Recovery returns the words of the table's last column. replicas is that of the outcome's workload.
func (o Outcome) Recovery(replicas int) string {
	switch {
	case o.Blocked:
		return "drain blocked"
	case !o.Recovered && o.Trial == rollOut:
		return "never finishes"
	case !o.Recovered:
		return "not in " + strings.TrimSuffix(o.watched.Truncate(time.Minute).String(), "0s")
	case o.Lowest >= replicas:
		return "not affected"
	}
	return "after " + time.Duration(o.RecoverySeconds*float64(time.Second)).Round(time.Second).String()
}
