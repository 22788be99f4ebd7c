package origins

import (
	"cmp"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/sim"
)

// chain leads from an origin to what was asked about. Chains are never changed. A nil chain says that nothing is known.
type chain struct {
	Links []link
	// Source is where the chain begins, and Limit an input that was always so and that the source has run into.
	Source, Limit source
	// Root has the kind of the last obstacle, and what belongs to it.
	Root   reports.RootCause
	Advice string
	// Lasts says that the last obstacle does not pass by itself.
	Lasts bool
	// Refusal is the link of a refusal or kill that by itself is what was asked about, or nil.
	Refusal *link
	// Certain says that the record leaves no other source for that refusal.
	Certain bool
	// Suspects are further inputs of the decisions on the chain, the most suspect first.
	Suspects []suspect
	// OfRequests says that the chain ends with lost or slow requests.
	OfRequests bool
}

// source is a change, or a state that was always so.
type source struct {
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
	// Link describes a limit, or nil.
	Link *link
}

// link is one step of a chain. Its text continues a sentence about the object, or is a whole one without an object.
type link struct {
	At    sim.Time
	About decision.Object
	Text  string
	// Minor links are the first to be left out.
	Minor bool
	// Step is the step that the text names, or nil.
	Step *past.Step
}

// sameText reports whether two links have the same sentence.
func (l link) sameText(other link) bool { return l.About == other.About && l.Text == other.Text }

// then returns the chain with a further link.
func (c *chain) then(l link) *chain {
	next := c.clone()
	if !slices.ContainsFunc(next.Links, l.sameText) {
		next.Links = append(next.Links, l)
	}
	return next
}

// clone returns a copy that may be changed. That of a nil chain is empty.
func (c *chain) clone() *chain {
	if c == nil {
		return &chain{}
	}
	next := *c
	next.Links = slices.Clone(c.Links)
	return &next
}

// thenIfAny is like then, but a nil chain stays nil.
func (c *chain) thenIfAny(l link) *chain {
	if c == nil {
		return nil
	}
	return c.then(l)
}

// withAdvice returns the chain with other advice, unless that is empty.
func (c *chain) withAdvice(advice string) *chain {
	if c == nil || advice == "" {
		return c
	}
	next := c.clone()
	next.Advice = advice
	return next
}

// withLasts returns the chain as one that does or does not end in a lasting obstacle.
func (c *chain) withLasts(lasts bool) *chain {
	if c == nil {
		return nil
	}
	next := c.clone()
	next.Lasts = lasts
	return next
}

// hasSource reports whether the chain has reached a source.
func (c *chain) hasSource() bool { return c != nil && c.Source.Kind != "" }

// unlessOnlyCreation returns nil if a chain only says that an object was created. That is no reason for what later became of it.
func (c *chain) unlessOnlyCreation() *chain {
	if c.hasSource() && c.Source.Creation && len(c.Links) == 1 {
		return nil
	}
	return c
}

// after returns the chain of a limit, preceded by the chain of the event that made a workload reach it.
func (c *chain) after(trigger *chain) *chain {
	next := trigger.clone()
	if c == nil {
		return next
	}
	for _, l := range c.Links {
		next = next.then(l)
	}
	next.Limit, next.Advice = c.Source, cmp.Or(c.Advice, next.Advice)
	if len(c.Links) > 0 {
		next.Limit.Link = &c.Links[0]
	}
	next.Suspects = c.withSuspects(next.Suspects...).Suspects
	return next
}

// maxLinks is how many links a cause has.
const maxLinks = 4

// shortened returns at most maxLinks links. It keeps the first and the last, and drops minor ones first.
func (c *chain) shortened() []link {
	all := slices.Clone(c.Links)
	for len(all) > maxLinks {
		drop := 1 + max(slices.IndexFunc(all[1:len(all)-1], func(l link) bool { return l.Minor }), 0)
		all = slices.Delete(all, drop, drop+1)
	}
	return all
}

// basis says how well the record alone supports a chain.
func (c *chain) basis() reports.CauseBasis {
	if c.Refusal != nil {
		return reports.ByRefusal
	}
	return reports.OnlySeen
}

// headline returns the link that names the origin. If a refusal may have other sources, it is the refusal.
func (c *chain) headline() link {
	switch l := c.beginning().Link; {
	case c.Refusal != nil && !c.Certain:
		return *c.Refusal
	case l != nil:
		return *l
	}
	return c.Links[0]
}

// stepIDs returns the steps that a chain names.
func (c *chain) stepIDs() (all []string) {
	for _, l := range c.Links {
		if l.Step != nil && !slices.Contains(all, l.Step.ID) {
			all = append(all, l.Step.ID)
		}
	}
	return all
}

// beginning returns the source that is the origin. A step that has only run into a lasting limit is not; a disturbance is.
func (c *chain) beginning() source {
	isLimit := c.Limit.Kind == reports.OriginField || c.Limit.Kind == reports.OriginLimit
	if c.Lasts && isLimit && c.Source.Kind != reports.OriginFault && !c.Source.Disturbs {
		return c.Limit
	}
	return c.Source
}

// origin returns the beginning in the form of reports. links are the sentences of the chain.
func (c *chain) origin(links []string) *reports.Origin {
	s := c.beginning()
	o := &reports.Origin{Kind: s.Kind, Field: s.Field, Links: links, Advice: c.Advice}
	if s.Object.Resource != api.Pods && s.Kind != reports.OriginFault { // The seed chooses those.
		o.Object = past.RefOf(s.Object)
	}
	return o
}

// withRefusal returns the chain with a further link, which is a refusal that by itself is the failure.
func (c *chain) withRefusal(l link, certain bool) *chain {
	next := c.then(l)
	next.Refusal, next.Certain = &l, certain
	return next
}

// withoutRefusal returns the chain as one whose refusal, if it has one, is not enough for the failure.
func (c *chain) withoutRefusal() *chain {
	if c == nil {
		return nil
	}
	next := c.clone()
	next.Refusal, next.Certain = nil, false
	return next
}

// firstOf returns the first answer that there is.
func firstOf(answers ...func() *chain) *chain {
	for _, answer := range answers {
		if found := answer(); found != nil {
			return found
		}
	}
	return nil
}

// haveSameSource reports whether two chains begin with the same step or object, or both have no source.
func haveSameSource(a, b *chain) bool {
	if !a.hasSource() || !b.hasSource() {
		return a.hasSource() == b.hasSource()
	}
	return a.Source.Step == b.Source.Step && (a.Source.Step != nil || a.Source.Object == b.Source.Object)
}

// newest returns the chain whose source is the latest, or the first of these.
func newest(all ...*chain) (found *chain) {
	for _, c := range all {
		if c != nil && (!found.hasSource() && c.hasSource() || found == nil || c.hasSource() && c.Source.At > found.Source.At) {
			found = c
		}
	}
	return found
}

// explainsMore compares the chains of two pods. The result does not depend on their names, and so on the seed.
func explainsMore(a, b *chain) bool {
	if a.Lasts != b.Lasts {
		return a.Lasts
	}
	if a.hasSource() != b.hasSource() {
		return a.hasSource()
	}
	return cmp.Or(cmp.Compare(a.Source.At, b.Source.At), cmp.Compare(a.Root.Reason, b.Root.Reason)) < 0
}
