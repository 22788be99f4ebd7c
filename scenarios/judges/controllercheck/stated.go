package controllercheck

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/freetext"
)

// Judge compares a state with the one in which a run is to end.
type Judge interface {
	Differences(*State) []Difference
}

// Judges are several judges as one.
type Judges []Judge

// Differences implements Judge.
func (all Judges) Differences(s *State) (found []Difference) {
	for _, j := range all {
		found = append(found, j.Differences(s)...)
	}
	return found
}

// Difference is a number of objects, or a field, that is not as it should be.
type Difference struct {
	Finding reports.Finding
	// Stated is what a scenario file needs in spec.endState to have the same finding.
	Stated format.ObjectState
}

// Stated is spec.endState of a scenario.
type Stated []format.ObjectState

// Differences implements Judge.
func (all Stated) Differences(s *State) (found []Difference) {
	for _, want := range all {
		if want.MaxDeletions != nil {
			continue
		}
		m := matcher(want.Object)
		if want.Unique {
			if i := slices.IndexFunc(s.generated.duplicates, func(d duplicate) bool { return m.MatchString(d.second.String()) }); i >= 0 {
				found = append(found, s.generated.duplicates[i].difference(want.Object))
			}
			continue
		}
		objects := slices.DeleteFunc(slices.Clone(s.stored), func(o stored) bool { return !m.MatchString(o.name) })
		if want.Field == "" {
			if len(objects) != want.Count {
				found = append(found, newDifference(want, objects, nil))
			}
			continue
		}
		want.Values = slices.Sorted(slices.Values(want.Values))
		if got := s.fieldsOf(objects)[want.Field]; !slices.Equal(got, want.Values) {
			found = append(found, newDifference(want, objects, got))
		}
	}
	return found
}

// matcher matches the names that a pattern stands for.
func matcher(pattern string) *regexp.Regexp {
	return regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(strings.ToValidUTF8(pattern, "?")), `\*`, `[^-/.]+`) + "$")
}

// Reasons of findings with the code reports.CodeEndStateDiffers.
const (
	reasonMissing   reports.Reason = "MissingObject"
	reasonSurplus   reports.Reason = "SurplusObject"
	reasonDuplicate reports.Reason = "DuplicateObject"
	reasonField     reports.Reason = "OtherValue"
)

// mostNamed is how many objects or values a message names.
const mostNamed = 4

func newDifference(want format.ObjectState, objects []stored, got []string) Difference {
	f := reports.Finding{Code: reports.CodeEndStateDiffers, Subject: subject(kindOf(want.Object), want.Field), Object: want.Object}
	var names []string
	for _, o := range objects {
		f.Objects, names = append(f.Objects, o.ref), append(names, o.ref.Name)
	}
	if len(objects) == 1 {
		f.Object = objects[0].name
	}
	switch {
	case want.Field != "" && hasFreeText(objects, want.Field, slices.Concat(got, want.Values)):
		f.Reason, f.Message = reasonField, want.Field+hiddenDifference(got, want.Values)
	case want.Field != "":
		f.Reason, f.Message = reasonField, fmt.Sprintf("%s is %s in the end, and %s without faults", want.Field, describe(got), describe(want.Values))
	case want.Count == 0 && len(objects) == 1:
		f.Reason, f.Message = reasonSurplus, "it exists in the end, but not without faults"
	case len(objects) > want.Count:
		f.Reason, f.Message = reasonSurplus, fmt.Sprintf("there are %d in the end (%s), and %d without faults", len(objects), some(names), want.Count)
	case want.Count == 1:
		f.Reason, f.Message = reasonMissing, "it is missing in the end, but exists without faults"
	default:
		f.Reason, f.Message = reasonMissing, fmt.Sprintf("there are %d in the end, and %d without faults", len(objects), want.Count)
	}
	return Difference{Finding: f, Stated: want}
}

// hasFreeText reports whether a report must not show one of the values of a field.
func hasFreeText(objects []stored, field string, values []string) bool {
	return len(objects) > 0 && slices.ContainsFunc(values, func(value string) bool {
		return freetext.IsFree(objects[0].ref.Group, objects[0].ref.Kind, field, value)
	})
}

// hiddenDifference says how a field differs, without its values.
func hiddenDifference(got, want []string) string {
	switch {
	case len(got) == 0:
		return " is not set in the end, but set without faults"
	case len(want) == 0:
		return " is set in the end, but not without faults"
	}
	return " has another value in the end than without faults"
}

func describe(values []string) string {
	if len(values) == 0 {
		return "not set"
	}
	var texts []string
	for i := 0; i < len(values); {
		same := 1
		for i+same < len(values) && values[i+same] == values[i] {
			same++
		}
		text := strconv.Quote(values[i])
		if same > 1 {
			text += fmt.Sprintf(" (%d times)", same)
		}
		texts, i = append(texts, text), i+same
	}
	return some(texts)
}

func some(texts []string) string {
	if more := len(texts) - mostNamed; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(texts[:mostNamed], ", "), more)
	}
	return strings.Join(texts, ", ")
}
