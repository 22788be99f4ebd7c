package manifests

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// This file has the tasks with which Argo CD syncs an Application, and Flux reconciles a Kustomization.

// applyAsArgo is client-side apply. With a field manager, kubectl does not treat definitions specially.
const applyAsArgo = "apply -f - --field-manager=argocd-controller"

// sync follows Sync and getSyncTasks in gitops-engine of Argo CD v3. It also applies the user's files, if the unit is nil.
func (y *syncer) sync(i *Installer, u *gitops.Unit) {
	l, sorted := i.lane, y.plan.waves[u]
	if y.plan.isArgo(u) {
		all := slices.Concat(y.resolve(sorted.all(sorted.objects)), sorted.all(sorted.hooks))
		definitions, _ := splitDefinitions(all)
		isExempt := func(m kubectl.Manifest) bool { return hasOption(u, m, "SkipDryRunOnMissingResource") }
		l.requireKinds(slices.DeleteFunc(all, isExempt), definitions)
	}
	y.createNamespace(i, u)
	order, pruned := y.plan.pruningWaves(u)
	for _, w := range order {
		name, objects, hooks := w.String(), y.resolve(sorted.objects[w]), y.withoutTTL(sorted.hooks[w])
		old := slices.DeleteFunc(slices.Clone(hooks), func(m kubectl.Manifest) bool {
			return !i.created[Identity(m)] && !y.Run.exists(RefOf(m.Object()))
		})
		i.prune(name, pruned[w])
		i.delete(name+" deletes old hooks", old)
		recreated, _ := y.plan.splitBy(gitops.Recreate, objects)
		i.delete(name+" deletes for Force=true,Replace=true", recreated)
		replaced, others := y.plan.splitBy(gitops.Replace, y.applyFirst(i, name, slices.Concat(objects, hooks)))
		l.begun[w] = l.last() // The other objects are applied even if one fails.
		y.applyAsArgo(i, name, others)
		i.add(name+" with Replace=true", replaced, "replace -f -")
		l.add(&Task{Step: format.Step{Name: name + " is healthy", Within: format.Duration(y.within)}, awaits: objects, hooks: hooks})
	}
	i.delete("deletes hooks", slices.DeleteFunc(sorted.all(sorted.hooks), func(m kubectl.Manifest) bool { return !isSpent(m) }))
}

// reconcile follows ApplyAllStaged in github.com/fluxcd/pkg/ssa: it applies no object of a stage unless all pass a dry run.
func (y *syncer) reconcile(i *Installer, u *gitops.Unit) {
	l, objects := i.lane, y.resolve(y.plan.waves[u].objects[wave{}])
	others := y.applyFirst(i, "applies", objects)
	y.requireNamespaces(i, "finds namespaces", y.plan.toolNamespaces(u))
	if y.hasImported(others) {
		large, small := splitLarge(others)
		i.add("applies large objects", large, applyForced)
		i.add("applies", small, CheckServerSide, "apply -f -")
	} else {
		i.add("applies", others, CheckServerSide, applyForced)
	}
	i.Remove(y.plan.prunedBy(u))
	l.begun[wave{}] = l.last()
	l.healthy = l.add(&Task{Step: format.Step{Name: "is healthy", Within: format.Duration(max(y.within, u.Timeout))}})
	if u.Wait {
		l.healthy.awaits = objects
	}
}

// applyFirst applies what other objects need when they are created, and returns the others.
func (y *syncer) applyFirst(i *Installer, name string, objects []kubectl.Manifest) (others []kubectl.Manifest) {
	var namespaces, definitions, classes []kubectl.Manifest
	for _, m := range InKindOrder(objects) {
		switch r := m.Resource(); {
		case r == api.Namespaces:
			namespaces = append(namespaces, m)
		case r == api.CustomResourceDefinitions && !y.isTooLong(i.lane.Unit, m):
			definitions = append(definitions, m)
		case !r.Custom && strings.HasSuffix(r.Kind, "Class") && len(y.plan.Units) > 0:
			classes = append(classes, m)
		default:
			others = append(others, m)
		}
	}
	y.applyNamespaces(i, name, namespaces)
	i.add(name+" definitions", definitions, applyForced, i.awaitDefinitions(definitions))
	i.add(name+" classes", classes, "apply -f -")
	if policies := policiesAmong(others); len(policies) > 0 {
		i.add(name+" policies", policies, "apply -f -")
		i.after = format.After{Step: name + " policies", Pause: format.Duration(time.Second)} // As in addPolicies.
	}
	return others
}

