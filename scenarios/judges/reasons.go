package judges

import (
	"fmt"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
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

// NewCause returns a cause.
func NewCause(reason reports.Reason, text string) Cause { return Cause{Reason: reason, Text: text} }

// NewCausef returns a cause with a formatted text.
func NewCausef(reason reports.Reason, format string, args ...any) Cause {
	return NewCause(reason, fmt.Sprintf(format, args...))
}

// Found reports whether something is wrong.
func (c Cause) Found() bool { return c.Reason != "" }

// FindingOf returns a finding about one object.
func FindingOf(code reports.Code, o api.Object, c Cause) reports.Finding {
	return reports.Finding{
		Code: code, Reason: c.Reason, Objects: []reports.Ref{refs.Of(o)}, Object: ObjectName(o), Message: c.Text, Warning: c.Warning,
	}
}

// ObjectName is how findings name an object: deployment default/web.
func ObjectName(o api.Object) string { return refs.Title(refs.Of(o)) }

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

// CauseMessages returns the texts of notes.
func CauseMessages(notes []reports.Note) (all []string) {
	for _, n := range notes {
		all = append(all, n.Message)
	}
	return all
}
