package drill

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// brokenObjects cannot be read, are refused, or never work.
var brokenObjects = map[string]string{
	"unknown field":        with(settings, "data:", "date:"),
	"wrong type":           with(settings, "{a: b}", "7"),
	"no name":              with(settings, "name: settings, ", ""),
	"no kind":              "\n---\na: b",
	"removed version":      with(migration, "batch/v1", "extensions/v1beta1"),
	"too many pods":        with(migration, "spec: {template", "spec: {parallelism: 99999999, template"),
	"invalid field":        with(migration, "Never", "Always"),
	"invalid namespace":    with(settings, "default", "No_"),
	"late namespace":       with(settings, "default", "late") + "\n---\n{apiVersion: v1, kind: Namespace, metadata: {name: late}}",
	"invalid Service name": with(shop[strings.Index(shop, "\n---"):], "name: web,", "name: '${NAME}',"),
	"unknown scheduler":    with(migration, "Never", "Never, schedulerName: other"),
	"inline volume":        with(migration, "Never", "Never, volumes: [{name: s, csi: {driver: example.com}}]"),
	"larger than any node": with(migration, "image:", "resources: {requests: {cpu: 48}}, image:"),
}

// firstRunOfChange deploys a change, without any trial.
func firstRunOfChange(t *testing.T, old, present tree) *drill {
	t.Helper()
	o := Options{Seed: 1}
	d, err := begin(t.Context(), changeOfTrees(t, old, present), o)
	if err == nil {
		err = d.survey(t.Context())
	}
	if err == nil {
		d, err = d.withFurtherAssumptions(t.Context(), o)
	}
	if err != nil {
		t.Fatal(err)
	}
	if !d.hasOldVersion() {
		t.Fatalf("the old version is not used: %q", d.scenario.Notes)
	}
	return d
}

func checkFirstRun(t *testing.T, name string, old, present tree, fails bool) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		t.Parallel()
		r := firstRunOfChange(t, old, present).finish()
		if text := textOf(t, r); (len(r.Findings) > 0) != fails {
			t.Errorf("want a failure: %v\n%s", fails, text)
		}
	})
}

func TestWhatIsBrokenInBothVersionsFailsNoChange(t *testing.T) {
	updated := with(shop, "web:1", "web:2")
	for name, broken := range brokenObjects {
		checkFirstRun(t, name, plain(shop+broken), plain(updated+broken), false)
		checkFirstRun(t, name+" in Flux", withFlux("prune: true", shop+broken), withFlux("prune: true", updated+broken), false)
		checkFirstRun(t, name+" in a chart", tree{"chart": shop + broken}, tree{"chart": updated + broken}, false)
	}
	for _, event := range []string{"pre-install", "pre-upgrade"} {
		for _, name := range []string{"invalid field", "unknown scheduler"} {
			hook := with(brokenObjects[name], "namespace: default", "annotations: {helm.sh/hook: "+event+"}")
			checkFirstRun(t, event+" with "+name, tree{"chart": shop + hook}, tree{"chart": updated + hook}, false)
		}
	}
	hook := with(brokenObjects["unknown scheduler"], "name: migrate, namespace: default",
		"generateName: m-, annotations: {argocd.argoproj.io/hook: PreSync}")
	checkFirstRun(t, "hook of Argo CD", withArgo("", "", shop+hook), withArgo("", "", updated+hook), false)
}

func TestChangesOfWhatIsSetAside(t *testing.T) {
	invalid := shop + brokenObjects["invalid field"]
	needy := with(migration, "image:", "envFrom: [{secretRef: {name: outside}}], image:")
	reads := with(shop, "env: []", "envFrom: [{configMapRef: {name: settings}}]")
	checkFirstRun(t, "same mistake", plain(invalid), plain(with(invalid, "web:1", "web:2")), false)
	checkFirstRun(t, "further mistake", plain(invalid), plain(with(invalid, "name: migrate, image", "name: M, image")), true)
	checkFirstRun(t, "other object", plain(invalid), plain(with(invalid, "matchLabels: {app: web}", "matchLabels: {track: one}")), true)
	checkFirstRun(t, "repair", plain(invalid), plain(shop+migration), false)
	checkFirstRun(t, "repair of a user", plain(shop+with(needy, "batch/v1", "batch/v0")), plain(shop+needy), false)
	checkFirstRun(t, "name in a comment", plain(shop+"\n---\n[ # no settings"), plain(reads), true)
	const checked = "prune: true, healthChecks: [{apiVersion: batch/v1, kind: Job, name: migrate, namespace: default}]"
	job := shop + with(migration, "Never", "Sometimes")
	checkFirstRun(t, "health check", withFlux(checked, job), withFlux(checked, with(job, "replicas: 3", "replicas: 4")), false)
	checkFirstRun(t, "new user", plain(shop+brokenObjects["wrong type"]), plain(reads+brokenObjects["wrong type"]), false)
}

func TestOldWorkloadsGetTheirNodesDriversAndVolumes(t *testing.T) {
	const template = "volumeClaimTemplates: [{metadata: {name: d}, spec: " +
		"{storageClassName: '', accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]"
	old := with(shop, "Deployment", "StatefulSet", "replicas: 3", "replicas: 2\n  "+template, "env: []", "resources: {requests: {cpu: 48}}",
		"      containers:", "      volumes: [{name: s, csi: {driver: example.com}}]\n      containers:")
	d := firstRunOfChange(t, plain(old), plain(with(old, "web:1", "web:2")))
	if r := d.finish(); len(r.Findings)+len(d.options.change.Unready) > 0 {
		t.Errorf("unready: %v\n%s", d.options.change.Unready, textOf(t, r))
	}
}

