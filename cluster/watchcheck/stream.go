package watchcheck

import (
	"fmt"
	"slices"
)

// Event is a change as a watch reports it.
type Event struct {
	Revision int64
	Key      Key
	Deleted  bool
	// Content and Previous are compared with those of the history if both are not 0, and Object if both are not nil.
	Content, Previous uint64
	Object            any
}

func (e *Event) String() string {
	if e.Deleted {
		return fmt.Sprintf("the deletion of %s at %d", e.Key, e.Revision)
	}
	return fmt.Sprintf("%s at %d", e.Key, e.Revision)
}

// Look is how a change appears to a watcher.
type Look uint8

// The ways in which a change can appear to a watcher.
const (
	Hidden Look = iota
	Put
	Delete
)

// Everything is the Look function of a watch without a selection.
func Everything(c *Change) Look {
	if c.Deleted {
		return Delete
	}
	return Put
}

// Stream checks one watch from start to end.
type Stream struct {
	history *History
	name    fmt.Stringer
	look    func(*Change) Look
	from    int64
	// place is the position in the history of the first change that is neither received nor reported as missing. open is the
	// revision whose events are being received, or 0.
	place int
	open  int64
	// ahead lists later changes of the open revision that were already received. torn is true if a message ended within the
	// open revision.
	ahead []int
	torn  bool
	// last is the revision of the last event and bookmark that of the last bookmark or list, or 0.
	last, bookmark int64
	// missing lists the events that were skipped. They are reported at the end of the message unless they arrive before.
	missing []missing
	claims  func(Guarantee) bool
}

// missing is an event that a watch skipped.
type missing struct {
	Event
	// after is the revision received before it, or 0 if it should have been the first.
	after    int64
	reported bool
}

// Name is a constant name of a stream.
type Name string

func (n Name) String() string { return string(n) }

// Watch starts to check a watch that begins at a revision. Changes that the history has already dropped are not checked. name
// identifies the watch in messages.
func (h *History) Watch(name fmt.Stringer, from int64, look func(*Change) Look) *Stream {
	return &Stream{history: h, name: name, look: look, from: from, place: h.after(from - 1)}
}

// Only restricts the checks to the guarantees that the watch gives. A watch over HTTP, for example, sends each event in its
// own message.
func (s *Stream) Only(claims func(Guarantee) bool) *Stream {
	s.claims = claims
	return s
}

// Next is the revision at which a new watch must start to continue this one.
func (s *Stream) Next() int64 { return max(s.from, s.last+1, s.bookmark+1) }

// Needs is the oldest revision that the history must keep for this stream.
func (s *Stream) Needs() int64 {
	if s.place < s.history.end() {
		return min(s.Next(), s.history.at(s.place).Revision)
	}
	return s.Next()
}

func (s *Stream) broken(g Guarantee, format string, args ...any) {
	if s.claims == nil || s.claims(g) {
		s.history.found(&Violation{g, s.name.String(), fmt.Sprintf(format, args...)})
	}
}

// Deliver checks the events of a message. more is true if the message is a fragment that the next one continues.
func (s *Stream) Deliver(events []Event, more bool) {
	for i := range events {
		s.event(&events[i])
	}
	if s.torn = false; !more {
		s.Done()
	}
}

// Done marks the end of a message.
func (s *Stream) Done() {
	s.torn = true
	s.reportMissing()
}

// Object is a fast path for the usual event: the next change, with the stored object itself. For any other event it returns
// false and does nothing; the caller must then use Deliver. Done marks the end of the message.
func (s *Stream) Object(o any) bool {
	if s.place >= s.history.end() || len(s.missing) > 0 {
		return false
	}
	c := s.history.at(s.place)
	if c.Object != o || c.Revision == s.open || s.sees(c) != Put {
		return false
	}
	s.place++
	s.open, s.last, s.torn, s.ahead = c.Revision, c.Revision, false, s.ahead[:0]
	return true
}

func (s *Stream) event(e *Event) {
	i := s.find(e)
	switch {
	case e.Revision < s.from:
		s.broken(Resumable, "started at revision %d but sent %v", s.from, e)
	case i < 0 && e.Revision < s.history.begins: // The change was dropped from the history: only the order can be checked.
		if told := max(s.last, s.bookmark); e.Revision < told {
			s.broken(Ordered, "sent %v after revision %d", e, told)
		}
		s.last = max(s.last, e.Revision)
	case i < 0 || !e.tells(s.history.at(i), s.look(s.history.at(i))):
		s.broken(True, "sent %v, which does not match the history", e)
	case e.Revision < s.last:
		s.broken(Ordered, "sent %v after revision %d", e, s.last)
		if !s.comesLate(e) {
			s.broken(Unique, "sent %v again", e)
		}
	case s.told(i) && !s.comesLate(e):
		s.broken(Unique, "sent %v again", e)
	default:
		s.take(e, i)
	}
}

// find returns the position of an event's change in the history, or -1.
func (s *Stream) find(e *Event) int {
	s.skip()
	if s.place < s.history.end() {
		if c := s.history.at(s.place); c.Revision == e.Revision && c.Key == e.Key {
			return s.place
		}
	}
	return s.history.find(e.Revision, e.Key)
}

// sees returns how a change appears in the stream. Changes before its first revision, which may be in the future, are hidden.
func (s *Stream) sees(c *Change) Look {
	if c.Revision < s.from {
		return Hidden
	}
	return s.look(c)
}

