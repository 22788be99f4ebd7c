package hunt

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/proxy"
	"github.com/fauxkube/fauxkube/reports/story"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/observe/runlog"
)

// deeds are what real controllers did in a run, and what faults did to them.
type deeds struct {
	run *scenarios.Execution
	all []deed
	// told are those that tell has chosen.
	told []deed
}

type deed struct {
	at   time.Duration
	text string
	// object is set for a write. Others are turning points, around which the writes are told.
	object string
	// sent is when a write was sent, which is its time in the run's log.
	sent time.Duration
	// deletes is set for a deletion that has succeeded.
	deletes bool
}

const (
	// So many writes are told before and after a turning point, and of the objects that the finding names.
	writesBefore, writesAfter, writesOfFinding = 2, 4, 5
	// mostTurningPoints is how many are told, and mostWithheld how many changes that a controller is not told of.
	mostTurningPoints, mostWithheld = 10, 4
)

func followDeeds(run *scenarios.Execution) *deeds {
	d := &deeds{run: run}
	var withheld []string
	sent := map[*api.Request]time.Duration{}
	run.Cluster().Containers().OnControllerEvent(func(e *proxy.Event) {
		add := func(object, format string, args ...any) {
			d.all = append(d.all, deed{
				run.Now(), e.Image + " " + fmt.Sprintf(format, args...), object, sent[e.Request], object != "" &&
					e.Request.Verb == api.VerbDelete && e.Status < 300,
			})
		}
		switch r := e.Request; e.What {
		case proxy.Sent:
			if r.Verb.Writes() && !e.IsRoutine() {
				sent[r] = run.Now()
			}
		case proxy.Answered:
			if name := writtenObject(e); !e.IsRoutine() {
				add(name, "%s: %d", fault.DescribeWrite(e), e.Status)
				// A watch can be faster than the answer.
				if n := len(d.all); n > 1 && len(withheld) > 0 && withheld[len(withheld)-1] == name && d.all[n-2].object == "" &&
					run.Now()-d.all[n-2].at < 100*time.Millisecond {
					d.all[n-2].at = run.Now()
					d.all[n-2], d.all[n-1] = d.all[n-1], d.all[n-2]
				}
			}
		case proxy.Killed:
			if r == nil {
				add("", "is killed")
			} else {
				add("", "is killed before it gets the answer")
			}
		case proxy.AnswerLost:
			add("", "gets no answer: the connection is reset")
		case proxy.Refused:
			add("", "is refused that write, which has no effect")
		case proxy.Withheld:
			if name := r.Resource.ObjectName(e.Object.GetNamespace(), e.Object.GetName()); len(withheld) < mostWithheld &&
				!e.IsRoutine() && !slices.Contains(withheld, name) {
				withheld = append(withheld, name)
				add("", "is not told that %s %s", name, changeOf(run.Cluster().Store(), r.Resource, e.Object))
			}
		case proxy.Expired:
			add("", "gets 410 Gone for its watch of %s, and never sees the changes in between", r.Resource.Name)
		case proxy.ListedStale:
			add("", "lists %s, and gets them as they were when the fault began", r.Resource.Name)
		}
	})
	return d
}

func writtenObject(e *proxy.Event) string {
	name := e.Request.Name
	if o := cmp.Or(e.Object, e.Request.Object); name == "" && o != nil {
		name = cmp.Or(o.GetName(), o.GetGenerateName()+"?") // The log has the same name for an object that was not created.
	}
	return e.Request.Resource.ObjectName(e.Request.Namespace, name)
}

// changeOf says what has just happened to an object.
func changeOf(store *cluster.Store, r *api.Resource, o api.Object) string {
	now, exists := store.Get(r, api.KeyOf(o))
	switch {
	case !exists || now.GetUID() != o.GetUID():
		return "is gone"
	case o.GetDeletionTimestamp() != nil:
		return "is being deleted"
	}
	return "was written"
}

// tell returns the restarts and faults of controllers, their writes around these, and their last writes of what a finding names.
func (d *deeds) tell(f *findings.Finding) (told []story.Event) {
	all, origin := slices.Clone(d.all), d.run.Simulation().Now().Add(-d.run.Now())
	started := map[string]bool{}
	for _, s := range d.run.Cluster().Containers().ControllerStarts() {
		if started[s.Controller] {
			all = append(all, deed{at: s.Began.Sub(origin), text: s.Controller + " starts again, in pod " + s.Pod})
		}
		if started[s.Controller] = true; s.Exit != nil && s.Exit.Code != 0 {
			all = append(all, deed{
				at: s.Ended.Sub(origin), text: fmt.Sprintf("%s exits with %d: %s", s.Controller, s.Exit.Code,
					findings.General(s.Exit.Message)),
			})
		}
	}
	slices.SortStableFunc(all, func(a, b deed) int { return int(a.at - b.at) })
	chosen := make([]bool, len(all))
	choose := func(from, step, n int, wanted func(*deed) bool) {
		for i := from; i >= 0 && i < len(all) && n > 0; i += step {
			if wanted(&all[i]) {
				chosen[i], n = true, n-1
			}
		}
	}
	isWrite := func(d *deed) bool { return d.object != "" }
	for i, left := 0, mostTurningPoints; i < len(all) && left > 0; i++ {
		if !isWrite(&all[i]) {
			chosen[i], left = true, left-1
			choose(i, -1, writesBefore, isWrite)
			choose(i, 1, writesAfter, isWrite)
		}
	}
	choose(len(all)-1, -1, writesOfFinding, func(d *deed) bool {
		matches, _ := path.Match(f.Object, d.object) // What is no pattern matches nothing.
		return isWrite(d) && matches
	})
	choose(len(all)-1, -1, writesOfFinding, func(d *deed) bool { return d.deletes && d.object == f.Object })
	for i := range all {
		if chosen[i] {
			told = append(told, story.Event{At: all[i].at, Text: all[i].text, Key: true})
			d.told = append(d.told, all[i])
		}
	}
	return told
}

// hasTold reports whether a line of the log is about a write that tell has returned.
func (d *deeds) hasTold(l runlog.Line) bool {
	return l.Object != "" && slices.ContainsFunc(d.told, func(write deed) bool { return write.object == l.Object && write.sent == l.At })
}
