package expectations

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
)

// codePassedEarly is the code of the note about a wait or an eventually that passed on a state from before a fault.
const codePassedEarly reports.Code = "passed-early"

// FaultActed must be called when a fault acts on some objects. detection is how long the cluster may take to notice it.
func (j *Judge) FaultActed(hit []reports.Ref, detection time.Duration) {
	by := j.simulation.Now().Add(detection)
	j.noticedBy = max(j.noticedBy, by)
	if j.Revision != nil {
		j.faultRevision = j.Revision()
	}
	for _, ref := range hit {
		j.hit[ref] = max(j.hit[ref], by)
	}
}

// Notes returns the warnings about what passed before the cluster had noticed a fault.
func (j *Judge) Notes() []reports.Note { return j.notes }

func (j *Judge) warn(subject, message string, args ...any) {
	j.notes = append(j.notes, reports.Note{Kind: reports.Remark, Code: codePassedEarly, Subject: subject, Message: fmt.Sprintf(message, args...)})
}

// mayBeStale reports whether an expression reads objects that may not show the last fault yet. One that reads the time is exempt, since
// its later values say nothing about the present one.
func (j *Judge) mayBeStale(p *expressions.Program) bool {
	return j.simulation.Now() < j.noticedBy && len(p.Reads) > 0 && !p.ReadsTime
}

// awaitDetection postpones the verdict of an eventually that was true throughout its window, until the cluster has had the time to notice
// the last fault. It must be called when the window closes.
func (t *trial) awaitDetection() {
	c, j := &t.progress, t.judge
	mayBeStale := j.mayBeStale(t.watch.program)
	if c.provisional = !t.decided && c.atFirst && !c.lost && (mayBeStale || t.readsWrongStatus()); !c.provisional {
		return
	}
	const noticed = "the cluster had had the time to notice the fault"
	var conclude func()
	conclude = func() {
		if t.look(); !t.decided && c.interrupted == nil && t.readsWrongStatus() {
			c.deadline = j.after(time.Second, noticed, conclude)
			return
		}
		c.provisional = false
		t.concludeHeld()
	}
	c.deadline = j.after(max(j.noticedBy.Sub(j.simulation.Now()), 0), noticed, conclude)
}

// readsWrongStatus reports whether the expression reads a status that is known to hide a fault, however long ago that was.
func (t *trial) readsWrongStatus() bool {
	p := t.watch.program
	return t.judge.noticedBy > 0 && p.ReadsStatus && !p.ReadsTime && len(t.judge.stillWrong(p.Found.Calls())) > 0
}

// Disturbing must be called before a step changes the cluster. Windows that have closed are not judged by the effects of that step.
func (j *Judge) Disturbing(step string) {
	j.disturbances++
	for _, t := range j.trials {
		if c := &t.progress; c.provisional && !t.decided && c.interrupted == nil {
			states, stale := t.workloads()
			if c.interrupted = (&interruption{step, states}); !stale {
				t.passEarly()
			}
		}
	}
}

// interruption is the first step that began while a verdict was provisional, with the workloads that the expression got at that time.
type interruption struct {
	step   string
	before []workloadState
}

type workloadState struct {
	uid        types.UID
	generation int64
	serving    int
}

// workloads returns the workloads that the expression gets, and whether the status of one counts replicas that do not serve. It returns
// nothing if the expression also reads other objects.
func (t *trial) workloads() (all []workloadState, stale bool) {
	for _, call := range t.watch.program.Found.Calls() {
		o, exists := t.watch.view.Get(call.Resource, call.Key)
		if !exists {
			return nil, false
		}
		replicas, keepsPods := api.ReplicasOf(o)
		serving, known := t.watch.view.Serving(o)
		if !keepsPods || !known {
			return nil, false
		}
		all, stale = append(all, workloadState{o.GetUID(), o.GetGeneration(), serving}), stale || serving < int(replicas.Available)
	}
	return all, stale
}

// changedByStep reports whether a step that began after the window may have changed the value of the expression.
func (t *trial) changedByStep() bool {
	if !t.progress.provisional || t.progress.interrupted == nil {
		return false
	}
	now, _ := t.workloads()
	return !slices.Equal(now, t.progress.interrupted.before)
}

func (t *trial) passEarly() {
	t.judge.warn(t.result.ID, "%s: its window closed, and step %s began, before the cluster was sure to have noticed the last fault",
		t.result.Title(), t.progress.interrupted.step)
	t.progress.provisional = false
	t.concludeHeld()
}

// WarnIfEarly keeps watching a wait that has passed, and adds a note if it becomes false while the cluster notices the last fault.
func (w *Wait) WarnIfEarly(step string) {
	j := w.judge
	passed, until, disturbances := j.simulation.Now(), j.noticedBy, j.disturbances
	w.watch.active = j.mayBeStale(w.watch.program)
	w.watch.look = func() {
		if j.simulation.Now() > until || j.disturbances > disturbances {
			w.Stop()
			return
		}
		var absent *expressions.AbsentError
		if ok, err := w.watch.program.Eval(w.watch.view); !ok && (err == nil || errors.As(err, &absent)) {
			w.Stop()
			j.warn(step, "step %s: the wait was already over at %s, perhaps before the cluster had noticed the last fault: its expression was false at %s",
				step, j.clock(passed), j.clock(j.simulation.Now()))
		}
	}
}
