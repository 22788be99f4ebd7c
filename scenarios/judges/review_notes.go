package judges

import (
	"fmt"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// remark returns a note about something that is allowed but probably not intended. subject distinguishes the notes of one code about one
// object, and may be empty.
func remark(code reports.Code, subject, format string, args ...any) reports.Note {
	return reports.Note{Kind: reports.Remark, Code: code, Subject: subject, Message: fmt.Sprintf(format, args...)}
}

// assumption is like remark, for something on which the verdict depends.
func assumption(code reports.Code, subject, format string, args ...any) reports.Note {
	n := remark(code, subject, format, args...)
	n.Kind = reports.Assumed
	return n
}

// about adds the object that a note is about, before those that the note has.
func about(o api.Object, n reports.Note) reports.Note {
	ref := refs.Of(o)
	if n.Subject != "" {
		n.Subject = " " + n.Subject
	}
	n.Subject, n.Message = ref.String()+n.Subject, ObjectName(o)+": "+n.Message
	n.Objects = append([]reports.Ref{ref}, n.Objects...)
	return n
}
