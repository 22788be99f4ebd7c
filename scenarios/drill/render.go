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
		if _, err := fmt.Fprintln(w, strings.Join(layout.Wrap(r.whyNotTried(), "", "", screen.Width), "\n")); err != nil {
			return err
		}
		return r.NotReady.WriteTerminal(w, screen)
	}
	saturation, _ := reports.SaturationLines(r.Notes, screen.Width)
	_, err := fmt.Fprintln(w, strings.Join(append(saturation, r.lines(screen)...), "\n"))
	return err
}

// whyNotTried returns a sentence about NotReady.
func (r *Result) whyNotTried() string {
	reason := "The application never became ready, so that nothing else was tried."
	if r.changed {
		reason = "The change never became ready, so that nothing else was tried."
	}
	if !slices.ContainsFunc(r.NotReady.Findings(), func(f reports.Finding) bool { return f.Code != reports.CodeIneffective }) {
		reason = "The application became ready, but some of its objects do not work, so that nothing was tried."
	}
	if first := r.NotReady.Findings(); len(first) > 0 && first[0].Source == reports.SourcePromise {
		reason = "A guarantee of the cluster was violated before the first trial, so that nothing was tried."
	}
	if first := r.NotReady.Findings(); len(first) > 0 && first[0].Source == reports.SourceController {
		reason = "A controller broke down before the first trial, so that nothing was tried."
	}
	if len(r.Inactive) > 0 {
		reason = "No component handles some of the objects, so that nothing was tried. To try the rest, add --accept-inactive " + strings.Join(r.Inactive, ",") + "."
	}
	return reason
}

func (r *Result) lines(screen reports.Screen) []string {
	if r.Cluster != nil {
		return r.clusterLines(screen)
	}
	heading := fmt.Sprintf("%d trials on %d nodes, each in a run of its own", r.Trials, r.Nodes)
	if r.Trials == 1 {
		heading = fmt.Sprintf("1 trial on %d nodes", r.Nodes)
	}
	lines := slices.Concat([]string{heading}, r.answer().Lines("  ", screen), []string{""})
	if r.Trials == 0 {
		lines = []string{"Nothing was tried."}
	} else {
		lines = append(lines, r.table(screen.Width)...)
	}
	return slices.Concat(lines, r.otherFindings(screen), adviceLines(r.Workloads, screen.Width), r.noteLines(screen))
}

// list returns indented texts under a heading, or nothing if there are none.
func list(heading string, texts []string, width int) (lines []string) {
	if len(texts) > 0 {
		lines = []string{"", heading}
	}
	for _, text := range texts {
		lines = append(lines, layout.Wrap(text, "  ", "    ", width)...)
	}
	return lines
}

func adviceLines(workloads []*Workload, width int) (lines []string) {
	for _, w := range workloads {
		var texts []string
		for _, a := range w.Advice {
			texts = append(texts, a.Field+": "+a.Reason)
		}
		lines = append(lines, list("To change in "+w.Name+":", texts, width)...)
	}
	return lines
}

// noteLines lists what was not tried, and the notes that have no other place.
func (r *Result) noteLines(screen reports.Screen) []string {
	lines := list("Not tried:", r.NotTried, screen.Width)
	notes := slices.DeleteFunc(slices.Clone(r.Notes), func(n reports.Note) bool {
		return n.Code == CodeNotTried || n.Code == reports.CodeSaturated || slices.ContainsFunc(sections(), func(s section) bool { return s.code == n.Code })
	})
	if len(notes) > 0 {
		lines = append(lines, "")
	}
	if r.Cluster == nil || screen.Verbose {
		return append(lines, reports.NoteLines(notes, "", screen.Width)...)
	}
	for _, n := range notes {
		lines = append(lines, layout.Abridge(n.Message, "note: ", "  ", screen.Width, noteHeight)...)
	}
	return lines
}

// otherFindings lists the findings that the table does not show, and those that are excused.
func (r *Result) otherFindings(screen reports.Screen) (lines []string) {
	excused, limit := 0, len(r.Findings)
	if r.Cluster != nil && !screen.Verbose {
		limit = shownWorkloads
	}
	for _, f := range r.Findings {
		text := f.String()
		if f.Excuse != "" {
			excused++
		}
		switch {
		case f.Excuse != "" && excused > limit:
			continue
		case f.Excuse != "":
			text = "accepted: " + text
			if reason := r.reasons[f]; reason != "" {
				text += ": " + reason
			}
		case r.reasons[f] != "":
			text += ": " + r.reasons[f]
		case f.Code == CodeNotRecovered || f.Code == CodeDrainBlocked || f.Code == CodeAllReplicasLost:
			continue
		default:
			text = strings.Join(append([]string{text}, f.Details...), "; ")
		}
		lines = append(lines, layout.Wrap(text, "", "  ", screen.Width)...)
	}
	if excused > limit {
		lines = append(lines, fmt.Sprintf("accepted: %d more; --verbose shows all", excused-limit))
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
			rows = append(rows, o.row(name, w.Replicas))
			name = ""
		}
	}
	return layout.Table(rows, func(int) bool { return false }, width)
}

// row is an outcome's row of the table. "(12 for 50)" says that 12 trials stand for 50.
func (o Outcome) row(workload string, replicas int) []string {
	trial := o.Trial
	if o.Covered > o.Trials {
		trial += fmt.Sprintf(" (%d for %d)", o.Trials, o.Covered)
	} else if o.Trials > 1 {
		trial += fmt.Sprintf(" (%d)", o.Trials)
	}
	return []string{workload, trial, fmt.Sprintf("%d of %d", o.Lowest, replicas), o.Recovery(replicas)}
}

// Recovery returns the words of the table's last column. replicas is that of the outcome's workload.
func (o Outcome) Recovery(replicas int) string {
	switch {
	case o.Blocked:
		return "drain blocked"
	case !o.Recovered && o.Trial == rollOut:
		return "never finishes"
	case o.NotSimulated:
		return "not simulated"
	case o.Never:
		return "never"
	case !o.Recovered && o.Missing > 0:
		return "not in 1h" // watchLimit
	case !o.Recovered && o.watched < time.Minute:
		return "not in " + o.watched.Truncate(time.Second).String()
	case !o.Recovered:
		return "not in " + strings.TrimSuffix(o.watched.Truncate(time.Minute).String(), "0s")
	case o.Lowest >= replicas:
		return "not affected"
	}
	return "after " + time.Duration(o.RecoverySeconds*float64(time.Second)).Round(time.Second).String()
}
