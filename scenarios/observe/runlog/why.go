package runlog

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/sim"
)

// errNoChange is the error of a question about something that did not happen.
var errNoChange = errors.New("no such object was created, assigned to a node or deleted in that time")

// WriteWhy prints how the last change of a matching object within the selection's time came about: what led to it, oldest
// first, and the change itself. Then follows the latest that was said about the object: why it still waits for a node, or
// restarts again and again. If nothing was said, its last write follows.
func (r *Recorder) WriteWhy(w io.Writer, object *Pattern, s *Selection, width int) error {
	for _, t := range slices.Backward(r.turns) {
		if object.matches(t.object) && s.covers(r.since(t.at)) {
			return r.writeCauses(w, &t, s, width)
		}
	}
	return errNoChange
}

// A long story is told by its beginning and its end: so many causes of each.
const storyBegin, storyEnd = 4, 7

func (r *Recorder) writeCauses(w io.Writer, t *turn, s *Selection, width int) error {
	causes := r.causes(t.cause)
	out := &lines{recorder: r, to: w, width: width}
	if left := len(causes) - storyBegin - storyEnd; left > 1 && !s.All {
		out.entries(causes[:storyBegin])
		out.text(fmt.Sprintf("%10s  %d more, which --all shows", "...", left))
		causes = causes[storyBegin+left:]
	}
	out.entries(causes)
	out.line(t.at, t.object+" "+t.what)
	if latest := cmp.Or(r.latest(t, s), r.latestWrite(t, s)); latest != nil {
		out.text("since then, last:")
		out.entries([]*sim.LogEntry{latest})
	}
	return out.err
}

// latest returns the last entry about the object after its change that is no request, such as an Event, or nil.
func (r *Recorder) latest(t *turn, s *Selection) *sim.LogEntry {
	return r.lastAfter(t, s, func(e *sim.LogEntry) bool { return e.Verb == "" })
}

// latestWrite returns the last request that has written the object after its change, or nil.
func (r *Recorder) latestWrite(t *turn, s *Selection) *sim.LogEntry {
	return r.lastAfter(t, s, func(e *sim.LogEntry) bool { return e.Revision != 0 })
}

func (r *Recorder) lastAfter(t *turn, s *Selection, wanted func(*sim.LogEntry) bool) *sim.LogEntry {
	for c := sim.Cause(r.log.Len()); c > t.cause; c-- {
		e := r.log.Entry(c)
		if e.Object == t.object && wanted(e) && !e.Background && e.Time > t.at && s.covers(r.since(e.Time)) {
			return e
		}
	}
	return nil
}

// causes are an entry and those that led to it, oldest first.
func (r *Recorder) causes(c sim.Cause) []*sim.LogEntry {
	var all []*sim.LogEntry
	for c != 0 {
		e := r.log.Entry(c)
		all, c = append(all, e), e.Cause
	}
	slices.Reverse(all)
	return all
}

// Line is a part of a story: when something happened since the steps began, and what.
type Line struct {
	At   time.Duration
	Text string
	// Object is what it is about, as kind/namespace/name, or "".
	Object string
}

func (r *Recorder) lineOf(e *sim.LogEntry) Line { return Line{r.since(e.Time), sentence(e), e.Object} }
