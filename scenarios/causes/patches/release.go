package patches

import (
	"math"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
)

// release is a minor version of Kubernetes.
type release uint

// The releases since which fields are on by default, with their feature gates.
const (
	nodeTaintsPolicySince release = 26 // NodeInclusionPolicyInPodTopologySpread
	matchLabelKeysSince   release = 27 // MatchLabelKeysInPodTopologySpread
	matchConditionsSince  release = 28 // AdmissionWebhookMatchConditions
	sleepActionSince      release = 30 // PodLifecycleSleepAction
)

// newest has all fields. It also stands for an unknown version.
const newest release = math.MaxUint

// releasesOf returns the releases of the API server and of the oldest kubelet. The second stands in for the first if that is unknown.
func releasesOf(m *twin.Model) (server, kubelets release) {
	kubelets = newest
	for _, n := range m.Nodes {
		kubelets = min(kubelets, parseRelease(n.Status.NodeInfo.KubeletVersion, newest))
	}
	return parseRelease(m.ServerVersion, kubelets), kubelets
}

func parseRelease(text string, otherwise release) release {
	if v, err := version.ParseGeneric(text); err == nil && v.Major() == 1 {
		return release(v.Minor())
	}
	return otherwise
}
