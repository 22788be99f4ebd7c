// Package reasons says why an object is reported. The diagnosis of package convergence and the checks of package review share it.
package reasons

import (
	"fmt"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// NotReady is the reason for an object about which nothing more is known.
const NotReady reports.Reason = "NotReady"

// Cause says why an object is reported. The zero value means that nothing is wrong.
type Cause struct {
	Reason reports.Reason
	Text   string
	// Warning is that of the finding: see reports.Finding.
	Warning string
}

// New returns a cause.
func New(reason reports.Reason, text string) Cause { return Cause{Reason: reason, Text: text} }

// Newf returns a cause with a formatted text.
func Newf(reason reports.Reason, format string, args ...any) Cause {
	return New(reason, fmt.Sprintf(format, args...))
}

// Found reports whether something is wrong.
func (c Cause) Found() bool { return c.Reason != "" }

// Finding returns a finding about one object.
func Finding(code reports.Code, o api.Object, c Cause) reports.Finding {
	return reports.Finding{
		Code: code, Reason: c.Reason, Objects: []reports.Ref{refs.Of(o)}, Object: Name(o), Message: c.Text, Warning: c.Warning,
	}
}

// Name is how findings name an object: deployment default/web.
func Name(o api.Object) string { return refs.Title(refs.Of(o)) }

// Counted completes the names of findings that have several objects.
func Counted(findings []reports.Finding) []reports.Finding {
	for i := range findings {
		if f := &findings[i]; len(f.Objects) > 1 {
			f.Object += fmt.Sprintf(" and %d more", len(f.Objects)-1)
			f.Objects = refs.Distinct(f.Objects)
		}
	}
	return findings
}

// Messages returns the texts of notes.
func Messages(notes []reports.Note) (all []string) {
	for _, n := range notes {
		all = append(all, n.Message)
	}
	return all
}
