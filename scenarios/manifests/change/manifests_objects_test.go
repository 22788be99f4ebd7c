package change_test

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

type options = manifests.Options

// object returns a document. metadata are fields in YAML's flow style, and rest are lines.
func object(apiVersion, kind, metadata, rest string) string {
	return fmt.Sprintf("---\napiVersion: %s\nkind: %s\nmetadata: {%s}\n%s\n", apiVersion, kind, metadata, rest)
}

// workload returns a Deployment, StatefulSet or DaemonSet whose pods have the label app=web. spec and pod end in a comma if they are given.
func workload(kind, metadata, spec, pod string) string {
	return object("apps/v1", kind, metadata, "spec: {"+spec+" selector: {matchLabels: {app: web}}, "+
		"template: {metadata: {labels: {app: web}}, spec: {"+pod+" containers: [{name: c, image: shop/web}]}}}")
}

func deployment(spec, pod string) string { return workload("Deployment", "name: web", spec, pod) }

func jobSpec(pod, container string) string {
	return "{template: {spec: {" + pod + " restartPolicy: Never, containers: [{" + container + " name: c, image: tool}]}}}"
}

func job(metadata string) string {
	return object("batch/v1", "Job", metadata, "spec: "+jobSpec("", ""))
}

func cronJob(spec string) string {
	return object("batch/v1", "CronJob", "name: night", "spec: {"+spec+" schedule: '0 3 * * *', jobTemplate: {spec: "+jobSpec("", "")+"}}")
}

func service(spec string) string {
	return object("v1", "Service", "name: web", "spec: {"+spec+" ports: [{port: 80}]}")
}

func configMap(metadata string) string { return object("v1", "ConfigMap", metadata, "") }

func hookOf(event, more string) string {
	return "annotations: {helm.sh/hook: " + event + ", " + more + "}"
}

var (
	web   = deployment("", "")
	claim = object("v1", "PersistentVolumeClaim", "name: data",
		"spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}")

	definition = object("apiextensions.k8s.io/v1", "CustomResourceDefinition", "name: widgets.example.com",
		"spec: {group: example.com, scope: Namespaced, names: {kind: Widget, plural: widgets}, versions: [{name: v1, served: true, "+
			"storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}")
	widget = object("example.com/v1", "Widget", "name: one", "")

	binding = object("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicyBinding", "name: rule",
		"spec: {policyName: rule, validationActions: [Deny]}")
)

func policyFor(group, resource string) string {
	return object("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicy", "name: rule", fmt.Sprintf(
		"spec: {matchConstraints: {resourceRules: [{apiGroups: ['%s'], apiVersions: [v1], operations: [CREATE], resources: [%s]}]}, "+
			"validations: [{expression: 'true'}]}", group, resource))
}

// dumpOf returns an imported cluster with a node and some objects.
func dumpOf(t *testing.T, objects string) *scenarios.Scenario {
	t.Helper()
	node := object("v1", "Node", "name: n0, labels: {kubernetes.io/hostname: n0}",
		`status: {capacity: {cpu: "4", memory: 8Gi, pods: "110"}, conditions: [{type: Ready, status: "True"}]}`)
	s, err := compose.FromCluster("-", compose.ClusterOptions{Stdin: strings.NewReader(node + objects)})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// chartOf returns the options for a chart with these documents.
func chartOf(text string) options {
	return options{Chart: "shop", RenderChart: func([]string) ([]byte, error) { return []byte(text), nil }}
}

// row is a case. The scenario is made of the files app.yaml and more.yaml, where they have a text, on the cluster with the dump's objects.
type row struct {
	name, app, more, dump string
	options               options
	// steps are the names of all steps, expect those of all expectations, and notes the codes of all notes. Each is joined by "; ".
	steps, expect, notes string
	// refusal is a part of the error, if the manifests are refused.
	refusal string
}

// inputs returns the files and options of a row.
func (r row) inputs(t *testing.T) (files []string, o options) {
	texts := map[string]string{"app.yaml": r.app, "more.yaml": r.more}
	files = slices.DeleteFunc([]string{"app.yaml", "more.yaml"}, func(name string) bool { return texts[name] == "" })
	o = r.options
	o.Read = func(path string) ([]byte, error) {
		if texts[path] == "" {
			return nil, fs.ErrNotExist
		}
		return []byte(texts[path]), nil
	}
	if r.dump != "" {
		o.Cluster = dumpOf(t, r.dump)
	}
	return files, o
}

func (r row) scenario(t *testing.T) *scenarios.Scenario {
	t.Helper()
	s, err := scenarios.FromManifests(r.inputs(t))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func check(t *testing.T, rows []row) {
	for _, r := range rows {
		t.Run(r.name, func(t *testing.T) {
			if r.refusal == "" {
				r.compare(t, r.scenario(t))
				return
			}
			if _, err := scenarios.FromManifests(r.inputs(t)); err == nil || !strings.Contains(err.Error(), r.refusal) {
				t.Errorf("the error is %v, want one with %q", err, r.refusal)
			}
		})
	}
}

func (r row) compare(t *testing.T, s *scenarios.Scenario) {
	t.Helper()
	equal(t, "steps", joined(s.Spec.Steps, func(step format.Step) string { return step.Name }), r.steps)
	equal(t, "expectations", joined(s.Spec.Expect, func(e format.Expectation) string { return e.Name }), r.expect)
	equal(t, "notes", joined(s.AllNotes(), func(n reports.Note) string { return string(n.Code) }), r.notes)
}

func joined[T any](all []T, text func(T) string) string {
	var texts []string
	for _, x := range all {
		texts = append(texts, text(x))
	}
	return strings.Join(texts, "; ")
}

func equal[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s:\n got %v\nwant %v", what, got, want)
	}
}

// commandsOf returns the commands of a step, joined by "; ".
func commandsOf(t *testing.T, s *scenarios.Scenario, name string) string {
	t.Helper()
	return strings.Join(stepOf(t, s, name).Do.(steps.Kubectl).Commands, "; ")
}

func stepOf(t *testing.T, s *scenarios.Scenario, name string) format.Step {
	t.Helper()
	i := slices.IndexFunc(s.Spec.Steps, func(step format.Step) bool { return step.Name == name })
	if i < 0 {
		t.Fatalf("no step is called %s", name)
	}
	return s.Spec.Steps[i]
}
