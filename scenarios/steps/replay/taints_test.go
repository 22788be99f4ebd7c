package replay

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestOnlyTaintsThatASchedulerMustKnowForbidANode(t *testing.T) {
	tainted := &corev1.Node{Spec: corev1.NodeSpec{Taints: []corev1.Taint{{Key: "a", Effect: corev1.TaintEffectNoSchedule}}}}
	for i, states := range [][]*corev1.Node{{tainted, tainted}, {{}, tainted}, {tainted, {}, tainted}, {{}, nil, tainted}} {
		l, pod := lastingTaints{}, &corev1.Pod{Spec: corev1.PodSpec{NodeName: "n"}}
		for _, node := range states {
			l.follow("n", node)
		}
		if got := l.against(pod); (got != nil) != (i == 0) {
			t.Errorf("case %d: got %v", i, got)
		}
		if pod.Spec.Tolerations = []corev1.Toleration{{Key: "a"}}; l.against(pod) != nil {
			t.Errorf("case %d: the toleration is ignored", i)
		}
	}
}
