package generated_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/causes/suspects"
	"github.com/fauxkube/fauxkube/scenarios/causes/variation"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// wish is something that a user asks for: fields of a pod and of its container, or a further object.
type wish struct{ pod, container, object string }

const ownPods = "labelSelector: {matchLabels: {app: web}}"

// unmetWishes each keep some of five replicas from running on two nodes.
var unmetWishes = []wish{
	{pod: ", nodeSelector: {disk: ssd}"},
	{pod: ", affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
		"[{topologyKey: kubernetes.io/hostname, " + ownPods + "}]}}"},
	{pod: ", topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, " +
		ownPods + "}]"},
	{pod: ", resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu}]"},
	{pod: ", volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]"},
	{container: ", resources: {requests: {cpu: 3}}"},
	{container: ", resources: {limits: {example.com/gpu: 1}}"},
	{object: "{apiVersion: v1, kind: ResourceQuota, metadata: {name: few}, spec: {hard: {pods: 3}}}"},
}

func (w wish) manifest() string {
	return fmt.Sprintf("%s\n---\n{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 5, "+
		"selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}}, spec: {containers: [{name: a, image: a%s}]%s}}}}",
		w.object, w.container, w.pod)
}

// wishesIn lists the objects of some manifests, with their constraints, requests and claims.
func wishesIn(c *kubectl.Command) (all []string) {
	if c == nil {
		return nil
	}
	for _, m := range c.Manifests() {
		add := func(what string, has bool) {
			if has {
				all = append(all, fmt.Sprint(refs.Of(m.Object()), " ", what))
			}
		}
		addAmounts := func(what string, amounts corev1.ResourceList) {
			for name, amount := range amounts {
				add(what+" "+string(name), !amount.IsZero())
			}
		}
		add("itself", true)
		if quota, is := m.Object().(*corev1.ResourceQuota); is {
			addAmounts("hard", quota.Spec.Hard)
		}
		if template := api.PodTemplate(m.Object()); template != nil {
			pod := template.Spec
			add("nodeSelector", len(pod.NodeSelector) > 0)
			add("anti-affinity", pod.Affinity != nil && pod.Affinity.PodAntiAffinity != nil)
			add("spread", slices.ContainsFunc(pod.TopologySpreadConstraints, func(c corev1.TopologySpreadConstraint) bool {
				return c.WhenUnsatisfiable == corev1.DoNotSchedule
			}))
			add("devices", len(pod.ResourceClaims) > 0)
			add("volumes", len(pod.Volumes) > 0)
			addAmounts("requests", pod.Containers[0].Resources.Requests)
			addAmounts("limits", pod.Containers[0].Resources.Limits)
		}
	}
	return all
}

// changesByAdvice returns every change that experiments could make for a finding, by its words.
func changesByAdvice(scene *suspects.Scene, f reports.Finding) map[string]variation.Variation {
	q, found := scene.Inquire(suspects.Failure{Finding: f}), map[string]variation.Variation{}
	all := slices.Concat(suspects.OfSteps(q), suspects.OfObjects(q, nil), suspects.Remedies(q, nil), suspects.OfSettings(q))
	for i := 0; i < len(all); i++ {
		found[all[i].Advice], all = all[i].Variation, slices.Concat(all, all[i].Parts, all[i].Milder)
	}
	return found
}

func TestNoAdviceRemovesWhatTheUserWants(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		manifests := []string{rapid.SampledFrom(unmetWishes).Draw(rt, "wish").manifest()}
		if rapid.Bool().Draw(rt, "a later step adds it") {
			manifests = slices.Insert(manifests, 0, wish{}.manifest())
		}
		scene := &suspects.Scene{Redact: strings.Clone}
		text := "apiVersion: fauxkube.dev/v1alpha1\nkind: Scenario\nmetadata: {name: advice}\nspec:\n" +
			"  cluster: {nodePools: [{name: node, count: 2, capacity: {cpu: 4}}]}\n  steps:\n"
		for i, manifest := range manifests {
			c, err := kubectl.Parse("apply -f -", kubectl.Files{Stdin: []byte(manifest)})
			if err != nil {
				rt.Fatal(err)
			}
			id := fmt.Sprint("s", i)
			scene.Steps = append(scene.Steps, &suspects.Step{ID: id, Title: id, Kind: suspects.Writes, Commands: []*kubectl.Command{c}})
			text += fmt.Sprintf("  - {name: %s, kubectl: apply -f -, manifest: %q}\n", id, manifest)
		}
		text += `  expect: [{eventually: "ready(get('Deployment', 'default/web'))", within: 1m}]`
		all, err := scenarios.Decode("advice.yaml", []byte(text))
		if err != nil {
			rt.Fatal(err)
		}
		o := scenarios.Options{Seed: rapid.Uint64Range(1, 100).Draw(rt, "seed"), Trail: true}
		if scene.Settings, err = variation.Settings(all[0]); err != nil {
			rt.Fatal(err)
		}
		scene.Report = runWith(t, all[0], o)
		changes := map[string]variation.Variation{}
		for _, f := range scene.Report.Findings() {
			f.Objects = append(f.Objects, refs.To(api.Deployments, "default/web"))
			maps.Copy(changes, changesByAdvice(scene, f))
		}
		scenarios.TraceCauses(t.Context(), all[0], o, scene.Report)
		for _, f := range scene.Report.Findings() {
			for _, fix := range api.Deref(f.Cause.Evidence, reports.Evidence{}).Fixes {
				v, isKnown := changes[fix.Text]
				if !isKnown || len(v.Skips) > 0 {
					rt.Fatalf("%q is no change of the objects or the settings", fix.Text)
				}
				checkKeeps(rt, scene.Steps, fix.Text, v)
			}
		}
	})
}

func checkKeeps(t *rapid.T, steps []*suspects.Step, advice string, v variation.Variation) {
	for _, step := range steps {
		varied, err := v.Command(step.ID, step.Commands[0])
		if err != nil {
			t.Fatal(err)
		}
		for _, wanted := range wishesIn(step.Commands[0]) {
			if !slices.Contains(wishesIn(varied), wanted) {
				t.Fatalf("%q removes %s", advice, wanted)
			}
		}
	}
}
