package runtests_test

import (
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/history"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin/synthetic"
)

// generate returns a complete dump of a synthetic cluster.
func generate(t failer, nodes, pods int) *dump.Dump {
	t.Helper()
	c, err := synthetic.Generate(synthetic.Options{Seed: 1, Nodes: nodes, Pods: pods})
	if err != nil {
		t.Fatalf("%v", err)
	}
	d := &dump.Dump{Source: "synthetic", Time: c.Time, Usage: c.Usage}
	for _, o := range c.Objects {
		if r := api.ResourceOf(o); r != nil {
			if d.Objects = append(d.Objects, o); !slices.Contains(d.Listed, r.GroupKind()) {
				d.Listed = append(d.Listed, r.GroupKind())
			}
		}
	}
	return d
}

func without(d *dump.Dump, resources ...*api.Resource) *dump.Dump {
	d.Objects = slices.DeleteFunc(d.Objects, func(o api.Object) bool { return slices.Contains(resources, api.ResourceOf(o)) })
	for _, r := range resources {
		d.Gaps = append(d.Gaps, dump.Gap{Group: r.Group, Kind: r.Kind, Forbidden: true})
	}
	return d
}

// Redaction may change the template of a workload otherwise than its copies.
func TestRedactedTemplatesStartNoRollOut(t *testing.T) {
	d := generate(t, 9, 60)
	for i, o := range d.Objects {
		if r := api.ResourceOf(o); r == api.Deployments || r == api.StatefulSets || r == api.DaemonSets {
			d.Objects[i] = o.DeepCopyObject().(api.Object)
			api.PodSpecOf(d.Objects[i]).Containers[0].Args = []string{"***HIDDEN***"}
		}
	}
	m := build(t, d)
	w := startTwin(t, m, m.Objects)
	defer w.simulation.Close()
	w.run(time.Minute)
	equal(t, "moves", len(w.moves), 0)
}

func TestARollOutThatHasNotBegunIsNotHidden(t *testing.T) {
	d := generate(t, 9, 60)
	var keys []string
	for i, o := range d.Objects {
		if r := api.ResourceOf(o); r == api.Deployments || r == api.StatefulSets {
			o = o.DeepCopyObject().(api.Object)
			o.SetGeneration(o.GetGeneration() + 1)
			api.PodSpecOf(o).Containers[0].Args = []string{"new"}
			d.Objects[i], keys = o, append(keys, api.KeyOf(o))
		}
	}
	for _, o := range build(t, d).Objects {
		switch o := o.(type) {
		case *appsv1.ReplicaSet:
			equal(t, o.Name+" has the new template", slices.Contains(o.Spec.Template.Spec.Containers[0].Args, "new"), false)
		case *appsv1.StatefulSet:
			equal(t, o.Name+" is up to date", o.Status.CurrentRevision == o.Status.UpdateRevision, false)
		case *appsv1.ControllerRevision:
			if _, err := history.Template(o); err != nil {
				t.Error(err)
			}
		}
	}
	equal(t, "workloads were changed", len(keys) > 0, true)
}

func TestMissingBudgetsAndPodsAreNoted(t *testing.T) {
	equal(t, "a note on budgets for a complete dump", hasNote(build(t, generate(t, 9, 60)), "twin-without-budgets"), false)
	m := build(t, without(generate(t, 9, 60), api.PodDisruptionBudgets, api.Pods))
	equal(t, "a note on budgets", hasNote(m, "twin-without-budgets"), true)
	equal(t, "a note on pods", hasNote(m, "twin-pods-missing"), true)
	for _, b := range m.Broken {
		equal(t, "namespace of the broken "+b.Object.String(), b.Object.Namespace, "staging")
	}
}

func TestRareKindsEnterOrAreNoted(t *testing.T) {
	for _, anonymized := range []bool{false, true} {
		d := generate(t, 9, 60)
		d.Anonymized = anonymized
		for _, r := range []*api.Resource{api.FlowSchemas, api.ServiceCIDRs, api.ValidatingAdmissionPolicies} {
			o := r.New()
			o.SetName("rare")
			d.Objects = append(d.Objects, o)
		}
		m := build(t, d)
		var entered []string
		for _, o := range m.Objects {
			if o.GetName() == "rare" {
				entered = append(entered, api.ResourceOf(o).Kind)
			}
		}
		equal(t, "only the FlowSchema enters", slices.Equal(entered, []string{"FlowSchema"}), !anonymized)
		equal(t, "nothing enters", len(entered) == 0, anonymized)
		equal(t, "a note on policies", hasNote(m, "twin-admission-policies"), true)
		equal(t, "a note on other kinds", hasNote(m, "twin-custom-objects"), true)
	}
}

