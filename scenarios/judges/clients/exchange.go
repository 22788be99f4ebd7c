package clients

import (
	"errors"
	"net/http"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// AnswerTimeout is how long a real request waits: the default proxy-read-timeout of ingress-nginx.
const AnswerTimeout = time.Minute

// exchange is a real request that goes straight to a container. It implements runtime.Exchange.
type exchange struct {
	request podnetwork.HTTP
	port    int32
	done    func(error)
}

func (e *exchange) Content() any                  { return &e.request }
func (e *exchange) TargetPort() int32             { return e.port }
func (e *exchange) Abandoned() bool               { return false }
func (e *exchange) Reply(_ any, _ int, err error) { e.done(err) }

// send passes a request to a pod. done is called in a later event, or never if the pod's machine is or goes down.
func send(c *cluster.Cluster, pod *corev1.Pod, port int32, r podnetwork.HTTP, done func(error)) {
	host := c.PodHost(pod.Spec.NodeName)
	if host == nil || !host.Machine.Up() {
		return
	}
	boot := host.Process().Incarnation()
	e := &exchange{request: r, port: port, done: func(err error) {
		c.Simulation().World().After(0, func() {
			if host.Machine.Up() && host.Process().Incarnation() == boot {
				done(err)
			}
		})
	}}
	server, err := accept(host, pod, pod.Status.PodIP, port)
	if err != nil {
		e.done(err)
		return
	}
	server.Serve(e)
}

func accept(host *podnetwork.Host, pod *corev1.Pod, ip string, port int32) (*runtime.Server, error) {
	if pod.Spec.HostNetwork {
		return host.Runtime.AcceptOnHost(port)
	}
	return host.Runtime.Accept(ip, port)
}

// ask sends one of the port's requests to a pod. A status that only blames the request is no error.
func (p *ProgramPort) ask(c *cluster.Cluster, pod *corev1.Pod, r podnetwork.HTTP, done func(error)) {
	r.Protocol, r.Timeout = p.protocol, AnswerTimeout
	send(c, pod, p.number, r, func(err error) {
		switch code := statusOf(err); {
		case code > 0 && code < http.StatusInternalServerError,
			code == http.StatusNotImplemented, code == http.StatusHTTPVersionNotSupported:
			done(nil)
		default:
			done(err)
		}
	})
}

// statusOf returns 200 for any success, and 0 without a response.
func statusOf(err error) int {
	if status, ok := errors.AsType[*podnetwork.StatusError](err); ok {
		return status.Code
	}
	if err == nil {
		return http.StatusOK
	}
	return 0
}

// isCrash reports whether a program has ended by itself while it had a request.
func isCrash(err error) bool {
	f, ok := errors.AsType[*runtime.Failure](err)
	return ok && f.Moment == runtime.Crashed && errors.Is(err, runtime.ErrReset) && statusOf(err) == 0
}

func isRefusal(err error) bool {
	return statusOf(err) == 0 && (errors.Is(err, runtime.ErrRefused) || errors.Is(err, runtime.ErrNoHost))
}
