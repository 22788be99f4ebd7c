package patches

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/causes/contents"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions/syntax"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// Apply returns a copy of a scenario of FromManifests or FromCluster with patches. Objects of manifests are patched before they are applied.
// An imported cluster begins with the other patches in place, except those with Moves: a first step sends these to the API server.
func Apply(c *contents.Contents, all []Patch) (_ *format.Scenario, err error) {
	s, t := c.Scenario, targetsOf(c)
	if all, err = t.adapt(all); err != nil {
		return nil, err
	}
	if all, err = combine(all); err != nil {
		return nil, err
	}
	patched := *s
	patched.Versions = nil // They would deploy the manifests without the patches.
	patched.Spec.Steps, patched.Spec.Expect = slices.Clone(s.Spec.Steps), expectations(s.Spec.Expect, all)
	for i := range patched.Spec.Steps {
		if err := t.patchStep(&patched.Spec.Steps[i], all); err != nil {
			return nil, err
		}
	}
	var inPlace []Patch
	var lines format.Commands
	for _, p := range all {
		switch {
		case t.imported.get(p.Target) == nil, t.applied.get(p.Target) != nil && p.action != removes:
		case p.Moves:
			body, err := yaml.YAMLToJSON([]byte(p.document))
			if err != nil {
				return nil, err
			}
			lines = append(lines, layout.Command("patch", strings.ToLower(p.Target.Kind), p.Target.Name, "-n", p.Target.Namespace, "-p", string(body)))
			if api.ResourceOf(p.original).Custom {
				lines[len(lines)-1] += " --type=merge"
			}
		default:
			inPlace = append(inPlace, p)
		}
	}
	if len(lines) > 0 {
		step := format.Step{Name: fmt.Sprint("patch-", len(s.Spec.Steps)), Do: t.Kubectl(lines...)}
		patched.Spec.Steps = slices.Insert(patched.Spec.Steps, 0, step)
	}
	if len(inPlace) > 0 {
		m, err := t.patchModel(inPlace)
		if err != nil {
			return nil, err
		}
		patched.Cache = t.CacheWith(m)
	}
	return &patched, nil
}

// expectations returns those of FromManifests without what they say of removed objects.
func expectations(expect []format.Expectation, all []Patch) []format.Expectation {
	expect = slices.Clone(expect)
	for _, p := range all {
		if p.action != removes {
			continue
		}
		r, key := api.ResourceOf(p.original), api.KeyOf(p.original)
		expect = slices.DeleteFunc(expect, func(e format.Expectation) bool { return syntax.Parse(e.Eventually).RequiresReady(r, key) })
		for i := range expect {
			expect[i].Eventually = syntax.Parse(expect[i].Eventually).WithoutExists(r, key)
		}
	}
	return expect
}

// patchStep puts the patched objects into a step, if it reads any of the targets.
func (t *targets) patchStep(step *format.Step, all []Patch) (err error) {
	read, changed := t.Steps[step.Name], false
	objects := read.Objects
	for _, p := range all {
		isOld := read.Role == format.RoleAdopt || read.Role == format.RoleEarlier
		if isOld && p.action != removes || !slices.ContainsFunc(objects, p.isFor) {
			continue
		}
		changed = true
		if objects, err = t.patchManifests(objects, p); err != nil {
			return fmt.Errorf("%s: %w", p.Target, err)
		}
	}
	switch {
	case !changed:
		return nil
	case len(objects) == 0:
		step.Do, step.Manifest, step.Retry = t.Nothing, "", false
		return nil
	case step.Manifest == "": // It has named files. The objects have their namespaces by now.
		step.Do = t.Kubectl("apply -f -")
	}
	step.Manifest, err = kubectl.Encode(objects)
	for _, document := range read.Unserved {
		text, _ := json.Marshal(document) // It was decoded from JSON.
		step.Manifest += fmt.Sprintf("---\n%s\n", text)
	}
	return err
}

func (t *targets) patchManifests(objects []kubectl.Manifest, p Patch) ([]kubectl.Manifest, error) {
	if p.action == addsBudget {
		if _, err := t.newBudget(p); err != nil {
			return nil, err
		}
	}
	return p.Rewrite(objects)
}

func (p Patch) isFor(m kubectl.Manifest) bool {
	return m.Object().GetName() == p.Target.Name && refs.Of(m.Object()) == p.Target
}

// Rewrite returns a copy of some manifests with the patch. They stay as they are unless the target is among them.
func (p Patch) Rewrite(objects []kubectl.Manifest) ([]kubectl.Manifest, error) {
	objects = slices.Clone(objects)
	if p.action == removes {
		return slices.DeleteFunc(objects, p.isFor), nil
	}
	if p.action == addsBudget && slices.ContainsFunc(objects, p.isFor) {
		m, err := p.manifest()
		return append(objects, m), err
	}
	for i, m := range objects {
		if !p.isFor(m) {
			continue
		}
		var merging, decoding error
		objects[i], decoding = m.Edited(func(document fields) {
			data, _ := json.Marshal(document) // It was decoded from JSON.
			if data, merging = p.merge(data); merging == nil {
				clear(document)
				merging = json.Unmarshal(data, &document)
			}
		})
		if err := cmp.Or(merging, decoding); err != nil {
			return nil, err
		}
	}
	return objects, nil
}

// newBudget returns the budget that a patch adds, unless its name is taken.
func (t *targets) newBudget(p Patch) (kubectl.Manifest, error) {
	m, err := p.manifest()
	if err != nil {
		return m, err
	}
	if ref := refs.Of(m.Object()); t.applied.get(ref) != nil || t.imported.get(ref) != nil {
		return m, fmt.Errorf("%s already exists", ref)
	}
	return m, nil
}

func (t *targets) patchModel(all []Patch) (_ *twin.Model, err error) {
	changed := map[types.UID]api.Object{}
	var added []*policyv1.PodDisruptionBudget
	for _, p := range all {
		o := t.imported.get(p.Target)
		switch uid := o.GetUID(); p.action {
		case removes:
			changed[uid] = nil
		case addsBudget:
			var m kubectl.Manifest
			if m, err = t.newBudget(p); err == nil {
				added = append(added, m.Object().(*policyv1.PodDisruptionBudget))
			}
		default:
			changed[uid], err = p.applyTo(cmp.Or(changed[uid], o))
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", p.Target, err)
		}
	}
	return t.Model.Amended(changed, added), nil
}
