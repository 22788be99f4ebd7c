//go:build linux

package programs_test

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/observe/runlog"
)

const podScenario = `apiVersion: fauxkube.dev/v1alpha1
kind: Scenario
metadata: {name: pod}
spec:
  assumeAddOns: true
  cluster: {controlPlane: {apiservers: 1, etcd: 1}, nodePools: [{name: worker, count: 1}]}
  steps:
  - kubectl: apply -f -
    manifest: |
      apiVersion: rbac.authorization.k8s.io/v1
      kind: RoleBinding
      metadata: {name: operator, namespace: kube-system}
      roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: extension-apiserver-authentication-reader}
      subjects: [{kind: ServiceAccount, name: default, namespace: default}]
      ---
      {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {a: old, b: other}}
      ---
      {apiVersion: v1, kind: Service, metadata: {name: operator}, spec: {selector: {app: operator}, ports: [{port: 443, targetPort: %d}]}}
      ---
      {apiVersion: cert-manager.io/v1, kind: Certificate, metadata: {name: serving}, spec: {secretName: serving, issuerRef: {name: own}, dnsNames: [operator.default.svc]}}
      ---
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingWebhookConfiguration
      metadata: {name: operator}
      webhooks:
      - name: secrets.example.com
        clientConfig: {service: {namespace: default, name: operator, path: /admit}}
        rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [secrets]}]
        matchConditions: [{name: checked, expression: "object.metadata.name == 'checked'"}]
        sideEffects: None
        admissionReviewVersions: [v1]
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: operator}
      spec:
        selector: {matchLabels: {app: operator}}
        template:
          metadata: {labels: {app: operator}}
          spec:
            containers:
            - {name: main, image: %s, command: [/manager], %s, volumeMounts: [
                {name: settings, mountPath: /settings}, {name: settings, mountPath: /single, subPath: a}, {name: late, mountPath: /late},
                {name: both, mountPath: /both}, {name: serving, mountPath: /serving}, {name: scratch, mountPath: /scratch}]}
            volumes:
            - {name: settings, configMap: {name: settings}}
            - {name: late, secret: {secretName: late, optional: true}}
            - {name: serving, secret: {secretName: serving}}
            - {name: scratch, emptyDir: {}}
            - name: both
              projected: {sources: [{configMap: {name: settings}}, {downwardAPI: {items: [{path: colour, fieldRef: {fieldPath: "metadata.labels['colour']"}}]}}]}
  - {at: 40s, kubectl: [%s]}
  - {at: 3m, kubectl: [delete validatingwebhookconfiguration operator, delete pods -l app=operator]}
`

type podCase struct {
	name, container, commands string
	targetPort                int
	// want and never are texts in what the program prints, in Events, and in the report.
	want, never []string
}

const (
	podAdmission = "create secret generic checked"
	podChange    = `'patch configmap settings -p ''{"data": {"a": "new", "b": null}}''', create secret generic late --from-literal=key=here`
)

