package lint

import (
	"fmt"

	"github.com/fauxkube/fauxkube/reports"
)

// A Kustomization of Flux with postBuild replaces each ${NAME} in its objects. A variable without a value becomes an empty text.

// shadowedVariables returns the objects in which Flux replaces a variable that their own script or container defines.
func (d *Change) shadowedVariables() (all []Mistake) {
	for _, s := range d.Shadowed {
		if s.Meant == "" {
			text := fmt.Sprintf("loses its own variable ${%s}, because Flux replaces that; write $${%[1]s}", s.Variable)
			all = append(all, Mistake{Object: s.Object, Part: s.Variable, Others: []reports.Ref{s.Unit}, Text: text})
		}
	}
	return all
}

// misspelledVariables returns the objects with an undefined variable whose name is nearly that of a defined one.
func (d *Change) misspelledVariables() (all []Mistake) {
	for _, s := range d.Shadowed {
		if s.Meant != "" {
			text := fmt.Sprintf("has the undefined variable ${%s}, which Flux leaves empty; did you mean ${%s}?", s.Variable, s.Meant)
			all = append(all, Mistake{Object: s.Object, Part: s.Variable, Others: []reports.Ref{s.Unit}, Text: text})
		}
	}
	return all
}
