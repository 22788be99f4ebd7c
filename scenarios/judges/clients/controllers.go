package clients

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/ingress"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// product is an ingress controller whose pods carry the requests. Those that only configure a cloud's load balancer are not listed.
type product struct {
	// word occurs in the name of its classes' controller.
	word string
	// proxies recognizes its pods.
	proxies func(*corev1.Pod) bool
}

const routerLabel = "ingresscontroller.operator.openshift.io/deployment-ingresscontroller"

var products = []product{
	{"nginx", byImage("ingress-nginx/controller", "ingress-nginx/controller-chroot", "ingress-nginx-controller", "nginx-ingress-controller",
		"nginx-ingress", "nginx-plus-ingress", runtime.Repository(ingress.Image))},
	{"traefik", byImage("traefik")},
	{"haproxy", byImage("haproxy-ingress", "haproxytech/kubernetes-ingress")},
	{"kong", byImage("kong", "kong-gateway")},
	{"apisix", byImage("apisix")},
	{"ambassador", byImage("emissary", "datawire/aes")},
	{"skipper", byImage("skipper")},
	{"contour", func(p *corev1.Pod) bool { return runs(p, "envoy") && runs(p, "contour") }},
	{"istio", func(p *corev1.Pod) bool { return p.Labels["istio"] == "ingressgateway" }},
	{"openshift", func(p *corev1.Pod) bool { return p.Labels[routerLabel] != "" }},
}

func byImage(endings ...string) func(*corev1.Pod) bool {
	return func(p *corev1.Pod) bool { return runs(p, endings...) }
}

// controller carries the requests of a class or a Gateway. It has no servers if it is unknown or outside of the cluster.
type controller struct {
	name, word string
	servers    []reports.Ref
}

// controllerFor returns the controller of an Ingress, or of a route's first Gateway with known pods.
func (s *surveyor) controllerFor(o api.Object, classes []string) controller {
	class := cmp.Or(classes...)
	if api.ResourceOf(o) == api.Ingresses {
		return s.controllerOf(api.IngressClasses.Kind, cmp.Or(class, s.defaultClass()))
	}
	for _, parent := range specOf(o).ParentRefs {
		namespace := cmp.Or(parent.Namespace, o.GetNamespace())
		servers := s.where(func(w *workload) bool {
			const envoy = "gateway.envoyproxy.io/owning-gateway-"
			set := w.pod.Labels
			name := cmp.Or(set[gatewayGroup+"/gateway-name"], set[envoy+"name"], set["istio.io/gateway-name"])
			return w.ready && name != "" && name == parent.Name && cmp.Or(set[envoy+"namespace"], w.pod.Namespace) == namespace
		})
		if len(servers) > 0 {
			return controller{name: api.Key(namespace, parent.Name), word: s.controllerOf("GatewayClass", class).word, servers: servers}
		}
	}
	return s.controllerOf("GatewayClass", class)
}

// defaultClass returns the class that is marked so, or else the word of the only product that runs.
func (s *surveyor) defaultClass() string {
	for _, class := range s.store.List(api.IngressClasses, "", nil) {
		if class.GetAnnotations()[networkingv1.AnnotationIsDefaultIngressClass] == "true" {
			return class.GetName()
		}
	}
	running := slices.DeleteFunc(slices.Clone(products), func(p product) bool {
		return !slices.ContainsFunc(s.workloads, func(w *workload) bool { return p.proxies(w.pod) })
	})
	if len(running) != 1 {
		return ""
	}
	return running[0].word
}

// controllerOf finds the pods for a class. If the class has no object, its name must say what the product is.
func (s *surveyor) controllerOf(kind, class string) controller {
	const instanceLabel = "app.kubernetes.io/instance"
	name, instance := class, ""
	if o, ok := s.store.Get(api.IngressClasses, class); ok && kind == api.IngressClasses.Kind {
		name, instance = o.(*networkingv1.IngressClass).Spec.Controller, o.GetLabels()[instanceLabel]
	} else if _, o, ok := refs.Get(s.store, reports.Ref{Group: gatewayGroup, Kind: kind, Name: class}); ok {
		name, instance = cmp.Or(specOf(o).ControllerName, class), o.GetLabels()[instanceLabel]
	}
	i := slices.IndexFunc(products, func(p product) bool { return strings.Contains(name, p.word) })
	if i < 0 {
		return controller{}
	}
	serves := func(w *workload) bool { return w.ready && products[i].proxies(w.pod) }
	servers := s.where(func(w *workload) bool { // A product may be installed once for each class.
		return serves(w) && (instance != "" && w.pod.Labels[instanceLabel] == instance || class == "openshift-"+w.pod.Labels[routerLabel] ||
			slices.Contains(w.pod.Spec.Containers[0].Args, "--ingress-class="+class))
	})
	if len(servers) == 0 {
		servers = s.where(serves)
	}
	return controller{class, products[i].word, servers}
}
