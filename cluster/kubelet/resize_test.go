package kubelet_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

func (w *world) patchPod(name, subresource, patch string) error {
	w.Helper()
	_, err := w.do(&api.Request{
		Verb: api.VerbPatch, Resource: api.Pods, Subresource: subresource, Namespace: "default", Name: name,
		Patch: &api.PatchBody{Type: types.StrategicMergePatchType, Data: []byte(patch), SizeBytes: len(patch)},
	})
	return err
}

func (w *world) resize(name, resources string) {
	w.Helper()
	if err := w.patchPod(name, "resize", `{"spec":{"containers":[{"name":"c","resources":`+resources+`}]}}`); err != nil {
		w.Fatal(err)
	}
}

func sized(cpu, memory string, policies ...corev1.ContainerResizePolicy) corev1.Container {
	return corev1.Container{Name: "c", Image: "nginx:1.25", ResizePolicy: policies, Resources: corev1.ResourceRequirements{
		Requests: api.Quantities("cpu", cpu, "memory", memory), Limits: api.Quantities("memory", memory),
	}}
}

// resizeEvents returns the reasons of the events about resizes of a pod.
func (w *world) resizeEvents(name string) string {
	var reasons []string
	for _, e := range w.events(name) {
		if reason, _, _ := strings.Cut(e, ":"); strings.HasPrefix(reason, "Resize") {
			reasons = append(reasons, reason)
		}
	}
	return strings.Join(reasons, " ")
}

// actual returns the CPU request and the memory limit that the container runs with.
func (w *world) actual(name string) string {
	s := w.pod(name).Status.ContainerStatuses[0]
	return s.Resources.Requests.Cpu().String() + " " + s.Resources.Limits.Memory().String() + " of " + s.AllocatedResources.Cpu().String()
}

func TestResizeInPlace(t *testing.T) {
	w := readyWorld(t, nil, 1)
	restart := corev1.ContainerResizePolicy{ResourceName: corev1.ResourceMemory, RestartPolicy: corev1.RestartContainer}
	w.create(bound("p", "node-0", sized("1", "1Gi", restart)))
	w.eventually(time.Minute, "ready", func() bool { return w.running("p") })
	w.resize("p", `{"requests":{"cpu":"2"}}`)
	w.eventually(5*time.Second, "the CPU is resized", func() bool { return w.actual("p") == "2 1Gi of 2" })
	w.eventually(5*time.Second, "the resize completes", func() bool { return w.resizeEvents("p") == "ResizeStarted ResizeCompleted" })
	w.run(time.Second)
	pod := w.pod("p")
	if pod.Status.ContainerStatuses[0].RestartCount != 0 || api.PodCondition(pod, corev1.PodResizeInProgress) != nil || pod.Status.ObservedGeneration != 2 {
		t.Errorf("after the resize: %+v", pod.Status)
	}
	want := `ResizeCompleted: Pod resize completed: {"containers":[{"name":"c","resources":{"limits":{"memory":"1Gi"},"requests":{"cpu":"2","memory":"1Gi"}}}],"generation":2}`
	if !slices.Contains(w.events("p"), want) {
		t.Errorf("no event %s in %q", want, w.events("p"))
	}
	w.resize("p", `{"requests":{"memory":"2Gi"},"limits":{"memory":"2Gi"}}`)
	w.eventually(10*time.Second, "the container is restarted", func() bool {
		return w.actual("p") == "2 2Gi of 2" && w.pod("p").Status.ContainerStatuses[0].RestartCount == 1
	})
	if !slices.Contains(w.events("p"), "Killing: Container c resize requires restart") {
		t.Errorf("events %q", w.events("p"))
	}
}

// TestDeferredResizesWaitForRoom fills a node of 4 CPUs. Of two deferred resizes, the one with the higher priority is first.
func TestDeferredResizesWaitForRoom(t *testing.T) {
	w := readyWorld(t, nil, 1)
	w.create(&schedulingv1.PriorityClass{ObjectMeta: metav1.ObjectMeta{Name: "important"}, Value: 100})
	for _, name := range []string{"low", "high", "other"} {
		pod := bound(name, "node-0", sized("1", "1Gi"))
		if name == "high" {
			pod.Spec.PriorityClassName = "important"
		}
		w.create(pod)
	}
	w.eventually(time.Minute, "ready", func() bool { return w.running("low") && w.running("high") && w.running("other") })
	w.resize("low", `{"requests":{"cpu":"2500m"}}`)
	w.resize("high", `{"requests":{"cpu":"2500m"}}`)
	deferred := func(name string) bool {
		c := api.PodCondition(w.pod(name), corev1.PodResizePending)
		return c != nil && c.Reason == corev1.PodReasonDeferred && c.Message == "Node didn't have enough resource: cpu, requested: 2500, used: 2000, capacity: 4000"
	}
	w.eventually(5*time.Second, "both are deferred", func() bool { return deferred("low") && deferred("high") })
	if got := w.actual("low"); got != "1 1Gi of 1" {
		t.Errorf("a deferred resize has changed the container: %s", got)
	}
	w.nodes[0].Process.Restart(time.Second)
	w.run(5 * time.Second)
	if got := w.actual("low"); got != "1 1Gi of 1" || !deferred("low") {
		t.Errorf("after a restart of the kubelet: %s", got)
	}
	w.delete("other")
	w.eventually(time.Minute, "the first is resized", func() bool { return w.actual("high") == "2500m 1Gi of 2500m" })
	w.run(5 * time.Minute)
	if got := w.actual("low"); got != "1 1Gi of 1" {
		t.Errorf("both were resized: %s", got)
	}
	w.resize("high", `{"requests":{"cpu":"500m"}}`)
	w.eventually(10*time.Second, "the second is resized when the first has shrunk", func() bool { return w.actual("low") == "2500m 1Gi of 2500m" })
}

