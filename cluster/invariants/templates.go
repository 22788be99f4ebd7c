package invariants

import (
	"bytes"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// checkTemplates checks that a Deployment never gets a second ReplicaSet for a template, however old the controller's informer is: both
// would have the same name. ReplicaSets that are being deleted don't count.
//
// There is an exception if one of the two names has belonged to another Deployment, usually an earlier one with the same name. An old
// informer still shows that ReplicaSet, and the controller takes it for a collision of hashes (getNewReplicaSet in
// pkg/controller/deployment/sync.go).
func checkTemplates(c *Checker, broken report) {
	formerOwners := map[string][]string{} // by the key of a ReplicaSet
	hadAnotherOwner := func(rs *appsv1.ReplicaSet) bool {
		return slices.ContainsFunc(formerOwners[api.KeyOf(rs)], func(uid string) bool { return uid != ownerUID(rs) })
	}
	on(c, api.ReplicaSets, func(old, new *appsv1.ReplicaSet) {
		if old != nil && (new == nil || ownerUID(new) != ownerUID(old)) {
			// Of two owners, one differs from any later one.
			key, uid := api.KeyOf(old), ownerUID(old)
			if known := formerOwners[key]; uid != "" && len(known) < 2 && !slices.Contains(known, uid) {
				formerOwners[key] = append(known, uid)
			}
		}
		ref := controllerOfNew(c, old == nil, new, deploymentController)
		if ref == "" || hadAnotherOwner(new) {
			return
		}
		c.config.Store.InNamespace(api.ReplicaSets, new.Namespace, func(o api.Object) bool {
			other := o.(*appsv1.ReplicaSet)
			if other.UID == new.UID || other.DeletionTimestamp != nil || ref != ownerUID(other) || hadAnotherOwner(other) ||
				!sameTemplate(&other.Spec.Template, &new.Spec.Template) {
				return true
			}
			broken(new, "%s has the same template", other.Name)
			return false
		})
	})
}

func sameTemplate(a, b *corev1.PodTemplateSpec) bool {
	labels := func(t *corev1.PodTemplateSpec) map[string]string {
		return api.Without(t.Labels, appsv1.DefaultDeploymentUniqueLabelKey)
	}
	return equality.Semantic.DeepEqual(labels(a), labels(b)) && equality.Semantic.DeepEqual(a.Annotations, b.Annotations) &&
		equality.Semantic.DeepEqual(&a.Spec, &b.Spec)
}

// checkRevisions checks the same for the revisions of a StatefulSet.
func checkRevisions(c *Checker, broken report) {
	on(c, api.ControllerRevisions, func(old, new *appsv1.ControllerRevision) {
		ref := controllerOfNew(c, old == nil, new, statefulSetController)
		if ref == "" {
			return
		}
		c.config.Store.InNamespace(api.ControllerRevisions, new.Namespace, func(o api.Object) bool {
			other := o.(*appsv1.ControllerRevision)
			if other.UID == new.UID || other.DeletionTimestamp != nil || ref != ownerUID(other) || !bytes.Equal(other.Data.Raw, new.Data.Raw) {
				return true
			}
			broken(new, "%s has the same template", other.Name)
			return false
		})
	})
}

// controllerOfNew returns the UID of the controller of an object that user has just created, or "".
func controllerOfNew(c *Checker, isNew bool, o api.Object, user string) string {
	if !isNew || !c.by(user) {
		return ""
	}
	return ownerUID(o)
}

func ownerUID(o api.Object) string {
	if ref := api.ControllerOf(api.Meta(o)); ref != nil {
		return string(ref.UID)
	}
	return ""
}
