package rest

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"slices"
	"strings"

	apidiscovery "k8s.io/api/apidiscovery/v2"
	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/version"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// aggregatedDiscovery is the Content-Type of all groups in one answer.
const aggregatedDiscovery = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"

// discovery answers questions about what is served: nil if path does not ask any.
//
//	/api, /apis                    all groups; of clients that accept it, all resources too
//	/apis/GROUP                    the versions of one group
//	/api/v1, /apis/GROUP/VERSION   the resources of one version
func (f *Front) discovery(r *http.Request, path string) *Reply {
	parts := strings.Split(strings.TrimPrefix(path, "/"), "/")
	core := parts[0] == "api"
	switch {
	case !core && parts[0] != "apis", core && len(parts) > 2, len(parts) > 3:
		return nil
	case len(parts) == 1 && acceptsAggregated(r):
		reply := f.json(f.allOf(core))
		reply.Header.Set("Content-Type", aggregatedDiscovery)
		return reply
	case len(parts) == 1 && core:
		return f.json(&metav1.APIVersions{
			TypeMeta: metav1.TypeMeta{Kind: "APIVersions"}, Versions: []string{"v1"},
			ServerAddressByClientCIDRs: []metav1.ServerAddressByClientCIDR{},
		})
	case len(parts) == 1:
		groups := &metav1.APIGroupList{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "APIGroupList"}, Groups: []metav1.APIGroup{}}
		for _, g := range f.groups(false) {
			groups.Groups = append(groups.Groups, g.described())
		}
		return f.json(groups)
	case len(parts) == 2 && !core:
		for _, g := range f.groups(false) {
			if g.name == parts[1] {
				one := g.described()
				one.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "APIGroup"}
				return f.json(&one)
			}
		}
		return nil
	}
	version := schema.GroupVersion{Version: parts[1]}
	if !core {
		version = schema.GroupVersion{Group: parts[1], Version: parts[2]}
	}
	return f.resourcesOf(version)
}

// acceptsAggregated reports whether a client prefers all resources in one answer.
func acceptsAggregated(r *http.Request) bool {
	return strings.Contains(strings.ReplaceAll(r.Header.Get("Accept"), " ", ""), aggregatedDiscovery)
}

// group is an API group with what is served of it.
type group struct {
	name     string
	versions []*servedVersion
}

type servedVersion struct {
	version   schema.GroupVersion
	resources []*api.Resource
}

// groups are the API groups: the core group only, or all others.
func (f *Front) groups(core bool) []*group {
	var all []*group
	for _, r := range f.served() {
		if (r.Group == "") != core {
			continue
		}
		i := slices.IndexFunc(all, func(g *group) bool { return g.name == r.Group })
		if i < 0 {
			i, all = len(all), append(all, &group{name: r.Group})
		}
		g := all[i]
		at := slices.IndexFunc(g.versions, func(v *servedVersion) bool { return v.version == r.GroupVersion() })
		if at < 0 {
			at, g.versions = len(g.versions), append(g.versions, &servedVersion{version: r.GroupVersion()})
		}
		g.versions[at].resources = append(g.versions[at].resources, r)
	}
	for _, g := range all {
		// The first is the preferred one.
		slices.SortStableFunc(g.versions, func(a, b *servedVersion) int {
			return version.CompareKubeAwareVersionStrings(b.version.Version, a.version.Version)
		})
	}
	return all
}

// served are the resources that the API servers serve, in the order in which kubectl get all prints them.
func (f *Front) served() []*api.Resource {
	all := slices.DeleteFunc(slices.Clone(f.resources.Resources()), func(r *api.Resource) bool { return !r.Served(f.Gates) || !r.ExistsIn(f.resources.Minor()) })
	all = slices.DeleteFunc(all, isNotEstablished)
	all = append(all, api.Unlisted()...)
	slices.SortStableFunc(all, func(a, b *api.Resource) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.Group, b.Group), cmp.Compare(a.Name, b.Name))
	})
	if f.Metrics {
		all = append(all, resourceMetricsIn(f.resources.Minor())...)
	}
	if f.AdapterMetrics {
		all = append(all, api.CustomMetrics)
	}
	return all
}

// isNotEstablished reports whether a custom resource is left out of discovery, although it may already be served
// (apiserver/customresource_discovery_controller.go). Clients wait for discovery before they update the definition.
func isNotEstablished(r *api.Resource) bool {
	return r.Custom && apihelpers.IsCRDConditionFalse(r.Definition.Source, apiextensionsv1.Established)
}

// rank puts built-in resources first: clients resolve an ambiguous name to the first that has it.
func rank(r *api.Resource) int {
	if r.Custom {
		return 1
	}
	return 0
}

// described is the group as plain discovery shows it.
func (g *group) described() metav1.APIGroup {
	shown := metav1.APIGroup{Name: g.name}
	for _, v := range g.versions {
		shown.Versions = append(shown.Versions, metav1.GroupVersionForDiscovery{GroupVersion: v.version.String(), Version: v.version.Version})
	}
	shown.PreferredVersion = shown.Versions[0]
	return shown
}

