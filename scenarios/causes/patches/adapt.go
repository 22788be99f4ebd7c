package patches

import (
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/contents"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// targets are the objects of a scenario that can be patched.
type targets struct {
	*contents.Contents
	applied, imported index
	omitsNamespace    map[reports.Ref]bool
	server, kubelets  release
}

// index has objects by their reference.
type index map[reports.Ref]api.Object

func (x index) add(o api.Object) { x[refs.Of(o)] = o }

func (x index) get(ref reports.Ref) api.Object { return x[ref] }

func targetsOf(c *contents.Contents) *targets {
	s := c.Scenario
	t := &targets{c, index{}, index{}, s.WithoutNamespace, newest, newest}
	for i := range s.Spec.Steps { // Manifests come after the step with the role Adopt, and replace its objects.
		for _, m := range c.Steps[s.Spec.Steps[i].Name].Objects {
			t.applied.add(m.Object())
		}
	}
	if c.Model != nil {
		t.server, t.kubelets = releasesOf(c.Model)
		for _, o := range c.Model.Objects {
			if api.ResourceOf(o) != api.Pods {
				t.imported.add(o)
			}
		}
	}
	return t
}

// ErrNoTarget says that a patch is for an object that is neither in the manifests nor in the dump, such as a simulated add-on.
var ErrNoTarget = errors.New("neither the manifests nor the imported cluster have it")

// AdaptEach calls Adapt for the patches of several lists, one by one, and removes those that have no target.
func AdaptEach(c *contents.Contents, lists ...*[]Patch) {
	t := targetsOf(c)
	for _, list := range lists {
		var usable []Patch
		for _, p := range *list {
			if adapted, err := t.adapt([]Patch{p}); err == nil {
				usable = append(usable, adapted...)
			}
		}
		*list = usable
	}
}

func (t *targets) adapt(all []Patch) (adapted []Patch, err error) {
	for _, p := range all {
		if t.applied.get(p.Target) == nil && t.imported.get(p.Target) == nil {
			return nil, fmt.Errorf("%s: %w", p.Target, ErrNoTarget)
		}
		for _, p := range t.forCluster(p) {
			p.omitsNamespace = t.omitsNamespace[p.Target]
			adapted = append(adapted, p)
		}
	}
	return adapted, nil
}

// forCluster returns a patch in a form that the real cluster takes, if there is one.
func (t *targets) forCluster(p Patch) []Patch {
	switch {
	case p.action == sleeps:
		return sleepIn(min(t.server, t.kubelets), t.withoutInjected(p), p.seconds)
	case p.action == probes:
		return Probe(t.withoutInjected(p), p.ports)
	case p.action == spreads && t.server < matchLabelKeysSince:
		return spreadIn(t.server, p.original, p.keys)
	case p.action == exempts && t.server < matchConditionsSince:
		return nil
	}
	return []Patch{p}
}

func (t *targets) withoutInjected(p Patch) api.Object {
	isInjected := func(c corev1.Container) bool {
		if o := t.applied.get(p.Target); o != nil {
			return !slices.ContainsFunc(api.PodSpecOf(o).Containers, func(written corev1.Container) bool { return written.Name == c.Name })
		}
		return slices.Contains(t.Model.Injected[t.imported.get(p.Target).GetUID()], c.Name)
	}
	written := p.original.DeepCopyObject().(api.Object)
	pod := api.PodSpecOf(written)
	pod.Containers = slices.DeleteFunc(pod.Containers, isInjected)
	return written
}

// combine leaves out repetitions and changes to removed objects. Of an object's sleeps it keeps the longest, and it joins its spreads.
func combine(all []Patch) (combined []Patch, err error) {
	for _, p := range all {
		if p.original == nil {
			return nil, p.Check()
		}
		i := slices.IndexFunc(combined, func(q Patch) bool {
			return q.Target == p.Target && q.action == p.action && (q.document == p.document || p.action == spreads || p.action == sleeps)
		})
		switch {
		case p.action != removes && slices.ContainsFunc(all, func(q Patch) bool { return q.action == removes && q.Target == p.Target }):
		case i < 0:
			combined = append(combined, p)
		case p.seconds > combined[i].seconds:
			combined[i] = p
		case p.action == spreads:
			joined := spreadIn(p.release, combined[i].original, slices.Concat(combined[i].keys, p.keys))
			if len(joined) == 0 {
				return nil, fmt.Errorf("%s: cannot both %s and %s", p.Target, combined[i].Text, p.Text)
			}
			combined[i] = joined[0]
			combined[i].omitsNamespace = p.omitsNamespace
		}
	}
	return combined, nil
}
