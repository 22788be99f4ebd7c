package patches

import (
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Probe adds readiness probes that connect to ports, which are given by the names of their containers. It replaces no probe.
func Probe(workload api.Object, ports map[string]int32) []Patch {
	if !hasPatchableContainers(workload) {
		return nil
	}
	var containers []fields
	var numbers []string
	for _, c := range api.PodSpecOf(workload).Containers {
		container := fields{"name": c.Name}
		if port := ports[c.Name]; port != 0 && c.ReadinessProbe == nil {
			container["readinessProbe"] = corev1.ProbeHandler{TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromInt32(port)}}
			numbers = append(numbers, strconv.Itoa(int(port)))
		}
		containers = append(containers, container)
	}
	if len(numbers) == 0 {
		return nil
	}
	text := "add a readinessProbe with a tcpSocket on the port " + strings.Join(numbers, " and the port ")
	p := Patch{Field: podSpec + ".containers", Text: text, action: probes, ports: ports}
	return p.of(workload, at(podSpec, fields{"containers": containers}))
}
