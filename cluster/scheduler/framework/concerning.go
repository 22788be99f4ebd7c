package framework

import (
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
)

// anyLabel stands for the terms that ask for no particular label.
var anyLabel label

// requiredLabel returns the label that a requirement asks for, if it accepts only one.
func requiredLabel(r *labels.Requirement) (label, bool) {
	if op := r.Operator(); op != selection.Equals && op != selection.DoubleEquals && op != selection.In {
		return anyLabel, false
	}
	values := r.ValuesUnsorted()
	if len(values) != 1 {
		return anyLabel, false
	}
	return label{r.Key(), values[0]}, true
}

func (p *PodInfo) eachTerm(visit func(*AffinityTerm)) {
	for _, terms := range [][]AffinityTerm{p.RequiredAffinity, p.RequiredAntiAffinity} {
		for i := range terms {
			visit(&terms[i])
		}
	}
	for _, terms := range [][]WeightedAffinityTerm{p.PreferredAffinity, p.PreferredAntiAffinity} {
		for i := range terms {
			visit(&terms[i].AffinityTerm)
		}
	}
}

// wantedLabel returns a label that every pod has which the term matches, or anyLabel.
func (t *AffinityTerm) wantedLabel() label {
	requirements, _ := t.Selector.Requirements()
	for i := range requirements {
		if l, one := requiredLabel(&requirements[i]); one {
			return l
		}
	}
	return anyLabel
}

// addTerms files a cohort under the labels that its terms ask for.
func (ns *namespaceIndex) addTerms(c *Cohort) {
	c.Example.eachTerm(func(t *AffinityTerm) {
		l := t.wantedLabel()
		if ns.byTerm[l] == nil {
			ns.byTerm[l] = cohortSet{}
		}
		ns.byTerm[l][c] = struct{}{}
	})
}

func (ns *namespaceIndex) removeTerms(c *Cohort) {
	c.Example.eachTerm(func(t *AffinityTerm) {
		l := t.wantedLabel()
		if delete(ns.byTerm[l], c); len(ns.byTerm[l]) == 0 {
			delete(ns.byTerm, l)
		}
	})
}

// EachConcerning is like EachCohort, but may leave out cohorts that the pod's affinity terms cannot match, and whose own terms cannot
// match the pod.
func (s *Snapshot) EachConcerning(p *PodInfo, visit func(*Cohort)) {
	if p.reachesOut() {
		s.EachCohort(visit)
		return
	}
	seen := cohortSet{}
	once := func(c *Cohort) {
		if _, again := seen[c]; !again {
			seen[c] = struct{}{}
			visit(c)
		}
	}
	p.eachTerm(func(t *AffinityTerm) { s.EachCandidate(p.Pod.Namespace, t.Selector, once) })
	if ns := s.pods.namespaces[p.Pod.Namespace]; ns != nil {
		ns.byTerm[anyLabel].each(once)
		for key, value := range p.Pod.Labels { //sim:unordered callers only add up
			ns.byTerm[label{key, value}].each(once)
		}
	}
	s.pods.reaching.each(once)
}

func (set cohortSet) each(visit func(*Cohort)) {
	for c := range set { //sim:unordered callers only add up
		visit(c)
	}
}
