//go:build linux

package programs_test

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/observe/runlog"
)

const callsScenario = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: calls}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: a, count: 1, labels: {for: db}}, {name: b, count: 1, labels: {for: caller}}]
    images:
      %s
  steps:
  - kubectl: [apply -f -, rollout status statefulset/db]
    manifest: |
      apiVersion: rbac.authorization.k8s.io/v1
      kind: RoleBinding
      metadata: {name: caller}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: edit}
      subjects: [{kind: ServiceAccount, name: default, namespace: default}]
      ---
      {apiVersion: v1, kind: Service, metadata: {name: db}, spec: {selector: {app: db}, ports: [{name: web, port: 80, targetPort: 8008}]}}
      ---
      {apiVersion: v1, kind: Service, metadata: {name: peers}, spec: {selector: {app: db}, clusterIP: None}}
      ---
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: db}
      spec:
        replicas: 2
        serviceName: peers
        selector: {matchLabels: {app: db}}
        template:
          metadata: {labels: {app: db}}
          spec: {nodeSelector: {for: db}, containers: [{name: db, image: "example.com/db:1", ports: [{containerPort: 8008}]}]}
  - name: started
    kubectl: [apply -f -, wait --for=condition=Ready pod/caller]
    manifest: |
      {apiVersion: v1, kind: Pod, metadata: {name: caller}, spec: {nodeSelector: {for: caller}, containers: [{name: c, image: test/calls, args: [%s]}]}}
  %s
  - {after: started+1m, wait: "true"}
