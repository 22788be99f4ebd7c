package runtests_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/steps/topology"
)

// built describes the cluster of a scenario that may name the file f: its nodes, changed settings, notes and errors, one a line.
func built(t *testing.T, spec, file string, changes ...string) string {
	t.Helper()
	all, err := format.Decode("s", []byte("{apiVersion: fauxkube.dev/v1alpha1, kind: Scenario, metadata: {name: s}, spec: {cluster: {"+spec+"}}}"), nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, change := range changes {
		if err := all[0].Set(change); err != nil {
			t.Fatal(err)
		}
	}
	b := topology.NewBuilder(all[0], func(path string) ([]byte, error) {
		if path != "f" {
			return nil, os.ErrNotExist
		}
		return []byte(file), nil
	}, api.NewTable())
	cluster, err := b.Topology(true)
	if err != nil {
		return "error " + strings.ReplaceAll(err.Error(), "\n", "\nerror ")
	}
	node := func(labels map[string]string, taints []corev1.Taint) string {
		var parts []string
		for _, key := range slices.Sorted(maps.Keys(labels)) {
			parts = append(parts, key+"="+labels[key])
		}
		for _, taint := range taints {
			parts = append(parts, taint.ToString())
		}
		return fmt.Sprint(parts)
	}
	plane := cluster.ControlPlane
	lines := []string{fmt.Sprintf("servers %d, members %d, dns %v, gates %v", plane.APIServers, plane.EtcdMembers, cluster.DNS, cluster.Gates)}
	for i, n := range plane.Nodes {
		lines = append(lines, fmt.Sprintf("host %d %s", i, node(n.Labels, n.Taints)))
	}
	for _, p := range cluster.NodePools {
		lines = append(lines, fmt.Sprintf("pool %s %d %v %s", p.Name, p.Count, p.Zones, node(p.Labels, p.Taints)))
	}
	for _, c := range cluster.Settings() {
		for _, d := range settings.Differences(c.Settings, c.Defaults) {
			lines = append(lines, fmt.Sprintf("%s(%s) %s=%s", c.Program, c.Pool, d.Name, d.Value))
		}
	}
	for _, n := range b.Notes() {
		lines = append(lines, fmt.Sprintf("%s %s", n.Code, n.Message))
	}
	return strings.Join(lines, "\n") + "\n"
}

const (
	kubeletHead   = "apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n"
	proxyHead     = "apiVersion: kubeproxy.config.k8s.io/v1alpha1\nkind: KubeProxyConfiguration\n"
	schedulerHead = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"
	clusterHead   = "apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n"
	initHead      = "apiVersion: kubeadm.k8s.io/v1beta3\nkind: InitConfiguration\n"
	joinHead      = "apiVersion: kubeadm.k8s.io/v1beta4\nkind: JoinConfiguration\n"
	kindHead      = "apiVersion: kind.x-k8s.io/v1alpha4\nkind: Cluster\n"

	asKubelet   = "nodePools: [{name: n, count: 1, kubeletConfiguration: f}]"
	asProxy     = "nodePools: [{name: n, count: 1, kubeProxyConfiguration: f}]"
	asScheduler = "scheduler: {config: f}"
	asCluster   = "clusterConfiguration: f"
)

func inline(fields string) string {
	return "nodePools: [{name: n, count: 1, kubeletConfiguration: {" + fields + "}}]"
}

// Each row lists, separated by " | ", what the description of the cluster has, and after a "!" what it lacks.
func TestConfigurationFiles(t *testing.T) {
	for _, c := range []struct{ name, spec, file, want string }{
		{"harmless fields are listed", inline("maxPods: 29, cgroupDriver: systemd, clusterDomain: cluster.local, readOnlyPort: 0, authorization: {mode: Webhook}"), "",
			"kubelet(n) maxPods=29 | settings-ignored | KubeletConfiguration authorization.mode, cgroupDriver, clusterDomain, readOnlyPort\n"},
		{"a field with an effect is refused", asKubelet, kubeletHead + "cpuManagerPolicy: static", "error f:3: cpuManagerPolicy: static is not modelled here"},
		{"its default is accepted", asKubelet, kubeletHead + "cpuManagerPolicy: none\ncpuCFSQuota: True\nallowedUnsafeSysctls: []", "allowedUnsafeSysctls, cpuCFSQuota, cpuManagerPolicy"},
		{"zeros are defaults", asKubelet, kubeletHead + "syncFrequency: 0s\nmaxPods: 0\nimageMinimumGCAge: 0s\nnodeStatusUpdateFrequency: 0s", "!kubelet(n) | !error"},
		{"a rate of 0 is client-go's default", inline("eventRecordQPS: 0"), "", "eventRecordQPS=5\n"},
		{"reports follow updates", inline("nodeStatusUpdateFrequency: 4s"), "", "nodeStatusReportFrequency=4s"},
		{"unless they are given", inline("nodeStatusUpdateFrequency: 4s, nodeStatusReportFrequency: 1m"), "", "nodeStatusReportFrequency=1m0s"},
		{"an empty map has no thresholds", asKubelet, kubeletHead + "evictionHard: {}", "evictionHard.memory.available=0% | evictionHard.nodefs.available=0%"},
		{"reserved CPUs replace reservations", inline(`reservedSystemCPUs: "0-1,3", kubeReserved: {cpu: 100m}`), "", "systemReserved.cpu=3 | !kubeReserved"},
		{"taints", inline("registerWithTaints: [{key: a, value: b, effect: NoExecute}]"), "", "pool n 1 [] [a=b:NoExecute]"},
		{"a limit on processes that none reaches", inline("podPidsLimit: 4096"), "", "settings-ignored"},
		{"one that may be reached", inline("podPidsLimit: 4096") + ", images: {a: {usage: {processes: 5000}}}", "", "error | podPidsLimit"},
		{"no enforcement", inline("enforceNodeAllocatable: []"), "", "error | enforceNodeAllocatable"},
		{"another DNS address", inline("clusterDNS: [172.20.0.10]"), "", "setting-assumed | 172.20.0.10"},
		{"JSON of configz", asKubelet, "{\"kubeletconfig\": {\n\t\"maxPods\": 17}}", "maxPods=17"},
		{"a field that upstream skips", asKubelet, kubeletHead + "nodefs.available: 5%", "setting-unknown f:3: nodefs.available"},
		{"a misspelt field", asKubelet, kubeletHead + "maxPod: 5", "error f:3 | did you mean maxPods?"},
		{"an unknown field in the scenario", inline("nothingLikeIt: 5"), "", "error | no such setting"},
		{"other documents", asKubelet, kubeletHead + "maxPods: 5\n---\n" + kubeletHead + "maxPods: 6\n---\n" + proxyHead, "maxPods=5 | document-ignored f:5: | document-ignored f:9:"},
		{"gates", inline("featureGates: {RotateKubeletServerCertificate: false, NodeSwap: true}"), "",
			"feature gates NodeSwap, RotateKubeletServerCertificate"},
		{"a gate that v1.37 removes", inline("featureGates: {SidecarContainers: true}"), "", "setting-assumed | v1.37 no longer has"},
		{"a gate that v1.38 adds", inline("featureGates: {PerPodPIDLimit: false}"), "", "error | which v1.38 adds"},
		{"a gate with an effect", inline("featureGates: {EventedPLEG: true}"), "", "error | EventedPLEG=true is not modelled"},
		{"all beta features", inline("featureGates: {AllBeta: true}"), "", "error | AllBeta is not modelled"},
		{"a gate that is gone", inline("featureGates: {TTLAfterFinished: true}"), "", "error | no feature gate TTLAfterFinished"},
		{"one that cannot have mattered", inline("featureGates: {DynamicKubeletConfig: false}"), "", "setting-assumed | DynamicKubeletConfig"},
		{"aliases that never end", asKubelet, kubeletHead + "a: &a [*a, *a]", "error | too large"},

		{"the mode's own period", asProxy, proxyHead + "mode: ipvs\nipvs: {minSyncPeriod: 5s, scheduler: rr}\niptables: {minSyncPeriod: 9s}", "mode=ipvs | ipvs.minSyncPeriod=5s | !=9s | setting-assumed"},
		{"another scheduler of IPVS", asProxy, proxyHead + "mode: ipvs\nipvs: {scheduler: lc}", "error f:4: ipvs.scheduler"},
		{"which iptables does not use", asProxy, proxyHead + "mode: ''\nipvs: {scheduler: lc}\niptables: {minSyncPeriod: 0s}", "!error | !kube-proxy(n)"},
		{"a ConfigMap", asProxy, "kind: ConfigMap\ndata:\n  kubeconfig.conf: x\n  config.conf: |\n    " + strings.ReplaceAll(proxyHead, "\n", "\n    ") + "mode: nftables",
			"mode=nftables | document-ignored f:3:"},

		{"a scheduler's file", asScheduler, "kind: Other\n---\n" + schedulerHead + "clientConnection: {qps: 7, kubeconfig: /k}\nparallelism: 4",
			"kube-api-qps=7 | document-ignored f:1: | clientConnection.kubeconfig | setting-assumed f:6: parallelism"},
		{"an old one", asScheduler, strings.Replace(schedulerHead, "/v1", "/v1beta3", 1), "error f:1: apiVersion"},

		{"all documents of kubeadm", asCluster, initHead + "nodeRegistration: {taints: [], kubeletExtraArgs: {node-labels: a=b}}\n---\n" +
			clusterHead + "dns: {disabled: true}\n---\n" + kubeletHead + "maxPods: 50\nkubeReserved: {cpu: 1, memory: 1Gi}\n---\n" + proxyHead + "iptables: {minSyncPeriod: 3s}\n---\n" +
			joinHead + "nodeRegistration:\n  taints: [{key: k, effect: NoSchedule}]\n  kubeletExtraArgs: [{name: kube-reserved, value: cpu=2}, {name: eviction-hard, value: memory.available<1Gi}]",
			"dns false | host 0 [a=b] | pool node 3 [a b c] [k:NoSchedule] | kubelet(control plane) maxPods=50 | kubelet(node) maxPods=50 | kubelet(node) kubeReserved.cpu=2 | " +
				"!kubelet(node) kubeReserved.memory | kubelet(node) evictionHard.memory.available=1Gi | kube-proxy(node) iptables.minSyncPeriod=3s | " +
				"kube-proxy(control plane) iptables.minSyncPeriod=3s | !document-ignored"},
		{"the scenario takes precedence", asCluster + ", " + inline("maxPods: 7"), clusterHead + "---\n" + kubeletHead + "maxPods: 50\nsyncFrequency: 9s", "kubelet(n) maxPods=7 | kubelet(n) syncFrequency=9s"},
		{"a file that the first release loaded", asCluster, clusterHead + "---\n" + kubeletHead + "cpuManagerPolicy: static\nsyncFrequency: x\nmaxPods: 9",
			"setting-not-simulated left out: f:6: cpuManagerPolicy | left out: f:7: syncFrequency | maxPods=9"},
		{"one that it did not", asCluster, clusterHead + "kubernetesVersion: v1.30.1\n---\n" + kubeletHead + "cpuManagerPolicy: static", "error f:7: cpuManagerPolicy"},
		{"another version and range", asCluster, clusterHead + "kubernetesVersion: 1.30.1\nnetworking: {serviceSubnet: 10.233.0.0/18}", "setting-assumed f:3: | setting-assumed f:4:"},
		{"arguments", asCluster, clusterHead + "apiServer: {extraArgs: {audit-log-path: /x, enable-admission-plugins: 'NodeRestriction,PodSecurity', service-node-port-range: 80-32767}}\n" +
			"controllerManager: {extraArgs: {controllers: '*,bootstrapsigner', node-cidr-mask-size-ipv4: 25}}\netcd: {local: {extraArgs: {listen-metrics-urls: x}}}",
			"kube-apiserver audit-log-path, enable-admission-plugins | node-cidr-mask-size=25 | etcd listen-metrics-urls | setting-assumed f:3:"},
		{"the emulated version of a component", asCluster, clusterHead + "apiServer: {extraArgs: {emulated-version: kube=1.37}}",
			"kube-apiserver emulated-version"},
		{"a plugin with an effect", asCluster, clusterHead + "apiServer: {extraArgs: {enable-admission-plugins: 'NodeRestriction,AlwaysPullImages'}}", "error f:3: | : AlwaysPullImages is not modelled"},
		{"an argument that the scenario replaces",
			asCluster + ", apiServer: {extraArgs: {watch-cache: true, feature-gates: EventedPLEG=false}}",
			clusterHead + "apiServer: {extraArgs: {watch-cache: false, feature-gates: EventedPLEG=true}}", "!error"},
		{"a field that it replaces", inline("file: f, cpuManagerPolicy: none"), kubeletHead + "cpuManagerPolicy: static", "!error"},
		{"no election", asCluster, clusterHead + "scheduler: {extraArgs: {leader-elect: false}}", "setting-assumed f:3: scheduler.extraArgs.leader-elect"},
		{"a disabled API", "apiServer: {extraArgs: {runtime-config: batch/v1=false}}", "", "error | runtime-config"},
		{"patches", asCluster, initHead + "patches: {directory: /p}", "error f:3: patches.directory"},
		{"a cloud", asCluster, initHead + "nodeRegistration: {kubeletExtraArgs: {cloud-provider: external}}", "cloud-provider=external"},

		{"kind alone", asCluster, kindHead, "servers 1, members 1 | host 0 []\n | !pool | imageGCHighThresholdPercent=100 | evictionHard.memory.available=0% | cluster-cidr=10.244.0.0/16 | !settings-ignored"},
		{"kind's nodes", asCluster, kindHead + `featureGates: {MaxUnavailableStatefulSet: false}
kubeadmConfigPatches:
- |
  kind: KubeletConfiguration
  maxPods: 20
  imageGCHighThresholdPercent: null
- |
  apiVersion: kubeadm.k8s.io/v1beta3
  kind: ClusterConfiguration
kubeadmConfigPatchesJSON6902:
- group: kubeadm.k8s.io
  version: v1beta4
  kind: ClusterConfiguration
  patch: '[{op: add, path: /controllerManager/extraArgs/-, value: {name: node-monitor-period, value: 2s}}]'
nodes:
- extraPortMappings: [{containerPort: 80}]
  kubeadmConfigPatches: ['{kind: InitConfiguration, nodeRegistration: {kubeletExtraArgs: {node-labels: ingress-ready=true}}}']
- &worker {role: worker}
- *worker
- <<: *worker
  labels: {topology.kubernetes.io/zone: z}
  kubeadmConfigPatches:
  - '{kind: JoinConfiguration, nodeRegistration: {kubeletExtraArgs: [{name: max-pods, value: "8"}]}}'
  - '{kind: KubeletConfiguration, maxPods: 99}'`,
			"gates map[MaxUnavailableStatefulSet:false] | " +
				"host 0 [ingress-ready=true node-role.kubernetes.io/control-plane:NoSchedule] | " +
				"pool worker 2 [] [] | pool worker2 1 [z] | " +
				"kubelet(worker) maxPods=20 | kubelet(worker2) maxPods=8 | !=99 | !imageGCHigh | node-monitor-period=2s | document-ignored f:10: | document-ignored f:26: | nodes.extraPortMappings"},
		{"a patch for an older image", asCluster, kindHead + "nodes: [{image: 'kindest/node:v1.31.0@sha256:1'}]\nkubeadmConfigPatches:\n- |\n  apiVersion: kubeadm.k8s.io/v1beta3\n" +
			"  kind: ClusterConfiguration\n  apiServer: {extraArgs: {event-ttl: 2h}}", "event-ttl=2h0m0s | setting-assumed | v1.31.0"},
		{"a patch that is refused", asCluster, kindHead + "kubeadmConfigPatches:\n- |\n  kind: KubeletConfiguration\n  cpuCFSQuota: false", "error f:6: cpuCFSQuota"},
		{"kind and pools", asCluster + ", " + inline(""), kindHead + "nodes: [{}, {role: worker}]", "pool n 1 | !pool worker | document-ignored f: nodes"},
		{"a field that kind lacks", asCluster, kindHead + "nodes: [{replicas: 3}]", "error f:3: nodes.replicas"},
		{"a label that the kubelet may not set", asCluster, kindHead + "nodes: [{labels: {node-role.kubernetes.io/worker: ''}}]", "error f:3: | node-role.kubernetes.io/worker"},
		{"IPv6", asCluster, kindHead + "networking: {ipFamily: dual}", "error f:3: networking.ipFamily"},
	} {
		got := built(t, c.spec, c.file)
		for want := range strings.SplitSeq(c.want, " | ") {
			if part, lacks := strings.CutPrefix(want, "!"); strings.Contains(got, part) == lacks {
				t.Errorf("%s: want %q in\n%s", c.name, want, got)
			}
		}
	}
}

func TestSetKeepsKindsWorkers(t *testing.T) {
	got := built(t, asCluster, kindHead+"nodes: [{}, {role: worker}]", "kubelet.maxPods=5")
	if !strings.Contains(got, "pool worker 1") || !strings.Contains(got, "kubelet(worker) maxPods=5") {
		t.Error(got)
	}
}
