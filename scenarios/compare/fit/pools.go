package fit

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/nodefit"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/workloads/meter"
)

// model is what the search knows about a cluster without simulating it.
type model struct {
	pools []*pool
	// zones are sorted. One is empty if nodes have no zone.
	zones      []string
	groups     []*group
	dimensions []dimension
	bounds     []bound

	usage usage
	// placement is today's.
	placement *placement
	dormant   []dormant
	// reservations and withoutRoom are the results of reservationsOf.
	reservations [][]*resident
	withoutRoom  []string
}

// pool is a node pool, with the types that could replace its nodes.
type pool struct {
	planning.TwinPool
	// nodes are today's, in the order in which they are kept.
	nodes []node
	// residents are the pods that need another node if theirs is removed, and daemons those that do not.
	residents, daemons []*resident
	// guests are dormant pods that a new type must suit. With today's type, the first kept nodes stay for the workload keptFor.
	guests  []*resident
	kept    int
	keptFor string
	// refused are the types that only measured usage or guests rule out.
	refused []refusal
	// fixed says why the pool is not changed, if it is not.
	fixed string
	// least is the number of nodes that must stay.
	least    int
	offers   []*offer
	supplies map[choice]*supply
}

// node is a node of today, or a new one.
type node struct {
	*corev1.Node
	zone string
	// free is what the node offers beside the pods of DaemonSets. It is empty if the node takes no pods.
	free amounts
	// price is in dollars an hour. It is 0 if it is unknown.
	price float64
}

// offer is another type for a pool.
type offer struct {
	node
	name, priceSource string
}

// refusal is a type that is not offered, with the reason.
type refusal struct {
	*offer
	reason string
}

func newModel(t *planning.Twin, store *cluster.Store, keepTypes, ownTable bool) (*model, error) {
	m := &model{usage: usageOf(t, store)}
	m.placement, m.dormant = placementOf(store, allPods(store), m.usage), findDormant(store, m.usage)
	m.reservations, m.withoutRoom = reservationsOf(m.dormant, m.placement, t.Time)
	types := map[string]bool{}
	for _, o := range store.List(api.Nodes, "", nil) {
		types[twin.InstanceType(o.(*corev1.Node))] = true
	}
	for _, described := range t.Pools {
		p := newPool(described, store, m.placement.pods)
		if slices.ContainsFunc(t.Notes, p.hasAssumedNode) {
			p.fixed = "the dump lacks the size of a node, so it is only assumed"
		}
		for _, n := range p.nodes {
			m.zones = append(m.zones, n.zone)
		}
		m.pools = append(m.pools, p)
	}
	slices.Sort(m.zones)
	m.zones = slices.Compact(m.zones)
	usable := map[*resident]cells{}
	for _, d := range m.dormant {
		for _, r := range d.pods {
			usable[r] = m.reserve(r)
		}
	}
	for _, p := range m.pools {
		if p.fixed == "" && !keepTypes {
			offers, err := t.Offers(p.Name)
			if err != nil {
				return nil, err
			}
			// The built-in types are those of EC2.
			if !ownTable && p.PriceSource != karpenter.BuiltInPrices && !strings.HasPrefix(p.nodes[0].Spec.ProviderID, "aws:") {
				offers = slices.DeleteFunc(offers, func(o planning.TwinOffer) bool { return !types[o.InstanceType] })
			}
			p.addOffers(offers)
		}
	}
	m.addGroups()
	m.addBounds()
	m.addSpreadBounds()
	m.addReservationBounds(usable)
	return m, nil
}

// hasAssumedNode reports whether a note of the twin says that it has invented one of the pool's nodes, or its capacity.
func (p *pool) hasAssumedNode(n reports.Note) bool {
	return (n.Code == "twin-nodes-assumed" || n.Code == "twin-capacity-assumed") &&
		slices.ContainsFunc(n.Objects, func(node reports.Ref) bool { return slices.Contains(p.Nodes, node.Name) })
}

// systemPoolLabel marks the pools of which AKS requires one node.
const systemPoolLabel = "kubernetes.azure.com/mode"

