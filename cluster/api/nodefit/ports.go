package nodefit

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// hostPortsOf returns the host ports of a pod's containers and sidecars.
func hostPortsOf(pod *corev1.Pod) (ports []corev1.ContainerPort) {
	for i := range pod.Spec.InitContainers {
		if c := &pod.Spec.InitContainers[i]; api.Deref(c.RestartPolicy, "") == corev1.ContainerRestartPolicyAlways {
			ports = append(ports, c.Ports...)
		}
	}
	for i := range pod.Spec.Containers {
		ports = append(ports, pod.Spec.Containers[i].Ports...)
	}
	return slices.DeleteFunc(ports, func(port corev1.ContainerPort) bool { return port.HostPort == 0 })
}

func (p *Pod) sharesPortWith(other *Pod) bool {
	return slices.ContainsFunc(p.ports, func(wanted corev1.ContainerPort) bool {
		return slices.ContainsFunc(other.ports, func(used corev1.ContainerPort) bool { return overlap(wanted, used) })
	})
}

func overlap(a, b corev1.ContainerPort) bool {
	isWildcard := func(ip string) bool { return ip == "" || ip == "0.0.0.0" }
	sameProtocol := cmp.Or(a.Protocol, corev1.ProtocolTCP) == cmp.Or(b.Protocol, corev1.ProtocolTCP)
	return a.HostPort == b.HostPort && sameProtocol && (a.HostIP == b.HostIP || isWildcard(a.HostIP) || isWildcard(b.HostIP))
}
