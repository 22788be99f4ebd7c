package kubelet_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// worldOfVersion returns a world with one node whose kubelet behaves as in a minor version. The image app:1 behaves as given.
func worldOfVersion(t *testing.T, minor int, image runtime.Image) *world {
	t.Helper()
	w := readyWorld(t, map[string]runtime.Image{"app:1": image}, 1)
	api.TableOf(w.s).SetMinor(minor)
	return w
}

func (w *world) start(pod *corev1.Pod) {
	w.Helper()
	w.create(pod)
	w.eventually(30*time.Second, "the pod runs", func() bool { return w.running(pod.Name) })
}

func (w *world) deleteWithin(name string, grace int64) {
	w.Helper()
	w.must(&api.Request{Verb: api.VerbDelete, Resource: api.Pods, Namespace: "default", Name: name, Delete: metav1.NewDeleteOptions(grace)})
}

func (w *world) countEvents(name, text string) int {
	return len(slices.DeleteFunc(w.events(name), func(e string) bool { return !strings.Contains(e, text) }))
}

func TestASecondDeletionShortensTheGracePeriodByVersion(t *testing.T) {
	app := corev1.Container{Name: "c", Image: "app:1"}
	sidecar := corev1.Container{Name: "s", Image: "app:1", RestartPolicy: new(corev1.ContainerRestartPolicyAlways)}
	for name, change := range map[string]func(*corev1.PodSpec){ //sim:unordered a table
		"after SIGTERM":         func(*corev1.PodSpec) {},
		"in a preStop hook":     func(s *corev1.PodSpec) { s.Containers[0].Lifecycle = &corev1.Lifecycle{PreStop: command} },
		"while a sidecar waits": func(s *corev1.PodSpec) { s.InitContainers = []corev1.Container{sidecar} },
	} {
		for minor, least := range map[int]time.Duration{37: 109 * time.Second, 38: 20 * time.Second} { //sim:unordered a table
			w := worldOfVersion(t, minor, runtime.Image{IgnoreSIGTERM: true, PreStop: runtime.Hook{Takes: time.Hour}})
			pod := bound("p", "node-0", app)
			pod.Spec.TerminationGracePeriodSeconds = new(int64(120))
			change(&pod.Spec)
			w.start(pod)
			w.delete("p")
			w.run(10 * time.Second)
			w.deleteWithin("p", 20)
			took := w.eventually(2*time.Minute, "the pod is gone", func() bool { return w.pod("p") == nil })
			if took < least || took > least+6*time.Second || w.countEvents("p", "FailedKillPod") > 0 {
				t.Errorf("v1.%d, %s: the pod is gone after %v, want %v\n%s", minor, name, took, least, w.describe())
			}
		}
	}
}

func TestStopSignalsByVersion(t *testing.T) {
	for _, c := range []struct {
		minor            int
		signal, reported corev1.Signal
		takes            time.Duration
	}{
		{37, "", "", 20 * time.Second},
		{38, "", corev1.SIGTERM, 20 * time.Second},
		{38, corev1.SIGQUIT, corev1.SIGQUIT, 20 * time.Second},
		{38, corev1.SIGKILL, corev1.SIGKILL, 0},
	} {
		w := worldOfVersion(t, c.minor, runtime.Image{StopAfter: 20 * time.Second})
		pod := bound("p", "node-0", corev1.Container{Name: "c", Image: "app:1"})
		if c.signal != "" {
			pod.Spec.OS, pod.Spec.Containers[0].Lifecycle = &corev1.PodOS{Name: corev1.Linux}, &corev1.Lifecycle{StopSignal: &c.signal}
		}
		w.start(pod)
		reported := api.Deref(w.pod("p").Status.ContainerStatuses[0].StopSignal, "")
		w.delete("p")
		took := w.eventually(time.Minute, "the pod is gone", func() bool { return w.pod("p") == nil })
		if reported != c.reported || took < c.takes || took > c.takes+3*time.Second {
			t.Errorf("%+v: the status has %q, and the pod is gone after %v", c, reported, took)
		}
	}
}

