package patches_test

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/causes/patches"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kustomize"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

func TestWriteOnlyAdds(t *testing.T) {
	folder, app := t.TempDir(), web("", containers)
	fixes, o := folder+"/fixes", first(app)
	put(t, folder+"/app.yaml", app)
	put(t, folder+"/kustomization.yaml", "resources: [app.yaml]\ncomponents: [fixes]\n")
	later := slices.Concat(patches.Sleep(o, 9), patches.AddBudget(o))
	err := errors.Join(patches.Write(fixes, slices.Concat(sleep5(o), spread(o), patches.AddBudget(o))), patches.Write(fixes, later))
	before := must(patches.OwnFiles(fixes))
	if err = errors.Join(err, patches.Write(fixes, later), patches.Write(fixes, nil)); err != nil || len(before) != 5 ||
		!reflect.DeepEqual(before, must(patches.OwnFiles(fixes))) {
		t.Fatalf("%v: %s", err, before)
	}
	if got, want := string(must(kustomize.Build(folders.Disk, folder))), build(t, app, "", slices.Concat(spread(o), later)); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestNamesakesOutsideTheDrillStayUnpatched(t *testing.T) {
	app := web("", containers)
	a, b := withMetadata(app, "namespace: a"), withMetadata(app, "namespace: b")
	for i, c := range []struct {
		s   *scenarios.Scenario
		own string
	}{{scenarioOf(a, manifests.Options{}), a}, {scenarioOf(app, manifests.Options{}), app}, {twinOf(app), app}} {
		if got := build(t, app+a+b, "", must(adapt(c.s, patches.Recreate(first(c.own))))); strings.Count(got, "Recreate") != 1 {
			t.Error(i, got)
		}
	}
}

func TestPatchesUseOnlyFieldsOfTheClustersVersion(t *testing.T) {
	app := web("", containers) + webhooks
	all := slices.Concat(sleep5(first(app)), spread(first(app)), patches.Spread(first(app), zone), exempt(first(webhooks)))
	for i, version := range []string{"v1.25.3", "v1.26.0", "v1.27.1-eks-1", "v1.28.2+k3s1", "v1.30.0"} {
		s := twinOf(app + "---\napiVersion: v1\nkind: Node\nmetadata: {name: old}\nstatus: {capacity: {cpu: 4, memory: 8Gi, pods: 9}, nodeInfo: {kubeletVersion: " + version + "}}\n")
		got := build(t, app, "", must(adapt(s, must(adapt(s, all)))))
		for text, want := range map[string]bool{"nodeTaintsPolicy": i > 0, "matchLabelKeys": i > 1, "not-its-own-pods": i > 2, "sleep:": i > 3, "- sleep": i <= 3, zone: true} {
			if strings.Contains(got, text) != want {
				t.Errorf("%s: has %q: want %v", version, text, want)
			}
		}
	}
}

func TestAChartWithoutNamespacesIsPatched(t *testing.T) {
	app := web("", containers)
	s := must(scenarios.FromManifests(nil, manifests.Options{Chart: "web", Namespace: "a",
		RenderChart: func([]string) ([]byte, error) { return []byte(app), nil }}))
	got := build(t, app+withMetadata(app, "namespace: b"), "", must(adapt(s, patches.Recreate(stored(app, "a")[0]))))
	if strings.Count(got, "Recreate") != 1 {
		t.Error(got)
	}
}

func TestTextsAndCaveats(t *testing.T) {
	if got := patches.Remove(first(budget))[0].Text; got != "remove the PodDisruptionBudget default/web" {
		t.Error(got)
	}
	if got := spread(first(web("", containers+", volumes: [{name: a, persistentVolumeClaim: {claimName: a}}]")))[0].Caveat; !strings.HasPrefix(got, "existing volumes") {
		t.Error(got)
	}
}
