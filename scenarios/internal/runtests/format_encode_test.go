package runtests_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"go.yaml.in/yaml/v3"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/selftest/generated"
	"github.com/fauxkube/fauxkube/scenarios/library"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// sameContent compares scenarios without where their parts stand in the file.
var sameContent = cmp.Options{
	cmpopts.EquateEmpty(), cmpopts.IgnoreUnexported(format.Step{}, format.Scenario{}, format.Written{}),
	cmp.FilterPath(func(p cmp.Path) bool {
		field, ok := p.Last().(cmp.StructField)
		return ok && (strings.HasSuffix(field.Name(), "Line") || field.Name() == "Source")
	}, cmp.Ignore()),
	cmp.AllowUnexported(steps.Jobs{}),
	cmp.Comparer(func(a, b format.Raw) bool { return reflect.DeepEqual(plain(a), plain(b)) }),
}

func plain(r format.Raw) (value any) {
	if r.Node == nil {
		return nil
	}
	if err := r.Node.Decode(&value); err != nil {
		return err
	}
	return value
}

type stopper interface {
	Helper()
	Fatalf(format string, args ...any)
}

// rewrite encodes every scenario of a text and decodes the result, which must be equal.
func rewrite(t stopper, source []byte) {
	t.Helper()
	all, err := scenarios.Decode("x.yaml", source)
	if err != nil {
		t.Fatalf("%v\n%s", err, source)
	}
	for _, s := range all {
		text := format.Encode(s)
		again, err := scenarios.Decode("x.yaml", text)
		if err != nil {
			t.Fatalf("%v\n%s\nfrom\n%s", err, text, source)
		}
		if diff := cmp.Diff(s, again[0], sameContent); diff != "" {
			t.Fatalf("%s\n%s\nfrom\n%s", diff, text, source)
		}
		if twice := format.Encode(again[0]); string(twice) != string(text) {
			t.Fatalf("encoded again, it is\n%s\nnot\n%s", twice, text)
		}
	}
}

func TestLibraryIsWrittenAsItIsRead(t *testing.T) {
	for _, name := range library.Names() {
		source, err := library.Source(name)
		if err != nil {
			t.Fatal(err)
		}
		rewrite(t, source)
	}
}

func TestGeneratedScenariosAreWrittenAsTheyAreRead(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rewrite(t, []byte(rapid.Custom(generated.Draw).Draw(t, "scenario").Source))
	})
}

// Texts that YAML reads as something else, or cannot write as a block, come back as they were.
func TestAnyTextIsWrittenAsItIsRead(t *testing.T) {
	texts := rapid.OneOf(rapid.SampledFrom([]string{
		"null", "~", "yes", "1e3", "0x1F", "2026-01-01", " leading", "trailing ", "a: b", "# no comment", "- a", "a\n", "\n\na", "  a\n b\n", "a\n\n\n", "a \nb", "\ta\n", "a\r\nb", "'", "\"", "<<", "*a", "&a", "%", "@", "{}", "",
	}), rapid.StringOf(rapid.RuneFrom([]rune("ab \n\t:#-'\"{}[],&*!|>%@`é\u0085\u2028"))))
	rapid.Check(t, func(t *rapid.T) {
		text := texts.Draw(t, "text")
		s := &format.Scenario{APIVersion: format.APIVersion, Kind: format.Kind, Metadata: format.Metadata{Name: "x", Annotations: map[string]string{"a": text}}}
		s.Spec.Steps = []format.Step{{Name: "up", Manifest: text, Do: steps.Kubectl{Commands: format.Commands{"x" + text, text}}}}
		written := format.Encode(s)
		all, err := scenarios.Decode("x.yaml", written)
		if err != nil {
			t.Fatalf("%v\n%s", err, written)
		}
		got := all[0].Spec.Steps[0]
		if lines := got.Do.(steps.Kubectl).Commands; all[0].Metadata.Annotations["a"] != text || got.Manifest != text ||
			lines[0] != "x"+text || lines[1] != text {
			t.Fatalf("%q became %q, %q and %q in\n%s", text, all[0].Metadata.Annotations["a"], got.Manifest, lines, written)
		}
	})
}

// What is written reads as if a person had written it.
func TestEncodingIsTidy(t *testing.T) {
	var spec yaml.Node
	if err := yaml.Unmarshal([]byte(`{"action": "crash", "mode": "one", "duration": "4m"}`), &spec); err != nil {
		t.Fatal(err)
	}
	s := &format.Scenario{APIVersion: format.APIVersion, Kind: format.Kind, Metadata: format.Metadata{Name: "tidy"}}
	s.Spec = format.Spec{
		Seeds: format.Seeds{1, 2, 3, 7}, Timeout: format.Duration(90 * 60e9),
		Cluster: format.ClusterSpec{NodePools: []format.NodePool{{Name: "web", Count: 3, Zones: []string{"a", "b"}, Capacity: map[string]string{"cpu": "4", "memory": "8Gi"}}}},
		Steps: []format.Step{
			{Name: "up", HasAt: true, Do: steps.Kubectl{Commands: format.Commands{"apply -f -"}},
				Manifest: "apiVersion: v1\nkind: Namespace\nmetadata: {name: shop}\n"},
			{Name: "crash", After: format.After{Step: "up", Pause: format.Duration(90e9)},
				Do: steps.Chaos{Kind: "NodeChaos", Spec: format.Raw{Node: spec.Content[0]}}},
			{Do: steps.Wait("ready(get('Node', 'web-0'))"), Within: format.Duration(300e9)},
		},
	}
	const want = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: tidy}
spec:
  seeds: 1-3,7
  timeout: 1h30m
  cluster:
    nodePools: [{name: web, count: 3, zones: [a, b], capacity: {cpu: "4", memory: 8Gi}}]
  steps:
  - name: up
    at: 0s
    kubectl: apply -f -
    manifest: |
      apiVersion: v1
      kind: Namespace
      metadata: {name: shop}
  - name: crash
    after: up+1m30s
    chaos: {kind: NodeChaos, spec: {action: crash, mode: one, duration: 4m}}
  - wait: ready(get('Node', 'web-0'))
    within: 5m
`
	if got := string(format.Encode(s)); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
