package runtests_test

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// tape records a history of objects in YAML. Its times are in seconds.
type tape struct {
	t     *testing.T
	start *dump.Dump
	*history.Recorder
}

// newTape begins 10 s before a full minute, with two nodes of 2 CPUs.
func newTape(t *testing.T, objects ...string) *tape {
	d := parse(t, dumpFile(twoNodesAnd(objects...)...)["dump.yaml"])
	d.Time = time.Date(2026, time.March, 2, 11, 59, 50, 0, time.UTC)
	return &tape{t: t, start: d, Recorder: history.NewRecorder(history.Watch, d.Objects)}
}

func (r *tape) object(text string) api.Object { return parse(r.t, "---\n"+text).Objects[0] }

func (r *tape) see(at history.Moment, text string) { r.See(at*1000, r.object(text)) }

func (r *tape) remove(at history.Moment, text string) { r.SeeRemoval(at*1000, r.object(text)) }

// scenario ends the recording. inCluster and rest are as for onDump.
func (r *tape) scenario(end history.Moment, inCluster, rest string) *scenarios.Scenario {
	r.start.History = r.Finish(end * 1000)
	return onHistory(r.t, r.start, inCluster, rest)
}

func onHistory(t *testing.T, d *dump.Dump, inCluster, rest string) *scenarios.Scenario {
	var file bytes.Buffer
	if err := d.Write(&file); err != nil {
		t.Fatal(err)
	}
	s := decode(t, "  cluster: {from: dump.yaml, controlPlane: {apiservers: 1, etcd: 1}, "+inCluster+"}\n"+rest)
	s.Read = filesReader(map[string]string{"dump.yaml": file.String()}, nil)
	return s
}

// replayed is a finished run with the history that it has made itself.
type replayed struct {
	*history.History
	start   *dump.Dump
	report  *reports.Report
	cluster *cluster.Cluster
	length  time.Duration
}

func recordRun(t *testing.T, s *scenarios.Scenario, seed uint64) *replayed {
	t.Helper()
	e, err := scenarios.Start(s, scenarios.Options{Seed: seed, Topology: func(c *cluster.Topology) { c.DetectMutations = true }})
	if err == nil {
		err = e.RunUntil(t.Context(), scenarios.At(0))
	}
	if err != nil {
		t.Fatal(err)
	}
	r := &replayed{cluster: e.Cluster(), start: &dump.Dump{Time: e.Simulation().Start().Add(e.Simulation().Now().Duration())}}
	for _, kind := range history.Kinds() {
		r.start.Objects = append(r.start.Objects, r.cluster.Store().List(kind, "", nil)...)
	}
	recorder := history.NewRecorder(history.Watch, r.start.Objects)
	r.cluster.Store().OnCommit(func(c cluster.Commit) {
		for _, change := range c.Changes {
			switch at := history.MomentOf(e.Now()); {
			case !slices.Contains(history.Kinds(), change.Resource):
			case change.New == nil:
				recorder.SeeRemoval(at, change.Old)
			default:
				recorder.See(at, change.New)
			}
		}
	})
	if r.report, err = e.Finish(t.Context()); err != nil {
		t.Fatal(err)
	}
	r.length = e.Now()
	r.History = recorder.Finish(history.MomentOf(r.length))
	r.start.History = r.History
	return r
}

func (r *replayed) wantHeld(t *testing.T) {
	t.Helper()
	if !r.report.Held() {
		t.Errorf("it did not hold: %s", reportText(t, r.report))
	}
}

func (r *replayed) podsOf(owner string) []*history.Pod {
	return slices.DeleteFunc(slices.Clone(r.Pods), func(p *history.Pod) bool { return p.Owner.Name != owner })
}

func (r *replayed) wantChanges(t *testing.T, want ...string) {
	t.Helper()
	var got []string
	for _, c := range r.Changes {
		got = append(got, string(c.Verb)+" "+c.Object.GetName())
	}
	if !slices.Equal(got, want) {
		t.Errorf("got the changes %q, want %q", got, want)
	}
}

func wantAbout(t *testing.T, what string, got history.Moment, seconds, within float64) {
	t.Helper()
	if got < 0 || math.Abs(got.Duration().Seconds()-seconds) > within {
		t.Errorf("%s: got %d ms, want %v s give or take %v", what, got, seconds, within)
	}
}

const (
	isRunning = `{phase: Running, conditions: [{type: Ready, status: "True"}]}`
	hasFailed = `{phase: Failed, containerStatuses: [{name: c, state: {terminated: {exitCode: 3}}}]}`
	ofBatch   = "restartPolicy: Never, containers: [{name: c, image: 'batch:1', envFrom: [{secretRef: {name: later}}]}]"
)

