package lint

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"

	"go.yaml.in/yaml/v3"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
)

// unreadableFiles returns the keys of ConfigMaps that were valid YAML or JSON, as their names say, and no longer are.
// Such a text may be a template, or in a dialect that its program accepts.
func (d *Change) unreadableFiles() (all []Mistake) {
	before := map[reports.Ref]map[string]string{}
	for _, old := range ofType[*corev1.ConfigMap](d.Before) {
		before[diff.WithoutHash(refs.Of(old))] = old.Data
	}
	for _, present := range ofType[*corev1.ConfigMap](d.kept()) {
		for _, key := range api.SortedKeys(present.Data) {
			old := before[diff.WithoutHash(refs.Of(present))][key]
			if old == "" || old == present.Data[key] || checkSyntax(key, old) != nil {
				continue
			}
			if err := checkSyntax(key, present.Data[key]); err != nil {
				text := "has a syntax error in its key " + key + ": " + err.Error()
				all = append(all, Mistake{Object: refs.Of(present), Part: key, Text: text})
			}
		}
	}
	return all
}

func checkSyntax(name, text string) error {
	switch path.Ext(name) {
	case ".yaml", ".yml":
		return checkYAML(text)
	case ".json":
		return checkJSON(text)
	}
	return nil
}

func checkYAML(text string) error {
	decoder := yaml.NewDecoder(strings.NewReader(text))
	for {
		switch err := decoder.Decode(&yaml.Node{}); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		}
	}
}

// checkJSON accepts several values and an empty text.
func checkJSON(text string) error {
	decoder := json.NewDecoder(strings.NewReader(text))
	for {
		switch err := decoder.Decode(&json.RawMessage{}); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return fmt.Errorf("json: %w", err)
		}
	}
}
