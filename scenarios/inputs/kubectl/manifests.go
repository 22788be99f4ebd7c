package kubectl

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl/show"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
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
	// definition is nil unless object and raw are shared with other runs.
	definition *definition
	// omitsNamespace says that the document named no namespace.
	omitsNamespace bool
	// wasBeta says that the object was converted from a PodGroup of v1beta1.
	wasBeta bool
}

// ParseManifests decodes the objects in a file strictly, including the items of lists. namespace is the default namespace.
// If explicit is set, an object with another namespace is an error, as in kubectl. Errors are *format.Error; several are
// joined. A caller that sets files.Resources must call ExpectDefinitions for all its files first.
func ParseManifests(path string, data []byte, namespace string, explicit bool, files Files) ([]Manifest, error) {
	c := parseInstallation(path, data, files.Generated)
	if files.Resources == nil {
		c.expectDefinitions(files.resources())
	}
	files.note(c.notes)
	var all []Manifest
	for _, e := range c.entries {
		if err := e.misplaced(); err != nil {
			return nil, err
		}
		minor := versions.Minor(files.Minor).Simulated()
		isBeta := minor.IsBetaPodGroup(e.raw)
		if isBeta {
			converted, err := minor.ConvertPodGroup(e.raw)
			if err != nil {
				c.problems = append(c.problems, e.origin.decodingError(err))
				continue
			}
			e.raw = converted
		}
		m, err := e.decode(namespace, explicit, files.resources())
		var unknown *api.ErrNotServed
		if errors.As(err, &unknown) && files.assume(unknown) || files.dropUnknownFields(e, err) {
			m, err = e.decode(namespace, explicit, files.resources())
		}
		if runtime.IsStrictDecodingError(err) {
			m, err = e.decodeNewer(err, namespace, explicit, &files)
		}
		switch isUnknown := errors.As(err, &unknown); {
		case isUnknown && files.hasNewerKind(unknown):
			files.noteNewerKind(e, unknown)
		case isUnknown && files.skips(unknown):
			files.Skipped(e.origin.file(), unknown, e.raw)
		case isUnknown:
			c.problems = append(c.problems, e.unservedError(unknown, files.resources()))
		case err != nil:
			c.problems = append(c.problems, e.origin.decodingError(err))
		default:
			if m.origin, m.source, m.wasBeta = e.origin, e.origin.file(), isBeta; m.source == "-" {
				m.source = "STDIN"
			}
			all = append(all, m)
		}
	}
	return all, errors.Join(c.problems...)
}

// ExpectDefinitions adds the custom resources that a file defines, wherever in it. What is wrong with a definition is found
// later.
func ExpectDefinitions(data []byte, resources *api.Table) {
	if data = format.Text(data); bytes.Contains(data, []byte(api.CustomResourceDefinitions.Kind)) {
		parseInstallation("", data, false).expectDefinitions(resources)
	}
}

func (c *parsedFile) expectDefinitions(resources *api.Table) {
	for _, e := range c.entries {
		if e.raw["kind"] != api.CustomResourceDefinitions.Kind {
			continue
		}
		if e.definition != nil {
			e.definition.expectIn(resources)
			continue
		}
		object, _, _ := api.Decode(mustJSON(e.raw))
		if definition, ok := object.(*apiextensionsv1.CustomResourceDefinition); ok {
			resources.Expect(definition)
		}
	}
}

func decode(raw map[string]any, namespace string, explicit bool, resources *api.Table) (Manifest, error) {
	for _, field := range []string{"apiVersion", "kind"} {
		if text, _ := raw[field].(string); text == "" {
			return Manifest{}, fmt.Errorf("%s is missing: this is not a Kubernetes object", field)
		}
	}
	versions.ConvertAutoscaler(raw)
	data, err := json.Marshal(raw)
	if err != nil {
		return Manifest{}, err
	}
	object, resource, err := decodeCached(raw, data, resources)
	if err != nil {
		return Manifest{}, err
	}
	meta := api.Meta(object)
	omitsNamespace := meta.Namespace == ""
	if resource.Namespaced {
		if meta.Namespace == "" {
			meta.Namespace = namespace
		} else if explicit && meta.Namespace != namespace {
			return Manifest{}, fmt.Errorf("the namespace from the provided object %q does not match the namespace %q: "+
				"leave out --namespace if the objects name their own", meta.Namespace, namespace)
		}
		metadata, _ := raw["metadata"].(map[string]any)
		if metadata == nil {
			metadata = map[string]any{}
			raw["metadata"] = metadata
		}
		metadata["namespace"] = meta.Namespace
	} else if meta.Namespace != "" { // Charts often set one on every object. kubectl removes it (FilterNamespace).
		meta.Namespace = ""
		remove(raw, "metadata", "namespace")
	}
	return Manifest{resource: resource, object: object, raw: raw, omitsNamespace: omitsNamespace}, nil
}

// OmitsNamespace reports whether the document named no namespace.
func (m Manifest) OmitsNamespace() bool { return m.omitsNamespace }

// Resource returns the resource type of the object.
func (m Manifest) Resource() *api.Resource { return m.resource }

// Object returns the decoded object with its namespace set. The object is shared and must not be modified.
func (m Manifest) Object() api.Object { return m.object }

// Document returns a copy of the document as a JSON object.
func (m Manifest) Document() map[string]any {
	if d := m.definition; d != nil && api.SharedMap(d.raw, m.raw) {
		return runtime.DeepCopyJSON(d.raw) // It is faster, but cannot copy all that an edit may add.
	}
	return deepCopyJSON(m.raw)
}

// Edited returns the manifest with a copy of its document that edit has modified.
func (m Manifest) Edited(edit func(document map[string]any)) (Manifest, error) {
	raw := m.Document()
	edit(raw)
	edited, err := decodeAs(m.resource, raw)
	edited.source, edited.origin, edited.omitsNamespace, edited.wasBeta = m.source, m.origin, m.omitsNamespace, m.wasBeta
	return edited, err
}

// title is how kubectl names an object: deployment.apps/web.
func title(r *api.Resource, name string) string { return show.KindName(r) + "/" + name }
