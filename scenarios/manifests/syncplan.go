package manifests

import (
	"reflect"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// fluxNamespace is where Flux is installed by default.
const fluxNamespace = "flux-system"

// syncPlan has what Argo CD and Flux apply. See syncsteps.go for how it becomes steps.
type syncPlan struct {
	cluster *Cluster
	Units   []*gitops.Unit
	// given are the objects of the user's files. annotated says that they are synced as an application.
	given     []kubectl.Manifest
	annotated bool
	// Charts has the contents of each HelmRelease, and waves those of the other units. The waves of given are under nil.
	Charts map[*gitops.Unit]*chart
	waves  map[*gitops.Unit]waves
	// newNamespace has the namespace that the tool creates for a unit.
	newNamespace map[*gitops.Unit][]kubectl.Manifest
	// prunings has what each unit deletes of an earlier deployment, and Replacements the objects that it does not simply apply.
	prunings     map[*gitops.Unit][]pruning
	Replacements map[reports.Ref]gitops.Update
	// objects are all but the hooks, and the namespaces that the tools create.
	objects, hooks, namespaces []kubectl.Manifest
	notRun                     []string
}

// addWaves adds the objects of a unit that is no HelmRelease, or the user's files.
func (p *syncPlan) addWaves(u *gitops.Unit, objects []kubectl.Manifest) {
	place := atOnce
	if p.isArgo(u) {
		place = asArgo
	}
	var ofChildren []wave
	for _, child := range p.Units {
		if child.Parent == u {
			ofChildren = append(ofChildren, p.waveOf(child))
		}
	}
	sorted := sortIntoWaves(objects, place, ofChildren)
	p.waves[u] = sorted
	p.objects = append(p.objects, sorted.all(sorted.objects)...)
	p.hooks = append(p.hooks, sorted.all(sorted.hooks)...)
	for _, m := range sorted.notRun {
		p.notRun = append(p.notRun, Identity(m))
	}
}

func (p *syncPlan) addChart(u *gitops.Unit, c *chart) {
	p.Charts[u] = c
	p.objects = append(p.objects, c.Objects...)
	p.hooks = slices.Concat(p.hooks, ObjectsOf(c.Before), ObjectsOf(c.after))
	p.notRun = append(p.notRun, c.notRun...)
}

// isArgo reports whether Argo CD syncs a unit, or the user's files if that is nil.
func (p *syncPlan) isArgo(u *gitops.Unit) bool {
	return u == nil && p.annotated || u != nil && u.GetKind() == gitops.Application
}

// waveOf returns the wave in which a unit is created.
func (p *syncPlan) waveOf(u *gitops.Unit) wave { return p.waveIn(u.Parent, u) }

// waveIn returns the first wave in which a unit writes an object.
func (p *syncPlan) waveIn(u *gitops.Unit, o metav1.Object) wave {
	if waves, _ := asArgo(o); len(waves) > 0 && p.isArgo(u) {
		return waves[0]
	}
	return wave{}
}

// keepMoved keeps a Helm upgrade from deleting the objects that have moved to another unit.
func (p *syncPlan) keepMoved(all []kubectl.Manifest) {
	wanted := map[reports.Ref]bool{}
	for _, m := range all {
		wanted[RefOf(m.Object())] = true
	}
	for _, u := range p.Units {
		if c := p.Charts[u]; c != nil {
			c.removed = slices.DeleteFunc(c.removed, func(o api.Object) bool { return wanted[RefOf(o)] })
		}
	}
}

// toolNamespaces returns the namespaces of a unit's Applications, Kustomizations, sources and the like, except those in which the tools
// are assumed to be installed.
func (p *syncPlan) toolNamespaces(u *gitops.Unit) []string {
	var names []string
	for _, ref := range u.Configures {
		names = AppendNew(names, ref.Namespace)
	}
	return p.withoutAssumed(names)
}

// storageNamespace returns the namespace of a release's record, unless that is the HelmRelease's own or is assumed to exist.
func (p *syncPlan) storageNamespace(u *gitops.Unit) []string {
	if u.StorageNamespace == "" || u.StorageNamespace == u.GetNamespace() {
		return nil
	}
	return p.withoutAssumed([]string{u.StorageNamespace})
}

func (p *syncPlan) withoutAssumed(namespaces []string) []string {
	return slices.DeleteFunc(namespaces, func(name string) bool {
		isOfRoot := func(other *gitops.Unit) bool { return other.Parent == nil && other.GetNamespace() == name }
		return name == fluxNamespace || slices.Contains(BuiltInNamespaces, name) || slices.ContainsFunc(p.Units, isOfRoot) ||
			p.cluster.Object(Refs(api.Namespaces, "", name)[0]) != nil
	})
}

// distinct returns each object once, with namespaces first. Of two with one name, the later counts.
func (p *syncPlan) distinct(s *format.Scenario) (all []kubectl.Manifest) {
	at := map[reports.Ref]int{}
	for _, m := range InKindOrder(p.objects) {
		ref := RefOf(m.Object())
		i, twice := at[ref]
		if !twice {
			at[ref], all = len(all), append(all, m)
			continue
		}
		if len(p.Units) > 0 && !reflect.DeepEqual(all[i].Object(), m.Object()) {
			s.AddNote(reports.Note{
				Kind: reports.Skipped, Code: gitops.CodeGivenTwice, Subject: Identity(m), Objects: []reports.Ref{ref},
				Message: Identity(m) + " is given twice: only the later one is applied",
			})
		}
		all[i] = m
	}
	return all
}

// InKindOrder puts namespaces first, and workloads after what they may need. Webhooks come last, as their servers must exist.
func InKindOrder(objects []kubectl.Manifest) []kubectl.Manifest {
	rank := func(m kubectl.Manifest) int {
		switch {
		case m.Resource() == api.Namespaces:
			return 0
		case strings.HasSuffix(m.Resource().Kind, "WebhookConfiguration"):
			return 3
		case api.PodSpecOf(m.Object()) != nil:
			return 2
		}
		return 1
	}
	return slices.SortedStableFunc(slices.Values(objects), func(a, b kubectl.Manifest) int { return rank(a) - rank(b) })
}

// Around returns the namespaces that Argo CD and Flux create, then the given objects, then the hooks. The plan may be nil.
func (p *syncPlan) Around(objects []kubectl.Manifest) []kubectl.Manifest {
	if p == nil {
		return objects
	}
	return slices.Concat(p.namespaces, objects, p.hooks)
}

func (p *syncPlan) notes() (notes []reports.Note) {
	add := func(code reports.Code, text string, names []string) {
		if len(names) > 0 {
			notes = append(notes, reports.Note{Kind: reports.Skipped, Code: code, Subject: text, Message: text + ": " + format.Abridge(names)})
		}
	}
	add(codeHooksNotRun, "hooks that are not run, because they are no part of a successful deployment", p.notRun)
	var names []string
	for _, u := range p.Units {
		if p.cluster != nil && len(u.Objects) > 0 && u.Upgraded == "" {
			names = append(names, u.String())
		}
	}
	add(gitops.CodeNotFollowed, "objects of the cluster are updated, but not replaced, exempted from changes or, without --prune, pruned", names)
	return notes
}
