package topology

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
)

// Codes of the notes about an imported cluster.
const (
	codeControlPlane     reports.Code = "imported-control-plane"
	codeOwnDNS           reports.Code = "imported-dns"
	codeBoundsUnknown    reports.Code = "autoscaler-bounds-unknown"
	codeImportedScaler   reports.Code = "imported-autoscaler"
	codeNodePoolIgnored  reports.Code = "nodepool-not-simulated"
	codePricesEstimated  reports.Code = "prices-estimated"
	codeSeenTypes        reports.Code = "instance-types-seen"
	codeSettingsReserved reports.Code = "allocatable-kept"
)

// Imported is a model with what topologies need to know of it. Any number of builders can share it.
type Imported struct {
	*twin.Model
	Pools       []twin.Pool
	Autoscalers twin.Autoscalers
	Definitions []*apiextensionsv1.CustomResourceDefinition

	hasDNS bool

	lock sync.Mutex
	// variants are the states that were asked for last, the latest one first.
	variants []variant
}

// variant is the state with which runs begin, after changes to the model.
type variant struct {
	key      string
	existing func() (*cluster.Existing, error)
}

// keptVariants bounds the memory of searches that try many sets of nodes.
const keptVariants = 4

// Import prepares a model.
func Import(m *twin.Model) *Imported {
	i := &Imported{Model: m, Pools: twin.Pools(m)}
	i.Autoscalers = twin.AutoscalersOf(m, i.Pools)
	for _, o := range slices.Concat(m.Objects, i.Autoscalers.Objects) {
		switch o := o.(type) {
		case *apiextensionsv1.CustomResourceDefinition:
			i.Definitions = append(i.Definitions, o)
		case *corev1.Pod:
			i.hasDNS = i.hasDNS || o.Labels["k8s-app"] == "kube-dns" || o.Namespace == "openshift-dns"
		case *corev1.Service:
			i.hasDNS = i.hasDNS || api.KeyOf(o) == "kube-system/kube-dns"
		}
	}
	return i
}

// Define adds the custom kinds of the cluster to a table.
func (i *Imported) Define(resources *api.Table) {
	for _, d := range i.Definitions {
		resources.Define(d)
	}
}

// existing returns the state after a change and with new nodes.
func (i *Imported) existing(change twin.Change, copies []twin.Copy) (*cluster.Existing, error) {
	var key strings.Builder
	fmt.Fprintln(&key, change.PlaceAfresh, change.WithoutNodes)
	for _, c := range copies {
		encoded, err := c.Node.Marshal()
		if err != nil {
			return nil, err
		}
		fmt.Fprintf(&key, "%s %d %s", c.Original.Name, len(encoded), encoded)
	}
	v := variant{key.String(), sync.OnceValues(func() (*cluster.Existing, error) {
		e, err := cluster.NewExisting(slices.Concat(i.Changed(change), twin.ObjectsOf(i.Model, copies), i.Autoscalers.Objects), i.Usage)
		if err != nil || !change.PlaceAfresh && len(change.WithoutNodes) == 0 {
			return e, err
		}
		return e.WithUsage(i.Pods, i.Usage), nil
	})}
	i.lock.Lock()
	if at := slices.IndexFunc(i.variants, func(other variant) bool { return other.key == v.key }); at >= 0 {
		v = i.variants[at]
		i.variants = slices.Delete(i.variants, at, at+1)
	}
	i.variants = append([]variant{v}, i.variants[:min(len(i.variants), keptVariants-1)]...)
	i.lock.Unlock()
	return v.existing()
}

// Use makes the builder's clusters begin with a dump.
func (b *Builder) Use(i *Imported) {
	b.imported = i
	i.Define(b.resources)
}

