package change

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

// OnCluster returns the change that the manifests make to an imported cluster. Its rollback applies the objects of the dump again.
func (v *Versions) OnCluster(s *format.Scenario) *Change {
	in := v.present.in
	c := &Change{Scenario: s, Removed: removedRefs(in), KeepReplicas: keepingReplicas(in), WithoutReplicas: withoutReplicas(in)}
	c.Back = func(rest time.Duration) (*Change, error) { return v.restore(s, rest), nil }
	return c
}

// restore returns the rollback of OnCluster, or nil if there is nothing to undo.
func (v *Versions) restore(s *format.Scenario, rest time.Duration) *Change {
	in, c := v.present.in, v.run.Cluster
	write := format.Step{Name: "apply", Do: v.run.Kubectl("apply -f -")}
	var added []api.Object
	for _, m := range slices.Concat(in.Plain, in.Chart.Objects) {
		switch original := c.Object(manifests.RefOf(m.Object())); {
		case !isRestored(m.Resource()) || m.TooLongToApply():
		case original == nil:
			added = append(added, m.Object())
		default:
			write.Manifest += asManifest(original)
		}
	}
	for _, o := range in.AllRemoved() {
		if r := api.ResourceOf(o); isRestored(r) || r == api.Secrets {
			write.Manifest += asManifest(o)
		}
	}
	back := *s
	back.Spec.Steps, back.Spec.Expect, back.Versions = nil, nil, nil
	i := &manifests.Installer{Scenario: &back, Run: v.run}
	if write.Manifest != "" {
		i.AddTask(&manifests.Task{Step: write})
	}
	i.Remove(added)
	if len(back.Spec.Steps) == 0 {
		return nil
	}
	const name = "new version"
	deployment{scenario: &back}.follow(deployment{scenario: s}, name, []format.Step{restStep(name, rest, v.run)})
	return &Change{Scenario: &back}
}

// isRestored reports whether a rollback writes objects of a kind. The other kinds run once, contain other objects, or are incomplete
// in a dump.
func isRestored(r *api.Resource) bool {
	others := []*api.Resource{api.Jobs, api.Pods, api.Secrets, api.Namespaces, api.CustomResourceDefinitions, api.PersistentVolumes}
	return !slices.Contains(others, r)
}

// asManifest returns a document with a stored object, without what the server has set.
func asManifest(o api.Object) string {
	var document manifests.Fields
	_ = json.Unmarshal(manifests.JsonOf(o), &document) // It is an object.
	r := api.ResourceOf(o)
	delete(document, "status")
	document["apiVersion"], document["kind"] = r.APIVersion(), r.Kind
	document["metadata"] = manifests.Fields{
		"namespace": o.GetNamespace(), "name": o.GetName(), "labels": o.GetLabels(),
		"annotations": api.Without(o.GetAnnotations(), corev1.LastAppliedConfigAnnotation),
	}
	return fmt.Sprintf("---\n%s\n", manifests.JsonOf(document))
}
