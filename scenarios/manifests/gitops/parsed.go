package gitops

import (
	"k8s.io/apimachinery/pkg/runtime"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"

	"github.com/fauxkube/fauxkube/scenarios/format/memo"
)

type parsedDocument struct {
	content fields
	err     error
}

var parsedDocuments = memo.NewRecent(memo.ManifestBytes, func(text string) (d parsedDocument) {
	d.err = utilyaml.Unmarshal([]byte(text), &d.content)
	return d
})

// parseContent returns the content of a document, which the caller may modify. It parses a text only once.
func parseContent(text []byte) (fields, error) {
	d := parsedDocuments.Get(string(text))
	if d.err != nil {
		return nil, d.err
	}
	return runtime.DeepCopyJSON(d.content), nil
}
