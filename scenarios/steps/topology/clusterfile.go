package topology

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/kubeproxy"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/configs"
)

// Notes says what the configuration has that is not simulated as it is written.
func (b *Builder) Notes() []reports.Note { return slices.Concat(b.notes, b.configs.Notes()) }

// ConnectionNotes warns of the limits of connection tracking that a run could have reached. entries is how many its requests need.
func (b *Builder) ConnectionNotes(c *cluster.Cluster, entries int64) []reports.Note {
	cores := 0
	for _, n := range c.Nodes() {
		if m := n.Machine(); m != nil && (cores == 0 || m.Cores() < cores) {
			cores = m.Cores()
		}
	}
	return b.configs.ConnectionNotes(entries, int64(max(cores, 1)))
}

// readClusterFile reads spec.cluster.clusterConfiguration.
func (b *Builder) readClusterFile(t *cluster.Topology) error {
	c := &b.scenario.Spec.Cluster
	b.configs.Minor = b.Minor()
	b.configs.SchedulerFile = c.Scheduler.Config != ""
	for _, image := range c.Images { //sim:unordered any one suffices
		b.configs.ManyProcesses = b.configs.ManyProcesses || !reflect.ValueOf(image.Usage.Processes).IsZero()
		for _, p := range image.Usage.Logs {
			b.configs.MostLogBytes = max(b.configs.MostLogBytes, int64(p.Amount))
		}
	}
	if c.ClusterConfiguration == "" {
		return nil
	}
	file, err := b.configs.Cluster(c.ClusterConfiguration)
	if file != nil {
		b.file = file
	}
	t.DNS = t.DNS && !b.file.DNSDisabled
	if err != nil || !b.file.FromKind || b.scenario.Spec.Store != nil {
		return err
	}
	plane, hosts := &t.ControlPlane, len(b.file.ControlPlane)
	if plane.EtcdMembers == 0 && hosts != 1 && hosts != 3 && hosts != 5 {
		return fmt.Errorf("%s has %d nodes with the role control-plane: 1, 3 or 5 members of etcd are simulated; set spec.cluster.controlPlane.etcd to one of those",
			c.ClusterConfiguration, hosts)
	}
	plane.APIServers, plane.EtcdMembers = cmp.Or(plane.APIServers, hosts), cmp.Or(plane.EtcdMembers, hosts)
	if first := b.file.ControlPlane[0].Labels()[corev1.LabelTopologyZone]; first != "" && len(plane.Zones) == 0 {
		for _, n := range b.file.ControlPlane {
			plane.Zones = append(plane.Zones, cmp.Or(n.Labels()[corev1.LabelTopologyZone], first))
		}
	}
	plane.Region = b.file.ControlPlane[0].Labels()[corev1.LabelTopologyRegion]
	return nil
}

// initialPools returns the pools with which the cluster starts: the scenario's, or else the workers of a kind file.
func (b *Builder) initialPools() []format.NodePool {
	pools := b.scenario.Spec.Cluster.NodePools
	if len(pools) == 0 {
		pools = []format.NodePool{format.DefaultPool}
	}
	if !b.file.FromKind {
		return pools
	}
	// Scenario.Set puts settings of nodes into a copy of the default pool, if the scenario has none.
	plain := pools[0]
	plain.KubeletConfiguration, plain.KubeProxyConfiguration = format.Configuration{}, format.Configuration{}
	if len(pools) > 1 || !reflect.DeepEqual(plain, format.DefaultPool) {
		b.configs.IgnoreWorkers(b.scenario.Spec.Cluster.ClusterConfiguration, b.file)
		return pools
	}
	var workers []format.NodePool
	for i, n := range b.file.Workers {
		if i > 0 && n.Equal(&b.file.Workers[i-1]) {
			workers[len(workers)-1].Count++
			continue
		}
		pool := format.NodePool{Name: "worker", Count: 1, KubeletConfiguration: pools[0].KubeletConfiguration, KubeProxyConfiguration: pools[0].KubeProxyConfiguration}
		if i > 0 {
			pool.Name += strconv.Itoa(len(workers) + 1)
		}
		if zone := n.Labels()[corev1.LabelTopologyZone]; zone != "" {
			pool.Zones = []string{zone}
		}
		workers, b.workers[pool.Name] = append(workers, pool), n
	}
	return workers
}

