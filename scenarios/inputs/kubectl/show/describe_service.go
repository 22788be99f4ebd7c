package show

import (
	"fmt"
	"net"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func describeService(d *description, s *corev1.Service) {
	optional := func(title, value string) {
		if value != "" {
			d.line(0, "%s:\t%s", title, value)
		}
	}
	var families []string
	for _, f := range s.Spec.IPFamilies {
		families = append(families, string(f))
	}
	d.head(&s.ObjectMeta)
	d.pairs("Labels", s.Labels)
	d.annotations("Annotations", s.Annotations)
	d.line(0, "Selector:\t%s", labels.FormatLabels(s.Spec.Selector))
	d.line(0, "Type:\t%s", s.Spec.Type)
	optional("IP Family Policy", string(api.Deref(s.Spec.IPFamilyPolicy, "")))
	d.line(0, "IP Families:\t%s", orText(strings.Join(families, ","), "<none>"))
	d.line(0, "IP:\t%s", s.Spec.ClusterIP)
	d.line(0, "IPs:\t%s", orText(strings.Join(s.Spec.ClusterIPs, ","), "<none>"))
	optional("External IPs", strings.Join(s.Spec.ExternalIPs, ","))
	optional("Desired LoadBalancer IP", s.Spec.LoadBalancerIP)
	optional("External Name", s.Spec.ExternalName)
	optional("LoadBalancer Ingress", loadBalancers(s.Status.LoadBalancer.Ingress))
	d.servicePorts(s)
	d.line(0, "Session Affinity:\t%s", s.Spec.SessionAffinity)
	optional("External Traffic Policy", string(s.Spec.ExternalTrafficPolicy))
	optional("Internal Traffic Policy", string(api.Deref(s.Spec.InternalTrafficPolicy, "")))
	if s.Spec.HealthCheckNodePort != 0 {
		d.line(0, "HealthCheck NodePort:\t%d", s.Spec.HealthCheckNodePort)
	}
	optional("LoadBalancer Source Ranges", strings.Join(s.Spec.LoadBalancerSourceRanges, ","))
	optional("Traffic Distribution", api.Deref(s.Spec.TrafficDistribution, ""))
}

func loadBalancers(ingress []corev1.LoadBalancerIngress) string {
	var all []string
	for _, in := range ingress {
		text := orText(in.IP, in.Hostname)
		if in.IP != "" && in.IPMode != nil {
			text += fmt.Sprintf(" (%s)", *in.IPMode)
		}
		all = append(all, text)
	}
	return strings.Join(all, ", ")
}

// servicePorts writes each port, with the endpoints behind it.
func (d *description) servicePorts(s *corev1.Service) {
	slices, err := d.reader.List(api.EndpointSlices, s.Namespace, api.SelectorOf(map[string]string{discoveryv1.LabelServiceName: s.Name}), nil)
	if d.problem == nil {
		d.problem = err
	}
	for i := range s.Spec.Ports {
		p := &s.Spec.Ports[i]
		name := orText(p.Name, "<unset>")
		target := p.TargetPort.StrVal
		if p.TargetPort.Type == intstr.Int {
			target = strconv.Itoa(int(p.TargetPort.IntVal))
		}
		d.line(0, "Port:\t%s\t%d/%s", name, p.Port, p.Protocol)
		d.line(0, "TargetPort:\t%s/%s", target, p.Protocol)
		if p.AppProtocol != nil {
			d.line(0, "AppProtocol:\t%s", *p.AppProtocol)
		}
		if p.NodePort != 0 {
			d.line(0, "NodePort:\t%s\t%d/%s", name, p.NodePort, p.Protocol)
		}
		d.line(0, "Endpoints:\t%s", endpoints(api.Items[*discoveryv1.EndpointSlice](slices), p.Name))
	}
}

// endpoints lists the ready endpoints of a port: up to three of them.
func endpoints(slices []*discoveryv1.EndpointSlice, port string) string {
	if len(slices) == 0 {
		return "<none>"
	}
	const shown = 3
	var all []string
	for _, s := range slices {
		for i := range max(len(s.Ports), 1) {
			if len(s.Ports) > 0 && api.Deref(s.Ports[i].Name, "") != port {
				continue
			}
			for _, e := range s.Endpoints {
				if !api.Deref(e.Conditions.Ready, true) {
					continue
				}
				address := e.Addresses[0]
				if len(s.Ports) > 0 {
					address = net.JoinHostPort(address, strconv.Itoa(int(api.Deref(s.Ports[i].Port, 0))))
				}
				all = append(all, address)
			}
		}
	}
	if more := len(all) - shown; more > 0 {
		return fmt.Sprintf("%s + %d more...", strings.Join(all[:shown], ","), more)
	}
	return strings.Join(all, ",")
}
