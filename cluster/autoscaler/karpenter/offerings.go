package karpenter

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/cloud/fleet"
	"github.com/fauxkube/fauxkube/sim"
)

// Cloud is what NodePools launch nodes in.
type Cloud struct {
	Types *InstanceTypes
	// Zones and Region are used unless the table or the NodePool names others.
	Zones  []string
	Region string
	// Image returns an image whose kubelet has these settings, by their names in a KubeletConfiguration.
	Image func(kubelet map[string]string) (Image, error)
	// Existing are the names of the nodes that ran before the simulation began.
	Existing []string
}

// Image returns the Node that a machine becomes, without a name, and a function that starts such a machine.
type Image func(Machine) (template *corev1.Node, start func(name, zone string))

// Machine describes the machines of one offering.
type Machine struct {
	NodePool, Zone, Region string
	Capacity               corev1.ResourceList
	Labels                 map[string]string
	Taints                 []corev1.Taint
}

// offering is a kind of node that a NodePool can launch.
type offering struct {
	*fleet.Group
	// nodePool and class are the versions from which the offering was made.
	nodePool *nodePool
	class    string
	market
	// adopted says that it is the offering of one node that ran before the simulation began.
	adopted bool
}

// market is what the cloud runs out of.
type market struct {
	instanceType, zone string
	spot               bool
}

// offer brings the offerings of a NodePool up to date with its node class and with the labels that pods ask for.
func (c *Controller) offer(p *nodePool) {
	class := c.classOf(p)
	if p.inputs == "" || p.keysAsked != len(c.asked) {
		p.freeKeys, p.keysAsked = c.cloud.freeKeys(p, c.asked), len(c.asked)
	}
	variants := p.variants(c.asked)
	inputs := fmt.Sprint(class.content, variants)
	if p.inputs == inputs {
		return
	}
	p.inputs, p.offerings = inputs, c.cloud.offerings(p, class, variants)
	p.unusable = c.whyNoOfferings(p)
	for _, o := range p.offerings {
		c.offerings[o.Group] = o
		c.Fleet.Announce(o.Group)
	}
}

// AwaitOffering reports whether a NodePool can launch a node of a group that matches. It waits up to a minute for NodePools that were
// just created.
func (c *Controller) AwaitOffering(t *sim.Task, matches func(*fleet.Group) bool) bool {
	for range time.Minute / time.Second {
		for _, p := range c.pools {
			if slices.ContainsFunc(p.offerings, func(o *offering) bool { return matches(o.Group) }) {
				return true
			}
		}
		t.Sleep(time.Second)
	}
	return false
}

// typeLabels returns the labels of an instance type. EKS Auto Mode has those of the provider for AWS under another prefix.
func typeLabels(t *instanceType, p *nodePool) map[string]string {
	const autoMode = "eks.amazonaws.com"
	labels := map[string]string{}
	for key, value := range t.Labels { //sim:unordered builds another map
		if name, ok := strings.CutPrefix(key, awsPrefix); ok && p.class.Group == autoMode {
			key = autoMode + "/" + name
		}
		labels[key] = value
	}
	if p.class.Group == autoMode {
		labels[autoMode+"/compute-type"] = "auto"
	}
	return labels
}

