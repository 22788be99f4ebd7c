package runtests_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	componentsettings "github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/inputs/settings"
)

// together are settings that only matter beside others, which the run to compare with has too.
var together = map[string]string{
	"apiServer.max-mutating-requests-inflight=1":       "apiServer.max-requests-inflight=0",
	"scheduler.kube-api-qps=1":                         "scheduler.kube-api-burst=1",
	"etcd.snapshot-catchup-entries=10":                 "etcd.snapshot-count=50",
	"kubelet.eventRecordQPS=1":                         "kubelet.eventBurst=1",
	"kubelet.evictionSoft.memory.available=1Ti":        "kubelet.evictionSoftGracePeriod.memory.available=1h",
	"kubelet.mergeDefaultEvictionSettings=true":        "kubelet.evictionHard.memory.available=200Mi",
	"kubelet.kubeAPIQPS=1":                             "kubelet.kubeAPIBurst=1",
	"kubelet.nodeStatusUpdateFrequency=5s":             "kubelet.nodeStatusReportFrequency=4m",
	"kubeProxy.ipvs.minSyncPeriod=10s":                 "kubeProxy.mode=ipvs",
	"kubeProxy.nftables.minSyncPeriod=10s":             "kubeProxy.mode=nftables",
	"kubelet.registryPullQPS=1":                        "kubelet.registryBurst=1",
	"controllerManager.configure-cloud-routes=false":   "controllerManager.cloud-provider=external",
	"controllerManager.route-reconciliation-period=1m": "controllerManager.cloud-provider=external",
	"controllerManager.large-cluster-size-threshold=0": "controllerManager.unhealthy-zone-threshold=0.2",
	"controllerManager.secondary-node-eviction-rate=1": "controllerManager.unhealthy-zone-threshold=0.2 controllerManager.large-cluster-size-threshold=0",
}

