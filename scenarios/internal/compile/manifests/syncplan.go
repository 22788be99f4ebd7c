package manifests

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/files/gitops"
	"github.com/fauxkube/fauxkube/scenarios/kubectl"
)

// syncPlan is the graph of what Argo CD and Flux do. Phases, waves and hooks follow gitops-engine/pkg/sync of Argo CD v3.
type syncPlan struct {
	cluster *Cluster
	units   []*gitops.Unit
	// given are the objects of the user's files. annotated says that they are synced as an application.
	given     []kubectl.Manifest
	annotated bool
	// tracks has the tasks of each unit, and under nil those of given.
	tracks map[*gitops.Unit]*track
	tasks  []*task
	// objects are all but the hooks, and the namespaces that the tools create.
	objects, hooks, namespaces []kubectl.Manifest
	notRun, unchecked          []string
}

type verb int

const (
	ensureNamespace verb = iota
	applyObjects
	deleteHooks
	awaitHealth
)

// task is one action of a unit.
type task struct {
	verb           verb
	name           string
	unit           *gitops.Unit
	objects, hooks []kubectl.Manifest
	// removed are deleted after the objects are applied.
	removed []api.Object
	after   []*task
	done    bool
}

// track is the tasks of a unit, which follow each other.
type track struct {
	first, last *task
	// applied has the task that applies each wave, and healthy the one that waits for the objects that are no hooks.
	applied map[wave]*task
	healthy *task
}

// wave is a position in a sync. Helm runs hooks one by one, so each has a wave with its name.
type wave struct {
	phase, number int
	name          string
}

const (
	preSync = iota - 1
	mainSync
	postSync
)

func (w wave) compare(other wave) int {
	return cmp.Or(cmp.Compare(w.phase, other.phase), cmp.Compare(w.number, other.number), strings.Compare(w.name, other.name))
}

func (w wave) String() string {
	if w == (wave{}) {
		return "Sync"
	}
	return strings.TrimSpace(fmt.Sprintf("%s wave %d %s", []string{"PreSync", "Sync", "PostSync"}[w.phase-preSync], w.number, w.name))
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
	if events := annotationWords(o, argoHook); len(events) > 0 {
		return hookWaves(events, map[string]int{"PreSync": preSync, "Sync": mainSync, "PostSync": postSync}, w), true
	}
	if events := annotationWords(o, helmHook); len(events) > 0 && events[0] != "crd-install" {
		return hookWaves(events, map[string]int{"pre-install": preSync, "pre-upgrade": preSync, "post-install": postSync, "post-upgrade": postSync}, w), true
	}
	return []wave{w}, false
}

// helmAction returns what Flux does with a release. It is an upgrade if the cluster has the release or one of its namespaced objects.
func (p *syncPlan) helmAction(u *gitops.Unit, objects []kubectl.Manifest) (gitops.HelmAction, placement) {
	action, name := u.Install, "install"
	if u.Upgraded != "" || slices.ContainsFunc(objects, func(m kubectl.Manifest) bool {
		return m.Object().GetNamespace() != "" && p.cluster.object(refOf(m.Object())) != nil
	}) {
		action, name = u.Upgrade, "upgrade"
	}
	return action, func(o metav1.Object) ([]wave, bool) {
		events := annotationWords(o, helmHook)
		if len(events) == 0 {
			return atOnce(o)
		}
		if action.DisableHooks {
			return nil, true
		}
		weight, _ := strconv.Atoi(o.GetAnnotations()["helm.sh/hook-weight"])
		return hookWaves(events, map[string]int{"pre-" + name: preSync, "post-" + name: postSync}, wave{number: weight, name: o.GetName()}), true
	}
}

// planRemovals finds the objects that the upgrades of HelmReleases delete, which happens before they wait.
func (p *syncPlan) planRemovals(all []kubectl.Manifest) {
	installed, wanted := p.cluster.releases(), map[reports.Ref]bool{}
	for _, m := range all {
		wanted[refOf(m.Object())] = true
	}
	for _, u := range p.units {
		if of := installed[u.Upgraded]; of != nil && !u.Skipped {
			p.tracks[u].applied[wave{}].removed = of.dropped(wanted)
		}
	}
}