func newPool(described planning.TwinPool, store *cluster.Store, onNode map[string][]*resident) *pool {
	p := &pool{TwinPool: described, supplies: map[choice]*supply{}}
	for _, name := range p.KeepOrder {
		o, _ := store.Get(api.Nodes, name)
		n := node{Node: o.(*corev1.Node), zone: twin.Zone(o.(*corev1.Node))}
		if n.free = amountsOf(n.Status.Allocatable); p.PriceKnown {
			n.price = p.NodePrices[slices.Index(p.Nodes, name)]
		}
		for _, r := range onNode[name] {
			if r.staysWithNode() {
				n.free.add(r.need, -1)
				p.daemons = append(p.daemons, r)
			} else {
				p.residents = append(p.residents, r)
			}
		}
		if n.Spec.Unschedulable || !api.IsNodeReady(n.Node) {
			n.free = nil
		}
		if strings.EqualFold(n.Labels[systemPoolLabel], "system") {
			p.least = 1
		}
		p.nodes = append(p.nodes, n)
	}
	switch {
	case p.ControlPlane:
		p.fixed = "it has the control plane"
	case p.Serverless:
		p.fixed = "its nodes are not machines of yours"
	}
	return p
}

// addOffers keeps the types that can run each of the pool's pods, and whose price can be compared with today's.
func (p *pool) addOffers(all []planning.TwinOffer) {
	overhead := p.overhead()
	for _, o := range all {
		n := node{Node: o.Node, free: amountsOf(o.Node.Status.Allocatable)}
		if n.free.add(overhead, -1); p.PriceKnown {
			n.price = o.Price
		}
		if o.InstanceType == p.InstanceType && !p.Mixed || !p.isComparable(o) || !p.resembles(o) {
			continue
		}
		unsuited := func(r *resident) bool { return !r.acceptsInstead(o.Node) }
		tooLarge := func(r *resident) bool { return n.free.times(r.request) == 0 }
		if !slices.ContainsFunc(p.residents, tooLarge) && !slices.ContainsFunc(p.residents, unsuited) && !slices.ContainsFunc(p.daemons, losesDaemon(o.Node)) {
			p.addOffer(&offer{node: n, name: o.InstanceType, priceSource: o.PriceSource})
		}
	}
}

// addOffer adds a type that suits the requests of the running pods, if it also suits their usage and the guests.
func (p *pool) addOffer(o *offer) {
	tooLarge := func(r *resident) bool { return o.free.times(r.need) == 0 }
	unsuited := func(r *resident) bool { return tooLarge(r) || r.Spec.NodeName != "" || !r.acceptsInstead(o.Node) }
	if i := slices.IndexFunc(p.residents, tooLarge); i >= 0 {
		p.refused = append(p.refused, refusal{o, "is too small for what a pod of " + p.residents[i].workload + " uses"})
	} else if i := slices.IndexFunc(p.guests, unsuited); i >= 0 {
		p.refused = append(p.refused, refusal{o, "cannot run a pod of " + p.guests[i].workload})
	} else {
		p.offers = append(p.offers, o)
	}
}

// typeLimit says why the cheapest of the refused types does not replace that of a choice. It is empty if none would save anything.
func (p *pool) typeLimit(c choice) (text string) {
	least := p.score(c)
	for _, r := range p.refused {
		if score := p.score(choice{r.offer, c.count}); score < least {
			least, text = score, r.name+" "+r.reason
		}
	}
	return text
}

// isComparable reports whether a type has a price of the same kind as today's, or none is needed. The user's prices may be those of
// another region or have discounts, so they are not compared with the built-in ones.
func (p *pool) isComparable(o planning.TwinOffer) bool {
	return !p.PriceKnown || o.PriceSource != "" && (o.PriceSource == karpenter.BuiltInPrices) == (p.PriceSource == karpenter.BuiltInPrices)
}

// losesDaemon returns a function that reports whether the pod of a DaemonSet selects today's nodes and not a new one.
func losesDaemon(template *corev1.Node) func(*resident) bool {
	return func(r *resident) bool {
		pod := api.Shallow(r.Pod)
		pod.Spec.Affinity = nil // Its controller has replaced that with the name of the node.
		return !(&resident{Pod: pod, node: r.node, constraints: nodefit.NewPod(nil, pod)}).acceptsInstead(template)
	}
}

// overhead returns the most that the pods of DaemonSets need on a node.
func (p *pool) overhead() amounts {
	byNode, most := map[string]amounts{}, amounts{}
	for _, r := range p.daemons {
		if byNode[r.node.Name] == nil {
			byNode[r.node.Name] = amounts{}
		}
		byNode[r.node.Name].add(r.need, 1)
		for _, name := range slices.Sorted(maps.Keys(r.need)) {
			most[name] = max(most[name], byNode[r.node.Name][name])
		}
	}
	return most
}