// resourcesOf is plain discovery of one version; nil if it is not served.
func (f *Front) resourcesOf(version schema.GroupVersion) *Reply {
	shown := &metav1.APIResourceList{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "APIResourceList"}, GroupVersion: version.String()}
	for _, r := range f.served() {
		if r.GroupVersion() != version {
			continue
		}
		one := metav1.APIResource{
			Name: r.Name, SingularName: r.Singular, Namespaced: r.Namespaced, Kind: r.Kind, Verbs: verbsOf(r), ShortNames: r.ShortNames,
			Categories: categories(r), StorageVersionHash: storageVersionHash(r, f.resources.Minor()),
		}
		shown.APIResources = append(shown.APIResources, one)
		for _, s := range listedSubresources(r, f.resources.Minor()) {
			part := metav1.APIResource{Name: r.Name + "/" + s.Name, Namespaced: r.Namespaced, Kind: s.Kind.Kind, Verbs: s.Verbs}
			if s.Kind.GroupVersion() != version {
				part.Group, part.Version = s.Kind.Group, s.Kind.Version
			}
			shown.APIResources = append(shown.APIResources, part)
		}
	}
	if len(shown.APIResources) == 0 {
		return nil
	}
	return f.json(shown)
}

// storageVersionHash identifies the kind and version in which objects are stored (endpoints/discovery/storageversionhash.go).
func storageVersionHash(r *api.Resource, minor int) string {
	if !r.IsStored() {
		return ""
	}
	kind := r.Stored().GroupVersionKind()
	switch {
	case r == api.EventsV1:
		kind = api.Events.GroupVersionKind()
	case r == api.CustomResourceDefinitions, minor < 37 && (r == api.MutatingAdmissionPolicies || r == api.MutatingAdmissionPolicyBindings):
		kind.Version = "v1beta1"
	case r.Custom:
		for _, v := range r.Definition.Source.Spec.Versions {
			if v.Storage {
				kind.Version = v.Name
			}
		}
	}
	sum := sha256.Sum256([]byte(kind.Group + "/" + kind.Version + "/" + kind.Kind))
	return base64.StdEncoding.EncodeToString(sum[:8])
}

// verbsOf returns the verbs that are served. Unlike upstream, they include deletecollection of namespaces, which is a released route.
func verbsOf(r *api.Resource) []string {
	if r == api.Namespaces {
		return slices.Sorted(slices.Values(append(r.Verbs(), api.VerbDeleteCollection.String())))
	}
	return r.Verbs()
}

// listedSubresources adds the subresources that lead to a program. Requests for them are answered with the reason why there is none.
func listedSubresources(r *api.Resource, minor int) []api.Subresource {
	all := subresourcesIn(r, minor)
	add := func(name, kind string, verbs ...string) {
		all = append(all, api.Subresource{Name: name, Kind: r.GroupVersion().WithKind(kind), Verbs: verbs})
	}
	if r == api.Pods {
		add("attach", "PodAttachOptions", "create", "get")
		add("exec", "PodExecOptions", "create", "get")
		add("log", "Pod", "get")
		add("portforward", "PodPortForwardOptions", "create", "get")
	}
	if r == api.Pods || r == api.Nodes || r == api.Services {
		add("proxy", r.Kind+"ProxyOptions", "create", "delete", "get", "patch", "update")
	}
	slices.SortFunc(all, func(a, b api.Subresource) int { return cmp.Compare(a.Name, b.Name) })
	return all
}

func categories(r *api.Resource) []string {
	if r.InAll && !r.Custom {
		return []string{"all"}
	}
	return r.Categories
}

// allOf is aggregated discovery of the core group, or of all others.
func (f *Front) allOf(core bool) *apidiscovery.APIGroupDiscoveryList {
	all := &apidiscovery.APIGroupDiscoveryList{
		TypeMeta: metav1.TypeMeta{APIVersion: "apidiscovery.k8s.io/v2", Kind: "APIGroupDiscoveryList"}, Items: []apidiscovery.APIGroupDiscovery{},
	}
	for _, g := range f.groups(core) {
		shown := apidiscovery.APIGroupDiscovery{ObjectMeta: metav1.ObjectMeta{Name: g.name}}
		for _, v := range g.versions {
			one := apidiscovery.APIVersionDiscovery{Version: v.version.Version, Freshness: apidiscovery.DiscoveryFreshnessCurrent}
			for _, r := range v.resources {
				one.Resources = append(one.Resources, discovered(r, f.resources.Minor()))
			}
			shown.Versions = append(shown.Versions, one)
		}
		all.Items = append(all.Items, shown)
	}
	return all
}

func discovered(r *api.Resource, minor int) apidiscovery.APIResourceDiscovery {
	shown := apidiscovery.APIResourceDiscovery{
		Resource: r.Name, ResponseKind: kindOf(r.GroupVersionKind()), Scope: apidiscovery.ScopeCluster, SingularResource: r.Singular,
		Verbs: verbsOf(r), ShortNames: r.ShortNames, Categories: categories(r),
	}
	if r.Namespaced {
		shown.Scope = apidiscovery.ScopeNamespace
	}
	for _, s := range listedSubresources(r, minor) {
		shown.Subresources = append(shown.Subresources, apidiscovery.APISubresourceDiscovery{
			Subresource: s.Name, ResponseKind: kindOf(s.Kind), Verbs: s.Verbs,
		})
	}
	return shown
}

func kindOf(k schema.GroupVersionKind) *metav1.GroupVersionKind {
	return &metav1.GroupVersionKind{Group: k.Group, Version: k.Version, Kind: k.Kind}
}
