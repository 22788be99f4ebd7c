package reports

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
)

// CheckCoverage says for how much of a run the check of one guarantee was judging.
type CheckCoverage struct {
	Guarantee Guarantee `json:"guarantee"`
	// JudgedShare is the part of the simulated time, from 0 to 1, in which the check skipped nothing.
	JudgedShare float64 `json:"judgedShare"`
	// Pauses divides the rest of the time by reason.
	Pauses []CheckPause `json:"pauses,omitempty"`
}

// CheckPause is the total time for which a check was paused for one reason.
type CheckPause struct {
	Reason  Reason  `json:"reason"`
	Seconds float64 `json:"seconds"`
}

// CodeChecksPaused is the code of the note that some checks did not judge the whole run.
const CodeChecksPaused Code = "checks-paused"

// SetChecks sets Checks, and adds a note if any of them was paused.
func (r *Report) SetChecks(all []CheckCoverage) {
	r.Checks = all
	r.noteIdleChecks("NeverSeen", "nobody was seen to do the work of their component")
	r.noteIdleChecks("Disabled", "their component or plugin is switched off")
	paused := PausedChecks(all)
	if len(paused) == 0 {
		return
	}
	var reasons []string
	for _, c := range paused {
		for _, p := range c.Pauses {
			if !slices.Contains(reasons, string(p.Reason)) {
				reasons = append(reasons, string(p.Reason))
			}
		}
	}
	least := slices.MinFunc(paused, func(a, b CheckCoverage) int { return cmp.Compare(a.JudgedShare, b.JudgedShare) })
	r.AddNote(Note{Kind: Skipped, Code: CodeChecksPaused, Message: fmt.Sprintf("%d of %d checks paused (%s); each judged at least %s of the run",
		len(paused), len(all), strings.Join(reasons, ", "), JudgedPercent(least.JudgedShare))})
}

// CodeChecksIdle is the code of the note that names checks which have judged nothing.
const CodeChecksIdle Code = "checks-idle"

// noteIdleChecks names the checks that were paused for one reason all the time.
func (r *Report) noteIdleChecks(reason Reason, why string) {
	var names []string
	for _, c := range r.Checks {
		if c.JudgedShare == 0 && len(c.Pauses) == 1 && c.Pauses[0].Reason == reason {
			names = append(names, string(c.Guarantee))
		}
	}
	if len(names) > 0 {
		text := "not checked, because " + why + ": " + strings.Join(names, ", ")
		r.AddNote(Note{Kind: Skipped, Code: CodeChecksIdle, Subject: string(reason), Message: text})
	}
}

// PausedChecks returns the checks that were paused at some time.
func PausedChecks(all []CheckCoverage) []CheckCoverage {
	return slices.DeleteFunc(slices.Clone(all), func(c CheckCoverage) bool { return len(c.Pauses) == 0 })
}

// JudgedPercent rounds down, so that a check that paused never shows 100 %.
func JudgedPercent(share float64) string { return fmt.Sprintf("%.0f %%", math.Floor(100*share)) }
