package reports

import (
	"fmt"

	"github.com/fauxkube/fauxkube/reports/units"
)

// CauseBasis says how a cause is known. It is empty in reports of older versions, and if nothing is known.
type CauseBasis string

// Values of CauseBasis.
const (
	ByExperiment   CauseBasis = "experiment"    // the failure went away in a run without the origin
	ByRefusal      CauseBasis = "refusal"       // a component has recorded why it refused or ended something
	ByCriticalPath CauseBasis = "critical-path" // the waits of a time were measured
	ByRace         CauseBasis = "race"          // the failure went away with a small delay, and no origin was confirmed
	OnlySeen       CauseBasis = "seen"          // the links were recorded, but nothing shows that they are the cause
)

// Evidence is a cause in words, with the experiments that were made for it.
type Evidence struct {
	// Summary is a short sentence that names the origin. Chain leads from there to the finding.
	Summary string   `json:"summary,omitempty"`
	Chain   []string `json:"chain,omitempty"`
	// Confirmed has what the failure needs. Each entry was left out or changed in a run of its own, in which the failure went away.
	Confirmed []Confirmation `json:"confirmed,omitempty"`
	// Cleared has the IDs of steps without which the failure remained. It is only set if nothing is confirmed.
	Cleared []string `json:"cleared,omitempty"`
	// ClearedTitles has the same steps for people. Only NamedFindings sets it.
	ClearedTitles []string `json:"clearedTitles,omitempty"`
	// Fixes are changes with which the run was better.
	Fixes []TriedFix `json:"fixes,omitempty"`
	// Shared says that the experiments were made with another seed, and that only the first confirmation was repeated with this one.
	Shared bool `json:"shared,omitempty"`
	// Race is nil unless a small delay of the steps removed the failure.
	Race *Race `json:"race,omitempty"`
	// Experiments is the number of runs that were looked at for this cause, and Seed is their seed.
	Experiments int    `json:"experiments,omitempty"`
	Seed        uint64 `json:"seed,omitempty"`
	// OutOfBudget says that some experiments were not made.
	OutOfBudget bool `json:"outOfBudget,omitempty"`
	// AdviceFailed says that the usual advice for this cause was tried, and did not help.
	AdviceFailed bool `json:"adviceFailed,omitempty"`
}

// Confirmation is a change that removed a failure.
type Confirmation struct {
	// Steps are the IDs of the steps that were left out or changed. If there are several, the failure remained with any of them.
	Steps []string `json:"steps,omitempty"`
	// Field is a field of Object. Without an object, it is a field of the scenario.
	Object Ref    `json:"object,omitzero"`
	Field  string `json:"field,omitempty"`
	// Text continues "the failure is gone", as in "without step deploy".
	Text string `json:"text"`
}

// TriedFix is a change with which a run was better.
type TriedFix struct {
	// Text is an imperative clause, and Effect says how much better the run was.
	Text   string `json:"text"`
	Effect string `json:"effect"`
	// Caveat is a condition that no simulation can check.
	Caveat string `json:"caveat,omitempty"`
}

// String returns the change with its effect.
func (f TriedFix) String() string {
	if f.Caveat != "" {
		return fmt.Sprintf("%s (%s). With that, %s", f.Text, f.Caveat, f.Effect)
	}
	return fmt.Sprintf("%s. With that, %s", f.Text, f.Effect)
}

// Race says with how many seeds a failure occurs.
type Race struct {
	Failed int `json:"failed"`
	Seeds  int `json:"seeds"`
}

// String describes the race in a sentence.
func (r Race) String() string {
	const text = "a small delay of the steps removes the failure"
	if r.Seeds < 2 {
		return text
	}
	return fmt.Sprintf("%s, and it occurs with %d of the %d seeds that were tried", text, r.Failed, r.Seeds)
}

// IsEstablished reports whether the cause is more than what was seen. c may be nil.
func (c *RootCause) IsEstablished() bool {
	return c != nil && c.Basis != OnlySeen && (c.Kind != CauseUntraced || c.Basis == ByRace)
}

// EvidenceOrZero returns an empty value if there is no evidence. c may be nil.
func (c *RootCause) EvidenceOrZero() Evidence {
	if c == nil || c.Evidence == nil {
		return Evidence{}
	}
	return *c.Evidence
}

// NotEstablished says that a cause is unknown, and what was tried. c may be nil.
func (c *RootCause) NotEstablished() string {
	switch e := c.EvidenceOrZero(); {
	case e.Experiments == 0:
		return "not established"
	case e.OutOfBudget:
		return "not established within the budget, after " + units.Count(e.Experiments, "experiment")
	default:
		return "not established after " + units.Count(e.Experiments, "experiment")
	}
}

// CodeNotTraced is the code of a note that says why the search for causes is incomplete.
const CodeNotTraced Code = "not-traced"
