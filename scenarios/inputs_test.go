package scenarios_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

type foreignAction struct{}

func (foreignAction) Field() string                         { return "foreign" }
func (foreignAction) Description() string                   { return "an action of another package" }
func (foreignAction) Validate(func(string, string, ...any)) {}

func TestCheckRefusesForeignActions(t *testing.T) {
	for _, do := range []format.Action{foreignAction{}, nil} {
		s := decode(t, "  steps: [{kubectl: get pods}]")
		s.Spec.Steps[0].Do, s.Source = do, nil
		if err := scenarios.Check(s); err == nil || !strings.Contains(err.Error(), "spec.steps[0]") {
			t.Errorf("%T: got %v, want an error about the step", do, err)
		}
	}
}

// fromText makes a scenario of a manifest that exists only under the given path.
func fromText(t *testing.T, path, text string) (*scenarios.Scenario, error) {
	t.Helper()
	return scenarios.FromManifests([]string{path}, scenarios.ManifestOptions{Read: func(asked string) ([]byte, error) {
		if asked != path {
			t.Errorf("read %q, want %q", asked, path)
		}
		return []byte(text), nil
	}})
}

func TestManifestsMayHaveAnyPath(t *testing.T) {
	for _, path := range []string{"café(1).yaml", "a b.yaml", "a,b.yaml", "it's.yaml", `"it's", x.yaml`, `a\'b''.yaml`, "a\nb.yaml"} {
		s, err := fromText(t, path, "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}")
		if err == nil {
			err = scenarios.Check(s)
		}
		if err != nil {
			t.Errorf("%q: %v", path, err)
		}
	}
}

func TestNotesAboutManifestsHaveCodes(t *testing.T) {
	s, err := fromText(t, "a.yaml", `
{apiVersion: v1, kind: Node, metadata: {name: n1, uid: u}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: shop, uid: u}}`)
	if err != nil {
		t.Fatal(err)
	}
	s.Notes = append(s.Notes, "plain text")
	var codes []reports.Code
	for _, n := range s.AllNotes() {
		codes = append(codes, n.Code)
	}
	if want := []reports.Code{"left-out-nodes", "server-fields-dropped", "missing-namespace", "scenario-note"}; !slices.Equal(codes, want) {
		t.Errorf("got %v, want %v", codes, want)
	}
}
