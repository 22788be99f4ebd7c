package runtime_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/internal/testcluster"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework"
	"github.com/fauxkube/fauxkube/cluster/scheduler/framework/runtime"
)

// Of 12 nodes, each has a plain pod in another namespace, and 6 have two pods like the new one.
func TestEffortsAreWhatUpstreamVisits(t *testing.T) {
	const (
		preFilter, filter = framework.StagePreFilter, framework.StageFilter
		preScore, score   = framework.StagePreScore, framework.StageScore
	)
	effort := func(stage framework.Stage, step framework.Step, count int64) framework.Effort {
		return framework.Effort{Stage: stage, Step: step, Count: count}
	}
	for name, c := range map[string]struct {
		pod  func(int) *corev1.Pod
		want []framework.Effort
	}{
		"plain": {plainPod, nil},
		"spread": {spreadPod, []framework.Effort{
			effort(preFilter, framework.StepSelector, 12), effort(preFilter, framework.StepSpreadNode, 12), effort(preFilter, framework.StepSpreadPod, 24),
			effort(filter, framework.StepFilterPlugin, 12),
		}},
		// The new pod's term is compared with 24 pods, and the terms of 12 pods with it.
		"anti-affinity": {antiAffinityPod, []framework.Effort{
			effort(preScore, framework.StepSelector, 24), effort(preScore, framework.StepAffinityNode, 12), effort(preScore, framework.StepAffinityTerm, 36),
			effort(preScore, framework.StepAffinityMerge, 6), effort(score, framework.StepScorePlugin, 12),
		}},
	} {
		symbols := framework.NewSymbols()
		cache, snapshot := equalNodes(symbols, 12), framework.NewSnapshot()
		for i := range 24 {
			pod, node := c.pod(i), i%6
			if i >= 12 {
				pod, node = plainPod(i), i-12
				pod.Namespace = "two"
			}
			pod.Spec.NodeName = fmt.Sprintf("node-%05d", node)
			if err := cache.AddPod(pod); err != nil {
				t.Fatal(err)
			}
		}
		cache.UpdateSnapshot(snapshot)
		cycle := framework.NewCycle(symbols.NewPodInfo(c.pod(-1)), snapshot)
		new(runtime.Algorithm).Schedule(newFramework(testcluster.NewFakes(), symbols), cycle)
		got := slices.SortedFunc(slices.Values(cycle.Efforts()), func(a, b framework.Effort) int {
			return cmp.Or(cmp.Compare(a.Stage, b.Stage), cmp.Compare(a.Step, b.Step))
		})
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: efforts %v, want %v", name, got, c.want)
		}
	}
}