// effects has a row for every setting. Each is tried on the same story: an application comes up, its containers crash now and
// then, a node dies, a namespace goes. The run must become another one, and where there is an expression, it comes true with the
// setting and never does without it.
var effects = []struct{ setting, shows string }{
	{"apiServer.default-not-ready-toleration-seconds=20", "list('Pod').exists(p, p.spec.tolerations.exists(t, t.key == 'node.kubernetes.io/not-ready' && t.tolerationSeconds == 20))"},
	{"apiServer.default-unreachable-toleration-seconds=20", "list('Pod', 'default', 'app=web').exists(p, has(p.metadata.deletionTimestamp))"},
	{"apiServer.disable-admission-plugins=Priority", "list('Pod', 'default').exists(p, !has(p.spec.priority))"},
	{"apiServer.etcd-compaction-interval=10s", ""},
	{"apiServer.event-ttl=30s", ""},
	{"apiServer.max-mutating-requests-inflight=1", ""},
	{"apiServer.max-requests-inflight=1", ""},
	{"apiServer.request-timeout=30s", ""},

	{"controllerManager.cloud-provider=external", "list('Node').exists(n, has(n.spec.providerID))"},
	{"controllerManager.cluster-cidr=10.20.0.0/16", "list('Node').exists(n, n.spec.podCIDR.startsWith('10.20.'))"},
	{"controllerManager.concurrent-deployment-syncs=1", ""},
	{"controllerManager.concurrent-endpoint-syncs=1", ""},
	{"controllerManager.concurrent-gc-syncs=1", ""},
	{"controllerManager.concurrent-horizontal-pod-autoscaler-syncs=1", ""},
	{"controllerManager.concurrent-namespace-syncs=1", ""},
	{"controllerManager.concurrent-rc-syncs=1", ""},
	{"controllerManager.concurrent-replicaset-syncs=1", ""},
	{"controllerManager.concurrent-resource-quota-syncs=1", ""},
	{"controllerManager.concurrent-service-endpoint-syncs=1", ""},
	{"controllerManager.concurrent-service-syncs=2", ""},
	{"controllerManager.configure-cloud-routes=false", "!list('Node').exists(n, n.status.conditions.exists(c, c.type == 'NetworkUnavailable'))"},
	{"controllerManager.controllers=*,-endpoints-controller", ""},
	{"controllerManager.concurrent-statefulset-syncs=1", ""},
	{"controllerManager.endpoint-updates-batch-period=5s", ""},
	{"controllerManager.endpointslice-updates-batch-period=5s", ""},
	{"controllerManager.horizontal-pod-autoscaler-downscale-stabilization=0s", "get('Deployment', 'default/other').spec.replicas == 1"},
	{"controllerManager.horizontal-pod-autoscaler-sync-period=5s", ""},
	{"controllerManager.horizontal-pod-autoscaler-tolerance=1", ""},
	{"controllerManager.kube-api-burst=1", ""},
	{"controllerManager.kube-api-qps=5", ""},
	{"controllerManager.large-cluster-size-threshold=0", ""},
	{"controllerManager.leader-elect-lease-duration=30s", "get('Lease', 'kube-system/kube-controller-manager').spec.leaseDurationSeconds == 30"},
	{"controllerManager.leader-elect-retry-period=1s", ""},
	{"controllerManager.max-endpoints-per-slice=2", "list('EndpointSlice', 'default', 'kubernetes.io/service-name=web').size() == 2"},
	{"controllerManager.namespace-sync-period=10s", ""},
	{"controllerManager.node-cidr-mask-size=25", "list('Node').exists(n, n.spec.podCIDR.endsWith('/25'))"},
	{"controllerManager.node-eviction-rate=0", ""},
	{"controllerManager.node-monitor-grace-period=20s", "since('crash') < duration('35s') && list('Node', '', 'pool=n').exists(n, n.status.conditions.exists(c, c.type == 'Ready' && c.status == 'Unknown'))"},
	{"controllerManager.node-monitor-period=1s", ""},
	{"controllerManager.node-startup-grace-period=1s", ""},
	{"controllerManager.resource-quota-sync-period=10s", ""},
	{"controllerManager.route-reconciliation-period=1m", ""},
	{"controllerManager.secondary-node-eviction-rate=1", ""},
	{"controllerManager.terminated-pod-gc-threshold=1", ""},
	{"controllerManager.unhealthy-zone-threshold=0.2", ""},

	{"scheduler.kube-api-burst=1", ""},
	{"scheduler.kube-api-qps=1", ""},
	{"scheduler.leader-elect-lease-duration=30s", "get('Lease', 'kube-system/kube-scheduler').spec.leaseDurationSeconds == 30"},
	{"scheduler.leader-elect-retry-period=1s", ""},
	{"scheduler.pod-max-in-unschedulable-pods-duration=10s", ""},

	{"etcd.election-timeout=2000", ""},
	{"etcd.heartbeat-interval=50", ""},
	{"etcd.max-request-bytes=700", ""},
	{"etcd.quota-backend-bytes=100000", ""},
	{"etcd.snapshot-count=50", ""},
	{"etcd.watch-progress-notify-interval=1s", ""},

	{"kubelet.crashLoopBackOff.maxContainerRestartPeriod=2s", "list('Pod', 'default', 'app=crashing').exists(p, p.status.containerStatuses.exists(c, c.restartCount > 12))"},
	{"kubelet.eventBurst=1", ""},
	{"kubelet.eventRecordQPS=1", ""},
	{"kubelet.evictionHard.memory.available=1Gi", ""},
	{"kubelet.evictionHard.nodefs.available=20%", ""},
	{"kubelet.evictionSoft.memory.available=1Ti", "list('Node', '', 'pool=n').exists(n, n.status.conditions.exists(c, c.type == 'MemoryPressure' && c.status == 'True'))"},
	{"kubelet.kubeAPIBurst=1", ""},
	{"kubelet.kubeAPIQPS=1", ""},
	{"kubelet.kubeReserved.cpu=1", "list('Node', '', 'pool=n').exists(n, n.status.allocatable.cpu == 3.0)"},
	{"kubelet.kubeReserved.ephemeral-storage=1Gi", ""},
	{"kubelet.kubeReserved.memory=1Gi", ""},
	{"kubelet.maxParallelImagePulls=3", ""},
	{"kubelet.maxPods=7", "list('Node').exists(n, n.status.capacity.pods == 7.0)"},
	{"kubelet.mergeDefaultEvictionSettings=true", ""},
	{"kubelet.nodeLeaseDurationSeconds=20", "list('Lease', 'kube-node-lease').exists(l, l.spec.leaseDurationSeconds == 20)"},
	{"kubelet.nodeStatusReportFrequency=20s", ""},
	{"kubelet.nodeStatusUpdateFrequency=5s", ""},
	{"kubelet.registryBurst=1", ""},
	{"kubelet.registryPullQPS=1", ""},
	{"kubelet.serializeImagePulls=false", ""},
	{"kubelet.syncFrequency=10s", ""},
	{"kubelet.systemReserved.cpu=2", "list('Node', '', 'pool=n').exists(n, n.status.allocatable.cpu == 2.0)"},
	{"kubelet.systemReserved.ephemeral-storage=1Gi", ""},
	{"kubelet.systemReserved.memory=1Gi", ""},

	{"kubeProxy.iptables.minSyncPeriod=10s", ""},
	{"kubeProxy.ipvs.minSyncPeriod=10s", ""},
	{"kubeProxy.mode=ipvs", ""},
	{"kubeProxy.nftables.minSyncPeriod=10s", ""},
}

