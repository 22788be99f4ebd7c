package kubectl

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
)

func exposeFlags(f *pflag.FlagSet, o *options) {
	f.StringVar(&o.port, "port", "", "")
	f.StringVar(&o.targetPort, "target-port", "", "")
	f.StringVar(&o.protocol, "protocol", "", "")
	f.StringVar(&o.name, "name", "", "")
	f.StringVar(&o.serviceType, "type", "", "")
	f.StringVar(&o.clusterIP, "cluster-ip", "", "")
	f.StringToStringVar(&o.labels, "selector", nil, "")
}

// exposable are the kinds whose pods a Service can be made for.
var exposable = []*api.Resource{api.Pods, api.Services, api.ReplicationControllers, api.Deployments, api.ReplicaSets}

// runExpose creates a Service for the pods of an object.
func runExpose(e *execution) error {
	return e.each(func(t target, _ []string) error {
		if !slices.Contains(exposable, t.resource) {
			return fmt.Errorf("cannot expose a %s", t.resource.Kind)
		}
		o, err := e.get(t)
		if err != nil {
			return err
		}
		service, err := e.exposing(o)
		if err != nil {
			return err
		}
		if _, err := client.Create(e.task, e.client, api.Services, service); err != nil {
			return err
		}
		e.touch(api.Services, service.Namespace, service.Name)
		e.printf("%s exposed", title(api.Services, service.Name))
		return nil
	})
}

// exposing is the Service for an object.
func (e *execution) exposing(o api.Object) (*corev1.Service, error) {
	options := &e.options
	selector := options.labels
	if len(selector) == 0 {
		selector = selectorOf(o)
	}
	if len(selector) == 0 {
		return nil, fmt.Errorf("couldn't retrieve selectors via --selector flag or introspection: %s selects by expressions, or has no labels", o.GetName())
	}
	name := options.name
	if name == "" {
		name = o.GetName()
	}
	ports, err := options.exposedPorts(o)
	return &corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: o.GetNamespace(), Labels: o.GetLabels()},
		Spec:       corev1.ServiceSpec{Selector: selector, Ports: ports, Type: corev1.ServiceType(options.serviceType), ClusterIP: options.clusterIP},
	}, err
}

// selectorOf returns the labels by which an object selects pods; those of a pod are its own.
func selectorOf(o api.Object) map[string]string {
	switch o := o.(type) {
	case *corev1.Pod:
		return o.Labels
	case *corev1.Service:
		return o.Spec.Selector
	case *corev1.ReplicationController:
		return o.Spec.Selector
	case *appsv1.Deployment:
		return onlyLabels(o.Spec.Selector)
	case *appsv1.ReplicaSet:
		return onlyLabels(o.Spec.Selector)
	}
	return nil
}

// onlyLabels is nil for a selector with expressions, which a Service can't have.
func onlyLabels(s *metav1.LabelSelector) map[string]string {
	if len(s.MatchExpressions) > 0 {
		return nil
	}
	return s.MatchLabels
}

// exposedPorts are those of --port, or those that the object's containers name.
func (o *options) exposedPorts(of api.Object) (ports []corev1.ServicePort, err error) {
	given := strings.FieldsFunc(o.port, func(r rune) bool { return r == ',' })
	protocol := corev1.Protocol(o.protocol)
	if protocol == "" {
		protocol = corev1.ProtocolTCP
	}
	if len(given) == 0 {
		ports = portsOf(of)
	}
	for _, text := range given {
		port, err := strconv.ParseUint(text, 10, 16)
		if err != nil {
			return nil, fmt.Errorf("--port=%s: want a number", o.port)
		}
		ports = append(ports, corev1.ServicePort{Port: int32(port), Protocol: protocol})
	}
	if len(ports) == 0 {
		return nil, errors.New("couldn't find port via --port flag or introspection")
	}
	for i := range ports {
		if len(ports) > 1 {
			ports[i].Name = fmt.Sprintf("port-%d", i+1)
		}
		ports[i].TargetPort = intstr.FromInt32(ports[i].Port)
		if o.targetPort != "" {
			ports[i].TargetPort = intstr.Parse(o.targetPort)
		}
	}
	return ports, nil
}

func portsOf(o api.Object) (ports []corev1.ServicePort) {
	if s, ok := o.(*corev1.Service); ok {
		for _, p := range s.Spec.Ports {
			ports = append(ports, corev1.ServicePort{Port: p.Port, Protocol: p.Protocol})
		}
		return ports
	}
	if spec := api.PodSpecOf(o); spec != nil {
		for _, c := range spec.Containers {
			for _, p := range c.Ports {
				ports = append(ports, corev1.ServicePort{Port: p.ContainerPort, Protocol: p.Protocol})
			}
		}
	}
	return ports
}
