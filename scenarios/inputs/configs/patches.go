package configs

import (
	"encoding/json"
	"fmt"
	"slices"

	jsonpatch "github.com/evanphx/json-patch/v5"
	"go.yaml.in/yaml/v3"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// patch is an entry of kind's kubeadmConfigPatches or kubeadmConfigPatchesJSON6902 (pkg/internal/patch).
type patch struct {
	// document has the patch, and the kind and version that it applies to. An empty version matches all.
	*document
	operations bool
}

// patchesOf returns the patches of a cluster or node, in the order in which kind applies them.
func patchesOf(file string, n *yaml.Node) ([]*patch, error) {
	var all []*patch
	for _, field := range []string{"kubeadmConfigPatches", "kubeadmConfigPatchesJSON6902"} {
		list, operations := child(n, field), field != "kubeadmConfigPatches"
		if isNull(list) {
			continue
		}
		if list.Kind != yaml.SequenceNode {
			return nil, &format.Error{File: file, Line: list.Line, Field: field, What: "want a list"}
		}
		for _, entry := range list.Content {
			source := entry
			if operations {
				source = child(entry, "patch")
			}
			if source == nil || source.Kind != yaml.ScalarNode {
				return nil, &format.Error{File: file, Line: entry.Line, Field: field, What: "want each patch as text"}
			}
			roots, err := parseValue(file, source)
			if err != nil {
				return nil, err
			}
			for _, root := range roots {
				p := &patch{newDocument(file, root), operations}
				if operations {
					if p.kind, p.apiVersion = text(entry, "kind"), text(entry, "version"); text(entry, "group") != "" {
						p.apiVersion = text(entry, "group") + "/" + p.apiVersion
					}
				}
				all = append(all, p)
			}
		}
	}
	return all, nil
}

// apply changes the document that the patch is for, if there is one.
func (p *patch) apply(f *file) error {
	d := f.first(p.kind)
	if d == nil || p.apiVersion != "" && p.apiVersion != d.apiVersion {
		return nil
	}
	p.used = true
	if p.operations {
		return p.applyOperations(d)
	}
	changes := clone(p.root)
	remove(changes, "metadata") // Old patches select their document by a name, which kind removes.
	eachArguments(changes, argumentsAsMapping)
	eachArguments(d.root, argumentsAsMapping)
	merge(d.root, changes)
	return nil
}

// merge applies a JSON merge patch (RFC 7386).
func merge(target, changes *yaml.Node) {
	for key, value := range fields(changes) {
		if old := child(target, key.Value); old != nil && old.Kind == yaml.MappingNode && value.Kind == yaml.MappingNode {
			merge(old, value)
		} else if remove(target, key.Value); !isNull(value) {
			target.Content = append(target.Content, key, value)
		}
	}
}

// eachArguments calls f for all extraArgs and kubeletExtraArgs.
func eachArguments(root *yaml.Node, f func(*yaml.Node)) {
	walk(root, func(n *yaml.Node) {
		for key, value := range fields(n) {
			if key.Value == "extraArgs" || key.Value == "kubeletExtraArgs" {
				f(value)
			}
		}
	})
}

// argumentsAsMapping changes the list of v1beta4 to a mapping, since kind merges arguments by name.
func argumentsAsMapping(n *yaml.Node) {
	if n.Kind != yaml.SequenceNode || slices.ContainsFunc(n.Content, func(e *yaml.Node) bool { return child(e, "name") == nil }) {
		return
	}
	mapping := yaml.Node{Kind: yaml.MappingNode, Line: n.Line}
	for _, entry := range n.Content {
		value := child(entry, "value")
		if value == nil {
			value = &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null", Line: entry.Line}
		}
		put(&mapping, value, text(entry, "name"))
	}
	*n = mapping
}

func argumentsAsList(n *yaml.Node) {
	if n.Kind != yaml.MappingNode {
		return
	}
	list := yaml.Node{Kind: yaml.SequenceNode, Line: n.Line}
	for key, value := range fields(n) {
		entry := &yaml.Node{Kind: yaml.MappingNode, Line: key.Line}
		put(entry, key, "name")
		put(entry, value, "value")
		list.Content = append(list.Content, entry)
	}
	*n = list
}

// applyOperations applies a JSON patch (RFC 6902).
func (p *patch) applyOperations(d *document) error {
	if d.apiVersion == kubeadmV1beta4 {
		eachArguments(d.root, argumentsAsList)
	}
	patched, err := applyJSON(d.root, p.root)
	if err != nil {
		return &format.Error{File: p.file, Line: p.root.Line, Field: "kubeadmConfigPatchesJSON6902", What: err.Error()}
	}
	walk(patched, func(n *yaml.Node) { n.Line = p.root.Line })
	keepLines(patched, d.root)
	d.root = patched
	return nil
}

func applyJSON(target, operations *yaml.Node) (*yaml.Node, error) {
	before, err := toJSON(target)
	if err != nil {
		return nil, err
	}
	encoded, err := toJSON(operations)
	if err != nil {
		return nil, err
	}
	decoded, err := jsonpatch.DecodePatch(encoded)
	if err != nil {
		return nil, err
	}
	// kindDefaults lacks most fields that change no simulation, so patches may name what is missing here.
	for _, operation := range decoded {
		if operation.Kind() == "replace" {
			if _, err := (jsonpatch.Patch{operation}).Apply(before); err != nil {
				add := json.RawMessage(`"add"`)
				operation["op"] = &add
			}
		}
	}
	options := jsonpatch.NewApplyOptions()
	options.EnsurePathExistsOnAdd, options.AllowMissingPathOnRemove, options.AccumulatedCopySizeLimit = true, true, maxNodes
	after, err := decoded.ApplyWithOptions(before, options)
	if err != nil {
		return nil, err
	}
	var n yaml.Node
	if err := yaml.Unmarshal(after, &n); err != nil {
		return nil, err
	}
	return n.Content[0], nil
}

func toJSON(n *yaml.Node) ([]byte, error) {
	var value any
	if err := n.Decode(&value); err != nil {
		return nil, err
	}
	return json.Marshal(value)
}

// keepLines gives the values that a patch has not changed the lines that they had before.
func keepLines(n, before *yaml.Node) {
	if before == nil || n.Kind != before.Kind {
		return
	}
	if n.Kind == yaml.ScalarNode && n.Value == before.Value {
		n.Line = before.Line
	}
	for key, value := range fields(n) {
		keepLines(value, child(before, key.Value))
		key.Line = value.Line
	}
}

// noteUnused names the patches that have changed nothing.
func (r *Reader) noteUnused(patches []*patch) {
	for _, p := range patches {
		if !p.used {
			what := p.kind
			if p.apiVersion != "" {
				what += " " + p.apiVersion
			}
			r.add(note(reports.Skipped, CodeUnused, p.place(), fmt.Sprintf("ignored the patch for %q, as kind does: its nodes use no such document", what)))
		}
	}
}
