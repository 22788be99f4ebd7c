package kubeburner_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/benchmark/kubeburner"
)

func TestObjectsAreCreatedAtTheRateAndCollected(t *testing.T) {
	o := run(t, `
global: {gc: true, gcMetrics: true, clusterHealth: true}
jobs:
- {name: a, namespace: n, jobIterations: 4, iterationsPerNamespace: 2, qps: 2, burst: 2, jobPause: 7s, namespaceLabels: {team: 7},
   watchers: [{kind: ConfigMap, replicas: 2}], objects: [{objectTemplate: map, replicas: 2}, {objectTemplate: class, repeatEveryNIterations: 4}]}`).held()
	maps := o.created(api.ConfigMaps)
	want(t, "maps", keys(maps), "n-0/m-0-1 n-0/m-0-2 n-0/m-1-1 n-0/m-1-2 n-1/m-2-1 n-1/m-2-2 n-1/m-3-1 n-1/m-3-2")
	between(t, "seconds for the last six", maps[7].seconds-maps[2].seconds, 2.45, 2.55)
	labels := maps[7].New.GetLabels()
	want(t, "labels", fmt.Sprint(labels["kube-burner.io/job-iteration"], labels["kube-burner.io/replica"], labels["kube-burner.io/index"]), "320")
	want(t, "uuid", labels["kube-burner.io/uuid"], o.documents("jobSummary")[0]["uuid"].(string))
	want(t, "label of the namespace", o.created(api.Namespaces)[0].New.GetLabels()["team"], "7")
	want(t, "collected", keys(o.deleted(api.Namespaces))+" "+keys(o.deleted(api.PriorityClasses)), "n-0 n-1 c-0")
	between(t, "pause", o.deleted(api.PriorityClasses)[0].seconds-maps[7].seconds, 7, 9)
	want(t, "summaries", len(o.documents("jobSummary")), 2)
	want(t, "passed", o.passed(), true)
}

func TestJobsPatchReadAndDeleteWhatTheySelect(t *testing.T) {
	o := run(t, `
jobs:
- {name: a, namespace: n, jobIterations: 3, objects: [{objectTemplate: map}]}
- {name: b, jobType: patch, jobIterations: 2, objects: [
    {kind: ConfigMap, labelSelector: &own {kube-burner.io/job: a}, objectTemplate: patch, patchType: application/merge-patch+json}]}
- {name: c, jobType: read, jobIterations: 4, objects: [{kind: ConfigMap, labelSelector: *own}]}
- {name: d, jobType: delete, objects: [{kind: ConfigMap, labelSelector: {kube-burner.io/job-iteration: 1}}]}`).held()
	var outputs []string
	for _, s := range o.Timeline {
		if s.Output != "" && s.ID != "boot" {
			outputs = append(outputs, s.Output)
		}
	}
	want(t, "outputs", fmt.Sprintf("%q", outputs), `["created 3, patched 0, read 0, deleted 0" "created 0, patched 6, read 0, deleted 0" `+
		`"created 0, patched 0, read 12, deleted 0" "created 0, patched 0, read 0, deleted 1"]`)
	gone := o.deleted(api.ConfigMaps)
	want(t, "deleted", keys(gone), "n-1/m-1-1")
	want(t, "data", fmt.Sprint(gone[0].Old.(*corev1.ConfigMap).Data), "map[k0:v k1:v]")
}

func TestRefusedRequestsAndEmptySelectionsAreNoted(t *testing.T) {
	o := run(t, `
jobs:
- {name: a, namespace: n, objects: [{objectTemplate: map}]}
- {name: b, jobType: patch, objects: [{kind: ConfigMap, labelSelector: {kube-burner.io/job: a}, objectTemplate: patch, patchType: application/json-patch+json}]}
- {name: c, jobType: read, objects: [{kind: Pod, labelSelector: {lacking: label}}]}`)
	want(t, "refused", o.hasNote("burner-requests-failed"), true)
	want(t, "empty", o.hasNote("burner-nothing-selected"), true)
}

func TestPodWaitAndGroupsOrderTheCreations(t *testing.T) {
	o := run(t, `
jobs:
- {name: a, namespace: a, jobIterations: 2, podWait: true, waitWhenFinished: false, preLoadImages: false, objects: [{objectTemplate: pod}]}
- {name: b, namespace: b, jobIterations: 2, preLoadImages: false, objects: [
    {objectTemplate: map, group: {id: 2}}, {objectTemplate: pod, group: {id: 1, gc: true, pauseAfterGC: 5s}}]}`).held()
	ready := slices.IndexFunc(o.writes, func(w write) bool { return w.Key == "a-0/p-0" && api.Pods.IsReady(w.object()) })
	// It takes up to one poll, and one retry while the namespace has no service account.
	between(t, "from the first pod being ready to the second", o.created(api.Pods)[1].seconds-o.writes[ready].seconds, 0, 2.1)
	gone := o.deleted(api.Pods)
	want(t, "deleted", keys(gone), "b-0/p-0 b-1/p-1")
	between(t, "from group 1 to group 2", o.created(api.ConfigMaps)[0].seconds-gone[1].seconds, 5, 7)
}

