package runtime

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// Port is a port at which a container listens, as far as its spec tells.
type Port struct {
	Number   int32
	Protocol corev1.Protocol
	// Probed means that no port is declared, but that a probe asks there.
	Probed bool
}

// PortsOf lists the ports that a container declares, and those that its probes ask by number.
func PortsOf(c *corev1.Container) (all []Port) {
	for i := range c.Ports {
		all = append(all, Port{Number: c.Ports[i].ContainerPort, Protocol: cmp.Or(c.Ports[i].Protocol, corev1.ProtocolTCP)})
	}
	for _, p := range []*corev1.Probe{c.StartupProbe, c.ReadinessProbe, c.LivenessProbe} {
		if number := probedPort(p); number != 0 && !names(all, number, corev1.ProtocolTCP) {
			all = append(all, Port{Number: number, Protocol: corev1.ProtocolTCP, Probed: true})
		}
	}
	return all
}

// probedPort is the port that a probe asks by number; 0 if there is none.
func probedPort(p *corev1.Probe) int32 {
	port := intstr.IntOrString{}
	switch {
	case p == nil:
	case p.HTTPGet != nil:
		port = p.HTTPGet.Port
	case p.TCPSocket != nil:
		port = p.TCPSocket.Port
	case p.GRPC != nil:
		port.IntVal = p.GRPC.Port
	}
	return port.IntVal
}

func names(ports []Port, number int32, protocol corev1.Protocol) bool {
	return slices.ContainsFunc(ports, func(p Port) bool { return p.Number == number && p.Protocol == protocol })
}

// Listens reports whether a pod accepts connections at a port, given the ports of all of its containers. Kubernetes does not require that
// ports are declared. If none is, all are assumed to be open; but a container that declares some is taken at its word.
func Listens(ports []Port, number int32, protocol corev1.Protocol) (listens, assumed bool) {
	if names(ports, number, protocol) {
		return true, false
	}
	assumed = !slices.ContainsFunc(ports, func(p Port) bool { return !p.Probed })
	return assumed, assumed
}

// HostPortsOf lists the ports of a pod's containers that have a hostPort.
func HostPortsOf(pod *corev1.Pod) (all []corev1.ContainerPort) {
	for i := range pod.Spec.Containers {
		for _, p := range pod.Spec.Containers[i].Ports {
			if p.HostPort != 0 {
				all = append(all, p)
			}
		}
	}
	return all
}

// HostPort returns the address and the port of the pod to which a port of the node is forwarded; "" if there is none. As with the CNI's
// portmap plugin, that lasts as long as the pod's sandbox, whether the pod is ready or not.
func (r *Runtime) HostPort(nodeIP string, port int32, protocol corev1.Protocol) (podIP string, podPort int32) {
	for _, p := range r.sortedPods() {
		for _, m := range p.hostPorts {
			matches := m.HostPort == port && m.Protocol == protocol && (m.HostIP == "" || m.HostIP == "0.0.0.0" || m.HostIP == nodeIP)
			if s := p.sandboxes[len(p.sandboxes)-1]; matches && s.Ready {
				return s.IP, m.ContainerPort
			}
		}
	}
	return "", 0
}
