package workloads_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/fauxkube/fauxkube/workloads/schedulerperf"
)

var perfTemplates = map[string]string{
	"node.yaml": `{metadata: {name: "n{{.Index}}"}, status: {capacity: {pods: {{.pods | Int}}, cpu: 4, memory: 8Gi}}}`,
	"pod.yaml": `
metadata: {generateName: p-}
spec:
  containers: [{name: c, image: web}]
  nodeSelector: {{JSON .selector}}
  {{with .size}}schedulingGroup: {podGroupName: g{{DivideInt $.Index .}} }{{end}}
  {{if .claim}}resourceClaims: [{name: gpu, resourceClaimTemplateName: gpu}]{{end}}`,
	"group.yaml": `
apiVersion: scheduling.k8s.io/v1beta1
kind: PodGroup
metadata: {name: "g{{.Index}}"}
spec:
  schedulingPolicy: {gang: {minCount: {{.size}} }}
  {{with .priority}}priority: {{.}}{{end}}`,
	"class.yaml": `{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: gpu}}`,
	"slice.yaml": `
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: n0}
spec: {driver: gpu.example.com, nodeName: n0, pool: {name: n0, resourceSliceCount: 1}, devices: [{name: a}, {name: b}]}`,
	"claim.yaml": `
apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: gpu}
spec: {spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu}}]}}}`,
}

// runFirst runs the first workload of the first case in a configuration that may use perfTemplates.
func runFirst(t *testing.T, configuration string) (*schedulerperf.Result, error) {
	t.Helper()
	files := fstest.MapFS{"f.yaml": {Data: []byte(configuration)}}
	for name, text := range perfTemplates {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	cases, err := schedulerperf.Load("f.yaml", files.ReadFile)
	if err != nil {
		t.Fatal(err)
	}
	run, err := cases[0].Prepare(&cases[0].Workloads[0], schedulerperf.Options{Seed: 1})
	if err != nil {
		return nil, err
	}
	return run.Do(t.Context())
}

func checkOutcome(t *testing.T, what string, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("%s: got the error %v, want %q", what, err, want)
	}
}

func TestWhatIsUnknownRefusesOnlyItsCase(t *testing.T) {
	const plain = "- {name: P, workloads: [{name: w}], workloadTemplate: [{opcode: createPods, collectMetrics: true}]}\n"
	for other, want := range map[string]string{
		"workloads: [{name: w}], workloadTemplate: [{opcode: fly}]":                      `unknown opcode "fly"`,
		"workloads: [{name: w}], workloadTemplate: [{opcode: createCompositePodGroups}]": "CompositePodGroups of Kubernetes v1.37",
		"workloads: [{name: w}], workloadTemplate: [{opcode: sleep, depth: 1}]":          `unknown field "depth"`,
		"workloads: [{name: w, later: 1}], workloadTemplate: [{opcode: sleep}]":          `unknown field "workloads[0].later"`,
	} {
		other = "- {name: O, " + other + "}\n"
		_, err := runFirst(t, plain+other)
		checkOutcome(t, "beside "+other, err, "")
		_, err = runFirst(t, other+plain)
		checkOutcome(t, other, err, want)
	}
}

func TestGangsAreBoundWholeOrNotAtAll(t *testing.T) {
	const configuration = `- name: X
  featureGates: {GenericWorkload: true}
  workloadTemplate:
  - {opcode: createNodes, count: 1, nodeTemplatePath: node.yaml, templateParams: {pods: $room|6}}
  - {opcode: createPodGroups, countParam: $groups, namespace: a, templatePath: group.yaml,
     templateParams: {size: $size, priority: $priority|0}}
  - {opcode: createPods, countParam: $groups, countMultiplierParam: $size, namespace: a, podTemplatePath: pod.yaml,
     templateParams: {size: $size}, collectMetrics: true}
  workloads: [{name: w, params: {groups: 2, size: 3, %s}}]`
	for params, want := range map[string]string{
		"":            "",
		"room: 5":     "3 of 6 pods after",
		"priority: 9": "spec.priority of a PodGroup is not simulated",
	} {
		_, err := runFirst(t, fmt.Sprintf(configuration, params))
		checkOutcome(t, params, err, want)
	}
}

func TestPodsOfABatchShareALabel(t *testing.T) {
	const configuration = `- name: X
  workloadTemplate:
  - {opcode: startCollectingMetrics, namespaces: [a]}
  - {opcode: createPods, count: 5, namespace: a, podTemplatePath: pod.yaml, signatureBatchSizeParam: $batch, skipWaitToCompletion: true,
     templateParams: {selector: {disk: none}}}
  - {opcode: createNodes, count: 1}
  - {opcode: barrier, stageRequirement: $stage, labelSelector: {signature: signature-label-0}}
  - {opcode: stopCollectingMetrics}
  workloads: [{name: w, params: {%s}}]`
	for params, want := range map[string]string{
		"batch: 5, stage: Attempted": "",
		"batch: 3, stage: Attempted": "3 of 5 pods after",
		"batch: 5, stage: Scheduled": "didn't match Pod's node affinity/selector",
	} {
		_, err := runFirst(t, fmt.Sprintf(configuration, params))
		checkOutcome(t, params, err, want)
	}
}

func TestPodsGetAndReleaseDevices(t *testing.T) {
	const configuration = `- name: X
  workloadTemplate:
  - {opcode: createNodes, count: 1, nodeTemplatePath: node.yaml, templateParams: {pods: 10}}
  - {opcode: createAny, templatePath: class.yaml}
  - {opcode: createAny, templatePath: slice.yaml}
  - {opcode: createAny, templatePath: claim.yaml, namespace: a}
  - {opcode: createPods, count: 3, namespace: a, podTemplatePath: pod.yaml, templateParams: {claim: true}, collectMetrics: true, %s}
  workloads: [{name: w}]`
	_, err := runFirst(t, fmt.Sprintf(configuration, ""))
	checkOutcome(t, "three pods for two devices", err, "2 of 3 pods after")
	r, err := runFirst(t, fmt.Sprintf(configuration, "steadyState: true, duration: 5s"))
	if err != nil {
		t.Fatal(err)
	}
	if rate := item(r, schedulerperf.SimulatedThroughput, "X/w/a").Data["Average"]; rate < 5 {
		t.Errorf("%v pods/s: the devices of deleted pods are not used again", rate)
	}
}
