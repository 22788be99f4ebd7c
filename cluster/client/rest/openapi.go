package rest

import (
	"fmt"
	"hash/fnv"
	"maps"
	"net/http"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// openAPI answers requests for OpenAPI v3: the list of documents, or the one of an API version. It returns nil for other paths.
func (f *Front) openAPI(path string) *Reply {
	rest, ok := strings.CutPrefix(path, "/openapi/v3")
	if !ok {
		return nil
	}
	if rest == "" {
		paths := tree{}
		for _, v := range f.versions() {
			at := strings.TrimPrefix(prefixOf(v.version), "/")
			paths[at] = tree{"serverRelativeURL": fmt.Sprintf("/openapi/v3/%s?hash=%016X", at, f.described(v).hash)}
		}
		return f.json(tree{"paths": paths})
	}
	for _, v := range f.versions() {
		if rest == prefixOf(v.version) {
			reply := f.json(nil)
			reply.Body = f.described(v).json
			reply.Header.Set("Cache-Control", "public, immutable") // The path has its hash.
			return reply
		}
	}
	return nil
}

func prefixOf(v schema.GroupVersion) string {
	if v.Group == "" {
		return "/api/" + v.Version
	}
	return "/apis/" + v.String()
}

// versions are all API versions that are served.
func (f *Front) versions() []*servedVersion {
	var all []*servedVersion
	for _, core := range []bool{true, false} {
		for _, g := range f.groups(core) {
			all = append(all, g.versions...)
		}
	}
	return all
}

// description is the OpenAPI v3 document of an API version.
type description struct {
	json []byte
	hash uint64
	// definitions are those of the version's custom resources. The document is valid until they change.
	definitions []*apiextensionsv1.CustomResourceDefinition
}

// described returns the document of a version.
func (f *Front) described(v *servedVersion) *description {
	d := &description{}
	for _, r := range v.resources {
		if r.Custom {
			d.definitions = append(d.definitions, r.Definition.Source)
		}
	}
	if kept := f.documents[v.version]; kept != nil && slices.Equal(kept.definitions, d.definitions) {
		return kept
	}
	all, paths := schemas{}, tree{}
	for _, r := range v.resources {
		name := all.ofResource(r)
		all[name][kindExtension] = []any{kindOf(r.GroupVersionKind())}
		if slices.Contains(r.Verbs(), api.VerbList.String()) {
			all[listOf(r, name)] = all.ofList(r, name)
		}
		maps.Copy(paths, pathsOf(r, schemaPrefix+name))
	}
	d.json = encode(tree{
		"openapi": "3.0.0", "info": tree{"title": "Kubernetes", "version": api.KubernetesVersion}, "paths": paths, "components": tree{"schemas": all},
	})
	h := fnv.New64a()
	h.Write(d.json)
	d.hash = h.Sum64()
	f.documents[v.version] = d
	return d
}

const kindExtension = "x-kubernetes-group-version-kind"

// routes are the operations of a resource, in the words of discovery, of HTTP, and of x-kubernetes-action.
var routes = []struct{ verb, method, action, suffix string }{
	{"list", "get", "list", ""},
	{"create", "post", "post", ""},
	{"deletecollection", "delete", "deletecollection", ""},
	{"get", "get", "get", "/{name}"},
	{"update", "put", "put", "/{name}"},
	{"patch", "patch", "patch", "/{name}"},
	{"delete", "delete", "delete", "/{name}"},
}

// pathsOf are the paths of a resource. Clients look there for its kind, and for the parameters and patches that it takes.
func pathsOf(r *api.Resource, object string) tree {
	at := prefixOf(r.GroupVersion())
	if r.Namespaced {
		at += "/namespaces/{namespace}"
	}
	paths := tree{}
	for _, route := range routes {
		if !slices.Contains(verbsOf(r), route.verb) {
			continue
		}
		path := at + "/" + r.Name + route.suffix
		if paths[path] == nil {
			paths[path] = tree{}
		}
		operation := operationOf(r, route.action, object)
		operation["parameters"] = parametersOf(route.method, path)
		paths[path].(tree)[route.method] = operation
	}
	return paths
}

func operationOf(r *api.Resource, action, object string) tree {
	if action == "list" || action == "deletecollection" {
		object = listOf(r, object)
	}
	content := tree{string(mediaJSON): tree{"schema": tree{"$ref": object}}}
	operation := tree{
		"x-kubernetes-action": action, kindExtension: kindOf(r.GroupVersionKind()),
		"responses": tree{"200": tree{"description": http.StatusText(http.StatusOK), "content": content}},
	}
	switch action {
	case "post", "put":
		operation["requestBody"] = tree{"required": true, "content": content}
	case "patch":
		patch := tree{"schema": tree{"type": "object"}}
		patches := map[types.PatchType]tree{types.JSONPatchType: patch, types.MergePatchType: patch, types.ApplyYAMLPatchType: patch}
		if !r.Custom { // Without this, kubectl apply replaces lists instead of merging them.
			patches[types.StrategicMergePatchType] = patch
		}
		operation["requestBody"] = tree{"required": true, "content": patches}
	}
	return operation
}

// queryParameters are those that clients look for before they use them, by method.
var queryParameters = map[string][]string{
	"post":   {"dryRun", "fieldManager", "fieldValidation"},
	"put":    {"dryRun", "fieldManager", "fieldValidation"},
	"patch":  {"dryRun", "fieldManager", "fieldValidation"},
	"delete": {"dryRun"},
}

func parametersOf(method, path string) []any {
	all := []any{}
	for _, name := range []string{"namespace", "name"} {
		if strings.Contains(path, "{"+name+"}") {
			all = append(all, tree{"name": name, "in": "path", "required": true, "schema": tree{"type": "string"}})
		}
	}
	for _, name := range queryParameters[method] {
		all = append(all, tree{"name": name, "in": "query", "schema": tree{"type": "string"}})
	}
	return all
}
