package kubeburner_test

import (
	"encoding/json"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/benchmark/kubeburner"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// files are the templates of all tests.
var files = map[string]string{
	"map": `{apiVersion: v1, kind: ConfigMap, metadata: {name: "m-{{.Iteration}}-{{.Replica}}"}}`,
	"pod": `
apiVersion: v1
kind: Pod
metadata: {name: "p-{{.Iteration}}"}
spec: {containers: [{name: c, image: app}], terminationGracePeriodSeconds: 0}`,
	"stuck": `
apiVersion: v1
kind: Pod
metadata:
  name: stuck
  namespace: {{ print "n-" .Iteration }}
spec: {containers: [{name: c, image: app}], nodeSelector: {lacking: label}}`,
	"web": `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, labels: {tier: front}}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: c
        image: app
        {{ if index . "probed" }}readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 5, periodSeconds: 1}{{ end }}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80}], obsolete: true}`,
	"job": `{apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: task}]}}}}`,
	"claim": `
{apiVersion: v1, kind: PersistentVolume, metadata: {name: "v-{{.Iteration}}"},
 spec: {storageClassName: "", capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /v}}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: c}, spec: {storageClassName: "", accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}`,
	"class":  `{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: "c-{{.Iteration}}"}, value: 1}`,
	"random": `{apiVersion: v1, kind: ConfigMap, metadata: {name: "r-{{ randNumeric 9 }}"}, data: {at: "{{ now.Year }}", env: "{{ env "GIVEN" }}{{ env "PATH" }}"}}`,
	"patch":  `{data: {"k{{.Iteration}}": v}}`,
	"definition": `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: thing{{.Iteration}}s.example.com
spec:
  group: example.com
  scope: Namespaced
  names: {plural: "thing{{.Iteration}}s", kind: "Thing{{.Iteration}}"}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]`,
	"thing": `{apiVersion: example.com/v1, kind: "Thing{{.Iteration}}", metadata: {name: t}}`,
	"late":  `{apiVersion: v1, kind: ConfigMap, metadata: {name: "m-{{ div 1 (sub 2 .Iteration) }}"}}`,
	"host":  `{{ ReadFile "map" }}`,
	"huge":  `{apiVersion: apps/v1, kind: Deployment, metadata: {name: d}, spec: {replicas: 1000}}`,
	"user":  `{name: from-file}`,
}

func load(config string, o kubeburner.Options) (*benchmark.Benchmark, error) {
	o.Read = func(path string) ([]byte, error) {
		if path == "config.yml" {
			return []byte(config), nil
		}
		if text, ok := files[path]; ok {
			return []byte(text), nil
		}
		return nil, fs.ErrNotExist
	}
	return kubeburner.Load("config.yml", o)
}

// write is a change of an object that has kube-burner's label.
type write struct {
	cluster.Change
	seconds float64
}

type outcome struct {
	*reports.Report
	t      *testing.T
	writes []write
	files  []benchmark.File
}

func run(t *testing.T, config string) *outcome { return runWith(t, config, kubeburner.Options{}, 1) }

func runWith(t *testing.T, config string, options kubeburner.Options, seed uint64) *outcome {
	t.Helper()
	b, err := load(config, options)
	if err != nil {
		t.Fatal(err)
	}
	return runLoaded(t, b, 2, seed)
}

func runLoaded(t *testing.T, b *benchmark.Benchmark, nodes int, seed uint64) *outcome {
	t.Helper()
	s := &scenarios.Scenario{APIVersion: format.APIVersion, Kind: format.Kind}
	s.Spec.Cluster.NodePools = []format.NodePool{{Name: "node", Count: nodes, Labels: map[string]string{"node-role.kubernetes.io/worker": ""}}}
	s.Spec.Cluster.ControlPlane = format.ControlPlane{APIServers: 1, Etcd: 1}
	e, err := scenarios.Start(compose.UseBenchmark(s, b), scenarios.Options{Seed: seed})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = e.Close() }()
	o := &outcome{t: t}
	e.Cluster().Store().OnCommit(func(c cluster.Commit) {
		for _, change := range c.Changes {
			if w := (write{change, c.At.Duration().Seconds()}); w.object().GetLabels()["kube-burner.io/job"] != "" {
				o.writes = append(o.writes, w)
			}
		}
	})
	if o.Report, err = e.Finish(t.Context()); err != nil {
		t.Fatal(err)
	}
	o.files = e.BenchmarkFiles(o.Report)
	return o
}

func (w write) object() api.Object {
	if w.New != nil {
		return w.New
	}
	return w.Old
}

func (o *outcome) held() *outcome {
	o.t.Helper()
	if !o.Held() {
		o.t.Fatalf("the run failed: %+v", o.Findings())
	}
	return o
}

func (o *outcome) created(r *api.Resource) []write {
	return slices.DeleteFunc(slices.Clone(o.writes), func(w write) bool { return w.Resource != r || w.Old != nil })
}

func (o *outcome) deleted(r *api.Resource) []write {
	return slices.DeleteFunc(slices.Clone(o.writes), func(w write) bool { return w.Resource != r || w.New != nil })
}

func keys(writes []write) string {
	var all []string
	for _, w := range writes {
		all = append(all, w.Key)
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

// documents returns the content of a result; nil if it was not written.
func (o *outcome) documents(name string) (all []map[string]any) {
	o.t.Helper()
	for _, f := range o.files {
		if f.Name == name+".json" {
			if err := json.Unmarshal(f.Data, &all); err != nil {
				o.t.Fatal(err)
			}
		}
	}
	return all
}

func (o *outcome) passed() bool { return o.documents("jobSummary")[0]["passed"].(bool) }

func (o *outcome) hasNote(code reports.Code) bool {
	return slices.ContainsFunc(o.AllNotes(), func(n reports.Note) bool { return n.Code == code })
}

func want[T comparable](t *testing.T, what string, got, wanted T) {
	t.Helper()
	if got != wanted {
		t.Errorf("%s: got %v, want %v", what, got, wanted)
	}
}

func between(t *testing.T, what string, got, least, most float64) {
	t.Helper()
	if got < least || got > most {
		t.Errorf("%s: got %v, want %v to %v", what, got, least, most)
	}
}
