package planning

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/clusterautoscaler"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/steps/topology"
)

// Twin describes an imported cluster as its dump has it, without the changes of spec.cluster.importedPools other than prices. Its
// parts are shared: do not modify them.
type Twin struct {
	// Source is the path of the dump, and ServerVersion the version of the real API server, if it is known.
	Source, ServerVersion string
	// Time is when the simulation begins.
	Time time.Time
	// Pools are sorted by name. Each node is in one.
	Pools []TwinPool
	// Autoscaler is the node autoscaler that the dump has: cluster-autoscaler, karpenter, or empty.
	Autoscaler string
	// Pods is the number of pods. HasWorkloads is false if the dump has neither pods nor objects that create them.
	Pods         int
	HasWorkloads bool
	// Broken is what did not work when the dump was taken.
	Broken []twin.Broken
	// Unmanaged are the pods whose controllers are not simulated. Nothing replaces them.
	Unmanaged []twin.Unmanaged
	// PodWebhooks are the webhooks without whose answer the real cluster creates no pods.
	PodWebhooks []PodWebhook
	// AllBudgets is false if the dump may lack PodDisruptionBudgets.
	AllBudgets bool
	// Notes say what was assumed or left out, and what was broken. Every run's report has them too.
	Notes []reports.Note
	// History is nil unless the dump has one, and the scenario plays it.
	History *history.History

	scenario *format.Scenario
	from     *imported
}

// UnknownPolicy says why it is not known whether a workload of a resource may get more pods, or returns "".
func (t *Twin) UnknownPolicy(r *api.Resource) string {
	policy := t.from.PolicyFor(twin.Write{Resource: api.Pods, Operation: admissionv1.Create},
		twin.Write{Resource: r, Operation: admissionv1.Create}, twin.Write{Resource: r, Operation: admissionv1.Update})
	if policy == nil || manifests.AcceptsInactive(t.scenario, api.ResourceOf(policy)) {
		return ""
	}
	return judges.ExplainUnknown([]judges.UnknownInput{judges.LeftOutPolicy(policy)})
}

// TwinPool is a node pool of an imported cluster.
type TwinPool struct {
	// Name is the name in importedPools and in steps.
	Name string
	// Nodes and Zones are sorted.
	Nodes, Zones []string
	// InstanceType, Capacity and Allocatable are those of the pool's most common node, and of its new ones. The type may be empty.
	InstanceType          string
	Capacity, Allocatable corev1.ResourceList
	// Mixed says that some nodes have another type or size.
	Mixed bool
	// Spot says that the cloud may reclaim the nodes.
	Spot bool
	// ControlPlane says that the nodes have that role.
	ControlPlane bool
	// Karpenter says that the nodes belong to a NodePool, and Serverless that each was made for one pod or stands for a service, as with
	// Fargate and virtual kubelets.
	Karpenter, Serverless bool
	// Price is that of the most common node, and TotalPrice that of all nodes, in dollars an hour. If PriceKnown is false, some of it is
	// estimated from the size of the nodes.
	Price, TotalPrice float64
	PriceKnown        bool
	// PriceSource says where Price comes from, if PriceKnown is true.
	PriceSource string
	// NodePrices are those of Nodes.
	NodePrices []float64
	// KeepOrder has the names of Nodes in another order: a smaller count in importedPools keeps the first ones.
	KeepOrder []string
}

// PodWebhook is an admission webhook for new pods whose failurePolicy is Fail.
type PodWebhook struct {
	// Name is that of the webhook, and Service the namespace/name of the Service that answers.
	Name, Service string
	// The selectors limit the pods that it checks. nil selects all.
	NamespaceSelector, ObjectSelector *metav1.LabelSelector
	// Conditional says that matchConditions limit them further.
	Conditional bool
}

// TwinOf describes the dump that a scenario begins with. It returns nil if there is none, also if spec.cluster.from names a scenario
// that only describes node pools.
func TwinOf(s *format.Scenario) (*Twin, error) {
	s, from, err := WithCluster(s)
	if err != nil || from == nil {
		return nil, err
	}
	t := &Twin{
		Source: from.Source, ServerVersion: from.ServerVersion, Time: from.Time, Pods: len(from.Pods),
		HasWorkloads: len(from.Pods) > 0 || slices.ContainsFunc(from.Objects, func(o api.Object) bool { return api.ResourceOf(o).HasPodTemplate() }),
		Autoscaler:   from.Autoscaler(&format.ClusterSpec{}), scenario: s, from: from,
	}
	if t.Autoscaler == "" && from.Autoscalers.ClusterAutoscaler {
		t.Autoscaler = clusterautoscaler.Name
	}
	t.Broken, t.Unmanaged = slices.Clone(from.Broken), slices.Clone(from.Unmanaged)
	t.Notes = slices.Concat(versions.Notes(MinorOf(s), from.versionInput()), from.Notes)
	if t.AllBudgets = from.AllBudgets; from.Replay != nil {
		t.History = from.Replay.Recording
	}
	for _, h := range from.PodWebhooks {
		t.PodWebhooks = append(t.PodWebhooks, PodWebhook(h))
	}
	b := t.from.builder(t.scenario)
	for i := range from.Pools {
		pool, err := describePool(b, &from.Pools[i])
		if err != nil {
			return nil, err
		}
		t.Pools = append(t.Pools, pool)
	}
	return t, nil
}

