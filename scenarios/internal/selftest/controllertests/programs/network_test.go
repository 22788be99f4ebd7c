//go:build linux

package programs_test

import (
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/observe/runlog"
)

const networkScenario = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: network}
spec:
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: a, count: 1, labels: {for: server}}, {name: b, count: 1, labels: {for: client}}]
  steps:
  - name: up
    kubectl: [apply -f -, wait --for=condition=Ready pod/server, expose pod server --port=7000]
    manifest: |
      apiVersion: v1
      kind: Service
      metadata: {name: peers}
      spec: {selector: {app: server}, clusterIP: None, ports: [{name: echo, port: 7000}]}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: server, labels: {app: server}}
      spec: {hostname: server, subdomain: peers, nodeSelector: {for: server}, containers: [{name: c, image: test/network}]}
  - name: started
    after: up+5s
    kubectl: apply -f -
    manifest: |
      apiVersion: v1
      kind: Pod
      metadata: {name: client}
      spec:
        restartPolicy: Never
        nodeSelector: {for: client}
        containers: [{name: c, image: test/network, args: [%s]}, {name: sidecar, image: test/network}]
  - {after: started+10s, %s}
  - {after: started+4m, wait: "true"}
`

func TestTheNetworkBetweenBuiltPrograms(t *testing.T) {
	registerFolder(t, "network")
	const none = `wait: "true"`
	chaos := func(kind, spec string) string {
		return fmt.Sprintf("chaos: {kind: %sChaos, spec: {mode: all, selector: {labelSelectors: {app: server}}, action: %s}}", kind, spec)
	}
	const policy = `kubectl: apply -f -,
      manifest: "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: closed}, spec: {podSelector: {}}}"`
	egressTo := func(block string) string {
		return strings.Replace(policy, "{}", "{}, policyTypes: [Egress], egress: [{to: [{ipBlock: {"+block+"}}]}]", 1)
	}
	for _, c := range []struct {
		name, clients, step string
		want                []string
	}{
		{"nettest", "nettest", none, []string{"--- PASS: TestConn ", "--- PASS: TestConn/ConcurrentMethods"}},
		{"no fault", "names, https, bulk, dial", none, []string{
			"SRV server.peers.default.svc.cluster.local. 7000", "PTR [server.default.svc.cluster.local.]", "over TCP 1",
			"failed to verify certificate", "HTTP/2.0 404", "intact true slow false", "server <nil>", "localhost <nil>", "already in use",
		}},
		{"loss", "bulk", chaos("Network", `loss, duration: 3m, loss: {loss: "30"}`), []string{"intact true slow true"}},
		{"bandwidth", "bulk", chaos("Network", "bandwidth, duration: 3m, bandwidth: {rate: 100kbps, limit: 20000, buffer: 10000}"),
			[]string{"intact true slow true"}},
		{"partition", "bulk", chaos("Network", "partition, direction: both, duration: 30s"), []string{"intact true slow true"}},
		{"policy", "ping, dial", policy, []string{"all answered", "i/o timeout", "localhost <nil>"}},
		{"policy without DNS", "dial", strings.Replace(policy, "{}", "{}, policyTypes: [Egress], egress: [{ports: [{port: 7000}]}]", 1),
			[]string{"server dial tcp: lookup server", "localhost <nil>"}},
		{"range with DNS", "dial", egressTo("cidr: 0.0.0.0/0"), []string{"server <nil>"}},
		{"range without DNS", "dial", egressTo("cidr: 0.0.0.0/0, except: [10.0.0.0/8]"), []string{"server dial tcp: lookup server"}},
		{"DNSChaos", "dial", "chaos: {kind: DNSChaos, spec: {action: error, mode: all, selector: {namespaces: [default]}, duration: 1m}}",
			[]string{"server misbehaving"}},
		{"killed process", "wait", chaos("Pod", "container-kill, containerNames: [c]"), []string{"EOF after 0s"}},
		{"lost node", "wait", chaos("Node", "crash"), []string{"connection timed out after 2m30s"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			log := printedIn(t, fmt.Sprintf(networkScenario, c.clients, c.step))
			for _, want := range c.want {
				if !strings.Contains(log, want) {
					t.Errorf("%q is missing in:\n%s", want, log)
				}
			}
		})
	}
}

const linuxScenario = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: linux}
spec:
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: a, count: 1}]}
  steps:
  - kubectl: apply -f -
    manifest: |
      apiVersion: v1
      kind: Service
      metadata: {name: self}
      spec: {selector: {app: linux}, ports: [{name: tcp, port: 7000}, {name: udp, port: 7000, protocol: UDP}]}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: linux, labels: {app: linux}}
      spec:
        restartPolicy: Never
        volumes: [{name: data, emptyDir: {}}]
        containers:
        - {name: c, image: test/linux, args: [/data], env: [{name: SERVICE, value: self}], volumeMounts: [{name: data, mountPath: /data}]}
  - {at: 1m, wait: "true"}
`

func TestOperationsHaveTheResultsOfLinux(t *testing.T) {
	registerFolder(t, "linux")
	command := exec.CommandContext(t.Context(), "go", "run", "-C", "testdata/linux", ".", t.TempDir())
	command.Env = append(command.Environ(), "SERVICE=")
	native, err := command.CombinedOutput()
	if err != nil || !strings.Contains(string(native), "result of end") {
		t.Fatalf("%v: %s", err, native)
	}
	result := regexp.MustCompile(`result of .*\]`)
	if diff := cmp.Diff(result.FindAllString(string(native), -1), result.FindAllString(printedIn(t, linuxScenario), -1)); diff != "" {
		t.Errorf("- on Linux, + in a pod:\n%s", diff)
	}
}

// registerFolder builds the program in testdata/NAME for the image test/NAME.
func registerFolder(t *testing.T, name string) {
	t.Helper()
	registerFolderAs(t, name, "test/"+name)
}

// registerFolderAs is for a further test of a program, because an image can be registered only once.
func registerFolderAs(t *testing.T, name, image string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), name)
	err := foreign.Build(t.Context(), foreign.BuildRequest{Folder: "testdata/" + name, Package: ".", Output: file})
	if errors.Is(err, errors.ErrUnsupported) {
		t.Skip(err)
	}
	if err := errors.Join(err, foreign.RegisterProgram(image, file)); err != nil {
		t.Fatal(err)
	}
}

// printedIn runs a scenario, and returns its log with the output of the programs.
func printedIn(t *testing.T, scenario string) string {
	t.Helper()
	all, err := scenarios.Decode("scenario.yaml", []byte(scenario))
	if err != nil {
		t.Fatal(err)
	}
	var log runlog.Recorder
	run, err := scenarios.Start(all[0], scenarios.Options{Seed: 1, Configure: log.Configure})
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	run.Cluster().Containers().LogControllerOutput()
	var lines strings.Builder
	if err := errors.Join(log.Follow(t.Context(), run, scenarios.End()), log.WriteText(&lines, &runlog.Selection{}, 0)); err != nil {
		t.Fatal(err)
	}
	return lines.String()
}
