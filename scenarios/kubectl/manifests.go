package kubectl

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/kubectl/show"
)

// Manifest is one object from a manifest file.
type Manifest struct {
	resource *api.Resource
	object   api.Object
	// raw is the document as a JSON object, from which apply makes its annotation.
	raw map[string]any
	// source is the file that it came from, as kubectl names it.
	source string
	origin origin
}

func readManifests(paths []string, namespace string, explicit bool, files Files) ([]Manifest, error) {
	contents := make([][]byte, len(paths))
	for i, path := range paths {
		data := files.Stdin
		if path == "-" {
			if data == nil {
				return nil, errors.New("-f - reads the step's manifest, and it has none")
			}
		} else {
			var err error
			if data, err = files.Read(path); err != nil {
				return nil, err
			}
		}
		contents[i] = data
		ExpectDefinitions(data, files.resources())
	}
	var all []Manifest
	for i, path := range paths {
		found, err := ParseManifests(path, contents[i], namespace, explicit, files)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	if files.FromCluster {
		var err error
		if all, _, err = FromCluster(all); err != nil {
			return nil, err
		}
	}
	if len(all) == 0 {
		return nil, errors.New("no objects passed to apply")
	}
	return all, nil
}

// ParseManifests decodes the objects in a file strictly, including the items of lists. namespace is the default namespace.
// If explicit is set, an object with another namespace is an error, as in kubectl. Errors are *format.Error; several are
// joined. A caller that sets files.Resources must call ExpectDefinitions for all its files first.
func ParseManifests(path string, data []byte, namespace string, explicit bool, files Files) ([]Manifest, error) {
	var all []Manifest
	var problems []error
	data = format.Text(data)
	if files.Resources == nil {
		ExpectDefinitions(data, files.resources())
	}
	for _, d := range documents(data) {
		raws, isList, err := flatten(d.text)
		if err != nil {
			problems = append(problems, format.SyntaxError(path, d.line-1, err))
			continue
		}
		for i, raw := range raws {
			m, err := decode(raw, namespace, explicit, files.resources())
			var unknown *api.ErrNotServed
			if errors.As(err, &unknown) && files.assume(unknown) {
				m, err = decode(raw, namespace, explicit, files.resources())
			}
			if errors.As(err, &unknown) && files.skips(unknown) {
				files.Skipped(path, unknown, raw)
				continue
			}
			if err != nil {
				problems = append(problems, d.problem(path, err))
				continue
			}
			if m.origin = (origin{path, d, i}); !isList {
				m.origin.item = -1
			}
			if m.source = path; path == "-" {
				m.source = "STDIN"
			}
			all = append(all, m)
		}
	}
	return all, errors.Join(problems...)
}

// ExpectDefinitions adds the custom resources that a file defines, wherever in it. What is wrong with a definition is found
// later.
func ExpectDefinitions(data []byte, resources *api.Table) {
	data = format.Text(data)
	if !bytes.Contains(data, []byte(api.CustomResourceDefinitions.Kind)) {
		return
	}
	for _, d := range documents(data) {
		raws, _, _ := flatten(d.text)
		for _, raw := range raws {
			if raw["kind"] != api.CustomResourceDefinitions.Kind {
				continue
			}
			object, _, _ := api.Decode(mustJSON(raw))
			if definition, ok := object.(*apiextensionsv1.CustomResourceDefinition); ok {
				resources.Expect(definition)
			}
		}
	}
}

// flatten gives a document's objects: one, or a List's items.
func flatten(document []byte) (objects []map[string]any, list bool, err error) {
	var raw map[string]any
	if err := yaml.Unmarshal(document, &raw); err != nil {
		return nil, false, err
	}
	if raw == nil {
		return nil, false, nil
	}
	items, isList := raw["items"].([]any)
	kind, _ := raw["kind"].(string)
	if of, typed := strings.CutSuffix(kind, "List"); typed && isList {
		objects, err = itemsOf(items, of, raw["apiVersion"])
		return objects, true, err
	}
	return []map[string]any{raw}, false, nil
}

// itemsOf gives a List's objects. Those of a typed list, such as a DeploymentList, need not say what they are.
func itemsOf(items []any, kind string, apiVersion any) ([]map[string]any, error) {
	var all []map[string]any
	for _, item := range items {
		object, ok := item.(map[string]any)
		if !ok {
			return nil, errors.New("an item of the List is not an object")
		}
		if _, has := object["kind"]; !has && kind != "" {
			object["kind"], object["apiVersion"] = kind, apiVersion
		}
		all = append(all, object)
	}
	return all, nil
}

func decode(raw map[string]any, namespace string, explicit bool, resources *api.Table) (Manifest, error) {
	for _, field := range []string{"apiVersion", "kind"} {
		if text, _ := raw[field].(string); text == "" {
			return Manifest{}, fmt.Errorf("%s is missing: this is not a Kubernetes object", field)
		}
	}
	convertAutoscaler(raw)
	data, err := json.Marshal(raw)
	if err != nil {
		return Manifest{}, err
	}
	object, resource, err := resources.Decode(data)
	if err != nil {
		return Manifest{}, err
	}
	meta := api.Meta(object)
	if resource.Namespaced {
		if meta.Namespace == "" {
			meta.Namespace = namespace
		} else if explicit && meta.Namespace != namespace {
			return Manifest{}, fmt.Errorf("the namespace from the provided object %q does not match the namespace %q", meta.Namespace, namespace)
		}
		metadata, _ := raw["metadata"].(map[string]any)
		if metadata == nil {
			metadata = map[string]any{}
			raw["metadata"] = metadata
		}
		metadata["namespace"] = meta.Namespace
	}
	return Manifest{resource: resource, object: object, raw: raw}, nil
}

// convertAutoscaler turns a HorizontalPodAutoscaler of autoscaling/v1 into one of autoscaling/v2. It is the only kind that v1.36
// serves in two stable versions (pkg/apis/autoscaling/v1/conversion.go).
func convertAutoscaler(raw map[string]any) {
	if raw["apiVersion"] != "autoscaling/v1" || raw["kind"] != api.HorizontalPodAutoscalers.Kind {
		return
	}
	raw["apiVersion"] = api.HorizontalPodAutoscalers.APIVersion()
	spec, _ := raw["spec"].(map[string]any)
	if target, ok := spec["targetCPUUtilizationPercentage"]; ok {
		delete(spec, "targetCPUUtilizationPercentage")
		spec["metrics"] = []any{map[string]any{"type": "Resource", "resource": map[string]any{
			"name": "cpu", "target": map[string]any{"type": "Utilization", "averageUtilization": target},
		}}}
	}
}

// Resource returns the resource type of the object.
func (m Manifest) Resource() *api.Resource { return m.resource }

// Object returns the decoded object with its namespace set. The object is shared and must not be modified.
func (m Manifest) Object() api.Object { return m.object }

// title is how kubectl names an object: deployment.apps/web.
func title(r *api.Resource, name string) string { return show.KindName(r) + "/" + name }
