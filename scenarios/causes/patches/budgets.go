package patches

import (
	"strings"

	policyv1 "k8s.io/api/policy/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// AllowEviction gives a budget maxUnavailable: 1, unless its maxUnavailable already allows as much.
func AllowEviction(b *policyv1.PodDisruptionBudget) []Patch {
	if podsOf(b.Spec.MaxUnavailable, 1, true) > 0 {
		return nil
	}
	p := Patch{Field: "spec.maxUnavailable", Text: "set maxUnavailable: 1", Caveat: "the application must tolerate the eviction of one pod", action: allows}
	spec := fields{"maxUnavailable": 1}
	if b.Spec.MinAvailable != nil {
		spec["minAvailable"], p.Text = nil, "replace minAvailable with maxUnavailable: 1"
	}
	return p.of(b, at("spec", spec))
}

// Remove deletes an object on which no other depends, such as the second of two budgets for the same pods.
func Remove(o api.Object) []Patch {
	p := Patch{Text: "remove the " + api.ResourceOf(o).Kind + " " + api.KeyOf(o), Caveat: "it must also be deleted from the cluster, which kubectl apply does not do", action: removes}
	return p.of(o, fields{"$patch": "delete"})
}

// AddBudget adds a budget that lets one pod of a workload be evicted at a time. Its name is the workload's, followed by the kind.
func AddBudget(workload api.Object) []Patch {
	if selectorOf(workload) == nil {
		return nil
	}
	return Patch{Text: "add a PodDisruptionBudget with maxUnavailable: 1", action: addsBudget}.of(workload, fields{
		"apiVersion": api.PodDisruptionBudgets.APIVersion(), "kind": api.PodDisruptionBudgets.Kind,
		"metadata": fields{"namespace": workload.GetNamespace(), "name": workload.GetName() + "-" + strings.ToLower(api.ResourceOf(workload).Kind)},
		"spec":     fields{"maxUnavailable": 1, "selector": selectorOf(workload)},
	})
}
