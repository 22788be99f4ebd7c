package configs

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/apiserver"
	"github.com/fauxkube/fauxkube/cluster/controller/manager"
	"github.com/fauxkube/fauxkube/cluster/etcd"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/kubeproxy"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
)

// Cluster is what a file of kubeadm or kind says. The zero value says nothing.
type Cluster struct {
	// The arguments of the control plane. They have not been screened yet.
	APIServer, ControllerManager, Scheduler, Etcd []format.Setting
	DNSDisabled                                   bool

	// ControlPlane and Workers have each node of a kind file. For kubeadm, ControlPlane has the first host and then the others,
	// if they differ, and Workers has at most one entry, which stands for all.
	ControlPlane, Workers []Node
	// FromKind says that the file is kind's.
	FromKind bool

	// kubelet and proxy are the simulated settings of the configurations that all nodes share.
	kubelet, proxy []format.Setting
}

// Node is what an InitConfiguration or JoinConfiguration says about a node.
type Node struct {
	// Taints are those of a host of the control plane; nil means kubeadm's default. Those of workers are among the arguments.
	Taints []corev1.Taint

	labels map[string]string
	// arguments are the kubelet's that are simulated, under the names of their fields.
	arguments     []format.Setting
	cloudProvider *format.Setting
}

// Labels returns the labels with which the node registers.
func (n *Node) Labels() map[string]string { return n.labels }

// Equal reports whether two workers are configured alike.
func (n *Node) Equal(other *Node) bool {
	return maps.Equal(n.labels, other.labels) && n.sameArguments(other)
}

func (n *Node) sameArguments(other *Node) bool {
	return slices.EqualFunc(n.arguments, other.arguments, func(a, b format.Setting) bool { return a.Name == b.Name && a.Value == b.Value })
}

// Proxy returns the flags of kubeproxy.Settings for all nodes.
func (c *Cluster) Proxy() []format.Setting { return c.proxy }

// Cluster reads a file of kubeadm or kind.
func (r *Reader) Cluster(path string) (*Cluster, error) {
	f, err := r.open(path)
	if err != nil {
		return nil, err
	}
	c := &Cluster{}
	if d := f.first(kindKind); d != nil && f.first(kindCluster) == nil {
		err = r.kind(c, d)
	} else {
		err = r.kubeadm(c, f)
	}
	if slices.ContainsFunc(c.ControlPlane, func(n Node) bool { return !n.sameArguments(&c.ControlPlane[0]) }) {
		r.add(assumption(format.Setting{File: path, Field: "kubeletExtraArgs"}, "all kubelets of the control plane have the settings of the first"))
	}
	for _, n := range slices.Concat(c.ControlPlane, c.Workers) {
		if n.cloudProvider != nil { // One setting stands for the kubelets' argument and for cloud-controller-manager.
			c.ControllerManager = slices.Insert(c.ControllerManager, 0, *n.cloudProvider)
			break
		}
	}
	return c, err
}

// ControlPlane reads only the ClusterConfiguration of a file.
func (r *Reader) ControlPlane(path string) (*Cluster, error) {
	_, d, err := r.find(kindCluster, path)
	if err != nil {
		return nil, err
	}
	c := &Cluster{}
	return c, r.clusterConfiguration(c, d)
}

func (r *Reader) kubeadm(c *Cluster, f *file) error {
	if !slices.ContainsFunc(f.documents, func(d *document) bool { return d.kind == kindCluster || d.kind == kindInit || d.kind == kindJoin }) {
		return f.lacks(kindCluster)
	}
	var errCluster error
	lenient := false
	if d := f.first(kindCluster); d != nil {
		errCluster = r.clusterConfiguration(c, d)
		lenient = errCluster == nil && loadedBefore(c, d)
	}
	problems := []error{r.sharedConfigurations(c, f.first(kindKubelet), f.first(kindProxy))}
	first, err := r.node(c, f.first(kindInit))
	c.ControlPlane, problems = []Node{first}, append(problems, err)
	for _, d := range f.documents {
		switch isHost := !isNull(child(d.root, "controlPlane")); {
		case d.kind == kindJoin && isHost && len(c.ControlPlane) == 1:
			n, err := r.node(c, d)
			c.ControlPlane, problems = append(c.ControlPlane, n), append(problems, err)
		case d.kind == kindJoin && !isHost && len(c.Workers) == 0:
			n, err := r.node(c, d)
			c.Workers, problems = append(c.Workers, n), append(problems, err)
		}
	}
	if !lenient {
		return errors.Join(append(problems, errCluster)...)
	}
	r.tolerate(errors.Join(problems...))
	r.dropInvalid(c)
	return nil
}