// isTooLong reports whether Argo CD cannot write an object, because its annotation would be too long.
func (y *syncer) isTooLong(u *gitops.Unit, m kubectl.Manifest) bool {
	return y.plan.isArgo(u) && m.TooLongToApply() && !hasOption(u, m, "ServerSideApply") && !hasOption(u, m, "Replace")
}

// applyAsArgo writes objects client-side, unless an option says otherwise.
func (y *syncer) applyAsArgo(i *Installer, name string, objects []kubectl.Manifest) {
	u := i.lane.Unit
	checked := slices.DeleteFunc(slices.Clone(objects), func(m kubectl.Manifest) bool {
		return !y.plan.isArgo(u) || !hasOption(u, m, "ServerSideApply")
	})
	if len(checked) == len(objects) && !y.hasImported(objects) {
		i.add(name, objects, applyForced)
		return
	}
	isLarge := func(m kubectl.Manifest) bool { return m.TooLongToApply() && !y.isTooLong(u, m) }
	large := slices.DeleteFunc(slices.Clone(objects), func(m kubectl.Manifest) bool { return !isLarge(m) })
	i.add(name+" large objects", large, applyForced)
	objects = slices.DeleteFunc(objects, isLarge)
	if definitions, _ := splitDefinitions(objects); len(definitions) > 0 {
		i.add(name, objects, applyAsArgo)
	} else {
		i.add(name, objects, "apply -f -")
	}
	i.check(name+" server-side", checked, CheckServerSide)
}

func (y *syncer) hasImported(objects []kubectl.Manifest) bool {
	return slices.ContainsFunc(objects, func(m kubectl.Manifest) bool { return y.Run.Cluster.Object(RefOf(m.Object())) != nil })
}

// createNamespace creates the namespace that a unit asks for. If a manifest has it, all units write the same object, since they race.
func (y *syncer) createNamespace(i *Installer, u *gitops.Unit) {
	wanted := slices.DeleteFunc(y.resolve(y.plan.newNamespace[u]), func(m kubectl.Manifest) bool { return y.Run.exists(RefOf(m.Object())) })
	y.applyNamespaces(i, "creates", wanted)
}

// applyNamespaces also waits for their service accounts, without which pods are refused.
func (y *syncer) applyNamespaces(i *Installer, name string, namespaces []kubectl.Manifest) {
	lines := []string{"apply -f -"}
	for _, m := range namespaces {
		lines = append(lines, "wait --for=create serviceaccount default -n "+layout.Command(m.Object().GetName())+" --timeout=60s")
	}
	i.add(name+" namespaces", namespaces, lines...)
}

// requireNamespaces fails unless namespaces exist. The tools' own objects need them, and are not applied here.
func (y *syncer) requireNamespaces(i *Installer, name string, namespaces []string) {
	if len(namespaces) > 0 {
		step := format.Step{Name: name, Do: y.Run.Kubectl("get namespace " + layout.Command(namespaces...))}
		i.AddTask(&Task{Step: step, namespaces: namespaces})
	}
}

// delete adds a step that deletes objects, unless there are none.
func (i *Installer) delete(name string, objects []kubectl.Manifest) {
	i.check(name, objects, "delete --ignore-not-found -f -")
}

// check is like add, for a command that creates nothing.
func (i *Installer) check(name string, objects []kubectl.Manifest, line string) {
	if len(objects) == 0 {
		return
	}
	text, err := kubectl.Encode(objects)
	i.err = errors.Join(i.err, err)
	i.AddTask(&Task{Step: format.Step{Name: name, Do: i.Run.Kubectl(line), Manifest: text}})
}
