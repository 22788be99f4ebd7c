package reports

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/sheet"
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

// Lines returns the sentence that names the origin, and the links that follow.
func (c *RootCause) Lines() (summary string, chain []string) {
	switch {
	case c.Evidence != nil && c.Evidence.Summary != "":
		return c.Evidence.Summary, c.Evidence.Chain
	case c.Origin != nil && len(c.Origin.Links) > 0:
		return c.Origin.Links[0], c.Origin.Links[1:]
	}
	return c.Text, nil
}

// Facts returns what experiments have shown: the confirmations, a race, and the fixes. c may be nil.
func (c *RootCause) Facts() (all []sheet.Fact) {
	e := c.evidence()
	var ways []string
	for _, confirmed := range e.Confirmed {
		ways = append(ways, confirmed.Text)
	}
	if len(ways) > 0 {
		all = append(all, sheet.Fact{Label: "confirmed", Text: "the failure is gone " + strings.Join(slices.Compact(ways), ", and also ")})
	}
	if len(e.Cleared) > 0 && !c.IsEstablished() {
		steps := e.ClearedTitles
		if steps == nil {
			steps = e.Cleared
		}
		text := "the failure remains without step " + strings.Join(steps, ", or without ")
		all = append(all, sheet.Fact{Label: "ruled out", Text: text})
	}
	if e.Race != nil && c.Basis != ByRace { // Otherwise the summary says it.
		all = append(all, sheet.Fact{Label: "race", Text: e.Race.String()})
	}
	for _, fix := range e.Fixes {
		if e.Shared {
			fix.Effect += fmt.Sprintf(" (seed %d)", e.Seed)
		}
		all = append(all, sheet.Fact{Label: sheet.Try, Text: fix.String()})
	}
	return all
}

// UntriedAdvice returns what may help, or "" if experiments have found a fix or have refuted the advice. c may be nil.
func (c *RootCause) UntriedAdvice() string {
	switch e := c.evidence(); {
	case c == nil, len(e.Fixes) > 0, e.AdviceFailed:
		return ""
	case c.Origin != nil && c.Origin.Advice != "":
		return c.Origin.Advice
	case !c.IsEstablished(), c.Basis == ByExperiment, c.Basis == ByRace:
		return ""
	case c.Origin != nil && c.Origin.Kind != OriginField && !slices.Contains([]CauseKind{CauseWebhook, CauseMissing}, c.Kind):
		return ""
	}
	return c.adviceForKind()
}

func (c *RootCause) adviceForKind() string {
	switch {
	case c.Kind == CauseMissing && c.Object != Ref{}:
		return fmt.Sprintf("add %s to the manifests, or correct its name in the pods' spec", c.Object)
	case c.Kind == CauseImage:
		return fmt.Sprintf("check the name %s, and that the nodes can pull it", c.Subject)
	case c.Kind == CauseScheduling && c.Field == "schedulerName":
		return "correct the pods' schedulerName, or add that scheduler to the cluster"
	case c.Kind == CauseScheduling && c.Field != "" && c.Origin == nil:
		return fmt.Sprintf("check the pods' %s, or add nodes that suit them", c.Field)
	case c.Kind == CauseQuota:
		return fmt.Sprintf("compare what the pods request with spec.hard of %s", c.Object)
	case c.Kind == CauseBudget && c.Object == Ref{}:
		return "have more ready replicas than the disruption budget requires"
	case c.Kind == CauseBudget:
		return fmt.Sprintf("have more ready replicas than %s requires", c.Object)
	case c.Kind == CauseWebhook:
		return fmt.Sprintf("check that the webhook %s has ready pods, and that it allows this object", c.Subject)
	}
	return ""
}

// evidence returns an empty value if there is no evidence. c may be nil.
func (c *RootCause) evidence() Evidence {
	if c == nil || c.Evidence == nil {
		return Evidence{}
	}
	return *c.Evidence
}

// notEstablished says that a cause is unknown, and what was tried. c may be nil.
func (c *RootCause) notEstablished() string {
	switch e := c.evidence(); {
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
