package fit

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/wording"
)

// Sheet returns the number, what stops the next replica, and where the replicas go.
func (r *Room) Sheet() *sheet.Sheet {
	if r.Unknown != "" {
		s := &sheet.Sheet{Status: sheet.Undecided, Reason: "the room for " + r.Workload + " is not known"}
		if s.Findings = []sheet.Finding{{Text: r.Unknown}}; r.UpperBound {
			s.Also = []string{fmt.Sprintf("at most %d more fit", r.More)}
		}
		wording.AddNotes(s, r.Notes...)
		return s
	}
	s := &sheet.Sheet{Status: sheet.Done, Reason: r.headline(), Findings: r.obstacle()}
	if r.Short() {
		s.Harms = []sheet.Harm{{Severity: sheet.Degradation, Text: s.Reason, InReason: true}}
	}
	if r.Stop.Cause == StopLimit {
		s.Next = []sheet.Fact{{Label: sheet.Hint, Text: "a higher --limit, at which counting has stopped"}}
	}
	s.Sections = []sheet.Section{
		{Table: r.poolTable()}, {Table: r.nodeTable(true)}, {Title: "Nodes that get no replica", Shown: sheet.Verbose, Table: r.nodeTable(false)},
	}
	wording.AddNotes(s, r.Notes...)
	return s
}

func (r *Room) headline() string {
	number, more, verb := strconv.Itoa(r.More), " more", "fit"
	switch {
	case r.Stop.Cause == StopLimit:
		number = "at least " + number
	case r.More == 0:
		number = "no"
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
		text += fmt.Sprintf(", too few for the %d that the manifests want", r.Wanted)
	}
	return text
}

// obstacle says what stops the next replica.
func (r *Room) obstacle() []sheet.Finding {
	var reasons, requests []string
	for _, reason := range r.Stop.Reasons {
		reasons = append(reasons, fmt.Sprintf("%d %s", reason.Nodes, reason.Reason))
	}
	for _, name := range api.SortedKeys(r.Requests) {
		if q := r.Requests[name]; !q.IsZero() {
			requests = append(requests, string(name)+" "+q.String())
		}
	}
	f := sheet.Finding{Text: "what stops the next one: " + r.Stop.Message, Facts: []sheet.Fact{{Label: "each requests", Text: strings.Join(requests, ", ")}}}
	switch {
	case r.Stop.Cause == StopLimit:
		return nil
	case r.Stop.Cause == StopAdmission:
		f.Text = "the API server refuses the next one: " + r.Stop.Message
	case len(reasons) > 0:
		f.Text = "the scheduler finds no node for the next one: " + strings.Join(reasons, ", ")
		f.Facts = append(f.Facts, sheet.Fact{Label: "for more", Text: "add nodes that meet the pod's requests and constraints"})
	}
	return []sheet.Finding{f}
}

func (r *Room) poolTable() [][]sheet.Cell {
	if len(r.Pools) < 2 || r.More == 0 {
		return nil
	}
	var rows [][]string
	for _, p := range slices.SortedStableFunc(slices.Values(r.Pools), func(a, b PoolRoom) int { return b.More - a.More }) {
		rows = append(rows, []string{orDash(p.Name), strconv.Itoa(p.Nodes), strconv.Itoa(p.More)})
	}
	return sheet.Table([]string{"pool", "nodes", "more"}, rows)
}

// nodeTable lists the nodes that get replicas, those with most first, or else the others.
func (r *Room) nodeTable(withReplicas bool) [][]sheet.Cell {
	var rows [][]string
	for _, n := range slices.SortedStableFunc(slices.Values(r.Nodes), func(a, b NodeRoom) int { return b.More - a.More }) {
		if (n.More > 0) == withReplicas {
			rows = append(rows, []string{n.Name, orDash(n.Pool), orDash(n.Zone), strconv.Itoa(n.More), orDash(strings.Join(n.Reasons, ", "))})
		}
	}
	return sheet.Table([]string{"node", "pool", "zone", "more", "then"}, rows)
}

func orDash(text string) string {
	if text == "" {
		return "-"
	}
	return text
}