`

const callsAnswers = `example.com/db:
  exec:
  - {command: "role *", pod: "*-0", stdout: $HOSTNAME leads}
  - {command: "role *", exitCode: 3}
  - {command: slow, takes: 40s}
  http:
  - {port: 8008, method: GET, path: /role, pod: "*-0", body: $HOSTNAME leads in $POD_NAMESPACE}
  - {port: 8008, method: GET, path: /role, status: 503, body: follows}
  - {port: 8008, path: /slow, takes: 5s}
  - {port: 8008, path: "/jobs/*", body: done}
  - {port: 9000, body: undeclared}`

// callsTable has arguments of the program, each with a part of its result.
type callsTable [][2]string

func (table callsTable) start(images, step string, o scenarios.Options) (*scenarios.Execution, error) {
	var args strings.Builder
	for _, row := range table {
		fmt.Fprintf(&args, "%q,", row[0])
	}
	all, err := scenarios.Decode("calls.yaml", fmt.Appendf(nil, callsScenario, strings.ReplaceAll(images, "\n", "\n      "), &args, step))
	if err != nil {
		return nil, err
	}
	return scenarios.Start(all[0], o)
}

// check returns the messages of the run's notes.
func (table callsTable) check(t *testing.T, images, step string) map[reports.Code]string {
	t.Helper()
	var log runlog.Recorder
	run, err := table.start(images, step, scenarios.Options{Seed: 1, Configure: log.Configure})
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	run.Cluster().Containers().LogControllerOutput()
	var lines strings.Builder
	if err := errors.Join(log.Follow(t.Context(), run, scenarios.End()), log.WriteText(&lines, &runlog.Selection{}, 0)); err != nil {
		t.Fatal(err)
	}
	for i, row := range table {
		_, rest, _ := strings.Cut(lines.String(), fmt.Sprintf("call %d: ", i))
		if got, _, _ := strings.Cut(rest, "\n"); !strings.Contains(got, row[1]) {
			t.Errorf("%s: got %q, want %q", row[0], got, row[1])
		}
	}
	notes := map[reports.Code]string{}
	for _, n := range run.Report().AllNotes() {
		notes[n.Code] = n.Message
	}
	t.Log(run.Report().Findings())
	return notes
}

func TestCallsOfABuiltProgram(t *testing.T) {
	file := filepath.Join(t.TempDir(), "calls")
	request := foreign.BuildRequest{Folder: "testdata/calls", Package: ".", Output: file}
	err := foreign.Build(t.Context(), request)
	if errors.Is(err, errors.ErrUnsupported) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := foreign.RegisterProgram("test/calls", file); err != nil {
		t.Fatal(err)
	}
	t.Run("get the described answers", callsAreAnswered)
	t.Run("succeed with the lines of the warning", callsAreSuggested)
	t.Run("meet faults", callsMeetFaults)
}

func callsAreAnswered(t *testing.T) {
	notes := callsTable{
		{"sleep 10s", ""},
		{"GET http://db-0.peers:8008/role?a=b", "200 db-0 leads in default"},
		{"GET https://db-1.peers.default.svc.cluster.local:8008/role", "503 follows"},
		{"POST http://db/jobs/a/b", "200 done"},
		{"GET http://db/slow", "deadline exceeded"},
		{"GET http://db-0.peers:9000", "200 undeclared"},
		{"GET http://db-7.peers", "no such host"},
		{"GET http://outside.invalid", "reaches only the simulated cluster"},
		{"lookup peers", "2 addresses"},
		{"lookup none", "no such host"},
		{"dial db:80", "read: connection reset"},
		{"dial db-0.peers:1", "connection refused"},
		{"api default/pods/db-0:8008/proxy/role", "200 db-0 leads"},
		{"api default/services/db:web/proxy/jobs/1", "200 done"},
		{"api default/services/db:81/proxy/", "no service port 81"},
		{"api kube-system/pods/a/proxy/", "403"},
		{"api default/secrets", "200 "},
		{"anonymous default/secrets", "system:anonymous"},
		{"stranger default/secrets", "401 "},
		{"exec default/pods/db-0/exec?command=role&command=show", "db-0 leads"},
		{"exec default/pods/db-1/exec?command=role&command=show", "exit code: 3"},
		{"exec default/pods/db-1/exec?command=a&container=b", "container b is not valid"},
		{"exec default/pods/db-7/exec?command=a", "not found"},
		{"exec kube-system/pods/a/exec?command=a", "forbidden"},
	}.check(t, callsAnswers, "")
	if notes[reports.CodeUnansweredCall] != "" || !strings.HasSuffix(notes["controller-network"], ": outside.invalid") || !strings.HasSuffix(notes["controller-protocol"], ": db:80") {
		t.Errorf("the notes are %q", notes)
	}
	for address, want := range map[string]bool{"db-7.peers": true, "db-0.peers:1": true, "db": false, "db:80": false, "outside.invalid": false} {
		if got := notes["controller-unreached"]; strings.Contains(got, " "+address+" (") != want {
			t.Errorf("%s is unreached: want %t in %q", address, want, got)
		}
	}
}

func callsAreSuggested(t *testing.T) {
	table := callsTable{
		{"sleep 10s", ""}, {"PUT http://db/config", "no answer"}, {"GET http://db-0.peers:9000/", "refused"},
		{"exec default/pods/db-0/exec?command=echo&command=%22a:%0Ab%22", "no answer"},
	}
	_, lines, _ := strings.Cut(table.check(t, "{}", "")[reports.CodeUnansweredCall], "\n")
	table[1][1], table[2][1], table[3][1] = "200", "200", "Success"
	if left := table.check(t, lines, "")[reports.CodeUnansweredCall]; left != "" {
		t.Error(left)
	}
}

func callsMeetFaults(t *testing.T) {
	const role = "exec default/pods/db-0/exec?command=role+show"
	apply := func(object string) string { return fmt.Sprintf("- {kubectl: apply -f -, manifest: %q}", object) }
	callsTable{{"sleep 10s", ""}, {"GET http://db/role", "deadline exceeded"}, {role, "db-0 leads"}}.check(t, callsAnswers,
		apply("{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: closed}, spec: {podSelector: {}}}"))
	callsTable{{"exec default/pods/db-0/exec?command=slow", "exit code: 137"}}.check(t, callsAnswers, "- kubectl: delete pod db-0")
	callsTable{{"sleep 10s", ""}, {"GET http://db/role", "deadline exceeded"}, {role, "error dialing backend"}}.check(t, callsAnswers,
		"- chaos: {kind: NodeChaos, spec: {action: crash, mode: all, selector: {nodes: [a-*]}}}")
	notes := callsTable{{"sleep 20s", ""}, {"GET http://db/role", "refused"}, {role, ""}}.check(t, callsAnswers,
		"- chaos: {kind: PodChaos, spec: {action: pod-failure, mode: all, duration: 40s, selector: {labelSelectors: {app: db}}}}")
	if advice := notes[reports.CodeUnansweredCall]; advice != "" {
		t.Error(advice)
	}
}

func TestCallsWithBadAnswersAreRefused(t *testing.T) {
	for answer, field := range map[string]string{
		`exec: [{command: ""}]`: "exec[0].command", "http: [{port: 0}]": "http[0].port", "http: [{path: /}]": "port",
		"http: [{port: 1, path: a}]": "http[0].path", "http: [{port: 1, method: get}]": "http[0].method", "http: [{port: 1, status: 7}]": "http[0].status",
	} {
		_, err := callsTable{}.start("example.com/db:\n  "+answer, "", scenarios.Options{})
		if err == nil || !strings.Contains(err.Error(), "calls.yaml:10") || !strings.Contains(err.Error(), field) {
			t.Errorf("%s: %v", answer, err)
		}
	}
}
