package fit

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestNoHookOfAReplicaOutlastsItsGracePeriod(t *testing.T) {
	sleep := &corev1.LifecycleHandler{Sleep: &corev1.SleepAction{Seconds: 8}}
	pod := &corev1.Pod{Spec: corev1.PodSpec{
		InitContainers: []corev1.Container{{Lifecycle: &corev1.Lifecycle{PostStart: sleep}}},
		Containers:     []corev1.Container{{Lifecycle: &corev1.Lifecycle{PreStop: sleep}}, {}},
	}}
	spec := newPattern(&workload{Object: pod}).template.Spec
	longest := max(spec.InitContainers[0].Lifecycle.PostStart.Sleep.Seconds, spec.Containers[0].Lifecycle.PreStop.Sleep.Seconds)
	if grace := *spec.TerminationGracePeriodSeconds; longest > grace {
		t.Errorf("a hook sleeps for %d s, and the grace period is %d s", longest, grace)
	}
	if sleep.Sleep.Seconds != 8 {
		t.Error("the workload's own hook was changed")
	}
}
