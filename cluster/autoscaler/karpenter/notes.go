package karpenter

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
)

// Note is something about an object that limits what a run shows.
type Note struct {
	Topic Topic
	// Resource and Name identify the object, and Field the part of it, if there can be several notes of one topic.
	Resource    *api.Resource
	Name, Field string
	Message     string
}

// StartupTaintsAssumption is the message about a NodePool with startupTaints.
const StartupTaintsAssumption = "its startupTaints are assumed to be removed " +
	"when the node and its pods of DaemonSets that tolerate them are ready"

// Topic is the kind of a Note.
type Topic int

// Values of Topic.
const (
	// Assumption says what was assumed in place of the cloud or of other programs.
	Assumption Topic = iota
	// NotSimulated names a field or an action that would have an effect in a real cluster.
	NotSimulated
	// Rejected says that a real cluster would not accept a node class, for fields that don't matter to a simulation.
	Rejected
	// UnknownLabel names a requirement on a label that the table of instance types does not have.
	UnknownLabel
	// NoInstanceType says that a NodePool can't launch anything.
	NoInstanceType
	// MissingClass says that a NodePool's node class is not in the input, and WrongClass that another one is, which no NodePool uses.
	MissingClass
	WrongClass
	// Unused says that a NodePool has launched no node.
	Unused
)

func (c *Controller) note(r *api.Resource, name string, topic Topic, field, format string, args ...any) {
	if !slices.ContainsFunc(c.notes, func(n Note) bool { return n.Topic == topic && n.Resource == r && n.Name == name && n.Field == field }) {
		c.notes = append(c.notes, Note{topic, r, name, field, fmt.Sprintf(format, args...)})
	}
}

// Notes returns the notes about all NodePools and node classes so far, including deleted ones.
func (c *Controller) Notes() []Note {
	all := slices.Clone(c.notes)
	for _, p := range c.pools {
		if p.object == nil {
			continue
		}
		r := api.ResourceOf(p.object)
		if c.classes[p.class] == nil {
			all = append(all, c.missingClass(p))
		}
		if !c.used[p.name] && len(p.offerings) > 0 {
			all = append(all, Note{Unused, r, p.name, "", "it launched no node, so the run does not show that it works"})
		}
	}
	return all
}

// noteAntiAffinity notes the namespaces of pods that got a new node and repel others from more than that node.
func (c *Controller) noteAntiAffinity(pods []*autoscaler.Pod) {
	for _, p := range pods {
		a := p.Spec.Affinity
		if a == nil || a.PodAntiAffinity == nil {
			continue
		}
		for _, term := range a.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
			if term.TopologyKey != corev1.LabelHostname {
				c.note(api.Namespaces, p.Namespace, NotSimulated, "podAntiAffinity",
					"pods with anti-affinity on %s got their nodes at once; Karpenter can take one batch for each of them", term.TopologyKey)
			}
		}
	}
}

func (c *Controller) missingClass(p *nodePool) Note {
	var unused []string
	for ref := range c.classes { //sim:unordered sorted below
		if !c.referenced[ref] {
			unused = append(unused, ref.Kind+"."+ref.Group+" "+ref.Name)
		}
	}
	slices.Sort(unused)
	n := Note{Topic: MissingClass, Resource: api.ResourceOf(p.object), Name: p.name, Field: "nodeClassRef"}
	if len(unused) == 0 {
		n.Message = fmt.Sprintf("its %s %s is not in the input, and is assumed to exist with defaults; without it, Karpenter launches no nodes", p.class.Kind, p.class.Name)
		return n
	}
	n.Topic, n.Message = WrongClass, fmt.Sprintf("its %s.%s %s does not exist, so a real Karpenter launches no nodes for it; no NodePool uses %s",
		p.class.Kind, p.class.Group, p.class.Name, strings.Join(unused, ", "))
	return n
}

