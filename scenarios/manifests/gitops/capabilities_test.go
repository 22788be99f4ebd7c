package gitops

import (
	"errors"
	"slices"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

func TestAChartDoesNotSeeWhatIsDefinedAfterIt(t *testing.T) {
	const definition = "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: d}\n" +
		"spec: {group: example.com, names: {kind: Widget}, versions: [{name: v1, served: true}]}\n"
	const templated, inCRDs = "---\n# Source: c/templates/d.yaml\n" + definition, "---\n# Source: c/crds/d.yaml\n---\n" + definition
	root := repository(t)
	chart := func(name, spec string) string {
		return named(name, release(spec+"chart: {spec: {chart: chart, "+gitRef+"}}"))
	}
	for _, c := range []struct {
		name, own, other, dependsOn string
		refuses, sees               bool
	}{
		{name: "an assumed add-on", sees: true},
		{name: "its own templates", own: templated},
		{name: "it refuses to be installed twice", own: templated, refuses: true},
		{name: "its own crds", own: inCRDs, sees: true},
		{name: "a release that waits for it", other: inCRDs, dependsOn: "dependsOn: [{name: a}], "},
		{name: "an independent release", own: templated, other: inCRDs, sees: true},
	} {
		given, _ := Parse(folders.File{Data: []byte(chart("b", c.dependsOn) + chart("a", ""))}, false)
		e := Environment{Read: folders.Disk, Note: func(...reports.Note) {},
			Capabilities: Capabilities{Expected: []string{"example.com/v1"}}}
		e.Sources = map[string]string{bootstrap: root}
		e.Render = func(chart Chart) ([]byte, error) {
			switch {
			case chart.Release == "b":
				return []byte(c.other), nil
			case !slices.Contains(chart.APIVersions, "example.com/v1"):
				return []byte(c.own), nil
			case c.refuses:
				return nil, errors.New("it is installed already")
			}
			return []byte(c.own + "---\n# Source: c/templates/p.yaml\n" + pod), nil
		}
		units, err := Follow(given, e)
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		if sees := slices.ContainsFunc(units[1].Objects, func(o Object) bool { return o.GetKind() == "Pod" }); sees != c.sees {
			t.Errorf("%s: the chart sees the group: %t, want %t", c.name, sees, c.sees)
		}
	}
}
