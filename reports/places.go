package reports

import (
	"fmt"

	"github.com/fauxkube/fauxkube/reports/internal/codes"
)

// Place is a line of one of the user's files. The zero value means that no place is known.
type Place struct {
	// File is relative to the folder in which the command ran, unless the user gave an absolute path.
	File string `json:"file"`
	// Line counts from 1.
	Line int `json:"line"`
}

// String returns file:line, or "" for the zero value.
func (p Place) String() string {
	if p.File == "" {
		return ""
	}
	return fmt.Sprintf("%s:%d", p.File, p.Line)
}

// RelatedPlace is a further place of a finding.
type RelatedPlace struct {
	Place
	// Text says for people what is there.
	Text string `json:"text"`
}

// Places says where objects are written.
type Places map[Ref]Place

// SetPlaces lets two functions set the places of each finding and of each note. They must change nothing else.
func (r *Report) SetPlaces(ofFinding func(*Finding), ofNote func(*Note)) {
	for i := range r.added {
		ofFinding(&r.added[i])
	}
	for i := range r.NoteValues {
		ofNote(&r.NoteValues[i])
	}
	r.eachRow(func(v Verdict, p **Problem, row Finding) {
		if v == Held || *p == nil {
			return
		}
		f := v.judge(nil, *p, row)[0]
		ofFinding(&f)
		problem := **p // A copy, because rows may share theirs.
		problem.Place, problem.Related = f.Place, f.Related
		*p = &problem
	})
}

// Meaning returns what the manual's table of codes says about the code, as Markdown. It is empty for an unknown code.
func (c Code) Meaning() string { return codes.Find(string(c)).Meaning }