func recordedJob(name, status string) string {
	return fmt.Sprintf(`{apiVersion: batch/v1, kind: Job, metadata: {name: %s, namespace: new, uid: %[1]s}, status: %s,
  spec: {backoffLimit: 0,
  selector: {matchLabels: {controller-uid: real}}, template: {metadata: {labels: {controller-uid: real}}, spec: {%s}}}}`,
		name, status, ofBatch)
}

// recordedPod belongs to a Job of its name, unless that is spark.
func recordedPod(name, node, status string) string {
	kind := "apiVersion: batch/v1, kind: Job"
	if name == "spark" {
		kind = "apiVersion: example.com/v1, kind: SparkApp"
	}
	return fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: %s, namespace: new, uid: pod-%[1]s,
  ownerReferences: [{%s, name: %[1]s, uid: %[1]s, controller: true}]}, spec: {nodeName: %[3]q, priority: 7, %[4]s}, status: %[5]s}`,
		name, kind, node, ofBatch, status)
}

func TestAReplayRepeatsASimulatedRun(t *testing.T) {
	const images = "images: {app: {startup: 6s, readyAfter: 8s, termination: 4s}, batch: {runFor: 40s}}"
	probed := "containers: [{name: c, image: 'app:1', readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 1}}]"
	job := `{apiVersion: batch/v1, kind: Job, metadata: {name: work}, spec: {parallelism: 8, completions: 8,
      template: {spec: {restartPolicy: Never, containers: [{name: c, image: 'batch:1', resources: {requests: {cpu: 1}}}]}}}}`
	first := recordRun(t, onDump(t, images, fmt.Sprintf(`  steps:
  - {at: 2s, kubectl: create -f -, manifest: %q}
  - {at: 5s, kubectl: create -f -, manifest: %q}
  - {at: 40s, kubectl: set image deployment/web c=app:2}
  - {at: 80s, kubectl: scale deployment web --replicas 1}`, setOf("web", 2, probed), job), twoNodesAnd()...), 1)
	again := recordRun(t, onHistory(t, first.start, "", ""), 2)
	again.wantHeld(t)
	again.wantChanges(t, "create web", "create work", "update web", "update web")
	equal(t, "the length", history.MomentOf(again.length), first.End)
	equal(t, "the clock at time 0", again.start.Time.Equal(first.start.Time), true)
	equal(t, "pods", len(again.Pods), len(first.Pods))
	for i, got := range again.podsOf("web") {
		want := first.podsOf("web")[i]
		for _, s := range []history.Stage{history.Running, history.Ready} {
			wantAbout(t, fmt.Sprint("stage ", s), got.At[s]-got.At[history.Bound],
				(want.At[s] - want.At[history.Bound]).Duration().Seconds(), 1.1)
		}
		if got.At[history.Deleted].IsRecorded() {
			wantAbout(t, "termination", got.At[history.Ended]-got.At[history.Deleted], 4, .3)
		}
	}
	recorded, got := first.Figures(first.End).Pending, again.Figures(first.End).Pending
	if share := recorded.Distance(got) / recorded.Mean(); !(share < .15) {
		t.Errorf("the curves of pending pods differ by %.2f", share)
	}
}

func TestWhatFailedOrWasUnfinishedInARecordingIsNoFailure(t *testing.T) {
	r := newTape(t)
	r.see(3, setOf("large", 1, needing("64")))
	for _, name := range []string{"fails", "endless"} {
		r.see(5, recordedJob(name, "{}"))
		r.see(5, recordedPod(name, "node-a", "{phase: Pending}"))
	}
	r.see(15, recordedPod("fails", "node-a", isRunning))
	r.see(15, recordedPod("endless", "node-a", isRunning))
	r.see(45, recordedPod("fails", "node-a", hasFailed))
	r.remove(46, recordedJob("fails", `{conditions: [{type: Failed, status: "True"}]}`))
	got := recordRun(t, r.scenario(100, "", ""), 1)
	got.wantHeld(t)
	equal(t, "the length", got.length, 100*time.Second)
	failed := got.podsOf("fails")[0]
	wantAbout(t, "the start", failed.At[history.Running]-failed.At[history.Bound], 10, .1)
	wantAbout(t, "the run", failed.At[history.Ended]-failed.At[history.Running], 30, 3.6)
	equal(t, "the exit code", failed.ExitCode, 3)
	equal(t, "the Job had finished when it was deleted", failed.RanToItsEnd() && failed.At[history.Gone].IsRecorded(), true)
	equal(t, "the end of the other", got.podsOf("endless")[0].At[history.Ended], history.Never)
	if n, _ := noteOf(got.report, "history-unfinished"); !strings.Contains(n.Message, "deployment/default/large") {
		t.Errorf("got the note %q", n.Message)
	}
}

func TestAScenarioIsJudgedBesideItsHistory(t *testing.T) {
	for _, c := range []struct{ name, rest, object string }{
		{"an object of its own", fmt.Sprintf("  steps: [{kubectl: create -f -, manifest: %q}]", setOf("own", 1, needing("64"))),
			"pod default/own"},
		{"a change of a recorded one", "  steps: [{at: 20s, kubectl: set resources deployment web --requests cpu=64}]", "pod default/web"},
		{"an expectation", `  expect: [{name: few, always: "get('Deployment', 'default/web').spec.replicas == 1"}]`, "few"},
		{"a step after the history", "  steps: [{name: h, history: {}}, {kubectl: scale deployment web --replicas 3}]", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newTape(t, dumpedApp("web", needing("100m"), "node-a"))
			r.see(10, setOf("web", 2, needing("100m")))
			checkImported(t, runScenario(t, r.scenario(30, "", c.rest), scenarios.Options{NoExperiments: true}), c.object, "")
		})
	}
}

func TestAWorkloadThatAFaultLeavesDownFailsAReplay(t *testing.T) {
	const lose = "  steps: [{at: 5s, kubectl: cordon node-a node-b}, {kubectl: delete pod -l app=web}%s]"
	for rest, object := range map[string]string{"": "pod default/web", ", {at: 29s, kubectl: uncordon node-a}": ""} {
		r := newTape(t, dumpedApp("web", needing("100m"), "node-a"))
		r.see(10, setOf("large", 1, needing("64")))
		checkImported(t, runScenario(t, r.scenario(30, "", fmt.Sprintf(lose, rest)), scenarios.Options{NoExperiments: true}), object, "")
	}
}

func TestAMeasureOfAReplayEndsWithTheRecording(t *testing.T) {
	r := newTape(t)
	r.see(10, setOf("large", 1, needing("64"))) // Its pod waits for about 20 s.
	for measure, holds := range map[string]bool{
		"pending_seconds_mean, max: 22s": true, "pending_seconds_mean, max: 18s": false,
		"ready_seconds_mean, max: 22s": true, "pending_pods_mean, max: 0.5": false, "rollout_seconds_mean, max: 1h": false,
	} {
		s := r.scenario(30, "", "  steps: [{at: 5m, kubectl: get pods}]\n  measure: [{metric: "+measure+"}]")
		equal(t, measure, runScenario(t, s, scenarios.Options{NoExperiments: true}).Held(), holds)
	}
}

func TestThePodsOfATraceGetTheirRunTimes(t *testing.T) {
	r := newTape(t)
	r.see(5, recordedJob("work", "{}"))
	h := r.Finish(100_000)
	traced := &history.Pod{Name: "work-1", Owner: history.Ref{Kind: "Job", Namespace: "new", Name: "work"}, Image: "batch:1"}
	traced.At = [history.Stages]history.Moment{history.Never, history.Never, 6000, history.Never, history.Never, 76_000, history.Never}
	h.Source, h.Pods, r.start.History = history.SimKube, []*history.Pod{traced}, h
	got := recordRun(t, onHistory(t, r.start, "", ""), 1).podsOf("work")[0]
	wantAbout(t, "the run", got.At[history.Ended]-got.At[history.Running], 70, 8)
}

func TestAHistoryIsPlayedUnlessItIsTurnedOff(t *testing.T) {
	r := newTape(t, dumpedApp("web", needing("100m"), "node-a"))
	r.see(10, setOf("web", 2, needing("100m")))
	s := r.scenario(30, "", "")
	recordRun(t, s, 1).wantChanges(t, "update web")
	recordRun(t, planning.WithoutHistory(s), 1).wantChanges(t)
	for _, c := range []struct{ rest, want string }{
		{"  timeout: 10s", "spec.timeout: the dump's history lasts 30s"},
		{"  steps: [{at: 1s, history: {}}]", "test.yaml:6: spec.steps[0].history: a history begins at time 0"},
		{"  steps: [{history: {}}, {history: {}}]", "spec.steps[1].history: an earlier step plays the history"},
	} {
		if err := planning.Check(onHistory(t, r.start, "", c.rest)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v", c.rest, err)
		}
	}
	err := planning.Check(onDump(t, "", "  steps: [{history: {}}]", twoNodesAnd()...))
	equal(t, "it is refused without a history", strings.Contains(fmt.Sprint(err), "want a dump with a history"), true)
}

func TestRecordedNodesComeFailAndGo(t *testing.T) {
	newTapeOfNodes := func() *tape {
		r, silent := newTape(t, dumpedApp("web", needing("100m"), "node-a")),
			strings.Replace(dumpedNode("node-b", inGroup), "True", "Unknown", 1)
		r.see(10, dumpedNode("node-c", inGroup))
		r.see(20, strings.Replace(dumpedNode("node-a", inGroup), "status:", "spec: {unschedulable: true}, status:", 1))
		evicted := `{type: DisruptionTarget, status: "True", reason: EvictionByEvictionAPI}, {type: Ready`
		r.see(20, strings.Replace(strings.Split(dumpedApp("web", needing("100m"), "node-a"), "---\n")[1], "{type: Ready", evicted, 1))
		r.remove(40, dumpedNode("node-a", inGroup))
		r.see(50, dumpedNode("node-a", inGroup))
		r.see(120, silent)
		r.see(140, dumpedNode("node-b", inGroup))
		return r
	}
	got := recordRun(t, newTapeOfNodes().scenario(170, "", ""), 1)
	got.wantHeld(t)
	got.wantChanges(t, "create node-c", "update node-a", "drain node-a", "delete node-a",
		"create node-a-again", "fail node-b", "recover node-b")
	wantAbout(t, "the new node", got.Changes[0].At, 10, 1.5)
	wantAbout(t, "the failure", got.Changes[5].At, 120, 11)
	equal(t, "the pool", got.cluster.Node("node-c").Pool, "main")

	scaled := recordRun(t, newTapeOfNodes().scenario(170, "importedPools: [{name: main, autoscaling: {min: 2, max: 4}}]", ""), 1)
	scaled.wantChanges(t, "fail node-b", "recover node-b")
}

func TestAnOperatorsPodComesBackIfOnlyTheRunInterruptsIt(t *testing.T) {
	r := newTape(t)
	r.see(2, recordedPod("spark", "", "{phase: Pending}"))
	r.see(2, recordedPod("spark", "node-a", "{phase: Pending}"))
	r.see(4, recordedPod("spark", "node-a", isRunning))
	r.see(44, recordedPod("spark", "node-a", "{phase: Succeeded}"))
	r.remove(45, recordedPod("spark", "node-a", "{phase: Succeeded}"))
	got := recordRun(t, r.scenario(100, "", "  steps: [{at: 30s, kubectl: delete pod spark -n new --wait=false}]"), 1)
	got.wantHeld(t)
	got.wantChanges(t, "create spark", "delete spark", "create spark", "delete spark")
	second := got.podsOf("spark")[1]
	wantAbout(t, "its second run", second.At[history.Ended]-second.At[history.Running], 40, 4.6)
	equal(t, "it had finished when it was deleted", got.Changes[3].Finished, true)
}

func TestWhatWasUnderWayAtTheStartGoesOnInAReplay(t *testing.T) {
	cron := `{apiVersion: batch/v1, kind: CronJob, metadata: {name: report, namespace: new}, spec: {schedule: "* * * * *",
  jobTemplate: {spec: {template: {spec: {` + ofBatch + `}}}}}}`
	r := newTape(t, cron, recordedPod("long", "node-a", isRunning), recordedPod("slow", "node-b", "{phase: Pending}"))
	r.see(8, recordedPod("slow", "node-b", isRunning))
	r.see(30, recordedPod("long", "node-a", "{phase: Succeeded}"))
	got := recordRun(t, r.scenario(60, "", ""), 1)
	got.wantHeld(t)
	wantAbout(t, "the end of the pod that ran", got.podsOf("long")[0].At[history.Ended], 30, 3.6)
	wantAbout(t, "the start of the other", got.podsOf("slow")[0].At[history.Running], 8, .1)
	wantAbout(t, "the pod of the CronJob", got.podsOf("report")[0].At[history.Created], 10, .5)
	equal(t, "Jobs", len(api.Items[*batchv1.Job](got.cluster.Store().List(api.Jobs, "new", nil))), 3)
}

func TestANewTemplateKeepsInjectedContainers(t *testing.T) {
	objects := strings.SplitN(dumpedApp("web", needing("100m"), "node-a"), "---\n", 2)
	r := newTape(t, objects[0], strings.Replace(objects[1], "}}}]", "}}}, {name: proxy, image: 'proxy:1'}]", 1))
	r.see(5, setOf("web", 1, strings.Replace(needing("100m"), "app:1", "app:2", 1)))
	got := recordRun(t, r.scenario(30, "", ""), 1)
	var images []string
	for _, pod := range api.Items[*corev1.Pod](got.cluster.Store().List(api.Pods, "default", nil)) {
		for _, c := range pod.Spec.Containers {
			images = append(images, c.Image)
		}
	}
	equal(t, "the images", strings.Join(images, " "), "app:2 proxy:1")
}