// skip advances past changes that are hidden or were already received.
func (s *Stream) skip() {
	for s.place < s.history.end() && (s.sees(s.history.at(s.place)) == Hidden || s.cameAhead(s.place)) {
		s.place++
	}
}

func (s *Stream) cameAhead(place int) bool { return slices.Contains(s.ahead, place) }

// told reports whether a change was received or reported as missing.
func (s *Stream) told(place int) bool { return place < s.place || s.cameAhead(place) }

// tells reports whether an event matches a change as the watcher sees it.
func (e *Event) tells(c *Change, look Look) bool {
	return look != Hidden && (look == Delete) == e.Deleted && agree(c.Content, e.Content) && agree(c.Previous, e.Previous) &&
		(c.Object == nil || e.Object == nil || c.Object == e.Object)
}

func agree(a, b uint64) bool { return a == 0 || b == 0 || a == b }

// comesLate removes an event from the missing ones. It returns false if the event was not missing.
func (s *Stream) comesLate(e *Event) bool {
	i := slices.IndexFunc(s.missing, func(m missing) bool { return m.Revision == e.Revision && m.Key == e.Key })
	if i >= 0 {
		s.missing = slices.Delete(s.missing, i, i+1)
	}
	return i >= 0
}

func (s *Stream) reportMissing() {
	for i := range s.missing {
		m := &s.missing[i]
		switch {
		case m.reported:
		case m.after == 0:
			s.broken(Resumable, "started at revision %d but missed %v", s.from, &m.Event)
		default:
			s.broken(Reliable, "sent revision %d but missed %v", m.after, &m.Event)
		}
		m.reported = true
	}
}

// take records an event that arrived in order.
func (s *Stream) take(e *Event, place int) {
	if e.Revision != s.open {
		s.advanceTo(e.Revision - 1)
		s.open, s.ahead, s.torn = e.Revision, s.ahead[:0], false
	} else if s.torn {
		s.broken(Atomic, "sent %v in a different message than the rest of its revision", e)
	}
	s.torn = false
	if s.last = e.Revision; place == s.place {
		s.place++
	} else if place > s.place {
		s.ahead = append(s.ahead, place)
	}
}

// advanceTo moves the position past a revision. Events up to it that were not received are missing.
func (s *Stream) advanceTo(revision int64) {
	for ; s.place < s.history.end(); s.place++ {
		c := s.history.at(s.place)
		if c.Revision > revision {
			break
		}
		if look := s.sees(c); look != Hidden && !s.cameAhead(s.place) {
			s.missing = append(s.missing, missing{Event: Event{Revision: c.Revision, Key: c.Key, Deleted: look == Delete}, after: max(s.last, s.bookmark)})
		}
	}
	if s.open <= revision {
		s.open, s.ahead = 0, s.ahead[:0]
	}
}

// Bookmark checks a bookmark: all events up to its revision must have been received.
func (s *Stream) Bookmark(revision int64) {
	switch e, ok := s.firstMissing(revision); {
	case revision > s.history.Newest():
		s.broken(Bookmarkable, "reported revision %d, which did not exist yet", revision)
	case revision < s.from-1:
		s.broken(Bookmarkable, "started at revision %d but reported revision %d", s.from, revision)
	case revision < max(s.last, s.bookmark):
		s.broken(Bookmarkable, "reported revision %d after %d", revision, max(s.last, s.bookmark))
	case ok:
		missing := e // Only this copy is allocated on the heap.
		s.broken(Bookmarkable, "reported revision %d before %v", revision, &missing)
	default:
		s.advanceTo(revision)
		s.bookmark = revision
	}
}

// List checks a complete state at a revision, from which the watch continues. state is the sum of StateHash over its objects.
// right is false if the state differs from the history's; the caller can then find the difference. known is false if the
// history no longer has the state at the revision.
func (s *Stream) List(revision int64, state uint64) (right, known bool) {
	switch {
	case revision > s.history.Newest():
		s.broken(Complete, "listed revision %d, which did not exist yet", revision)
	case revision < max(s.last, s.bookmark):
		s.broken(Ordered, "listed revision %d after %d", revision, max(s.last, s.bookmark))
	}
	want, known := s.history.stateAt(revision)
	s.from = revision + 1
	s.place, s.open, s.ahead, s.missing = s.history.after(s.from-1), 0, s.ahead[:0], nil
	s.last, s.bookmark = 0, revision
	return state == want, known
}

// Incomplete reports a list that differs from the state at its revision.
func (s *Stream) Incomplete(revision int64, difference string) {
	s.broken(Complete, "listed revision %d %s", revision, difference)
}

// firstMissing returns the first event up to a revision that was not received.
func (s *Stream) firstMissing(revision int64) (Event, bool) {
	s.skip()
	for i := s.place; i < s.history.end(); i++ {
		c := s.history.at(i)
		if c.Revision > revision {
			break
		}
		if look := s.sees(c); look != Hidden && !s.cameAhead(i) {
			return Event{Revision: c.Revision, Key: c.Key, Deleted: look == Delete}, true
		}
	}
	return Event{}, false
}

// Behind reports whether an event up to the newest revision was not received.
func (s *Stream) Behind() bool {
	_, behind := s.firstMissing(s.history.Newest())
	return behind
}

// ExpectComplete reports all events up to the newest revision that were not received.
func (s *Stream) ExpectComplete() {
	s.advanceTo(s.history.Newest())
	s.reportMissing()
}
