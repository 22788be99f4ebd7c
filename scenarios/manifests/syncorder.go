package manifests

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// This file orders the lanes. The tools work on all units at once, and try again until what they need is there. Here a step waits for the
// one that brings it instead. If that one in turn waits for the step, nothing is ordered, and the step fails as the tool does.

// link makes units wait for their parents and for dependsOn, and Flux's for their health checks. By default, Argo CD does not wait for the
// health of an Application.
func (y *syncer) link() {
	var unchecked []string
	for _, u := range y.plan.Units {
		l, parent := y.laneOf[u], y.laneOf[u.Parent]
		l.first().after = append(l.first().after, parent.begun[y.plan.waveOf(u)])
		for _, other := range u.DependsOn {
			l.first().after = append(l.first().after, y.laneOf[other].last())
		}
		if u.Parent != nil && u.Parent.Wait && u.GetKind() != gitops.Application {
			parent.healthy.after = append(parent.healthy.after, l.last())
		}
		for _, check := range u.HealthChecks {
			check.Namespace = cmp.Or(check.Namespace, u.GetNamespace())
			if !u.Wait && !u.Skipped && !y.addCheck(l.healthy, check) {
				unchecked = append(unchecked, check.String())
				y.err = errors.Join(y.err, y.checkMayExist(u, check))
			}
		}
	}
	if len(unchecked) > 0 {
		const text = "healthChecks are assumed to pass for objects that are not in the manifests"
		y.Scenario.AddNote(reports.Note{
			Kind: reports.Skipped, Code: gitops.CodeNotFollowed, Subject: text, Message: text + ": " + format.Abridge(unchecked),
		})
	}
}

// providers has the tasks that create each object.
type providers map[reports.Ref][]*Task

func providersIn(tasks []*Task) providers {
	all := providers{}
	for _, t := range tasks {
		for _, m := range t.writes {
			all[RefOf(m.Object())] = append(all[RefOf(m.Object())], t)
		}
		for _, secret := range NamedSecrets(t.writes) {
			ref := Refs(api.Secrets, secret.Source.GetNamespace(), secret.Name)[0]
			all[ref] = append(all[ref], t)
		}
	}
	return all
}

// order makes a task wait for an object. It returns the task that it now waits for, or nil if it already did or no task creates the object.
// possible is false if only later tasks do.
func (p providers) order(t *Task, needed reports.Ref) (added *Task, possible bool) {
	candidates := p[needed]
	if len(candidates) == 0 {
		return nil, true
	}
	earlier := t.earlier()
	if slices.ContainsFunc(candidates, func(c *Task) bool { return earlier[c] }) {
		return nil, true
	}
	fewest := 0
	for _, c := range candidates {
		if before := c.earlier(); !before[t] && (added == nil || len(before) < fewest) {
			added, fewest = c, len(before)
		}
	}
	if added != nil {
		t.after = append(t.after, added)
	}
	return added, added != nil
}

// orderByNeeds makes tasks wait for the definitions and namespaces without which they fail, and then for what their pods need.
func (y *syncer) orderByNeeds(tasks []*Task) {
	all := providersIn(tasks)
	for _, l := range y.lanes[1:] {
		y.orderByReads(l, all)
	}
	for _, t := range tasks {
		y.orderByKinds(t, all)
		for _, name := range t.neededNamespaces() {
			if !y.existsAtFirst(Refs(api.Namespaces, "", name)[0]) {
				all.order(t, Refs(api.Namespaces, "", name)[0])
			}
		}
	}
	for _, t := range tasks {
		for _, ref := range t.neededByPods() {
			if !t.Lane.triesOnce && !y.existsAtFirst(ref) {
				all.order(t, ref)
			}
		}
	}
	for _, t := range tasks {
		y.err = errors.Join(y.err, refuseAdoption(t, all))
	}
}

