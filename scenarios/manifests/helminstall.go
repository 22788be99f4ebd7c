package manifests

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// This file has the steps with which Helm deploys a release: for --chart, for helm steps and for Flux.

// writeRelease adds the hooks that come first, and the step with the role Apply. The definitions must exist. objects are all others.
func (i *Installer) writeRelease(c *chart, objects []kubectl.Manifest) {
	i.runHooks(c.preEvent(), c.Before)
	i.add("Helm 3 does not take back kept objects", c.keptBeforeRollback(), "create -f -")
	if large, others := splitLarge(objects); i.release != nil && i.release.imported && len(others) > 0 {
		i.add("large objects", large, applyForced)
		objects = others
	}
	i.addFor(format.RoleApply, objects, c.applyLines(objects)...)
}

// keptBeforeRollback returns the objects that an upgrade has dropped without deleting them. A rollback by Helm 3 fails if they exist.
func (c *chart) keptBeforeRollback() []kubectl.Manifest {
	if c.operation != rollingBack || !c.Release.isOfHelm3() {
		return nil
	}
	isDeleted := func(m kubectl.Manifest) bool { return m.Object().GetAnnotations()[resourcePolicy] != "keep" }
	return slices.DeleteFunc(slices.Clone(c.added), isDeleted)
}

// timeout is the time that Helm gives each hook, and the objects if it waits for them.
func (i *Installer) timeout() time.Duration { return cmp.Or(i.helmTimeout, hookTimeout) }

// applyLines returns the commands that write the objects of the chart.
func (c *chart) applyLines(objects []kubectl.Manifest) []string {
	serverSide := c.Release != nil && c.Release.serverSide
	switch {
	case serverSide && !c.Release.imported && c.Release.ofFlux:
		return []string{applyAsHelm + " --force-conflicts"}
	case serverSide && !c.Release.imported:
		return []string{applyAsHelm}
	case slices.ContainsFunc(objects, kubectl.Manifest.TooLongToApply): // Helm does not write kubectl's annotation.
		return []string{applyForced}
	case serverSide:
		return []string{"apply -f -", CheckServerSide}
	}
	return []string{"apply -f -"}
}

// runHooks adds the steps for the hooks of an event. Hooks are deleted only after all of them have succeeded.
func (i *Installer) runHooks(event string, hooks []hook) {
	var done []kubectl.Manifest
	names := map[string]int{}
	for _, h := range hooks {
		name := event + " " + Identity(h.Manifest)
		if names[name]++; names[name] > 1 {
			name += " " + strconv.Itoa(names[name])
		}
		i.add(name, []kubectl.Manifest{h.Manifest}, i.hookLines(h)...)
		if h.runs() && !tolerates(i.Scenario.Spec.AcceptUnready, h.Object()) {
			i.await(name, h)
		}
		if h.isDeleted(hookSucceeded) {
			done = slices.Insert(done, 0, h.Manifest)
		}
	}
	i.check("delete "+event+" hooks", done, "delete --ignore-not-found -f - --timeout="+i.timeout().String())
}

// hookLines returns the commands that create a hook. Server-side apply also updates one that exists, whereas Helm 3 fails.
func (i *Installer) hookLines(h hook) []string {
	create, isImported := "create -f -", slices.Contains(i.Run.Cluster.roots(), i.Run.Cluster.Object(RefOf(h.Object())))
	isAssumed := !isImported && i.Run.Cluster.Object(RefOf(h.Object())) != nil
	exists := i.created[Identity(h.Manifest)] || isImported || i.Run.previous.has(RefOf(h.Object()))
	if i.release != nil && i.release.serverSide {
		if create = applyAsHelm; isImported || i.release.ofFlux {
			create += " --force-conflicts" // A dump has no managedFields.
		}
	}
	switch {
	case isAssumed, exists && h.isDeleted(beforeCreation):
		return []string{"delete --ignore-not-found -f -", create}
	case exists && i.release == nil:
		return []string{"apply -f -"}
	}
	return []string{create}
}

func (i *Installer) await(name string, h hook) {
	succeeded := fmt.Sprintf("ready(get('Job', '%s'))", api.KeyOf(h.Object()))
	if h.Resource() == api.Pods {
		succeeded = fmt.Sprintf("get('Pod', '%s').status.phase == 'Succeeded'", api.KeyOf(h.Object()))
	}
	step := format.Step{Name: name + " succeeds", Do: i.Run.Wait(succeeded), Within: format.Duration(i.timeout())}
	i.AddTask(&Task{Step: step, hooks: []kubectl.Manifest{h.Manifest}})
}
