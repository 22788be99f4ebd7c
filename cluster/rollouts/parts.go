package rollouts

import (
	"encoding/json"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api/stablejson"
)

// The types of this file have what the checks read in the parts of a Rollout that are not simulated. Numbers stay undecoded, because
// an imported dump has hashes in their place.

// read returns as much of an object as fits a type.
func read[T any, F ignored | map[string]any](fields F) (part T) {
	_ = json.Unmarshal(encode(fields), &part) // checkForm reports the error.
	return part
}

// checkForm refuses values of the wrong type, as the real CustomResourceDefinition does.
func checkForm[T any](fields ignored, field string) *problem {
	err := stablejson.Unmarshal(encode(fields), new(T))
	return refuse(err != nil, field, "%v", err)
}

type named struct{ Name string }

type routing struct {
	Nginx *struct {
		StableIngress   string
		StableIngresses []string
	}
	ALB *struct {
		Ingress, RootService string
		Ingresses            []string
		ServicePort          *json.RawMessage
	}
	Istio            *istioRouting
	Ambassador       *struct{ Mappings []string }
	AppMesh          *struct{ VirtualService named }
	Traefik          *struct{ WeightedTraefikServiceName string }
	SMI, Apisix      *struct{}
	Plugins          ignored
	ManagedRoutes    []named
	MaxTrafficWeight *json.RawMessage
}

// router is the name of a field of routing.
type router string

// uses reports whether one of the routers is set.
func (r routing) uses(routers ...router) bool {
	isSet := map[router]bool{
		"nginx": r.Nginx != nil, "alb": r.ALB != nil, "istio": r.Istio != nil, "ambassador": r.Ambassador != nil,
		"appMesh": r.AppMesh != nil, "traefik": r.Traefik != nil, "smi": r.SMI != nil, "apisix": r.Apisix != nil,
		"plugins": len(r.Plugins) > 0,
	}
	return slices.ContainsFunc(routers, func(name router) bool { return isSet[name] })
}

func (r routing) manages(route string) bool { return slices.Contains(r.ManagedRoutes, named{route}) }

type istioRouting struct {
	VirtualService  *virtualServiceRef
	VirtualServices []virtualServiceRef
	DestinationRule *struct{ CanarySubsetName, StableSubsetName string }
}

type virtualServiceRef struct {
	Name                 string
	Routes               []string
	TLSRoutes, TCPRoutes []portMatch
}

type portMatch struct {
	Port     json.RawMessage
	SNIHosts []string
}

type pingPong struct{ PingService, PongService Name }

// stepRoute is setHeaderRoute or setMirrorRoute.
type stepRoute struct {
	Name  string
	Match []routeMatch
}

type routeMatch struct{ HeaderValue, Method, Path *stringMatch }

type stringMatch struct{ Exact, Prefix, Regex string }

type experiment struct {
	Templates []experimentTemplate
	Analyses  []analysis
}

type experimentTemplate struct{ Weight *json.RawMessage }

// analysis is an analysis of a Rollout, or the spec of an AnalysisTemplate. Only the latter has metrics.
type analysis struct {
	Templates                    []templateRef
	Args                         []argument
	Metrics                      []ignored
	DryRun, MeasurementRetention []metricRule
}

type templateRef struct {
	TemplateName string
	ClusterScope bool
}

type argument struct {
	Name      string
	Value     *string
	ValueFrom *struct{ FieldRef struct{ FieldPath string } }
}

type metricRule struct{ MetricName string }
