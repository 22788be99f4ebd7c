package format

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strconv"
)

// Written says where the user has written a step. It is the zero value unless the scenario includes steps.
type Written struct {
	// File is the file to which the lines of the step refer, and Field the step's path in it.
	File, Field string
	// ScenarioLine is the line in the scenario's file of the step, or of the include that leads to it.
	ScenarioLine int
	// begunBy is the include whose at and after the step has taken, or nil.
	begunBy *Step
}

// FileOf returns the file to which the lines of a step refer.
func (s *Scenario) FileOf(step *Step) string { return cmp.Or(step.Written.File, s.File) }

// mistake returns an error about a field of a step that has Written.
func (s *Step) mistake(field, format string, args ...any) error {
	return &Error{File: s.Written.File, Line: s.Line, Field: s.Written.Field + field, What: fmt.Sprintf(format, args...)}
}

// stepField matches the path of a step, or of a repeated one, and the rest of a field.
var stepField = regexp.MustCompile(`^spec\.steps\[(\d+)\](?:\.steps\[(\d+)\])?(.*)`)

// Relocate changes the errors about Spec.Steps in err so that they name the files and fields that the user has written. It returns
// err, which may be nil, and must be called only once for an error.
func (s *Scenario) Relocate(err error) error {
	for _, part := range partsOf(err) {
		e, ok := errors.AsType[*Error](part)
		if !ok || e.File != s.File {
			continue
		}
		m := stepField.FindStringSubmatch(e.Field)
		if m == nil {
			continue
		}
		step := stepAt(s.Spec.Steps, m[1])
		if m[2] != "" {
			step = stepAt(step.Steps, m[2])
		}
		if by := step.Written.begunBy; by != nil && m[3] == ".after" {
			step, e.Line = by, by.Line
		}
		if step.Written.File != "" {
			e.File, e.Field = step.Written.File, step.Written.Field+m[3]
		}
	}
	return err
}

// stepAt returns an empty step if the list has none with the index.
func stepAt(steps []Step, index string) *Step {
	if i, err := strconv.Atoi(index); err == nil && i < len(steps) {
		return &steps[i]
	}
	return &Step{}
}

// partsOf returns the errors that errors.Join has joined.
func partsOf(err error) (all []error) {
	joined, ok := err.(interface{ Unwrap() []error }) //nolint:errorlint // An error that wraps others has a text of its own.
	if !ok {
		return []error{err}
	}
	for _, part := range joined.Unwrap() {
		all = append(all, partsOf(part)...)
	}
	return all
}

// JoinDistinct joins the errors of several scenarios. It leaves out those about a field that an earlier scenario has reported, as
// scenarios do that include the same steps, and exact repetitions.
func JoinDistinct(ofScenarios ...error) error {
	var all []error
	firstIn, said := map[Error]int{}, map[Error]bool{}
	for i, err := range ofScenarios {
		for _, part := range partsOf(err) {
			if e, ok := errors.AsType[*Error](part); ok && e.Line > 0 {
				place := Error{File: e.File, Line: e.Line, Field: e.Field}
				whole := Error{File: e.File, Line: e.Line, Field: e.Field, What: e.What}
				if first, known := firstIn[place]; known && first < i || said[whole] {
					continue
				}
				firstIn[place], said[whole] = i, true
			}
			all = append(all, part)
		}
	}
	return errors.Join(all...)
}
