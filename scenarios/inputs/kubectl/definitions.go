package kubectl

import (
	"bytes"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format/memo"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
)

// definition is a document with one CustomResourceDefinition, about which there is nothing to report. Decoding a large one takes
// longer than a short run, so all runs of a process share it.
type definition struct {
	text    []byte
	raw     map[string]any
	encoded []byte // raw as JSON
	object  *apiextensionsv1.CustomResourceDefinition
}

var definitions = memo.NewRecent(2*memo.ManifestBytes, readDefinition)

// definitionIn returns the definition that a document consists of, or nil.
func definitionIn(d stream.Document) *definition {
	if len(d.Text) > memo.MaxTextBytes || !bytes.Contains(d.Text, []byte(api.CustomResourceDefinitions.Kind)) {
		return nil
	}
	return definitions.Get(string(d.Text))
}

func readDefinition(text string) *definition {
	var c parsedFile
	documents := stream.Split([]byte(text))
	if len(documents) != 1 || c.addDocument(origin{document: documents[0]}) != nil || len(c.entries) != 1 || len(c.ignored) > 0 {
		return nil
	}
	e := c.entries[0]
	if e.origin.item != "" || e.raw["kind"] != api.CustomResourceDefinitions.Kind {
		return nil
	}
	encoded := mustJSON(e.raw)
	decoded, _, err := api.Codecs.UniversalDeserializer().Decode(encoded, nil, nil) // decode would parse it as YAML first.
	object, ok := decoded.(*apiextensionsv1.CustomResourceDefinition)
	if err != nil || !ok {
		return nil
	}
	if object.Namespace != "" { // As in decode.
		remove(e.raw, "metadata", "namespace")
		object.Namespace, encoded = "", mustJSON(e.raw)
	}
	object.TypeMeta = metav1.TypeMeta{}
	api.NormaliseTimes(object)
	return &definition{[]byte(text), e.raw, encoded, object}
}

// expectIn is resources.Expect without a copy of the schemas.
func (d *definition) expectIn(resources *api.Table) {
	accepted := api.Shallow(d.object)
	accepted.Status.Conditions = []apiextensionsv1.CustomResourceDefinitionCondition{
		{Type: apiextensionsv1.NamesAccepted, Status: apiextensionsv1.ConditionTrue},
	}
	resources.Define(accepted)
}

// installations has the latest files with definitions, by their path and text. The result is nil for a file with problems.
var installations = memo.NewRecent(memo.ManifestBytes, func(key string) *parsedFile {
	path, text, _ := strings.Cut(key, "\x00")
	if c := parseFile(path, []byte(text), false); len(c.problems) == 0 {
		return c
	}
	return nil
})

// parseInstallation is parseFile, but parses the file that installs an operator only once for all runs of a process.
func parseInstallation(path string, data []byte, generated bool) *parsedFile {
	if generated || len(data) > memo.MaxTextBytes || !bytes.Contains(data, []byte(api.CustomResourceDefinitions.Kind)) {
		return parseFile(path, data, generated)
	}
	shared := installations.Get(path + "\x00" + string(data))
	if shared == nil {
		return parseFile(path, data, generated)
	}
	c := &parsedFile{entries: slices.Clone(shared.entries), notes: slices.Clone(shared.notes)}
	for i := range c.entries {
		if e := &c.entries[i]; e.definition == nil {
			e.raw = runtime.DeepCopyJSON(e.raw) // Decoding changes it.
		}
	}
	return c
}

// decode returns the entry's object.
func (e entry) decode(namespace string, explicit bool, resources *api.Table) (Manifest, error) {
	if d := e.definition; d != nil {
		return Manifest{resource: api.CustomResourceDefinitions, object: d.object, raw: d.raw, definition: d}, nil
	}
	return decode(e.raw, namespace, explicit, resources)
}

// encoded returns the document as JSON.
func (m Manifest) encoded() []byte {
	if d := m.definition; d != nil && api.SharedMap(d.raw, m.raw) {
		return d.encoded
	}
	return mustJSON(m.raw)
}

// withoutSchemas returns an object without the schemas of a definition, for those who convert it to read its status.
func withoutSchemas(o api.Object) api.Object {
	if d, ok := o.(*apiextensionsv1.CustomResourceDefinition); ok {
		d = api.Shallow(d)
		d.Spec.Versions = nil
		return d
	}
	return o
}