// loadedBefore reports whether the first release accepted a ClusterConfiguration. That release did not read the file's other
// documents, so what is refused in them must only get a note.
func loadedBefore(c *Cluster, d *document) bool {
	for _, path := range []string{
		"featureGates", "proxy", "etcd.local.extraEnvs", "apiServer.extraEnvs", "controllerManager.extraEnvs", "scheduler.extraEnvs",
	} {
		if !isNull(child(d.root, strings.Split(path, ".")...)) {
			return false
		}
	}
	version, subnet := text(d.root, "kubernetesVersion"), text(d.root, "networking", "serviceSubnet")
	has := func(s settings.Component, arguments []format.Setting) bool {
		flags := settings.Flags(s)
		return !slices.ContainsFunc(arguments, func(a format.Setting) bool { return flags.Lookup(a.Name) == nil })
	}
	return (version == "" || strings.HasPrefix(version+".", "v1.36.")) && (subnet == "" || subnet == "10.96.0.0/12") &&
		has(new(apiserver.DefaultSettings()), c.APIServer) && has(new(manager.DefaultSettings()), c.ControllerManager) &&
		has(new(scheduler.DefaultSettings()), c.Scheduler) && has(new(etcd.Settings{}.WithDefaults()), c.Etcd)
}

// dropInvalid removes the settings of nodes whose values would be refused, with a note.
func (r *Reader) dropInvalid(c *Cluster) {
	c.proxy = r.valid(c.proxy, func(all []format.Setting) error { return trySettings(new(kubeproxy.DefaultSettings()), all) })
	tryKubelet := func(all []format.Setting) error {
		k, err := resolveKubelet(all)
		return errors.Join(err, trySettings(new(kubelet.DefaultSettings()), k.Settings))
	}
	c.kubelet = r.valid(c.kubelet, tryKubelet)
	for _, nodes := range [][]Node{c.ControlPlane, c.Workers} {
		for i := range nodes {
			nodes[i].arguments = r.valid(nodes[i].arguments, func(all []format.Setting) error { return tryKubelet(slices.Concat(c.kubelet, all)) })
		}
	}
}

// valid removes settings until try succeeds: the one that its error is about, or else the last.
func (r *Reader) valid(all []format.Setting, try func([]format.Setting) error) []format.Setting {
	for err := try(all); err != nil && len(all) > 0; err = try(all) {
		var at *format.Error
		var contradiction *settings.Error
		i, why := -1, err.Error()
		if errors.As(err, &at) {
			i, why = slices.IndexFunc(all, func(s format.Setting) bool { return s.Line == at.Line && s.Field == at.Field }), at.What
		} else if errors.As(err, &contradiction) {
			i = slices.IndexFunc(all, func(s format.Setting) bool { return s.Name == contradiction.Name })
		}
		if i < 0 {
			i = len(all) - 1
		}
		r.tolerate(all[i].Errorf("%s", why))
		all = slices.Delete(all, i, i+1)
	}
	return all
}

func trySettings(c settings.Component, all []format.Setting) error {
	for _, s := range all {
		if err := settings.Set(c, s.Name, s.Value); err != nil {
			return s.Errorf("%v", err)
		}
	}
	return c.Validate()
}

func (r *Reader) clusterConfiguration(c *Cluster, d *document) error {
	t := tableOf(kindCluster, nil)
	all, err := r.settings(d, t)
	if err != nil {
		return err
	}
	kept, err := r.screen(t, all)
	problems := []error{err}
	for _, s := range kept {
		switch {
		case s.Name == "dns.disabled":
			c.DNSDisabled = boolean(s.Value) == "true"
		case s.Name == "kubernetesVersion":
			r.version(s)
		case s.Name == "networking.podSubnet" && s.Value != "": // As kubeadm passes it on; an argument takes precedence.
			c.ControllerManager = append(c.ControllerManager, derived(s, "cluster-cidr", s.Value))
		}
	}
	for _, component := range []struct {
		path      string
		arguments *[]format.Setting
	}{{"apiServer", &c.APIServer}, {"controllerManager", &c.ControllerManager}, {"scheduler", &c.Scheduler}, {"etcd.local", &c.Etcd}} {
		given, err := d.arguments(component.path + ".extraArgs")
		*component.arguments, problems = append(*component.arguments, given...), append(problems, err)
	}
	return errors.Join(problems...)
}

