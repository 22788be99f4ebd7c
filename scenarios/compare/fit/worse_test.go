package fit

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

func (d *dumpOf) uses(usage string, pods ...string) *dumpOf {
	for _, pod := range pods {
		d.add("{apiVersion: metrics.k8s.io/v1beta1, kind: PodMetrics, metadata: {name: %s, namespace: default}, containers: [{name: main, usage: {%s}}]}", pod, usage)
	}
	return d
}

func (d *dumpOf) cronJob(name string, hour, parallelism int, spec string) *dumpOf {
	return d.add(`{apiVersion: batch/v1, kind: CronJob, metadata: {name: %s, namespace: default},
  spec: {schedule: 0 %d 1 6 *, jobTemplate: {spec: {parallelism: %d, template: {spec: {restartPolicy: Never, %s}}}}}}`, name, hour, parallelism, spec)
}

// roomy has six nodes, of which two are enough.
func roomy() *dumpOf {
	return new(dumpOf).pool("w", 6, m5, "").replicaSet("web", podSpec("100m", ""), "", "w-0", "w-1")
}

// planWithoutDrills searches with the bounds and the scheduler's placements alone.
func planWithoutDrills(t *testing.T, d *dumpOf) *Plan {
	t.Helper()
	j := &judge{ctx: t.Context(), today: *d.scenario(t, "")}
	twin, err := planning.TwinOf(&j.today)
	if err != nil {
		t.Fatal(err)
	}
	if j.model, err = modelOf(j.ctx, &j.today, twin, Options{KeepTypes: true}); err != nil {
		t.Fatal(err)
	}
	s := &search{model: j.model, best: j.model.today(), passes: func(l sizing) bool {
		if j.find(l) == nil {
			a := &attempt{sizing: l}
			if j.place(a); j.err != nil {
				t.Fatal(j.err)
			}
			a.worse, j.tried = j.model.worseAtRest(a.placement), append(j.tried, a)
		}
		return j.find(l).worse == nil
	}}
	s.run()
	return j.plan(s.best, twin)
}

func TestAMovedPodOverloadsItsNewNode(t *testing.T) {
	m := modelOfDump(t, roomy().uses("cpu: 3", "web-0", "web-1"))
	moved := func(to string) *drill.Result {
		v := drill.Victim{Workload: "replicaset/web", Moves: []drill.Move{{Pod: "web-0", From: "w-0", To: to}}}
		return &drill.Result{Cluster: &drill.Cluster{Trials: []drill.Trial{{Lost: []string{"w-0"}, Victims: []drill.Victim{v}}}}}
	}
	if m.worseLoadAfter(drill.NodeLoss, moved("w-2"), moved("w-1"), m.placement) == nil {
		t.Error("6 CPUs on a node with 4 are accepted")
	}
	if f := m.worseLoadAfter(drill.NodeLoss, moved("w-1"), moved("w-1"), m.placement); f != nil {
		t.Errorf("got %v, although that is so today", f)
	}
}

func TestWhatLimitsTheNodes(t *testing.T) {
	const taint, toleration = "taints: [{key: k, effect: NoSchedule}]", "tolerations: [{key: k}], nodeSelector: {eks.amazonaws.com/nodegroup: x}"
	const gpu = `{apiVersion: v1, kind: Node, metadata: {name: g, labels: {eks.amazonaws.com/nodegroup: x, topology.kubernetes.io/zone: a}}, spec: {%s},
  status: {allocatable: {cpu: 4, memory: 16Gi, pods: 9, nvidia.com/gpu: 1}}}`
	const volume = `{apiVersion: v1, kind: PersistentVolume, metadata: {name: v}, spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteMany], local: {path: /v},
  claimRef: {namespace: default, name: v}, nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [c]}]}]}}}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: v, namespace: default}, spec: {volumeName: v, accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}}`
	const defaults = "{apiVersion: v1, kind: LimitRange, metadata: {name: l, namespace: default}, spec: {limits: [{type: Container, defaultRequest: {cpu: 3}}]}}"
	large := podSpec("3", "")
	for _, c := range []struct {
		name  string
		dump  *dumpOf
		nodes int
		limit string
	}{
		{"slack", roomy(), 2, ""},
		{"a majority", roomy().replicaSet("bus", podSpec("100m", ""), "", "w-0", "w-1", "w-2"), 3, "bus"},
		{"memory", roomy().uses("memory: 12Gi", "web-0", "web-1"), 3, "web"},
		{"CPU", roomy().uses("cpu: 3", "web-0", "web-1"), 3, "web"},
		{"parallel pods", roomy().cronJob("closing", 3, 4, large), 4, "closing"},
		{"one schedule", roomy().cronJob("a", 3, 2, large).cronJob("b", 3, 1, large), 3, "cronjob/"},
		{"two schedules", roomy().cronJob("a", 3, 2, large).cronJob("b", 4, 1, large), 2, ""},
		{"too large today", roomy().cronJob("a", 3, 1, podSpec("9", "")), 2, ""},
		{"a LimitRange", roomy().add(defaults).cronJob("closing", 3, 3, "containers: [{name: main, image: app}]"), 3, "closing"},
		{"anti-affinity", roomy().cronJob("closing", 3, 1, podSpec("1", apart)), 3, "closing"},
		{"a tainted pool", roomy().pool("x", 2, "", taint).replicaSet("idle", podSpec("1", toleration), ""), 3, "idle"},
		{"a GPU", roomy().add(gpu, taint).cronJob("train", 3, 1, "tolerations: [{key: k}], containers: [{name: main, image: app, resources: {limits: {nvidia.com/gpu: 1}}}]"), 3, "train"},
		{"a volume", roomy().add(volume).cronJob("backup", 3, 2, podSpec("3", "volumes: [{name: v, persistentVolumeClaim: {claimName: v}}]")), 4, "backup"}, // zones c, a, b, c
	} {
		plan := planWithoutDrills(t, c.dump)
		if limits := fmt.Sprint(plan.limits().Lines); plan.Found.Nodes != c.nodes || !strings.Contains(limits, c.limit) {
			t.Errorf("%s: got %d nodes because of %s, without %v, want %d because of %q", c.name, plan.Found.Nodes, limits, plan.Pools[0].Removed, c.nodes, c.limit)
		}
	}
}

