package needs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// addBackends adds the Services to which an Ingress or a route sends requests.
func (l *List) addBackends(user api.Object) {
	if i, ok := user.(*networkingv1.Ingress); ok {
		for _, to := range backendsOf(i) {
			l.addPort(user, i.Namespace, to.Name, corev1.ServicePort{Name: to.Port.Name, Port: to.Port.Number})
		}
	}
	r := api.ResourceOf(user)
	if addons.Of(r) != addons.GatewayAPI {
		return
	}
	var port corev1.ServicePort
	if r.Kind == "UDPRoute" {
		port.Protocol = corev1.ProtocolUDP
	}
	type backend struct {
		Group     string `json:"group"`
		Kind      string `json:"kind"`
		Namespace string `json:"namespace"`
		Name      string `json:"name"`
		Port      int32  `json:"port"`
	}
	type rule struct {
		Backends []backend `json:"backendRefs"`
	}
	spec := specOf[struct {
		Rules []rule `json:"rules"`
	}](user)
	for _, rule := range spec.Rules {
		for _, to := range rule.Backends {
			port.Port = to.Port
			if to.Group == "" && cmp.Or(to.Kind, api.Services.Kind) == api.Services.Kind {
				l.addPort(user, cmp.Or(to.Namespace, user.GetNamespace()), to.Name, port)
			}
		}
	}
}

// specOf decodes a part of a custom object's spec. Fields of the wrong type are left to the checks of the run.
func specOf[Spec any](o api.Object) (spec Spec) {
	if custom, ok := o.(*api.Custom); ok {
		fields, _ := custom.Fields["spec"].(map[string]any)
		_ = runtime.DefaultUnstructuredConverter.FromUnstructured(fields, &spec)
	}
	return spec
}

// backendsOf returns the Services of an Ingress, except where an annotation answers in their place.
func backendsOf(i *networkingv1.Ingress) (all []*networkingv1.IngressServiceBackend) {
	const nginx, actions = "nginx.ingress.kubernetes.io/", "alb.ingress.kubernetes.io/actions."
	if i.Annotations[nginx+"permanent-redirect"]+i.Annotations[nginx+"temporal-redirect"] != "" {
		return nil
	}
	if b := i.Spec.DefaultBackend; b != nil {
		all = append(all, b.Service)
	}
	for _, rule := range i.Spec.Rules {
		for _, p := range api.Deref(rule.HTTP, networkingv1.HTTPIngressRuleValue{}).Paths {
			all = append(all, p.Backend.Service)
		}
	}
	return slices.DeleteFunc(all, func(to *networkingv1.IngressServiceBackend) bool {
		return to == nil || to.Port.Name == "use-annotation" && i.Annotations[actions+to.Name] != ""
	})
}

// FirstFreePort is where the numbers begin for ports that are only known by name. It is the first of IANA's dynamic range.
const FirstFreePort = 49152

// addPort adds a Service with a port, of which either the name or the number is given.
func (l *List) addPort(user api.Object, namespace, name string, port corev1.ServicePort) {
	l.AddNamespace(user, namespace)
	spec := &need(l, user, &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}).Spec
	if port.Name == "" {
		port.Name = fmt.Sprintf("%s-%d", strings.ToLower(string(cmp.Or(port.Protocol, corev1.ProtocolTCP))), port.Port)
	}
	if !slices.ContainsFunc(spec.Ports, func(known corev1.ServicePort) bool { return known.Name == port.Name }) {
		port.Port = cmp.Or(port.Port, int32(FirstFreePort+len(spec.Ports)))
		port.TargetPort.IntVal = port.Port
		spec.Ports = append(spec.Ports, port)
	}
}

// Grant returns the stub of a ReferenceGrant that lets the routes of other namespaces use a Service, as YAML.
// It is empty if there are none.
func (n *Need) Grant() string {
	var from []string
	for _, user := range n.Users {
		entry := fmt.Sprintf("  - {group: %s, kind: %s, namespace: %q}\n", user.Group, user.Kind, user.Namespace)
		if api.ResourceOf(n.Object) == api.Services && user.Namespace != n.Object.GetNamespace() && !slices.Contains(from, entry) {
			from = append(from, entry)
		}
	}
	if len(from) == 0 {
		return ""
	}
	return fmt.Sprintf(grantText, refs.StubAnnotation, n.Object.GetName(), n.Object.GetNamespace(), strings.Join(from, ""))
}

const grantText = `apiVersion: gateway.networking.k8s.io/v1beta1
kind: ReferenceGrant
metadata:
  annotations:
    %s: "true"
  name: stub-%s
  namespace: %q
spec:
  from:
%s  to:
  - {group: "", kind: Service, name: %[2]q}
`
