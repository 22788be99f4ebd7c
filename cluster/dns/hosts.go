package dns

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// InHostsFile looks a name up in the /etc/hosts that the kubelet writes for a pod with the address own. Since containers listen on all
// their addresses here, own also stands for the loopback address.
func InHostsFile(pod *corev1.Pod, own, name string) (address string, found bool) {
	const loopback = "127.0.0.1"
	if name == "localhost" || name == loopback || name == cmp.Or(pod.Spec.Hostname, pod.Name) && !pod.Spec.HostNetwork {
		return own, true
	}
	for _, alias := range pod.Spec.HostAliases {
		switch {
		case !slices.Contains(alias.Hostnames, name):
		case alias.IP == loopback:
			return own, true
		default:
			return alias.IP, true
		}
	}
	return "", false
}