// then adds a task to the end of a unit's track.
func (p *syncPlan) then(u *gitops.Unit, t task) *task {
	if t.unit = u; u != nil {
		t.name = u.String() + " " + t.name
	}
	if k := p.tracks[u]; k == nil {
		p.tracks[u] = &track{first: &t, last: &t, applied: map[wave]*task{}}
	} else {
		t.after, k.last = []*task{k.last}, &t
	}
	p.tasks = append(p.tasks, &t)
	return &t
}

// addGiven plans the user's files. Beside a chart, they are installed with it, before all tasks.
func (p *syncPlan) addGiven(withChart bool) {
	switch {
	case withChart:
		p.objects = slices.Clone(p.given)
		p.addWaves(nil, nil, atOnce)
	case p.annotated:
		p.addWaves(nil, p.given, asArgo)
	default:
		p.addWaves(nil, p.given, atOnce)
	}
}

func (p *syncPlan) addUnit(u *gitops.Unit, namespace, objects []kubectl.Manifest) {
	p.namespaces = append(p.namespaces, namespace...)
	p.then(u, task{verb: ensureNamespace, name: "creates", hooks: namespace})
	switch u.GetKind() {
	case gitops.Application:
		p.addWaves(u, objects, asArgo)
	case gitops.HelmRelease:
		action, place := p.helmAction(u, objects)
		p.addWaves(u, objects, place)
		healthy := p.tracks[u].healthy
		healthy.objects = slices.DeleteFunc(slices.Clone(healthy.objects), func(m kubectl.Manifest) bool {
			return action.DisableWait || action.DisableWaitForJobs && m.Resource() == api.Jobs
		})
	default:
		if p.addWaves(u, objects, atOnce); !u.Wait {
			p.tracks[u].healthy.objects = nil
		}
	}
}

// addWaves adds two tasks for each wave, and one that deletes hooks at the end.
func (p *syncPlan) addWaves(u *gitops.Unit, all []kubectl.Manifest, place placement) {
	objects, hooks := map[wave][]kubectl.Manifest{}, map[wave][]kubectl.Manifest{}
	order := []wave{{}}
	for _, m := range all {
		waves, isHook := place(m.Object())
		switch order = append(order, waves...); {
		case len(waves) == 0:
			p.notRun = append(p.notRun, identity(m))
		case isHook && m.Resource() != api.CustomResourceDefinitions && m.Resource() != api.Namespaces:
			p.hooks = append(p.hooks, m)
			for _, w := range waves {
				hooks[w] = append(hooks[w], m)
			}
		default:
			if m.Resource() == api.Namespaces && (u == nil || u.GetKind() == gitops.Application) {
				waves = append(waves, wavesIn(m.Object().GetName(), all, place)...) // Argo CD moves it before its first object.
			}
			w := slices.MinFunc(waves, wave.compare)
			p.objects, objects[w] = append(p.objects, m), append(objects[w], m)
		}
	}
	for _, child := range p.units {
		if child.Parent == u {
			order = append(order, p.waveOf(child))
		}
	}
	slices.SortFunc(order, wave.compare)
	order = slices.Compact(order)
	var spent []kubectl.Manifest
	for i, w := range order {
		applied := p.then(u, task{verb: applyObjects, name: w.String(), objects: objects[w], hooks: hooks[w]})
		healthy := p.then(u, task{verb: awaitHealth, name: w.String() + " is healthy", objects: objects[w], hooks: hooks[w]})
		if p.tracks[u].applied[w] = applied; w == (wave{}) {
			p.tracks[u].healthy = healthy
		}
		for _, m := range hooks[w] {
			if slices.Contains(annotationWords(m.Object(), argoHook+"-delete-policy"), "HookSucceeded") ||
				slices.Contains(annotationWords(m.Object(), helmHook+"-delete-policy"), "hook-succeeded") {
				spent = append(spent, m)
			}
		}
		// Helm deletes them after their phase, and Argo CD after the sync.
		if len(spent) > 0 && (i == len(order)-1 || w.name != "" && order[i+1].phase != w.phase) {
			p.then(u, task{verb: deleteHooks, name: w.String() + " deletes hooks", hooks: spent})
			spent = nil
		}
	}
}

func wavesIn(namespace string, objects []kubectl.Manifest, place placement) (all []wave) {
	for _, m := range objects {
		if waves, _ := place(m.Object()); m.Object().GetNamespace() == namespace {
			all = append(all, waves...)
		}
	}
	return all
}

