package fit

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
)

// shownNodes is the number of nodes that the terminal shows unless it is verbose.
const shownNodes = 12

// WriteTerminal prints the number, what stops the next replica, where the replicas go, and the notes.
func (r *Room) WriteTerminal(w io.Writer, screen reports.Screen) error {
	lines := layout.Wrap(r.headline(), "", "", screen.Width)
	var requests []string
	for _, name := range api.SortedKeys(r.Requests) {
		if q := r.Requests[name]; !q.IsZero() {
			requests = append(requests, string(name)+" "+q.String())
		}
	}
	if len(requests) > 0 {
		lines = append(lines, layout.Wrap("Each requests "+strings.Join(requests, ", ")+".", "", "", screen.Width)...)
	}
	lines = paragraph(lines, r.stopLines(screen.Width))
	if r.More > 0 {
		lines = paragraph(paragraph(lines, r.poolTable(screen.Width)), r.nodeTable(screen))
	}
	saturation, notes := reports.SaturationLines(r.Notes, screen.Width)
	return writeLines(w, append(saturation, paragraph(lines, reports.NoteLines(notes, "", screen.Width))...))
}

// paragraph appends more lines after an empty one, if there are any.
func paragraph(lines, more []string) []string {
	if len(more) == 0 {
		return lines
	}
	return append(append(lines, ""), more...)
}

func writeLines(w io.Writer, lines []string) error {
	_, err := fmt.Fprintln(w, strings.Join(lines, "\n"))
	return err
}

func (r *Room) headline() string {
	number, more, verb := strconv.Itoa(r.More), " more", "fit"
	switch {
	case r.Stop.Cause == StopLimit:
		number = "At least " + number
	case r.More == 0:
		number = "No"
	}
	if r.Replicas == 0 {
		more = ""
	}
	noun := "replicas"
	if r.More <= 1 {
		noun, verb = "replica", "fits"
	}
	text := fmt.Sprintf("%s%s %s of %s %s", number, more, noun, r.Workload, verb)
	if r.Replicas > 0 {
		text += fmt.Sprintf(" beside today's %d", r.Replicas)
	}
	if r.Short() {
		text += fmt.Sprintf(". That is too few for the %d that the manifests want", r.Wanted)
	}
	return text + "."
}

func (r *Room) stopLines(width int) []string {
	switch stop := &r.Stop; {
	case stop.Cause == StopLimit:
		return []string{"Counting stopped there; --limit raises that number."}
	case stop.Cause == StopAdmission:
		return layout.Wrap("The API server refuses the next one: "+stop.Message, "", "  ", width)
	case len(stop.Reasons) == 0:
		return layout.Wrap("What stops the next one: "+stop.Message, "", "  ", width)
	}
	lines := []string{fmt.Sprintf("The scheduler finds no node for the next one among %s:", layout.Count(len(r.Nodes), "node"))}
	digits := len(strconv.Itoa(r.Stop.Reasons[0].Nodes))
	for _, reason := range r.Stop.Reasons {
		first := fmt.Sprintf("  %*d ", digits, reason.Nodes)
		lines = append(lines, layout.Wrap(reason.Reason, first, strings.Repeat(" ", len(first)), width)...)
	}
	return lines
}

func (r *Room) poolTable(width int) []string {
	if len(r.Pools) < 2 {
		return nil
	}
	rows := [][]string{{"POOL", "NODES", "MORE"}}
	for _, p := range r.Pools {
		rows = append(rows, []string{orDash(p.Name), strconv.Itoa(p.Nodes), strconv.Itoa(p.More)})
	}
	return layout.Table(rows, func(column int) bool { return column > 0 }, width)
}

// nodeTable lists the nodes that get replicas, those with most first. A verbose screen shows all nodes.
func (r *Room) nodeTable(screen reports.Screen) []string {
	nodes := slices.DeleteFunc(slices.Clone(r.Nodes), func(n NodeRoom) bool { return n.More == 0 && !screen.Verbose })
	slices.SortStableFunc(nodes, func(a, b NodeRoom) int { return b.More - a.More })
	shown := len(nodes)
	if !screen.Verbose {
		shown = min(shown, shownNodes)
	}
	rows := [][]string{{"NODE", "POOL", "ZONE", "MORE", "THEN"}}
	for _, n := range nodes[:shown] {
		rows = append(rows, []string{n.Name, orDash(n.Pool), orDash(n.Zone), strconv.Itoa(n.More), orDash(strings.Join(n.Reasons, ", "))})
	}
	lines := layout.Table(rows, func(column int) bool { return column == 3 }, screen.Width)
	if shown < len(nodes) {
		lines = append(lines, fmt.Sprintf("and %d more; -v lists all nodes", len(nodes)-shown))
	}
	return lines
}

func orDash(text string) string {
	if text == "" {
		return "-"
	}
	return text
}
