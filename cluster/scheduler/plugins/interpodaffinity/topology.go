package interpodaffinity

import "github.com/fauxkube/fauxkube/cluster/scheduler/framework"

// topologies contains the topology keys that terms have used, by name. All tallies share them.
type topologies map[string]*topology

// topology is a topology key with its domains.
type topology struct {
	name    string
	domains map[string]int32 // by label value
	nodes   []nodeDomain     // by slot
}

// nodeDomain is the domain of a node, for a version of the node object.
type nodeDomain struct {
	version int64
	domain  int32 // -1 if the node does not have the label
}

func (all topologies) find(name string) *topology {
	if all[name] == nil {
		all[name] = &topology{name: name, domains: map[string]int32{}}
	}
	return all[name]
}

// domainOf returns the domain of the node in a slot, or -1.
func (t *topology) domainOf(s *framework.Snapshot, slot int32) int32 {
	if int(slot) < len(t.nodes) && t.nodes[slot].version == s.ObjectVersion[slot] {
		return t.nodes[slot].domain
	}
	return t.lookUp(s, slot)
}

func (t *topology) lookUp(s *framework.Snapshot, slot int32) int32 {
	if more := len(s.Nodes) - len(t.nodes); more > 0 {
		t.nodes = append(t.nodes, make([]nodeDomain, more)...)
	}
	domain := int32(-1)
	if value, ok := s.Nodes[slot].Node.Labels[t.name]; ok {
		if domain, ok = t.domains[value]; !ok {
			domain = int32(len(t.domains))
			t.domains[value] = domain
		}
	}
	t.nodes[slot] = nodeDomain{s.ObjectVersion[slot], domain}
	return domain
}
