package refs

import "github.com/fauxkube/fauxkube/reports"

// reword lets a test replace the messages of all runs, to show that no verdict and no grouping depends on them. Otherwise it is nil.
var reword func(string) string

// SetReword installs the function through which all messages pass, or removes it if it is nil. Call it while no run is going on.
// It is not in a test file, because Go would then compile every package above this one again for the test.
func SetReword(f func(string) string) { reword = f }

// Reword returns a message as a run reports it. An empty message stays empty.
func Reword(message string) string {
	if reword == nil || message == "" {
		return message
	}
	return reword(message)
}

// RewordFinding passes the message of a finding through Reword.
func RewordFinding(f reports.Finding) reports.Finding {
	f.Message = Reword(f.Message)
	return f
}

// RewordReport passes the messages of a report's rows and notes through Reword.
func RewordReport(r *reports.Report) {
	if reword == nil {
		return
	}
	r.Partial = Reword(r.Partial)
	for i := range r.Timeline {
		s := &r.Timeline[i]
		s.Output, s.Error, s.Tolerated = Reword(s.Output), Reword(s.Error), Reword(s.Tolerated)
	}
	for i := range r.Expectations {
		r.Expectations[i].Message = Reword(r.Expectations[i].Message)
	}
	for i := range r.Measures {
		r.Measures[i].Message = Reword(r.Measures[i].Message)
	}
	notes := r.NoteValues
	r.NoteValues, r.Notes, r.TrafficNotes = nil, nil, nil
	for _, n := range notes {
		n.Message = Reword(n.Message)
		r.AddNote(n)
	}
}
