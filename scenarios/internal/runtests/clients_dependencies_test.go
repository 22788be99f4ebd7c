package runtests_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

// twinOfServers returns a twin in which each server has a node of the same name.
func twinOfServers(t *testing.T) *scenarios.Execution {
	var objects []string
	add := func(version, kind, format string, args ...any) {
		objects = append(objects, fmt.Sprintf("apiVersion: %s\nkind: %s\n", version, kind)+fmt.Sprintf(format, args...))
	}
	for _, p := range [][4]string{
		{"dns", "kube-system", "rancher/hardened-coredns", ""},
		{"coredns-autoscaler", "kube-system", "rancher/hardened-cluster-autoscaler", "dnsPolicy: Default"},
		{"proxy", "tools", "traefik", "dnsPolicy: Default"},
		{"policy", "tools", "policy", "dnsPolicy: Default"},
		{"nfs", "tools", "nfs", "dnsPolicy: Default"},
		{"web", "default", "web", "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]"},
	} {
		const ready = "conditions: [{type: Ready, status: 'True'}]"
		add("v1", "Node", "metadata: {name: %s}\nstatus: {capacity: {cpu: '4', memory: 16Gi, pods: '110'}, %s}", p[0], ready)
		add("v1", "Pod", "metadata: {name: %[1]s, namespace: %[2]s, labels: {app: %[1]s}}\nspec: {nodeName: %[1]s, containers: [{name: main, image: '%[3]s:1'}], %[4]s}\nstatus: {phase: Running, %[5]s}", p[0], p[1], p[2], p[3], ready)
		add("v1", "Service", "metadata: {name: %[1]s, namespace: %[2]s}\nspec: {selector: {app: %[1]s}, ports: [{port: 443}]}", p[0], p[1])
	}
	add("v1", "Service", "metadata: {name: broken, namespace: default}\nspec: {selector: {app: none}, ports: [{port: 443}]}")
	add("v1", "PersistentVolume", "metadata: {name: data}\nspec: {accessModes: [ReadWriteMany], capacity: {storage: 1Gi}, nfs: {server: nfs.tools.svc.cluster.local, path: /}}")
	add("v1", "PersistentVolumeClaim", "metadata: {name: data, namespace: default}\nspec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}, volumeName: data}")
	for _, class := range []string{"traefik", "alb"} {
		add("networking.k8s.io/v1", "Ingress", "metadata: {name: %[1]s, namespace: default}\nspec: {ingressClassName: %[1]s, defaultBackend: {service: {name: web, port: {number: 443}}}}", class)
	}
	for _, h := range [][3]string{{"closed", "Fail", "pods"}, {"open", "Ignore", "pods"}, {"custom", "Fail", "widgets"}} {
		add("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", `metadata: {name: %[1]s}
webhooks: [{name: %[1]s.example.com, failurePolicy: %[2]s, sideEffects: None, admissionReviewVersions: [v1], clientConfig: {service: {namespace: tools, name: policy}},
  namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: default}}, rules: [{operations: [CREATE], apiGroups: ['*'], apiVersions: [v1], resources: [%[3]s]}]}]`, h[0], h[1], h[2])
	}
	file := filepath.Join(t.TempDir(), "dump.yaml")
	must(t, os.WriteFile(file, []byte(strings.Join(objects, "\n---\n")), 0o600))
	s, err := compose.FromCluster(file, compose.ClusterOptions{})
	must(t, err)
	return startServing(t, s)
}

func TestLostDependencyHarmsItsDependents(t *testing.T) {
	first := twinOfServers(t)
	must(t, first.Close())
	m := clients.Survey(first.Cluster())
	if len(m.Dependencies) != 4 || m.Entries != 8 {
		t.Fatalf("got %d entries and %v, want 8 and one of each kind", m.Entries, m.Dependencies)
	}
	for i, want := range []string{
		"the cluster's DNS: [pod/kube-system/dns] for [pod/default/web], down [10s 0s 0s 0s], lost 1000 1000 1000",
		"the ingress controller traefik: [pod/tools/proxy] for [pod/default/web], down [0s 10s 0s 0s], lost 0 1000 0",
		"the webhook closed.example.com: [pod/tools/policy] for [pod/default/web], down [0s 0s 10s 0s], lost 0 0 0",
		"the volume server tools/nfs: [pod/tools/nfs] for [pod/default/web], down [0s 0s 0s 10s], lost 1000 1000 1000",
	} {
		run, d := twinOfServers(t), m.Dependencies[i]
		meter := m.Watch(run.Cluster())
		run.Cluster().Node(d.Servers[0].Name).Crash()
		advance(t, run, 10*time.Second)
		got := fmt.Sprintf("%v: %v for %v, down %v, lost", d, d.Servers, d.Dependents, meter.Down())
		for _, entry := range []string{"service/default/web", "ingress/default/traefik", "ingress/default/alb"} {
			got += fmt.Sprint(" ", lost(meter, entry, clients.DependencyDown))
		}
		if got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
		run.Cluster().Node(d.Servers[0].Name).Boot()
		advance(t, run, time.Minute)
		meter.Begin()
		if advance(t, run, time.Second); len(meter.Losses()) > 0 || meter.Down()[i] > 0 {
			t.Errorf("%v is back, but the meter has %v and %v", d, meter.Losses(), meter.Down())
		}
	}
}
