package containers

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/client/rest"
	"github.com/fauxkube/fauxkube/cluster/hosting/gate"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim/host"
)

// exec takes a command from an API server to the kubelet and the container.
func (o outgoing) exec(c *gate.PodCall, pod *corev1.Pod, server *host.Process) {
	name, err := execContainer(pod, c)
	if err != nil {
		c.Refuse(err)
		return
	}
	failDial := func(why string) {
		c.Refuse(&apierrors.StatusError{ErrStatus: metav1.Status{
			Status: metav1.StatusFailure, Code: http.StatusInternalServerError, Message: "error dialing backend: dial tcp " + pod.Status.HostIP + ":10250: " + why,
		}})
	}
	node := o.cluster.PodHost(pod.Spec.NodeName)
	responds := func() bool {
		return node != nil && node.Machine.Up() && !node.Machine.Paused() && o.cluster.Network.Connected(server.Machine(), node.Machine)
	}
	if !responds() || node.Machine.Process("kubelet").Paused() {
		o.process.After(callDialTimeout, func() { failDial("i/o timeout") })
		return
	}
	kubelet, container := node.Machine.Process("kubelet"), node.Runtime.RunningContainer(pod.UID, name)
	switch {
	case !kubelet.IsUp():
		failDial("connect: connection refused")
	case container == nil || !node.Runtime.Up():
		c.Answer(&rest.Reply{Status: http.StatusInternalServerError, Body: fmt.Appendf(nil, "container not found (%q)", name)})
	default:
		c.Upgrade()
		o.whileUp(c, server, func() bool { return responds() && kubelet.IsUp() })
		command := strings.Join(c.URL.Query()["command"], " ")
		answer, err := container.Exec(command)
		if err != nil {
			_, image := container.Container()
			o.noteUnanswered(UnansweredCall{Image: image, Command: command})
			c.Fail(err)
			return
		}
		o.awaitCommand(c, container, answer)
	}
}

// execContainer checks a request as streamLocation in pkg/registry/core/pod does, and returns the name of the container.
func execContainer(pod *corev1.Pod, c *gate.PodCall) (string, error) {
	name, problem := c.URL.Query().Get("container"), ""
	if name == "" && len(pod.Spec.Containers) == 1 {
		name = pod.Spec.Containers[0].Name
	}
	switch {
	case name == "":
		problem = "a container name must be specified for pod " + pod.Name
	case !slices.ContainsFunc(slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers), func(n corev1.Container) bool { return n.Name == name }):
		problem = fmt.Sprintf("container %s is not valid for pod %s", name, pod.Name)
	case pod.Spec.NodeName == "":
		problem = fmt.Sprintf("pod %s does not have a host assigned", pod.Name)
	case c.Header.Get("Upgrade") == "":
		problem = "Upgrade request required"
	case c.URL.Query().Get("command") == "":
		problem = "you must specify at least 1 command"
	default:
		return name, nil
	}
	return "", apierrors.NewBadRequest(problem)
}

// awaitCommand sends the result when the command has ended, or within a second after its container has.
func (o outgoing) awaitCommand(c *gate.PodCall, container *runtime.Server, a runtime.ExecAnswer) {
	if !container.Running() {
		a = runtime.ExecAnswer{ExitCode: runtime.ExitKilled}
	}
	if wait := min(a.Takes, time.Second); wait > 0 && c.Open() {
		a.Takes -= wait
		o.process.After(wait, func() { o.awaitCommand(c, container, a) })
		return
	}
	status := metav1.Status{Status: metav1.StatusSuccess}
	if code := strconv.Itoa(a.ExitCode); a.ExitCode != 0 {
		status = metav1.Status{
			Status: metav1.StatusFailure, Reason: "NonZeroExitCode", Message: "command terminated with non-zero exit code: " + code,
			Details: &metav1.StatusDetails{Causes: []metav1.StatusCause{{Type: "ExitCode", Message: code}}},
		}
	}
	encoded, _ := json.Marshal(status) // Neither can fail.
	body, _ := json.Marshal(turns.ExecResult{Stdout: a.Stdout, Stderr: a.Stderr, Status: string(encoded)})
	c.Answer(&rest.Reply{Body: body})
}
