package rollouts

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// referenced is a kind of object that a Rollout can name.
type referenced struct{ kind, resource string }

var (
	services         = referenced{kind: "Service", resource: "services"}
	ingresses        = referenced{kind: "Ingress", resource: "ingresses.networking.k8s.io"}
	templates        = referenced{kind: "AnalysisTemplate", resource: "analysistemplates." + Group}
	clusterTemplates = referenced{kind: "ClusterAnalysisTemplate", resource: "clusteranalysistemplates." + Group}
	virtualServices  = referenced{kind: "VirtualService", resource: "virtualservices.networking.istio.io"}
	mappings         = referenced{kind: "Mapping", resource: "mappings.getambassador.io"}
	meshServices     = referenced{kind: "VirtualService", resource: "virtualservices.appmesh.k8s.aws"}
	meshRouters      = referenced{kind: "VirtualRouter", resource: "virtualrouters.appmesh.k8s.aws"}
)

// referrer checks the objects that a valid Rollout names. It follows pkg/apis/rollouts/validation/validation_references.go, and
// getRolloutReferencedResources in rollout/controller.go.
type referrer struct {
	*spec
	namespace string
	// find returns nil for an object that does not exist.
	find func(what referenced, namespace, name string) api.Object
	// assumes reports whether a missing object of a kind is assumed to exist.
	assumes func(kind string) bool
	// owner returns the name of another Rollout that controls a Service, or "".
	owner func(service Name) string
}

func (r referrer) check() *problem {
	if b := r.Strategy.BlueGreen; b != nil {
		return cmp.Or(
			r.checkService(b.ActiveService).under("activeService"),
			r.checkService(b.PreviewService).under("previewService"),
			r.checkAnalysis(b.PrePromotionAnalysis, checkEnds).under("prePromotionAnalysis"),
			r.checkAnalysis(b.PostPromotionAnalysis, checkEnds).under("postPromotionAnalysis"),
		).under("spec.strategy.blueGreen")
	}
	c := r.Strategy.Canary
	pair := read[pingPong](c.PingPong)
	return cmp.Or(
		r.checkService(c.StableService).under("stableService"),
		r.checkService(c.CanaryService).under("canaryService"),
		r.checkPingPongService(pair.PingService).under("pingPong.pingService"),
		r.checkPingPongService(pair.PongService).under("pingPong.pongService"),
		each("steps", c.Steps, func(s step) *problem { return r.checkAnalysis(s.Analysis, checkEnds).under("analysis") }),
		r.checkAnalysis(c.Analysis, read[analysis](c.Analysis).checkSupplies).under("analysis"),
		r.checkRouters(read[routing](c.TrafficRouting)).under("trafficRouting"),
	).under("spec.strategy.canary")
}

// with checks an object, which must exist unless its kind is assumed.
func (r referrer) with(what referenced, namespace, name string, check func(api.Object) *problem) *problem {
	if o := r.find(what, namespace, name); o != nil {
		return check(o)
	}
	return refuse(!r.assumes(what.kind), "", "%s %q not found", what.kind, name)
}

// specOf returns as much of the spec of a custom object as fits a type.
func specOf[T any](o api.Object) T { return read[struct{ Spec T }](o.(*api.Custom).Fields).Spec }

// checkService accepts an empty name.
func (r referrer) checkService(name Name) *problem {
	if name == "" {
		return nil
	}
	o := r.find(services, r.namespace, string(name))
	if o == nil {
		return refuse(true, "", "service %q not found", name)
	}
	label, owner := r.unmatchedLabel(o.(*corev1.Service)), r.owner(name)
	return cmp.Or(
		refuse(label != "", "", "service %q selects %s, which the template lacks", name, label),
		refuse(owner != "", "", "service %q is already managed by the Rollout %s", name, owner),
	)
}

// checkPingPongService lets a Service be assumed, because the simulated controller does not switch it.
func (r referrer) checkPingPongService(name Name) *problem {
	if name == "" {
		return nil
	}
	return r.with(services, r.namespace, string(name), func(api.Object) *problem { return r.checkService(name) })
}

