package kubectl

import (
	"fmt"
	"strings"

	"sigs.k8s.io/yaml"
)

// Encode writes manifests as YAML documents, which apply -f - reads.
func Encode(all []Manifest) (string, error) {
	documents := make([]string, len(all))
	for i, m := range all {
		data, err := yaml.Marshal(m.raw)
		if err != nil {
			return "", fmt.Errorf("%s: %w", m.source, err)
		}
		if documents[i] = string(data); m.origin.generated { // Errors of the step then name the template or the kustomization.
			documents[i] = "# Source: " + strings.ReplaceAll(m.origin.file(), "\n", " ") + "\n" + documents[i]
		}
	}
	return strings.Join(documents, "---\n"), nil
}

// Source returns the file that the object comes from. In a step's manifest, a comment as in helm's output names it.
func (m Manifest) Source() string { return m.source }
