package kubelet

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// askBuilt is answer for a built program. Commands, and probes of other hosts, are assumed to pass.
func (n *probeWorker) askBuilt(c runtime.Handle, status *corev1.PodStatus) (r result, complaint string, later func(*waitingProbe)) {
	port := n.portInPod()
	if port == 0 {
		return n.askApplication()
	}
	server, listens := n.listenerAt(c, port)
	switch c.Probed(n.key.kind, listens && (n.spec.TCPSocket != nil || server == nil)); {
	case !listens:
		return failure, n.complaintIf(false, status), nil
	case n.spec.TCPSocket != nil, server == nil:
		return success, "", nil
	}
	return unknown, "", func(p *waitingProbe) { p.get(c, server, status) }
}

// builtSibling is what the probe of a container without a program has seen of the pod's built programs. It outlasts their restarts.
type builtSibling struct{ exists, ownsPort bool }

// asksBuiltSibling reports whether another container's built program declares the probe's port, or has listened at it.
func (n *probeWorker) asksBuiltSibling() bool {
	port, pod := n.portInPod(), &n.pod.pod.Spec
	if port == 0 || len(pod.Containers)+len(pod.InitContainers) == 1 {
		return false
	}
	r := n.kubelet.runtime
	for _, c := range r.Status(n.key.pod).Containers {
		if b, spec := r.Handle(n.key.pod, c.ID).Built(), n.pod.spec(c.Name); b != nil && spec != nil {
			open, assumed := runtime.Listens(runtime.PortsOf(spec), port, corev1.ProtocolTCP)
			n.sibling.exists = true
			n.sibling.ownsPort = n.sibling.ownsPort || open && !assumed || b.ListensAt(port)
		}
	}
	return n.sibling.ownsPort
}

// portInPod returns 0 for a command, and for a probe of another host.
func (n *probeWorker) portInPod() int32 {
	switch h := &n.spec.ProbeHandler; {
	case h.HTTPGet != nil && h.HTTPGet.Host == "":
		return portNumber(n.container, h.HTTPGet.Port)
	case h.TCPSocket != nil && h.TCPSocket.Host == "":
		return portNumber(n.container, h.TCPSocket.Port)
	case h.GRPC != nil:
		return h.GRPC.Port
	}
	return 0
}

// listenerAt finds what listens at a port of the pod's address. server is nil for a container without a program that declares the port.
func (n *probeWorker) listenerAt(own runtime.Handle, port int32) (server runtime.Built, listens bool) {
	if b := own.Built(); b != nil && b.ListensAt(port) {
		return b, true
	}
	r := n.kubelet.runtime
	for _, c := range r.Status(n.key.pod).Containers {
		switch b, spec := r.Handle(n.key.pod, c.ID).Built(), n.pod.spec(c.Name); {
		case !r.Listens(n.key.pod, c.ID):
		case b != nil && b.ListensAt(port):
			return b, true
		case b == nil && spec != nil:
			open, assumed := runtime.Listens(runtime.PortsOf(spec), port, corev1.ProtocolTCP)
			listens = listens || open && !assumed
		}
	}
	return nil, listens
}

// closedPort continues a sentence about a failed probe of a built program. It is empty if the port is open.
func (n *probeWorker) closedPort(c runtime.Handle) string {
	port := n.portInPod()
	if c.Built() == nil || port == 0 {
		return ""
	}
	if _, listens := n.listenerAt(c, port); listens {
		return ""
	}
	if c.Built().ListensOnLoopback(port) {
		return fmt.Sprintf(", since its program listens at port %d only on a loopback address", port)
	}
	return fmt.Sprint(", since its program does not listen at port ", port)
}

// httpRequestOf returns the request of a probe or a hook, as pkg/probe/http does.
func (k *Kubelet) httpRequestOf(get *corev1.HTTPGetAction, address, agent string) (url string, header http.Header) {
	url = strings.ToLower(string(cmp.Or(get.Scheme, corev1.URISchemeHTTP))) + "://" + address + "/" + strings.TrimPrefix(get.Path, "/")
	header = http.Header{}
	for _, h := range get.HTTPHeaders {
		header.Add(h.Name, h.Value)
	}
	agent = fmt.Sprintf("kube-%s/1.%d", agent, k.minor())
	for _, h := range []corev1.HTTPHeader{{Name: "User-Agent", Value: agent}, {Name: "Accept", Value: "*/*"}} {
		if header[h.Name] == nil {
			header.Set(h.Name, h.Value)
		}
	}
	if header.Get("Accept") == "" {
		header.Del("Accept")
	}
	return url, header
}

// request returns the arguments of runtime.Built.Get.
func (n *probeWorker) request(ip string) (string, http.Header) {
	if check := n.spec.GRPC; check != nil {
		return fmt.Sprintf("grpc://%s:%d/%s", ip, check.Port, url.PathEscape(api.Deref(check.Service, ""))), nil
	}
	return n.kubelet.httpRequestOf(n.spec.HTTPGet, n.address("", ip, n.spec.HTTPGet.Port), "probe")
}

// get sends an HTTP or gRPC probe.
func (p *waitingProbe) get(c runtime.Handle, server runtime.Built, status *corev1.PodStatus) {
	n, process := p.worker, p.worker.kubelet.process
	incarnation := process.Incarnation()
	url, header := n.request(status.PodIP)
	server.Get(url, header, n.timeout(), func(code int, err error) {
		r, complaint := success, ""
		switch {
		case process.Incarnation() != incarnation || p.over:
			return
		case err != nil && code != 0:
			process.After(0, func() { p.discard(err) })
			return
		case err != nil && n.spec.GRPC != nil:
			r, complaint = failure, err.Error()
		case err != nil:
			r, complaint = failure, fmt.Sprintf("Get %q: %v", url, err)
		case code < http.StatusOK || code >= http.StatusBadRequest:
			r, complaint = failure, fmt.Sprint("HTTP probe failed with statuscode: ", code)
		}
		c.Probed(n.key.kind, r == success)
		process.After(0, func() { p.answered(r, complaint) })
	})
}

// discard ends a probe whose body could not be read. As in prober/worker.go, it counts neither as a success nor as a failure.
func (p *waitingProbe) discard(err error) {
	if !p.over && p.isCurrent() {
		p.worker.reportError(err)
	}
	p.end(unknown, "")
}

// answered ends a probe of a built program, unless it has yet to pass a described application.
func (p *waitingProbe) answered(r result, complaint string) {
	if r == success && p.isCurrent() {
		if _, _, later := p.worker.askApplication(); later != nil {
			later(p)
			return
		}
	}
	p.end(r, complaint)
}

func portNumber(c *corev1.Container, port intstr.IntOrString) int32 {
	number := port.IntVal
	if port.Type == intstr.String {
		for _, p := range c.Ports {
			if p.Name == port.StrVal {
				number = p.ContainerPort
			}
		}
	}
	return number
}
