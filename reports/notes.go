package reports

// Note is information that a reader needs to interpret a verdict. It does not change the verdict.
type Note struct {
	Kind NoteKind `json:"kind"`
	Code Code     `json:"code"`
	// Subject distinguishes notes of one code, for example by the ID of a step. It is the same for all seeds.
	Subject string `json:"subject,omitempty"`
	// Objects are the objects concerned.
	Objects []Ref  `json:"objects,omitempty"`
	Message string `json:"message"`
	// Traffic is true if the note says what the requests have not tested. Such notes are printed with the requests.
	Traffic bool `json:"traffic,omitempty"`
}

// NoteKind says how a note limits a verdict.
type NoteKind string

// Values of NoteKind.
const (
	Assumed  NoteKind = "assumed"  // the verdict depends on something that the input does not say
	Skipped  NoteKind = "skipped"  // something was not read, simulated or checked
	Accepted NoteKind = "accepted" // something would have been a finding, but the user allowed it
	Remark   NoteKind = "remark"   // anything else
)

// AddNote adds a note to the report, and its message to Notes or TrafficNotes.
func (r *Report) AddNote(n Note) {
	r.NoteValues = append(r.NoteValues, n)
	if n.Traffic {
		r.TrafficNotes = append(r.TrafficNotes, n.Message)
	} else {
		r.Notes = append(r.Notes, n.Message)
	}
}

// AllNotes returns every note of the run, including assumptions about images, skipped kinds and notes about requests.
func (r *Report) AllNotes() []Note {
	values := map[string]Note{}
	for _, n := range r.NoteValues {
		values[n.Message] = n
	}
	var all []Note
	for _, text := range append(r.remarks(), r.TrafficNotes...) {
		n, ok := values[text]
		if !ok {
			n = Note{Kind: Remark, Subject: text, Message: text}
		}
		all = append(all, n)
	}
	return all
}
