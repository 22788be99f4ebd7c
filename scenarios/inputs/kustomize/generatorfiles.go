package kustomize

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/scenarios/format/stream"
)

// splitGenerators gives each generator its own entry, if one that may have to be omitted shares a file with others.
// kustomize runs inline generators first. To keep the order, either all files become inline or none does.
func (p *pruner) splitGenerators(d *draft) {
	var kept, split []*entry
	isNeeded := false
	editsObject := func(generator *entry) bool { return p.editsObject(d, generator) }
	for _, e := range d.lists["generators"] {
		if e.omitted || strings.Contains(e.text, ":") {
			kept = append(kept, e)
			continue
		}
		inFile, err := p.readGenerators(filepath.Join(d.folder, e.text))
		if err != nil {
			return // It is a folder, or the build reports it.
		}
		isNeeded = isNeeded || len(inFile) > 1 && slices.ContainsFunc(inFile, editsObject)
		split = append(split, inFile...)
	}
	if isNeeded {
		d.lists["generators"] = slices.Concat(kept, split)
	}
}

// readGenerators returns the documents of a file as inline entries.
func (p *pruner) readGenerators(path string) ([]*entry, error) {
	text, err := p.files.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var all []*entry
	for _, document := range stream.Split(text) {
		e := &entry{text: string(document.Text)}
		if err := yaml.Unmarshal(document.Text, e); err != nil {
			return nil, err
		}
		e.raw, _ = json.Marshal(e.text) // It is a string.
		all = append(all, e)
	}
	return all, nil
}