// provenElsewhere are settings whose effect needs failures or a shortage at the right moment: packages etcd, client, kubelet and podautoscaler test them.
var provenElsewhere = []string{
	"clusterAutoscaler.balance-similar-node-groups",
	"etcd.max-txn-ops", "etcd.snapshot-catchup-entries", "controllerManager.leader-elect-renew-deadline", "scheduler.leader-elect-renew-deadline",
	"kubelet.evictionHard.nodefs.inodesFree", "kubelet.evictionHard.imagefs.available", "kubelet.evictionHard.imagefs.inodesFree", "kubelet.evictionHard.pid.available",
	"kubelet.evictionSoft.nodefs.available", "kubelet.evictionSoft.nodefs.inodesFree", "kubelet.evictionSoft.imagefs.available", "kubelet.evictionSoft.imagefs.inodesFree", "kubelet.evictionSoft.pid.available",
	"kubelet.evictionSoftGracePeriod.memory.available", "kubelet.evictionSoftGracePeriod.nodefs.available", "kubelet.evictionSoftGracePeriod.nodefs.inodesFree",
	"kubelet.evictionSoftGracePeriod.imagefs.available", "kubelet.evictionSoftGracePeriod.imagefs.inodesFree", "kubelet.evictionSoftGracePeriod.pid.available",
	"kubelet.evictionMinimumReclaim.memory.available", "kubelet.evictionMinimumReclaim.nodefs.available", "kubelet.evictionMinimumReclaim.nodefs.inodesFree",
	"kubelet.evictionMinimumReclaim.imagefs.available", "kubelet.evictionMinimumReclaim.imagefs.inodesFree", "kubelet.evictionMinimumReclaim.pid.available",
	"kubelet.evictionMaxPodGracePeriod", "kubelet.evictionPressureTransitionPeriod",
	"kubelet.imageGCHighThresholdPercent", "kubelet.imageGCLowThresholdPercent", "kubelet.imageMaximumGCAge", "kubelet.imageMinimumGCAge",
	"kubelet.shutdownGracePeriod", "kubelet.shutdownGracePeriodCriticalPods", "kubelet.shutdownGracePeriodByPodPriority",
	"controllerManager.horizontal-pod-autoscaler-initial-readiness-delay", "controllerManager.horizontal-pod-autoscaler-cpu-initialization-period",
}

