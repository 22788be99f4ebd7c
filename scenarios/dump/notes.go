package dump

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
)

const (
	codeGap          reports.Code = "dump-gap"
	codeAmbiguous    reports.Code = "dump-ambiguous"
	codePartial      reports.Code = "dump-partial"
	codeFilesSkipped reports.Code = "dump-files-skipped"
	codeTextSkipped  reports.Code = "dump-text-skipped"
	codeRedacted     reports.Code = "dump-redacted"
	codeRewound      reports.Code = "dump-rewound"
)

// Notes says what the dump lacks because a list failed or a namespace was left out, and which files were skipped.
func (d *Dump) Notes() (notes []reports.Note) {
	add := func(code reports.Code, subject, message string) {
		notes = append(notes, reports.Note{Kind: reports.Skipped, Code: code, Subject: subject, Message: message})
	}
	// Kinds that are missing for the same reason in the same namespaces share a note.
	kindsBy := map[string][]string{}
	for _, kind := range d.gapsByKind() {
		where := ", in whole or in part"
		if kind[0].Namespace != "" {
			var namespaces []string
			for _, gap := range kind {
				namespaces = append(namespaces, gap.Namespace)
			}
			where = " in " + units.Count(len(namespaces), "namespace") + " (" + some(namespaces, 8) + ")"
		}
		where += ", because the list " + kind[0].reason()
		kindsBy[where] = append(kindsBy[where], kind[0].Kind)
	}
	for _, where := range api.SortedKeys(kindsBy) {
		message := fmt.Sprintf("missing from the dump%s: %s", where, strings.Join(kindsBy[where], ", "))
		if slices.Contains(kindsBy[where], api.Pods.Kind) {
			message += ". " + withoutPods
		}
		add(codeGap, strings.TrimLeft(where, ", "), message)
	}
	if d.Partial {
		add(codePartial, "", "the dump has only some of the cluster's namespaces. "+withoutPods)
	}
	if len(d.ambiguous) > 0 {
		add(codeAmbiguous, "", "the dump may mix several clusters or times: it has different objects of the same name, and only that with the highest "+
			"resourceVersion was read: "+some(d.ambiguous, 5))
	}
	if len(d.Skipped) > 0 {
		add(codeFilesSkipped, "", "files of the dump in which no objects of the cluster were expected or found were not read: "+some(d.Skipped, 5))
	}
	if len(d.skippedText) > 0 {
		add(codeTextSkipped, "", "text between the objects of the dump was not read: "+some(d.skippedText, 5))
	}
	if len(d.redacted) > 0 {
		add(codeRedacted, "", `values that a redactor has masked are read as the word "redacted": in `+some(d.redacted, 3))
	}
	for _, g := range d.Guesses {
		message := "the start of the history is not exact: " + g.What
		if len(g.Objects) > 0 {
			message += fmt.Sprintf(" (%s: %s)", units.Count(len(g.Objects), "object"), some(g.Objects, 5))
		}
		add(codeRewound, g.What, message)
	}
	return notes
}

const withoutPods = "Pods that are missing take no room in the twin, so its nodes have more free than the real ones"

// gapsByKind groups the gaps by kind and reason.
func (d *Dump) gapsByKind() (groups [][]Gap) {
	index := map[Gap]int{}
	for _, gap := range d.Gaps {
		key := Gap{Group: gap.Group, Kind: gap.Kind, Forbidden: gap.Forbidden}
		if _, ok := index[key]; !ok {
			index[key], groups = len(groups), append(groups, nil)
		}
		groups[index[key]] = append(groups[index[key]], gap)
	}
	return groups
}

func (g Gap) reason() string {
	if g.Forbidden {
		return "was forbidden"
	}
	return "failed or was not asked for"
}

// some lists the first names.
func some(names []string, most int) string {
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}
