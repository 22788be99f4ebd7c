package interpodaffinity

import "github.com/fauxkube/fauxkube/cluster/scheduler/framework"

// topologies contains the topology keys that terms have used, by name. All tallies share them.
type topologies map[string]*topology

// topology is a topology key with its domains.
type topology struct {
	name    string
	domains map[string]int32 // by label value
	// bySlot contains the domain of each node, or -1 if it does not have the label, and versions the version of its object.
	bySlot       []int32
	versions     []int64
	follower     framework.Follower
	nodesVersion int64
}

func (all topologies) find(name string) *topology {
	if all[name] == nil {
		all[name] = &topology{name: name, domains: map[string]int32{}}
	}
	return all[name]
}

// domainsOf returns the domain of each node, or -1, by slot.
func (t *topology) domainsOf(s *framework.Snapshot) []int32 {
	if t.nodesVersion != s.NodesVersion() {
		t.update(s)
	}
	return t.bySlot
}

func (t *topology) update(s *framework.Snapshot) {
	t.nodesVersion = s.NodesVersion()
	if more := len(s.Nodes) - len(t.bySlot); more > 0 {
		t.bySlot, t.versions = append(t.bySlot, make([]int32, more)...), append(t.versions, make([]int64, more)...)
	}
	t.follower.Follow(s, func(slot int32) {
		if s.Nodes[slot] == nil || t.versions[slot] == s.ObjectVersion[slot] {
			return
		}
		domain := int32(-1)
		if value, ok := s.Nodes[slot].Node.Labels[t.name]; ok {
			if domain, ok = t.domains[value]; !ok {
				domain = int32(len(t.domains))
				t.domains[value] = domain
			}
		}
		t.bySlot[slot], t.versions[slot] = domain, s.ObjectVersion[slot]
	})
}