const effectStory = `
  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: n, count: 6}]
    images: {"crashing:*": {runFor: 1s, exitCode: 1}, "third:*": {usage: {cpu: 150m}}}
  steps:
  - kubectl:
    - create namespace gone
    - create deployment web --image=web --replicas=4
    - create deployment other --image=other --replicas=2
    - create deployment third --image=third --replicas=3
    - create deployment crashing --image=crashing
    - create deployment huge --image=huge
    - create deployment inside --image=web -n gone
  - kubectl: apply -f -
    manifest: |
      apiVersion: v1
      kind: Service
      metadata: {name: web}
      spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 80}]}
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: other}
      spec: {type: LoadBalancer, selector: {app: other}, ports: [{port: 80}]}
      ---
      apiVersion: autoscaling/v2
      kind: HorizontalPodAutoscaler
      metadata: {name: other}
      spec:
        scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: other}
        maxReplicas: 5
        metrics: [{type: Resource, resource: {name: cpu, target: {type: AverageValue, averageValue: 100m}}}]
      ---
      apiVersion: autoscaling/v2
      kind: HorizontalPodAutoscaler
      metadata: {name: third}
      spec:
        scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: third}
        maxReplicas: 5
        metrics: [{type: Resource, resource: {name: cpu, target: {type: AverageValue, averageValue: 100m}}}]
      ---
      apiVersion: v1
      kind: Node
      metadata: {name: ghost}
      ---
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: first}
      spec: {replicas: 2, selector: {matchLabels: {app: first}}, template: {metadata: {labels: {app: first}}, spec: {containers: [{name: c, image: web}]}}}
      ---
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: second}
      spec: {replicas: 2, selector: {matchLabels: {app: second}}, template: {metadata: {labels: {app: second}}, spec: {containers: [{name: c, image: web}]}}}
      ---
      apiVersion: v1
      kind: ReplicationController
      metadata: {name: old}
      spec: {replicas: 2, selector: {app: old}, template: {metadata: {labels: {app: old}}, spec: {containers: [{name: c, image: web}]}}}
      ---
      apiVersion: v1
      kind: ReplicationController
      metadata: {name: older}
      spec: {replicas: 2, selector: {app: older}, template: {metadata: {labels: {app: older}}, spec: {containers: [{name: c, image: web}]}}}
      ---
      apiVersion: v1
      kind: ResourceQuota
      metadata: {name: q}
      spec: {hard: {pods: "100"}}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: too-big}
      spec: {containers: [{name: c, image: web, resources: {requests: {cpu: "99"}}}]}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: once}
      spec: {restartPolicy: Never, containers: [{name: c, image: crashing}]}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: twice}
      spec: {restartPolicy: Never, containers: [{name: c, image: crashing}]}
  - {at: 30s, kubectl: "delete namespace gone --wait=false"}
  - name: crash
    at: 40s
    chaos: {kind: NodeChaos, spec: {action: crash, mode: fixed, value: "3", selector: {nodeSelectors: {pool: n}}, duration: 2m}}
  - {at: 4m, wait: "true"}
`

func TestEverySettingHasItsEffect(t *testing.T) {
	expectations := "  expect:\n"
	listed := map[string]bool{}
	for _, e := range autoscalerEffects {
		name, _, _ := strings.Cut(e.setting, "=")
		listed[name] = true
	}
	for _, c := range clusterAutoscalerCases() {
		name, _, _ := strings.Cut(c.setting, "=")
		listed["clusterAutoscaler."+name] = true
	}
	for _, row := range limitEffects {
		listed[limitName(row)] = true
	}
	for _, name := range provenElsewhere {
		listed[name] = true
	}
	for _, e := range effects {
		name, _, _ := strings.Cut(e.setting, "=")
		listed[name] = true
		if e.shows != "" {
			expectations += fmt.Sprintf("  - {name: %s, after: crash, within: 3m, eventually: %q}\n", strings.ReplaceAll(name, ".", "-"), e.shows)
		}
	}
	for _, c := range settings.Components() {
		componentsettings.Flags(c.Defaults).VisitAll(func(f *pflag.Flag) {
			if !listed[c.Name+"."+f.Name] {
				t.Errorf("no row shows what %s.%s does", c.Name, f.Name)
			}
		})
	}
	usual := run(t, effectStory+expectations, scenarios.Options{})
	for _, e := range effects {
		t.Run(e.setting, func(t *testing.T) {
			usual, beside := usual, 0
			if others := strings.Fields(together[e.setting]); len(others) > 0 {
				usual, beside = runWith(t, effectStory+expectations, others...), len(others)
			}
			r := runWith(t, effectStory+expectations, append(strings.Fields(together[e.setting]), e.setting)...)
			if r.Digest == usual.Digest {
				t.Error("the run is the same without it")
			}
			if len(settingNames(r)) != 1+beside && !strings.Contains(e.setting, "maxParallel") && !strings.Contains(e.setting, "evictionHard") {
				t.Errorf("the report lists %v", r.Cluster.Settings)
			}
			name, _, _ := strings.Cut(strings.ReplaceAll(e.setting, ".", "-"), "=")
			if with, without := verdictOf(r, name), verdictOf(usual, name); e.shows != "" && (with != reports.Held || without == reports.Held) {
				t.Errorf("%s: %s with the setting, %s without it", e.shows, with, without)
			}
		})
	}
}