// addImported adds the dump to a topology that has everything else.
func (b *Builder) addImported(t *cluster.Topology) error {
	i := b.imported
	pools, err := b.ImportedPools()
	if err != nil {
		return err
	}
	change := twin.Change{PlaceAfresh: b.scenario.Spec.Cluster.PlaceAfresh}
	var copies []twin.Copy
	var own []cluster.NodePool
	var problems []error
	for n := range pools {
		p := &pools[n]
		if slices.ContainsFunc(t.NodePools, func(added cluster.NodePool) bool { return added.Name == p.Name }) {
			return b.placed("spec.cluster.nodePools", fmt.Errorf("the dump has a pool %s: choose another name, or change that pool with importedPools", p.Name))
		}
		pool, err := b.importedPool(p)
		own, problems = append(own, pool), append(problems, err)
		change.WithoutNodes, copies = append(change.WithoutNodes, p.removed...), append(copies, p.copies...)
	}
	t.NodePools = append(own, t.NodePools...)
	b.importControlPlane(&t.ControlPlane, pools)
	b.importAddOns(t)
	if err := errors.Join(append(problems, b.importAutoscaler(t, pools))...); err != nil {
		return err
	}
	t.Existing, err = i.existing(change, copies)
	return err
}

// importControlPlane runs the control plane on the nodes that have that role. Otherwise it is external, in zones of its own.
func (b *Builder) importControlPlane(plane *cluster.ControlPlane, pools []ImportedPool) {
	const mostServers = 9 // as in the format
	given := &b.scenario.Spec.Cluster.ControlPlane
	var hosts []string
	for i := range pools {
		for _, n := range pools[i].Nodes {
			plane.Region = cmp.Or(plane.Region, n.Labels[corev1.LabelTopologyRegion])
			if pools[i].ControlPlane && !given.External {
				hosts = append(hosts, n.Name)
			}
		}
	}
	slices.Sort(hosts)
	plane.Headless, plane.Nodes, plane.Zones = true, nil, given.Zones
	if len(plane.Zones) == 0 {
		plane.Zones = []string{"control-plane-a", "control-plane-b", "control-plane-c"}
	}
	if len(hosts) == 0 {
		return
	}
	plane.APIServers = cmp.Or(plane.APIServers, min(len(hosts), mostServers))
	plane.EtcdMembers = cmp.Or(plane.EtcdMembers, min(len(hosts)-1+len(hosts)%2, 5))
	plane.Hosts = hosts[:min(len(hosts), max(plane.APIServers, plane.EtcdMembers))]
	b.note(reports.Assumed, codeControlPlane, "", "the API servers (%d) and the members of etcd (%d) are assumed to run on the nodes with the role control-plane; "+
		"--external-control-plane runs them elsewhere", plane.APIServers, plane.EtcdMembers)
}

// importAddOns leaves out the add-ons that the dump has its own of, and describes its drivers and images.
func (b *Builder) importAddOns(t *cluster.Topology) {
	i := b.imported
	t.WithoutStorage = true // The model has the classes and the drivers.
	for _, driver := range i.CSIDrivers {
		if !slices.Contains(t.CSIDrivers, driver) {
			t.CSIDrivers = append(slices.Clip(t.CSIDrivers), driver)
		}
	}
	if t.DNS && i.hasDNS {
		t.DNS, t.Traffic.NodeLocalDNS = false, false
		b.note(reports.Skipped, codeOwnDNS, "", "the dump has its own DNS server, whose program is not simulated: no request depends on its pods")
	}
	images := map[string]runtime.Image{}
	maps.Copy(images, i.Images)
	maps.DeleteFunc(images, func(reference string, _ runtime.Image) bool { // A description without a tag is one of every tag.
		_, described := t.Images[runtime.Repository(runtime.Plain(reference))]
		return described
	})
	maps.Copy(images, t.Images)
	t.Images = images
}

func (b *Builder) note(kind reports.NoteKind, code reports.Code, subject, format string, args ...any) {
	b.notes = append(b.notes, reports.Note{Kind: kind, Code: code, Subject: subject, Message: fmt.Sprintf(format, args...)})
}
