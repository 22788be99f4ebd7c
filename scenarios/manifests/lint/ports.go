package lint

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// mergedPorts returns the Services that lack a port of their manifests after the change has updated their ports. A patch of kubectl
// apply identifies ports only by their numbers.
func (d *Change) mergedPorts() (all []Mistake) {
	before, after := byRef(d.Before), byRef(d.After)
	for _, s := range ofType[*corev1.Service](d.Written) {
		old, existed := before[refs.Of(s)].(*corev1.Service)
		stored, exists := after[refs.Of(s)].(*corev1.Service)
		if !existed || !exists || stored.ResourceVersion == old.ResourceVersion {
			continue
		}
		for i, port := range s.Spec.Ports {
			isTwin := func(other corev1.ServicePort) bool { return other.Port == port.Port && other.Name != port.Name }
			isSame := func(other corev1.ServicePort) bool { return pathOf(other) == pathOf(port) }
			if slices.ContainsFunc(s.Spec.Ports, isTwin) && !slices.ContainsFunc(stored.Spec.Ports, isSame) {
				const lacks = "lacks the port of spec.ports[%d], because the update merges the ports with the number %d"
				text := fmt.Sprintf(lacks, i, port.Port)
				all = append(all, Mistake{Object: refs.Of(s), Part: port.Name, Text: text})
			}
		}
	}
	return all
}

// portPath says where a port of a Service leads.
type portPath struct {
	port     int32
	protocol corev1.Protocol
	target   intstr.IntOrString
}

func pathOf(p corev1.ServicePort) portPath {
	return portPath{port: p.Port, protocol: cmp.Or(p.Protocol, corev1.ProtocolTCP), target: cmp.Or(p.TargetPort, intstr.FromInt32(p.Port))}
}

// servicesOfOthers returns the Services of the project's other targets in the cluster of an object. No run has them.
func (d *Change) servicesOfOthers(own reports.Ref) []*corev1.Service {
	after := byRef(d.After)
	return slices.DeleteFunc(ofType[*corev1.Service](d.Remaining(own).Objects), func(s *corev1.Service) bool {
		return after[refs.Of(s)] != nil
	})
}

// lostPortNames returns the workloads that no longer have a port to which a Service of another target leads.
func (d *Change) lostPortNames() (all []Mistake) {
	before := byRef(d.Before)
	for _, o := range d.After {
		ref := refs.Of(o)
		for _, name := range portNames(before[ref]) {
			if slices.Contains(portNames(o), name) {
				continue
			}
			if s := d.serviceWithoutPort(o, name); s != nil {
				text := "has no port called " + name + ", to which " + refs.Title(refs.Of(s)) + " of another target leads"
				all = append(all, Mistake{Object: ref, Part: name, Others: []reports.Ref{refs.Of(s)}, Text: text})
			}
		}
	}
	return all
}

// serviceWithoutPort returns a Service of another target that selects a workload, and finds the named port in no pod. It may be nil.
func (d *Change) serviceWithoutPort(workload api.Object, name string) *corev1.Service {
	leadsToIt := func(p corev1.ServicePort) bool { return p.TargetPort.StrVal == name }
	for _, s := range d.servicesOfOthers(refs.Of(workload)) {
		if !slices.ContainsFunc(s.Spec.Ports, leadsToIt) || !selects(s, podOf(workload)) {
			continue
		}
		hasIt := func(o api.Object) bool {
			return slices.Contains(portNames(o), name) && selects(s, podOf(o))
		}
		if !slices.ContainsFunc(d.Remaining(refs.Of(workload)).Objects, hasIt) {
			return s
		}
	}
	return nil
}

// portNames returns none for nil.
func portNames(workload api.Object) (all []string) {
	for _, c := range containersOf(workload, nil) {
		for _, p := range c.Ports {
			if p.Name != "" {
				all = append(all, p.Name)
			}
		}
	}
	return all
}

// lacksPort reports whether a Service is known to have no port with a number or name.
func lacksPort(s *corev1.Service, port string) bool {
	isIt := func(p corev1.ServicePort) bool { return fmt.Sprint(p.Port) == port || p.Name == port }
	return port != "" && !refs.IsStub(s) && s.Spec.Type != corev1.ServiceTypeExternalName && !slices.ContainsFunc(s.Spec.Ports, isIt)
}

// numberOf returns the port of a pod to which that of a Service leads.
func numberOf(port corev1.ServicePort, pod *corev1.Pod) int32 {
	for _, c := range refs.LastingContainers(&pod.Spec) {
		for _, p := range c.Ports {
			if p.Name != "" && p.Name == port.TargetPort.StrVal {
				return p.ContainerPort
			}
		}
	}
	return cmp.Or(port.TargetPort.IntVal, port.Port)
}
