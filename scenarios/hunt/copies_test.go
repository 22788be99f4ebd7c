package hunt

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
)

func TestAWrittenScenarioHasCopiesOfItsManifests(t *testing.T) {
	own, out := t.TempDir(), t.TempDir()
	configMap := func(name string) string { return "{apiVersion: v1, kind: ConfigMap, metadata: {name: " + name + "}}\n" }
	write(t, filepath.Join(own, "long.yaml"), configMap("long")+strings.Repeat("# a long definition\n", 30_000))
	write(t, filepath.Join(own, "more/a.yaml"), configMap("a"))
	secret := func(password string) string {
		return "{apiVersion: v1, kind: Secret, metadata: {name: s}, stringData: {password: " + password + "}}\n"
	}
	write(t, filepath.Join(own, "secret.yaml"), secret("opensesame"))
	write(t, filepath.Join(own, "kustomization.yaml"), "{resources: [more/a.yaml], namePrefix: x-}\n")
	write(t, filepath.Join(own, "small.yaml"), small+`  - kubectl: apply -f long.yaml
  - kubectl: [apply -f more -f secret.yaml, apply -k ., get configmap long a x-a]
`)
	all, err := scenarios.Load(filepath.Join(own, "small.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	o := mustRun(t, all[0], Options{Seeds: format.Seeds{1}, Folder: out})
	trial := o.Hunt.Plan(1)
	if strings.Contains(trial.Scenario, "a long definition") {
		t.Error("each trial contains the long manifest")
	}
	// The digest covers the values of Secrets, but no time depends on them.
	original := trial.Run(t.Context())
	write(t, filepath.Join(own, "secret.yaml"), secret("xxxxxxxxx0"))
	withStandIn := trial.Run(t.Context())
	want := withStandIn.Digest
	if withStandIn.Simulated != original.Simulated {
		t.Errorf("the trial takes %v with a stand-in, and %v with the value", withStandIn.Simulated, original.Simulated)
	}
	if err := os.RemoveAll(own); err != nil {
		t.Fatal(err)
	}
	if got := (&trials.Trial{Seed: 1, File: o.PlanPath, Scenario: read(t, o.PlanPath)}).Run(t.Context()); got.Digest != want || want == "" {
		t.Errorf("the written scenario gives %+v, and the trial the digest %q", got, want)
	}
	copies, _ := filepath.Glob(filepath.Join(out, "manifest-*"))
	for _, path := range copies {
		if strings.Contains(read(t, path), "opensesame") {
			t.Errorf("%s has the value of the Secret", path)
		}
	}
}
