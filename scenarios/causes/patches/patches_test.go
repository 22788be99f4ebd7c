package patches_test

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/causes/patches"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kustomize"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

const (
	host, zone = corev1.LabelHostname, corev1.LabelTopologyZone
	containers = `containers: [{name: log, image: log}, {name: web, image: web, ports: [{containerPort: 80}]}]`
	soft       = `, topologySpreadConstraints: [
  {topologyKey: rack, maxSkew: 2, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: web}}},
  {topologyKey: kubernetes.io/hostname, maxSkew: 2, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: web}}}]`
	together = `, affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: web}}}]}}`
	budget   = "---\napiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: web}\nspec: {minAvailable: 2, selector: {matchLabels: {app: web}}}\n"
	hook     = `sideEffects: None, admissionReviewVersions: [v1], clientConfig: {service: {namespace: default, name: web}},
  rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods]}]`
	webhooks = `---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: web}
webhooks:
- {name: a.example.com, failurePolicy: Ignore, ` + hook + `}
- {name: b.example.com, matchConditions: [{name: here, expression: "request.namespace == 'default'"}], ` + hook + "}\n"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func web(spec, pod string) string {
	return "---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {" + spec +
		"replicas: 2, selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {" + pod + "}}}\n"
}

func withMetadata(text, more string) string {
	return strings.ReplaceAll(text, "metadata: {name: web}", "metadata: {name: web, "+more+"}")
}

func stored(text, namespace string) (all []api.Object) {
	for _, m := range must(kubectl.ParseManifests("-", []byte(text), namespace, false, kubectl.Files{})) {
		all = append(all, registry.For(m.Resource()).Defaulted(m.Object()))
	}
	return all
}

func first(text string) api.Object { return stored(text, "default")[0] }

func sleep5(o api.Object) []patches.Patch { return patches.Sleep(o, 5) }
func spread(o api.Object) []patches.Patch { return patches.Spread(o, host) }
func allow(o api.Object) []patches.Patch {
	return patches.AllowEviction(o.(*policyv1.PodDisruptionBudget))
}
func exempt(o api.Object) []patches.Patch {
	return patches.ExemptOwnPods(o, "b.example.com", &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "default",
		Labels: labels.Set{"app": "web", "pod-template-hash": "x"}}})
}

func put(t *testing.T, path, text string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o600)); err != nil {
		t.Fatal(err)
	}
}

// build returns what kustomize makes of the component over an overlay.
func build(t *testing.T, manifests, overlay string, all []patches.Patch) string {
	t.Helper()
	folder := t.TempDir()
	put(t, folder+"/app/app.yaml", manifests)
	put(t, folder+"/app/kustomization.yaml", "resources: [app.yaml]\n"+overlay)
	put(t, folder+"/kustomization.yaml", "resources: [app]\ncomponents: [fixes]\n")
	if err := patches.Write(folder+"/fixes", all); err != nil {
		t.Fatal(err)
	}
	return string(must(kustomize.Build(folders.Disk, folder)))
}

func scenarioOf(text string, o manifests.Options) *scenarios.Scenario {
	o.Stdin, o.CreateNamespaces = []byte(text), true
	return must(scenarios.FromManifests([]string{"-"}, o))
}

func encoded(objects ...api.Object) string {
	var all []string
	for _, o := range objects {
		all = append(all, string(must(api.Encode(o))))
	}
	slices.Sort(all)
	return strings.Join(all, "\n")
}

