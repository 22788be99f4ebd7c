// Package permission reads the verb and resource of a question about permissions.
//
// RBAC takes any words, and allows nobody a misspelt one. A scenario that checks that something is forbidden would then hold by mistake,
// so words that the cluster does not know are errors here.
package permission

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Target is what a permission is for: a resource, or the URL in Path.
type Target struct {
	Group, Resource, Subresource string
	Namespaced                   bool
	Path                         string
}

// unserved are the resources that exist only in rules.
var unserved = []Target{
	{Resource: "users"}, {Resource: "groups"}, {Group: "authentication.k8s.io", Resource: "uids"}, {Group: "certificates.k8s.io", Resource: "signers"},
	{Group: "metrics.k8s.io", Resource: "pods", Namespaced: true}, {Group: "metrics.k8s.io", Resource: "nodes"},
	{Group: "*", Resource: "*", Namespaced: true},
}

// otherSubresources are those that a real cluster checks permissions for, besides the ones that are served here and "finalizers".
var otherSubresources = map[*api.Resource][]string{
	api.Pods:                       {"attach", "exec", "log", "portforward", "proxy"},
	api.Services:                   {"proxy"},
	api.Nodes:                      {"configz", "healthz", "log", "metrics", "pods", "proxy", "stats"},
	api.CertificateSigningRequests: {"nodeclient", "selfnodeclient"},
	api.ResourceClaims:             {"binding", "driver"},
}

// Find reads a URL, or a resource with an optional subresource as in pods/exec. find returns the resource of a name, or nil.
func Find(text string, find func(name string) *api.Resource) (Target, error) {
	if strings.HasPrefix(text, "/") {
		return Target{Path: text}, nil
	}
	name, subresource, hasSubresource := strings.Cut(text, "/")
	r := find(name)
	if r == nil || r.Aggregated {
		others := slices.Clone(unserved)
		for _, review := range api.Reviews() {
			others = append(others, Target{Group: review.Group, Resource: review.Name, Namespaced: review.Namespaced})
		}
		if i := slices.IndexFunc(others, func(t Target) bool { return text == t.Resource || text == t.Resource+"."+t.Group }); i >= 0 {
			return others[i], nil
		}
		return Target{}, fmt.Errorf("%q is not a resource that is served here: want one such as secrets, pods/exec or deployments.apps, or a URL such as /metrics", name)
	}
	known := append([]string{"finalizers"}, otherSubresources[r]...)
	for _, s := range r.Subresources() {
		known = append(known, s.Name)
	}
	if slices.Sort(known); hasSubresource && !slices.Contains(known, subresource) {
		return Target{}, fmt.Errorf("%s have no subresource %q: want %s", r.Name, subresource, strings.Join(known, ", "))
	}
	return Target{Group: r.Group, Resource: r.Name, Subresource: subresource, Namespaced: r.Namespaced}, nil
}

var (
	urlVerbs      = []string{"get", "head", "post", "put", "patch", "delete", "options", "*"}
	resourceVerbs = []string{"get", "list", "watch", "create", "update", "patch", "delete", "deletecollection", "*"}
	// specialVerbs have a meaning only for some resources.
	specialVerbs = map[string][]string{
		"roles": {"bind", "escalate"}, "clusterroles": {"bind", "escalate"}, "signers": {"approve", "sign", "attest"}, "nodes": {"proxy"},
		"users": {"impersonate"}, "groups": {"impersonate"}, "uids": {"impersonate"}, "serviceaccounts": {"impersonate"},
	}
)

// CheckVerb returns an error unless Kubernetes ever asks for a verb on the target.
func (t Target) CheckVerb(verb string) error {
	verbs := slices.Concat(specialVerbs[t.Resource], resourceVerbs)
	if t.Path != "" {
		verbs = urlVerbs
	}
	if !slices.Contains(verbs, verb) {
		return fmt.Errorf("%q is not a verb for %s: want %s", verb, t.Resource+t.Path, strings.Join(verbs, ", "))
	}
	return nil
}