// version chooses the version of Kubernetes unless one has been chosen, and notes if another one is simulated.
func (r *Reader) version(s format.Setting) {
	named := versions.Parse(strings.TrimPrefix(s.Value, "stable-"))
	if r.Minor == 0 && named != 0 {
		r.Minor = named.Simulated()
	}
	if s.Value != "" && named != r.Minor.Simulated() {
		r.assume(s, "the cluster behaves as "+r.Minor.Simulated().String()+", with that version's defaults")
	}
}

// arguments reads extraArgs or kubeletExtraArgs.
func (d *document) arguments(path string) ([]format.Setting, error) {
	n := child(d.root, strings.Split(path, ".")...)
	if isNull(n) {
		return nil, nil
	}
	n = clone(n)
	walk(n, func(part *yaml.Node) { // kubeadm reads null as "".
		if isNull(part) {
			*part = *scalar("", part.Line)
		}
	})
	var all format.Arguments
	err := format.DecodeStrict(d.file, path, n, &all)
	return all, err
}

// sharedConfigurations reads the documents that kubeadm gives to all nodes. Both may be nil.
func (r *Reader) sharedConfigurations(c *Cluster, kubelets, proxies *document) error {
	var problems []error
	if kubelets != nil {
		all, errRead := r.settings(kubelets, kubeletTable())
		// kubeadm writes the configuration anew, without empty maps.
		all = slices.DeleteFunc(all, func(s format.Setting) bool { return s.Value == emptyGroup })
		kept, err := r.screenKubelet(r.kubeletDefaults(all))
		c.kubelet, problems = kept, append(problems, errRead, err)
	}
	if proxies != nil {
		all, errRead := r.settings(proxies, proxyTable())
		kept, err := r.screenProxy(all)
		c.proxy, problems = kept, append(problems, errRead, err)
	}
	return errors.Join(problems...)
}

// node reads an InitConfiguration or JoinConfiguration, which may be nil.
func (r *Reader) node(c *Cluster, d *document) (Node, error) {
	var n Node
	if d == nil {
		return n, nil
	}
	t := tableOf(d.kind, nil)
	all, err := r.settings(d, t)
	if err != nil {
		return n, err
	}
	kept, errScreen := r.screen(t, all)
	arguments, err := d.arguments("nodeRegistration.kubeletExtraArgs")
	problems := []error{errScreen, err}
	for _, s := range kept {
		switch {
		case s.Name == "skipPhases":
			problems = append(problems, r.skipPhases(c, t, s))
		case s.Name != "nodeRegistration.taints":
		case d.kind == kindInit || !isNull(child(d.root, "controlPlane")):
			n.Taints, err = taints(s)
			problems = append(problems, err)
		case len(elements(s.Value)) > 0: // kubeadm passes the taints of a worker to its kubelet.
			arguments = slices.Insert(arguments, 0, derived(s, "register-with-taints", s.Value))
		}
	}
	err = r.kubeletArguments(&n, arguments)
	return n, errors.Join(append(problems, err)...)
}

// skipPhases handles the phases of kubeadm that are left out.
func (r *Reader) skipPhases(c *Cluster, t *table, s format.Setting) error {
	for _, phase := range elements(s.Value) {
		group, _, _ := strings.Cut(phase, "/")
		switch group {
		case "addon":
			c.DNSDisabled = c.DNSDisabled || phase != "addon/kube-proxy"
			if phase != "addon/coredns" {
				r.assume(derived(s, s.Name, phase), withoutKubeProxy)
			}
		case "preflight", "certs", "kubeconfig", "upload-config", "upload-certs", "bootstrap-token", "kubelet-finalize", "show-join-command",
			"wait-control-plane", "check-etcd", "kubelet-wait-bootstrap":
			r.ignore(t.name, s)
		default:
			return s.Errorf("a cluster without the phase %s is not modelled here", phase)
		}
	}
	return nil
}

const withoutKubeProxy = "the simulated kube-proxy stands in for what replaces it"