// freeKeys returns the labels that neither the table nor a NodePool's template has, although its requirements name them, or pods ask for
// them and real instance types have them.
func (c *Cloud) freeKeys(p *nodePool, asked map[string][]string) (keys []string) {
	known := maps.Clone(p.ownLabels())
	for i := range c.Types.types {
		maps.Copy(known, typeLabels(&c.Types.types[i], p))
	}
	for _, r := range p.requirements {
		keys = append(keys, r.Key)
	}
	for key := range asked { //sim:unordered sorted below
		if describesType(key) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return slices.DeleteFunc(slices.Compact(keys), func(key string) bool {
		_, ok := known[key]
		return ok || slices.Contains(offeringLabels, key)
	})
}

// describesType reports whether a cloud gives a label to its instance types.
func describesType(key string) bool {
	return isAWSLabel(key) && strings.HasPrefix(key, awsPrefix+"instance-") || strings.HasPrefix(key, "eks.amazonaws.com/instance-") || strings.HasPrefix(key, "karpenter.azure.com/sku-")
}

// ownLabels returns the labels that all nodes of a NodePool have.
func (p *nodePool) ownLabels() map[string]string {
	labels := map[string]string{
		NodePoolLabel: p.name, p.class.Group + "/" + strings.ToLower(p.class.Kind): p.class.Name,
		"karpenter.sh/registered": "true", "karpenter.sh/initialized": "true",
	}
	maps.Copy(labels, p.labels)
	return labels
}

// variants returns the combinations of values that the free labels can have. A label that no pod asks for gets only one value.
func (p *nodePool) variants(asked map[string][]string) []map[string]string {
	all := []map[string]string{{}}
	for _, key := range p.freeKeys {
		own := slices.DeleteFunc(slices.Clone(p.requirements), func(r requirement) bool { return r.Key != key })
		wanted, isAsked := asked[key]
		values := slices.DeleteFunc(slices.Concat(examples(own), wanted), func(v string) bool { return !admitAll(own, map[string]string{key: v}) })
		if len(values) == 0 {
			continue // The label is left out, which the requirements may allow.
		}
		if !isAsked {
			values = values[:1]
		}
		var longer []map[string]string
		for i, value := range values {
			for _, labels := range all {
				if !slices.Contains(values[:i], value) {
					longer = append(longer, api.With(labels, key, value))
				}
			}
		}
		all = longer
	}
	return all
}

// examples returns values of a label among which one meets the requirements, if any does.
func examples(own []requirement) []string {
	least := 0
	for _, r := range own {
		switch r.Operator {
		case corev1.NodeSelectorOpIn:
			return r.Values
		case corev1.NodeSelectorOpGt:
			least = max(least, r.bound()+1)
		case opGte:
			least = max(least, r.bound())
		}
	}
	for slices.ContainsFunc(own, func(r requirement) bool {
		return r.Operator == corev1.NodeSelectorOpNotIn && slices.Contains(r.Values, strconv.Itoa(least))
	}) {
		least++
	}
	return []string{strconv.Itoa(least)}
}

// named returns the values that a NodePool lists for a label.
func (p *nodePool) named(key string) []string {
	if value, ok := p.labels[key]; ok {
		return []string{value}
	}
	for _, r := range p.requirements {
		if r.Key == key && r.Operator == corev1.NodeSelectorOpIn {
			return slices.Compact(slices.Sorted(slices.Values(r.Values)))
		}
	}
	return nil
}

// zones returns where a NodePool's nodes can be. Unless the table has zones, those that the NodePool names are assumed to exist.
func (c *Cloud) zones(p *nodePool) []string {
	if len(c.Types.zones) > 0 {
		return c.Types.zones
	}
	if named := p.named(corev1.LabelTopologyZone); len(named) > 0 {
		return named
	}
	return c.Zones
}

// offerings returns all that a NodePool can launch: each instance type in each zone, on demand and as spot, with each variant of labels.
func (c *Cloud) offerings(p *nodePool, class *nodeClass, variants []map[string]string) (all []*offering) {
	if class.isWindows() {
		return nil
	}
	region, zones := append(p.named(corev1.LabelTopologyRegion), c.Region)[0], c.zones(p)
	for i := range c.Types.types {
		t := &c.Types.types[i]
		choices := p.choices(t, region, zones, variants)
		if len(choices) == 0 {
			continue
		}
		capacity, kubelet := class.machine(t, c.Types.builtIn)
		image, err := c.Image(kubelet)
		if err != nil {
			return nil // Check reports the node class.
		}
		for _, labels := range choices {
			m := market{t.Name, labels[corev1.LabelTopologyZone], labels[CapacityTypeLabel] == spot}
			node, start := image(Machine{p.name, m.zone, region, capacity, labels, slices.Concat(p.taints, p.startupTaints)})
			node.Spec.Taints = p.taints
			pool := &fleet.Pool{
				Scaling: fleet.Scaling{Max: math.MaxInt32, Spot: m.spot}, Name: p.name, Price: microDollars(t.price(m.spot)), Start: start, StartupTaints: p.startupTaints,
			}
			all = append(all, &offering{&fleet.Group{Pool: pool, Zone: m.zone, Template: node}, p, class.content, m, false})
		}
	}
	return all
}

func (t *instanceType) price(isSpot bool) float64 {
	if isSpot {
		return t.SpotPrice
	}
	return t.Price
}

// choices returns the labels of each node of an instance type that a NodePool allows.
func (p *nodePool) choices(t *instanceType, region string, zones []string, variants []map[string]string) (all []map[string]string) {
	own := p.ownLabels()
	for _, capacityType := range []string{spot, onDemand} {
		for _, zone := range zones {
			given := typeLabels(t, p)
			given[CapacityTypeLabel], given[corev1.LabelTopologyZone], given[corev1.LabelTopologyRegion] = capacityType, zone, region
			if t.price(capacityType == spot) == 0 || !merge(given, own) {
				continue
			}
			for beta, key := range betaLabels { //sim:unordered builds another map
				given[beta] = cmp.Or(given[beta], given[key])
			}
			for _, variant := range variants {
				if labels := maps.Clone(given); merge(labels, variant) && admitAll(p.requirements, labels) {
					all = append(all, labels)
				}
			}
		}
	}
	return all
}

// merge adds labels, and reports whether none of them had another value.
func merge(to, from map[string]string) bool {
	agree := true
	for key, value := range from { //sim:unordered builds another map
		old, had := to[key]
		to[key], agree = value, agree && (!had || old == value)
	}
	return agree
}

// tooFewValues returns a requirement whose minValues the offerings don't reach, or nil. Upstream counts the zones and capacity types of
// whole instance types, which pods don't narrow, so these two are only counted for the NodePool as a whole.
func (p *nodePool) tooFewValues(offerings []*offering, whole bool) *requirement {
	for i, r := range p.requirements {
		if r.MinValues == nil || slices.Contains(p.freeKeys, r.Key) || !whole && slices.Contains(offeringLabels, r.Key) {
			continue
		}
		values := map[string]bool{}
		for _, o := range offerings {
			if value, ok := o.Template.Labels[r.Key]; ok {
				values[value] = true
			}
		}
		if len(values) < *r.MinValues {
			return &p.requirements[i]
		}
	}
	return nil
}
