package show

import (
	"fmt"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func describeDeployment(d *description, w *appsv1.Deployment) {
	d.head(&w.ObjectMeta)
	d.line(0, "CreationTimestamp:\t%s", stamp(w.CreationTimestamp.Time))
	d.pairs("Labels", w.Labels)
	d.annotations("Annotations", w.Annotations)
	d.line(0, "Selector:\t%s", api.Selector(w.Spec.Selector))
	s := &w.Status
	d.line(0, "Replicas:\t%d desired | %d updated | %d total | %d available | %d unavailable",
		api.Deref(w.Spec.Replicas, 1), s.UpdatedReplicas, s.Replicas, s.AvailableReplicas, s.UnavailableReplicas)
	d.line(0, "StrategyType:\t%s", w.Spec.Strategy.Type)
	d.line(0, "MinReadySeconds:\t%d", w.Spec.MinReadySeconds)
	if u := w.Spec.Strategy.RollingUpdate; u != nil {
		d.line(0, "RollingUpdateStrategy:\t%s max unavailable, %s max surge", u.MaxUnavailable, u.MaxSurge)
	}
	d.template(&w.Spec.Template)
	var conditions [][3]string
	for _, c := range s.Conditions {
		conditions = append(conditions, [3]string{string(c.Type), string(c.Status), c.Reason})
	}
	d.conditions(conditions)
	d.replicaSets(w)
}

// replicaSets names the ReplicaSets of a Deployment: the one of its present template, and the others.
func (d *description) replicaSets(w *appsv1.Deployment) {
	var old, current []string
	for _, o := range d.selectedBy(w, api.ReplicaSets) {
		rs := o.(*appsv1.ReplicaSet)
		if !api.IsControlledBy(&rs.ObjectMeta, w.UID) {
			continue
		}
		text := fmt.Sprintf("%s (%d/%d replicas created)", rs.Name, rs.Status.Replicas, api.Deref(rs.Spec.Replicas, 1))
		if len(current) == 0 && sameTemplate(&rs.Spec.Template, &w.Spec.Template) {
			current = append(current, text)
		} else {
			old = append(old, text)
		}
	}
	if len(old)+len(current) > 0 {
		d.line(0, "OldReplicaSets:\t%s", orText(strings.Join(old, ", "), "<none>"))
		d.line(0, "NewReplicaSet:\t%s", orText(strings.Join(current, ", "), "<none>"))
	}
}

// sameTemplate compares templates but for the label by which a Deployment tells its ReplicaSets apart.
func sameTemplate(a, b *corev1.PodTemplateSpec) bool {
	a, b = api.Shallow(a), api.Shallow(b)
	a.Labels = api.Without(a.Labels, appsv1.DefaultDeploymentUniqueLabelKey)
	b.Labels = api.Without(b.Labels, appsv1.DefaultDeploymentUniqueLabelKey)
	return api.Equal(a, b)
}

func describeReplicaSet(d *description, w *appsv1.ReplicaSet) {
	d.head(&w.ObjectMeta)
	d.line(0, "Selector:\t%s", metav1.FormatLabelSelector(w.Spec.Selector))
	d.pairs("Labels", w.Labels)
	d.annotations("Annotations", w.Annotations)
	d.controlledBy(&w.ObjectMeta)
	d.line(0, "Replicas:\t%d current / %d desired", w.Status.Replicas, api.Deref(w.Spec.Replicas, 1))
	d.podsStatus(w)
	d.template(&w.Spec.Template)
	var conditions [][3]string
	for _, c := range w.Status.Conditions {
		conditions = append(conditions, [3]string{string(c.Type), string(c.Status), c.Reason})
	}
	d.conditions(conditions)
}

func describeStatefulSet(d *description, w *appsv1.StatefulSet) {
	d.head(&w.ObjectMeta)
	d.line(0, "CreationTimestamp:\t%s", stamp(w.CreationTimestamp.Time))
	d.line(0, "Selector:\t%s", api.Selector(w.Spec.Selector))
	d.pairs("Labels", w.Labels)
	d.annotations("Annotations", w.Annotations)
	if w.Spec.ServiceName != "" {
		d.line(0, "Service Name:\t%s", w.Spec.ServiceName)
	}
	if w.Spec.PodManagementPolicy != "" {
		d.line(0, "Pod Management Policy:\t%s", w.Spec.PodManagementPolicy)
	}
	d.line(0, "Replicas:\t%d desired | %d total", api.Deref(w.Spec.Replicas, 1), w.Status.Replicas)
	d.line(0, "Update Strategy:\t%s", w.Spec.UpdateStrategy.Type)
	if u := w.Spec.UpdateStrategy.RollingUpdate; u != nil && u.Partition != nil {
		d.line(1, "Partition:\t%d", *u.Partition)
		if u.MaxUnavailable != nil {
			d.line(1, "MaxUnavailable:\t%s", u.MaxUnavailable)
		}
	}
	if p := w.Spec.PersistentVolumeClaimRetentionPolicy; p != nil {
		d.line(0, "Persistent Volume Claim Retention Policy:")
		d.line(1, "WhenDeleted:\t%s", p.WhenDeleted)
		d.line(1, "WhenScaled:\t%s", p.WhenScaled)
	}
	d.podsStatus(w)
	d.template(&w.Spec.Template)
	d.claimTemplates(w.Spec.VolumeClaimTemplates)
}

func (d *description) claimTemplates(templates []corev1.PersistentVolumeClaim) {
	if len(templates) == 0 {
		d.line(0, "Volume Claims:\t<none>")
		return
	}
	d.line(0, "Volume Claims:")
	for i := range templates {
		c := &templates[i]
		capacity := "<default>"
		if size, ok := c.Spec.Resources.Requests[corev1.ResourceStorage]; ok {
			capacity = size.String()
		}
		d.line(1, "Name:\t%s", c.Name)
		d.line(1, "StorageClass:\t%s", api.StorageClassOf(c, api.Deref(c.Spec.StorageClassName, "")))
		d.pairs("  Labels", c.Labels)
		d.pairs("  Annotations", c.Annotations)
		d.line(1, "Capacity:\t%s", capacity)
		d.line(1, "Access Modes:\t%s", c.Spec.AccessModes)
	}
}

func describeDaemonSet(d *description, w *appsv1.DaemonSet) {
	d.head(&w.ObjectMeta)
	d.line(0, "Selector:\t%s", api.Selector(w.Spec.Selector))
	d.line(0, "Node-Selector:\t%s", labels.FormatLabels(w.Spec.Template.Spec.NodeSelector))
	d.pairs("Labels", w.Labels)
	d.annotations("Annotations", w.Annotations)
	s := &w.Status
	d.line(0, "Desired Number of Nodes Scheduled: %d", s.DesiredNumberScheduled)
	d.line(0, "Current Number of Nodes Scheduled: %d", s.CurrentNumberScheduled)
	d.line(0, "Number of Nodes Scheduled with Up-to-date Pods: %d", s.UpdatedNumberScheduled)
	d.line(0, "Number of Nodes Scheduled with Available Pods: %d", s.NumberAvailable)
	d.line(0, "Number of Nodes Misscheduled: %d", s.NumberMisscheduled)
	d.podsStatus(w)
	d.template(&w.Spec.Template)
}

// podsStatus counts the pods that a workload controls by phase.
func (d *description) podsStatus(w api.Object) {
	phases := map[corev1.PodPhase]int{}
	for _, o := range d.objects(api.Pods, w.GetNamespace(), nil) {
		if pod := o.(*corev1.Pod); api.IsControlledBy(&pod.ObjectMeta, w.GetUID()) {
			phases[pod.Status.Phase]++
		}
	}
	d.line(0, "Pods Status:\t%d Running / %d Waiting / %d Succeeded / %d Failed",
		phases[corev1.PodRunning], phases[corev1.PodPending], phases[corev1.PodSucceeded], phases[corev1.PodFailed])
}

// conditions writes rows of type, status and reason.
func (d *description) conditions(rows [][3]string) {
	if len(rows) == 0 {
		return
	}
	d.line(0, "Conditions:\n  Type\tStatus\tReason")
	d.line(1, "----\t------\t------")
	for _, row := range rows {
		d.line(1, "%s \t%s\t%s", row[0], row[1], row[2])
	}
}

func (d *description) template(t *corev1.PodTemplateSpec) {
	const indent = "  "
	d.line(0, "Pod Template:")
	d.pairs(indent+"Labels", t.Labels)
	if len(t.Annotations) > 0 {
		d.annotations(indent+"Annotations", t.Annotations)
	}
	if t.Spec.ServiceAccountName != "" {
		d.line(1, "Service Account:\t%s", t.Spec.ServiceAccountName)
	}
	if len(t.Spec.InitContainers) > 0 {
		d.containers("Init Containers", t.Spec.InitContainers, nil, nil, indent)
	}
	d.containers("Containers", t.Spec.Containers, nil, nil, indent)
	d.volumes(t.Spec.Volumes, indent)
	d.spread(t.Spec.TopologySpreadConstraints, indent)
	if t.Spec.PriorityClassName != "" {
		d.line(1, "Priority Class Name:\t%s", t.Spec.PriorityClassName)
	}
	d.placement(&t.Spec, indent)
}
