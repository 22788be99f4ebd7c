package containers

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/cluster/hosting/gate"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// Ready implements runtime.Program. The program answers its probes itself.
func (*realController) Ready() bool { return true }

// Serve implements runtime.Program. A request without a connection succeeds, as in any container.
func (*realController) Serve(_ any, reply func(answer any, sizeBytes int)) {
	reply(nil, runtime.AnswerBytes)
}

// ListensAt implements runtime.Built.
func (k *realController) ListensAt(port int32) bool {
	return k.gate != nil && slices.Contains(k.gate.State().Ports, strconv.Itoa(int(port)))
}

// ListensOnLoopback lets the kubelet explain a refused probe.
func (k *realController) ListensOnLoopback(port int32) bool {
	return k.sockets != nil && slices.Contains(k.sockets.LoopbackPorts, port)
}

// ListensOnLoopback reports whether the built program of an image has listened at a TCP port of a loopback address.
func (run *Runner) ListensOnLoopback(image string, port int32) bool {
	name := run.ControllerOf(image)
	return slices.ContainsFunc(run.starts, func(k *realController) bool {
		return k.Controller == name && k.ListensOnLoopback(port)
	})
}

// ProgramPorts returns the ports at which the containers of an image listened last, and whether its program has started.
func (run *Runner) ProgramPorts(image string) (ports []runtime.Port, started bool) {
	name := run.ControllerOf(image)
	for _, k := range run.starts {
		if k.Controller != name {
			continue
		}
		state := k.last
		if started = true; k.gate != nil {
			state = k.gate.State()
		}
		for _, text := range state.Ports {
			if number, err := strconv.ParseInt(text, 10, 32); err == nil {
				ports = append(ports, runtime.Port{Number: int32(number), Protocol: corev1.ProtocolTCP})
			}
		}
	}
	return ports, started
}

// ServeAt passes a request to the program.
func (k *realController) ServeAt(port int32, request any, reply func(answer any, sizeBytes int)) {
	call, _ := request.(*runtime.HTTPCall)
	switch r, _ := request.(*podnetwork.HTTP); {
	case !k.ListensAt(port):
		reply(&runtime.Failure{Err: runtime.ErrReset, Moment: runtime.Terminating, Pod: k.Pod, What: fmt.Sprint("has stopped listening at port ", port)}, 0)
	case call != nil:
		k.relay(port, call, reply)
	case r == nil:
		k.assumeAnswer(port, reply)
	case r.Review == nil:
		k.visit(port, r, reply)
	default:
		k.gate.CallAt(port, r.Review.URL, r.Review.Body, func(a gate.Response) {
			reply(&webhook.Response{Code: a.Status, ContentType: a.ContentType, Body: a.Body, Err: a.Err()}, len(a.Body))
		})
	}
}

// Get gives done both a status and an error if only the body has failed.
func (k *realController) Get(url string, header http.Header, timeout time.Duration, done func(status int, err error)) {
	k.gate.Probe(url, header, timeout, func(a gate.Response) {
		if len(a.Body) > 0 {
			done(a.Status, errors.New(string(a.Body)))
			return
		}
		done(a.Status, a.Err())
	})
}

// assumedProbes names the probes of a container that a built program does not answer itself.
func assumedProbes(c *corev1.Container) (names []string) {
	for i, p := range []*corev1.Probe{c.StartupProbe, c.ReadinessProbe, c.LivenessProbe} {
		if p != nil && p.GRPC == nil && (p.HTTPGet == nil || p.HTTPGet.Host != "") && (p.TCPSocket == nil || p.TCPSocket.Host != "") {
			names = append(names, []string{"startupProbe", "readinessProbe", "livenessProbe"}[i])
		}
	}
	return names
}
