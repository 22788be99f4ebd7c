package drill

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// tree has the files of a version by their paths.
type tree map[string]string

func (files tree) write(t *testing.T) string {
	t.Helper()
	root := t.TempDir()
	for name, text := range files {
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

// changeOfTrees returns the scenario that deploys app.yaml of the present tree over that of the old one. A tree with the file chart
// is a chart instead, whose only template that is.
func changeOfTrees(t *testing.T, old, present tree) *scenarios.Scenario {
	t.Helper()
	oldRoot, root := old.write(t), present.write(t)
	files := []string{filepath.Join(root, "app.yaml")}
	o := manifests.Options{GitOps: &gitops.Options{Sources: map[string]string{"shop": root}}}
	o.GitOps.Render = renderFolders
	if present["chart"] != "" {
		files, o.Chart, o.Helm = nil, root, renderTemplate
	}
	inOld := func(path string) string { return strings.Replace(path, root, oldRoot, 1) }
	s, err := scenarios.FromChange(files, o, change.OldVersion{Name: "main", Path: inOld})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// renderTemplate knows the variables $VERSION and $REVISION.
func renderTemplate(r manifests.ChartRequest) (manifests.RenderedChart, error) {
	text, err := os.ReadFile(filepath.Join(r.Chart, "chart"))
	version := "v1"
	if r.NextVersion {
		version = "v2"
	}
	text = []byte(strings.ReplaceAll(string(text), "$REVISION", strconv.Itoa(r.Revisions+1)))
	var all string
	for document := range strings.SplitSeq(strings.ReplaceAll(string(text), "$VERSION", version), "\n---\n") {
		folder := "templates"
		if strings.Contains(document, "# in crds") {
			folder = "crds"
		}
		all += "---\n# Source: shop/" + folder + "/all.yaml\n" + document + "\n"
	}
	return manifests.RenderedChart{Manifests: []byte(all), Release: "shop", HelmMajor: 3}, err
}

func drillChange(t *testing.T, s *scenarios.Scenario, o Options) *Result {
	t.Helper()
	o.Seed, o.DeployAgain = 1, true
	r, err := Run(t.Context(), s, o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// verdictOf returns the codes of the findings that fail, and then those of the defects that are new.
func verdictOf(r *Result) (codes []string) {
	for _, f := range r.Findings {
		if f.Excuse == "" && !f.Undecided {
			codes = appendNew(codes, string(f.Code))
		}
	}
	for i := range r.Notes {
		if n := &r.Notes[i]; n.IsDefect() {
			codes = appendNew(codes, "defect "+string(n.Code))
		}
	}
	return codes
}

func textOf(t *testing.T, r *Result) string {
	t.Helper()
	var text bytes.Buffer
	if err := r.Sheet().WriteTerminal(&text, sheet.Screen{Width: 1000}); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// shop is sound. Tests replace parts of it.
const shop = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: default}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web, track: one}}
    spec:
      containers:
      - name: web
        image: web:1
        env: []
        ports: [{name: http, containerPort: 8080}]
        readinessProbe: {httpGet: {path: /, port: http}, initialDelaySeconds: 20}
        lifecycle: {preStop: {sleep: {seconds: 5}}}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: default}
spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}`

const (
	scaler = `
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec: {minReplicas: 3, maxReplicas: 9, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}`
	settings = `
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: default}
data: {a: b}`
	migration = `
---
apiVersion: batch/v1
kind: Job
metadata: {name: migrate, namespace: default}
spec: {template: {spec: {restartPolicy: Never, containers: [{name: migrate, image: "web:1"}]}}}`
	widget = `
