package clusterloader

import (
	"errors"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
)

const deployment = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{.Name}}
  labels: {group: test}
spec:
  replicas: {{.Replicas}}
  selector:
    matchLabels:
      name: {{.Name}}
  template:
    metadata:
      labels:
        group: test
        name: {{.Name}}
    spec:
      containers:
      - name: main
        image: {{.ImageRegistry}}/pause:3.10
        resources:
          requests:
            cpu: {{DefaultParam .CPU "1m"}}
`

const configMap = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{.Name}}\n"

// load writes a test with its templates into a folder and reads it. more has further files as pairs of name and content.
func load(t *testing.T, o Options, config string, more ...string) ([]*benchmark.Benchmark, error) {
	t.Helper()
	folder := t.TempDir()
	files := append([]string{"config.yaml", config, "deployment.yaml", deployment, "configmap.yaml", configMap}, more...)
	for i := 0; i < len(files); i += 2 {
		if err := os.WriteFile(filepath.Join(folder, files[i]), []byte(files[i+1]), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for i, name := range o.Overrides {
		o.Overrides[i] = filepath.Join(folder, name)
	}
	return Load(filepath.Join(folder, "config.yaml"), o)
}

func TestMistakesHaveTheLineOfTheTemplate(t *testing.T) {
	const head = "{{range Loop 5}}\n# a line\n{{end}}\ntuningSets: [{name: all, parallelismLimitedLoad: {parallelismLimit: 1}}]\nsteps:\n"
	phase := func(replicas, object string) string {
		return "- phases:\n  - tuningSet: all\n    namespaceRange: {min: 1, max: 1}\n    replicasPerNamespace: " + replicas + "\n    objectBundle:\n    - " + object
	}
	measure := func(text string) string { return "- measurements:\n  - Identifier: a\n    " + text }
	for _, c := range []struct {
		name, steps, file string
		line              int
		field, what       string
	}{
		{"tuning set", "- phases:\n  - tuningSet: none", "config.yaml", 7, "steps[0].phases[0].tuningSet", "not among"},
		{"type", phase("many", "basename: a"), "config.yaml", 9, "steps[0].phases[0].replicasPerNamespace", "want a number"},
		{"billion", phase("1000000000", "{basename: a, objectTemplatePath: configmap.yaml}"), "config.yaml", 11, "", "at most 1000000"},
		{"pods", phase("1000", "{basename: a, objectTemplatePath: deployment.yaml, templateFillMap: {Replicas: 5000}}"), "config.yaml", 11, "", "Fauxkube's limit"},
		{"missing file", phase("1", "{basename: a, objectTemplatePath: none.yaml}"), "config.yaml", 11, "", "no such file"},
		{"file outside", phase("1", "{basename: a, objectTemplatePath: ../other.yaml}"), "config.yaml", 11, "", "--allow-files"},
		{"kind", phase("1", "{basename: a, objectTemplatePath: widget.yaml}"), "config.yaml", 11, "", "Widget"},
		{"method", measure("Method: Sleeep"), "config.yaml", 8, "steps[0].measurements[0].method", "did you mean Sleep?"},
		{"parameter", measure("Method: Sleep"), "config.yaml", 7, "steps[0].measurements[0].params", "needs the parameter duration"},
		{"not started", measure("Method: PodStartupLatency\n    Params: {action: gather}"), "config.yaml", 9, "", "no earlier step starts"},
		{"function", "- name: {{DivideInt 1 0}}", "config.yaml", 6, "", "division by zero"},
		{"long list", "{{Loop 1000000000}}", "config.yaml", 6, "", "in all"},
		{"long loop", "{{range 1000000000}}{{end}}", "config.yaml", 6, "", "turns of loops"},
		{"syntax", "- name: a\n\tphases: []", "config.yaml", 7, "", "tab"},
		{"recursion", "- module: {path: /loop.yaml}", "loop.yaml", 2, "steps[0]", "nested at most"},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := load(t, Options{Nodes: 1}, head+c.steps+"\n", "loop.yaml", "steps:\n- module: {path: loop.yaml}\n", "widget.yaml", "apiVersion: a.b/v1\nkind: Widget\n")
			var e *format.Error
			if !errors.As(err, &e) || filepath.Base(e.File) != c.file || e.Line != c.line || c.field != "" && e.Field != c.field || !strings.Contains(e.What, c.what) {
				t.Errorf("got %v, want %s:%d: %s: ...%s...", err, c.file, c.line, c.field, c.what)
			}
		})
	}
}

func TestTemplateFunctions(t *testing.T) {
	for text, want := range map[string]string{
		`{{DivideInt 7 2}} {{DivideFloat 7 2}} {{MultiplyInt 5 0.5 3}} {{AddInt 1 "2" 3.9}}`:  "3 3.5 7 6",
		`{{SubtractInt 1 3}} {{MinInt 3 1 2}} {{MaxFloat 0.5 0.25}} {{Mod 7 4}} {{Ceil 1.2}}`: "-2 1 0.5 3 2",
		`{{DefaultParam .None 1}} {{DefaultParam false 1}} {{IfThenElse (lt 1 2) "a" "b"}}`:   "1 false a",
		`{{StructuralData "a: b"}} {{StructuralData (Loop 2)}} {{ApplyInjectionDetection 1}}`: "a: b [0 1] 1",
		`{{Loop 3}} {{Seq 2}} {{StringSplit "a,b"}} {{Concat "A" "b" | Lowercase}}`:           "[0 1 2] [0 0] [a b] ab",
		`{{RandIntRange 3 5}} {{RandIntRange 5 3}} {{RandInt 9}} {{len (RandData 12)}}`:       "5 5 9 12",
		`{{eq (RandDataWithSeed 9 "a") (RandDataWithSeed 9 "a")}} {{YamlQuote "a\nb" 1}}`:     "true |-\n    a\n    b\n  ",
	} {
		ts := templates{read: func(string) ([]byte, error) { return []byte(text), nil }, random: func(n int64) int64 { return n - 1 }}
		if doc, err := ts.render("t"); err != nil || string(doc.text) != want {
			t.Errorf("%s: got %+v, %v; want %q", text, doc, err, want)
		}
	}
}

func TestVariablesComeFromModulesOverridesAndTheEnvironment(t *testing.T) {
	const module = "steps:\n- name: {{.A}} {{.B}} {{.C}} {{AddInt .CL2_D .Nodes}} {{.HOME}}\n  typo: 1\n  measurements: [{Method: Sleep, Identifier: s, Params: {duration: 1s}}]\n"
	files := []string{"m.yaml", module, "1.yaml", "{A: first, B: first, C: first}", "2.yaml", "{B: second}", "3.yaml", "{CL2_D: 1}"}
	const config = "steps:\n- module: {path: m.yaml, params: {C: module}}\n"
	environment := []string{"CL2_D=5", "HOME=secret"}
	all, err := load(t, Options{Nodes: 2, Overrides: []string{"1.yaml", "2.yaml"}, Environment: environment}, config, files...)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := all[0].Steps[1].Name, "01 first second module 7 <no value>"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if last := all[0].Notes[len(all[0].Notes)-1]; last.Code != codeIgnored || last.Subject != "m.yaml:3" {
		t.Errorf("the unknown field has the note %+v", last)
	}
	if _, err := load(t, Options{Overrides: []string{"3.yaml"}, Environment: environment}, config, files...); err == nil {
		t.Error("a variable with two values was accepted")
	}
}

func TestSuitesHaveOverridesOfTheirOwn(t *testing.T) {
	const test = "name: t\nsteps:\n- name: {{DefaultParam .A \"plain\"}}\n  measurements: [{Method: Sleep, Identifier: s, Params: {duration: 1s}}]\n"
	const suite = "- identifier: one\n  configPath: t.yaml\n- identifier: two\n  configPath: t.yaml\n  overridePaths: [a.yaml]\n"
	all, err := load(t, Options{}, suite, "t.yaml", test, "a.yaml", "A: changed")
	if err != nil {
		t.Fatal(err)
	}
	if len(all) != 2 || all[1].Name != "t-two" || all[0].Steps[1].Name != "01 plain" || all[1].Steps[1].Name != "01 changed" || all[0].Inputs == all[1].Inputs {
		t.Errorf("got %+v and %+v", all[0], all[1])
	}
}

func TestQuantilesAreThoseOfPrometheus(t *testing.T) {
	b := buckets{[]float64{.1, 1, math.Inf(1)}, []int64{50, 95, 100}}
	if got, want := b.latency(), (latency{100 * time.Millisecond, 900 * time.Millisecond, time.Second}); (got.Perc90-want.Perc90).Abs() > 1 || got.Perc50 != want.Perc50 || got.Perc99 != want.Perc99 {
		t.Errorf("got %v, want %v", got, want)
	}
	// One slow value is in two windows of a minute, and then in none.
	var r rule
	for _, cumulative := range [][]int64{{0, 0, 0}, {0, 0, 1}, {1, 1, 2}, {2, 2, 3}, {3, 3, 4}} {
		r.evaluate(buckets{b.bounds, cumulative}, time.Minute)
	}
	if all, last := r.worst(time.Hour).Perc99, r.worst(time.Minute).Perc99; all != time.Second || last != 99*time.Millisecond {
		t.Errorf("got %v over all windows and %v over the last two", all, last)
	}
}
