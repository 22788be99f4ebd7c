package ingress

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
)

// testStore implements Lister.
type testStore struct {
	*api.Table
	objects []api.Object
}

// newStore has the given objects, and the Services a, b, c and empty in the namespaces default and other. Their port 80 is called http and
// leads to 8080. All but empty have an endpoint.
func newStore(t *testing.T, documents ...string) *testStore {
	t.Helper()
	s := &testStore{Table: api.NewTable()}
	for _, kind := range append([]string{kindGateway, kindGrant, kindListenerSet}, routeKinds...) {
		s.Expect(addons.Find(gatewayGroup, kind).Definition())
	}
	for _, namespace := range []string{"default", "other"} {
		documents = append(documents, fmt.Sprintf("{apiVersion: v1, kind: Namespace, metadata: {name: %s, labels: {team: %[1]s}}}", namespace))
		for _, name := range []string{"a", "b", "c", "empty"} {
			documents = append(documents,
				fmt.Sprintf("{apiVersion: v1, kind: Service, metadata: {name: %s, namespace: %s}, spec: {ports: [{name: http, port: 80, targetPort: 8080, protocol: TCP}]}}", name, namespace),
				fmt.Sprintf("{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: %s, namespace: %s, labels: {kubernetes.io/service-name: %[1]s}}, "+
					"ports: [{name: http, port: 8080}], endpoints: [{addresses: [10.0.0.1], conditions: {ready: %[3]v}}]}", name, namespace, name != "empty"))
		}
	}
	for _, text := range documents {
		data, err := yaml.YAMLToJSON([]byte(text))
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		o, r, err := s.Decode(data)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if r.Namespaced {
			o.SetNamespace(cmp.Or(o.GetNamespace(), corev1.NamespaceDefault))
		}
		s.objects = append(s.objects, o)
	}
	return s
}

func (s *testStore) Get(r *api.Resource, key string) (api.Object, bool) {
	for _, o := range s.List(r, "", nil) {
		if api.KeyOf(o) == key {
			return o, true
		}
	}
	return nil, false
}

func (s *testStore) List(r *api.Resource, namespace string, selector labels.Selector) []api.Object {
	return slices.DeleteFunc(slices.Clone(s.objects), func(o api.Object) bool {
		return api.ResourceOf(o).Kind != r.Kind || cmp.Or(namespace, o.GetNamespace()) != o.GetNamespace() || selector != nil && !selector.Matches(labels.Set(o.GetLabels()))
	})
}

func (s *testStore) table() table { return builder{stored{s}, []string{"nginx"}}.newTable() }

// answer returns the Services that can get a request, separated by "|", or the codes of its failures.
func answer(all table, url string) string {
	host, path, _ := strings.Cut(url, "/")
	r := all.find(host, "/"+path)
	if r == nil {
		return "404"
	}
	var answers []string
	for _, draw := range []func(int64) int64{func(n int64) int64 { return n - 1 }, func(int64) int64 { return 0 }} {
		switch b := r.choose(func(b *backend) bool { return len(b.endpoints) > 0 }, draw); {
		case b == nil, b.invalid != "" && r.route:
			answers = append(answers, "500")
		case len(b.endpoints) == 0:
			answers = append(answers, "503")
		default:
			answers = append(answers, strings.TrimPrefix(b.service, "default/"))
		}
	}
	return strings.Join(slices.Compact(answers), "|")
}

// routingCase has objects, and pairs of a request and its answer, as in "h/x=a h/y=404".
type routingCase struct {
	name     string
	objects  []string
	requests string
}

func checkRouting(t *testing.T, cases []routingCase) {
	t.Helper()
	for _, c := range cases {
		all := newStore(t, c.objects...).table()
		for pair := range strings.FieldsSeq(c.requests) {
			url, want, _ := strings.Cut(pair, "=")
			if got := answer(all, url); got != want {
				t.Errorf("%s: %s gets %s, want %s", c.name, url, got, want)
			}
		}
	}
}

// metadata turns "name@3" into the metadata of an object that was created in second 3.
func metadata(name string) string {
	name, second, _ := strings.Cut(name, "@")
	return fmt.Sprintf("name: %s, creationTimestamp: '2026-01-01T00:00:0%sZ'", name, cmp.Or(second, "0"))
}

// ingressOf returns an Ingress of the class nginx. annotations is a list such as "canary=true". A rule is "HOST/PATH TYPE SERVICE[:PORT]",
// a host alone, or "default SERVICE".
func ingressOf(name, annotations string, rules ...string) string {
	var pairs, all []string
	for pair := range strings.FieldsSeq(annotations) {
		key, value, _ := strings.Cut(pair, "=")
		pairs = append(pairs, fmt.Sprintf("%s%s: %q", annotationPrefix, key, value))
	}
	to := func(service string) string {
		service, port, _ := strings.Cut(service, ":")
		return fmt.Sprintf("{service: {name: %s, port: {number: %s}}}", service, cmp.Or(port, "80"))
	}
	fallback := "null"
	for _, r := range rules {
		switch words := strings.Fields(r); len(words) {
		case 1:
			all = append(all, fmt.Sprintf("{host: %q}", r))
		case 2:
			fallback = to(words[1])
		default:
			host, path, _ := strings.Cut(words[0], "/")
			all = append(all, fmt.Sprintf("{host: %q, http: {paths: [{path: %q, pathType: %s, backend: %s}]}}", host, "/"+path, words[1], to(words[2])))
		}
	}
	return fmt.Sprintf("{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {%s, annotations: {%s}}, spec: {ingressClassName: nginx, defaultBackend: %s, rules: [%s]}}",
		metadata(name), strings.Join(pairs, ", "), fallback, strings.Join(all, ", "))
}

func gatewayObject(kind, name, spec string) string {
	return fmt.Sprintf("{apiVersion: %s/v1, kind: %s, metadata: {%s}, spec: {%s}}", gatewayGroup, kind, metadata(name), spec)
}

// gatewayOf returns the Gateway g. Each listener has HTTP on port 80, and further fields.
func gatewayOf(listeners ...string) string {
	all := make([]string, len(listeners))
	for i, fields := range listeners {
		all[i] = fmt.Sprintf("{name: l%d, protocol: HTTP, port: 80, %s}", i, fields)
	}
	return gatewayObject(kindGateway, "g", "gatewayClassName: nginx, listeners: ["+strings.Join(all, ", ")+"]")
}

// routeOf returns an HTTPRoute for the Gateway g. A rule is the fields of a match, followed by " > SERVICE".
func routeOf(name, hostnames string, rules ...string) string {
	all := make([]string, len(rules))
	for i, r := range rules {
		match, service, _ := strings.Cut(r, "> ")
		all[i] = fmt.Sprintf("{matches: [{%s}], backendRefs: [{name: %s, port: 80}]}", match, service)
	}
	return gatewayObject(kindRoute, name, fmt.Sprintf("parentRefs: [{name: g}], hostnames: [%s], rules: [%s]", hostnames, strings.Join(all, ", ")))
}