func TestResizeBeyondTheNodeIsRefused(t *testing.T) {
	w := readyWorld(t, nil, 1)
	w.create(bound("p", "node-0", sized("1", "1Gi")))
	w.run(20 * time.Second)
	err := w.patchPod("p", "resize", `{"spec":{"containers":[{"name":"c","resources":{"requests":{"cpu":"5"}}}]}}`)
	if err == nil || !strings.HasSuffix(err.Error(), "node didn't have enough allocatable resources: cpu, requested: 5000, allocatable: 4000") {
		t.Errorf("got %v", err)
	}
}

// TestMemoryLimitsStayAboveUsage lowers the limit of a container that uses 300 MiB until it uses less.
func TestMemoryLimitsStayAboveUsage(t *testing.T) {
	images := map[string]runtime.Image{"nginx:1.25": {Memory: runtime.Course{{After: 0, Amount: 300 << 20}, {After: time.Minute, Amount: 100 << 20}}}}
	w := readyWorld(t, images, 1)
	w.create(bound("p", "node-0", sized("1", "1Gi")))
	w.eventually(time.Minute, "ready", func() bool { return w.running("p") })
	w.resize("p", `{"requests":{"memory":"200Mi"},"limits":{"memory":"200Mi"}}`)
	w.run(20 * time.Second) // The next sync reports the error.
	c := api.PodCondition(w.pod("p"), corev1.PodResizeInProgress)
	if c == nil || c.Reason != corev1.PodReasonError || !strings.HasPrefix(c.Message, "cannot decrease memory limits: [attempting to set pod memory limit (209715200) below current usage (") ||
		w.actual("p") != "1 1Gi of 1" {
		t.Errorf("condition %+v, resources %s", c, w.actual("p"))
	}
	w.eventually(2*time.Minute, "the limit is lowered", func() bool { return w.actual("p") == "1 200Mi of 1" })
	if got := w.resizeEvents("p"); !strings.HasPrefix(got, "ResizeStarted ResizeError ") || !strings.HasSuffix(got, " ResizeCompleted") {
		t.Errorf("events %s", got)
	}
}

// resizeWorld has the running pods p and other, with 1 and 2 of the node's 4 CPUs. p is critical, and has just asked for 3.
func resizeWorld(t *testing.T, minor int) *world {
	w := newWorldFrom(t, sim.Config{Seed: 7}, nil, 1, kubelet.Config{
		Capacity: api.Quantities("cpu", "4", "memory", "8Gi"), Gates: api.GatesOf(minor, nil),
	})
	w.run(30 * time.Second)
	critical := bound("p", "node-0", sized("1", "1Gi"))
	critical.Spec.PriorityClassName = "system-node-critical"
	w.create(critical)
	w.create(bound("other", "node-0", sized("2", "1Gi")))
	w.eventually(time.Minute, "ready", func() bool { return w.running("p") && w.running("other") })
	w.resize("p", `{"requests":{"cpu":"3"}}`)
	return w
}

func TestTheKubeletPreemptsForACriticalResizeOnlyBeforeVersion38(t *testing.T) {
	for minor, want := range map[int]string{37: "3 1Gi of 3", 38: "1 1Gi of 1"} {
		w := resizeWorld(t, minor)
		w.run(time.Minute)
		if got := w.actual("p"); got != want || w.running("other") != (minor == 38) {
			t.Errorf("v1.%d: p has %s, want %s; other runs: %v", minor, got, want, w.running("other"))
		}
	}
}

func TestTheKubeletRemovesAnOutdatedEvaluationOfAResize(t *testing.T) {
	w := resizeWorld(t, 38)
	evaluated := func() bool { return api.PodCondition(w.pod("p"), "SchedulerEvaluationCompleted") != nil }
	evaluate := func() {
		const patch = `{"status":{"conditions":[{"type":"SchedulerEvaluationCompleted","status":"True","reason":"DeferredPodResize"}]}}`
		if err := w.patchPod("p", "status", patch); err != nil {
			t.Fatal(err)
		}
		if w.run(20 * time.Second); !evaluated() {
			t.Fatal("the condition is gone before the kubelet has tried again")
		}
	}
	w.run(5 * time.Second)
	evaluate()
	w.eventually(3*time.Minute, "the periodic attempt fails and removes the condition", func() bool { return !evaluated() })
	evaluate()
	w.delete("other")
	w.eventually(time.Minute, "the resize ends without the condition", func() bool { return w.actual("p") == "3 1Gi of 3" && !evaluated() })
}