// unmatchedLabel returns a label of a Service's selector that the template lacks, or "". The metadata of the strategy does not count.
func (s *spec) unmatchedLabel(service *corev1.Service) string {
	for _, key := range api.SortedKeys(service.Spec.Selector) {
		if value, has := s.Template.Labels[key]; key != HashLabel && (!has || value != service.Spec.Selector[key]) {
			return key + "=" + service.Spec.Selector[key]
		}
	}
	return ""
}

func (r referrer) checkRouters(t routing) (first *problem) {
	stable := string(r.Strategy.Canary.StableService)
	if t.ALB != nil { // The controller then does not look at the Ingresses of nginx.
		first = r.checkIngresses(t.ALB.Ingress, t.ALB.Ingresses, cmp.Or(t.ALB.RootService, stable)).under("alb")
	} else if t.Nginx != nil {
		first = r.checkIngresses(t.Nginx.StableIngress, t.Nginx.StableIngresses, stable).under("nginx")
	}
	if t.Istio != nil {
		first = cmp.Or(first, r.checkIstio(t).under("istio"))
	}
	if t.Ambassador != nil {
		first = cmp.Or(first, each("ambassador.mappings", t.Ambassador.Mappings, r.checkMapping))
	}
	if t.AppMesh != nil {
		first = cmp.Or(first, r.with(meshServices, r.namespace, t.AppMesh.VirtualService.Name, r.checkMeshService).under("appMesh"))
	}
	return first
}

func (r referrer) checkIngresses(one string, names []string, service string) (first *problem) {
	if one != "" {
		names = []string{one}
	}
	leadsThere := func(p networkingv1.HTTPIngressPath) bool {
		return p.Backend.Service != nil && p.Backend.Service.Name == service
	}
	uses := func(rule networkingv1.IngressRule) bool {
		return rule.HTTP != nil && slices.ContainsFunc(rule.HTTP.Paths, leadsThere)
	}
	check := func(o api.Object) *problem {
		return refuse(!slices.ContainsFunc(o.(*networkingv1.Ingress).Spec.Rules, uses), "",
			"Ingress %q has no rule for the Service %s", o.GetName(), service)
	}
	for _, name := range names {
		first = cmp.Or(first, r.with(ingresses, r.namespace, name, check))
	}
	return first
}

func (r referrer) checkMapping(name string) *problem {
	return r.with(mappings, r.namespace, name, func(o api.Object) *problem {
		return refuse(specOf[struct{ Weight int }](o).Weight != 0, "", "Mapping %q must not have a weight", name)
	})
}

func (r referrer) checkMeshService(o api.Object) *problem {
	type provider struct {
		VirtualRouter struct {
			VirtualRouterRef struct{ Namespace, Name string }
		}
	}
	ref := specOf[struct{ Provider provider }](o).Provider.VirtualRouter.VirtualRouterRef
	if ref.Name == "" {
		return refuse(true, "", "VirtualService %q has no virtualRouterRef", o.GetName())
	}
	return r.with(meshRouters, cmp.Or(ref.Namespace, r.namespace), ref.Name, checkMeshRouter)
}

func checkMeshRouter(o api.Object) *problem {
	type rule struct {
		Action struct{ WeightedTargets []ignored }
	}
	type route struct{ HTTPRoute, TCPRoute, HTTP2Route, GRPCRoute *rule }
	routes := specOf[struct{ Routes []route }](o).Routes
	isWrong := func(r route) bool {
		return len(cmp.Or(r.HTTPRoute, r.TCPRoute, r.HTTP2Route, r.GRPCRoute, &rule{}).Action.WeightedTargets) != 2
	}
	return refuse(len(routes) == 0 || slices.ContainsFunc(routes, isWrong), "",
		"VirtualRouter %q needs routes, each with two weightedTargets", o.GetName())
}
