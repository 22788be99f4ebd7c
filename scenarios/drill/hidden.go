package drill

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
)

// reasonHidden is the reason for the verdict of a drill that has a finding of reports.HiddenValue.
const reasonHidden = "the result depends on text that the imported file has only as hashes"

// withholdIfHidden makes the result undecided if it depends on hashed text.
func (r *Result) withholdIfHidden(notes []reports.Note, seed uint64) {
	var failures []reports.Finding
	for _, f := range r.failing() {
		if f.Undecided {
			continue
		}
		// These occur whether or not the change starts a roll-out. The trial of a roll-out starts its own.
		if f.Code == CodeDrainBlocked || f.Code == CodeDestroyed || f.Reason == reasonMistake || slices.Contains(r.trials[f], RollOut) {
			return
		}
		failures = append(failures, f.Finding)
	}
	hidden, depends := reports.HiddenValue(notes, failures)
	if !depends {
		return
	}
	for _, f := range r.failing() {
		f.Undecided = true
	}
	r.Findings = slices.Insert(r.Findings, 0, &reports.Tallied{Finding: hidden, Repeat: r.repeat, Seeds: []uint64{seed}})
	if r.NotReady != nil {
		r.NotReady.Withhold(hidden)
	}
}

// isWithheld reports whether the verdict depends on hashed text.
func (r *Result) isWithheld() bool {
	return len(r.Findings) > 0 && r.Findings[0].Code == reports.CodeHiddenValue
}
