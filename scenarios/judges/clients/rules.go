package clients

import (
	"cmp"

	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

// The codes of the outages that fail drills and hunts.
const (
	CodeAllReplicasLost reports.Code = "all-replicas-lost"
	CodeMajorityLost    reports.Code = "majority-lost"
	CodeDependencyDown  reports.Code = "dependency-down"
)

// Majority returns how many members are more than half.
func Majority(members int) int { return members/2 + 1 }

// Evictable returns how many replicas of a healthy workload its budget lets go at a time.
func Evictable(store *cluster.Store, b *policyv1.PodDisruptionBudget, replicas int) int {
	covered := max(len(store.List(api.Pods, b.Namespace, api.Selector(b.Spec.Selector))), replicas) // It may cover other workloads too.
	n, err := intstr.GetScaledValueFromIntOrPercent(cmp.Or(b.Spec.MaxUnavailable, b.Spec.MinAvailable), covered, true)
	switch {
	case err != nil:
		return covered
	case b.Spec.MaxUnavailable == nil:
		return covered - n
	}
	return n
}

// NeedsMajority reports whether pods with identities are assumed to need a majority, because their budget keeps one.
func NeedsMajority(members, evictable int) bool {
	return members >= 3 && members-evictable >= Majority(members)
}