// missingFields returns what an EC2NodeClass lacks for a real cluster to accept it.
func missingFields(o *api.Custom) (missing []string) {
	spec, _ := o.Fields["spec"].(map[string]any)
	for _, name := range []string{"amiSelectorTerms", "securityGroupSelectorTerms", "subnetSelectorTerms"} {
		if spec[name] == nil {
			missing = append(missing, name)
		}
	}
	if (spec["role"] == nil) == (spec["instanceProfile"] == nil) {
		missing = append(missing, "exactly one of role and instanceProfile")
	}
	return missing
}

func (c *Controller) noteClass(r *api.Resource, o *api.Custom, class *nodeClass) {
	name := o.Name
	if missing := missingFields(o); r.Kind == "EC2NodeClass" && len(missing) > 0 {
		c.note(r, name, Rejected, "", "a real cluster rejects it, because its spec needs %s", strings.Join(missing, ", "))
	}
	c.note(r, name, Assumption, "", "the subnets, images and roles that it selects are assumed to exist")
	if list := strings.Join(class.ignored, ", "); list != "" {
		c.note(r, name, NotSimulated, list, "not simulated: %s", list)
	}
}

func (c *Controller) notePool(p *nodePool) {
	note := func(topic Topic, field, format string, args ...any) {
		c.note(api.ResourceOf(p.object), p.name, topic, field, format, args...)
	}
	for _, key := range p.freeKeys {
		if isOfCloud(key) {
			note(UnknownLabel, key, "the table of instance types has no label %s, so all types are assumed to have the value that the NodePool or a pod asks for", key)
		} else {
			note(Assumption, key, "the table of instance types has no label %s, so it is taken for a label of your own, which nodes get when they are launched", key)
		}
	}
	if why := p.unusable; why != "" {
		note(NoInstanceType, "", "it can launch no node: %s", why)
		c.Eventf(p.object, corev1.EventTypeWarning, "NoCompatibleInstanceTypes", "NodePool can launch no node: %s", why)
	}
	if slices.Contains(p.named(CapacityTypeLabel), reserved) {
		note(NotSimulated, CapacityTypeLabel, "capacity reservations are not simulated, so it launches no reserved nodes")
	}
	if zones := c.cloud.zones(p); slices.ContainsFunc(zones, func(zone string) bool { return !slices.Contains(c.cloud.Zones, zone) }) {
		note(Assumption, "zones", "its zones are %s, but the cluster's other nodes are in %s; all of them count for topology spread", strings.Join(zones, ", "), strings.Join(c.cloud.Zones, ", "))
	}
	if len(p.startupTaints) > 0 {
		note(Assumption, "startupTaints", StartupTaintsAssumption)
	}
	if p.replicas != nil {
		note(Assumption, "replicas", "it has replicas, so Karpenter's feature gate StaticCapacity is assumed to be on")
	}
}

// whyNoOfferings returns the reason why a NodePool can't launch nodes, or "".
func (c *Controller) whyNoOfferings(p *nodePool) string {
	if c.classOf(p).isWindows() || slices.Equal(p.named(corev1.LabelOSStable), []string{"windows"}) {
		return "Windows nodes are not simulated"
	}
	if len(p.offerings) > 0 {
		if r := p.tooFewValues(p.offerings, true); r != nil {
			return fmt.Sprintf("the instance types in the table that it allows have fewer than minValues: %d values of %s", *r.MinValues, r.Key)
		}
		return ""
	}
	const hint = " (--instance-types FILE replaces the table)"
	// Name the first requirement that leaves nothing.
	partial, variants := *p, p.variants(c.asked)
	region, zones := append(p.named(corev1.LabelTopologyRegion), c.cloud.Region)[0], c.cloud.zones(p)
	for n := range len(p.requirements) + 1 {
		partial.requirements = p.requirements[:n]
		switch {
		case slices.ContainsFunc(c.cloud.Types.types, func(t instanceType) bool { return len(partial.choices(&t, region, zones, variants)) > 0 }):
		case n == 0:
			return "no instance type in the table has the labels of its template"
		case n == 1:
			return fmt.Sprintf("no instance type in the table meets the requirement %v", p.requirements[0]) + hint
		default:
			return fmt.Sprintf("no instance type in the table meets the requirement %v together with those before it", p.requirements[n-1]) + hint
		}
	}
	return "its node class is invalid"
}
