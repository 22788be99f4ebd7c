package expressions

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Lookup is a call of get, list or exists with its arguments.
type Lookup struct {
	Resource *api.Resource
	// Key is the argument of get and exists, and empty for list.
	Key    string
	Exists bool
	// Namespace and Selector are the arguments of list. Empty means all.
	Namespace, Selector string
	// field is set if the lookup is that of a field which the schema of a custom kind does not list.
	field string
}

// String returns the call as it is written in an expression.
func (l Lookup) String() string {
	switch {
	case l.field != "":
		return "the field " + l.Resource.Kind + l.field
	case l.Exists:
		return fmt.Sprintf("exists('%s', '%s')", l.Resource.Kind, l.Key)
	case l.Key != "":
		return fmt.Sprintf("get('%s', '%s')", l.Resource.Kind, l.Key)
	case l.Selector != "":
		return fmt.Sprintf("list('%s', '%s', '%s')", l.Resource.Kind, l.Namespace, l.Selector)
	case l.Namespace != "":
		return fmt.Sprintf("list('%s', '%s')", l.Resource.Kind, l.Namespace)
	}
	return fmt.Sprintf("list('%s')", l.Resource.Kind)
}

// Lookups records whether the calls of get, list and exists found anything, over all evaluations of an expression. Calls of
// events are not recorded.
type Lookups struct {
	gets, lists, exists lookups
	// fields says of each field of a custom kind that could not be checked at compile time whether any object had it.
	fields map[Lookup]bool
	// needed says of each service account and namespace that a call of can names whether it has ever existed.
	needed map[Lookup]bool
	// got says of each call of get whether it has ever found its object. It is nil unless TrackGone was called.
	got map[Lookup]bool
	// absent are those of them that the last evaluation did not find.
	absent []Lookup
	// awaited are those whose object has not existed so far.
	awaited []Lookup
}

// TrackGone makes Gone work. It must be called before the first evaluation.
func (l *Lookups) TrackGone() { l.got = map[Lookup]bool{} }

// Gone returns the calls of get that found nothing at the last evaluation, and an object at an earlier one.
func (l *Lookups) Gone() []Lookup {
	return slices.DeleteFunc(slices.Clone(l.absent), func(what Lookup) bool { return !l.got[what] })
}

func (l *Lookups) noteGet(what Lookup, found bool) {
	if l.gets.note(what, found); l.got == nil {
		return
	}
	before, isKnown := l.got[what]
	if l.got[what] = before || found; found {
		return
	}
	if l.absent = append(l.absent, what); !isKnown {
		l.awaited = append(l.awaited, what)
	}
}

// noteArrivals forgets the awaited objects that exist now, or whose names are computed. The evaluation may not have come to their get.
func (p *Program) noteArrivals(v View) {
	p.Found.awaited = slices.DeleteFunc(p.Found.awaited, func(l Lookup) bool {
		exists := p.Found.got[l]
		if !exists && !slices.Contains(p.Found.absent, l) {
			_, exists = v.Get(l.Resource, l.Key)
		}
		return exists || !p.reachOf(l.Resource).keys[l.Key]
	})
}

// NeverGot returns the calls of get with a literal name whose object has never existed. It needs TrackGone and Ranges.Note.
func (l *Lookups) NeverGot() []Lookup { return l.awaited }

func (l *Lookups) noteNeeded(what Lookup, found bool) {
	if l.needed == nil {
		l.needed = map[Lookup]bool{}
	}
	l.needed[what] = l.needed[what] || found
}

func (l *Lookups) noteField(what Lookup, found bool) {
	if l.fields == nil {
		l.fields = map[Lookup]bool{}
	}
	l.fields[what] = l.fields[what] || found
}

// neverFound returns the lookups that are false in a map.
func neverFound(all map[Lookup]bool) (missed []Lookup) {
	for what, found := range all { //sim:unordered sorted below
		if !found {
			missed = append(missed, what)
		}
	}
	slices.SortFunc(missed, func(a, b Lookup) int { return strings.Compare(a.String(), b.String()) })
	return missed
}

// lookups records the calls of one function: whether any found something, and what became of the first few distinct ones.
type lookups struct {
	found bool
	calls []call
}

type call struct {
	Lookup
	// found says that it has ever found something.
	found bool
}

// keptCalls is the maximum length of calls, which are only used for messages.
const keptCalls = 5

func (l *lookups) note(what Lookup, found bool) {
	l.found = l.found || found
	for i := range l.calls {
		if c := &l.calls[i]; c.Lookup == what {
			c.found = c.found || found
			return
		}
	}
	if len(l.calls) < keptCalls {
		l.calls = append(l.calls, call{what, found})
	}
}

// Calls returns the calls of get and list, each once.
func (l *Lookups) Calls() (all []Lookup) {
	for _, c := range append(slices.Clone(l.gets.calls), l.lists.calls...) {
		all = append(all, c.Lookup)
	}
	return all
}

// missed returns the calls that have never found anything.
func (l *lookups) missed() (missed []Lookup) {
	for _, c := range l.calls {
		if !c.found {
			missed = append(missed, c.Lookup)
		}
	}
	return missed
}

// Vacuous returns the calls of get and list that found nothing, if no such call has ever found anything; otherwise nil. With
// onlyGet, calls of list are ignored, and fields of custom objects that were never found count too: they may be misspelt. What a call
// of can needs and has never found always counts.
func (l *Lookups) Vacuous(onlyGet bool) []Lookup {
	if missed := neverFound(l.needed); len(missed) > 0 {
		return missed
	}
	if missed := neverFound(l.fields); onlyGet && len(missed) > 0 {
		return missed
	}
	switch {
	case l.gets.found, l.lists.found && !onlyGet:
		return nil
	case onlyGet:
		return l.gets.missed()
	}
	return l.Missed()
}

// Missed returns the calls of get and list that have never found anything.
func (l *Lookups) Missed() []Lookup { return append(l.gets.missed(), l.lists.missed()...) }

// MissedExists returns the calls of exists that have always been false.
func (l *Lookups) MissedExists() []Lookup { return l.exists.missed() }