func TestChurnReplacesItsShare(t *testing.T) {
	o := run(t, `
jobs:
- {name: a, namespace: n, jobIterations: 8, churnConfig: {percent: 10, cycles: 2}, objects: [
    {objectTemplate: map}, {objectTemplate: class, repeatEveryNIterations: 2}]}`).held()
	want(t, "namespaces, in pairs", len(o.deleted(api.Namespaces)), 4)
	want(t, "shared objects", len(o.deleted(api.PriorityClasses)), 2)
	want(t, "maps", len(o.created(api.ConfigMaps)), 12)

	o = run(t, `
global: {measurements: [{name: podLatency}]}
jobs:
- {name: a, namespace: n, jobIterations: 4, jobIterationDelay: 1s, preLoadImages: false, churnConfig: {mode: objects, percent: 50, duration: 20s, delay: 30s},
   objects: [{objectTemplate: pod}, {objectTemplate: map, churn: false}]}`).held()
	want(t, "the oldest pods", keys(o.deleted(api.Pods)), "n-0/p-0 n-1/p-1")
	want(t, "maps", keys(o.deleted(api.ConfigMaps)), "")
	want(t, "measured pods", len(o.documents("podLatencyMeasurement-a")), 6)
	want(t, "churn in the summary", o.documents("jobSummary")[0]["churnEndTimestamp"] != nil, true)
}

func TestIncrementsBeginFromNothing(t *testing.T) {
	o := run(t, `
global: {deletionStrategy: gvr}
jobs:
- {name: a, namespace: n, incrementalLoad: {startIterations: 1, totalIterations: 7, pattern: {type: exponential}}, objects: [{objectTemplate: map}]}`).held()
	want(t, "created", len(o.created(api.ConfigMaps)), 1+5+7)
	want(t, "deleted", len(o.deleted(api.ConfigMaps)), 1+5+7)
	want(t, "summaries", len(o.documents("jobSummary")), 5)
}

func TestTemplatesCanComputeKindsThatTheyDefine(t *testing.T) {
	o := run(t, `{jobs: [{name: a, namespace: n, jobIterations: 2, gc: true, objects: [{objectTemplate: definition}, {objectTemplate: thing}]}]}`)
	want(t, "passed although nothing handles the objects", o.passed(), false)
	want(t, "the first finding", o.Findings()[0].Code, reports.CodeInactive)
	want(t, "things", keys(slices.DeleteFunc(o.writes, func(w write) bool { return !w.Resource.Custom || w.Old != nil })), "n-0/t n-1/t")
}

func TestTemplatesFollowTheSeedAndTheClock(t *testing.T) {
	const config = `{jobs: [{name: a, namespace: n, objects: [{objectTemplate: random}]}]}`
	options := kubeburner.Options{Environment: map[string]string{"GIVEN": "x"}}
	first, again, other := runWith(t, config, options, 1), runWith(t, config, options, 1), runWith(t, config, options, 2)
	want(t, "digest", again.Digest, first.Digest)
	want(t, "results", string(again.files[0].Data), string(first.files[0].Data))
	want(t, "same name with another seed", keys(other.created(api.ConfigMaps)) == keys(first.created(api.ConfigMaps)), false)
	year := first.documents("jobSummary")[0]["timestamp"].(string)[:4]
	want(t, "data", fmt.Sprint(first.created(api.ConfigMaps)[0].New.(*corev1.ConfigMap).Data), "map[at:"+year+" env:x]")
}

func TestWhatGoesWrongFailsTheStepAndTheSummary(t *testing.T) {
	const job = "{name: a, namespace: n, preLoadImages: false, maxWaitTimeout: 10s, "
	for name, config := range map[string]string{
		"verification":             `jobs: [` + job + `jobIterations: 2, namespacedIterations: false, objects: [{objectTemplate: map, inputVars: {Iteration: 0}}]}]`,
		"computed namespace":       `jobs: [` + job + `objects: [{objectTemplate: stuck}]}]`,
		"wait at the end":          `{global: {waitWhenFinished: true}, jobs: [` + job + `objects: [{objectTemplate: stuck}]}]}`,
		"status path":              `jobs: [` + job + `objects: [{objectTemplate: pod, waitOptions: {customStatusPaths: [{key: .phase, value: Succeeded}]}}]}]`,
		"kind in lower case":       `jobs: [` + job + `objects: [{objectTemplate: pod, waitOptions: {kind: pod, customStatusPaths: [{key: .phase, value: Succeeded}]}}]}]`,
		"endless query":            `jobs: [` + job + `objects: [{objectTemplate: pod, waitOptions: {customStatusPaths: [{key: repeat(1), value: x}]}}]}]`,
		"threshold without values": `jobs: [` + job + `jobPause: 3s, objects: [{objectTemplate: stuck, wait: false}], measurements: [{name: podLatency, thresholds: [{conditionType: Ready, metric: Max, threshold: 1h}]}]}]`,
		"late error of a template": `jobs: [` + job + `jobIterations: 3, objects: [{objectTemplate: late}]}]`,
		"timeout":                  `jobs: [` + job + `jobPause: 1h, objects: [{objectTemplate: map}]}]`,
	} {
		t.Run(name, func(t *testing.T) {
			o := runWith(t, config, kubeburner.Options{Timeout: time.Minute}, 1)
			want(t, "a step failed", slices.ContainsFunc(o.Timeline, func(s reports.Step) bool { return s.Verdict == reports.Failed }), true)
			want(t, "passed", o.passed(), false)
		})
	}
}

func TestKindsInLowerCaseAreFoundButNotAwaited(t *testing.T) {
	o := run(t, `
jobs:
- {name: a, namespace: n, preLoadImages: false, maxWaitTimeout: 5s, watchers: [{kind: deployment, apiVersion: apps/v1}],
   objects: [{objectTemplate: stuck, waitOptions: {kind: pod}}]}
- {name: b, jobType: read, maxWaitTimeout: 5s, objectWait: true, objects: [{kind: pod, labelSelector: {kube-burner.io/job: a}}]}
- {name: c, jobType: delete, objects: [{kind: pod, labelSelector: {kube-burner.io/job: a}}]}`).held()
	want(t, "deleted", keys(o.deleted(api.Pods)), "n-0/stuck")
	want(t, "note about the wait", o.hasNote("burner-field-ignored"), true)
}
