package runlog

import (
	"net/http"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// Broke returns what led to the change of the store with which the run was stopped, oldest first: whatever is checked at each change has
// found it wrong. Of several changes at that moment, one of the given objects counts. Broke returns nil if the run was stopped at another
// moment.
func (r *Recorder) Broke(objects []string) (lines []Line) {
	if len(r.last) == 0 || r.last[0].at != r.end {
		return nil
	}
	i := slices.IndexFunc(r.last, func(c commit) bool {
		return slices.ContainsFunc(c.objects, func(o string) bool { return slices.Contains(objects, o) })
	})
	for _, e := range r.causes(r.last[max(i, 0)].cause) {
		if e.Verb != "" || !e.Background {
			lines = append(lines, r.lineOf(e))
		}
	}
	return lines
}

// Writes returns the last writes to an object up to a moment, also those that were refused because of a conflict.
func (r *Recorder) Writes(object string, to time.Duration, most int) (lines []Line) {
	for c := sim.Cause(r.log.Len()); c > 0 && len(lines) < most; c-- {
		e := r.log.Entry(c)
		if e.Object == object && r.since(e.Time) <= to && (e.Revision != 0 || e.Status == http.StatusConflict) {
			lines = append(lines, r.lineOf(e))
		}
	}
	slices.Reverse(lines)
	return lines
}

// isNews reports whether an entry says what happened to a machine or a program, or what that has noticed: no request, no message.
func isNews(e *sim.LogEntry) bool {
	return !e.Background && e.Verb == "" && !e.IsMessage
}

// Effects returns the first entries that a step led to, without requests: what it did to machines and programs, and what others then noticed.
func (r *Recorder) Effects(step string, most int) (lines []Line) {
	led := make([]bool, r.log.Len()+1)
	for c := sim.Cause(1); int(c) <= r.log.Len() && len(lines) < most; c++ {
		e := r.log.Entry(c)
		if e.Component == "step "+step {
			led[c] = true
			continue
		}
		led[c] = led[e.Cause]
		if led[c] && isNews(e) {
			lines = append(lines, r.lineOf(e))
		}
	}
	return lines
}

// Start returns the line that says that a step begins, or false if it has not.
func (r *Recorder) Start(step string) (Line, bool) {
	for c := sim.Cause(1); int(c) <= r.log.Len(); c++ {
		if e := r.log.Entry(c); e.IsStart && e.Component == "step "+step {
			return r.lineOf(e), true
		}
	}
	return Line{}, false
}

// Turn is a change that people ask about: an object was created, assigned to a node, deleted, or removed.
type Turn struct {
	Line
	// Owner is the object's controller, "" without one.
	Owner string
}

func (r *Recorder) lineOfTurn(t *turn) Line {
	return Line{At: r.since(t.at), Text: t.object + " " + t.what, Object: t.object}
}

// After lists the changes of a resource after a revision, up to a moment.
func (r *Recorder) After(resource *api.Resource, revision int64, to time.Duration) (all []Turn) {
	for i := range r.turns {
		if t := &r.turns[i]; t.resource == resource && t.revision > revision && r.since(t.at) <= to {
			all = append(all, Turn{r.lineOfTurn(t), t.owner})
		}
	}
	return all
}

// Existed returns the names of those objects that have existed, as kind/namespace/name or kind/name.
func (r *Recorder) Existed(objects []reports.Ref) (all []string) {
	existed := map[string]bool{}
	for i := range r.turns {
		existed[r.turns[i].object] = true
	}
	for _, o := range objects {
		if name := o.String(); existed[name] {
			all, existed[name] = append(all, name), false
		}
	}
	return all
}

// OwnerOf names the controller of an object that has existed, "" without one.
func (r *Recorder) OwnerOf(object string) string {
	for i := range r.turns {
		if r.turns[i].object == object {
			return r.turns[i].owner
		}
	}
	return ""
}