func TestCandidates(t *testing.T) {
	preStop := func(hook string) string {
		return web("", "containers: [{name: web, image: web, lifecycle: {preStop: "+hook+"}}]")
	}
	const recreate, longer = "strategy: {type: Recreate}, ", "lengthen the sleep of the preStop hook to 5s"
	onHost := func(readOnly string) string {
		return "containers: [{name: a, image: a, volumeMounts: [{name: a, mountPath: /a, readOnly: " + readOnly + "}]}], volumes: [{name: a, hostPath: {path: /a}}]"
	}
	plain := web("", containers)
	for _, c := range []struct {
		manifest string
		propose  func(api.Object) []patches.Patch
		want     string
	}{
		{plain, sleep5, "add a preStop hook that sleeps for 5s"},
		{web("", containers+", terminationGracePeriodSeconds: 3"), sleep5, "add a preStop hook that sleeps for 5s, and raise the grace period to 8s"},
		{preStop("{sleep: {seconds: 1}}"), sleep5, longer},
		{preStop("{exec: {command: [/bin/sh, -c, sleep 2]}}"), sleep5, longer},
		{preStop("{exec: {command: [sleep, 1m]}}"), sleep5, ""},
		{preStop("{exec: {command: [sh, -c, sleep 2; quit]}}"), sleep5, ""},
		{withMetadata(plain, "labels: {addonmanager.kubernetes.io/mode: Reconcile}"), sleep5, ""},
		{withMetadata(plain, "ownerReferences: [{apiVersion: a.io/v1, kind: A, name: a, uid: a}]"), spread, ""},
		{plain, spread, "spread its pods over " + host},
		{web("", containers+soft+together), spread, ""},
		{plain, patches.MakeWay, "roll out with maxUnavailable: 1; roll out with maxUnavailable: 1 and maxSurge: 0"},
		{web("strategy: {rollingUpdate: {maxSurge: 1}}, ", containers), patches.Recreate, "roll out with the strategy Recreate"},
		{plain, patches.OneByOne, ""},
		{web(recreate, containers), patches.OneByOne,
			"roll out with maxUnavailable: 0 and maxSurge: 1; roll out with maxUnavailable: 1 and maxSurge: 0"},
		{web(recreate, containers+", volumes: [{name: a, persistentVolumeClaim: {claimName: a}}]"), patches.OneByOne, ""},
		{web(recreate, onHost("false")), patches.OneByOne, ""},
		{web(recreate, onHost("true")), patches.OneByOne,
			"roll out with maxUnavailable: 0 and maxSurge: 1; roll out with maxUnavailable: 1 and maxSurge: 0"},
		{budget, allow, "replace minAvailable with maxUnavailable: 1"},
		{webhooks, exempt, "add a match condition that exempts new pods with app=web in the namespace default"},
		{strings.Replace(webhooks, "'default'", "'hash-text-0123456789abcdef'", 1), exempt, ""},
	} {
		o := first(c.manifest)
		var texts []string
		for _, p := range c.propose(o) {
			texts = append(texts, p.Text)
			result := must(patches.Result(p))
			if got := encoded(first(build(t, c.manifest, "", []patches.Patch{p}))); got != encoded(result) {
				t.Errorf("%s: kustomize gives\n%s\nwant\n%s", p.Text, got, encoded(result))
			}
			if slices.ContainsFunc(c.propose(result), func(q patches.Patch) bool { return q.YAML() == p.YAML() }) {
				t.Errorf("%s: proposed again", p.Text)
			}
		}
		if got := strings.Join(texts, "; "); got != c.want || encoded(o) != encoded(first(c.manifest)) {
			t.Errorf("got %q, want %q and an unmodified object:\n%s", got, c.want, c.manifest)
		}
	}
}

// several returns patches for the first Deployment and the first budget.
func several(objects []api.Object) []patches.Patch {
	of := func(r *api.Resource) api.Object {
		return objects[slices.IndexFunc(objects, func(o api.Object) bool { return api.ResourceOf(o) == r })]
	}
	d := of(api.Deployments)
	return slices.Concat(spread(d), patches.Spread(d, zone), sleep5(d), patches.Recreate(d), patches.AddBudget(d),
		patches.Remove(of(api.PodDisruptionBudgets)))
}

func TestKustomizeGivesWhatWasTried(t *testing.T) {
	app := web("", containers+soft) + budget
	for name, c := range map[string]struct{ text, overlay, namespace string }{
		"no namespace":   {text: app},
		"-n":             {text: app, namespace: "shop"},
		"two namespaces": {text: withMetadata(app, "namespace: shop") + app},
		"default first":  {text: app + withMetadata(app, "namespace: shop")},
		"prefix":         {text: app, overlay: "namePrefix: prod-\nnamespace: shop\n"},
	} {
		before, namespace := build(t, c.text, c.overlay, nil), cmp.Or(c.namespace, "default")
		s := scenarioOf(before, manifests.Options{Namespace: c.namespace})
		all := several(stored(before, namespace))
		steps := must(apply(s, all)).Spec.Steps
		want := encoded(stored(steps[len(steps)-1].Manifest, namespace)...)
		if got := encoded(stored(build(t, c.text, c.overlay, must(adapt(s, all))), namespace)...); got != want ||
			strings.Count(got, "DoNotSchedule") != 2 {
			t.Errorf("%s: got\n%s\nwant\n%s", name, got, want)
		}
	}
}

func TestWriteChangesOnlyItsOwnFiles(t *testing.T) {
	folder, o := filepath.Join(t.TempDir(), "fixes"), first(web("", containers))
	if err := patches.CheckFolder(folder); err != nil || len(must(os.ReadDir(filepath.Dir(folder)))) > 0 {
		t.Fatal("a new folder is refused or created:", err)
	}
	put(t, folder+"/mine.yaml", "mine")
	if err := errors.Join(patches.Write(folder, sleep5(o)), patches.Write(folder, spread(o))); err != nil ||
		len(must(os.ReadDir(folder))) != 4 {
		t.Fatal(err, must(os.ReadDir(folder)))
	}
	path := folder + "/fix-deployment-default-web-spread.yaml"
	edited := string(must(os.ReadFile(path))) + "# mine\n"
	put(t, path, edited)
	if patches.CheckFolder(folder) == nil || patches.Write(folder, nil) == nil || string(must(os.ReadFile(path))) != edited ||
		patches.CheckFolder(path) == nil {
		t.Error("an edited file is not protected")
	}
}
