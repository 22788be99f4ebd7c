package change

import (
	"slices"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	references "github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// expiringJobs returns the Jobs that Kubernetes deletes after their end. They are assumed to be gone before the next deployment.
// A suspended Job does not end.
func expiringJobs(in *manifests.Version) []api.Object {
	return slices.DeleteFunc(manifests.ObjectsIn(in.All()), func(o api.Object) bool {
		job, isJob := o.(*batchv1.Job)
		return !isJob || job.Spec.TTLSecondsAfterFinished == nil || api.Deref(job.Spec.Suspend, false)
	})
}

// replacedStubs returns the stubs for which the next version has the real object. They are deleted first, because they may differ from
// it in an immutable field. Namespaces, definitions, claims and volumes stay, because deleting them would affect other objects.
func replacedStubs(in *manifests.Version, next *manifests.Version) []api.Object {
	real := manifests.RefSet(next.All())
	holders := []*api.Resource{api.Namespaces, api.CustomResourceDefinitions, api.PersistentVolumeClaims, api.PersistentVolumes}
	return slices.DeleteFunc(manifests.ObjectsIn(in.Platform.Objects), func(o api.Object) bool {
		return !real[manifests.RefOf(o)] || !references.IsStub(o) || slices.Contains(holders, api.ResourceOf(o))
	})
}

// clearingSteps returns the steps that delete objects before the next version is deployed: expired Jobs, replaced stubs, and the
// objects that Flux or Argo CD deletes and creates again.
func clearingSteps(in *manifests.Version, next *manifests.Version, run manifests.Runner) (steps []format.Step, err error) {
	if lines := deletions(slices.Concat(expiringJobs(in), replacedStubs(in, next))); len(lines) > 0 {
		steps = []format.Step{{Name: "expired Jobs and replaced stubs", Do: run.Kubectl(lines...)}}
	}
	if uninstalled := ofReinstalledReleases(in, next); len(uninstalled) > 0 {
		do := run.Kubectl(deletions(uninstalled)...)
		steps = append(steps, format.Step{Name: "uninstall renamed releases", Role: format.RoleRemove, Do: do})
	}
	before, live := textsOf(in), map[reports.Ref]api.Object{}
	for _, o := range manifests.ObjectsIn(in.All()) {
		live[manifests.RefOf(o)] = o
	}
	for _, m := range next.Applied() {
		old, existed := before[manifests.RefOf(m.Object())]
		text, err := kubectl.Encode([]kubectl.Manifest{m.Manifest})
		if err != nil {
			return nil, err
		}
		if existed && old != text && m.Unit.UpdateOf(live[manifests.RefOf(m.Object())], m.Object()) == gitops.RecreateIfRefused {
			do := run.Kubectl(manifests.CheckServerSide, "delete "+manifests.TargetOf(m.Object()))
			name := "replace " + manifests.Identity(m.Manifest)
			steps = append(steps, format.Step{Name: name, Role: format.RoleRecreate, Do: do, Manifest: text})
			delete(before, manifests.RefOf(m.Object()))
		}
	}
	return steps, nil
}

func deletions(objects []api.Object) (lines []string) {
	for _, o := range objects {
		lines = append(lines, "delete "+manifests.TargetOf(o)+" --ignore-not-found")
	}
	return lines
}

// Recreating returns versions in which the user deletes some of the changed objects, so that the change creates them again.
func (v *Versions) Recreating(isDeleted func(reports.Ref) bool) *Versions {
	next := *v
	next.isRecreated = isDeleted
	return &next
}

// recreatedOf returns the objects of the old version that the user deletes. A claim can only go after the workloads that mount it.
func (v *Versions) recreatedOf(old *manifests.Version) (all []api.Object) {
	objects := manifests.ObjectsIn(old.Lasting())
	for _, o := range objects {
		ref := manifests.RefOf(o)
		if v.isRecreated == nil || !v.isRecreated(ref) || !slices.Contains(changedObjects(old, v.present.in), ref) {
			continue
		}
		for _, user := range objects {
			if ref.Kind == api.PersistentVolumeClaims.Kind && slices.Contains(needsOf(user), ref) {
				all = append(all, user)
			}
		}
		all = append(all, o)
	}
	return all
}

// recreatingSteps returns the step that deletes the objects of recreatedOf, if there are any.
func (from source) recreatingSteps() []format.Step {
	lines := deletions(from.options.Variant.Recreated)
	if len(lines) == 0 {
		return nil
	}
	return []format.Step{{Name: "delete what is created again", Role: format.RoleRemove, Do: from.run.Kubectl(lines...)}}
}
