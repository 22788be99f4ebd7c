package configs

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
)

// Codes of notes.
const (
	CodeIgnored      reports.Code = "settings-ignored"
	CodeAssumed      reports.Code = "setting-assumed"
	CodeNotSimulated reports.Code = "setting-not-simulated"
	CodeUnknown      reports.Code = "setting-unknown"
	CodeUnused       reports.Code = "document-ignored"
)

// Reader reads the configuration of one cluster, and collects the notes about it.
type Reader struct {
	// ManyProcesses says that containers may have more than one process, so that limits on processes matter.
	ManyProcesses bool
	// MostLogBytes is the largest size of logs that an image describes.
	MostLogBytes int64
	// SchedulerFile says that the scenario has the file that kube-scheduler's argument config names.
	SchedulerFile bool
	// Minor is the version of Kubernetes. If it is 0, the first file that names one sets it.
	Minor versions.Minor

	read  func(path string) ([]byte, error)
	files []*file
	// ignored has the settings without effect, and notes everything else that a report must say.
	ignored []ignoredSettings
	notes   []reports.Note
	// connectionLimits are judged after the run.
	connectionLimits []connectionLimit
}

// ignoredSettings are the names of settings of one table.
type ignoredSettings struct {
	of    string
	names []string
}

// NewReader returns a Reader that gets the contents of files from read.
func NewReader(read func(path string) ([]byte, error)) *Reader { return &Reader{read: read} }

// Notes says what has been read, but is not simulated as it is written.
func (r *Reader) Notes() []reports.Note {
	notes := slices.Clone(r.notes)
	for _, f := range r.files {
		for _, d := range f.documents {
			if !d.used {
				notes = append(notes, note(reports.Skipped, CodeUnused, d.place(),
					fmt.Sprintf("ignored the document %s: nothing in the scenario uses it", cmp.Or(d.kind, "without a kind"))))
			}
		}
	}
	var lists []string
	for _, i := range r.ignored {
		lists = append(lists, i.of+" "+strings.Join(slices.Sorted(slices.Values(i.names)), ", "))
	}
	if text := strings.Join(lists, "; "); text != "" {
		notes = append(notes, reports.Note{Kind: reports.Skipped, Code: CodeIgnored, Subject: text, Message: "settings that do not change the simulation: " + text})
	}
	return notes
}

// note returns a note about a setting.
func note(kind reports.NoteKind, code reports.Code, s format.Setting, text string) reports.Note {
	message := s.Errorf("%s", text).Error()
	return reports.Note{Kind: kind, Code: code, Subject: message, Message: message}
}

// add adds a note, once however many pools it is about.
func (r *Reader) add(n reports.Note) {
	if !slices.ContainsFunc(r.notes, func(other reports.Note) bool { return other.Code == n.Code && other.Subject == n.Subject }) {
		r.notes = append(r.notes, n)
	}
}

// assume notes what the simulation has in place of a setting's value.
func (r *Reader) assume(s format.Setting, instead string) {
	if !implied(s) {
		r.add(assumption(s, fmt.Sprintf("%s is not simulated: %s", strings.Join(elements(s.Value), ","), instead)))
	}
}

func assumption(s format.Setting, text string) reports.Note {
	return note(reports.Assumed, CodeAssumed, s, text)
}

// ignore lists a setting as one that does not change the simulation.
func (r *Reader) ignore(of string, s format.Setting) {
	if implied(s) {
		return
	}
	i := slices.IndexFunc(r.ignored, func(i ignoredSettings) bool { return i.of == of })
	if i < 0 {
		i, r.ignored = len(r.ignored), append(r.ignored, ignoredSettings{of: of})
	}
	if !slices.Contains(r.ignored[i].names, s.Name) {
		r.ignored[i].names = append(r.ignored[i].names, s.Name)
	}
}

// implied reports whether a setting comes from kind's own defaults, which have no line in the user's file.
func implied(s format.Setting) bool { return s.Line == impliedLine }

// screen returns the settings that are simulated. It notes those that are ignored or assumed, and refuses the others.
func (r *Reader) screen(t *table, given []format.Setting) ([]format.Setting, error) {
	var kept []format.Setting
	var problems []error
	for _, s := range given {
		row, known := t.find(s.Name)
		if (row.class == refused || row.class == assumed) && overridden(s, given) {
			continue
		}
		if row.class == alias {
			s.Name, row.class = row.values[0], simulated
		}
		effective := row.effective(s.Value)
		switch {
		case !known:
			problems = append(problems, s.Errorf("%s", t.unknown(s.Name)))
		case row.class == simulated:
			if f := t.flags.Lookup(s.Name); f != nil && f.Value.Type() == "bool" {
				s.Value = boolean(s.Value)
			}
			kept = append(kept, s)
		case row.class == ignored || len(effective) == 0:
			r.ignore(t.name, s)
		case row.class == assumed:
			r.assume(s, row.explanation)
		default:
			problems = append(problems, row.refusal(t.name, s, effective))
		}
	}
	return kept, errors.Join(problems...)
}

// refusal is the error for a setting that is not simulated. effective are the parts of its value that have an effect.
func (r *row) refusal(of string, s format.Setting, effective []string) error {
	switch {
	case r.explanation != "":
		return s.Errorf("%s has this, but it is not modelled here; %s", of, r.explanation)
	case r.values[0] == "":
		return s.Errorf("%s has this, but it is not modelled here, and it could change the result", of)
	case len(r.values) > 3:
		return s.Errorf("%s is not modelled here, and it could change the result", strings.Join(effective, ","))
	}
	return s.Errorf("%s is not modelled here, and it could change the result: want %s", strings.Join(effective, ","), strings.Join(r.values, " or "))
}

// tolerate turns errors into notes.
func (r *Reader) tolerate(err error) {
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		for _, e := range joined.Unwrap() {
			r.tolerate(e)
		}
	} else if err != nil {
		r.add(reports.Note{Kind: reports.Skipped, Code: CodeNotSimulated, Subject: err.Error(), Message: "left out: " + err.Error()})
	}
}

// overridden reports whether a setting is given again, later and in another place than its file.
func overridden(s format.Setting, all []format.Setting) bool {
	other := last(all, s.Name)
	return other != nil && other.File != s.File
}

// last returns the setting of a name that counts, or nil.
func last(all []format.Setting, name string) *format.Setting {
	for i := range slices.Backward(all) {
		if all[i].Name == name {
			return &all[i]
		}
	}
	return nil
}

// without removes the settings of a name, and those below it.
func without(all []format.Setting, name string) []format.Setting {
	return slices.DeleteFunc(all, func(s format.Setting) bool { return within(s.Name, name) })
}

// derived returns a setting that stands for s.
func derived(s format.Setting, name, value string) format.Setting {
	s.Name, s.Value = name, value
	return s
}
