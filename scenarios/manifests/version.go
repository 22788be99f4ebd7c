package manifests

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/addons/products"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// Version is one version of a user's manifests, as it was read. Its own methods are those that need several of its parts.
type Version struct {
	Contents
	Sources
	Omissions
	Surroundings
	// Adaptations are the fields that were changed so that the objects work on the simulated cluster.
	Adaptations []Adaptation
	// removed are the objects that an upgrade or pruning deletes.
	removed []api.Object
	// programs and products are those of the Options.
	programs []string
	products products.Table
	writers  writers
}

// Contents are the objects that a version deploys.
type Contents struct {
	// Plain are the objects of files, kustomizations and units.
	Plain []kubectl.Manifest
	Chart chart
	// Sync is nil unless Argo CD or Flux decides the order of Plain.
	Sync *syncPlan
	// samples are custom objects that are applied only when the built programs that handle them are ready.
	samples []kubectl.Manifest
}

// Sources says which files the objects of a version come from.
type Sources struct {
	// paths are the files and folders that were named, and files the same with each folder replaced by its files.
	paths, files []string
	// origins has the objects of each file and kustomization. samplePaths are the paths of those that have samples.
	origins     []origin
	samplePaths []string
	// defines says which files and kustomizations have definitions of custom resources, by their paths.
	defines map[string]bool
	// Edits has the places where kustomizations may edit each of their objects.
	Edits map[reports.Ref][]reports.Place
	Given GivenInputs
	// Completed are the given charts and kustomizations for which downloads were allowed.
	Completed []*gitops.Given
	// generatedNames counts the objects that were given a name, and so differ from their files.
	generatedNames int
	// rewritten says that the objects differ from those in the files, so that a step cannot apply the files by name.
	rewritten bool
}

// Omissions are the parts of a version that are not deployed, or that cannot be judged.
type Omissions struct {
	// Skipped are the objects that were left out because their kind is not served.
	Skipped []SkippedObject
	// Unapplied are those that were left out for another reason. AsideObjects are those among them that are set aside.
	Unapplied    []UnappliedObject
	AsideObjects []reports.Ref
	Doubts       []Doubt
	Holds        Holds
	// Flaws is nil without an old version. Refused is what Variant.Refused and Variant.Stuck have left out.
	Flaws   *flaws.Ledger
	Refused []flaws.Flaw
}

// Surroundings are what exists in the cluster before a version is deployed.
type Surroundings struct {
	Platform platform
	// Namespaces are those that are assumed to exist, and CreatedFirst those that a step creates before the installation.
	Namespaces, CreatedFirst []string
	// OfSkipped is what is assumed to come from skipped sources. It has a stub only if an object that must work needs it.
	OfSkipped []*needs.Need
	// machines are those that the Nodes among the objects get.
	machines []*corev1.Node
}

// All returns the objects in the order in which they are created.
func (in *Contents) All() []kubectl.Manifest {
	return slices.Concat(in.Sync.Around(in.Plain), ObjectsOf(in.Chart.Before), in.Chart.Objects, ObjectsOf(in.Chart.after), in.samples)
}

// Lasting returns the objects that exist from the end of the step "apply" on.
func (in *Contents) Lasting() []kubectl.Manifest {
	kept := slices.DeleteFunc(slices.Clone(in.Chart.Before), func(h hook) bool { return h.runs() || h.isDeleted(hookSucceeded) })
	return slices.Concat(in.Plain, ObjectsOf(kept), in.Chart.Objects)
}

// applied is an object together with the unit that applies it. Unit is nil for the given files.
type applied struct {
	kubectl.Manifest
	Unit *gitops.Unit
}

// Applied returns the objects of files, kustomizations and units, each with the unit that applies it. It leaves out hooks, the
// folders crds of charts, and the given chart.
func (in *Contents) Applied() (all []applied) {
	add := func(u *gitops.Unit, objects []kubectl.Manifest) {
		for _, m := range objects {
			all = append(all, applied{m, u})
		}
	}
	p := in.Sync
	if p == nil {
		add(nil, slices.Concat(in.Plain, in.samples))
		return all
	}
	for _, u := range append([]*gitops.Unit{nil}, p.Units...) {
		if c := p.Charts[u]; c != nil {
			add(u, slices.DeleteFunc(slices.Clone(c.Objects), func(m kubectl.Manifest) bool { return c.InCRDs[m.Object().GetName()] }))
		} else {
			add(u, p.waves[u].all(p.waves[u].objects))
		}
	}
	return all
}

// AppliedByRef returns the result of Applied as a map. Of two objects with one name, it has the later one.
func (in *Contents) AppliedByRef() map[reports.Ref]applied {
	all := map[reports.Ref]applied{}
	for _, m := range in.Applied() {
		all[RefOf(m.Object())] = m
	}
	return all
}

// Units returns the units of Argo CD and Flux, if there are any.
func (in *Contents) Units() []*gitops.Unit {
	if in.Sync == nil {
		return nil
	}
	return in.Sync.Units
}
