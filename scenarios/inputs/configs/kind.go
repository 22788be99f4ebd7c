package configs

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// impliedLine is the line of the settings that kind adds by itself.
const impliedLine = -1

// kindDefaults has what kind gives to kubeadm before patches (pkg/cluster/internal/kubeadm/config.go), as far as it is
// simulated or commonly the target of a JSON patch. The verb is the version of kubeadm's API.
const kindDefaults = `
{apiVersion: %[1]s, kind: ClusterConfiguration, networking: {podSubnet: 10.244.0.0/16},
  apiServer: {certSANs: [], extraArgs: {}}, controllerManager: {extraArgs: {}}, scheduler: {extraArgs: {}}}
---
{apiVersion: %[1]s, kind: InitConfiguration, nodeRegistration: {kubeletExtraArgs: {}}}
---
{apiVersion: %[1]s, kind: JoinConfiguration, nodeRegistration: {kubeletExtraArgs: {}}}
---
{apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, imageGCHighThresholdPercent: 100,
  evictionHard: {nodefs.available: 0%%, nodefs.inodesFree: 0%%, imagefs.available: 0%%}}
---
{apiVersion: kubeproxy.config.k8s.io/v1alpha1, kind: KubeProxyConfiguration, iptables: {minSyncPeriod: 1s}, conntrack: {maxPerCore: 0}}
`

// kindFile is a Cluster of kind that is being read.
type kindFile struct {
	*document
	table *table
	// settings are the simulated ones outside of nodes.
	settings []format.Setting
	// patches are those for all nodes.
	patches []*patch
}

// kind reads a Cluster of kind, as kind does: it writes kubeadm's documents for each node, and patches them.
func (r *Reader) kind(c *Cluster, d *document) error {
	if err := d.use(); err != nil {
		return err
	}
	c.FromKind = true
	k := &kindFile{document: d, table: tableOf(kindKind, nil)}
	root := clone(d.root)
	for _, name := range []string{"apiVersion", "kind", "nodes"} {
		remove(root, name)
	}
	var errSettings, errPatches error
	k.settings, errSettings = r.kindFields(k, root)
	k.patches, errPatches = patchesOf(d.file, root)
	nodes := child(d.root, "nodes")
	switch {
	case errSettings != nil || errPatches != nil:
		return errors.Join(errSettings, errPatches)
	case isNull(nodes) || nodes.Kind == yaml.SequenceNode && len(nodes.Content) == 0:
		nodes = &yaml.Node{Content: []*yaml.Node{{Kind: yaml.MappingNode}}}
	case nodes.Kind != yaml.SequenceNode:
		return &format.Error{File: d.file, Line: nodes.Line, Field: "nodes", What: "want a list"}
	}
	for _, n := range nodes.Content {
		if err := r.kindNode(c, k, n); err != nil {
			return err
		}
	}
	r.noteUnused(k.patches)
	if len(c.ControlPlane) == 0 {
		return &format.Error{File: d.file, Line: nodes.Line, Field: "nodes", What: "want at least one node with the role control-plane"}
	}
	if len(nodes.Content) == 1 { // kind removes the taint of a node that is alone (actions/kubeadminit).
		c.ControlPlane[0].Taints = append([]corev1.Taint{}, slices.DeleteFunc(c.ControlPlane[0].Taints, func(t corev1.Taint) bool {
			return t.Key == "node-role.kubernetes.io/control-plane"
		})...)
	}
	return nil
}

// IgnoreWorkers notes that the scenario has nodes of its own in place of the workers of a kind file.
func (r *Reader) IgnoreWorkers(path string, c *Cluster) {
	if len(c.Workers) > 0 {
		r.add(note(reports.Skipped, CodeUnused, format.Setting{File: path, Field: "nodes"}, "ignored the workers, since the scenario has node pools"))
	}
}

// kindFields screens the fields of a mapping. Unlike kubeadm, kind refuses fields that it does not know.
func (r *Reader) kindFields(k *kindFile, n *yaml.Node) ([]format.Setting, error) {
	all, err := format.Leaves(k.file, n)
	if err != nil {
		return nil, err
	}
	return r.screen(k.table, all)
}

