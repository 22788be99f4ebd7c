package layers

import "testing"

func TestASecondPlacementRuleIsRefused(t *testing.T) {
	const affinity = schedulingHelpers + "/corev1/nodeaffinity"
	for _, c := range []struct {
		from, to string
		ok       bool
	}{
		{"scenarios/drill", affinity, false},
		{"scenarios/dump/twin/baseline", affinity, false},
		{"cluster/autoscaler/karpenter", affinity, false},
		{"scenarios/drill", "k8s.io/component-helpers/resource", true},
		{"scenarios/dump/twin", affinity, true},
		{"cluster/kubelet", affinity, true},
		{"cluster/api/nodefit", affinity, true},
	} {
		if why := placementVerdict(c.from, c.to, false); (why == "") != c.ok {
			t.Errorf("%s importing %s: verdict %q, want allowed %v", c.from, c.to, why, c.ok)
		}
	}
}