// waveOf returns the wave in which a unit is created.
func (p *syncPlan) waveOf(u *gitops.Unit) wave {
	if waves, _ := asArgo(u); len(waves) > 0 && (u.Parent == nil && p.annotated || u.Parent != nil && u.Parent.GetKind() == gitops.Application) {
		return waves[0]
	}
	return wave{}
}

// link connects the tracks, and refuses a cycle. By default, Argo CD does not wait for the health of an Application.
func (p *syncPlan) link() error {
	for _, u := range p.units {
		k, parent := p.tracks[u], p.tracks[u.Parent]
		k.first.after = append(k.first.after, parent.applied[p.waveOf(u)])
		for _, other := range u.DependsOn {
			k.first.after = append(k.first.after, p.tracks[other].last)
		}
		if u.Parent != nil && u.Parent.Wait && u.GetKind() != gitops.Application {
			parent.healthy.after = append(parent.healthy.after, k.last)
		}
		for _, check := range u.HealthChecks {
			if check.Namespace = cmp.Or(check.Namespace, u.GetNamespace()); !u.Wait && !u.Skipped && !p.addCheck(k.healthy, check) {
				p.unchecked = append(p.unchecked, check.String())
			}
		}
	}
	clean := map[*task]bool{}
	for _, t := range p.tasks {
		if err := checkCycle(t, nil, clean); err != nil {
			return err
		}
	}
	return nil
}

// addCheck makes a task wait for a unit or object, and reports whether there is one.
func (p *syncPlan) addCheck(healthy *task, check gitops.Reference) bool {
	for _, t := range p.tasks {
		if t.unit != nil && t.unit != healthy.unit && t.unit.Reference() == check {
			healthy.after = append(healthy.after, p.tracks[t.unit].last)
			return true
		}
		for _, m := range t.objects {
			if ref := refOf(m.Object()); t.verb == applyObjects && ref.Kind == check.Kind && ref.Name == check.Name && cmp.Or(ref.Namespace, check.Namespace) == check.Namespace {
				healthy.after, healthy.objects = append(healthy.after, t), append(healthy.objects, m)
				return true
			}
		}
	}
	return false
}

func checkCycle(t *task, path []*task, clean map[*task]bool) error {
	if i := slices.Index(path, t); i >= 0 {
		var names []string
		for _, member := range path[i:] {
			names = append(names, member.unit.String())
		}
		return t.unit.Problem("spec.dependsOn", "a cycle: %s", strings.Join(slices.Compact(append(names, names[0])), " waits for "))
	}
	for _, before := range t.after {
		if !clean[before] {
			if err := checkCycle(before, append(path, t), clean); err != nil {
				return err
			}
		}
	}
	clean[t] = true
	return nil
}

// distinct returns each object once, with namespaces first. Of two with one name, the later counts.
func (p *syncPlan) distinct(s *format.Scenario) (all []kubectl.Manifest) {
	at := map[reports.Ref]int{}
	for _, m := range inKindOrder(p.objects) {
		ref := refOf(m.Object())
		i, twice := at[ref]
		if !twice {
			at[ref], all = len(all), append(all, m)
			continue
		}
		if len(p.units) > 0 && !reflect.DeepEqual(all[i].Object(), m.Object()) {
			s.AddNote(reports.Note{
				Kind: reports.Skipped, Code: codeGivenTwice, Subject: identity(m), Objects: []reports.Ref{ref},
				Message: identity(m) + " is given twice: only the later one is applied",
			})
		}
		all[i] = m
	}
	return all
}

// inKindOrder puts namespaces first, and workloads after what they may need. Webhooks come last, as their servers must exist.
func inKindOrder(objects []kubectl.Manifest) []kubectl.Manifest {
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

// around returns the objects between the namespaces that the tools create and the hooks. The plan may be nil.
func (p *syncPlan) around(objects []kubectl.Manifest) []kubectl.Manifest {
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
	add(gitops.CodeNotFollowed, "healthChecks are assumed to pass for objects that are not in the manifests", p.unchecked)
	var names []string
	for _, u := range p.units {
		if p.cluster != nil && len(u.Objects) > 0 && u.Upgraded == "" {
			names = append(names, u.String())
		}
	}
	add(gitops.CodeNotFollowed, "objects of the cluster are updated, but not replaced, exempted from changes or, without --prune, pruned", names)
	return notes
}
