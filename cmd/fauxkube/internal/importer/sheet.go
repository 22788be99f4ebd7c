package importer

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/reports/wording"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

const (
	codeNoNodes    reports.Code = "import-no-nodes"
	codeNoUsage    reports.Code = "import-no-usage"
	codeOldCluster reports.Code = "import-old-cluster"
)

// Notes says what a twin of the dump will lack. Call it before Scrub, so that the user sees the real names.
func Notes(d *dump.Dump) []reports.Note {
	notes := slices.Clone(d.Notes())
	add := func(code reports.Code, message string) {
		notes = append(notes, reports.Note{Kind: reports.Remark, Code: code, Message: message})
	}
	if countOf(d, api.Nodes) == 0 {
		add(codeNoNodes, "there are no nodes in the file, so no twin can start from it")
	}
	if len(d.Usage) == 0 {
		add(codeNoUsage, "metrics.k8s.io gave no usage, so the twin does not know what containers use")
	}
	if v, err := version.ParseGeneric(d.ServerVersion); err == nil && v.LessThan(version.MajorMinor(1, format.OldestMinor)) {
		add(codeOldCluster, fmt.Sprintf("the cluster is older than v1.%d, and the twin behaves like that version", format.OldestMinor))
	}
	return notes
}

// Sheet says what was written to path. isFile is true if other commands can read it from there.
func Sheet(d *dump.Dump, notes []reports.Note, path string, isFile bool) *sheet.Sheet {
	nodes, pods, hosts := countOf(d, api.Nodes), countOf(d, api.Pods), 0
	for _, o := range d.Objects {
		if _, is := o.GetLabels()["node-role.kubernetes.io/control-plane"]; is && api.ResourceOf(o) == api.Nodes {
			hosts++
		}
	}
	machines, source := units.Count(nodes-hosts, "node"), d.Source
	if hosts > 0 {
		machines += ", " + units.Count(hosts, "control-plane host")
	}
	if d.ServerVersion != "" {
		source += " (" + d.ServerVersion + ")"
	}
	others := units.Count(len(d.Objects)+len(d.Custom)-nodes-pods, "other object")
	s := &sheet.Sheet{Status: sheet.Done, Subject: path}
	s.Reason = fmt.Sprintf("%s, %s and %s were imported from %s", machines, units.Count(pods, "pod"), others, source)
	next := layout.Command("fauxkube", "drill", "--cluster", path, "--html", "drill.html")
	if d.History != nil {
		s.Next, next = factsOf(d.History), layout.Command("fauxkube", "run", "--cluster", path)
	}
	privacy := "Free text is hashed unless the simulation reads it, as it does the paths of volumes, Ingresses and webhooks. " +
		"Names, keys, labels, images and addresses are kept too: --anonymize replaces all of these."
	if d.Anonymized {
		privacy = "Free text is hashed and names are replaced. The numbers and sizes of nodes and pods are the real ones."
	}
	s.Next = append(s.Next, sheet.Fact{Label: "privacy", Text: privacy})
	if isFile && nodes > 0 {
		s.Next = append(s.Next, sheet.Fact{Label: "next", Text: next, Command: true})
	}
	wording.AddNotes(s, notes...)
	return s
}

// factsOf says what a history has and what it lacks.
func factsOf(h *history.History) []sheet.Fact {
	pods := 0
	for _, p := range h.Pods {
		if p.At[history.Created].IsRecorded() || !h.HasFigures() && p.At[history.Running] > 0 {
			pods++
		}
	}
	facts := []sheet.Fact{{Label: "history", Whole: true, Text: fmt.Sprintf("%s from the %s, with %s, %s and %s",
		units.ShortClock(h.End.Duration().Round(time.Second)), h.Source,
		units.Count(len(h.Changes), "change"), units.Count(pods, "new pod"), units.Count(len(h.Rollouts), "roll-out"))}}
	var omitted []string
	for _, o := range h.Omissions {
		omitted = append(omitted, fmt.Sprintf("%s (%d)", o.What, o.Count))
	}
	if len(omitted) > 0 {
		facts = append(facts, sheet.Fact{Label: "not replayed", Text: strings.Join(omitted, "; "), Whole: true})
	}
	return facts
}

func countOf(d *dump.Dump, r *api.Resource) (n int) {
	for _, o := range d.Objects {
		if api.ResourceOf(o) == r {
			n++
		}
	}
	return n
}
