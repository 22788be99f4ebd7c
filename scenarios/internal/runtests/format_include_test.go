package runtests_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// stepsHead has two lines.
const stepsHead = "apiVersion: fauxkube.dev/v1alpha1\nkind: Steps\n"

// loadWithSteps loads a scenario whose steps begin in line 6. It can include lib/a.yaml and lib/b.yaml.
func loadWithSteps(t *testing.T, steps, a, b string) (*format.Scenario, error) {
	t.Helper()
	t.Chdir(t.TempDir())
	if err := os.Mkdir("lib", 0o700); err != nil {
		t.Fatal(err)
	}
	own := "apiVersion: fauxkube.dev/v1alpha1\nkind: Scenario\nmetadata: {name: test}\nspec:\n  steps:\n" + steps
	for name, text := range map[string]string{"test.yaml": own, "lib/a.yaml": stepsHead + a, "lib/b.yaml": stepsHead + b} {
		if err := os.WriteFile(filepath.FromSlash(name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	all, err := scenarios.Load("test.yaml")
	if err != nil {
		return nil, err
	}
	return all[0], nil
}

func TestIncludedStepsAreThoseThatOneCouldWrite(t *testing.T) {
	included, err := loadWithSteps(t, `
  - {at: 1m, include: lib/a.yaml, with: {app: web, limit: 5s, lax: true}}
  - {forEach: node-*, steps: [{include: lib/b.yaml, with: {node: $node}}]}
`, `values: [app, limit, lax]
steps:
- {name: up $app, kubectl: ["apply -f $app.yaml,../x.yaml", apply -k ., get pod $apple], within: $limit, mayFail: $lax}
- {include: b.yaml, with: {node: $app-0}}
- {kubectl: apply -f "my app.yaml"}
- {chaos: {file: f.yaml}}
- {helm: {chart: c, values: [v.yaml]}}
- {etcd: {restore: /s.db}}
`, "values: [node]\nsteps: [{kubectl: cordon $node}]")
	if err != nil {
		t.Fatal(err)
	}
	plain, err := parseSpec(`  steps:
  - {name: up web, at: 1m, kubectl: ["apply -f lib/web.yaml,x.yaml", apply -k lib, get pod $apple], within: 5s, mayFail: true}
  - {kubectl: cordon web-0}
  - {kubectl: apply -f 'lib/my app.yaml'}
  - {chaos: {file: lib/f.yaml}}
  - {helm: {chart: lib/c, values: [lib/v.yaml]}}
  - {etcd: {restore: /s.db}}
  - {forEach: node-*, steps: [{kubectl: cordon $node}]}
`)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := string(format.Encode(included)), string(format.Encode(plain)); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestMistakesOfIncludesHaveTheirPlace(t *testing.T) {
	const include, good = "  - {include: lib/a.yaml}\n", "steps: [{kubectl: get pods}]"
	for _, c := range []struct{ steps, a, b, want string }{
		{include, "steps: [{include: b.yaml}]", "steps: [{include: a.yaml}]", "lib/b.yaml:3: steps[0].include: lib/a.yaml includes itself"},
		{include, "values: [x]\nsteps: [{wait: $x}]", "", "test.yaml:6: spec.steps[0].with: the value x is missing, which lib/a.yaml:3"},
		{"  - {include: lib/a.yaml, with: {x: 1}}", good, "", "test.yaml:6: spec.steps[0].with.x: lib/a.yaml has no such value"},
		{"  - {include: lib/a.yaml, with: {x: 1}}", "values: [x]\n" + good, "", "lib/a.yaml:3: values: no step uses $x"},
		{"  - {include: lib/a.yaml, mayFail: true}", good, "", "test.yaml:6: spec.steps[0]: only with, at and after"},
		{"  - {include: lib/a.yaml, after: x}", good, "", "test.yaml:6: spec.steps[0].after: no earlier step"},
		{"  - {kubectl: get pods, with: {x: 1}}", "", "", "test.yaml:6: spec.steps[0].with: only valid with include"},
		{"  - {include: ../a.yaml}", "", "", "test.yaml:6: spec.steps[0].include: ../a.yaml: a scenario reads files below"},
		{"  - {include: lib/c.yaml}", "", "", "test.yaml:6: spec.steps[0].include: lib/c.yaml: no such file"},
		{include, "steps: []", "", "lib/a.yaml:1: steps: want at least one step"},
		{include, "steps:\n- {kubctl: get pods}", "", "lib/a.yaml:4: steps[0].kubctl: unknown field"},
		{include, "steps:\n- {kubectl: get pods}\n- {kubectl: frob}", "", "lib/a.yaml:5: steps[1].kubectl: "},
		{include + "  - {kubectl: frob}", "steps: [{kubectl: get pods}, {kubectl: get nodes}]", "", "test.yaml:7: spec.steps[1].kubectl: "},
		{"  - {forEach: node-*, steps: [{include: lib/a.yaml}]}", "steps: [{kubectl: frob}]", "", "lib/a.yaml:3: steps[0] for node-0"},
		{include + "  vary: {nodes: [3, 3]}", good, "", "test.yaml:7: spec.vary.nodes: want a list of different values"},
	} {
		s, err := loadWithSteps(t, c.steps, c.a, c.b)
		if err == nil {
			err = planning.Check(s)
		}
		if err == nil || !strings.HasPrefix(err.Error(), c.want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: got %v, want only %s", c.steps, err, c.want)
		}
	}
}

func TestVariantsAreAllCombinations(t *testing.T) {
	s, err := parseSpec("  vary: {rate: [1, 2], nodes: [3, 4], replicas: [5, 6]}\n  steps: [{kubectl: get pods}]")
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, v := range s.Variants(func(name string) bool { return name == "replicas" }) {
		got = append(got, v.Title()+v.Spec.Steps[0].Name)
		v.Spec.Steps[0].Name = " shares its steps"
	}
	want := []string{"test nodes=3 rate=1", "test nodes=3 rate=2", "test nodes=4 rate=1", "test nodes=4 rate=2"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
