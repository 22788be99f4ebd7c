package judges

import (
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// aboutPort adds a Service's port and the workloads behind it to a note. With another target, the port has another defect.
func (s *selectors) aboutPort(n reports.Note, port *corev1.ServicePort, selected []candidate) reports.Note {
	n.Subject = strings.TrimSpace(port.Name + " " + port.TargetPort.String())
	for _, c := range selected {
		n.Objects = append(n.Objects, refs.Of(health.TopOf(s.store, c.object)))
	}
	n.Objects = refs.Distinct(n.Objects)
	return n
}

// undeclaredPort returns the note about a target port that is not among the declared ones. It is no defect if a program seems to be
// told to listen there.
func undeclaredPort(port *corev1.ServicePort, selected []candidate, declared []runtime.Port) reports.Note {
	n := remark("undeclared-port", "",
		"its targetPort %d (%s) refuses all requests here, since %s declares only %s; declare it if the program listens there",
		port.TargetPort.IntVal, port.Protocol, selected[0].name(), portList(declared))
	// The number stands alone, or in an address without a host or with any host: --port=9090, :9090, 0.0.0.0:9090 or [::]:9090.
	address := regexp.MustCompile(`(^|[= ,])(:|0\.0\.0\.0:|\[::\]:)?` + port.TargetPort.String() + `($|[ ,])`)
	if slices.ContainsFunc(selected, func(c candidate) bool { return slices.ContainsFunc(settingsOf(c.spec), address.MatchString) }) {
		n.Class = reports.ClassRemark
	}
	return n
}

// listensElsewhere says where built programs listen in place of a target port. It is empty unless all containers have one.
func (s *selectors) listensElsewhere(port *corev1.ServicePort, selected []candidate, isDeclared bool) string {
	number, onLoopback := port.TargetPort.IntVal, false
	var open []runtime.Port
	for _, c := range selected {
		for _, container := range refs.LastingContainers(c.spec) {
			ports, built := s.running.Containers().ProgramPorts(container.Image)
			if !built {
				return ""
			}
			open = append(open, ports...)
			onLoopback = onLoopback || s.running.Containers().ListensOnLoopback(container.Image, number)
		}
	}
	switch {
	case number == 0, port.Protocol != corev1.ProtocolTCP:
	case slices.ContainsFunc(open, func(p runtime.Port) bool { return p.Number == number }):
	case onLoopback:
		return "on a loopback address at that port"
	case !isDeclared && len(open) > 0:
		return "at " + portList(open)
	}
	return ""
}

// settingsOf returns the commands, the arguments and the values of the variables of a pod's containers.
func settingsOf(spec *corev1.PodSpec) (all []string) {
	for _, c := range refs.LastingContainers(spec) {
		all = slices.Concat(all, c.Command, c.Args)
		for _, variable := range c.Env {
			all = append(all, variable.Value)
		}
	}
	return all
}