// PodUsage is what the containers of a pod used together when the dump was taken.
type PodUsage struct {
	Pod                   *corev1.Pod
	MilliCPU, MemoryBytes int64
}

// Usage returns the active pods for which the dump has a measurement.
func (t *Twin) Usage() (all []PodUsage) {
	for _, pod := range t.from.Pods {
		u, measured := PodUsage{Pod: pod}, false
		for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
			if used, ok := t.from.Measured[api.KeyOf(pod)+"/"+c.Name]; ok {
				u.MilliCPU, u.MemoryBytes, measured = u.MilliCPU+max(0, used.Cpu().MilliValue()), u.MemoryBytes+max(0, used.Memory().Value()), true
			}
		}
		if measured && api.IsPodActive(pod) {
			all = append(all, u)
		}
	}
	return all
}

// builder returns one that describes the pools of a scenario, outside of a plan. from may be nil.
func (from *imported) builder(s *format.Scenario) *topology.Builder {
	b := topology.NewBuilder(s, func(path string) ([]byte, error) {
		data, err := folders.ReadFor(s, path)
		return format.Text(data), err
	}, api.NewTable())
	if from != nil {
		b.Use(from.Imported)
	}
	return b
}

func describePool(b *topology.Builder, p *twin.Pool) (TwinPool, error) {
	typical := p.Typical()
	price, err := b.Price(p.Name, typical)
	if err != nil {
		return TwinPool{}, err
	}
	pool := TwinPool{
		Name: p.Name, Zones: p.Zones(), InstanceType: twin.InstanceType(typical), Capacity: twin.Capacity(typical), Allocatable: twin.Allocatable(typical),
		Mixed: p.Mixed(), Spot: slices.ContainsFunc(p.Nodes, twin.IsSpot), ControlPlane: p.ControlPlane, Karpenter: p.Karpenter, Serverless: p.Serverless,
		Price: price.Dollars, PriceKnown: true, PriceSource: price.Source,
	}
	for _, n := range p.Nodes {
		pool.KeepOrder = append(pool.KeepOrder, n.Name)
	}
	for _, n := range slices.SortedFunc(slices.Values(p.Nodes), func(a, b *corev1.Node) int { return cmp.Compare(a.Name, b.Name) }) {
		price, _ := b.Price(p.Name, n) // The error is the same for all nodes.
		pool.Nodes, pool.NodePrices, pool.TotalPrice = append(pool.Nodes, n.Name), append(pool.NodePrices, price.Dollars), pool.TotalPrice+price.Dollars
		if price.Source == "" {
			pool.PriceKnown, pool.PriceSource = false, ""
		}
	}
	return pool, nil
}

// TwinOffer is an instance type that importedPools can give to a pool.
type TwinOffer struct {
	InstanceType string
	// Node is a new node of that type in the pool.
	Node *corev1.Node
	// Price is in dollars an hour. If PriceSource is empty, it is an estimate.
	Price       float64
	PriceSource string
}

// Offers returns the types of the dump's nodes and those of the scenario's table, or else of the built-in one, sorted by name.
func (t *Twin) Offers(pool string) (offers []TwinOffer, err error) {
	i := slices.IndexFunc(t.from.Pools, func(p twin.Pool) bool { return p.Name == pool })
	if i < 0 {
		return nil, fmt.Errorf("the cluster has no pool %q", pool)
	}
	b := t.from.builder(t.scenario)
	names, err := b.TypeNames()
	for _, name := range names {
		n, err := b.NewNode(&t.from.Pools[i], name)
		if err != nil {
			return nil, err
		}
		price, err := b.Price(pool, n)
		if err != nil {
			return nil, err
		}
		offers = append(offers, TwinOffer{name, n, price.Dollars, price.Source})
	}
	return offers, err
}

// NodePrices returns what each node costs in dollars an hour, by its name. It is 0 if only the node's size can tell. The result is nil if
// t is.
func (t *Twin) NodePrices() map[string]float64 {
	if t == nil {
		return nil
	}
	prices := map[string]float64{}
	if t.History != nil {
		b := t.from.builder(t.scenario)
		for _, c := range t.from.Replay.Changes {
			if n, isNode := c.Object.(*corev1.Node); isNode && c.Verb == history.Create {
				_, price := b.PoolOf(n)
				prices[n.Name] = float64(price) / 1e6
			}
		}
	}
	for i := range t.Pools {
		for j, name := range t.Pools[i].Nodes {
			prices[name] = t.Pools[i].NodePrices[j]
		}
	}
	return prices
}
