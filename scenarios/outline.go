package scenarios

import "github.com/fauxkube/fauxkube/scenarios/internal/compile/manifests"

// Outline says what manifests consist of.
type Outline = manifests.Outline

// ReadOutline reads manifests as FromManifests does without a cluster, but makes no scenario. With an error, it still returns what
// could be read.
func ReadOutline(files []string, o ManifestOptions) (Outline, error) {
	return manifests.ReadOutline(files, o)
}
