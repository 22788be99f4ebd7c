package generated

import (
	"fmt"
	"time"

	"github.com/fauxkube/fauxkube/cluster/scheduler/policies"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// topology draws the spec's own fields and the cluster. Clusters are small: what goes wrong in small ones is found a hundred
// times faster.
func (d *draft) topology() {
	d.controlPlane()
	spec, cluster := &d.spec, &d.spec.Cluster
	spec.Timeout = minutes(d.number(3, 8))
	if d.rarely() {
		spec.StartTime = format.Timestamp{Time: time.Date(2026, 3, 29, 0, 59, 30, 0, time.UTC)}
	}
	if d.rarely() {
		spec.Kubernetes = format.KubernetesVersion
	}
	if d.rarely() {
		spec.Seeds = format.Seeds{1, 2, 3}
	}
	if d.rarely() {
		spec.AcceptInactive = []string{"NetworkPolicy", "StatefulSet", "DaemonSet"}
		spec.AssumeAddOns = true
	}
	if d.rarely() {
		spec.AcceptUnready = []string{"deployment/default/web", "pod/*/*"}
		spec.AcceptWrites = []string{"ConfigMap", "Deployment.spec.replicas"}
		spec.KeepServing = []string{"deployment/kube-system/*"}
		spec.AcceptDenied = []string{"secrets", "pods/exec"}
		spec.EndState = []format.ObjectState{{Object: "namespace/default", Count: 1}, {Object: "namespace/default", Field: "status.phase", Values: []string{"Active"}}}
		spec.EndState = append(spec.EndState, format.ObjectState{Object: "namespace/default", MaxDeletions: new(1)}, format.ObjectState{Object: "job/default/*", Unique: true})
	}
	network, costs := d.network(), d.costs()
	if d.rarely() {
		cluster.Network = network
	}
	if d.rarely() {
		cluster.Costs = costs
		cluster.CostScale = 2
	}
	if d.rarely() {
		cluster.CostTable = pick(d, &format.CostTable{File: "costs.yaml"}, &format.CostTable{Name: "drawn", Base: "0123abcd", Rows: costs})
	}
	if d.store {
		return
	}
	if d.rarely() {
		cluster.Applications = []format.Application{d.application()}
	}
	images := d.images()
	if d.rarely() {
		cluster.Images = images
	}
	if d.rarely() {
		name := pick(d, "kube-controller-manager", "kube-scheduler", "kubelet")
		cluster.Clients = map[string]format.ClientRate{name: {QPS: pick(d, 5.0, 50, 1000), Burst: pick(d, 1, 10, 1000)}}
		cluster.AddOns = map[string]format.ComponentArguments{"csiProvisioner": {ExtraArgs: argument("kube-api-qps", "50")}}
	}
	if d.rarely() {
		cluster.CSIDrivers = []string{"ebs.csi.aws.com"}
	}
	if d.rarely() {
		cluster.ClusterConfiguration = "kubeadm.yaml"
	}
	cluster.DNS.Disabled = d.rarely()
	d.addOns()
	d.arguments()
	if d.oneIn(3) {
		d.scheduler()
	}
	if cluster.Scheduler.Config != "" { // Like kube-scheduler's own arguments, it would be refused beside the file.
		delete(cluster.Clients, "kube-scheduler")
	}
	d.nodePools()
}

func (d *draft) controlPlane() {
	plane := &d.spec.Cluster.ControlPlane
	d.members = pick(d, 3, 1, 5)
	d.harm.Members, plane.Etcd = d.members, d.members
	d.zones = []string{"a", "b", "c"}[:d.number(1, 3)]
	if d.maybe() {
		plane.Zones = d.zones
	}
	if cores := d.number(1, 8); d.maybe() {
		plane.CPU = cores
		if cores == 7 {
			plane.CPU = format.Auto
		}
	}
	d.hosts = d.members
	if d.store {
		return
	}
	plane.APIServers = d.number(1, 3)
	d.hosts = max(d.hosts, plane.APIServers)
	if d.oneIn(8) {
		security := d.podSecurity()
		plane.External = d.maybe()
		if d.maybe() {
			plane.PodSecurity = security
		}
	}
	if kubelets := d.kubelet(); d.rarely() && !plane.External {
		plane.KubeletConfiguration = kubelets
	}
}

func (d *draft) podSecurity() *format.PodSecurity {
	level := func() string { return pick(d, "baseline", "privileged", "restricted") }
	s := &format.PodSecurity{Defaults: format.PodSecurityDefaults{Enforce: level(), Audit: level(), Warn: level()}}
	if d.maybe() {
		s.Defaults.EnforceVersion = "latest"
	}
	if d.maybe() {
		s.Defaults.AuditVersion = "v1.30"
	}
	if d.maybe() {
		s.Defaults.WarnVersion = "latest"
	}
	if d.maybe() {
		s.Exemptions = format.PodSecurityExemptions{Namespaces: []string{"default"}, Usernames: []string{"somebody"}, RuntimeClasses: []string{"fast"}}
	}
	return s
}

func (d *draft) network() format.Network {
	latency := func() format.Latency {
		return pick(d, format.Latency{P50: micros(250), P99: micros(1000)}, format.Latency{P50: micros(2000), P99: micros(30_000)}, format.Latency{P50: micros(40_000), P99: micros(60_000)})
	}
	return format.Network{SameZone: latency(), CrossZone: latency(), CrossRegion: latency()}
}

func (d *draft) costs() map[string]format.CostOverride {
	row := pick(d, "etcd.apply", "apiserver.decode", "kubelet.sync", "scheduler.cycle", "kcm.replicaset.sync")
	cost := pick(d, format.CostOverride{Fixed: micros(2000)}, format.CostOverride{PerUnit: micros(10)}, format.CostOverride{Fixed: micros(1000), PerUnit: micros(1)})
	return map[string]format.CostOverride{row: cost, "etcd.fsync": pick(d, format.CostOverride{Fixed: micros(1000)}, format.CostOverride{P50: micros(5000), P99: micros(80_000)})}
}

// arguments draws settings of the control plane's components.
func (d *draft) arguments() {
	cluster := &d.spec.Cluster
	for _, component := range []struct {
		arguments *format.Arguments
		choice    format.Arguments
	}{
		{&cluster.ControllerManager.ExtraArgs, pick(d, inCloud, argument("kube-api-qps", "5"), argument("node-monitor-grace-period", "25s"),
			argument("concurrent-replicaset-syncs", "1"), argument("max-endpoints-per-slice", "2"), argument("endpointslice-updates-batch-period", "3s"))},
		{&cluster.APIServer.ExtraArgs, pick(d, argument("max-requests-inflight", "30"), argument("default-unreachable-toleration-seconds", "20"),
			argument("event-ttl", "1m0s"), argument("etcd-compaction-interval", "30s"))},
		{&cluster.Scheduler.ExtraArgs, pick(d, argument("leader-elect-lease-duration", "30s"), argument("pod-max-in-unschedulable-pods-duration", "1m0s"))},
		{&cluster.Etcd.Local.ExtraArgs, pick(d, argument("snapshot-count", "50"), argument("heartbeat-interval", "50"), argument("election-timeout", "2000"))},
	} {
		if d.rarely() {
			*component.arguments = component.choice
		}
	}
}

// inCloud has the cluster run in a cloud.
var inCloud = argument("cloud-provider", "external")

func argument(name, value string) format.Arguments {
	return format.Arguments{{Name: name, Value: value}}
}

// kubelet draws the configuration of a pool's kubelets.
func (d *draft) kubelet() format.Configuration {
	field := pick(d, argument("maxPods", "8"), argument("nodeLeaseDurationSeconds", "20"), argument("serializeImagePulls", "false"),
		argument("crashLoopBackOff.maxContainerRestartPeriod", "20s"), nil)
	if field == nil {
		return format.Configuration{Path: "kubeadm.yaml"}
	}
	return format.Configuration{Settings: field}
}

// images changes what the applications do; their images are app:1 to app:4.
func (d *draft) images() map[string]format.Image {
	probes := some(d, []string{"startup", "readiness", "liveness"})
	usage := d.usage()
	var image format.Image
	for _, set := range []func(){
		func() { image.Size = 2 << 30 },
		func() { image.Startup = seconds(20) },
		func() { image.Termination = seconds(40) },
		func() { image.IgnoreSigterm = true },
		func() { image.ReadyAfter = seconds(15) },
		func() { image.RunFor = seconds(30) },
		func() { image.ExitCode = 1 },
		func() { image.Writes = map[string]string{"/data/log": "$HOSTNAME has started"} },
		func() { image.FailProbes = probes },
		func() { image.Usage = usage },
		func() { image.PullError = "no such image" },
		func() { image.PostStart = format.Hook{Takes: seconds(5), ExitCode: 1} },
		func() { image.PreStop = format.Hook{Takes: seconds(20), ExitCode: 1} },
	} {
		if d.maybe() {
			set()
		}
	}
	if d.number(0, 3) == 3 {
		image.CPUTime = format.CPUTime{Start: seconds(4), Threads: d.number(1, 2)}
		if image.RunFor > 0 && d.maybe() {
			image.CPUTime.Run, image.RunFor = image.RunFor, 0
		}
	}
	if d.number(0, 5) == 5 {
		image.Exec = []format.ExecAnswer{{Command: "status *", Pod: "*-0", Stdout: "$HOSTNAME", Stderr: "late", ExitCode: 1, Takes: seconds(1)}}
		image.HTTP = []format.HTTPAnswer{{Port: 8008, Method: "GET", Path: "/role", Pod: "*-0", Status: 503, Body: "none", ContentType: "text/plain", Takes: seconds(1)}}
	}
	return map[string]format.Image{pick(d, "app:2", "app:*", "app:1"): image}
}

func (d *draft) usage() format.Usage {
	grows := func(from, to format.Quantity) format.Course[format.Quantity] {
		return format.Course[format.Quantity]{{Amount: from}, {After: minutes(3), Amount: to}}
	}
	return pick(d, format.Usage{CPU: format.Course[format.Cores]{{Amount: 1000}, {After: seconds(30), Amount: 50}}, Logs: grows(0, 1<<20), Files: grows(0, 1000), Volumes: map[string]format.Course[format.Quantity]{"/data": grows(0, 1<<20)}},
		format.Usage{Memory: grows(8<<20, 64<<20), WritableLayer: grows(0, 2<<20), Processes: grows(2, 40)})
}

func (d *draft) scheduler() {
	s := &d.spec.Cluster.Scheduler
	switch d.number(0, 3) {
	case 0:
		s.Policy = pick(d, append([]string{"default"}, policies.Names()...)...)
	case 1:
		s.Policy, s.Workload = "fgd", "pods.csv"
	case 2:
		s.Config, s.Extenders = "scheduler.yaml", []format.Extender{d.extender()}
	}
	ties := pick(d, "upstream", "random", "name")
	gates := pick(d, map[string]bool{"GenericWorkload": true}, map[string]bool{"StorageCapacityScoring": false})
	if d.maybe() {
		s.Ties = ties
	}
	if d.maybe() {
		s.FeatureGates = gates
	}
}

func (d *draft) extender() format.Extender {
	e := format.Extender{URL: "http://placer:8888/v1"}
	if d.maybe() {
		e.Latency = micros(5000)
	}
	if d.maybe() {
		e.Nodes = "disk=ssd"
	}
	if d.maybe() {
		e.Message = "no ssd"
	}
	e.Unresolvable = d.maybe()
	if d.maybe() {
		e.ScoreLabel = "rank"
	}
	return e
}

func (d *draft) nodePools() {
	if d.oneIn(8) {
		d.pools = []pool{{"node", 3}}
		return // The default one.
	}
	for _, name := range []string{"node", "extra"}[:d.number(1, 2)] {
		d.spec.Cluster.NodePools = append(d.spec.Cluster.NodePools, d.nodePool(name, true))
	}
	if d.rarely() {
		d.autoscaling()
	}
}

// nodePool draws a pool of up to four nodes.
func (d *draft) nodePool(name string, mayBeEmpty bool) format.NodePool {
	p := format.NodePool{Name: name, Count: d.number(1, 4)}
	if mayBeEmpty && d.oneIn(8) {
		p.Count = 0
	}
	d.pools = append(d.pools, pool{name, p.Count})
	zones, region, capacity := some(d, d.zones), pick(d, "region-1", "region-2"), d.capacity()
	taint := pick(d, format.Taint{Key: "gpu", Effect: "NoSchedule"}, format.Taint{Key: "old", Value: "yes", Effect: "PreferNoSchedule"}, format.Taint{Key: "out", Effect: "NoExecute"})
	kubelet := pick(d, format.Kubelet{Stages: "kwok-fast.yaml"}, format.Kubelet{})
	devices := []format.Devices{{Driver: "gpu.example.com", Name: pick(d, "", "gpu"), Count: d.number(1, 4), Attributes: map[string]string{"model": "A100"}, Capacity: map[string]string{"memory": "40Gi"}}}
	for _, set := range []func(){
		func() { p.Zones = zones },
		func() { p.Region = region },
		func() { p.Capacity = capacity },
		func() { p.Labels = map[string]string{"disk": "ssd", "rank": "7"} },
		func() { p.Taints = []format.Taint{taint} },
		func() { p.Kubelet = kubelet },
		func() { p.Devices = devices },
	} {
		if d.maybe() {
			set()
		}
	}
	if p.Region == "region-2" && p.Count > 1 { // Steps name nodes by their numbers, so the names only change places.
		p.Names = []string{nth(name, 1), nth(name, 0)}
	}
	if p.Kubelet.Stages != "" {
		p.Devices = nil
	}
	kubelets, proxies := d.kubelet(), pick(d, format.Configuration{Path: "kubeadm.yaml"}, format.Configuration{Settings: argument("iptables.minSyncPeriod", "5s")})
	if d.maybe() && p.Kubelet.Stages == "" {
		p.KubeletConfiguration, p.KubeProxyConfiguration = kubelets, proxies
	}
	return p
}

func (d *draft) capacity() map[string]string {
	return pick(d, map[string]string{"cpu": "16", "memory": "64Gi"}, map[string]string{"cpu": "2", "pods": "5"},
		map[string]string{"cpu": "8", "nvidia.com/gpu": "2", "ephemeral-storage": "20Gi"})
}

// storeWork is what a store alone is asked.
func (d *draft) storeWork() {
	s := &format.Store{Duration: seconds(d.number(10, 90))}
	clients, requests, keys, size := d.number(1, 6), pick(d, 5, 40, 100), pick(d, 1, 4, 100), pick(d, format.Quantity(16), 4<<10)
	watchers, entries := d.number(1, 5), pick(d, 100, 20, 500)
	if d.maybe() {
		s.Clients = clients
	}
	if d.maybe() {
		s.RequestsPerSecond = requests
	}
	if d.maybe() {
		s.Keys = keys
	}
	if d.maybe() {
		s.ValueSize = size
	}
	if d.maybe() {
		s.Watchers = watchers
	}
	if d.maybe() {
		s.SnapshotEntries = entries
	}
	d.spec.Store = s
}

func micros(n int) format.Duration  { return format.Duration(n) * format.Duration(time.Microsecond) }
func seconds(n int) format.Duration { return format.Duration(n) * format.Duration(time.Second) }
func minutes(n int) format.Duration { return format.Duration(n) * format.Duration(time.Minute) }

// nth is the name of a pool's or the control plane's machine.
func nth(pool string, i int) string { return fmt.Sprintf("%s-%d", pool, i) }