func TestTypesHoldWhatPodsUseAndWhatStartsLater(t *testing.T) {
	for _, d := range []*dumpOf{roomy().uses("memory: 12Gi", "web-0"), roomy().cronJob("closing", 3, 1, podSpec("3", ""))} {
		p := modelOfDump(t, d).pools[0]
		if slices.ContainsFunc(p.offers, func(o *offer) bool { return o.name == "c6a.large" }) || p.typeLimit(choice{count: 2}) == "" {
			t.Errorf("c6a.large is offered, or nothing says why it is not")
		}
	}
}

func TestReplacedPodsKeepTheirUsageInADrill(t *testing.T) {
	for _, memory := range []string{"1Gi", "12Gi"} {
		s := roomy().uses("memory: "+memory, "web-0", "web-1").scenario(t, "")
		s.Spec.Cluster.ImportedPools = []format.ImportedPool{{Name: "w", Count: new(2), InstanceType: "c6a.large"}}
		r, err := drill.Run(t.Context(), s, drill.Options{Skip: func(k drill.TrialKind) bool { return k != drill.RollOut }})
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(fmt.Sprint(failures(r)), "OOMKilled") != (memory == "12Gi") {
			t.Errorf("pods of %s on nodes of 4 GiB: got the findings %v", memory, failures(r))
		}
	}
}

func TestUsageLimitsReplicas(t *testing.T) {
	d := new(dumpOf).pool("w", 1, "", "").replicaSet("web", podSpec("500m", ""), "", "w-0").uses("cpu: 2, memory: 5Gi", "web-0")
	const other = "{apiVersion: v1, kind: Pod, metadata: {name: other}, spec: {containers: [{name: main, image: app, resources: {requests: {memory: 3Gi}}}]}}"
	for _, c := range []struct {
		workload, manifests string
		more                int
	}{{"rs/web", "", 1}, {"", other, 3}} {
		room, err := Replicas(t.Context(), d.scenario(t, c.manifests), c.workload, Options{})
		if err != nil || room.More != c.more || room.Stop.Cause != StopUsage {
			t.Errorf("got %+v, %v, want %d because of usage", room, err, c.more)
		}
	}
}

func TestWhichOutcomesAreWorse(t *testing.T) {
	result := func(replicas, lowest int, seconds float64) *drill.Result {
		v := drill.Victim{Workload: "deployment/web", Replicas: replicas, Outcome: drill.Outcome{Lowest: lowest, Recovered: true, DownSeconds: seconds}}
		return &drill.Result{Cluster: &drill.Cluster{Trials: []drill.Trial{{Victims: []drill.Victim{v}}}}}
	}
	for i, c := range []struct {
		today, found *drill.Result
		want         reports.Code
	}{
		{result(3, 2, 350), result(3, 1, 350), codeFewerReplicas},
		{result(3, 2, 350), result(3, 2, 700), ""},
		{result(1, 0, 350), result(1, 0, 370), ""},
		{result(1, 0, 350), result(1, 0, 700), codeLongerOutage},
		{result(1, 1, 0), result(1, 0, 350), ""},
	} {
		if got := api.Deref(worseOutcome(drill.NodeLoss, c.today, c.found), reports.Finding{}); got.Code != c.want {
			t.Errorf("case %d: got %v, want %q", i, got, c.want)
		}
	}
}
