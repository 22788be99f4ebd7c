package trails

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
)

// Basis says how well the record alone supports a trail.
func (tr *Trail) Basis() reports.CauseBasis {
	if tr.Refusal != nil {
		return reports.ByRefusal
	}
	return reports.OnlySeen
}

// Headline returns the link that names the origin. If a refusal may have other sources, it is the refusal.
func (tr *Trail) Headline() Link {
	switch told := tr.Beginning().Told; {
	case tr.Refusal != nil && !tr.Certain:
		return *tr.Refusal
	case told != nil:
		return *told
	}
	return tr.Links[0]
}

// StepIDs returns the steps that a trail names.
func (tr *Trail) StepIDs() (all []string) {
	for _, l := range tr.Links {
		if l.Step != nil && !slices.Contains(all, l.Step.ID) {
			all = append(all, l.Step.ID)
		}
	}
	return all
}

// Beginning returns the source that is the origin. A step that has only run into a lasting limit is not; a disturbance is.
func (tr *Trail) Beginning() Source {
	isLimit := tr.Limit.Kind == reports.OriginField || tr.Limit.Kind == reports.OriginLimit
	if tr.Lasts && isLimit && tr.Source.Kind != reports.OriginFault && !tr.Source.Disturbs {
		return tr.Limit
	}
	return tr.Source
}

// Origin returns the beginning in the form of reports. links are the sentences of the trail.
func (tr *Trail) Origin(links []string) *reports.Origin {
	s := tr.Beginning()
	o := &reports.Origin{Kind: s.Kind, Field: s.Field, Links: links, Advice: tr.Advice}
	if s.Object.Resource != api.Pods && s.Kind != reports.OriginFault { // The seed chooses those.
		o.Object = past.RefOf(s.Object)
	}
	return o
}

// RefusedBy returns the trail with a further link, which is a refusal that by itself is the failure.
func (tr *Trail) RefusedBy(l Link, certain bool) *Trail {
	next := tr.Then(l)
	next.Refusal, next.Certain = &l, certain
	return next
}

// OnlySeen returns the trail as one whose refusal, if it has one, is not enough for the failure.
func (tr *Trail) OnlySeen() *Trail {
	if tr == nil {
		return nil
	}
	next := tr.Clone()
	next.Refusal, next.Certain = nil, false
	return next
}
