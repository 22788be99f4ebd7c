package runtests_test

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

const toBeSet = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: set}
spec:
  cluster:
    nodePools: [{name: a, count: 9}, {name: b, count: 1}]
  steps:
  - {name: up, kubectl: create deployment web --image=web:5 --replicas=5}
  - {name: db, kubectl: apply -f db.json}
  - {name: ready, wait: "get('Deployment', 'default/web').status.replicas == 5 && 0.5 < 50.0", within: 5m}
  - {name: load, requests: {url: "http://web.default/", rate: 60}}
  - name: jobs
    workload:
      count: 3
      arrival: {poisson: {every: 1s}}
      manifest: "{apiVersion: v1, kind: Pod, metadata: {name: job}, spec: {containers: [{name: c, image: job}]}}"
`

const database = `{"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "db"}, "spec": {"selector": {"matchLabels": {"a": "b"}},
 "template": {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "c", "image": "db"}]}}}}`

func TestSet(t *testing.T) {
	for _, test := range []struct{ setting, want, wantError string }{
		{setting: "nodes=25", want: "{name: a, count: 23}, {name: b, count: 2}"},
		{setting: "nodes=1000000000", wantError: "from 1 to"},
		{setting: "costScale=0.5", want: "costScale: 0.5"},
		{setting: "costScale=0", wantError: "at least 0.001"},
		{setting: "costScale=1e9", wantError: "at most 1000"},
		{setting: "costScale=fast", wantError: "number"},
		{setting: "rate.load=5k", want: "rate: 5k"},
		{setting: "rate.jobs=4", want: "every: 250ms"},
		{setting: "rate.jobs=0", wantError: "in a second"},
		{setting: "rate=4", wantError: "rate.load, rate.jobs"},
		{setting: "replicas.web=7", want: "create deployment web --replicas=7 --image=web:5\n"},
		{setting: "replicas.db=7", want: "replicas: 7"},
		{setting: "replicas=7", wantError: "replicas.web, replicas.db"},
		{setting: "replicas.api=7", wantError: "replicas.web, replicas.db"},
		{setting: "spec.steps.ready.within=7m", want: "within: 7m"},
		{setting: "spec.steps[2].mayFail=true", want: "mayFail: true"},
		{setting: "spec.cluster.images[web:5.1].startup=3s", want: "'web:5.1': {startup: 3s}"},
		{setting: "spec.cluster.nodePools.a.zones=[x, z]", want: "zones: [x, z]"},
		{setting: "spec.steps.ready.withn=7m", wantError: "did you mean within"},
		{setting: "spec.steps.redy.within=7m", wantError: `no element "redy"`},
		{setting: "spec.steps.ready.within=", wantError: "want a value"},
		{setting: "spec.cluster.controlPlane.etcd=2", wantError: "want 1, 3 or 5"},
		{setting: "size:5=8", want: "replicas == 8 && 0.5 < 50.0\n    within: 5m"},
		{setting: "size:77=8", wantError: `the word "77"`},
		{setting: "node=3", wantError: "nodes, replicas, rate"},
	} {
		all, err := scenarios.Decode("set.yaml", []byte(toBeSet))
		if err != nil {
			t.Fatal(err)
		}
		s := all[0]
		s.Read = func(string) ([]byte, error) { return []byte(database), nil }
		before := string(format.Encode(s))
		if err := compose.Set(s, test.setting); test.wantError != "" || err != nil {
			if err == nil || test.wantError == "" || !strings.Contains(err.Error(), test.wantError) || string(format.Encode(s)) != before {
				t.Errorf("%s: %v, want %q and no change", test.setting, err, test.wantError)
			}
			continue
		}
		files := map[string][]byte{}
		if err := planning.Check(planning.Remember(s, files)); err != nil {
			t.Errorf("%s: %v", test.setting, err)
		}
		if got := string(format.Encode(s)) + string(files["db.json"]); !strings.Contains(got, test.want) || s.Spec.Steps[2].Line != 10 {
			t.Errorf("%s: no %q, or line %d, in\n%s", test.setting, test.want, s.Spec.Steps[2].Line, got)
		}
	}
}