var podCases = []podCase{
	{name: "files", container: "args: [look], workingDir: /work", want: []string{
		"held true", "API 200 default", "folders /work /tmp / nonroot /manager", "paths /etc old old ../../settings/a", "kernel 0::/ 52 max 100000",
		"names true search default.svc.cluster.local svc.cluster.local cluster.local nameserver 10.96.0.10 options ndots:5", "host paths false", "got SIGTERM",
	}},
	{name: "volumes follow at the next sync", container: "args: [watch]", commands: podChange, never: []string{"controller-files"}, want: []string{
		"held true", "event ..data new old ..data/a open /settings/b: no such file", "epoll 0 1 here", "projected new", "got SIGTERM",
	}},
	{name: "read-only volumes", container: "args: [write]", want: []string{"/tmp ....", "/settings RRRR", "/scratch ...."}},
	{name: "read-only root", container: "args: [write], securityContext: {readOnlyRootFilesystem: true}", want: []string{"/tmp RRRR", "/scratch ....", "/dev/shm ...."}},
	{name: "file of the image", container: "args: [miss]", want: []string{"only mounted files"}},
	{name: "killed by a probe", container: "args: [look], livenessProbe: {tcpSocket: {port: 1}, periodSeconds: 1}", want: []string{"fails its livenessProbe"}, never: []string{"; it exited"}},
	{name: "labels follow", container: "args: [watch]", commands: podChange + ", label pods -l app=operator colour=red", want: []string{"projected new red"}},
	{
		name: "webhook and probes", commands: podAdmission, never: []string{"Liveness probe failed", "controller-probes", "probe-port", "undeclared-port", "without TLS"},
		container: "args: [serve], ports: [{containerPort: 1}], startupProbe: {tcpSocket: {port: 8081}, periodSeconds: 1}, " +
			"readinessProbe: {httpGet: {path: /ready, port: 8081, httpHeaders: [{name: Accept, value: ''}]}}, " +
			"livenessProbe: {httpGet: {path: /slow, port: 9443, scheme: HTTPS}, timeoutSeconds: 3}",
		want: []string{
			"held true", "Readiness probe failed: HTTP probe failed with statuscode: 503", "admits for operator.default.svc", "got SIGTERM",
			"probed by kube-probe/1.37 closes true accepts 0",
		},
	},
	{name: "webhook on loopback", container: "args: [serve]", commands: podAdmission, targetPort: 8080, want: []string{"held false", "connection refused"}},
	{name: "webhook without TLS", container: "args: [serve]", commands: podAdmission, targetPort: 8081, want: []string{"held false", "HTTP response to HTTPS client"}},
	{name: "slow probe", container: "args: [serve], livenessProbe: {httpGet: {path: /slow, port: 8081}}", want: []string{"context deadline exceeded", "failed liveness probe"}},
	{
		name: "probes without a listener", container: "args: [serve], readinessProbe: {tcpSocket: {port: 8080}}, livenessProbe: {grpc: {port: 1}}",
		want: []string{":8080: connect: connection refused", "failed to connect service"},
	},
	{name: "command as probe", container: "args: [serve], readinessProbe: {exec: {command: [check]}}", commands: podAdmission, want: []string{"held true", "controller-probes"}},
}

func TestPodSurroundsAProgram(t *testing.T) {
	folder := t.TempDir()
	file, image := filepath.Join(folder, "pod"), strings.ToLower(filepath.Base(filepath.Dir(folder))) // An image can be registered only once.
	request := foreign.BuildRequest{Folder: "testdata/pod", Package: ".", Output: file, Log: t.Output()}
	err := foreign.Build(t.Context(), request)
	if errors.Is(err, errors.ErrUnsupported) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := foreign.RegisterProgram(image, file); err != nil {
		t.Fatal(err)
	}
	for _, c := range podCases {
		t.Run(c.name, func(t *testing.T) {
			commands := cmp.Or(c.commands, "create configmap other")
			text := fmt.Appendf(nil, podScenario, cmp.Or(c.targetPort, 9443), image, c.container, commands)
			requireTexts(t, playPod(t, text, scenarios.Options{Seed: 1}), c.want, c.never)
		})
	}
	t.Run("volumes", func(t *testing.T) { testVolumes(t, image) })
}

func requireTexts(t *testing.T, got string, wanted, never []string) {
	t.Helper()
	for i, text := range append(wanted, never...) {
		if want := i < len(wanted); strings.Contains(got, text) != want {
			t.Fatalf("%q appears: %t, want %t, in:\n%s", text, !want, want, got)
		}
	}
}

// playPod returns what the program prints, the Events and the report.
func playPod(t *testing.T, scenario []byte, o scenarios.Options) string {
	all, err := scenarios.Decode("pod.yaml", scenario)
	if err != nil {
		t.Fatal(err)
	}
	var log runlog.Recorder
	o.Configure = log.Configure
	run, err := scenarios.Start(all[0], o)
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	run.Cluster().Containers().LogControllerOutput()
	var lines, got strings.Builder
	if err := errors.Join(log.Follow(t.Context(), run, scenarios.End()), log.WriteText(&lines, &runlog.Selection{}, 0)); err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(lines.String()) {
		if strings.Contains(line, ": prints ") {
			got.WriteString(line)
		}
	}
	for _, e := range api.Items[*corev1.Event](run.Cluster().Store().List(api.Events, "default", nil)) {
		fmt.Fprintln(&got, e.Message)
	}
	report := run.Report()
	fmt.Fprintln(&got, "held", report.Held(), report.Findings())
	for _, n := range report.AllNotes() {
		fmt.Fprintln(&got, n.Code, n.Message)
	}
	return got.String()
}
