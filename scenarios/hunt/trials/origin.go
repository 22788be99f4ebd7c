package trials

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/memo"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// ID names a trial: the plan of a seed, or what follows from it.
type ID struct {
	Seed uint64 `json:"seed"`
	// Calm selects the run without faults of the block that begins with the seed.
	Calm bool `json:"calm,omitempty"`
	// Variation is 0, except in the results of earlier releases.
	Variation uint64 `json:"variation,omitempty"`
	// Part, if not 0, selects a part of a plan beyond the budget; see plans.Ground.Retries.
	Part int `json:"part,omitempty"`
	// Alone, if not 0, selects an operation of the plan, counted from 1; see plans.Ground.Alone.
	Alone int `json:"alone,omitempty"`
	// WithoutRare leaves out the rare events of the plan.
	WithoutRare bool `json:"withoutRare,omitempty"`
}

// CalmSuffix ends the key of a run without faults.
const CalmSuffix = "/calm"

// WithoutRareSuffix ends the key of a trial with ID.WithoutRare.
const WithoutRareSuffix = "/without-rare"

// Origin is what only the process that has made a trial knows about it.
type Origin struct {
	// Cache is that of the hunt's scenario. It is nil in another process.
	Cache *memo.Cache
	ID    ID
	Items []plans.Item
	// Plan is nil unless a Hunt of this build has drawn the trial.
	Plan *plans.Plan
	// Nodes are the workers that a fault or an operation can hit at any time.
	Nodes []string
	// Added are the names of the steps that are not the scenario's own.
	Added []string
	// OnlyTeaches says that the trial runs for the plans of later seeds, and does not count.
	OnlyTeaches bool
	// LostNodes were lost before it failed. BlamesControlPlane says that its finding is the control plane's doing.
	LostNodes          []string
	BlamesControlPlane bool
	// BlamesRareEvents says that the faults are within the limit, and only rare events excuse its finding.
	BlamesRareEvents bool
	// FailedAt and Services are those of its result.
	FailedAt time.Duration
	Services Services
	// Uncompared may say why the end state is not compared.
	Uncompared string
	// Recording is that of a failed run of this trial, and Replay the one from which Tell takes the controllers.
	Recording, Replay string
	// Sampled, if not nil, says how often the trial fails.
	Sampled *Sample
}

// Sample is what several runs of one trial came to.
type Sample struct {
	Failed, Of int
	Repeats    bool
	// Failure is one of the results with the finding, or nil.
	Failure *Result
}

// mostTries is how often shrinking runs one candidate at most.
const mostTries = 6

// Original reports whether the trial has the plan that was drawn for its seed.
func (i ID) Original() bool { return i == ID{Seed: i.Seed} }

func (i ID) Compare(other ID) int {
	return cmp.Or(cmp.Compare(i.Variation, other.Variation), cmp.Compare(i.Part, other.Part), cmp.Compare(i.Seed, other.Seed),
		cmp.Compare(i.Alone, other.Alone), cmp.Compare(i.Key(), other.Key()))
}

// IsTrigger reports whether a step is a fault, or begins an operation that the hunt has added.
func IsTrigger(t *Trial, step *format.Step) bool {
	_, isFault := step.Do.(steps.Chaos)
	return (isFault || slices.Contains(t.Origin.Added, step.Name)) && !EndsItem(t, step.Name)
}

// EndsItem reports whether a step only ends a fault or an operation of the hunt.
func EndsItem(t *Trial, step string) bool {
	return slices.ContainsFunc(t.Origin.Items, func(i plans.Item) bool { return timeline.IsEndOf(i.Step, step) })
}

// Key names a trial in a part. That of a seed's own plan is the seed.
func (i ID) Key() string {
	if i.Calm {
		return fmt.Sprint(i.Seed, CalmSuffix)
	}
	if i.WithoutRare {
		i.WithoutRare = false
		return i.Key() + WithoutRareSuffix
	}
	if i.Original() {
		return strconv.FormatUint(i.Seed, 10)
	}
	return fmt.Sprintf("%d/%d/%d/%d", i.Seed, i.Variation, i.Part, i.Alone)
}

// Tries is how often a candidate is run before it is taken to hold. One that fails as often as the sample then shows that in six cases of
// seven, unless mostTries cuts this short.
func (s Sample) Tries() int {
	if s.Failed == s.Of {
		return 1
	}
	return min(2*s.Of/max(s.Failed, 1), mostTries)
}

// RareEvents returns the rare events that the hunt has turned on, and that the trial still has.
func RareEvents(t *Trial) []string {
	if t.Origin.Plan == nil {
		return nil
	}
	return slices.DeleteFunc(MustDecode(t).Spec.Rare, func(name string) bool { return !slices.Contains(t.Origin.Plan.Rare, name) })
}