func TestNodesOfTheManifestsExist(t *testing.T) {
	old := with(shop, "      containers:", "      nodeSelector: {disk: ssd}\n      containers:") +
		"\n---\n{apiVersion: v1, kind: Node, metadata: {name: a.example.com, labels: {disk: ssd}}}"
	updated := with(old, "web:1", "web:2")
	checkFirstRun(t, "new image", withArgo("", "", old), withArgo("", "", updated), false)
	checkFirstRun(t, "lost label", withArgo("", "", old), withArgo("", "", with(updated, "labels: {disk: ssd}", "labels: {}")), true)
}

func TestAnObjectThatCannotBeAppliedTwiceFailsNoChange(t *testing.T) {
	stored := withVolume("strategy: {type: Recreate}", "")
	unset := with(stored, "accessModes:", "storageClassName: null, accessModes:")
	checkFirstRun(t, "in both", plain(unset), plain(unset+settings), false)
	labelled := with(unset, "PersistentVolumeClaim\nmetadata: {", "PersistentVolumeClaim\nmetadata: {labels: {chart: v2}, ")
	checkFirstRun(t, "with another label", plain(unset), plain(labelled), false)
	checkFirstRun(t, "new", plain(stored), plain(unset), true)
}

func TestANewSelectorNamesItsLabel(t *testing.T) {
	selecting := with(migration, "Never", "Never, nodeSelector: {team: ops}")
	checkFirstRuns(t, nil, []changeCase{
		{name: "job", old: plain(shop), present: plain(shop + selecting), says: "nodes with the label team=ops"},
	})
}

// readChange returns the notes about what is set aside, and whether the versions are the same.
func readChange(t *testing.T, old, present tree) (notes []string, same bool, err error) {
	t.Helper()
	oldRoot, root := old.write(t), present.write(t)
	files := []string{filepath.Join(root, "app.yaml")}
	o := manifests.Options{GitOps: &gitops.Options{Sources: map[string]string{"shop": root}}}
	if present["kustomization.yaml"] != "" {
		files, o.Kustomizations = nil, []string{root}
	}
	version := change.OldVersion{Name: "main", Path: func(path string) string { return strings.Replace(path, root, oldRoot, 1) }}
	s, err := scenarios.FromChange(files, o, version)
	if err != nil {
		return nil, false, err
	}
	if blocked := change.VersionsOf(s).Blocked(); len(blocked) > 0 { // It fails the drill too.
		return nil, false, errors.New(blocked[0].Text)
	}
	for _, n := range s.AllNotes() {
		if n.Code == change.CodeSetAside {
			notes = append(notes, n.Message)
		}
	}
	return notes, scenarios.SameObjects(files, o, version), planning.Check(s)
}

func (files tree) and(path, text string) tree { return api.With(files, path, text) }

func TestOnlyOldMistakesInFilesAreSetAside(t *testing.T) {
	flux := func(fields string) tree { return withFlux("prune: true, "+fields, shop) }
	for name, version := range map[string]func(word string) tree{
		"syntax":        func(word string) tree { return plain(shop + "\n---\n{" + word) },
		"unknown field": func(word string) tree { return plain(with(shop, "env:", word+":")) },
		"resource": func(word string) tree {
			return plain(shop).and("kustomization.yaml", "resources: [app.yaml, "+word+"]")
		},
		"kustomization":   func(word string) tree { return plain(shop).and("kustomization.yaml", "{"+word) },
		"file of Flux":    func(word string) tree { return flux("").and("apps/b.yaml", "{"+word) },
		"file of Argo CD": func(word string) tree { return withArgo("", "", shop).and("apps/b.yaml", settings+"{"+word) },
		"unit":            func(word string) tree { return flux("").and("apps/kustomization.yaml", "{"+word) },
		"field of a unit": func(word string) tree { return flux(word + ": 1") },
		"dependency":      func(word string) tree { return flux("dependsOn: [{name: shop}, {name: " + word + "}]") },
		"health check":    func(word string) tree { return flux("healthChecks: [{kind: Deployment, name: " + word + "}]") },
	} {
		t.Run(name, func(t *testing.T) {
			if notes, same, err := readChange(t, version("one"), version("one")); len(notes) != 1 || !same || err != nil {
				t.Errorf("the same mistake: notes %q, same %v, error %v", notes, same, err)
			}
			if _, _, err := readChange(t, version("one"), version("two")); err == nil {
				t.Error("another mistake is no error")
			}
		})
	}
}

type toolError struct{ error }

func (toolError) OfEnvironment() bool { return true }

func TestAMissingToolIsNeverSetAside(t *testing.T) {
	missing := toolError{errors.New("no helm")}
	o := manifests.Options{Chart: tree{"chart": shop}.write(t)}
	o.Helm = func(manifests.ChartRequest) (manifests.RenderedChart, error) {
		return manifests.RenderedChart{}, missing
	}
	old := change.OldVersion{Name: "main", Path: filepath.Clean}
	if _, err := scenarios.FromChange(nil, o, old); !errors.Is(err, missing) || scenarios.SameObjects(nil, o, old) {
		t.Errorf("got %v, want the tool's error and no comparison", err)
	}
}