// resembles reports whether a type is like today's in what the pods do not declare. Their images may exist for one architecture only, they
// may need the model of their accelerator, and a burstable type does not sustain its CPUs.
func (p *pool) resembles(o planning.TwinOffer) bool {
	differs := func(n node) bool {
		arch := func(n *corev1.Node) string { return cmp.Or(n.Labels[corev1.LabelArchStable], "amd64") }
		return arch(n.Node) != arch(o.Node) || cmp.Or(n.Labels[corev1.LabelOSStable], "linux") != "linux"
	}
	family := func(name string) string { return name[:max(0, strings.LastIndexAny(name, ".-"))] }
	sameFamily := family(o.InstanceType) != "" && family(o.InstanceType) == family(p.InstanceType)
	return !slices.ContainsFunc(p.nodes, differs) && (!isBurstable(o.InstanceType) || isBurstable(p.InstanceType)) &&
		(sameFamily || !hasAccelerator(o.Node.Status.Allocatable) && !hasAccelerator(p.Allocatable))
}

// isBurstable reports whether a type has shared CPUs on EC2, Azure or Compute Engine.
func isBurstable(name string) bool {
	return slices.ContainsFunc([]string{"t2.", "t3.", "t3a.", "t4g.", "Standard_B", "e2-micro", "e2-small", "e2-medium", "f1-", "g1-"}, func(prefix string) bool {
		return strings.HasPrefix(name, prefix)
	})
}

func hasAccelerator(list corev1.ResourceList) bool {
	return slices.ContainsFunc(api.SortedKeys(amountsOf(list)), func(name corev1.ResourceName) bool {
		return slices.ContainsFunc([]string{"gpu", "tpu", "neuron", "gaudi", "nvidia.com/"}, func(part string) bool { return strings.Contains(string(name), part) })
	})
}

func (m *model) today() sizing {
	l := make(sizing, len(m.pools))
	for i, p := range m.pools {
		l[i].count = len(p.nodes)
	}
	return l
}

// node returns a node of a choice. The zones of new nodes take turns.
func (p *pool) node(c choice, i int) node {
	if c.offer == nil {
		return p.nodes[i]
	}
	var zones []string
	for _, n := range p.nodes {
		if !slices.Contains(zones, n.zone) {
			zones = append(zones, n.zone)
		}
	}
	n := c.offer.node
	n.zone = zones[i%len(zones)]
	return n
}

// fewest returns the number of nodes below which a type is not considered.
func (p *pool) fewest(o *offer) int {
	if o == nil {
		return max(p.least, p.kept)
	}
	return max(1, p.least)
}

// affordable returns the most nodes of a type that score better than a choice, or -1. A pool never gets more nodes than it has today.
func (p *pool) affordable(o *offer, than choice) int {
	limit := p.score(than)
	return sort.Search(len(p.nodes)+1, func(count int) bool { return p.score(choice{o, count}) >= limit }) - 1
}

// Another type must save a share of a pool's price, or it is not worth replacing the nodes. The share of its size is larger, because
// tables and nodes disagree about the memory of one type by some percent. Of equal costs, fewer nodes are better.
const (
	priceMargin, sizeMargin = 0.03, 0.1
	perNode                 = 1e-7
)

// score is the cost of a choice for comparisons: its price, or else its size, with CPUs and memory weighted as in package prices.
func (p *pool) score(c choice) (score float64) {
	for i := range c.count {
		n := p.nodes[i]
		if c.offer != nil {
			n = c.offer.node
		}
		cost := n.price
		if !p.PriceKnown {
			size := twin.Capacity(n.Node)
			cost = float64(meter.Amounts{CPU: size.Cpu().MilliValue(), Memory: size.Memory().Value()}.Rate("").MicroDollarsPerHour) / 1e6
		}
		score += cost + perNode
	}
	switch {
	case c.offer == nil:
		return score
	case p.PriceKnown:
		return score / (1 - priceMargin)
	}
	return score / (1 - sizeMargin)
}

func (m *model) score(l sizing) (score float64) {
	for i, p := range m.pools {
		score += p.score(l[i])
	}
	return score
}
