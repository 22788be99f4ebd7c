package reports

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// Note is information that a reader needs to interpret a verdict. It does not change the verdict.
type Note struct {
	Kind NoteKind `json:"kind"`
	Code Code     `json:"code"`
	// Subject distinguishes notes of one code, for example by the ID of a step. It is the same for all seeds.
	Subject string `json:"subject,omitempty"`
	// Place is where the first of Objects is written that has a place.
	Place Place `json:"place,omitzero"`
	// Objects are the objects concerned.
	Objects []Ref  `json:"objects,omitempty"`
	Message string `json:"message"`
	// Traffic is true if the note says what the requests have not tested. Such notes are printed with the requests.
	Traffic bool `json:"traffic,omitempty"`
	// Class is empty if the note has the default class of its code. JSON always has it.
	Class NoteClass `json:"class,omitempty"`
	// Known is true if the version before a change had this note too. It is then not shown in full, and fails nothing.
	Known bool `json:"known,omitempty"`
}

// NoteClass says whether a note is about the user's objects or about the limits of the simulation.
type NoteClass string

// Values of NoteClass.
const (
	ClassDefect     NoteClass = "defect"     // the user's objects would come to harm on a real cluster
	ClassAssumption NoteClass = "assumption" // Fauxkube had to assume something, or has not read, simulated or judged it
	ClassRemark     NoteClass = "remark"     // anything else, such as something that happened in the run
)

// EffectiveClass returns Class, or the default of the note's code.
func (n *Note) EffectiveClass() NoteClass { return cmp.Or(n.Class, n.Code.class()) }

// IsDefect reports whether the note is a defect that is neither known nor accepted.
func (n *Note) IsDefect() bool {
	return n.EffectiveClass() == ClassDefect && !n.Known && n.Kind != Accepted
}

// MarshalJSON adds the default class.
func (n Note) MarshalJSON() ([]byte, error) {
	type plain Note
	n.Class = n.EffectiveClass()
	return json.Marshal(plain(n))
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

// Codes of the notes that AllNotes derives from other fields of a report.
const (
	codeKindsSkipped  Code = "kinds-skipped"
	codeExitsAssumed  Code = "exits-assumed"
	codeUsageAssumed  Code = "usage-assumed"
	codeImagesAssumed Code = "images-assumed"
	codeHeldWithNote  Code = "expectation-note"
	codeMeasureRemark Code = "measure-note"
	// codePlainText is the code of a note that exists only as text, as in reports of older versions. The text is its subject.
	codePlainText Code = "plain-text"
)

// Codes of the notes that say what was assumed in place of the hashed text of a dump. They are never omitted.
const (
	CodeHashedRollOut   Code = "hashed-roll-out"
	CodeHashedUnchanged Code = "hashed-unchanged"
	CodeHashedCondition Code = "hashed-match-condition"
)

// IsAboutHashes reports whether the note says that the dump without hashes could give another verdict.
func (n *Note) IsAboutHashes() bool {
	return n.Code == CodeHashedRollOut || n.Code == CodeHashedUnchanged || n.Code == CodeHashedCondition
}

// AddNote adds a note to the report, and its message to Notes or TrafficNotes.
func (r *Report) AddNote(n Note) {
	if len(r.NoteValues) < len(r.Notes)+len(r.TrafficNotes) {
		r.NoteValues = r.addedNotes()
	}
	r.NoteValues = append(r.NoteValues, n)
	if n.Traffic {
		r.TrafficNotes = append(r.TrafficNotes, n.Message)
	} else {
		r.Notes = append(r.Notes, n.Message)
	}
}

// addedNotes returns NoteValues, followed by the entries of Notes and TrafficNotes that have no value. Those are the last entries,
// because AddNote gives a value to all earlier ones.
func (r *Report) addedNotes() []Note {
	all := slices.Clone(r.NoteValues)
	add := func(texts []string, traffic bool) {
		for _, n := range r.NoteValues {
			if n.Traffic == traffic && len(texts) > 0 {
				texts = texts[1:]
			}
		}
		for _, text := range texts {
			all = append(all, Note{Kind: Remark, Code: codePlainText, Subject: text, Message: text, Traffic: traffic})
		}
	}
	add(r.Notes, false)
	add(r.TrafficNotes, true)
	return all
}

// AllNotes returns every note of the run, including assumptions about images, skipped kinds, and notes about requests and about
// expectations that held. No two of them have the same Code and Subject: a number is appended to a subject that would be repeated.
func (r *Report) AllNotes() []Note {
	added := r.addedNotes()
	all := slices.DeleteFunc(slices.Clone(added), func(n Note) bool { return !IsSaturation(n) })
	list := func(kind NoteKind, code Code, introduction string, names []string) {
		if text := strings.Join(names, ", "); text != "" {
			all = append(all, Note{Kind: kind, Code: code, Subject: text, Message: introduction + ": " + FirstNames(names)})
		}
	}
	c := &r.Cluster
	list(Skipped, codeKindsSkipped, "skipped, not served", c.SkippedKinds)
	list(Assumed, codeExitsAssumed, "assumed to exit after 1s, with code 0 unless described otherwise", c.AssumedExits)
	list(Assumed, codeUsageAssumed, "assumed to use 1m of CPU and 4Mi of memory, where the scenario doesn't say how much", c.AssumedUsage)
	all = append(all, slices.DeleteFunc(added, IsSaturation)...)
	for i := range r.Expectations {
		if e := &r.Expectations[i]; e.Verdict == Held && e.Message != "" {
			all = append(all, Note{Kind: Remark, Code: codeHeldWithNote, Subject: e.ID, Message: e.Title() + ": " + e.Message})
		}
	}
	for i := range r.Measures {
		if m := &r.Measures[i]; m.Verdict == Held && m.Remark != "" && !m.IsUnbounded() {
			all = append(all, Note{Kind: Remark, Code: codeMeasureRemark, Subject: m.ID, Message: m.Title() + " held, but " + m.Remark})
		} else if m.Verdict == Held && m.Remark != "" && m.LastEpisode.IsUncertain() {
			all = append(all, Note{Kind: Remark, Code: codeMeasureRemark, Subject: m.ID, Message: m.Title() + ": " + m.Remark})
		}
	}
	list(Assumed, codeImagesAssumed,
		"assumed of unknown images (100Mi, starts in 1s, answers every probe, exits 1s after SIGTERM; only plain commands are read)", c.DefaultImages)
	seen := map[NoteKey]int{}
	for i := range all {
		all[i].Message = r.withoutHashes(all[i].Message)
		key := all[i].Key()
		if seen[key]++; seen[key] > 1 {
			all[i].Subject = fmt.Sprintf("%s#%d", key.subject, seen[key])
		}
	}
	return all
}

// namesInNote is how many names the message of a note lists. Its subject has all of them.
const namesInNote = 12

// FirstNames lists the first names, and how many more there are.
func FirstNames(names []string) string {
	if len(names) <= namesInNote+1 {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:namesInNote], ", "), len(names)-namesInNote)
}

// NoteKey is equal for the same note in runs with different seeds.
type NoteKey struct {
	code    Code
	subject string
}

// Key returns the value by which the notes of several runs are matched.
func (n *Note) Key() NoteKey { return NoteKey{n.Code, n.Subject} }
