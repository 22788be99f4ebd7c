package rewind

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
	revisions "github.com/fauxkube/fauxkube/cluster/controller/history"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

const (
	replicasField = "spec.replicas"
	pausedField   = "spec.paused"
	hashLabel     = appsv1.DefaultDeploymentUniqueLabelKey
	// generationLabel has the number of the template from which a DaemonSet's pod was made.
	generationLabel = "pod-template-generation"

	revisionAnnotation = "deployment.kubernetes.io/revision"
	// formerRevisions are those that a ReplicaSet had before roll-backs to it, in ascending order.
	formerRevisions = "deployment.kubernetes.io/revision-history"
	desiredReplicas = "deployment.kubernetes.io/desired-replicas"
	maxReplicas     = "deployment.kubernetes.io/max-replicas"
)

// observedGeneration returns the field of a status, or nil if the kind has none that follows each change of the spec.
func observedGeneration(o api.Object) *int64 {
	switch o := o.(type) {
	case *appsv1.Deployment:
		return &o.Status.ObservedGeneration
	case *appsv1.ReplicaSet:
		return &o.Status.ObservedGeneration
	case *corev1.ReplicationController:
		return &o.Status.ObservedGeneration
	case *appsv1.StatefulSet:
		return &o.Status.ObservedGeneration
	case *appsv1.DaemonSet:
		return &o.Status.ObservedGeneration
	case *policyv1.PodDisruptionBudget:
		return &o.Status.ObservedGeneration
	}
	return nil
}

// undoScaling sets the replicas to the number of pods at the time. Had the controller been about to change that number, its write of the
// status would have been the first body. So the number is right unless the workload was stuck.
func (r *rewinder) undoScaling(o api.Object, t *track, pods int32, isSteady bool) {
	if !t.scaled && !t.edit.mayChange(replicasField) {
		return
	}
	if !isSteady {
		r.guess(guessReplicas, keyOf(o))
	}
	if isSteady || t.scaled || t.edit.names(replicasField) {
		replicas := api.ResourceOf(o).Scale(o).Replicas
		t.edit.undone(replicasField, api.Deref(*replicas, 1) != pods)
		*replicas = &pods
	}
}

func numberIn(values map[string]string, key string) int {
	n, _ := strconv.Atoi(values[key])
	return n
}

func revisionOf(o api.Object) int { return numberIn(o.GetAnnotations(), revisionAnnotation) }

func isScaledUp(rs *appsv1.ReplicaSet) bool { return api.Deref(rs.Spec.Replicas, 1) > 0 }

// currentSet returns the ReplicaSet that has the revision of a Deployment, or nil. It undoes the numbers from later roll-backs.
func (r *rewinder) currentSet(d *appsv1.Deployment) (current *appsv1.ReplicaSet) {
	for _, rs := range ownedBy[*appsv1.ReplicaSet](r, d) {
		for _, former := range slices.Backward(strings.Split(rs.Annotations[formerRevisions], ",")) {
			if former != "" && revisionOf(d) > 0 && revisionOf(rs) > revisionOf(d) {
				rs.Annotations[revisionAnnotation] = former
			}
		}
		if revisionOf(d) > 0 && revisionOf(rs) == revisionOf(d) {
			current = rs
		}
	}
	return current
}

func (r *rewinder) undoDeployment(d *appsv1.Deployment, t *track) {
	sets, current := ownedBy[*appsv1.ReplicaSet](r, d), r.currentSet(d)
	// An update may drop the annotation, and a log that ends early lacks the roll-outs before the dump.
	missedRollout := current == nil && len(sets) > 0 && t.first == nil && r.endsEarly()
	if current == nil && len(sets) > 0 && t.edit != nil || missedRollout {
		current = slices.MaxFunc(sets, func(a, b *appsv1.ReplicaSet) int { return cmp.Compare(revisionOf(a), revisionOf(b)) })
		d.Annotations = api.With(d.Annotations, revisionAnnotation, strconv.Itoa(revisionOf(current)))
	}
	if current != nil && (missedRollout || t.edit.mayChange(history.Template)) {
		// If the replicas have changed too, the controller first scales the old ReplicaSet, and counts none of its pods as updated.
		seen, _ := t.observed.(*appsv1.Deployment)
		differs := seen == nil || revisionOf(seen) != revisionOf(current) ||
			seen.Status.Replicas > 0 && seen.Status.UpdatedReplicas == 0 && (!seen.Spec.Paused || t.edit.names(history.Template))
		if t.edit.undone(history.Template, differs); differs {
			d.Spec.Template = *current.Spec.Template.DeepCopy()
			delete(d.Spec.Template.Labels, hashLabel)
		}
	}
	if t.edit.mayChange(pausedField) {
		paused := slices.ContainsFunc(d.Status.Conditions, func(c appsv1.DeploymentCondition) bool {
			return c.Reason == "DeploymentPaused"
		})
		t.edit.undone(pausedField, paused != d.Spec.Paused)
		d.Spec.Paused = paused
	}
	r.undoDeploymentScaling(d, t, sets)
	d.Status.Conditions = slices.DeleteFunc(d.Status.Conditions, func(c appsv1.DeploymentCondition) bool {
		return r.isLate(c.LastUpdateTime)
	})
	switch {
	case current == nil && len(sets) > 0 && revisionOf(d) > 0:
		d.Status.UpdatedReplicas = 0
	case current != nil && !d.Spec.Paused: // A paused one may have a template that no ReplicaSet has.
		d.Status.UpdatedReplicas = int32(len(r.activePods(current)))
	}
}