func TestContainersThatRestartAreStoppedTogetherByVersion(t *testing.T) {
	for minor, want := range map[int]int{37: 1, 38: 2} { //sim:unordered a table
		w := worldOfVersion(t, minor, runtime.Image{IgnoreSIGTERM: true})
		w.start(bound("p", "node-0", corev1.Container{Name: "a", Image: "app:1"}, corev1.Container{Name: "b", Image: "app:1"}))
		pod := w.pod("p").DeepCopy()
		pod.Spec.Containers[0].Image, pod.Spec.Containers[1].Image = "app:2", "app:2"
		w.must(&api.Request{Verb: api.VerbUpdate, Resource: api.Pods, Namespace: "default", Name: "p", Object: pod})
		if w.run(10 * time.Second); w.countEvents("p", "Killing") != want {
			t.Errorf("v1.%d: want %d containers that are being stopped\n%s", minor, want, w.describe())
		}
		w.eventually(2*time.Minute, "both have restarted", func() bool {
			s := w.pod("p").Status.ContainerStatuses
			return s[0].RestartCount == 1 && s[1].RestartCount == 1
		})
	}
}

func TestARestartedContainerWaitsForItsStartupProbeByVersion(t *testing.T) {
	for minor, want := range map[int]bool{37: true, 38: false} { //sim:unordered a table
		w := worldOfVersion(t, minor, runtime.Image{})
		probe := &corev1.Probe{InitialDelaySeconds: 15, ProbeHandler: corev1.ProbeHandler{
			TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromInt32(80)},
		}}
		w.create(bound("p", "node-0", corev1.Container{Name: "c", Image: "app:1", StartupProbe: probe}))
		w.eventually(time.Minute, "the pod is ready", func() bool { return api.IsPodReady(w.pod("p")) })
		pod := w.pod("p").DeepCopy()
		pod.Spec.Containers[0].Image = "app:2"
		w.must(&api.Request{Verb: api.VerbUpdate, Resource: api.Pods, Namespace: "default", Name: "p", Object: pod})
		var s corev1.ContainerStatus
		w.eventually(time.Minute, "the new container runs", func() bool {
			s = w.pod("p").Status.ContainerStatuses[0]
			return s.RestartCount == 1 && s.State.Running != nil
		})
		if *s.Started != want {
			t.Errorf("v1.%d: started is %v before the first probe", minor, *s.Started)
		}
	}
}

func TestTheMessageOfARefusedGRPCProbeByVersion(t *testing.T) {
	for minor, want := range map[int]string{37: "timeout: failed to connect", 38: "connection refused"} { //sim:unordered a table
		w := worldOfVersion(t, minor, runtime.Image{ReadyIn: time.Hour})
		probe := &corev1.Probe{ProbeHandler: corev1.ProbeHandler{GRPC: &corev1.GRPCAction{Port: 80}}}
		w.create(bound("p", "node-0", corev1.Container{Name: "c", Image: "app:1", ReadinessProbe: probe}))
		w.eventually(time.Minute, want, func() bool { return w.countEvents("p", want) > 0 })
	}
}

func TestSafeSysctlsByVersion(t *testing.T) {
	for minor, want := range map[int]corev1.PodPhase{36: corev1.PodFailed, 37: corev1.PodRunning} { //sim:unordered a table
		w, pod := worldOfVersion(t, minor, runtime.Image{}), bound("p", "node-0")
		pod.Spec.SecurityContext = &corev1.PodSecurityContext{Sysctls: []corev1.Sysctl{{Name: "net.ipv4.tcp_notsent_lowat", Value: "1"}}}
		w.create(pod)
		w.eventually(time.Minute, string(want), func() bool { return w.pod("p").Status.Phase == want })
	}
}

func TestAMissingPullSecretIsReportedByVersion(t *testing.T) {
	for _, c := range []struct {
		minor     int
		pullError string
		reported  bool
	}{{36, "", true}, {37, "", false}, {37, "denied", true}} {
		w := worldOfVersion(t, c.minor, runtime.Image{PullError: c.pullError})
		pod := bound("p", "node-0", corev1.Container{Name: "c", Image: "app:1"})
		pod.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "missing"}}
		w.create(pod)
		if w.run(time.Minute); (w.countEvents("p", "FailedToRetrieveImagePullSecret") > 0) != c.reported {
			t.Errorf("%+v\n%s", c, w.describe())
		}
	}
}
