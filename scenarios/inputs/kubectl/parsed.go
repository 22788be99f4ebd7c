package kubectl

import (
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format/memo"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
)

// The versions of a change and all their runs read the same documents. These caches have nil for a document about which there is
// something to report, because messages depend on its place.
var (
	yamlDocuments  = memo.NewRecent(memo.ManifestBytes, func(text string) []entry { return entriesOf(text, false) })
	jsonDocuments  = memo.NewRecent(memo.ManifestBytes, func(text string) []entry { return entriesOf(text, true) })
	builtInObjects = memo.NewRecent(memo.ManifestBytes, func(text string) api.Object {
		object, _, _ := api.Decode([]byte(text))
		return object
	})
)

func entriesOf(text string, isJSON bool) []entry {
	var c parsedFile
	err := c.addDocument(origin{document: stream.Document{Text: []byte(text), Line: 1, JSON: isJSON}})
	if err != nil || len(c.ignored) > 0 {
		return nil
	}
	return c.entries
}

// addCached is addDocument, but parses a text only once.
func (c *parsedFile) addCached(at origin) error {
	shared := sharedEntries(at.document)
	if shared == nil {
		return c.addDocument(at)
	}
	for _, e := range shared {
		own := at
		own.item = e.origin.item
		if e.origin.itemLine > 0 {
			own.itemLine = e.origin.itemLine + at.document.Line - 1
		}
		c.entries = append(c.entries, entry{raw: runtime.DeepCopyJSON(e.raw), origin: own})
	}
	return nil
}

func sharedEntries(d stream.Document) []entry {
	switch {
	case len(d.Text) > memo.MaxTextBytes:
		return nil
	case d.JSON:
		return jsonDocuments.Get(string(d.Text))
	}
	return yamlDocuments.Get(string(d.Text))
}

// decodeCached is resources.Decode, but decodes an object of a built-in kind only once. data is raw as JSON.
func decodeCached(raw map[string]any, data []byte, resources *api.Table) (api.Object, *api.Resource, error) {
	apiVersion, _ := raw["apiVersion"].(string)
	kind, _ := raw["kind"].(string)
	if r := resources.ForKind(apiVersion, kind); r != nil && !r.Custom {
		if shared := builtInObjects.Get(string(data)); shared != nil && api.ResourceOf(shared) == r {
			return shared.DeepCopyObject().(api.Object), r, nil
		}
	}
	return resources.Decode(data)
}
