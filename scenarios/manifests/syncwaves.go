package manifests

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// Phases, waves and hooks follow gitops-engine/pkg/sync of Argo CD v3.

// wave is a position in a sync.
type wave struct {
	phase, number int
}

const (
	preSync = iota - 1
	mainSync
	postSync
)

func (w wave) compare(other wave) int {
	return cmp.Or(cmp.Compare(w.phase, other.phase), cmp.Compare(w.number, other.number))
}

func (w wave) String() string {
	if w == (wave{}) {
		return "Sync"
	}
	return fmt.Sprintf("%s wave %d", []string{"PreSync", "Sync", "PostSync"}[w.phase-preSync], w.number)
}

// placement returns the waves in which a tool applies an object.
type placement func(o metav1.Object) (waves []wave, isHook bool)

func annotationWords(o metav1.Object, name string) []string {
	return strings.Fields(strings.ReplaceAll(o.GetAnnotations()[name], ",", " "))
}

func atOnce(metav1.Object) ([]wave, bool) { return []wave{{}}, false }

func hookWaves(events []string, phases map[string]int, w wave) (waves []wave) {
	for _, event := range events {
		var ok bool
		if w.phase, ok = phases[event]; ok && !slices.Contains(waves, w) {
			waves = append(waves, w)
		}
	}
	return waves
}

func asArgo(o metav1.Object) ([]wave, bool) {
	number, err := strconv.Atoi(o.GetAnnotations()[argoWave])
	if err != nil {
		number, _ = strconv.Atoi(o.GetAnnotations()["helm.sh/hook-weight"])
	}
	w := wave{number: number}
	if events := annotationWords(o, ArgoHook); len(events) > 0 {
		return hookWaves(events, map[string]int{"PreSync": preSync, "Sync": mainSync, "PostSync": postSync}, w), true
	}
	if events := annotationWords(o, HelmHook); len(events) > 0 && events[0] != "crd-install" {
		return hookWaves(events, map[string]int{"pre-install": preSync, "pre-upgrade": preSync, "post-install": postSync, "post-upgrade": postSync}, w), true
	}
	return []wave{w}, false
}

// waves has the objects of a unit in the order of its sync.
type waves struct {
	order          []wave
	objects, hooks map[wave][]kubectl.Manifest
	// notRun are the hooks for other events.
	notRun []kubectl.Manifest
}

// sortIntoWaves assigns objects and hooks to waves. The result always has wave 0 of the phase Sync, and the waves in more.
func sortIntoWaves(all []kubectl.Manifest, place placement, more []wave) waves {
	s := waves{order: append([]wave{{}}, more...), objects: map[wave][]kubectl.Manifest{}, hooks: map[wave][]kubectl.Manifest{}}
	for _, m := range all {
		at, isHook := place(m.Object())
		s.order = append(s.order, at...)
		switch {
		case len(at) == 0:
			s.notRun = append(s.notRun, m)
		case isHook && m.Resource() != api.CustomResourceDefinitions && m.Resource() != api.Namespaces:
			for _, w := range at {
				s.hooks[w] = append(s.hooks[w], m)
			}
		default:
			first := slices.MinFunc(append(at, wavesOfUsers(m, all, place)...), wave.compare)
			s.objects[first] = append(s.objects[first], m)
		}
	}
	s.order = distinctWaves(s.order)
	return s
}

// wavesOfUsers returns the waves of the objects that need a namespace or a definition. Argo CD moves it before the first of them.
func wavesOfUsers(needed kubectl.Manifest, objects []kubectl.Manifest, place placement) (all []wave) {
	isNamespace, name := needed.Resource() == api.Namespaces, needed.Object().GetName()
	if !isNamespace && needed.Resource() != api.CustomResourceDefinitions {
		return nil
	}
	for _, m := range objects {
		if isNamespace && m.Object().GetNamespace() == name || !isNamespace && definitionName(m) == name {
			waves, _ := place(m.Object())
			all = append(all, waves...)
		}
	}
	return all
}

// all returns the objects or the hooks of all waves, each once.
func (s waves) all(of map[wave][]kubectl.Manifest) (all []kubectl.Manifest) {
	seen := map[api.Object]bool{}
	for _, w := range s.order {
		for _, m := range of[w] {
			if !seen[m.Object()] {
				seen[m.Object()] = true
				all = append(all, m)
			}
		}
	}
	return all
}

// isSpent reports whether Argo CD deletes a hook after a successful sync.
func isSpent(m kubectl.Manifest) bool {
	return slices.Contains(annotationWords(m.Object(), ArgoHook+"-delete-policy"), "HookSucceeded") ||
		slices.Contains(annotationWords(m.Object(), HelmHook+"-delete-policy"), hookSucceeded)
}

// hasOption reports whether an object, or else its Application, has a sync option. The unit may be nil.
func hasOption(u *gitops.Unit, m kubectl.Manifest, name string) bool {
	options := annotationWords(m.Object(), "argocd.argoproj.io/sync-options")
	if name == "ServerSideApply" && slices.Contains(options, name+"=false") {
		return false
	}
	return slices.Contains(options, name+"=true") || u != nil && slices.Contains(u.SyncOptions, name+"=true")
}
