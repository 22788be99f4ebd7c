package fault

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
)

func TestRuntimesMisbehave(t *testing.T) {
	crashed := func(w *world) bool {
		return w.container("db-0").RestartCount >= 3 && !w.ready("db-0") && w.container("web-0").RestartCount == 0
	}
	for _, c := range []effect{
		{"kind: RuntimeChaos\nspec: {action: image-pull-error, mode: all, images: ['example.com/*']}", "pulls fail on n-0", 20 * time.Second,
			func(w *world) bool { return w.waiting("new", "ErrImagePull", "ImagePullBackOff") }, time.Minute, func(w *world) bool { return w.ready("new") }},
		{"kind: RuntimeChaos\nspec: {action: image-pull-slow, mode: all, delay: 1m}", "pulls are slow on n-0", 50 * time.Second,
			func(w *world) bool { return w.waiting("new", "ContainerCreating") }, 20 * time.Second, func(w *world) bool { return w.ready("new") }},
		{"kind: RuntimeChaos\nspec: {action: start-error, mode: all, images: [example.com/new]}", "containers do not start on n-0", 20 * time.Second,
			func(w *world) bool { return w.waiting("new", "RunContainerError", "CrashLoopBackOff") }, 3 * time.Minute, func(w *world) bool { return w.ready("new") }},
		{"kind: RuntimeChaos\nspec: {action: crash-loop, mode: all, images: [db]}", "containers crash on n-0", time.Minute, crashed, 5 * time.Minute, func(w *world) bool { return w.ready("db-0") }},
		{"kind: RuntimeChaos\nspec: {action: oom-kill, mode: all, images: [db]}", "container default/db-0/c on n-", 5 * time.Second,
			func(w *world) bool {
				last := w.container("db-0").LastTerminationState.Terminated
				return last != nil && last.Reason == "OOMKilled" && w.ready("db-0")
			}, 0, nil},
		{"kind: RuntimeChaos\nspec: {action: hang, selector: {nodes: [n-1]}}", "n-1/containerd paused", time.Minute,
			func(w *world) bool { return w.nodeReady("n-1") == corev1.ConditionFalse }, 20 * time.Second,
			func(w *world) bool { return w.nodeReady("n-1") == corev1.ConditionTrue }},
	} {
		t.Run(c.name(), func(t *testing.T) {
			w, broken := newWorld(t), c.broken
			c.broken = func(w *world) bool { // The time is counted from when a new pod needs its image.
				w.create(podOf("new", nil))
				w.run(c.after)
				return broken(w)
			}
			w.shows(c)
		})
	}
}

// The programs of the control plane end and start with their containers.
func TestLivenessProbesKillTheControlPlane(t *testing.T) {
	w := newWorld(t)
	etcd := w.Cluster.EtcdProcesses()[1]
	first := etcd.Incarnation()
	w.shows(effect{
		"kind: RuntimeChaos\nspec: {action: liveness-failure, images: ['*/etcd'], selector: {nodes: [cp-1]}, duration: 1h}", "liveness probes fail on cp-1", 12 * time.Minute,
		func(*world) bool { return etcd.Incarnation() > first+3 && !etcd.IsUp() }, 6 * time.Minute,
		func(*world) bool { return etcd.IsUp() },
	})
	last := etcd.Incarnation()
	if w.run(3 * time.Minute); etcd.Incarnation() != last {
		t.Error("etcd is killed after the fault has ended")
	}
}
