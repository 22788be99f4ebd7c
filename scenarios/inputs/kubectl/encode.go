package kubectl

import (
	"fmt"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/scenarios/format/memo"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
)

type conversion struct {
	text string
	err  error
}

var yamlOfJSON = memo.NewRecent(memo.ManifestBytes, func(text string) conversion {
	data, err := yaml.JSONToYAML([]byte(text))
	return conversion{string(data), err}
})

// Encode writes manifests as YAML documents, which apply -f - reads.
func Encode(all []Manifest) (string, error) {
	documents := make([]string, len(all))
	for i, m := range all {
		if m.wasBeta {
			m.raw = m.Document()
			m.raw["apiVersion"] = versions.BetaPodGroups
		}
		converted := yamlOfJSON.Get(string(m.encoded()))
		if converted.err != nil {
			return "", fmt.Errorf("%s: %w", m.source, converted.err)
		}
		if documents[i] = converted.text; m.origin.generated { // Errors of the step then name the template or the kustomization.
			documents[i] = "# Source: " + strings.ReplaceAll(m.origin.file(), "\n", " ") + "\n" + documents[i]
		}
	}
	return strings.Join(documents, "---\n"), nil
}

// Source returns the file that the object comes from. In a step's manifest, a comment as in helm's output names it.
func (m Manifest) Source() string { return m.source }
