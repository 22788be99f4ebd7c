package lint

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// StrayProbe is a probe of a port on which its container may not listen. A simulated container passes a probe of any port, so
// the drill calls such a workload not judged.
type StrayProbe struct {
	Workload reports.Ref
	Image    string
	// Field is the name of the probe, such as livenessProbe.
	Field string
	Port  int32
	// ServedPort is not 0 if the container still declares Port, but its Services now lead to this new one in its place.
	ServedPort int32
}

// StrayProbes returns the first such probe that the change gives each container of a workload.
func (d *Change) StrayProbes() (all []StrayProbe) {
	before := byRef(d.Before)
	for _, o := range d.After {
		if !isLastingWorkload(o) {
			continue
		}
		spec := api.PodSpecOf(o)
		for _, c := range spec.Containers {
			old := containerOf(before[refs.Of(o)], c.Name)
			probe, found := undeclaredProbe(&old, &c, spec)
			if !found && old.Name != "" {
				probe, found = abandonedProbe(&old, &c, servedPorts(d.Before, before[refs.Of(o)]), servedPorts(d.After, o))
			}
			if found {
				probe.Workload = refs.Of(o)
				all = append(all, probe)
			}
		}
	}
	return all
}

// containerOf returns the zero value if the workload is nil or lacks the container.
func containerOf(workload api.Object, name string) corev1.Container {
	if workload == nil || api.PodSpecOf(workload) == nil {
		return corev1.Container{}
	}
	for _, c := range api.PodSpecOf(workload).Containers {
		if c.Name == name {
			return c
		}
	}
	return corev1.Container{}
}

// undeclaredProbe finds a probe of a port that a pod does not declare, although the container declares others.
func undeclaredProbe(old, c *corev1.Container, spec *corev1.PodSpec) (_ StrayProbe, found bool) {
	if len(c.Ports) == 0 {
		return StrayProbe{}, false
	}
	inPod := declaredPorts(slices.Concat(spec.InitContainers, spec.Containers)...)
	wasDeclared := declaredPorts(*old)
	for _, probe := range probesOf(c) {
		wasProbed := slices.ContainsFunc(probesOf(old), func(other StrayProbe) bool { return other.Port == probe.Port })
		if slices.Contains(inPod, probe.Port) || wasProbed && !slices.Contains(wasDeclared, probe.Port) {
			continue
		}
		return probe, true
	}
	return StrayProbe{}, false
}

// abandonedProbe finds a probe of a port that the Services have left for a new one. A strategic merge patch keeps the old port declared.
func abandonedProbe(old, c *corev1.Container, wasServed, served []int32) (_ StrayProbe, found bool) {
	added := slices.DeleteFunc(addedPorts(old, c), func(port int32) bool { return !slices.Contains(served, port) })
	for _, probe := range probesOf(c) {
		if len(added) > 0 && slices.Contains(wasServed, probe.Port) && !slices.Contains(served, probe.Port) {
			probe.ServedPort = added[0]
			return probe, true
		}
	}
	return StrayProbe{}, false
}

func addedPorts(old, c *corev1.Container) []int32 {
	wasDeclared := declaredPorts(*old)
	return slices.DeleteFunc(declaredPorts(*c), func(port int32) bool { return slices.Contains(wasDeclared, port) })
}

// servedPorts returns the ports of a workload to which the Services among some objects lead.
func servedPorts(objects []api.Object, workload api.Object) (all []int32) {
	pod := podOf(workload)
	for _, s := range ofType[*corev1.Service](objects) {
		if !selects(s, pod) {
			continue
		}
		for _, port := range s.Spec.Ports {
			all = append(all, numberOf(port, pod))
		}
	}
	return all
}

func declaredPorts(containers ...corev1.Container) (all []int32) {
	for _, c := range containers {
		for _, p := range c.Ports {
			all = append(all, p.ContainerPort)
		}
	}
	return all
}

// probesOf returns the probes of a container that name a port of its pod by number.
func probesOf(c *corev1.Container) (all []StrayProbe) {
	add := func(field string, probe *corev1.Probe) {
		if port := portOf(probe); port != 0 {
			all = append(all, StrayProbe{Image: c.Image, Field: field, Port: port})
		}
	}
	add("startupProbe", c.StartupProbe)
	add("readinessProbe", c.ReadinessProbe)
	add("livenessProbe", c.LivenessProbe)
	return all
}

func portOf(p *corev1.Probe) int32 {
	switch {
	case p == nil:
	case p.HTTPGet != nil:
		return p.HTTPGet.Port.IntVal
	case p.TCPSocket != nil:
		return p.TCPSocket.Port.IntVal
	case p.GRPC != nil:
		return p.GRPC.Port
	}
	return 0
}
