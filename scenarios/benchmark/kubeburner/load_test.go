package kubeburner_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/benchmark/kubeburner"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

func TestBadInputIsRefusedWithItsPlace(t *testing.T) {
	const job = "jobs:\n- name: a\n  namespace: n\n  "
	for config, place := range map[string]string{
		job + "qsp: 1":                                               "config.yml:4 jobs.0.qsp",
		job + "watchers: [{kind: configMap}]":                        "config.yml:4 jobs.0.watchers.0.kind",
		job + "qps: fast":                                            "config.yml:4 jobs.0.qps",
		job + "qps: .nan":                                            "config.yml:4 jobs.0.qps",
		job + "jobPause: 5":                                          "config.yml:4 jobs.0.jobPause",
		job + "jobIterations: 1000000000":                            "config.yml:4 jobs.0.jobIterations",
		job + "iterationsPerNamespace: 0":                            "config.yml:4 jobs.0.iterationsPerNamespace",
		job + "churnConfig: {cycles: 1, percent: 101}":               "config.yml:4 jobs.0.churnConfig.percent",
		job + "incrementalLoad: {totalIterations: 9999}":             "config.yml:4 jobs.0.incrementalLoad",
		job + "objects: [{objectTemplate: lacking}]":                 "config.yml:4 jobs.0.objects.0.objectTemplate",
		job + "objects: [{objectTemplate: huge, replicas: 2000}]":    "config.yml:4 jobs.0.objects.0",
		job + "objects: [{objectTemplate: host}]":                    "host:0 ",
		job + "objects: [{objectTemplate: thing}]":                   "thing:0 ",
		job + "jobType: delete\n  objects: [{kind: Pod}]":            "config.yml:5 jobs.0.objects.0.labelSelector",
		job + "measurements: [{name: serviceLatency}]":               "config.yml:2 jobs.0",
		job + "measurements: [{name: podLatency, thresholds: [{}]}]": "config.yml:4 jobs.0.measurements.0.thresholds.0.conditionType",
		job + "qps: {{ .QPS }}":                                      "config.yml:0 ",
		"jobs: [{name: a}, {name: a}]":                               "config.yml:1 jobs.1.name",
		"jobs: [{name: a, objects: [{objectTemplate: map}]}]":        "config.yml:1 jobs.0.namespace",
		"jobs: []": "config.yml:1 jobs",

		job + "objects: [{objectTemplate: pod, waitOptions: {customStatusPaths: [{key: now}]}}]": "config.yml:4 jobs.0.objects.0.waitOptions.customStatusPaths.0.key",
	} {
		var e *format.Error
		if _, err := load(config, kubeburner.Options{}); !errors.As(err, &e) {
			t.Errorf("%s: %v", config, err)
			continue
		}
		want(t, config, fmt.Sprintf("%s:%d %s", e.File, e.Line, e.Field), place)
	}
}

func TestURLsAreNotRead(t *testing.T) {
	for _, config := range []string{
		`{jobs: [{name: a, namespace: n, objects: [{objectTemplate: "https://example.invalid/t"}]}]}`,
		`{jobs: [{name: a}], global: {functionTemplates: ["https://example.invalid/t"]}}`,
		`{jobs: [{name: a}], metricsEndpoints: [{alerts: ["https://example.invalid/t"]}]}`,
	} {
		_, err := kubeburner.Load("config.yml", kubeburner.Options{Read: func(path string) ([]byte, error) {
			want(t, "file", path, "config.yml")
			return []byte(config), nil
		}})
		want(t, "refused", err != nil, true)
	}
}

func TestUserDataOverridesTheEnvironmentAndOverridesBoth(t *testing.T) {
	const config = `
jobs:
- &first {name: {{ .name }}, jobType: read, qps: {{ .qps }}}
- {<<: *first, name: b}
- *first`
	b, err := load(config, kubeburner.Options{
		Environment: map[string]string{"name": "from-env", "qps": "3"}, UserData: "user", Overrides: []string{"jobs.1.qps=9", "jobs.2.name=c"},
	})
	if err != nil {
		t.Fatal(err)
	}
	want(t, "steps", fmt.Sprint(b.Steps[1:4]),
		"[{job-from-file read nothing at 3 a second false} {job-b read nothing at 9 a second false} {job-c read nothing at 3 a second false}]")
}
