package scheduler

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// These are for the tests that import package config, which imports this one.
var NewNode, NewPod = testNode, testPod

// Outcomes schedules pods until each has been retried. It returns the node of each, or else its PodScheduled condition.
func Outcomes(t tester, c Config, cluster []api.Object, pods ...*corev1.Pod) (all []string) {
	attempts := 0
	c.OnAttempt = func(uid string) {
		if attempts++; attempts > 50*len(pods) {
			panic(uid + " is retried without a back-off")
		}
	}
	w := newWorld(t, c, cluster...)
	w.run(time.Second)
	for _, pod := range pods {
		w.put(pod)
	}
	w.run(2500 * time.Millisecond)
	for _, pod := range pods {
		outcome := w.conditionOf(pod.Name)
		if outcome == "True" {
			outcome = w.api.pod(pod.Name).Spec.NodeName
		}
		all = append(all, outcome)
	}
	return all
}

// Play runs a scheduler of a minor version, and stores groups of objects, each followed by ten seconds. It returns a function that
// finds a pod at the end, and the notes of all events.
func Play(t tester, c Config, minor int, steps ...[]api.Object) (pod func(name string) *corev1.Pod, notes string) {
	w := newWorldOf(t, minor, c)
	w.api.graceful = true
	w.run(time.Second)
	for _, objects := range steps {
		for _, o := range objects {
			w.put(o)
			w.run(10 * time.Millisecond)
		}
		w.run(10 * time.Second)
	}
	for _, e := range w.api.events {
		notes += e.Note + "\n"
	}
	return w.api.pod, notes
}
