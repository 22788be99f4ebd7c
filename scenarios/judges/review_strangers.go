package judges

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
)

// strangerDoubts finds workloads that get a share of a Service's requests although only others declare its target port. A named port
// leads only to the pods that have it, and clients of a headless Service choose their pods themselves.
func (s *selectors) strangerDoubts(service *corev1.Service, selected []candidate) (doubts []reports.Note) {
	if service.Spec.ClusterIP == corev1.ClusterIPNone || service.Spec.Type == corev1.ServiceTypeExternalName {
		return nil
	}
	for _, port := range service.Spec.Ports {
		var servers, strangers []string
		for _, c := range selected {
			switch {
			case port.TargetPort.Type != intstr.Int || isSpokenFor(c.object) || isScaledToZero(c.object):
			case declaresTarget(c.spec, &port):
				servers = append(servers, c.name())
			default:
				strangers = append(strangers, c.name())
			}
		}
		if len(servers) > 0 && len(strangers) > 0 {
			n := remark("selects-other-pods", "",
				"it also selects %s, whose pods get requests but do not declare its targetPort %d as %s does; narrow the selector, or declare the port",
				strings.Join(strangers, ", "), port.TargetPort.IntVal, servers[0])
			doubts = append(doubts, s.aboutPort(n, &port, selected))
		}
	}
	return doubts
}

func declaresTarget(spec *corev1.PodSpec, port *corev1.ServicePort) bool {
	return slices.ContainsFunc(slices.Concat(spec.InitContainers, spec.Containers), func(c corev1.Container) bool {
		listens, assumed := runtime.Listens(runtime.PortsOf(&c), port.TargetPort.IntVal, port.Protocol)
		return listens && !assumed
	})
}

func isScaledToZero(o api.Object) bool {
	switch o := o.(type) {
	case *appsv1.Deployment:
		return api.Deref(o.Spec.Replicas, 1) == 0
	case *appsv1.StatefulSet:
		return api.Deref(o.Spec.Replicas, 1) == 0
	}
	return false
}
