package kubectl

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller/history"
)

const (
	revisionAnnotation = "deployment.kubernetes.io/revision"
	// changeCauseAnnotation is where users note why they changed something.
	changeCauseAnnotation = "kubernetes.io/change-cause"
)

// revision is a pod template that a workload has or had: a ReplicaSet of a Deployment, a ControllerRevision of others.
type revision struct {
	number int64
	kept   api.Object
}

// revisions are those of a workload, from old to new.
func (e *execution) revisions(o api.Object) ([]revision, error) {
	r, numberOf := api.ControllerRevisions, func(o api.Object) (int64, error) { return o.(*appsv1.ControllerRevision).Revision, nil }
	if _, ok := o.(*appsv1.Deployment); ok {
		r, numberOf = api.ReplicaSets, func(o api.Object) (int64, error) {
			return strconv.ParseInt(o.GetAnnotations()[revisionAnnotation], 10, 64)
		}
	}
	all, err := client.ListAll[api.Object](e.task, e.client, r, o.GetNamespace(), api.Selector(api.PodSelector(o)))
	if err != nil {
		return nil, err
	}
	var own []revision
	for _, kept := range all {
		if number, err := numberOf(kept); err == nil && api.IsControlledBy(api.Meta(kept), o.GetUID()) {
			own = append(own, revision{number, kept})
		}
	}
	slices.SortStableFunc(own, func(a, b revision) int { return cmp.Compare(a.number, b.number) })
	return own, nil
}

// runHistory lists the revisions with what changed them, as their author noted.
func runHistory(e *execution) error {
	return e.each(func(t target, _ []string) error {
		if !hasRevisions(t.resource) {
			return fmt.Errorf("no history viewer has been implemented for %q", t.resource.GroupKind())
		}
		o, err := e.get(t)
		if err != nil {
			return err
		}
		revisions, err := e.revisions(o)
		if err != nil {
			return err
		}
		e.printf("%s \nREVISION  CHANGE-CAUSE", t.title())
		for _, r := range revisions {
			e.printf("%-8d  %s", r.number, cmp.Or(r.kept.GetAnnotations()[changeCauseAnnotation], "<none>"))
		}
		return nil
	})
}

func runUndo(e *execution) error {
	return e.each(func(t target, _ []string) error {
		if !hasRevisions(t.resource) {
			return fmt.Errorf("no rollbacker has been implemented for %q", t.resource.GroupKind())
		}
		o, err := e.get(t)
		if err != nil {
			return err
		}
		if _, applied := o.GetAnnotations()[lastApplied]; applied {
			e.printf("Warning: resource %s/%s was previously managed with 'kubectl apply'. Rolling back will not update the %s annotation, "+
				"which may cause unexpected behavior on future 'kubectl apply' operations. Consider using 'kubectl apply' with your previous configuration file instead.",
				t.resource.Name, t.name, lastApplied)
		}
		to, err := e.revisionToRestore(o)
		if err != nil {
			return err
		}
		if d, ok := o.(*appsv1.Deployment); ok && d.Spec.Paused {
			return errors.New("you cannot rollback a paused deployment; resume it first with 'kubectl rollout resume' and try again")
		}
		kind, patch := restoring(o, to.kept)
		if patch == nil {
			e.printf("%s skipped rollback (current template already matches revision %d)", t.title(), to.number)
		} else {
			if _, err := e.patch(t.resource, t.namespace, t.name, kind, patch, ""); err != nil {
				return err
			}
			e.printf("%s rolled back", t.title())
		}
		return nil
	})
}

// revisionToRestore is the one of --to-revision, or the last before the newest.
func (e *execution) revisionToRestore(o api.Object) (revision, error) {
	revisions, err := e.revisions(o)
	if err != nil {
		return revision{}, err
	}
	if wanted := e.options.toRevision; wanted > 0 {
		if i := slices.IndexFunc(revisions, func(r revision) bool { return r.number == wanted }); i >= 0 {
			return revisions[i], nil
		}
		return revision{}, fmt.Errorf("unable to find specified revision %v in history", wanted)
	}
	if len(revisions) >= 2 {
		return revisions[len(revisions)-2], nil
	}
	if _, ok := o.(*appsv1.Deployment); ok {
		return revision{}, fmt.Errorf("no rollout history found for deployment %q", o.GetName())
	}
	return revision{}, errors.New("no last revision to roll back to")
}

// restoring is the patch that gives a workload the template of a revision; nil if it has it.
func restoring(o, kept api.Object) (types.PatchType, []byte) {
	if r, ok := kept.(*appsv1.ControllerRevision); ok {
		if history.Holds(r, history.Patch(api.PodTemplate(o))) {
			return "", nil
		}
		return types.StrategicMergePatchType, r.Data.Raw
	}
	d, rs := o.(*appsv1.Deployment), kept.(*appsv1.ReplicaSet)
	template := rs.Spec.Template
	template.Labels = api.Without(template.Labels, appsv1.DefaultDeploymentUniqueLabelKey)
	if api.Equal(&template, &d.Spec.Template) {
		return "", nil
	}
	return types.JSONPatchType, mustJSON([]map[string]any{
		{"op": "replace", "path": "/spec/template", "value": template},
		{"op": "replace", "path": "/metadata/annotations", "value": restoredAnnotations(d, rs)},
	})
}

// notRestored are the annotations that undo leaves as the Deployment has them.
var notRestored = []string{
	lastApplied, revisionAnnotation, "deployment.kubernetes.io/revision-history", "deployment.kubernetes.io/desired-replicas",
	"deployment.kubernetes.io/max-replicas", "deprecated.deployment.rollback.to",
}

// restoredAnnotations are the ReplicaSet's, but those of the bookkeeping are the Deployment's own.
func restoredAnnotations(d *appsv1.Deployment, rs *appsv1.ReplicaSet) map[string]string {
	annotations := maps.Clone(rs.Annotations)
	if annotations == nil {
		annotations = map[string]string{}
	}
	for _, key := range notRestored {
		delete(annotations, key)
		if value, ok := d.Annotations[key]; ok {
			annotations[key] = value
		}
	}
	return annotations
}