func TestUsageAboveAnAutoscalersTargetIsLowered(t *testing.T) {
	d := awkward(t)
	d.Usage = map[string]corev1.ResourceList{"default/api-1/c": {corev1.ResourceCPU: resource.MustParse("300m")}}
	m := build(t, d)
	used := m.Usage["default/api-1/c"]
	equal(t, "usage", used.Cpu().MilliValue(), 80)
	equal(t, "policy", *find[*autoscalingv2.HorizontalPodAutoscaler](m.Objects, "default/api").Spec.Behavior.ScaleDown.SelectPolicy, autoscalingv2.DisabledPolicySelect)
}

func TestAnObjectThatACompleteDumpLacksIsNotAssumed(t *testing.T) {
	d := awkward(t)
	d.Listed = append(d.Listed, api.Secrets.GroupKind())
	equal(t, "the Secret exists if only some kinds were dumped", find[*corev1.Secret](build(t, d).Objects, "default/keys") != nil, true)
	for _, r := range api.Resources() {
		d.Listed = append(d.Listed, r.GroupKind())
	}
	m := build(t, d)
	equal(t, "the Secret exists", find[*corev1.Secret](m.Objects, "default/keys") != nil, false)
	equal(t, "note", noted(m, "twin-references-missing"), "deployment/default/web")
}

func TestPodsThatAdmissionWouldRefuseAreNoted(t *testing.T) {
	d := awkward(t)
	d.Objects = append(d.Objects, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "ops", Labels: map[string]string{"pod-security.kubernetes.io/enforce": "restricted"}}})
	equal(t, "note", noted(build(t, d), "twin-pods-refused"), "daemonset/ops/agent")
}

func TestImagesTakeAsLongToBecomeReadyAsTheyDid(t *testing.T) {
	probe := func(delay int32) *corev1.Probe { return &corev1.Probe{InitialDelaySeconds: delay} }
	for _, c := range []struct {
		name                 string
		took                 time.Duration
		restarts             int32
		liveness             *corev1.Probe
		readyIn, wantStartup time.Duration
	}{
		{name: "slow", took: 65 * time.Second, readyIn: time.Minute, wantStartup: time.Second},
		{name: "slower than the liveness probe allows", took: 65 * time.Second, liveness: probe(11), readyIn: 30 * time.Second, wantStartup: 31 * time.Second},
		{name: "ready at the first probe", took: 9 * time.Second},
		{name: "unready in between", took: time.Hour},
		{name: "restarted", took: 65 * time.Second, restarts: 1},
	} {
		began := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
		pod := &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Name: "p"},
			Spec:       corev1.PodSpec{NodeName: "a", Containers: []corev1.Container{{Name: "c", Image: "app:1", ReadinessProbe: probe(0), LivenessProbe: c.liveness}}},
			Status: corev1.PodStatus{
				Phase:      corev1.PodRunning,
				Conditions: []corev1.PodCondition{{Type: corev1.ContainersReady, Status: corev1.ConditionTrue, LastTransitionTime: api.Time(began.Add(c.took))}},
				ContainerStatuses: []corev1.ContainerStatus{{
					Name: "c", Ready: true, RestartCount: c.restarts, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: api.Time(began)}},
				}},
			},
		}
		image := build(t, &dump.Dump{Objects: []api.Object{pod, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "a"}}}}).Images["app:1"]
		seen := image.Seen[runtime.Workload{Namespace: "default", Name: "p"}]
		equal(t, c.name, [2]time.Duration{seen.ReadyIn, seen.Startup}, [2]time.Duration{c.readyIn, c.wantStartup})
	}
}

func BenchmarkBuild(b *testing.B) {
	d := generate(b, 500, 15000)
	for b.Loop() {
		build(b, d)
	}
}

func TestPodsOfAControllerShareOnlyWhatIsEqual(t *testing.T) {
	d := generate(t, 9, 60)
	var agents []string
	for i, o := range d.Objects {
		if pod, ok := o.(*corev1.Pod); ok && pod.OwnerReferences[0].Kind == "DaemonSet" {
			pod = pod.DeepCopy()
			pod.Spec.Containers[0].Args = []string{pod.Name}
			d.Objects[i], agents = pod, append(agents, pod.Name)
		}
	}
	environments := map[*corev1.EnvVar]bool{}
	owners := map[string]bool{}
	for _, pod := range build(t, d).Pods {
		if c := &pod.Spec.Containers[0]; slices.Contains(agents, pod.Name) {
			equal(t, "argument", c.Args[0], pod.Name)
			environments[&c.Env[0]], owners[pod.OwnerReferences[0].Name] = true, true
		}
	}
	if len(owners) == 0 || len(environments) != len(owners) {
		t.Errorf("%d pods of %d DaemonSets have %d environments", len(agents), len(owners), len(environments))
	}
}
