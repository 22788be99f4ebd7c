package freetext

import (
	"bytes"
	"encoding/json"
	"reflect"
	"regexp"
	"slices"
	"strings"

	yamlnode "go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/runtime/schema"
	kjson "sigs.k8s.io/json"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/scenarios/format/stream"
)

// ownGroups are those of the documents that describe a run and its faults. They are no objects of an application.
var ownGroups = []string{"fauxkube.dev", "chaos-mesh.org"}

// MaskManifests masks the free text of the objects in a text in YAML or JSON. Any other text is returned as it is.
func MaskManifests(text string) string {
	if !strings.Contains(text, "apiVersion") {
		return text
	}
	var documents []string
	changed := false
	for _, d := range stream.Split([]byte(text)) {
		masked := maskDocument(d.Text)
		changed = changed || !bytes.Equal(masked, d.Text)
		documents = append(documents, strings.TrimRight(string(masked), "\n"))
	}
	if !changed {
		return text
	}
	return strings.Join(documents, "\n---\n") + text[len(strings.TrimRight(text, "\n")):]
}

var manifestKey = regexp.MustCompile(`(?m)^apiVersion:`)

func maskDocument(text []byte) []byte {
	var fields map[string]any
	data, err := yaml.YAMLToJSON(text)
	if err != nil && manifestKey.Match(text) {
		return []byte(Mask) // Its fields cannot be told apart.
	}
	if err != nil || kjson.UnmarshalCaseSensitivePreserveInts(data, &fields) != nil {
		return text
	}
	masked := newMasker().document(fields)
	if reflect.DeepEqual(masked, any(fields)) {
		return text
	}
	if json.Valid(text) {
		data, _ = json.MarshalIndent(masked, "", "    ") // It was decoded from JSON.
	} else {
		data, _ = yaml.Marshal(masked)
	}
	return data
}

// document masks an object, or the items of a list.
func (s *scrubber) document(value any) any {
	fields, _ := value.(map[string]any)
	apiVersion, _ := fields["apiVersion"].(string)
	kind, _ := fields["kind"].(string)
	if kind == "" || slices.Contains(ownGroups, schema.FromAPIVersionAndKind(apiVersion, kind).Group) {
		return value
	}
	items, hasItems := fields["items"].([]any)
	if !hasItems || !strings.HasSuffix(kind, "List") {
		return s.object(fields)
	}
	masked := make([]any, len(items))
	for i, item := range items {
		if object, ok := item.(map[string]any); ok && object["kind"] == nil { // The items of a PodList need not say what they are.
			object["apiVersion"] = apiVersion
			object["kind"] = strings.TrimSuffix(kind, "List")
		}
		masked[i] = s.document(item)
	}
	return map[string]any{"apiVersion": apiVersion, "kind": kind, "items": masked}
}

// MaskScenario masks the free text of the manifests that are written into a scenario.
func MaskScenario(text string) string {
	var root yamlnode.Node
	if yamlnode.Unmarshal([]byte(text), &root) != nil || !maskScalars(&root) {
		return text
	}
	var masked strings.Builder
	encoder := yamlnode.NewEncoder(&masked)
	encoder.SetIndent(2)
	encoder.CompactSeqIndent()
	if encoder.Encode(&root) != nil || encoder.Close() != nil {
		return Mask
	}
	return masked.String()
}

// maskScalars reports whether it has changed any.
func maskScalars(n *yamlnode.Node) (changed bool) {
	if masked := MaskManifests(n.Value); masked != n.Value {
		n.Value = masked
		n.Style = yamlnode.LiteralStyle
		return true
	}
	for _, child := range n.Content {
		if maskScalars(child) {
			changed = true
		}
	}
	return changed
}
