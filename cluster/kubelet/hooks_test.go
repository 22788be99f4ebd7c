package kubelet_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/runtime"
)

var (
	command = &corev1.LifecycleHandler{Exec: &corev1.ExecAction{Command: []string{"/hook", "now"}}}
	request = &corev1.LifecycleHandler{HTTPGet: &corev1.HTTPGetAction{Path: "/hook", Port: intstr.FromInt32(80), Scheme: corev1.URISchemeHTTP}}
	sleep   = &corev1.LifecycleHandler{Sleep: &corev1.SleepAction{Seconds: 5}}
)

func TestPostStartHooks(t *testing.T) {
	for _, c := range []struct {
		name  string
		hook  *corev1.LifecycleHandler
		image runtime.Image
		fails string
	}{
		{"a command", command, runtime.Image{PostStart: runtime.Hook{Takes: 3 * time.Second}}, ""},
		{"a command that fails", command, runtime.Image{PostStart: runtime.Hook{ExitCode: 2}},
			`Exec lifecycle hook ([/hook now]) for Container "c" in Pod "p_default(UID)" failed - error: command '/hook now' exited with 2: , message: ""`},
		{"a request", request, runtime.Image{}, ""},
		{"a request that comes too early", request, runtime.Image{ReadyIn: 5 * time.Second},
			`HTTP lifecycle hook (/hook) for Container "c" in Pod "p_default(UID)" failed - error: Get "http://10.128.0.2:80/hook": dial tcp 10.128.0.2:80: connect: connection refused`},
		{"sleep", sleep, runtime.Image{}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := readyWorld(t, map[string]runtime.Image{"app:1": c.image}, 1)
			w.create(bound("p", "node-0", corev1.Container{Name: "c", Image: "app:1", Lifecycle: &corev1.Lifecycle{PostStart: c.hook}}))
			if c.fails == "" {
				w.eventually(20*time.Second, "the pod runs", func() bool { return w.running("p") })
				return
			}
			w.eventually(time.Minute, "the hook has failed", func() bool {
				pod := w.pod("p")
				s := pod.Status.ContainerStatuses
				return len(s) == 1 && s[0].State.Waiting != nil && s[0].State.Waiting.Reason == "PostStartHookError" &&
					s[0].State.Waiting.Message == strings.ReplaceAll(c.fails, "UID", string(pod.UID))
			})
			if !contains(w.events("p"), "FailedPostStartHook: PostStartHook failed") {
				t.Errorf("events %q", w.events("p"))
			}
		})
	}
}

func TestPreStopHooksCountInTheGracePeriod(t *testing.T) {
	for _, c := range []struct {
		name     string
		hook     *corev1.LifecycleHandler
		image    runtime.Image
		grace    int64
		from, to time.Duration
		fails    bool
	}{
		{"a command", command, runtime.Image{PreStop: runtime.Hook{Takes: 6 * time.Second}}, 30, 7 * time.Second, 9 * time.Second, false},
		{"a command that fails", command, runtime.Image{PreStop: runtime.Hook{Takes: 6 * time.Second, ExitCode: 1}}, 30, 7 * time.Second, 9 * time.Second, true},
		{"too long", command, runtime.Image{PreStop: runtime.Hook{Takes: time.Hour}}, 10, 11 * time.Second, 13 * time.Second, true},
		{"a process that ignores SIGTERM", sleep, runtime.Image{IgnoreSIGTERM: true}, 20, 20 * time.Second, 22 * time.Second, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := readyWorld(t, map[string]runtime.Image{"app:1": c.image}, 1)
			pod := bound("p", "node-0", corev1.Container{Name: "c", Image: "app:1", Lifecycle: &corev1.Lifecycle{PreStop: c.hook}})
			pod.Spec.TerminationGracePeriodSeconds = new(c.grace)
			w.create(pod)
			w.eventually(20*time.Second, "the pod runs", func() bool { return w.running("p") })
			w.delete("p")
			took := w.eventually(2*time.Minute, "the pod is gone", func() bool { return w.pod("p") == nil })
			if took < c.from || took > c.to {
				t.Errorf("it took %v, want %v to %v", took, c.from, c.to)
			}
			w.run(time.Second)
			if failed := contains(w.events("p"), "FailedPreStopHook: PreStopHook failed"); failed != c.fails {
				t.Errorf("events %q", w.events("p"))
			}
		})
	}
}
