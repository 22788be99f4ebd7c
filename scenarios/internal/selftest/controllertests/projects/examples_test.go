//go:build long

package projects

import (
	"flag"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/compare"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

var folder = flag.String("programs", "", "the `FOLDER` of make controllers")

// programs has the name of each image's file.
var programs = map[string]string{
	"kueue/kueue": "kueue", "jobset/jobset": "jobset", planning.KarpenterImage: "karpenter", "descheduler/descheduler": "descheduler",
	"scheduler-plugins/kube-scheduler": "scheduler-plugins",
}

// TestMain changes to the folder of the examples, because a scenario may read the files below the current folder.
func TestMain(m *testing.M) {
	if err := os.Chdir("../../../../controllers/examples"); err != nil {
		log.Fatal(err)
	}
	m.Run()
}

// need registers the programs of some images.
func need(tb testing.TB, images ...string) {
	tb.Helper()
	if *folder == "" {
		tb.Skip("make long-controllers or make long-karpenter runs this")
	}
	for _, image := range images {
		if foreign.ProgramFile(image) == "" {
			must(tb, foreign.RegisterProgram(image, filepath.Join(*folder, programs[image])))
		}
	}
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// load reads an example, and registers the programs that it needs.
func load(tb testing.TB, file string) *scenarios.Scenario {
	tb.Helper()
	need(tb) // Without the programs, the manifests are missing too.
	all, err := scenarios.Load(file)
	must(tb, err)
	need(tb, all[0].Spec.Controllers...)
	if all[0].Spec.Cluster.Autoscaler == cluster.RealKarpenter {
		need(tb, planning.KarpenterImage)
	}
	return all[0]
}

func run(t *testing.T, s *scenarios.Scenario, o scenarios.Options) *reports.Report {
	t.Helper()
	report, err := scenarios.Run(t.Context(), s, o)
	must(t, err)
	return report
}

// forEach runs a subtest for each file that a pattern matches.
func forEach(t *testing.T, pattern string, test func(t *testing.T, file string)) {
	t.Helper()
	files, err := filepath.Glob(pattern)
	if len(files) == 0 {
		t.Fatalf("nothing matches %s: %v", pattern, err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) { test(t, file) })
	}
}

func TestExamplesHoldAndRepeat(t *testing.T) {
	for _, pattern := range []string{"*.yaml", "karpenter/*.yaml"} {
		forEach(t, pattern, func(t *testing.T, file string) {
			first := run(t, load(t, file), scenarios.Options{Seed: 1})
			if !first.Held() {
				t.Error(first.Findings())
			}
			if !slices.ContainsFunc(first.Controllers, func(c reports.Controller) bool { return c.Writes > 0 }) {
				t.Errorf("no program has written anything: %+v", first.Controllers)
			}
			if second := run(t, load(t, file), scenarios.Options{Seed: 1}); second.Digest != first.Digest {
				t.Errorf("two runs have the digests %s and %s", first.Digest, second.Digest)
			}
		})
	}
}

func TestTheModelDoesNotRunBesideTheRealKarpenter(t *testing.T) {
	e, err := scenarios.Start(load(t, "karpenter/initial.yaml"), scenarios.Options{Seed: 1})
	must(t, err)
	defer func() { must(t, e.Close()) }()
	must(t, e.RunUntil(t.Context(), scenarios.End()))
	if e.Cluster().Autoscaler() != nil {
		t.Error("the cluster has a model of an autoscaler")
	}
}

const slowAgent = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: slow-agent}
spec:
  cluster: {autoscaler: real-karpenter, nodePools: [{name: none, count: 0}]}
  steps:
  - kubectl: apply -f -
    manifest: |
      {apiVersion: karpenter.k8s.aws/v1, kind: EC2NodeClass, metadata: {name: default}}
      ---
      apiVersion: karpenter.sh/v1
      kind: NodePool
      metadata: {name: web}
      spec:
        template:
          spec:
            nodeClassRef: {group: karpenter.k8s.aws, kind: EC2NodeClass, name: default}
            startupTaints: [{key: agent, effect: NoSchedule}]
            requirements: [{key: node.kubernetes.io/instance-type, operator: In, values: [m6i.large]}]
      ---
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: agent}
      spec:
        selector: {matchLabels: {app: agent}}
        template:
          metadata: {labels: {app: agent}}
          spec:
            tolerations: [{key: agent}]
            containers: [{name: agent, image: agent, readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 60}}]
  - kubectl: [wait --for=condition=Ready ec2nodeclass/default, create deployment web --image=web, rollout status deployment web]
  expect:
  - name: no pod gets the node before the agent is ready
    always: >-
      list('Pod').all(p, !p.metadata.name.startsWith('web-') || !has(p.spec.nodeName)) ||
      list('DaemonSet').exists(d, d.metadata.name == 'agent' && d.status.numberReady == 1)
`

func TestPodsWaitUntilStartupTaintsAreRemoved(t *testing.T) {
	need(t, planning.KarpenterImage)
	all, err := scenarios.Decode("slow-agent.yaml", []byte(slowAgent))
	must(t, err)
	report := run(t, all[0], scenarios.Options{Seed: 1})
	if !report.Held() {
		t.Error(report.Findings())
	}
	notes := report.AllNotes()
	if !slices.ContainsFunc(notes, func(n reports.Note) bool { return n.Subject == "nodepool/web startupTaints" }) {
		t.Errorf("no note says when the taints are removed: %v", notes)
	}
}

const poolWithAutoscaling = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: pool}
spec:
  timeout: 5m
  cluster:
    autoscaler: karpenter
    nodePools: [{name: worker, count: 0, autoscaling: {max: 3}}]
  steps: [{kubectl: create deployment web --image=web}]
`

func TestAComparisonRefusesAKarpenterThatNoCandidateRuns(t *testing.T) {
	need(t, planning.KarpenterImage)
	o := compare.Options{Scenarios: []string{"pool.yaml"}, Seeds: []uint64{1}}
	o.Load = func(string) ([]*scenarios.Scenario, error) {
		return scenarios.Decode("pool.yaml", []byte(poolWithAutoscaling))
	}
	o.Schedulers = []string{"karpenter", "real-karpenter"}
	_, err := compare.Autoscalers.Subject(o)
	must(t, err)
	o.Schedulers = []string{"karpenter", "cluster-autoscaler"}
	if _, err := compare.Autoscalers.Subject(o); err == nil || !strings.Contains(err.Error(), "no candidate runs") {
		t.Errorf("got %v, want a refusal", err)
	}
}
