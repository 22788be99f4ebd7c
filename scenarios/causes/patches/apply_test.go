package patches_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/causes/patches"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// finish runs a scenario, and returns its findings and a function that lists the objects at its end.
func finish(t *testing.T, s *scenarios.Scenario) ([]reports.Finding, func(*api.Resource) []api.Object) {
	t.Helper()
	run := must(scenarios.Start(s, scenarios.Options{Seed: 1}))
	t.Cleanup(func() { _ = run.Close() })
	return must(run.Finish(t.Context())).Findings(), func(r *api.Resource) []api.Object { return run.Cluster().Store().List(r, "", labels.Everything()) }
}

func TestPatchedScenariosRun(t *testing.T) {
	app := web("", containers+soft) + budget
	all := several(stored(app, "default"))
	live := scenarioOf(app, manifests.Options{})
	live.Spec.Expect, live.Spec.Steps = nil, append(live.Spec.Steps, format.Step{
		Do: steps.Kubectl{Commands: format.Commands{"delete pdb web", "apply -f -"}}, Manifest: build(t, app, "", all),
	})
	list := `{"apiVersion": "v1", "kind": "List", "items": [` + encoded(first(app)) + "," + encoded(first(budget)) +
		`, {"apiVersion": "a.io/v1", "kind": "Thing", "metadata": {"name": "a"}}]}`
	chart := must(scenarios.FromManifests(nil, manifests.Options{Chart: "web", RenderChart: func([]string) ([]byte, error) {
		return []byte(web("", containers+soft) + withMetadata(budget, "annotations: {helm.sh/hook: pre-install}")), nil
	}}))
	for name, s := range map[string]*scenarios.Scenario{
		"kubectl apply": live,
		"list":          must(apply(scenarioOf(list, manifests.Options{AcceptInactive: []string{"Thing"}}), all)),
		"chart":         must(apply(chart, all)),
		"twin":          must(apply(twinOf(app), all)),
		"on a twin":     must(apply(scenarioOf(app, manifests.Options{Cluster: twinOf(app)}), all)),
	} {
		findings, list := finish(t, s)
		nodes := map[string]bool{}
		for _, o := range list(api.Pods) {
			if pod := o.(*corev1.Pod); pod.Labels["app"] == "web" && pod.Spec.Containers[1].Lifecycle != nil {
				nodes[pod.Spec.NodeName] = true
			}
		}
		if budgets := list(api.PodDisruptionBudgets); len(findings) > 0 || len(nodes) != 2 || len(budgets) != 1 || budgets[0].GetName() != "web-deployment" {
			t.Errorf("%s: findings %v, patched pods on %v, %d budgets", name, findings, nodes, len(budgets))
		}
	}
}

// twinOf returns a cluster of two nodes. Both pods of web are on the first, and have an injected container.
func twinOf(text string) *scenarios.Scenario {
	for i := range 2 {
		text += fmt.Sprintf(`---
apiVersion: v1
kind: Node
metadata: {name: n%[1]d, labels: {kubernetes.io/hostname: n%[1]d, topology.kubernetes.io/zone: z%[1]d}}
status: {capacity: {cpu: "4", memory: 8Gi, pods: "110"}, conditions: [{type: Ready, status: "True"}]}
---
apiVersion: v1
kind: Pod
metadata: {name: web-%[1]d, namespace: default, labels: {app: web}}
spec: {nodeName: n0, containers: [{name: log, image: log}, {name: web, image: web}, {name: proxy, image: proxy, ports: [{containerPort: 90}]}]}
status: {phase: Running, conditions: [{type: Ready, status: "True"}]}
`, i)
	}
	return must(compose.FromCluster("-", compose.ClusterOptions{Stdin: strings.NewReader(text)}))
}

func TestInjectedContainersStayOutOfPatches(t *testing.T) {
	s := twinOf(web("", containers))
	all := sleep5(patches.TargetsOf(must(planning.ContentsOf(s))).Imported(refs.To(api.Deployments, "default/web")))
	if adapted := must(adapt(s, all))[0].YAML(); !strings.Contains(all[0].YAML(), "proxy") || strings.Contains(adapted, "proxy") {
		t.Error(all[0].YAML(), adapted)
	}
}