// kindNode adds a node. The first host of the control plane configures the cluster, and the others only join it.
func (r *Reader) kindNode(c *Cluster, k *kindFile, n *yaml.Node) error {
	wrapped := &yaml.Node{Kind: yaml.MappingNode}
	put(wrapped, n, "nodes")
	own, errFields := r.kindFields(k, wrapped)
	patches, errPatches := patchesOf(k.file, n)
	if err := errors.Join(errFields, errPatches); err != nil {
		return err
	}
	role := cmp.Or(text(n, "role"), "control-plane")
	if role != "control-plane" && role != "worker" {
		return last(own, "nodes.role").Errorf("%q is not a role: want control-plane or worker", role)
	}
	generated, err := r.generate(k, own, role)
	if err != nil {
		return err
	}
	first := role == "control-plane" && len(c.ControlPlane) == 0
	generated.documents = slices.DeleteFunc(generated.documents, func(d *document) bool { return (d.kind == kindJoin) == first })
	for _, p := range slices.Concat(k.patches, patches) {
		if err := p.apply(generated); err != nil {
			return err
		}
	}
	r.noteUnused(patches)
	var problems []error
	if first {
		problems = append(problems, r.clusterConfiguration(c, generated.first(kindCluster)),
			r.sharedConfigurations(c, generated.first(kindKubelet), generated.first(kindProxy)))
	}
	node, err := r.node(c, cmp.Or(generated.first(kindInit), generated.first(kindJoin)))
	if role == "worker" {
		c.Workers = append(c.Workers, node)
	} else {
		c.ControlPlane = append(c.ControlPlane, node)
	}
	return errors.Join(append(problems, err)...)
}

// generate returns the documents for kubeadm on a node with the settings own.
func (r *Reader) generate(k *kindFile, own []format.Setting, role string) (*file, error) {
	roots, err := parse(k.file, fmt.Appendf(nil, kindDefaults, r.kubeadmVersion(last(own, "nodes.image"))), 0)
	if err != nil {
		return nil, err
	}
	f := &file{path: k.file}
	for _, root := range roots {
		walk(root, func(n *yaml.Node) { n.Line = impliedLine })
		f.documents = append(f.documents, newDocument(k.file, root))
	}
	set := func(kind string, s format.Setting, path ...string) {
		put(f.first(kind).root, scalar(s.Value, s.Line), path...)
	}
	if role == "control-plane" {
		set(kindJoin, format.Setting{Value: "6443", Line: impliedLine}, "controlPlane", "localAPIEndpoint", "bindPort")
	}
	if labels, given := pairs(own, "nodes.labels"); given {
		set(kindInit, labels, "nodeRegistration", "kubeletExtraArgs", "node-labels")
		set(kindJoin, labels, "nodeRegistration", "kubeletExtraArgs", "node-labels")
	}
	if apis, given := pairs(k.settings, "runtimeConfig"); given {
		set(kindCluster, apis, "apiServer", "extraArgs", "runtime-config")
	}
	if gates, given := pairs(k.settings, "featureGates"); given {
		if _, _, err := r.gates(k.settings); err != nil { // Once, with their lines. The nodes have none that is simulated.
			return nil, err
		}
		for _, component := range []string{"apiServer", "controllerManager", "scheduler"} {
			set(kindCluster, gates, component, "extraArgs", "feature-gates")
		}
	}
	for _, s := range k.settings {
		switch {
		case s.Value == "":
		case s.Name == "networking.podSubnet" || s.Name == "networking.serviceSubnet":
			set(kindCluster, s, strings.Split(s.Name, ".")...)
		case s.Name == "networking.kubeProxyMode" && s.Value == "none":
			r.assume(s, withoutKubeProxy)
			f.documents = slices.DeleteFunc(f.documents, func(d *document) bool { return d.kind == kindProxy })
		case s.Name == "networking.kubeProxyMode":
			set(kindProxy, s, "mode")
		}
	}
	return f, nil
}

// pairs joins the settings below a name as a=b,c=d.
func pairs(all []format.Setting, group string) (joined format.Setting, given bool) {
	var parts []string
	for _, s := range all {
		if key, ok := strings.CutPrefix(s.Name, group+"."); ok {
			if parts = append(parts, key+"="+s.Value); len(parts) == 1 {
				joined = s
			}
		}
	}
	joined.Value = strings.Join(parts, ",")
	return joined, len(parts) > 0
}

// kubeadmVersion returns the API version that kind uses with a node's image, which may be nil. It is v1beta4 from Kubernetes v1.36 on.
func (r *Reader) kubeadmVersion(image *format.Setting) string {
	if image == nil || image.Value == "" {
		return kubeadmV1beta4
	}
	name, _, _ := strings.Cut(image.Value, "@")
	v, err := version.ParseGeneric(name[strings.LastIndex(name, ":")+1:])
	if err != nil {
		r.add(assumption(format.Setting{File: image.File, Field: image.Field}, name+" is assumed to have Kubernetes "+r.Minor.Simulated().String()))
		return kubeadmV1beta4
	}
	r.version(format.Setting{File: image.File, Field: image.Field, Value: "v" + v.String()})
	if v.LessThan(version.MajorMinor(1, 36)) {
		return kubeadmV1beta3
	}
	return kubeadmV1beta4
}