// The short form for client rates means the settings that it is short for.
func TestClientRates(t *testing.T) {
	const story = "  steps:\n  - {kubectl: create deployment web --image=web --replicas=9}\n"
	for client, long := range map[string][]string{
		"kube-controller-manager": {"controllerManager.kube-api-qps=2", "controllerManager.kube-api-burst=3"},
		"kube-scheduler":          {"scheduler.kube-api-qps=2", "scheduler.kube-api-burst=3"},
		"kubelet":                 {"kubelet.kubeAPIQPS=2", "kubelet.kubeAPIBurst=3"},
	} {
		short := run(t, "  cluster: {clients: {"+client+": {qps: 2, burst: 3}}}\n"+story, scenarios.Options{})
		if want := runWith(t, story, long...); !slices.Equal(short.Cluster.Settings, want.Cluster.Settings) || len(settingNames(want)) != 2 {
			t.Errorf("%s: %v, want %v", client, short.Cluster.Settings, want.Cluster.Settings)
		}
	}
}

// runWith runs a scenario with settings.
func runWith(t *testing.T, spec string, changed ...string) *reports.Report {
	t.Helper()
	s := decode(t, spec)
	for _, setting := range changed {
		if err := s.Set(setting); err != nil {
			t.Fatal(err)
		}
	}
	return runScenario(t, s, scenarios.Options{})
}

// settingNames are the settings that a report lists, each once however many pools have it.
func settingNames(r *reports.Report) []string {
	var names []string
	for _, s := range r.Cluster.Settings {
		names = append(names, s.Component+" "+s.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func verdictOf(r *reports.Report, expectation string) reports.Verdict {
	for _, e := range r.Expectations {
		if e.ID == expectation {
			return e.Verdict
		}
	}
	return ""
}

// Both ways in which kubeadm writes arguments are read, and so are its files; what is written in the scenario goes first.
func TestKubeadmsWaysOfWritingSettings(t *testing.T) {
	folder := t.TempDir()
	file := `
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
clusterName: mine
networking: {podSubnet: 10.30.0.0/16}
controllerManager:
  extraArgs:
  - {name: node-monitor-period, value: 2s}
  - {name: node-monitor-grace-period, value: 30s}
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
maxPods: 50
crashLoopBackOff: {maxContainerRestartPeriod: 30s}
`
	if err := os.WriteFile(filepath.Join(folder, "kubeadm.yaml"), []byte(file), 0o644); err != nil {
		t.Fatal(err)
	}
	s := decode(t, `
  cluster:
    clusterConfiguration: kubeadm.yaml
    controlPlane: {kubeletConfiguration: {maxPods: 30}}
    controllerManager: {extraArgs: {node-monitor-grace-period: 40s}}
    scheduler: {extraArgs: [{name: kube-api-qps, value: 70}]}
    nodePools:
    - {name: a, count: 1, kubeletConfiguration: kubeadm.yaml}
    - {name: b, count: 1, kubeletConfiguration: {maxPods: 20}, kubeProxyConfiguration: {iptables: {minSyncPeriod: 3s}}}
  steps:
  - {wait: "true"}
`)
	s.File = filepath.Join(folder, "test.yaml")
	var got []string
	for _, c := range runScenario(t, s, scenarios.Options{}).Cluster.Settings {
		got = append(got, strings.TrimSpace(fmt.Sprintf("%s %s %s=%s", c.Component, c.Pool, c.Name, c.Value)))
	}
	want := `kube-controller-manager  cluster-cidr=10.30.0.0/16
kube-controller-manager  node-monitor-grace-period=40s
kube-controller-manager  node-monitor-period=2s
kube-scheduler  kube-api-qps=70
kubelet control plane crashLoopBackOff.maxContainerRestartPeriod=30s
kubelet control plane maxPods=30
kubelet a crashLoopBackOff.maxContainerRestartPeriod=30s
kubelet a maxPods=50
kubelet b crashLoopBackOff.maxContainerRestartPeriod=30s
kubelet b maxPods=20
kube-proxy b iptables.minSyncPeriod=3s`
	if strings.Join(got, "\n") != want {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), want)
	}
}

func TestARangeForPodsThatIsTooSmallIsNamed(t *testing.T) {
	r := run(t, `  cluster:
    controlPlane: {apiservers: 1, etcd: 1}
    nodePools: [{name: n, count: 1}]
    controllerManager: {extraArgs: {cluster-cidr: 10.244.0.0/24}}
  steps: [{kubectl: get nodes}]`, scenarios.Options{Seed: 1})
	if text := reportText(t, r); !strings.Contains(text, "1 of them got no range for pods") {
		t.Errorf("got %s", text)
	}
}
