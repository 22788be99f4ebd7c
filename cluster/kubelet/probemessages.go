package kubelet

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/kubelet/podstatus"
)

// This file has the messages of probes that fail.

// timedOut returns the error message of a probe that got no answer.
func (n *probeWorker) timedOut(status *corev1.PodStatus) string {
	switch h := &n.spec.ProbeHandler; {
	case h.HTTPGet != nil:
		scheme := strings.ToLower(string(cmp.Or(h.HTTPGet.Scheme, corev1.URISchemeHTTP)))
		return fmt.Sprintf("Get %q: context deadline exceeded (Client.Timeout exceeded while awaiting headers)",
			scheme+"://"+n.address("", status.PodIP, h.HTTPGet.Port)+h.HTTPGet.Path)
	case h.TCPSocket != nil:
		return fmt.Sprintf("dial tcp %s: i/o timeout", n.address("", status.PodIP, h.TCPSocket.Port))
	case h.Exec != nil:
		return fmt.Sprintf("command timed out: %q timed out after %v", strings.Join(h.Exec.Command, " "), n.timeout())
	case n.kubelet.minor() >= 38:
		return fmt.Sprintf("timeout: health rpc did not complete within %v", n.timeout())
	}
	return n.complaint(status, n.id[len(podstatus.ContainerID("")):])
}

// complaint returns the error message of a failed probe, which depends on its handler.
func (n *probeWorker) complaint(status *corev1.PodStatus, id string) string {
	return n.complaintIf(n.kubelet.runtime.Listens(n.key.pod, id), status)
}

func (n *probeWorker) complaintIf(listening bool, status *corev1.PodStatus) string {
	h := &n.spec.ProbeHandler
	switch {
	case h.HTTPGet != nil && listening:
		return "HTTP probe failed with statuscode: 500"
	case h.HTTPGet != nil:
		address := n.address(h.HTTPGet.Host, status.PodIP, h.HTTPGet.Port)
		scheme := "http"
		if h.HTTPGet.Scheme == corev1.URISchemeHTTPS {
			scheme = "https"
		}
		return fmt.Sprintf("Get %q: dial tcp %s: connect: connection refused", scheme+"://"+address+h.HTTPGet.Path, address)
	case h.TCPSocket != nil:
		return fmt.Sprintf("dial tcp %s: connect: connection refused", n.address(h.TCPSocket.Host, status.PodIP, h.TCPSocket.Port))
	case h.GRPC != nil && n.kubelet.minor() >= 38:
		if listening {
			return n.timedOut(status)
		}
		address := fmt.Sprintf("%s:%d", status.PodIP, h.GRPC.Port)
		return fmt.Sprintf("error: failed to connect service at %q: connection error: desc = %q", address,
			"transport: Error while dialing: dial tcp "+address+": connect: connection refused")
	case h.GRPC != nil:
		return fmt.Sprintf("timeout: failed to connect service %q within %v: context deadline exceeded",
			fmt.Sprintf("%s:%d", status.PodIP, h.GRPC.Port), time.Duration(n.spec.TimeoutSeconds)*time.Second)
	}
	return ""
}

// unresolvedPort returns the error of a probe whose named port does not exist in its container.
func (n *probeWorker) unresolvedPort() error {
	var port intstr.IntOrString
	switch h := &n.spec.ProbeHandler; {
	case h.HTTPGet != nil:
		port = h.HTTPGet.Port
	case h.TCPSocket != nil:
		port = h.TCPSocket.Port
	}
	if hasPort(n.container, port) {
		return nil
	}
	_, err := strconv.Atoi(port.StrVal)
	return err
}

func (n *probeWorker) address(host, podIP string, port intstr.IntOrString) string {
	return portAddress(n.container, host, podIP, port)
}

// portAddress returns the host and port of a probe or hook. Named ports are looked up in the container.
func portAddress(c *corev1.Container, host, podIP string, port intstr.IntOrString) string {
	if host == "" {
		host = podIP
	}
	return fmt.Sprintf("%s:%d", host, portNumber(c, port))
}
