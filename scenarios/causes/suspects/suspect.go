// Package suspects proposes what may have caused a failure, and what may fix it. It decides nothing: package experiments tries each
// suspect in a run of its own.
//
//	scene.go     what the failed run has consisted of
//	failure.go   what a finding is about, and where its chain points
//	steps.go     steps and their commands
//	edits.go     the fields that a later manifest has changed
//	fields.go    objects, and fields that an object has always had
//	settings.go  the scenario's description of the cluster and of the applications
//	remedies.go  what an object lacks, mostly from the drill's catalogue of patches
//	jobs.go      the defaults that let Jobs overlap
//	replicas.go  other numbers of replicas
//	amounts.go   larger or smaller values, which are better advice than to remove a field
//	words.go     fields and values in sentences
package suspects

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/variation"
)

// Suspect is one thing that may have caused a failure, with the change that takes it away.
type Suspect struct {
	variation.Variation
	Role Role
	Rank Rank
	// Step is the step that did it, or that created Object. It is nil for a setting.
	Step   *Step
	Object reports.Ref
	Field  string
	// Fact is a sentence that names the suspect. It is empty if the change is only advice.
	Fact string
	// Without continues "the failure is gone".
	Without string
	// Advice is the change as an imperative clause, or empty. CanAdvise decides whether it is given. Caveat is a condition for it.
	Advice, Caveat string
	// Parts are the smaller changes of which this one consists.
	Parts []*Suspect
	// Milder are changes that are better advice than this one, the smallest first.
	Milder []*Suspect
	// Restart, if not nil, replaces the change by a restart of the workloads that it has rolled out. If the failure remains with that,
	// the change has only been an occasion.
	Restart *Suspect
	// ID is equal for equal changes.
	ID string

	shown shownField
}

// Role says in which way a suspect takes part in a failure.
type Role int

// Values of Role. If several suspects are confirmed, the one with the first role is the origin.
const (
	Change       Role = iota // a step has changed, added or deleted something
	Condition                // a field has always had its value
	Lack                     // an object lacks a protection
	Setting                  // the scenario configures the cluster so
	Ceiling                  // a container has a limit of resources
	Fault                    // a step has injected a fault or deleted pods
	Presence                 // an object such as a policy has always existed
	Defect                   // the scenario describes an image or an application as broken, or one version as different
	Demand                   // a step has added load or replicas
	Behaviour                // the scenario describes what a program does, and that has met the recorded obstacle
	Circumstance             // nearly every scenario has such a value, as it has requests of resources
	Occasion                 // a step has done something ordinary, such as a restart or a drain
)

// Rank says how early a suspect is tried.
type Rank int

// Values of Rank.
const (
	Blamed   Rank = iota // the record points to it
	Likely               // a decision on the chain has read it, or it suits the symptom
	Unusual              // most scenarios do not have it
	Ordinary             // most scenarios have it
)

// With returns a copy of the suspect that has another role and rank.
func (s *Suspect) With(role Role, rank Rank) *Suspect {
	other := *s
	other.Role, other.Rank = role, rank
	return &other
}

// CanBeCause is false for a change that is only advice.
func (s *Suspect) CanBeCause() bool { return s.Fact != "" }

// IsStanding reports whether the suspect is a state, and not something that a step has done.
func (s *Suspect) IsStanding() bool {
	return !slices.Contains([]Role{Change, Fault, Demand, Occasion}, s.Role)
}
