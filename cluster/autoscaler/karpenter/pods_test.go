package karpenter

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/fauxkube/fauxkube/cluster/autoscaler"
)

func TestWhichBudgetsBlockAPod(t *testing.T) {
	const unready, tolerant = "status: {conditions: [{type: Ready, status: 'False'}]}", "spec: {tolerations: [{operator: Exists}]}"
	for _, c := range []struct {
		pod, budgets string
		now, ever    bool
	}{
		{"{}", "[{spec: {maxUnavailable: 1}, status: {disruptionsAllowed: 1}}]", false, false},
		{"{}", "[{spec: {minAvailable: 3}}]", true, false},
		{"{}", "[{spec: {maxUnavailable: 0}}]", true, true},
		{"{}", "[{spec: {maxUnavailable: 0%}}]", true, true},
		{"{}", "[{spec: {minAvailable: 100%}}]", true, true},
		{"{}", "[{status: {disruptionsAllowed: 1}}, {status: {disruptionsAllowed: 1}}]", true, true},
		{unready, "[{spec: {maxUnavailable: 0}}]", true, true},
		{unready, "[{spec: {maxUnavailable: 0, unhealthyPodEvictionPolicy: AlwaysAllow}}]", false, false},
		{tolerant, "[{spec: {maxUnavailable: 0}}]", false, false},
	} {
		pod, budgets := &autoscaler.Pod{Pod: fromYAML[corev1.Pod](t, c.pod)}, *fromYAML[[]*policyv1.PodDisruptionBudget](t, c.budgets)
		if now, ever := blockingBudget(pod, budgets, allowsNoneNow) != nil, blockingBudget(pod, budgets, allowsNoneEver) != nil; now != c.now || ever != c.ever {
			t.Errorf("%+v: blocked now %v, for good %v", c, now, ever)
		}
	}
}

func TestConstraintsAreRelaxedOneAtATime(t *testing.T) {
	pod := fromYAML[corev1.Pod](t, `spec:
  topologySpreadConstraints: [{topologyKey: soft, whenUnsatisfiable: ScheduleAnyway}, {topologyKey: hard, whenUnsatisfiable: DoNotSchedule}]
  affinity:
    podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {topologyKey: anti}}]}
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: first}]}, {matchExpressions: [{key: second}]}]}
      preferredDuringSchedulingIgnoredDuringExecution:
      - {weight: 1, preference: {matchExpressions: [{key: light}]}}
      - {weight: 9, preference: {matchExpressions: [{key: heavy}]}}`)
	describe := func(p *corev1.Pod) string {
		var keys []string
		for _, term := range nodeTerms(p, true) {
			keys = append(keys, term.MatchExpressions[0].Key)
		}
		for _, term := range p.Spec.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution {
			keys = append(keys, term.PodAffinityTerm.TopologyKey)
		}
		for _, c := range p.Spec.TopologySpreadConstraints {
			keys = append(keys, c.TopologyKey)
		}
		return strings.Join(keys, " ")
	}
	before := describe(pod)
	var got []string
	for _, form := range relaxations(pod, true) {
		got = append(got, describe(form))
	}
	want := []string{
		"first light heavy anti soft hard", "second light heavy anti soft hard", "second light heavy soft hard", "second light soft hard", "second soft hard", "second hard",
	}
	if !slices.Equal(got, want) || describe(pod) != before {
		t.Errorf("got %q; the pod is now %q", got, describe(pod))
	}
}

func TestWhichChangesOfPodsRestartConsolidateAfter(t *testing.T) {
	const bound, deleted = "spec: {nodeName: node}\n", "metadata: {deletionTimestamp: '2026-01-01T00:00:00Z'}\n"
	for _, c := range []struct {
		old, pod string
		want     bool
	}{
		{"{}", bound, true},
		{bound, bound + "status: {phase: Running}", false},
		{bound, bound + deleted, true},
		{bound + deleted, bound + deleted + "status: {phase: Failed}", true},
		{"{}", bound + "metadata: {ownerReferences: [{kind: DaemonSet, controller: true}]}", false},
	} {
		if got := isPodEvent(fromYAML[corev1.Pod](t, c.old), fromYAML[corev1.Pod](t, c.pod)); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
