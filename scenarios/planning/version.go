package planning

import (
	"fmt"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
)

// KubernetesOf returns the version that the components of a scenario's cluster report, such as v1.34.0. It follows spec.kubernetes,
// or else the dump, or else the file of kubeadm or kind.
func KubernetesOf(s *format.Scenario) string { return api.VersionOf(int(MinorOf(s).Simulated())) }

// MinorOf returns the version that a scenario asks for, or 0. Check reports files that cannot be read.
func MinorOf(s *format.Scenario) versions.Minor {
	s, from, err := followOrigins(s, func(string, *origin) {})
	if err != nil {
		return 0
	}
	return from.builder(s).ReadMinor()
}

// VersionNotes says how the version of Kubernetes affects the scenario.
func (p *Plan) VersionNotes() []reports.Note {
	in := p.Imported.versionInput()
	for _, m := range p.AddOns.Manifests {
		in.Objects = append(in.Objects, m.Object())
	}
	for _, step := range p.Steps {
		in.Steps = append(in.Steps, fmt.Sprint(step.Operation))
	}
	for i := range p.Scenario.Spec.Expect {
		e := &p.Scenario.Spec.Expect[i]
		in.Steps = append(in.Steps, e.Always+e.Never+e.Eventually+e.Finally)
	}
	// The cost table stands for the default version, so gates that only change speed matter in the others.
	if len(p.Scenario.Spec.Measure) > 0 && p.Builder.Minor().Simulated() != versions.Default {
		in.Steps = append(in.Steps, "measure")
	}
	in.Steps = append(in.Steps, p.Builder.SettingNames()...)
	return versions.Notes(p.Builder.Minor(), in)
}

// versionInput has the objects of a dump, if there is one, except the pods and ReplicaSets that repeat the template of a workload.
func (from *imported) versionInput() (in versions.Input) {
	if from == nil {
		return in
	}
	for _, o := range from.Objects {
		if owner := api.ControllerOf(api.Meta(o)); owner == nil || api.ForKind(owner.APIVersion, owner.Kind) == nil {
			in.Objects = append(in.Objects, o)
		}
	}
	return in
}
