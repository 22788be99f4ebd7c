package drill_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/steps/upgrade"
)

func TestAnUpgradeInPlaceGivesPodsTheirNodesBack(t *testing.T) {
	w, calls := twin(t, "twin.yaml"), 0
	before := w.pod("ledger-0").UID
	u := &upgrade.Upgrade{Cluster: w.Cluster(), Only: []string{"n2", "n1"}, InPlace: true, Draining: func() { calls++ }}
	w.do(u.Run)
	if p := w.pod("ledger-0"); p.UID == before || p.Spec.NodeName != "n1" || calls != 1 || !slices.Equal(u.Replaced, u.Only) || len(u.Stuck) > 0 {
		t.Errorf("got a pod on %q and %d calls after %+v", p.Spec.NodeName, calls, u)
	}
}

func TestAFinalizerLeavesAPodStuck(t *testing.T) {
	w := ledger(t, "metadata: {labels:", "metadata: {finalizers: [example.com/keep], labels:")
	u := &upgrade.Upgrade{Cluster: w.Cluster(), Only: []string{w.pod("ledger-0").Spec.NodeName}}
	if w.do(u.Run); len(u.Stuck) != 1 || u.Took >= upgrade.Patience {
		t.Errorf("got %+v", u)
	}
}

func TestASlowDrainIsNotBlockedWhileItGoesOn(t *testing.T) {
	for _, patient := range []bool{false, true} {
		w := twin(t, "karpenter.yaml", "web:1',", "web:1', readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 1200},", "items:", `items:
- {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: web, namespace: default}, spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}}`)
		u := &upgrade.Upgrade{Cluster: w.Cluster(), Only: []string{"n2"}}
		if patient {
			u.GoesOn = w.Wait(0).GoesOn
		}
		if w.do(u.Run); (len(u.Blocks) == 0) != patient {
			t.Errorf("patient: %v: got %d blocks", patient, len(u.Blocks))
		}
	}
}

func TestKarpentersAnnotationBlocksUpgrades(t *testing.T) {
	annotate := func(name string) []string {
		return []string{name, name + " annotations: {karpenter.sh/do-not-disrupt: 'true'},"}
	}
	pod, node := annotate("{name: karpenter-5d8f7b6c49-p0,"), annotate("{name: n1,")
	period := []string{"nodeClassRef:", "terminationGracePeriod: 1h, nodeClassRef:"}
	for i, c := range []struct {
		edits, only []string
		blocks      int
	}{{pod, nil, 1}, {pod, []string{"n1"}, 0}, {slices.Concat(pod, period), nil, 0}, {slices.Concat(node, period), nil, 1}} {
		w := twin(t, "karpenter.yaml", c.edits...)
		u := &upgrade.Upgrade{Cluster: w.Cluster(), Pool: "main", Only: c.only}
		if w.do(u.Run); len(u.Blocks) != c.blocks {
			t.Errorf("case %d: got %d blocks", i, len(u.Blocks))
		}
		for _, b := range u.Blocks {
			if b.Node != "n1" || !b.Permanent() || !strings.Contains(b.Reason(), "do-not-disrupt") {
				t.Errorf("case %d: got %+v", i, b)
			}
		}
	}
}
