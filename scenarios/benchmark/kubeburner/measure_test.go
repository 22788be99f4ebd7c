package kubeburner_test

import (
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

func TestLatenciesAreThoseOfTheObjects(t *testing.T) {
	o := run(t, `
global:
  measurements: [{name: podLatency}, {name: nodeLatency}, {name: jobLatency}, {name: pvcLatency}, {name: serviceLatency, svcTimeout: 30s}]
jobs:
- {name: a, namespace: n, jobIterations: 2, preLoadImages: false, objects: [
    {objectTemplate: web, inputVars: {probed: true}}, {objectTemplate: job}, {objectTemplate: claim}]}`).held()
	pods := o.documents("podLatencyMeasurement-a")
	want(t, "pods, without those of Jobs", len(pods), 2)
	for _, doc := range pods {
		at := slices.IndexFunc(o.writes, func(w write) bool {
			return w.Resource == api.Pods && w.object().GetName() == doc["podName"] && api.Pods.IsReady(w.object())
		})
		pod := o.writes[at].New.(*corev1.Pod)
		ready := pod.Status.Conditions[slices.IndexFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady })]
		latency := float64(ready.LastTransitionTime.Sub(pod.CreationTimestamp.Time).Milliseconds())
		want(t, "podReadyLatency", doc["podReadyLatency"].(float64), latency)
		between(t, "schedulingLatency", doc["schedulingLatency"].(float64), 1, 1200)
		between(t, "containersStartedLatency", doc["containersStartedLatency"].(float64), latency-7000, latency-3000)
		want(t, "node", doc["nodeName"].(string), pod.Spec.NodeName)
		want(t, "the Deployment's label", pod.Labels["tier"], "front")
	}
	for _, c := range []struct {
		name, field string
		count       int
		least, most float64
	}{
		{"node", "nodeReadyLatency", 3, 0, 30e3}, {"job", "completionLatency", 2, 2e3, 30e3},
		{"pvc", "bindingLatency", 2, 1, 16e3}, {"svc", "ready", 2, 3e9, 8e9},
	} {
		all := o.documents(c.name + "LatencyMeasurement-a")
		want(t, c.name, len(all), c.count)
		for _, doc := range all {
			between(t, c.field, doc[c.field].(float64), c.least, c.most)
		}
		want(t, c.name+" has quantiles", len(o.documents(c.name+"LatencyQuantilesMeasurement-a")) > 0, true)
	}
	want(t, "the unknown field is noted", o.hasNote("burner-field-ignored"), true)
}

func TestThresholdsFailAndPreloadingMeetsThem(t *testing.T) {
	const config = `
global: {measurements: [{name: podLatency, thresholds: [{conditionType: Ready, metric: Max, threshold: 1h}]}]}
jobs:
- {name: a, namespace: n, jobIterations: 2, preLoadImages: %v, objects: [{objectTemplate: web}],
   measurements: [{name: podLatency, thresholds: [{conditionType: Ready, metric: P99, threshold: 4s}]}]}`
	o := run(t, fmt.Sprintf(config, false))
	if found := o.Findings(); len(found) != 1 || found[0].Code != reports.CodeMeasureOutOfBounds {
		t.Errorf("with pulls: %+v", found)
	}
	want(t, "passed with pulls", o.passed(), false)
	want(t, "passed without pulls", run(t, fmt.Sprintf(config, true)).held().passed(), true)
}

func TestAThresholdWithoutObjectsIsNotChecked(t *testing.T) {
	o := run(t, `jobs: [{name: a, namespace: a, objects: [{objectTemplate: map}],
  measurements: [{name: podLatency, thresholds: [{conditionType: Ready, metric: Max, threshold: 1h}]}]}]`)
	want(t, "verdict", o.Verdict(), reports.NotSeen)
	want(t, "passed", o.passed(), false)
}

func TestAggregatedJobsShareTheirResults(t *testing.T) {
	o := run(t, `
global: {measurements: [{name: podLatency}]}
jobs:
- {name: a, namespace: a, preLoadImages: false, metricsAggregate: true, objects: [{objectTemplate: pod}]}
- {name: b, namespace: b, preLoadImages: false, objects: [{objectTemplate: pod}]}
- {name: c, namespace: c, preLoadImages: false, skipIndexing: true, objects: [{objectTemplate: pod}]}`).held()
	want(t, "pods", len(o.documents("podLatencyMeasurement-a")), 2)
	want(t, "files", len(o.files), 3)
	want(t, "summaries", len(o.documents("jobSummary")), 2)
}

func TestWhatIsNotMeasuredIsListedAndDoesNotPass(t *testing.T) {
	o := run(t, `
metricsEndpoints: [{metrics: [m.yml], alerts: [a.yml], indexer: {type: elastic}}]
global: {measurements: [{name: pprof}]}
jobs:
- {name: a, namespace: n, hooks: [{cmd: ["false"], when: afterGC}], objects: [{objectTemplate: map}]}
- {name: b, jobType: kubevirt}`)
	const listed = "[metrics profile m.yml alert profile a.yml elastic indexer pprof hook afterGC of job a job b]"
	var subjects []string
	for _, n := range o.NotMeasured() {
		subjects = append(subjects, n.Subject)
	}
	want(t, "in the report", fmt.Sprint(subjects), listed)
	want(t, "in the summary", fmt.Sprint(o.documents("jobSummary")[0]["notMeasured"]), listed)
	want(t, "passed", o.passed(), false)
	want(t, "verdict", o.Verdict(), reports.NotSeen)
	want(t, "checks", o.Findings()[0].Reason, "alerts,hooks,kubevirt")
}

func TestPhasesAreTheQuantilesOfTheFiles(t *testing.T) {
	o := run(t, `
global: {measurements: [{name: podLatency}]}
jobs: [{name: a, namespace: n, jobIterations: 30, qps: 5, burst: 5, preLoadImages: false, objects: [{objectTemplate: pod}]}]`).held()
	documents := o.documents("podLatencyQuantilesMeasurement-a")
	want(t, "phases", len(o.Phases), 6)
	for i, p := range o.Phases {
		doc := documents[i]
		want(t, "phase", fmt.Sprint(p.Group, " ", p.Name, " ", p.Count, " ", p.Noun), fmt.Sprint("a ", doc["quantileName"], " 30 pod"))
		for key, seconds := range map[string]float64{"P50": p.P50, "P95": p.P95, "P99": p.P99, "max": p.Max, "avg": p.Mean} {
			between(t, p.Name+" "+key, doc[key].(float64), 1000*seconds-.001, 1000*seconds+.001)
		}
	}
}
