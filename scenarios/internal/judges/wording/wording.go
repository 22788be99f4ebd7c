// Package wording lets a test replace the messages of all runs, to show that no verdict and no grouping depends on them.
package wording

import "github.com/fauxkube/fauxkube/reports"

// reword is nil except in tests.
var reword func(string) string

// SetReword installs the function through which all messages pass, or removes it if it is nil. Call it while no run is going on.
// It is not in a test file, because Go would then compile every package above this one again for the test.
func SetReword(f func(string) string) { reword = f }

// Text returns a message as a run reports it. An empty message stays empty.
func Text(message string) string {
	if reword == nil || message == "" {
		return message
	}
	return reword(message)
}

// Finding passes the message of a finding through Text.
func Finding(f reports.Finding) reports.Finding {
	f.Message = Text(f.Message)
	return f
}

// Report passes the messages of a report's rows and notes through Text.
func Report(r *reports.Report) {
	if reword == nil {
		return
	}
	r.Partial = Text(r.Partial)
	for i := range r.Timeline {
		s := &r.Timeline[i]
		s.Output, s.Error, s.Tolerated = Text(s.Output), Text(s.Error), Text(s.Tolerated)
	}
	for i := range r.Expectations {
		r.Expectations[i].Message = Text(r.Expectations[i].Message)
	}
	for i := range r.Measures {
		r.Measures[i].Message = Text(r.Measures[i].Message)
	}
	notes := r.NoteValues
	r.NoteValues, r.Notes, r.TrafficNotes = nil, nil, nil
	for _, n := range notes {
		n.Message = Text(n.Message)
		r.AddNote(n)
	}
}
