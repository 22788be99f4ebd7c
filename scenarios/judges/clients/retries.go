package clients

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// How many endpoints a request may try by default, if connections fail.
const (
	// nginxTries is the default of proxy-next-upstream-tries.
	nginxTries = 3
	// istioTries has the 2 retries of pilot/pkg/networking/core/route/retry/retry.go.
	istioTries = 3
	// kongTries has the 5 retries of kong/db/schema/entities/services.lua.
	kongTries = 6
	// openShiftTries is the least that "option redispatch" in haproxy-config.template gives: the last retry goes to another endpoint.
	openShiftTries = 2
)

// tries returns how many endpoints of a Service a request of an Ingress or a route may try. Other products are assumed to try one.
func (c controller) tries(o api.Object, service api.Object) int {
	kind := api.ResourceOf(o).Kind
	switch {
	case c.word == "nginx" && kind == api.Ingresses.Kind:
		return triesOfNginx(o.GetAnnotations())
	case c.word == "istio" && slices.Contains([]string{api.Ingresses.Kind, "HTTPRoute", "GRPCRoute"}, kind):
		return istioTries
	case c.word == "kong":
		return triesOfKong(service.GetAnnotations())
	case c.word == "openshift":
		termination := cmp.Or(specOf(o).TLS.Termination, o.GetAnnotations()[openShiftGroup+"/termination"])
		if slices.Contains([]string{"", "edge", "reencrypt"}, termination) { // The backends for passthrough lack the option.
			return openShiftTries
		}
	}
	return 1
}

func triesOfNginx(annotations map[string]string) int {
	const option = "nginx.ingress.kubernetes.io/proxy-next-upstream"
	if annotations[option] == "off" {
		return 1
	}
	if n, err := strconv.Atoi(annotations[option+"-tries"]); err == nil && n > 0 {
		return n
	}
	return nginxTries
}

func triesOfKong(annotations map[string]string) int {
	if n, err := strconv.ParseUint(annotations["konghq.com/retries"], 10, 15); err == nil {
		return int(n) + 1
	}
	return kongTries
}
