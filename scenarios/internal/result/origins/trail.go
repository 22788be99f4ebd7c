package origins

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// trail leads from an origin to what was asked about. Trails are never changed. A nil trail says that nothing is known.
type trail struct {
	links []link
	// source is where the trail begins, and limit an input that was always so and that the source has run into.
	source, limit source
	// root has the kind of the last obstacle, and what belongs to it.
	root   reports.RootCause
	advice string
	// lasts says that the last obstacle does not pass by itself.
	lasts bool
	// refusal is the link of a refusal or kill that by itself is what was asked about, or nil.
	refusal *link
	// certain says that the record leaves no other source for that refusal.
	certain bool
	// suspects are further inputs of the decisions on the trail, the most suspect first.
	suspects []suspect
	// ofRequests says that the trail ends with lost or slow requests.
	ofRequests bool
}

// suspect is a field that may have had a part in a failure. An empty field stands for the object.
type suspect struct {
	object decision.Object
	field  string
}

// source is a change, or a state that was always so.
type source struct {
	// kind is empty if the source is unknown.
	kind   reports.OriginKind
	step   *Step
	at     sim.Time
	object decision.Object
	field  string
	// creation says that the change created the object. absent says that the field was not set then.
	creation, absent bool
	// disturbs says that the source is a fault or an action on machines, and work that it is a load or requests.
	disturbs, work bool
	// weak says that the change is rarely enough for a failure.
	weak bool
	// told is the link that describes a limit, or nil.
	told *link
}

// link is one step of a trail. Its text continues a sentence about the object, or is a whole one without an object.
type link struct {
	at    sim.Time
	about decision.Object
	text  string
	// minor links are the first to be left out.
	minor bool
	// step is the step that the text names, or nil.
	step *Step
}

// says reports whether two links have the same sentence.
func (l link) says(other link) bool { return l.about == other.about && l.text == other.text }

// then returns the trail with a further link.
func (tr *trail) then(l link) *trail {
	next := tr.clone()
	if !slices.ContainsFunc(next.links, l.says) {
		next.links = append(next.links, l)
	}
	return next
}

func (tr *trail) clone() *trail {
	if tr == nil {
		return &trail{}
	}
	next := *tr
	next.links = slices.Clone(tr.links)
	return &next
}

// continued is then, but keeps a nil trail.
func (tr *trail) continued(l link) *trail {
	if tr == nil {
		return nil
	}
	return tr.then(l)
}

// advising returns the trail with other advice, unless that is empty.
func (tr *trail) advising(advice string) *trail {
	if tr == nil || advice == "" {
		return tr
	}
	next := tr.clone()
	next.advice = advice
	return next
}

// lasting returns the trail as one that does or does not end in a lasting obstacle.
func (tr *trail) lasting(lasts bool) *trail {
	if tr == nil {
		return nil
	}
	next := tr.clone()
	next.lasts = lasts
	return next
}

// known reports whether the trail has reached a source.
func (tr *trail) known() bool { return tr != nil && tr.source.kind != "" }

// unlessOnlyCreation returns nil if a trail only says that an object was created. That is no reason for what later became of it.
func (tr *trail) unlessOnlyCreation() *trail {
	if tr.known() && tr.source.creation && len(tr.links) == 1 {
		return nil
	}
	return tr
}

// after puts the occasion on which an obstacle was met before the obstacle's own trail.
func (tr *trail) after(occasion *trail) *trail {
	next := occasion.clone()
	if tr == nil {
		return next
	}
	for _, l := range tr.links {
		next = next.then(l)
	}
	next.limit, next.advice = tr.source, cmp.Or(tr.advice, next.advice)
	if len(tr.links) > 0 {
		next.limit.told = &tr.links[0]
	}
	next.suspects = tr.suspecting(next.suspects...).suspects
	return next
}

// mostSuspects keeps a trail short if its decisions have inputs for each node.
const mostSuspects = 40

// suspecting returns the trail with further suspects. Nodes are left out, since no manifest has them.
func (tr *trail) suspecting(more ...suspect) *trail {
	if tr == nil {
		return nil
	}
	next := tr.clone()
	next.suspects = slices.Clone(tr.suspects)
	for _, s := range more {
		counts := s.object.Key != "" && s.object.Resource != api.Nodes
		if counts && len(next.suspects) < mostSuspects && !slices.Contains(next.suspects, s) {
			next.suspects = append(next.suspects, s)
		}
	}
	return next
}

// suspectingFields is suspecting for fields of one object.
func (tr *trail) suspectingFields(o decision.Object, fields ...string) *trail {
	for _, field := range fields {
		tr = tr.suspecting(suspect{object: o, field: field})
	}
	return tr
}

// refusedBy returns the trail with a further link, which is a refusal that by itself is the failure.
func (tr *trail) refusedBy(l link, certain bool) *trail {
	next := tr.then(l)
	next.refusal, next.certain = &l, certain
	return next
}

// onlySeen returns the trail as one whose refusal, if it has one, is not enough for the failure.
func (tr *trail) onlySeen() *trail {
	if tr == nil {
		return nil
	}
	next := tr.clone()
	next.refusal, next.certain = nil, false
	return next
}

// aboutRequests returns the trail as one that ends with lost or slow requests.
func (tr *trail) aboutRequests() *trail {
	if tr == nil {
		return nil
	}
	next := tr.clone()
	next.ofRequests = true
	return next
}

// newest returns the trail whose source is the latest, or the first of these.
func newest(all ...*trail) (found *trail) {
	for _, tr := range all {
		if tr != nil && (!found.known() && tr.known() || found == nil || tr.known() && tr.source.at > found.source.at) {
			found = tr
		}
	}
	return found
}

// mostLinks is how many links a cause has.
const mostLinks = 4

// shortened returns at most mostLinks links. It keeps the first and the last, and drops minor ones first.
func (tr *trail) shortened() []link {
	all := slices.Clone(tr.links)
	for len(all) > mostLinks {
		drop := 1 + max(slices.IndexFunc(all[1:len(all)-1], func(l link) bool { return l.minor }), 0)
		all = slices.Delete(all, drop, drop+1)
	}
	return all
}