func TestAMoveThatNeverEndsFailsTheRun(t *testing.T) {
	app := web("", containers)
	findings, _ := finish(t, must(apply(twinOf(app), patches.Spread(first(app), "rack"))))
	if !slices.ContainsFunc(findings, func(f reports.Finding) bool { return slices.Contains(f.Objects, refs.Of(first(app))) }) {
		t.Error("no finding names the Deployment:", findings)
	}
}

func TestExemptPodsNeedNoWebhook(t *testing.T) {
	s := scenarioOf(webhooks+web("", containers)+"---\napiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec: {selector: {app: web}, ports: [{port: 443, targetPort: 80}]}\n",
		manifests.Options{Within: 2 * time.Minute})
	before, _ := finish(t, s)
	if after, _ := finish(t, must(apply(s, exempt(first(webhooks))))); len(before) == 0 || len(after) > 0 {
		t.Errorf("before: %v\nafter: %v", before, after)
	}
}

func TestATwinBeginsWithItsPatches(t *testing.T) {
	s := compose.LeftAlone(must(compose.FromCluster("../../examples/cluster.json.gz", compose.ClusterOptions{})), time.Minute)
	model := must(planning.ContentsOf(s)).Model
	before := encoded(model.Objects...)
	var all []patches.Patch
	for _, o := range model.Objects {
		all = slices.Concat(all, patches.Sleep(o, 17), patches.MakeWay(o), patches.AddBudget(o))
		if api.ResourceOf(o) == api.PodDisruptionBudgets {
			all = append(all, allow(o)...)
		}
	}
	patched := must(apply(s, all))
	begin := patches.TargetsOf(must(planning.ContentsOf(patched)))
	findings, list := finish(t, patched)
	if len(findings) > 0 || encoded(must(planning.ContentsOf(s)).Model.Objects...) != before {
		t.Error("the run fails, or the original has changed:", findings)
	}
	sleeping := map[string]bool{}
	for _, o := range list(api.Pods) {
		pod := o.(*corev1.Pod)
		if owner := api.ControllerOf(&pod.ObjectMeta); strings.Contains(encoded(pod), `"seconds":17`) {
			sleeping[owner.Kind] = true
			if !slices.ContainsFunc(model.Pods, func(old *corev1.Pod) bool { return old.UID == pod.UID && old.Spec.NodeName == pod.Spec.NodeName }) {
				t.Error("new or moved:", pod.Name)
			}
		}
	}
	if len(sleeping) != 3 {
		t.Error("only the pods of these sleep:", sleeping)
	}
	for _, o := range slices.Concat(list(api.ReplicaSets), list(api.ControllerRevisions), list(api.PodDisruptionBudgets)) {
		old := begin.Imported(refs.Of(o))
		if b, isBudget := o.(*policyv1.PodDisruptionBudget); old == nil {
			t.Error("new:", refs.Of(o))
		} else if isBudget && !equality.Semantic.DeepEqual(b.Status, old.(*policyv1.PodDisruptionBudget).Status) {
			t.Errorf("the controller has corrected %s to %s", encoded(old), encoded(b))
		}
	}
}

func TestAUsersStepCalledAdoptIsPatched(t *testing.T) {
	app := web("", containers)
	s := scenarioOf(app, manifests.Options{Inline: true})
	s.Spec.Expect, s.Spec.Steps = nil, []format.Step{{Name: "adopt", Do: s.Spec.Steps[0].Do, Manifest: app}}
	patched := must(apply(s, sleep5(patches.TargetsOf(must(planning.ContentsOf(s))).Applied(refs.To(api.Deployments, "default/web")))))
	if text := patched.Spec.Steps[0].Manifest; !strings.Contains(text, "preStop") {
		t.Errorf("the step applies %s", text)
	}
}

func apply(s *scenarios.Scenario, all []patches.Patch) (*scenarios.Scenario, error) {
	return patches.Apply(must(planning.ContentsOf(s)), all)
}

func adapt(s *scenarios.Scenario, all []patches.Patch) ([]patches.Patch, error) {
	return patches.Adapt(must(planning.ContentsOf(s)), all)
}
