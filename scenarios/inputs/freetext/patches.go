package freetext

import (
	"encoding/json"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
)

// MaskPatch masks the free text in a merge patch or a JSON patch for a kind. A patch without any is returned as it is.
func MaskPatch(group, kind, patch string) string {
	if stream.Overflow([]byte(patch), format.MaxFileBytes) > 0 {
		return Mask
	}
	data, err := yaml.YAMLToJSON([]byte(patch))
	if err != nil {
		return Mask // Its fields cannot be told apart.
	}
	var operations []map[string]json.RawMessage
	if json.Unmarshal(data, &operations) != nil {
		if masked := maskJSON(data, group, kind, ""); masked != string(data) {
			return masked
		}
		return patch
	}
	changed := false
	for _, operation := range operations {
		var pointer string
		_ = json.Unmarshal(operation["path"], &pointer) // Without a path, the value counts as a whole object.
		if value := operation["value"]; value != nil {
			operation["value"] = json.RawMessage(maskJSON(value, group, kind, pathOfPointer(pointer)))
			changed = changed || string(operation["value"]) != string(value)
		}
	}
	if !changed {
		return patch
	}
	data, _ = json.Marshal(operations) // It was decoded from JSON.
	return string(data)
}

// pathOfPointer turns /metadata/annotations/a~1b into [metadata][annotations][a/b].
func pathOfPointer(pointer string) string {
	if pointer == "" {
		return ""
	}
	return "[" + strings.NewReplacer("/", "][", "~1", "/", "~0", "~").Replace(strings.TrimPrefix(pointer, "/")) + "]"
}
