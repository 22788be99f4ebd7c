package fault

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/sim"
)

// The moments of a Trigger. In each, the program's call has not returned yet.
const (
	DuringSync  = "during-sync"  // late in a sync, whose data is not durable
	AfterSync   = "after-sync"   // the data is durable
	AfterRename = "after-rename" // the new name exists, and is not durable
)

const defaultWithin = time.Minute

// Trigger is the operation on a volume for which a ProgramChaos waits. One of any selected pod lets the fault hit them all.
type Trigger struct {
	Moment string `json:"moment" jsonschema:"enum=during-sync,enum=after-sync,enum=after-rename"`
	// Count says which of the matching operations from now on is meant; by default the first.
	Count int `json:"count,omitempty" jsonschema:"minimum=1"`
	// Path is a pattern with *, ** and ?. Without a slash at its beginning, it matches in any folder. A rename has its new path.
	Path string `json:"path,omitempty"`
	// Within is how long the fault waits; by default a minute.
	Within format.Duration `json:"within,omitempty"`
}

// check accepts nil.
func (t *Trigger) check(d *document) error {
	switch {
	case t == nil:
	case t.Moment != DuringSync && t.Moment != AfterSync && t.Moment != AfterRename:
		return d.fail("spec.at", "want the moment %s, %s or %s", DuringSync, AfterSync, AfterRename)
	case t.Count < 0 || t.Within < 0:
		return d.fail("spec.at", "count and within cannot be negative")
	}
	return nil
}

// String is a phrase such as "during sync 3 of *.wal".
func (t *Trigger) String() string {
	text := fmt.Sprint(strings.ReplaceAll(t.Moment, "-", " "), " ", max(t.Count, 1))
	if t.Path != "" {
		text += " of " + t.Path
	}
	return text
}

// waitingFault is a ProgramChaos with a Trigger. It ends by itself, because only it knows when its duration begins.
type waitingFault struct {
	*injection
	spec     *ProgramChaos
	programs containers.ProgramSelection
	cause    sim.Cause
	// seen counts the matching operations.
	seen int
	end  sim.Timer
	// release lets the run end.
	release func()
}

func (c *ProgramChaos) await(i *injection, programs containers.ProgramSelection) {
	w := &waitingFault{injection: i, spec: c, programs: programs, cause: i.Simulation.World().Cause(), release: i.run().Hold()}
	glob := cmp.Or(c.At.Path, "**")
	if !strings.HasPrefix(glob, "/") {
		glob = "**/" + glob
	}
	pattern := compileGlob(glob)
	disarm := i.Cluster.Containers().AwaitSync(&containers.SyncTrigger{
		Programs: programs, Renames: c.At.Moment == AfterRename, During: c.At.Moment == DuringSync, Fire: w.fire,
		Matches: func(path string) bool {
			if !pattern.MatchString(path) {
				return false
			}
			w.seen++
			return w.seen >= c.At.Count // A program may end during the operation that was meant.
		},
	})
	within := cmp.Or(c.At.Within.Duration(), defaultWithin)
	missed := func() string {
		return idle(fmt.Sprintf("the moment %v did not come within %v (matching operations: %d)", c.At, within, w.seen))()
	}
	i.actsLater, i.endsItself = true, true
	i.hit(fmt.Sprintf("%s of %s %v", c.Action, strings.Join(programs.Pods, ", "), c.At), missed, disarm)
	w.endAfter(within)
}

func (w *waitingFault) fire(pod, path string) {
	w.Simulation.World().Because(w.cause)
	acted := w.acts()
	w.done.lifts = nil
	w.done.evidence = nil
	w.done.Victims = nil
	w.spec.strike(w.injection, w.programs)
	acted(&w.done)
	moment := strings.ReplaceAll(w.spec.At.Moment, "-", " the ")
	w.run().Note(fmt.Sprintf("%s of %s in pod %s: %s", moment, path, pod, strings.Join(w.done.Victims, ", ")))
	w.Simulation.Cancel(w.end)
	w.endAfter(w.spec.Duration.Duration())
}

func (w *waitingFault) endAfter(d time.Duration) {
	w.end = w.Simulation.World().For(scheduleWait).After(d, func() {
		if w.done.onEnd != nil && !w.done.lifted {
			w.done.onEnd()
		}
		w.done.Lift()
		w.release()
	})
}
