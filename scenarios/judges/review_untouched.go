package judges

import (
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/ingress"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin/baseline"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// touches records what steps do to an imported cluster. An imported object that no step has written is only a finding if a step has
// taken its effect away, as when a Service no longer selects the pods of a changed Deployment.
type touches struct {
	baseline *baseline.Baseline
	// isRecorded reports whether an object is of a history that the run plays, and no other step has written it.
	isRecorded func(api.Object) bool
	// objects were written by steps, and namespaces have such objects. Nodes and deletions of pods do not count.
	objects    map[types.UID]bool
	namespaces map[string]bool
	// ineffective are the imported objects that had no effect before the first change. It is nil until then.
	ineffective map[types.UID]bool
	// defects are those that imported objects had then.
	defects map[defect]bool
}

// defect identifies a note about an object.
type defect struct {
	code    reports.Code
	subject string
}

// BeginWith limits the checks to what steps do to an imported cluster.
func (i *Inactive) BeginWith(b *baseline.Baseline, isRecorded func(api.Object) bool) {
	i.touches = touches{baseline: b, isRecorded: isRecorded, objects: map[types.UID]bool{}, namespaces: map[string]bool{}}
}

// BeforeChange must be called before a step changes an imported cluster. It finds what has no effect already.
func (i *Inactive) BeforeChange() {
	if i.touches.baseline == nil || i.touches.ineffective != nil {
		return
	}
	i.touches.ineffective = map[types.UID]bool{}
	i.recordDefects()
	inspector := ingress.NewInspector(i.store)
	for _, r := range i.store.Resources() {
		if !i.dependsOnOthers(r) {
			continue
		}
		for _, o := range i.store.List(r, "", nil) {
			c, _ := i.ineffective(r, o, inspector, NewTolerated(i.store, nil))
			i.touches.ineffective[o.GetUID()] = c.Found()
		}
	}
}

func (i *Inactive) recordDefects() {
	i.touches.defects = map[defect]bool{}
	for _, r := range []*api.Resource{api.Services, api.PodDisruptionBudgets, api.StatefulSets} {
		for _, o := range i.store.List(r, "", nil) {
			for _, n := range reports.Defects(i.doubts(o)) {
				i.touches.defects[defect{n.Code, about(o, n).Subject}] = true
			}
		}
	}
}

// notesAbout completes the notes about an object. A defect is known if the imported cluster had it.
func (i *Inactive) notesAbout(o api.Object, doubts []reports.Note) (notes []reports.Note) {
	for _, n := range doubts {
		n = about(o, n)
		n.Known = i.touches.defects[defect{n.Code, n.Subject}]
		notes = append(notes, n)
	}
	return notes
}

// newDefects returns the defects that an untouched Service has got from a change of the workloads that it selects.
func (i *Inactive) newDefects(o api.Object) []reports.Note {
	if api.ResourceOf(o) != api.Services || i.touches.defects == nil || !i.touches.namespaces[o.GetNamespace()] {
		return nil
	}
	return reports.Defects(i.notesAbout(o, i.doubts(o)))
}

// dependsOnOthers reports whether a change to other objects can take the effect of objects of a kind away.
func (i *Inactive) dependsOnOthers(r *api.Resource) bool {
	return r == api.Services || r == api.PodDisruptionBudgets || r == api.ResourceQuotas || i.isRouting(r)
}

func (t *touches) follow(change *cluster.Change, by *api.Author) {
	if t.baseline == nil || by == nil || by.User == nil || health.IsSystem(by.User) || change.Resource == api.Nodes {
		return
	}
	if change.New != nil && change.New.GetDeletionTimestamp() == nil {
		if change.Resource != api.Pods || by.Subresource == "" {
			t.objects[change.New.GetUID()], t.namespaces[change.New.GetNamespace()] = true, true
		}
	} else if change.Resource != api.Pods {
		t.namespaces[change.Old.GetNamespace()] = true
	}
}

// isUntouched reports whether an object or its controller is imported, and no step has written either.
func (i *Inactive) isUntouched(o api.Object) bool {
	t := &i.touches
	if t.baseline == nil {
		return false
	}
	top := health.TopOf(i.store, o)
	if t.isRecorded(top) && t.isRecorded(o) {
		return true
	}
	return (t.baseline.Original(top.GetUID()) != nil || t.baseline.Original(o.GetUID()) != nil) && !t.objects[top.GetUID()] && !t.objects[o.GetUID()]
}

// lostEffect says why an untouched object no longer has the effect that it had before the steps.
func (i *Inactive) lostEffect(r *api.Resource, o api.Object, inspector *ingress.Inspector, tolerated *Tolerated) Cause {
	if was, known := i.touches.ineffective[o.GetUID()]; !known || was || !i.touches.namespaces[o.GetNamespace()] {
		return Cause{}
	}
	c, _ := i.ineffective(r, o, inspector, tolerated)
	return c
}

// codeImportedInactive is the code of the note about imported objects that have no effect in the simulation.
const codeImportedInactive reports.Code = "imported-inactive"

// importedInactive counts the untouched objects on which nobody acts, by kind. Every cluster has roles, which do not affect its pods here.
func (i *Inactive) importedInactive() []reports.Note {
	if i.touches.baseline == nil {
		return nil
	}
	var counts []string
	for _, r := range i.store.Resources() {
		n := 0
		for _, o := range i.store.List(r, "", nil) {
			if r != api.Events && r != api.EventsV1 && !r.Custom && r.Group != rbacv1.GroupName && i.cluster.Inactive(o) != "" && i.isUntouched(o) {
				n++
			}
		}
		if n > 0 {
			counts = append(counts, fmt.Sprintf("%d %s", n, r.Kind))
		}
	}
	if len(counts) == 0 {
		return nil
	}
	return []reports.Note{{Kind: reports.Skipped, Code: codeImportedInactive, Message: "imported objects that are not simulated, or only in part: " + format.Abridge(counts)}}
}

// Assumptions is like the function of that name, but leaves out what an imported cluster has shown to be true.
func (i *Inactive) Assumptions() []reports.Note { return assumptions(i.store, i.isUntouched) }

// hadNoEffect reports whether an imported object had no effect before a step wrote it, and the step has left its spec as it was.
func (i *Inactive) hadNoEffect(o api.Object) bool {
	if !i.touches.ineffective[o.GetUID()] {
		return false
	}
	original := i.touches.baseline.Original(o.GetUID())
	if service, ok := original.(*corev1.Service); ok { // Services have no generation.
		now := o.(*corev1.Service)
		return maps.Equal(service.Spec.Selector, now.Spec.Selector) && equality.Semantic.DeepEqual(service.Spec.Ports, now.Spec.Ports)
	}
	return original != nil && original.GetGeneration() == o.GetGeneration()
}