// worker returns what the file of kubeadm or kind says about the nodes of a pool.
func (b *Builder) worker(pool string) configs.Node {
	if !b.file.FromKind && len(b.file.Workers) > 0 {
		return b.file.Workers[0]
	}
	return b.workers[pool]
}

// nodeSettings configures the kubelets and kube-proxies of a pool, and adds the labels and taints with which its nodes register.
func (b *Builder) nodeSettings(n *format.NodePool, pool *cluster.NodePool) error {
	kubelets, proxies := kubelet.DefaultSettings(), kubeproxy.DefaultSettings()
	pool.Kubelet, pool.KubeProxy = &kubelets, &proxies
	if n.Kubelet.Stages != "" {
		if n.KubeletConfiguration.Given() || n.KubeProxyConfiguration.Given() {
			return errors.New("kubeletConfiguration and kubeProxyConfiguration have no effect where stages play the nodes")
		}
		return b.configure(&kubelets, "kubelet", n.Name, "KubeletConfiguration", nil)
	}
	k, errKubelet := b.configs.Kubelet(b.file, b.worker(n.Name), &n.KubeletConfiguration)
	proxy, errProxy := b.configs.KubeProxy(b.file, &n.KubeProxyConfiguration)
	if len(k.Labels) > 0 {
		labels := maps.Clone(k.Labels)
		maps.Copy(labels, pool.Labels)
		pool.Labels, pool.Region = labels, cmp.Or(pool.Region, labels[corev1.LabelTopologyRegion])
	}
	pool.Taints = withTaints(pool.Taints, k.Taints)
	return errors.Join(errKubelet, b.configure(&kubelets, "kubelet", n.Name, "KubeletConfiguration", k.Settings),
		errProxy, b.configure(&proxies, "kube-proxy", n.Name, "KubeProxyConfiguration", proxy))
}

// withTaints adds the taints whose key and effect a list lacks.
func withTaints(all, more []corev1.Taint) []corev1.Taint {
	for _, t := range more {
		if !slices.ContainsFunc(all, func(other corev1.Taint) bool { return other.MatchTaint(&t) }) {
			all = append(slices.Clip(all), t)
		}
	}
	return all
}

// controlPlaneNodes configures the kubelets and kube-proxies of the control-plane hosts.
func (b *Builder) controlPlaneNodes(c *format.ControlPlane, plane *cluster.ControlPlane) error {
	if c.External && c.KubeletConfiguration.Given() {
		return errors.New("has no effect with external: true, where the hosts have no kubelets")
	}
	if c.External {
		return nil
	}
	nodes := b.file.ControlPlane
	if len(nodes) == 0 {
		nodes = []configs.Node{{}}
	}
	var first configs.Kubelet
	for i, n := range nodes {
		k, err := b.configs.Kubelet(b.file, n, &c.KubeletConfiguration)
		if err != nil {
			return err
		}
		if i == 0 {
			first = k
		}
		if n.Taints == nil {
			n.Taints = []corev1.Taint{{Key: "node-role.kubernetes.io/control-plane", Effect: corev1.TaintEffectNoSchedule}}
		}
		plane.Nodes = append(plane.Nodes, cluster.ControlPlaneNode{Labels: k.Labels, Taints: withTaints(n.Taints, k.Taints)})
	}
	var errKubelet, errProxy error
	if len(first.Settings) > 0 || b.clientRate("kubelet") != nil {
		plane.Kubelet = new(kubelet.DefaultSettings())
		errKubelet = b.configure(plane.Kubelet, "kubelet", cluster.ControlPlanePool, "KubeletConfiguration", first.Settings)
	}
	if proxy := b.file.Proxy(); len(proxy) > 0 {
		plane.KubeProxy = new(kubeproxy.DefaultSettings())
		errProxy = b.configure(plane.KubeProxy, "kube-proxy", cluster.ControlPlanePool, "KubeProxyConfiguration", proxy)
	}
	return errors.Join(errKubelet, errProxy)
}
