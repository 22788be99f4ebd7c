package patches

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Prioritize lets the pods of a DaemonSet make room for themselves, since each can run on only one node.
func Prioritize(workload api.Object) []Patch {
	if api.ResourceOf(workload) != api.DaemonSets {
		return nil
	}
	const class = "system-node-critical"
	p := Patch{Field: podSpec + ".priorityClassName", Text: "set priorityClassName: " + class, action: schedules}
	p.Caveat = "its pods then preempt others on a full node"
	return p.of(workload, at(podSpec, fields{"priorityClassName": class}))
}

// HonorTaints keeps the spread constraints of a workload from counting the nodes whose taints its pods do not tolerate.
func HonorTaints(workload api.Object) []Patch {
	template := api.PodTemplate(workload)
	if template == nil {
		return nil
	}
	var list []any
	for _, c := range template.Spec.TopologySpreadConstraints {
		c.NodeTaintsPolicy = new(corev1.NodeInclusionPolicyHonor)
		list = append(list, c)
	}
	p := Patch{Field: podSpec + ".topologySpreadConstraints", action: schedules}
	p.Text = "set nodeTaintsPolicy: Honor in the spread constraints"
	return p.of(workload, at(podSpec, fields{"topologySpreadConstraints": replacing(workload, list)}))
}

// replacing returns a list of a patch that takes the place of the object's list. The lists of custom objects are always replaced.
func replacing(o api.Object, list []any) []any {
	if api.ResourceOf(o).Custom {
		return list
	}
	return append(list, fields{"$patch": "replace"})
}

// Tolerate lets the pods of a workload run on nodes with some taints.
func Tolerate(workload api.Object, taints []corev1.Taint) []Patch {
	p := Patch{Text: "tolerate the taint", Caveat: "the tainted nodes must be meant for these pods"}
	var all []corev1.Toleration
	for _, t := range taints {
		if t.Effect == corev1.TaintEffectPreferNoSchedule || mentions(workload, t.Key) {
			continue
		}
		if len(all) > 0 {
			p.Text += " and"
		}
		p.Text, all = p.Text+" "+t.ToString(), append(all, corev1.Toleration{Key: t.Key, Value: t.Value, Effect: t.Effect})
	}
	return p.tolerating(workload, all)
}

// EvictEarlier shortens the five minutes for which pods stay on a lost node by default.
func EvictEarlier(workload api.Object) []Patch {
	var all []corev1.Toleration
	for _, key := range []string{corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable} {
		if mentions(workload, key) {
			return nil
		}
		all = append(all, corev1.Toleration{
			Key: key, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: new(int64(30)),
		})
	}
	return Patch{Text: "set tolerationSeconds: 30 for the taints not-ready and unreachable"}.tolerating(workload, all)
}

// mentions reports whether the pods of a workload have a toleration for a key, or for all keys.
func mentions(workload api.Object, key string) bool {
	return slices.ContainsFunc(api.PodSpecOf(workload).Tolerations, func(t corev1.Toleration) bool { return t.Key == key || t.Key == "" })
}

func (p Patch) tolerating(workload api.Object, more []corev1.Toleration) []Patch {
	if len(more) == 0 {
		return nil
	}
	p.Field, p.action = podSpec+".tolerations", schedules
	return p.of(workload, at(podSpec, fields{"tolerations": slices.Concat(api.PodSpecOf(workload).Tolerations, more)}))
}
