package project

import (
	"path"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// People install a chart with values that its repository does not have. A sample of such values turns on the parts that a change edits.

// ValuesFolder has the placeholders that init writes for the required values of charts.
const ValuesFolder = ".fauxkube"

// TakesSamples reports whether a target is a chart without values of its own, and has not failed already.
func (p *Project) TakesSamples(t *Target, o *Outcome) bool {
	hasOwnValues := slices.ContainsFunc(t.Values, func(file string) bool { return path.Dir(file) != ValuesFolder })
	if p.Discover == nil || t.Chart == "" || t.Cluster != "" || hasOwnValues || slices.Contains(p.Discover.Except, t.Chart) {
		return false
	}
	return o.Unchanged || o.Drill != nil && !o.Drill.Failed()
}

// WithSample returns a copy of a target that has further values.
func (t *Target) WithSample(s scenarios.ChartSample) *Target {
	sampled := *t
	sampled.Sample = s
	return &sampled
}

// SetSampled makes an outcome that of a target with a sample. plain is the outcome without it.
func (o *Outcome) SetSampled(t *Target, plain *Outcome) {
	o.Name = t.Name + " with " + format.Abridge(t.Sample.Paths)
	o.Sample = t.Sample.Values
	o.target = t
	if o.Drill == nil {
		return
	}
	isUnused := func(n reports.Note) bool { return n.Code == drill.CodeAcceptUnused }
	isUsedHere := func(n reports.Note) bool {
		isSame := func(own reports.Note) bool { return isUnused(own) && own.Subject == n.Subject }
		return isUnused(n) && !slices.ContainsFunc(o.Drill.Notes, isSame)
	}
	if plain.Drill != nil {
		plain.Drill.Notes = slices.DeleteFunc(plain.Drill.Notes, isUsedHere)
	}
	o.Drill.Notes = slices.DeleteFunc(o.Drill.Notes, isUnused)
}
