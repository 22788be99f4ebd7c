package show

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func describePod(d *description, pod *corev1.Pod) {
	d.head(&pod.ObjectMeta)
	d.podIdentity(pod)
	d.pairs("Labels", pod.Labels)
	d.annotations("Annotations", pod.Annotations)
	d.podState(pod)
	d.controlledBy(&pod.ObjectMeta)
	if pod.Status.NominatedNodeName != "" {
		d.line(0, "NominatedNodeName:\t%s", pod.Status.NominatedNodeName)
	}
	if pod.Spec.Resources != nil {
		d.line(0, "Resources:")
		d.resources(1, pod.Spec.Resources)
	}
	if len(pod.Spec.InitContainers) > 0 {
		d.containers("Init Containers", pod.Spec.InitContainers, pod.Status.InitContainerStatuses, pod, "")
	}
	d.containers("Containers", pod.Spec.Containers, pod.Status.ContainerStatuses, pod, "")
	if len(pod.Spec.EphemeralContainers) > 0 {
		var all []corev1.Container
		for i := range pod.Spec.EphemeralContainers {
			all = append(all, corev1.Container(pod.Spec.EphemeralContainers[i].EphemeralContainerCommon))
		}
		d.containers("Ephemeral Containers", all, pod.Status.EphemeralContainerStatuses, pod, "")
	}
	d.podConditions(pod)
	d.volumes(pod.Spec.Volumes, "")
	d.line(0, "QoS Class:\t%s", pod.Status.QOSClass)
	d.placement(&pod.Spec, "")
}

// podIdentity writes which pod it is for the cluster, and where it runs.
func (d *description) podIdentity(pod *corev1.Pod) {
	if pod.Spec.Priority != nil {
		d.line(0, "Priority:\t%d", *pod.Spec.Priority)
	}
	if pod.Spec.PriorityClassName != "" {
		d.line(0, "Priority Class Name:\t%s", pod.Spec.PriorityClassName)
	}
	if class := api.Deref(pod.Spec.RuntimeClassName, ""); class != "" {
		d.line(0, "Runtime Class Name:\t%s", class)
	}
	if pod.Spec.ServiceAccountName != "" {
		d.line(0, "Service Account:\t%s", pod.Spec.ServiceAccountName)
	}
	node := "<none>"
	if pod.Spec.NodeName != "" {
		node = pod.Spec.NodeName + "/" + pod.Status.HostIP
	}
	d.line(0, "Node:\t%s", node)
	if pod.Status.StartTime != nil {
		d.line(0, "Start Time:\t%s", stamp(pod.Status.StartTime.Time))
	}
}

// podState writes the phase, and the addresses.
func (d *description) podState(pod *corev1.Pod) {
	if pod.DeletionTimestamp != nil && !api.IsPodTerminal(pod) {
		d.line(0, "Status:\tTerminating (lasts %s)", d.age(pod.DeletionTimestamp.Time))
		d.line(0, "Termination Grace Period:\t%ds", api.Deref(pod.DeletionGracePeriodSeconds, 0))
	} else {
		d.line(0, "Status:\t%s", pod.Status.Phase)
	}
	if pod.Status.Reason != "" {
		d.line(0, "Reason:\t%s", pod.Status.Reason)
	}
	if pod.Status.Message != "" {
		d.line(0, "Message:\t%s", pod.Status.Message)
	}
	if s := pod.Spec.SecurityContext; s != nil {
		d.seccomp(0, s.SeccompProfile)
	}
	d.line(0, "IP:\t%s", pod.Status.PodIP)
	if len(pod.Status.PodIPs) == 0 {
		d.line(0, "IPs:\t<none>")
		return
	}
	d.line(0, "IPs:")
	for _, ip := range pod.Status.PodIPs {
		d.line(1, "IP:\t%s", ip.IP)
	}
}

func (d *description) seccomp(level int, p *corev1.SeccompProfile) {
	if p == nil {
		return
	}
	d.line(level, "SeccompProfile:\t%s", p.Type)
	if p.Type == corev1.SeccompProfileTypeLocalhost {
		d.line((level*3+1)/2, "LocalhostProfile:\t%s", api.Deref(p.LocalhostProfile, ""))
	}
}

func (d *description) podConditions(pod *corev1.Pod) {
	if len(pod.Spec.ReadinessGates) > 0 {
		d.line(0, "Readiness Gates:\n  Type\tStatus")
		for _, gate := range pod.Spec.ReadinessGates {
			status := "<none>"
			if c := api.PodCondition(pod, gate.ConditionType); c != nil {
				status = string(c.Status)
			}
			d.line(1, "%s \t%s ", gate.ConditionType, status)
		}
	}
	if len(pod.Status.Conditions) > 0 {
		d.line(0, "Conditions:\n  Type\tStatus")
		for _, c := range pod.Status.Conditions {
			d.line(1, "%s \t%s ", c.Type, c.Status)
		}
	}
}

// placement writes what decides where pods may run.
func (d *description) placement(spec *corev1.PodSpec, indent string) {
	d.pairs(indent+"Node-Selectors", spec.NodeSelector)
	d.tolerations(indent+"Tolerations", spec.Tolerations)
	if indent == "" {
		d.spread(spec.TopologySpreadConstraints, indent)
	}
	if spec.SchedulingGroup != nil {
		d.line(0, "%sSchedulingGroup:", indent)
		d.line(1, "PodGroupName:\t%s", api.Deref(spec.SchedulingGroup.PodGroupName, ""))
	}
}

func (d *description) tolerations(title string, tolerations []corev1.Toleration) {
	var all []string
	sorted := slices.Clone(tolerations)
	slices.SortStableFunc(sorted, func(a, b corev1.Toleration) int { return cmp.Compare(a.Key, b.Key) })
	for _, t := range sorted {
		text := t.Key
		if t.Value != "" {
			text += "=" + t.Value
		}
		if t.Effect != "" {
			text += ":" + string(t.Effect)
		}
		if t.Operator == corev1.TolerationOpExists && t.Value == "" {
			text = strings.TrimPrefix(text+" op=Exists", " ")
		}
		if t.TolerationSeconds != nil {
			text += fmt.Sprintf(" for %ds", *t.TolerationSeconds)
		}
		all = append(all, text)
	}
	d.list(title, all)
}

func (d *description) spread(constraints []corev1.TopologySpreadConstraint, indent string) {
	if len(constraints) == 0 {
		return
	}
	sorted := slices.Clone(constraints)
	slices.SortStableFunc(sorted, func(a, b corev1.TopologySpreadConstraint) int { return cmp.Compare(a.TopologyKey, b.TopologyKey) })
	var all []string
	for _, c := range sorted {
		text := fmt.Sprintf("%s:%s when max skew %d is exceeded", c.TopologyKey, c.WhenUnsatisfiable, c.MaxSkew)
		if c.LabelSelector != nil {
			text += " for selector " + metav1.FormatLabelSelector(c.LabelSelector)
		}
		all = append(all, text)
	}
	d.list(indent+"Topology Spread Constraints", all)
}