func (r *rewinder) undoDeploymentScaling(d *appsv1.Deployment, t *track, sets []*appsv1.ReplicaSet) {
	var pods, active int32
	for _, rs := range sets {
		if isScaledUp(rs) {
			pods, active = pods+api.Deref(rs.Spec.Replicas, 1), active+1
		}
	}
	if len(sets) == 0 { // The dump lacks them.
		pods = d.Status.Replicas
	}
	isFailing := slices.ContainsFunc(d.Status.Conditions, func(c appsv1.DeploymentCondition) bool {
		return c.Type == appsv1.DeploymentReplicaFailure
	})
	for total := pods; active > 1 && pods > 1 && pods+surgeOf(d, pods) > total; { // A roll-out has used its surge.
		pods--
	}
	r.undoScaling(d, t, pods, active <= 1 && !isFailing)
}

func surgeOf(d *appsv1.Deployment, replicas int32) int32 {
	if d.Spec.Strategy.RollingUpdate == nil {
		return 0
	}
	surge, _ := intstr.GetScaledValueFromIntOrPercent(d.Spec.Strategy.RollingUpdate.MaxSurge, int(replicas), true) // It is 0 if absent.
	return int32(surge)
}

// alignReplicaSets makes the ReplicaSets of a Deployment agree with it. One may be from a hashed dump and the other from the log.
func (r *rewinder) alignReplicaSets(d *appsv1.Deployment) {
	current := r.currentSet(d)
	if r.today.Hashed && current != nil && d.Status.ObservedGeneration >= d.Generation && (!d.Spec.Paused || d.Status.UpdatedReplicas > 0) {
		labels := current.Spec.Template.Labels
		current.Spec.Template = *d.Spec.Template.DeepCopy()
		current.Spec.Template.Labels = labels
	}
	replicas := api.Deref(d.Spec.Replicas, 1)
	for _, rs := range ownedBy[*appsv1.ReplicaSet](r, d) {
		if r.trackOf(keyOf(rs)).edit != nil && r.before[keyOf(rs)] == nil && rs.Annotations[desiredReplicas] != "" {
			rs.Annotations[desiredReplicas] = strconv.Itoa(int(replicas))
			rs.Annotations[maxReplicas] = strconv.Itoa(int(replicas + surgeOf(d, replicas)))
		}
	}
}

func (r *rewinder) undoStatefulSet(set *appsv1.StatefulSet, t *track) {
	pods, s := r.activePods(set), &set.Status
	r.undoScaling(set, t, int32(len(pods)), !slices.ContainsFunc(pods, func(p *corev1.Pod) bool { return !api.IsPodReady(p) }))
	if observed, _ := t.observed.(*appsv1.StatefulSet); observed != nil && observed.Status.UpdateRevision == s.UpdateRevision {
		t.edit.undone(history.Template, false)
	} else if t.edit.mayChange(history.Template) {
		r.undoTemplate(set, t, s.UpdateRevision, s.UpdateRevision)
	}
}

func (r *rewinder) undoDaemonSet(set *appsv1.DaemonSet, t *track) {
	pods, s := r.activePods(set), &set.Status
	if len(pods) == 0 {
		return
	}
	newest := slices.MaxFunc(pods, func(a, b *corev1.Pod) int {
		return cmp.Compare(numberIn(a.Labels, generationLabel), numberIn(b.Labels, generationLabel))
	})
	switch generation, hash := newest.Labels[generationLabel], newest.Labels[appsv1.ControllerRevisionHashLabelKey]; {
	case generation == set.Annotations[appsv1.DeprecatedTemplateGeneration]:
		t.edit.undone(history.Template, false)
	case t.edit.mayChange(history.Template) && s.UpdatedNumberScheduled > 0:
		set.Annotations = api.With(set.Annotations, appsv1.DeprecatedTemplateGeneration, generation)
		r.undoTemplate(set, t, set.Name+"-"+hash, hash)
	}
	if count := int32(len(pods)); t.first != nil && t.edit == nil { // The status may count a later node.
		s.DesiredNumberScheduled, s.CurrentNumberScheduled, s.UpdatedNumberScheduled = count, count, min(s.UpdatedNumberScheduled, count)
	}
}

// undoTemplate gives a set the template of a ControllerRevision, which its pods name by a hash.
func (r *rewinder) undoTemplate(set api.Object, t *track, name, hash string) {
	template := api.PodTemplate(set)
	dumped := r.dumped[key{kind: api.ControllerRevisions, namespace: set.GetNamespace(), name: name}]
	if revision, exists := dumped.(*appsv1.ControllerRevision); exists {
		if former, err := revisions.Template(revision); err == nil {
			*template = *former
			t.edit.undone(history.Template, true)
			return
		}
	}
	pods := r.activePods(set)
	i := slices.IndexFunc(pods, func(p *corev1.Pod) bool { return p.Labels[appsv1.ControllerRevisionHashLabelKey] == hash })
	if i < 0 {
		return
	}
	for _, old := range pods[i].Spec.Containers {
		if j := slices.IndexFunc(template.Spec.Containers, func(c corev1.Container) bool { return c.Name == old.Name }); j >= 0 {
			template.Spec.Containers[j].Image, template.Spec.Containers[j].Resources = old.Image, old.Resources
		}
	}
	t.edit.undone(history.Template, true)
	r.guess(guessTemplate, keyOf(set))
}