// orderByReads makes a unit wait for its sources, variables and values. Those that it applies itself, directly or not, are assumed to come
// from the installation of Flux.
func (y *syncer) orderByReads(l *lane, all providers) {
	for _, read := range l.Unit.Reads {
		ref := reports.Ref{Kind: read.Kind, Namespace: read.Namespace, Name: read.Name}
		of := providers{ref: slices.Clone(all[ref])}
		for _, other := range y.lanes[1:] {
			if slices.Contains(other.Unit.Configures, read) {
				of[ref] = append(of[ref], other.begun[wave{}])
			}
		}
		if y.existsAtFirst(ref) || slices.ContainsFunc(of[ref], func(t *Task) bool { return isWithin(t.Lane.Unit, l.Unit) }) {
			continue
		}
		_, possible := of.order(l.first(), ref)
		if !possible && y.Run.Cluster == nil {
			const text = "it needs %s; only %s applies that, which waits for it"
			y.err = errors.Join(y.err, l.Unit.Problem("spec", text, read, of[ref][0].Lane.name))
		}
	}
}

// isWithin reports whether a unit is another one, or is applied by it.
func isWithin(u, outer *gitops.Unit) bool {
	for u != nil && u != outer {
		u = u.Parent
	}
	return u != nil
}

// refuseAdoption refuses the objects of a release with disableTakeOwnership that another unit has written before.
func refuseAdoption(t *Task, all providers) error {
	if !t.Lane.ownsOnly || t.Step.Role != format.RoleApply {
		return nil
	}
	earlier := t.earlier()
	for _, m := range t.writes {
		for _, other := range all[RefOf(m.Object())] {
			if other.Lane != t.Lane && (earlier[other] || other.Lane.Unit == nil) {
				const field = "spec.install.disableTakeOwnership"
				return t.Lane.Unit.Problem(field, "Helm refuses %s, which comes from %s", Identity(m), other.Lane.name)
			}
		}
	}
	return nil
}

// orderByKinds also gives the look-up of kinds a command if it must fail.
func (y *syncer) orderByKinds(t *Task, all providers) {
	var unknown []kubectl.Manifest
	seen := map[string]bool{}
	for _, m := range slices.Concat(t.kinds, t.writes) {
		name := definitionName(m)
		if !m.Resource().Custom || seen[name] || y.existsAtFirst(Refs(api.CustomResourceDefinitions, "", name)[0]) {
			continue
		}
		seen[name] = true
		added, possible := all.order(t, Refs(api.CustomResourceDefinitions, "", name)[0])
		if !possible {
			unknown = append(unknown, m)
		} else if added != nil && t.Lane.triesOnce {
			y.noteRace(t.Lane, added.Lane, name)
		}
	}
	if len(unknown) > 0 && t.Step.Do == nil {
		var err error
		t.Step.Do = y.Run.Kubectl(CheckServerSide)
		t.Step.Manifest, err = kubectl.Encode(unknown)
		y.err = errors.Join(y.err, err)
	}
}

func (y *syncer) noteRace(user, provider *lane, definition string) {
	y.Scenario.AddNote(reports.Note{
		Kind: reports.Assumed, Code: codeDefinitionFirst, Subject: user.name, Objects: Refs(api.CustomResourceDefinitions, "", definition),
		Message: fmt.Sprintf("%s needs the definition %s from %s, and no dependsOn orders them; it is assumed to come second",
			user.name, definition, provider.name),
	})
}

func (t *Task) neededNamespaces() []string {
	names := slices.Clone(t.namespaces)
	for _, m := range t.writes {
		names = append(names, m.Object().GetNamespace())
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// neededByPods returns the objects without which the pods cannot start that a task creates directly or waits for.
func (t *Task) neededByPods() (all []reports.Ref) {
	users := slices.DeleteFunc(slices.Clone(t.writes), func(m kubectl.Manifest) bool { return m.Resource() != api.Pods })
	if t.Step.Do != nil {
		users = slices.Concat(users, t.awaits, t.hooks)
	}
	list := needs.List{Has: func(reports.Ref) bool { return false }}
	for _, m := range users {
		list.Add(m.Object())
	}
	for _, n := range list.All {
		all = append(all, RefOf(n.Object))
	}
	return all
}
