package drill

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/manifests/lint"
)

// This file has the entries that accept the deletion of an object, or a mistake in it, in one change.

// Since returns the entries without those for a deletion or a mistake that an old version of the file has too. Both may be nil.
func (a *Accepted) Since(old *Accepted) *Accepted {
	if a == nil || old == nil {
		return a
	}
	rest := &Accepted{file: a.file}
	for _, entry := range a.entries {
		isOld := slices.ContainsFunc(old.entries, func(other *acceptance) bool {
			hasSameSubject := other.Workload == entry.Workload && other.Deleted == entry.Deleted && other.Recreated == entry.Recreated
			hasSameFinding := other.Code == entry.Code && other.Object == entry.Object && other.Part == entry.Part
			return hasSameSubject && hasSameFinding && other.Trial == entry.Trial && other.Reason == entry.Reason
		})
		if isOld {
			rest.spent = append(rest.spent, entry)
		}
		if !isOld || entry.Workload != "" {
			rest.entries = append(rest.entries, entry)
		}
	}
	return rest
}

// spentNotes explains why the entries that name an object do not count. a may be nil.
func (a *Accepted) spentNotes(ref reports.Ref) (notes []reports.Note) {
	for _, entry := range api.Deref(a, Accepted{}).spent {
		if place := fmt.Sprintf("%s:%d", a.file, entry.Line); isNameOf(entry.Deleted+entry.Recreated+entry.Object, ref) {
			message := place + " accepts nothing, because it is from an earlier change; give it a new reason to use it again"
			notes = append(notes, reports.Note{Kind: reports.Remark, Code: CodeAcceptUnused, Subject: place, Message: message})
		}
	}
	return notes
}

func isNameOf(name string, ref reports.Ref) bool {
	return strings.EqualFold(name, ref.String()) || strings.EqualFold(name, nameOf(ref))
}

var objectName = regexp.MustCompile(`^[a-zA-Z0-9]+(/[^/*?\[\s]+){1,2}$`)

// problemOfDeletion is problem for an entry with Deleted or Recreated.
func (a *acceptance) problemOfDeletion() (field, what string) {
	field, name := "deleted", a.Deleted
	if name == "" {
		field, name = "recreated", a.Recreated
	}
	switch {
	case a.Workload != "" || a.Deleted != "" && a.Recreated != "":
		return field, "want one of workload, deleted and recreated"
	case a.Trial != "" || a.Harm != "" || a.Lowest != 0:
		return field, "trial, harm and lowest go with workload"
	case !objectName.MatchString(name):
		return field, fmt.Sprintf("%q: want one object without wildcards, such as persistentvolumeclaim/shop/data", name)
	case strings.TrimSpace(a.Reason) == "" || a.Reason == "WHY":
		return "reason", "want the reason why this is accepted"
	}
	return "", ""
}

// problemOfMistake is problem for an entry with Code, Object or Part.
func (a *acceptance) problemOfMistake() (field, what string) {
	switch {
	case !lint.IsCode(a.Code):
		return "code", fmt.Sprintf("%q: want the code of a rule that needs no run, such as script-syntax", a.Code)
	case a.Workload+a.Deleted+a.Recreated != "" || a.Trial != "" || a.Harm != "" || a.Lowest != 0:
		return "code", "only object, part and reason go with code"
	case !objectName.MatchString(a.Object):
		return "object", fmt.Sprintf("%q: want one object without wildcards, such as deployment/shop/web", a.Object)
	case strings.TrimSpace(a.Reason) == "" || a.Reason == "WHY":
		return "reason", "want the reason why this is accepted"
	}
	return "", ""
}

// deleting returns the entry that accepts the loss of an object, or nil. a may be nil.
func (a *Accepted) deleting(ref reports.Ref) *acceptance {
	return a.naming(ref, func(entry *acceptance) string { return entry.Deleted })
}

// recreating returns the entry which says that the user deletes an object before the change, or nil. a may be nil.
func (a *Accepted) recreating(ref reports.Ref) *acceptance {
	return a.naming(ref, func(entry *acceptance) string { return entry.Recreated })
}

func (a *Accepted) recreates(ref reports.Ref) bool { return a.recreating(ref) != nil }

func (a *Accepted) naming(ref reports.Ref, field func(*acceptance) string) *acceptance {
	for _, entry := range api.Deref(a, Accepted{}).entries {
		if isNameOf(field(entry), ref) {
			return entry
		}
	}
	return nil
}

// excusedBy returns a weakness that only has the verdict of an entry. The entry may be nil.
func (d *drill) excusedBy(entry *acceptance) weakness {
	if entry == nil {
		return weakness{}
	}
	d.used[entry] = true
	return weakness{excused: true, verdict: fmt.Sprintf("%s (%s:%d)", entry.Reason, d.options.Accept.file, entry.Line)}
}
