package planning

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/steps/topology"
	"github.com/fauxkube/fauxkube/sim"
)

// beginWith makes the plan begin with a dump, if there is one. It reports whether it has chosen the dump's autoscaler for the scenario.
func (p *Plan) beginWith(from *imported) (chosen bool) {
	if from == nil {
		return false
	}
	p.Imported, p.FileHashes = from, append(p.FileHashes, sim.HashString(string(from.digest)))
	p.Dump = from.Imported
	p.Builder.Use(from.Imported)
	c := &p.Scenario.Spec.Cluster
	if c.Autoscaler != "" || from.Replay != nil && !topology.HasAutoscaling(c) { // A history has what the real autoscaler did.
		return false
	}
	c.Autoscaler = from.Autoscaler(c)
	return true
}

// TimeToPlace is added to the default timeout. At the default rate of 20 requests a second, controllers need a tenth of a second for a pod.
func (p *Plan) TimeToPlace() time.Duration {
	if p.Imported == nil || !p.Scenario.Spec.Cluster.PlaceAfresh {
		return 0
	}
	return time.Duration(len(p.Imported.Pods)) * time.Second / 10
}

// IsLeftAlone reports whether the scenario is one of LeftAlone.
func (p *Plan) IsLeftAlone() bool {
	return len(p.Steps) == 1 && p.RoleOf(p.Steps[0].Step) == format.RoleLeftAlone
}

// IsImportedAndNotApplied reports whether an object is one of the dump that no manifest has.
func (p *Plan) IsImportedAndNotApplied(ref reports.Ref) bool {
	return p.Imported != nil && p.Imported.Baseline.Named(ref) != nil &&
		!slices.ContainsFunc(p.AddOns.Manifests, func(m kubectl.Manifest) bool { return refs.Of(m.Object()) == ref })
}

// OwnImages leaves out the images that only the dump describes.
func (p *Plan) OwnImages(names []string) []string {
	if p.Imported == nil {
		return names
	}
	return slices.DeleteFunc(names, func(name string) bool {
		_, ofDump := p.Imported.Images[name]
		return ofDump
	})
}
