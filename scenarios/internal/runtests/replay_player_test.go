package runtests_test

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs/traces"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

const twoNodes = `nodePools: [{name: node, count: 2, capacity: {nvidia.com/gpu: "4"}}]`

func load(t *testing.T, cluster, options, step, rows string) *scenarios.Scenario {
	t.Helper()
	file := filepath.Join(t.TempDir(), "s.yaml")
	text := fmt.Sprintf(`{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: s}, spec: {
  cluster: {controlPlane: {apiservers: 1, etcd: 1, external: true}, %s}, steps: [{jobs: {trace: t.csv, %s}}, %s]}}`, cluster, options, step)
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	all, err := scenarios.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	return compose.WithFile(all[0], "t.csv", []byte("submit,duration,members,gpus,priority\n"+strings.ReplaceAll(rows, " ", "\n")))
}

// Times are those on paper. The control plane may add a few seconds.
func TestAReplayAgreesWithAComputationOnPaper(t *testing.T) {
	for _, c := range []struct {
		name, cluster, options, step, rows, failure string
		makespan, waiting, lostGPUSeconds, slack    float64
		preemptions, neverFit                       float64
	}{
		{name: "a gang waits for room", rows: "0,100,1,4,0 10,50,2,4,0 20,5,3,4,0", makespan: 150, waiting: 45, neverFit: 1},
		{name: "without a PodGroup it computes no sooner", options: "withoutPodGroups: true", rows: "0,100,1,4,0 10,50,2,4,0", makespan: 150, waiting: 45},
		{name: "a preempted gang starts again", rows: "0,200,2,4,0 100,50,1,4,5", makespan: 350, waiting: 25, lostGPUSeconds: 800, preemptions: 1},
		{name: "so does one whose member is killed", rows: "0,200,2,4,0", makespan: 300, lostGPUSeconds: 800,
			step: "{at: 100s, chaos: {kind: PodChaos, spec: {action: container-kill, mode: one, containerNames: [job], selector: {namespaces: [default]}}}}"},
		{name: "a dead machine finishes nothing", rows: "0,110,2,4,0", makespan: 270, waiting: 25, lostGPUSeconds: 880, slack: 40,
			step: "{at: 100s, chaos: {kind: NodeChaos, spec: {action: crash, mode: one, duration: 60s, selector: {nodes: [node-0]}}}}"},
		{name: "a suspended Job is resumed", rows: "0,200,2,4,0", makespan: 350, waiting: 50, lostGPUSeconds: 800, preemptions: 1,
			step: `{at: 100s, kubectl: 'patch job job-0000000 -p ''{"spec":{"suspend":true}}'''}, {at: 150s, kubectl: 'patch job job-0000000 -p ''{"spec":{"suspend":false}}'''}`},
		{name: "jobs share a GPU", rows: "0,100,1,4,0 0,100,1,3,0 5,100,1,0.5,0 5,100,1,0.5,0 10,10,1,0.5,0", makespan: 110, waiting: 18},
		{name: "work outlasts the default limits", rows: "0,25000,1,1,0", makespan: 25000},
		{name: "an autoscaler makes room", rows: "0,100,2,4,0 0,100,3,4,0", makespan: 190, waiting: 90, slack: 60, neverFit: 1, options: "withoutPodGroups: true",
			cluster: `autoscaler: cluster-autoscaler, nodePools: [{name: node, count: 1, autoscaling: {min: 1, max: 2}, capacity: {nvidia.com/gpu: "4"}}]`},
		{name: "a stall fails", options: "kueue: true", rows: "0,10,1,1,0", failure: "no job has computed for 1h"},
		{name: "a deleted Job fails", rows: "0,100,1,1,0", step: "{at: 10s, kubectl: delete job --all}", failure: "before its work was done"},
		{name: "nothing fits", rows: "0,100,3,4,0", failure: "none of the"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.cluster == "" {
				c.cluster = twoNodes
			}
			e, err := scenarios.Start(load(t, c.cluster, c.options, c.step, c.rows), scenarios.Options{Seed: 1})
			if err != nil {
				t.Fatal(err)
			}
			r, err := e.Finish(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if r.Held() != (c.failure == "") || !strings.Contains(r.Timeline[1].Error, c.failure) {
				t.Fatalf("%+v", r.Findings())
			}
			if c.failure != "" {
				return
			}
			m, slack := r.Jobs[0].Metrics, max(c.slack, 10)
			if math.Abs(m["makespan_seconds"]-c.makespan) > slack || math.Abs(m["waiting_seconds_mean"]-c.waiting) > slack ||
				math.Abs(m["lost_gpu_hours"]*3600-c.lostGPUSeconds) > 8*slack || m["preempted_jobs"] != c.preemptions || m["jobs_never_fit"] != c.neverFit {
				t.Error(m)
			}
			for _, kind := range []*api.Resource{api.Jobs, api.Pods, api.PodGroups} {
				if left := e.Cluster().Store().List(kind, "default", nil); len(left) > 0 {
					t.Errorf("%d objects of kind %s are left", len(left), kind.Kind)
				}
			}
		})
	}
}

// A DaemonSet's pods raise the power of the nodes in use, and keep no node in use.
func TestTheJobsAndTheScenarioReportTheSameCostAndEnergy(t *testing.T) {
	const pool = `nodePools: [{name: node, count: 3, labels: {fauxkube.dev/cost-per-hour: "7"}, capacity: {cpu: "4"}}]`
	const agent = `{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent}, spec: {selector: {matchLabels: {app: agent}},
  template: {metadata: {labels: {app: agent}}, spec: {containers: [{name: agent, image: agent, resources: {requests: {cpu: 500m}}}]}}}}`
	s := load(t, pool, "", fmt.Sprintf("{at: 5s, kubectl: apply -f -, manifest: %q}", agent), "")
	s = compose.WithFile(s, "t.csv", []byte("submit,duration,members,cpus\n0,60,1,1\n10,100,2,2\n200,30,1,3\n"))
	s.Spec.Measure = []format.Measure{{Metric: "cost_dollars"}, {Metric: "energy_kilowatt_hours"}}
	e, err := scenarios.Start(s, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	r, err := e.Finish(t.Context())
	if err != nil || !r.Held() || len(r.Measures) != 2 {
		t.Fatal(err, r)
	}
	for _, m := range r.Measures { // A scenario counts whole milliwatts.
		if ofJobs := r.Jobs[0].Metrics[m.Metric]; ofJobs == 0 || math.Abs(*m.Value/ofJobs-1) > 1e-4 {
			t.Errorf("%s is %v for the scenario, and %v for its jobs", m.Metric, *m.Value, ofJobs)
		}
	}
}

func TestAScenarioWithoutNodesGetsThoseOfTheTable(t *testing.T) {
	size := jobs.Resources{MilliCPU: 64000, MemoryBytes: 1 << 36}
	s := load(t, "", "", "", "")
	s.Spec.Steps[0].Do = steps.Jobs{Table: &jobs.Table{
		Jobs: []jobs.Job{{Duration: time.Minute, Members: 1, Each: size}}, Nodes: []*corev1.Node{traces.Node("large", size)},
	}}
	e, err := scenarios.Start(s, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	outcome := e.FollowJobs()
	if r, err := e.Finish(t.Context()); err != nil || !r.Held() {
		t.Fatal(err, r.Findings())
	}
	o := outcome()
	if r := o.Records[0]; r.State != jobs.Finished || r.End-r.Start != time.Minute || o.Nodes[r.Nodes[0]].Name != "large" {
		t.Errorf("%+v", r)
	}
}
