package ingress

import (
	"fmt"
	"slices"
	"strings"
)

// rejection says why the definition of HTTPRoute rejects a route, or returns "". It covers the rules for paths, redirects and time-outs in
// apis/v1/httproute_types.go, since the definition that is installed here accepts everything.
func (s *routeSpec) rejection() string {
	for at := range s.Rules {
		if why := s.Rules[at].rejection(); why != "" {
			return fmt.Sprintf("rules[%d]: the Gateway API rejects %s", at, why)
		}
	}
	return ""
}

func (r *routeRule) rejection() string {
	for _, m := range r.Matches {
		switch p := m.Path; {
		case p.Type == "RegularExpression":
		case p.Type != "" && p.Type != "PathPrefix" && p.Type != "Exact":
			return "the path type " + p.Type
		case p.Value != "" && !isPlainPath(p.Value):
			return fmt.Sprintf("the path %q: it must begin with /, and have no //, #, %%2F, or element . or ..", p.Value)
		}
	}
	request, try := r.Timeouts.Request, r.Timeouts.BackendRequest
	switch {
	case len(r.BackendRefs) > 0 && slices.ContainsFunc(r.Filters, func(f filter) bool { return f.Type == "RequestRedirect" }):
		return "a RequestRedirect together with backendRefs"
	case request != nil && try != nil && request.Duration != 0 && try.Duration > request.Duration:
		return "a backendRequest time-out that is longer than the request time-out"
	}
	return ""
}

func isPlainPath(path string) bool {
	elements := strings.Split(path, "/")
	return strings.HasPrefix(path, "/") && !slices.Contains(elements, ".") && !slices.Contains(elements, "..") &&
		!slices.ContainsFunc([]string{"//", "#", "%2f", "%2F"}, func(part string) bool { return strings.Contains(path, part) })
}
