package hunt

import (
	"context"
	"time"

	"github.com/fauxkube/fauxkube/reports/story"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/endstate"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/shrink"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/surveys"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/tell"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/trials"
)

// The fields and methods of these types are documented in the internal packages, as in: go doc hunt/internal/trials.Trial
type (
	// Budget is what a scenario must survive: how many machines are away or disturbed at a time.
	Budget = plans.Budget
	// Trial is one run: the text of a scenario file, and a seed. It can be sent to another process.
	Trial = trials.Trial
	// EndStateCheck is what a trial needs to compare its end state with that of runs without faults.
	EndStateCheck = endstate.EndStateCheck
	// CommandTimes is an element of EndStateCheck.Commands.
	CommandTimes = command
	// command is its name in the list of the released API.
	command = surveys.Command
	// Result is what a trial came to.
	Result = trials.Result
	// State is the hash of something that a run has reached.
	State = trials.State
	// Runner runs trials, side by side if it can.
	Runner = trials.Runner
	// Here runs trials in this process, one after the other.
	Here = trials.Here
	// Parallel runs trials side by side.
	Parallel = trials.Parallel
	// Finding is why a trial failed.
	Finding = findings.Finding
	// Class says what sort of thing broke.
	Class = findings.Class
	// Shrunk is the smallest trial that was found, and how it was found.
	Shrunk = shrink.Shrunk
)

// DefaultBudget is one node, and a minority of the control plane's hosts.
var DefaultBudget = plans.DefaultBudget

// The classes of findings.
const (
	Promise     = findings.Promise     // a guarantee of Kubernetes that is always checked
	Expectation = findings.Expectation // one of the scenario's
	Step        = findings.Step        // a step of the scenario failed
	Unsettled   = findings.Unsettled   // something is not as desired although all faults have ended
	Undecided   = findings.Undecided   // the run ended without a verdict
	Livelock    = findings.Livelock    // the simulation makes no progress
	Crash       = findings.Crash       // of the simulator
	Controller  = findings.Controller  // a real controller or a built program has failed
	Outage      = findings.Outage      // a workload lost all replicas or a needed majority; see spec.keepServing
)

// Codes of the findings that are about a hunt itself.
const (
	CodeInvalidTrial = findings.CodeInvalidTrial // a drawn scenario cannot run
	CodeNothingShown = findings.CodeNothingShown // no fault took place, or a planted bug was never reached
)

// FoundBy is how the files begin that a hunt writes.
const FoundBy = shrink.FoundBy

// ParseClass returns the class with a name.
func ParseClass(name string) (Class, error) { return findings.ParseClass(name) }

// Shrink leaves out of a trial whatever its finding does not need. The result is never larger, and has failed in the same way.
func Shrink(ctx context.Context, r Runner, t *Trial, want *Finding) (*Shrunk, error) {
	return shrink.Shrink(ctx, r, t, want)
}

// Tell explains why a trial fails. It runs the trial again, with a log, and uses r for [Inevitable]. It makes no experiments. repeat is
// the command that runs the trial. The story contains neither the values of Secrets nor the free text of objects.
func Tell(ctx context.Context, r Runner, t *Trial, f *Finding, repeat string) (*story.Story, error) {
	return tell.Tell(ctx, r, t, f, repeat)
}

// Inevitable finds out when a failure became inevitable. It repeats the trial up to some moments, continues with other random numbers,
// and counts the failures. end is when the trial failed, since the steps began. They began boot after the simulation's start.
func Inevitable(ctx context.Context, r Runner, t *Trial, want *Finding, boot, end time.Duration) ([]story.Chance, error) {
	return tell.Inevitable(ctx, r, t, want, boot, end)
}
