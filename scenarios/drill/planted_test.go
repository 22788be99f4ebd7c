package drill_test

import (
	"flag"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// thorough selects more seeds, larger inputs and all trials. The build tag long sets it.
var thorough bool

var firstSeed = flag.Uint64("planted.seed", 1, "the first seed of generated inputs; -artifacts keeps their files")

func TestSoundInputsHaveNoFinding(t *testing.T) {
	for _, f := range allForms {
		forSeeds(t, string(f), func(t *testing.T, seed uint64, random *rand.Rand) {
			in := generate(random, f, 3+random.IntN(3))
			if !thorough {
				in.nodes = 3
			}
			r := runDrill(t, in.scenario(t), drill.Options{Seed: seed, Strict: true})
			if r.Failed() || len(r.Causes) > 0 || len(r.Findings) > 0 {
				t.Errorf("want no finding:\n%s", shown(t, r))
			}
		})
	}
}

func TestAPlantedWeaknessComesFirstAndItsPatchRemovesIt(t *testing.T) {
	for _, w := range weaknesses {
		forSeeds(t, w.name, func(t *testing.T, seed uint64, random *rand.Rand) {
			o, size := drill.Options{Seed: seed, TryFixes: true}, 1+random.IntN(3)
			if !thorough {
				size, o.Skip = 0, func(kind drill.TrialKind) bool { return !slices.Contains(w.trials, kind) }
			}
			in := generate(random, w.forms[random.IntN(len(w.forms))], size)
			weak := w.plant(in)
			r := runDrill(t, in.scenario(t), o)
			if wanted := w.missingIn(r, weak.workload()); wanted != "" {
				t.Fatalf("%s, given as %s: want %s:\n%s", weak.workload(), in.form, wanted, shown(t, r))
			}
			if !w.patch {
				return
			}
			// Without Options.Before, a weakness that the patch leaves in a cluster still fails.
			o.TryFixes, o.Strict = false, w.warning
			if after := runDrill(t, in.patched(t, weak, r), o); after.Failed() {
				t.Errorf("given as %s, the drill fails with the patch:\n%s\nwithout it:\n%s", in.form, shown(t, after), shown(t, r))
			}
		})
	}
}

// missingIn returns the first expectation that a result does not meet, or "".
func (w *weakness) missingIn(r *drill.Result, workload string) string {
	switch {
	case len(r.Causes) == 0 || r.Causes[0].Kind != w.kind:
		return fmt.Sprintf("the cause %v first", w.kind)
	case !w.ofCluster && !slices.Contains(r.Causes[0].Workloads, workload):
		return "the workload in the first cause"
	case r.Causes[0].Warning != w.warning || r.Failed() == w.warning:
		return fmt.Sprintf("Warning to be %t and Failed to be %t", w.warning, !w.warning)
	case slices.ContainsFunc(r.Causes[1:], func(c *drill.Cause) bool { return !c.Warning }):
		return "no other failing cause"
	case w.patch && len(r.Causes[0].Fixes) == 0:
		return "a fix"
	}
	return ""
}

// forSeeds runs a subtest for each seed. Its random numbers depend only on the name and the seed.
func forSeeds(t *testing.T, name string, test func(*testing.T, uint64, *rand.Rand)) {
	count := uint64(1)
	if thorough {
		count = 2
	}
	for seed := *firstSeed; seed < *firstSeed+count; seed++ {
		t.Run(fmt.Sprint(name, "/", seed), func(t *testing.T) {
			t.Parallel()
			test(t, seed, rand.New(rand.NewPCG(seed, uint64(crc32.ChecksumIEEE([]byte(name))))))
		})
	}
}

func (in *input) scenario(t *testing.T) *scenarios.Scenario {
	t.Helper()
	o := in.manifestOptions(t)
	if in.form == asDump {
		return o.Cluster
	}
	s, err := scenarios.FromManifests([]string{writeFile(t, "app.yaml", manifestsOf(in.apps...))}, o)
	noError(t, err)
	return s
}

// patched returns the input with a kustomize component. For a dump, only the manifests of the weak workload are applied.
func (in *input) patched(t *testing.T, weak *app, r *drill.Result) *scenarios.Scenario {
	t.Helper()
	for _, fix := range r.Causes[0].Fixes {
		if strings.Contains(fix.Caveat, "must also be deleted from the cluster") {
			in.deleted = append(in.deleted, weak.budgetNamed(fix.Object.Name))
		}
	}
	o, apps := in.manifestOptions(t), in.apps
	if in.form == asDump {
		apps = []*app{weak}
	}
	writeFile(t, "app.yaml", manifestsOf(apps...))
	folder := filepath.Dir(writeFile(t, "kustomization.yaml", "resources: [app.yaml]\ncomponents: [patches]\n"))
	noError(t, r.WritePatches(filepath.Join(folder, "patches")))
	o.Kustomizations = []string{folder}
	s, err := scenarios.FromManifests(nil, o)
	noError(t, err)
	return s
}

func (in *input) manifestOptions(t *testing.T) manifests.Options {
	t.Helper()
	if in.form == onDefault {
		return manifests.Options{Nodes: in.nodes, CreateNamespaces: true}
	}
	cluster, err := compose.FromCluster(writeFile(t, "cluster.yaml", in.dump()), compose.ClusterOptions{})
	noError(t, err)
	return manifests.Options{Cluster: cluster, CreateNamespaces: in.form == onNodes}
}

func runDrill(t *testing.T, s *scenarios.Scenario, o drill.Options) *drill.Result {
	t.Helper()
	r, err := drill.Run(t.Context(), s, o)
	noError(t, err)
	if r.NotReady != nil {
		t.Fatalf("the input does not become ready:\n%s", shown(t, r))
	}
	return r
}

func shown(t *testing.T, r *drill.Result) string {
	t.Helper()
	var text strings.Builder
	for _, c := range r.Causes {
		fmt.Fprintf(&text, "cause %v of %v\n", c.Kind, c.Workloads)
	}
	noError(t, r.Sheet().WriteTerminal(&text, sheet.Screen{Width: 160}))
	return text.String()
}

func writeFile(t *testing.T, name, text string) (path string) {
	t.Helper()
	path = filepath.Join(t.ArtifactDir(), name)
	noError(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
