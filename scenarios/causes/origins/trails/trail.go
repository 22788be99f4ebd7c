package trails

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/sim"
)

// Trail leads from an origin to what was asked about. Trails are never changed. A nil trail says that nothing is known.
type Trail struct {
	Links []Link
	// Source is where the trail begins, and Limit an input that was always so and that the source has run into.
	Source, Limit Source
	// Root has the kind of the last obstacle, and what belongs to it.
	Root   reports.RootCause
	Advice string
	// Lasts says that the last obstacle does not pass by itself.
	Lasts bool
	// Refusal is the link of a refusal or kill that by itself is what was asked about, or nil.
	Refusal *Link
	// Certain says that the record leaves no other source for that refusal.
	Certain bool
	// Suspects are further inputs of the decisions on the trail, the most suspect first.
	Suspects []Suspect
	// OfRequests says that the trail ends with lost or slow requests.
	OfRequests bool
}

// Source is a change, or a state that was always so.
type Source struct {
	// Kind is empty if the source is unknown.
	Kind   reports.OriginKind
	Step   *past.Step
	At     sim.Time
	Object decision.Object
	Field  string
	// Creation says that the change created the object. Absent says that the field was not set then.
	Creation, Absent bool
	// Disturbs says that the source is a fault or an action on machines, and Work that it is a load or requests.
	Disturbs, Work bool
	// Weak says that the change is rarely enough for a failure.
	Weak bool
	// Told is the link that describes a limit, or nil.
	Told *Link
}

// Link is one step of a trail. Its text continues a sentence about the object, or is a whole one without an object.
type Link struct {
	At    sim.Time
	About decision.Object
	Text  string
	// Minor links are the first to be left out.
	Minor bool
	// Step is the step that the text names, or nil.
	Step *past.Step
}

// Says reports whether two links have the same sentence.
func (l Link) Says(other Link) bool { return l.About == other.About && l.Text == other.Text }

// Then returns the trail with a further link.
func (tr *Trail) Then(l Link) *Trail {
	next := tr.Clone()
	if !slices.ContainsFunc(next.Links, l.Says) {
		next.Links = append(next.Links, l)
	}
	return next
}

// Clone returns a copy that may be changed. That of a nil trail is empty.
func (tr *Trail) Clone() *Trail {
	if tr == nil {
		return &Trail{}
	}
	next := *tr
	next.Links = slices.Clone(tr.Links)
	return &next
}

// Continued is Then, but keeps a nil trail.
func (tr *Trail) Continued(l Link) *Trail {
	if tr == nil {
		return nil
	}
	return tr.Then(l)
}

// Advising returns the trail with other advice, unless that is empty.
func (tr *Trail) Advising(advice string) *Trail {
	if tr == nil || advice == "" {
		return tr
	}
	next := tr.Clone()
	next.Advice = advice
	return next
}

// Lasting returns the trail as one that does or does not end in a lasting obstacle.
func (tr *Trail) Lasting(lasts bool) *Trail {
	if tr == nil {
		return nil
	}
	next := tr.Clone()
	next.Lasts = lasts
	return next
}

// Known reports whether the trail has reached a source.
func (tr *Trail) Known() bool { return tr != nil && tr.Source.Kind != "" }

// UnlessOnlyCreation returns nil if a trail only says that an object was created. That is no reason for what later became of it.
func (tr *Trail) UnlessOnlyCreation() *Trail {
	if tr.Known() && tr.Source.Creation && len(tr.Links) == 1 {
		return nil
	}
	return tr
}

// After puts the occasion on which an obstacle was met before the obstacle's own trail.
func (tr *Trail) After(occasion *Trail) *Trail {
	next := occasion.Clone()
	if tr == nil {
		return next
	}
	for _, l := range tr.Links {
		next = next.Then(l)
	}
	next.Limit, next.Advice = tr.Source, cmp.Or(tr.Advice, next.Advice)
	if len(tr.Links) > 0 {
		next.Limit.Told = &tr.Links[0]
	}
	next.Suspects = tr.Suspecting(next.Suspects...).Suspects
	return next
}

// mostLinks is how many links a cause has.
const mostLinks = 4

// Shortened returns at most mostLinks links. It keeps the first and the last, and drops minor ones first.
func (tr *Trail) Shortened() []Link {
	all := slices.Clone(tr.Links)
	for len(all) > mostLinks {
		drop := 1 + max(slices.IndexFunc(all[1:len(all)-1], func(l Link) bool { return l.Minor }), 0)
		all = slices.Delete(all, drop, drop+1)
	}
	return all
}
