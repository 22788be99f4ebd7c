package containers

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/hosting/gate"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

var errOfProgram = errors.New("the program failed the request")

// HasProgram reports whether the containers of an image run a built program.
func (run *Runner) HasProgram(image string) bool { return run.ControllerOf(image) != "" }

// visit passes the request of a simulated client to the program. The answer is a *runtime.HTTPAnswer without a body, or an error.
func (k *realController) visit(port int32, r *podnetwork.HTTP, reply func(answer any, sizeBytes int)) {
	if r.Protocol == podnetwork.GRPC {
		k.assumeAnswer(port, reply)
		return
	}
	v := &turns.HTTPRequest{
		Port: port, TLS: r.Protocol == podnetwork.HTTPS, Method: cmp.Or(r.Method, http.MethodGet), Host: r.Host,
		Target: (&url.URL{Path: r.Path, RawQuery: r.Query}).RequestURI(), Timeout: cmp.Or(r.Timeout, callTimeout),
	}
	k.gate.Visit(v, func(a gate.Response) {
		switch {
		case a.Status == turns.OtherProtocol && r.Protocol == podnetwork.AnyProtocol:
			k.assumeAnswer(port, reply)
		case a.Status < http.StatusOK:
			reply(k.lackOfResponse(port, a), 0)
		case a.Status >= http.StatusBadRequest:
			cause := k.failure(errOfProgram, "responded to "+v.Method+" "+v.Target)
			reply(&podnetwork.StatusError{Code: a.Status, Cause: cause}, runtime.AnswerBytes)
		default:
			reply(&runtime.HTTPAnswer{Status: a.Status}, runtime.AnswerBytes)
		}
	})
}

// relay passes on the request of another program that has come through a simulated proxy.
func (k *realController) relay(port int32, c *runtime.HTTPCall, reply func(answer any, sizeBytes int)) {
	v := &turns.HTTPRequest{
		Port: port, TLS: c.TLS, Method: c.Method, Host: cmp.Or(c.Host, fmt.Sprint(k.server.IP(), ":", port)), Target: c.Target,
		Header: turns.HeaderOf(c.Header), Body: c.Body, Timeout: callTimeout, Whole: true,
	}
	k.gate.Visit(v, func(a gate.Response) {
		if a.Status < http.StatusOK {
			reply(k.lackOfResponse(port, a), 0)
			return
		}
		reply(&runtime.HTTPAnswer{Status: a.Status, ContentType: a.ContentType, Body: string(a.Body)}, len(a.Body))
	})
}

// assumeAnswer lets a request succeed whose protocol no simulated client speaks.
func (k *realController) assumeAnswer(port int32, reply func(answer any, sizeBytes int)) {
	if text := strconv.Itoa(int(port)); !slices.Contains(k.otherPorts, text) {
		k.otherPorts = append(k.otherPorts, text)
	}
	reply(nil, runtime.AnswerBytes)
}

func (k *realController) lackOfResponse(port int32, a gate.Response) error {
	switch a.Status {
	case turns.Silence:
		return k.failure(podnetwork.ErrTimeout, "has not answered yet")
	case turns.Stalled:
		return k.failure(podnetwork.ErrTimeout, "has sent less than its Content-Length")
	case turns.OtherProtocol:
		return k.failure(runtime.ErrReset, fmt.Sprint("does not speak HTTP at port ", port))
	}
	f := k.failure(runtime.ErrReset, fmt.Sprintf("has sent no complete response (%s)", a.Body))
	if k.Terminated {
		f.Moment = runtime.Interrupted
	}
	return f
}

func (k *realController) failure(err error, what string) *runtime.Failure {
	err = decision.Error(err, decision.ContainerField(decision.Of(k.pod), k.Container, "image"))
	return &runtime.Failure{Err: err, Moment: runtime.Serving, Pod: k.Pod, What: what}
}
