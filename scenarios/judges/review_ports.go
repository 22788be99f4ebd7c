package judges

import (
	"cmp"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// nodePorts are the TCP ports at which a node's own processes listen (pkg/cluster/ports).
var nodePorts = map[int32]string{10248: "the kubelet's health check", 10249: "kube-proxy's metrics", 10250: "the kubelet", 10256: "kube-proxy's health check"}

// takenPort finds a port at which a container cannot listen, since another container of the pod or the node itself does. Programs are not
// simulated, so that nothing fails here as it would on a node. It returns "" if there is none.
func takenPort(spec *corev1.PodSpec) string {
	type port struct {
		number   int32
		protocol corev1.Protocol
	}
	owners := map[port]string{}
	for _, c := range refs.LastingContainers(spec) {
		for _, p := range c.Ports {
			at := port{p.ContainerPort, cmp.Or(p.Protocol, corev1.ProtocolTCP)}
			if owner := owners[at]; owner != "" && owner != c.Name {
				return fmt.Sprintf("containers %s and %s both declare port %d (%s): the second one could not listen there, since the address is in use",
					owner, c.Name, at.number, at.protocol)
			}
			if by := nodePorts[at.number]; spec.HostNetwork && by != "" && at.protocol == corev1.ProtocolTCP {
				return fmt.Sprintf("container %s could not listen at port %d: with hostNetwork it is the node's, where %s has it", c.Name, at.number, by)
			}
			owners[at] = c.Name
		}
	}
	return ""
}
