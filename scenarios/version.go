package scenarios

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/versions"
)

// KubernetesOf returns the version that the components of a scenario's cluster report, such as v1.34.0. It follows spec.kubernetes,
// or else the dump, or else the file of kubeadm or kind.
func KubernetesOf(s *Scenario) string { return api.VersionOf(int(minorOf(s).Simulated())) }

// minorOf returns the version that a scenario asks for, or 0. Check reports files that cannot be read.
func minorOf(s *Scenario) versions.Minor {
	s, from, err := followOrigins(s, func(string, *origin) {})
	if err != nil {
		return 0
	}
	return from.builder(s).ReadMinor()
}

// setKubernetes sets spec.kubernetes.
func setKubernetes(s *Scenario, version string) error {
	if err := format.CheckKubernetes(version); err != nil {
		return &format.Error{Field: "--set " + reports.KubernetesSetting + "=" + version, What: err.Error()}
	}
	s.Spec.Kubernetes = version
	if s.Source != nil {
		s.Source = fmt.Appendf(slices.Clip(s.Source), "\n# --kubernetes-version %s", version)
	}
	return nil
}

// versionNotes says how the version of Kubernetes affects the scenario.
func (p *plan) versionNotes() []reports.Note {
	if p.builder.Minor().Simulated() == versions.Default {
		return nil
	}
	in := p.imported.versionInput()
	for _, m := range p.addOns.manifests {
		in.Objects = append(in.Objects, m.Object())
	}
	for _, step := range p.steps {
		in.Steps = append(in.Steps, fmt.Sprint(step.operation))
	}
	for i := range p.scenario.Spec.Expect {
		e := &p.scenario.Spec.Expect[i]
		in.Steps = append(in.Steps, e.Always+e.Never+e.Eventually+e.Finally)
	}
	if len(p.scenario.Spec.Measure) > 0 {
		in.Steps = append(in.Steps, "measure")
	}
	in.Steps = append(in.Steps, p.builder.SettingNames()...)
	return versions.Notes(p.builder.Minor(), in)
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