---
apiVersion: example.com/v1
kind: Widget
metadata: {name: w}
spec: {size: 1}`
)

func with(text string, pairs ...string) string { return strings.NewReplacer(pairs...).Replace(text) }

func plain(text string) tree { return tree{"app.yaml": text} }

// withFlux returns a repository in which a Kustomization with further fields applies the text.
func withFlux(fields, text string) tree {
	const root = `
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: shop, namespace: flux-system}
spec: {url: "https://example.com/shop", interval: 1m}
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: shop, namespace: flux-system}
spec: {interval: 1m, path: ./apps, sourceRef: {kind: GitRepository, name: shop}, %s}
`
	return tree{"app.yaml": fmt.Sprintf(root, fields), "apps/shop.yaml": text}
}

type changeCase struct {
	name         string
	old, present tree
	// want is the result of verdictOf, and says a part of the output.
	want []string
	says string
}

func checkChanges(t *testing.T, cases []changeCase) {
	t.Helper()
	checkCases(t, cases, RollOut)
}

func checkCases(t *testing.T, cases []changeCase, trials ...TrialKind) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			r := drillChange(t, changeOfTrees(t, c.old, c.present), Options{Skip: allBut(trials...)})
			got, text := verdictOf(r), textOf(t, r)
			if unwrapped := strings.ReplaceAll(text, "\n  ", " "); !slices.Equal(got, c.want) || !strings.Contains(text+unwrapped, c.says) {
				t.Errorf("got %q, want %q with %q:\n%s", got, c.want, c.says, text)
			}
		})
	}
}

func TestServicesDuringAChange(t *testing.T) {
	tracked := with(shop, "selector: {app: web}, ports", "selector: {app: web, track: one}, ports")
	recreated := with(shop, "replicas: 3", "replicas: 3\n  strategy: {type: Recreate}")
	named := with(shop, "targetPort: 8080", "targetPort: http")
	renamed := strings.Replace(shop, "name: web, namespace", "name: site, namespace", 1)
	workload, _, _ := strings.Cut(shop, "\n---")
	other := with(workload, "web", "other")
	cutOff := []string{"service-cut-off"}
	checkChanges(t, []changeCase{
		{name: "new image", old: plain(shop), present: plain(with(shop, "web:1", "web:2"))},
		{name: "label that no Service selects", old: plain(shop), present: plain(with(shop, "one", "two"))},
		{name: "selected label", old: plain(tracked), present: plain(with(tracked, "one", "two")), want: cutOff, says: "its new selector"},
		{name: "number of the port", old: plain(shop), present: plain(with(shop, "8080", "9090")), want: cutOff, says: "new targetPort"},
		{name: "number of a named port", old: plain(named), present: plain(with(named, "8080", "9090"))},
		{name: "name of the port", old: plain(named), present: plain(with(named, " http", " web")), want: cutOff},
		{name: "renamed workload", old: withFlux(pruning, shop), present: withFlux(pruning, renamed), want: cutOff,
			says: "loses its old pods"},
		{name: "strategy that asks for it", old: plain(recreated), present: plain(with(recreated, "web:1", "web:2"))},
		{name: "complete removal", old: plain(shop + "\n---" + other), present: plain(other)},
	})
}

func TestChangesThatAreRefusedOrNeverReady(t *testing.T) {
	reads := with(shop, "env: []", "envFrom: [{configMapRef: {name: settings}}]")
	reselected := with(shop, "matchLabels: {app: web}", "matchLabels: {app: web, track: one}")
	expiring := with(migration, "spec: {template", "spec: {ttlSecondsAfterFinished: 3600, template")
	update := func(text string) string { return with(text, "web:1", "web:2") }
	refused := []string{"step-failed"}
	checkChanges(t, []changeCase{
		{name: "selector", old: plain(shop), present: plain(reselected), want: refused, says: "the change is refused"},
		{name: "Job", old: plain(shop + migration), present: plain(update(shop + migration)), want: refused, says: "immutable"},
		{name: "Job that expires", old: plain(shop + expiring), present: plain(update(shop + expiring))},
		{name: "Job of Flux", old: withFlux("prune: true", shop+migration), present: withFlux("prune: true", update(shop+migration)),
			want: refused},
		{name: "forced Job", old: withFlux("prune: true", shop+migration),
			present: withFlux("prune: true, force: true", update(shop+migration)), want: []string{"defect going-back-fails"}},
		{name: "removal of what pods read", old: plain(reads + settings), present: plain(reads), want: []string{"not-recovered"}},
		{name: "the same without pruning", old: withFlux("prune: false", reads+settings), present: withFlux("prune: false", reads),
			want: []string{"defect installation-fails"}},
	})
}

func TestTheOldVersionIsKnownToRun(t *testing.T) {
	needy := with(shop, "env: []", "envFrom: [{secretRef: {name: outside}}]", "      containers:",
		"      nodeSelector: {team: shop}\n      serviceAccountName: shop\n      containers:", "namespace: default", "namespace: shop")
	const recreatedOne = "replicas: 1\n  strategy: {type: Recreate}"
	single := with(shop, "replicas: 3", "replicas: 1", "lifecycle: {preStop: {sleep: {seconds: 5}}}", "")
	checkChanges(t, []changeCase{
		{name: "what both lack", old: plain(needy), present: plain(with(needy, "web:1", "web:2"))},
		{name: "new reference", old: plain(needy), present: plain(with(needy, "outside", "other")),
			want: []string{"not-ready", "missing"}, says: "other"},
		{name: "unknown kind", old: plain(shop + widget), present: plain(shop + with(widget, "size: 1", "size: 2")),
			says: "changed, but not judged: widget/w"},
		{name: "weakness that stays", old: plain(single), present: plain(with(single, "web:1", "web:2"))},
		{name: "weakness that is new", old: plain(shop), present: plain(with(shop, "lifecycle: {preStop: {sleep: {seconds: 5}}}", "")),
			want: []string{"defect drill-lost-requests"}},
		{name: "strategy that is new", old: plain(single), present: plain(with(single, "replicas: 1", recreatedOne)),
			want: []string{"all-replicas-lost"}, says: "the update strategy"},
		{name: "old version that cannot be read", old: plain("{"), present: plain(shop)},
	})
}

func TestTheDefaultClusterSuitsTheRulesOfTheOldVersion(t *testing.T) {
	inPod := func(text, field string) string {
		return with(text, "      containers:", "      "+field+"\n      containers:")
	}
	spread := inPod(shop, apart)
	single := with(shop, "replicas: 3", "replicas: 1")
	stored := inPod(single, "volumes: [{name: data, persistentVolumeClaim: {claimName: web}}]") + claim
	stored = with(stored, "env: []", "volumeMounts: [{name: data, mountPath: /data}]")
	anywhere := with(stored, "accessModes:", "storageClassName: any, accessModes:") +
		"\n---\n{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: any}, provisioner: driver.longhorn.io}"
	recreated := with(stored, "replicas: 1", "replicas: 1\n  strategy: {type: Recreate}")
	local := func(text string) string {
		return with(text, "accessModes:", "storageClassName: local-path, accessModes:")
	}
	update := func(text string) tree { return plain(with(text, "web:1", "web:2")) }
	checkFirstRun(t, "new strategy with a volume of k3s", plain(local(recreated)), update(local(stored)), false)
	never := []string{"not-ready"}
	checkChanges(t, []changeCase{
		{name: "old anti-affinity", old: plain(spread), present: update(spread)},
		{name: "new anti-affinity", old: plain(shop), present: update(spread), want: never},
		{name: "old volume", old: plain(stored), present: update(stored), says: "1 known defect"},
		{name: "old volume of no zone", old: plain(anywhere), present: update(anywhere), says: "its roll-out finishes only"},
		{
			name: "new workload on k3s", old: plain(local(recreated)), want: []string{"defect all-replicas-lost"},
			present: plain(local(recreated + "\n---" + with(recreated, "web", "db"))),
		},
		{name: "Recreate ends a stuck roll-out", old: plain(stored), present: plain(recreated)},
		{name: "old volume is named", old: plain(stored), present: update(stored), says: "its roll-out finishes only"},
		{name: "old volume is judged", old: plain(anywhere), present: update(anywhere), says: "judged 1 of 1 changed object"},
		{name: "new strategy with a volume", old: plain(recreated), present: update(stored), want: never, says: "still attached"},
	})
}

func TestGoingBackAndTheNextDeployment(t *testing.T) {
	scaled := with(shop, "env: []", "resources: {requests: {cpu: 100m}}") + scaler
	unset := with(scaled, "  replicas: 3\n", "")
	versioned := tree{"chart": with(shop, "track: one", "track: $VERSION", "matchLabels: {app: web}", "matchLabels: {track: $VERSION}")}
	labelled := tree{"chart": with(shop, "track: one", "track: $VERSION")}
	selected := tree{"chart": with(labelled["chart"], "selector: {app: web}, ports", "selector: {track: $VERSION}, ports")}
	next := []string{"defect next-deployment-fails"}
	checkChanges(t, []changeCase{
		{name: "replicas come to an autoscaler", old: plain(unset), present: plain(scaled), want: []string{"defect replicas-reset"}},
		{name: "replicas were there", old: plain(scaled), present: plain(with(scaled, "web:1", "web:2"))},
		{name: "version in a label", old: tree{}, present: labelled},
		{name: "version in a selector", old: tree{}, present: versioned, want: next, says: "field is immutable"},
		{name: "version in a Service", old: labelled, present: selected, want: next, says: "service/web without endpoints"},
	})
}

func TestOldTrialsThatAreLeftOutChangeNoResult(t *testing.T) {
	t.Parallel()
	old := with(shop, "lifecycle: {preStop: {sleep: {seconds: 5}}}", "")
	s := changeOfTrees(t, plain(old), plain(with(old, "replicas: 3", "replicas: 1")))
	o := Options{Skip: allBut(NodeLoss, Drain, RollOut)}
	few := drillChange(t, s, o)
	o.Batch.Journal, o.Batch.Head = filepath.Join(t.TempDir(), "journal"), batch.NewHead("drill", "", "test")
	all := drillChange(t, s, o)
	if got, want := textOf(t, few), textOf(t, all); got != want || !few.Failed() {
		t.Errorf("got\n%s\nwith all trials of the old version\n%s\nwant the same failure", got, want)
	}
}
