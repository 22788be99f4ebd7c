package jobs

import (
	"cmp"
	"math"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api/gpu"
)

// history replays what the nodes of a run had free.
type history struct {
	offers []Offer
	stays  []Stay
	edges  []stayEdge
	nodes  []nodeState
	// changes has the last of so many changes. It is emptied when following them would take longer than counting all nodes again.
	changes []nodeChange
	count   int
}

// stayEdge is the beginning or the end of a stay.
type stayEdge struct {
	at   time.Duration
	stay int32
	sign int32
}

// nodeState is what a node offers, less what its pods hold. It is never modified, because changes keep the earlier ones.
type nodeState struct {
	// object is nil while the node takes no jobs.
	object                      *corev1.Node
	pods, milliCPU, memoryBytes int64
	// gpus counts the devices that no pod holds as a whole. shared has what pods hold of some of them.
	gpus   int64
	shared []sharedGPU
	offer  nodeSize
}

// sharedGPU is a device of which pods hold parts. Parts of unknown devices are together, and may fill several.
type sharedGPU struct {
	device int
	milli  int64
}

const unknownDevice = -1

type nodeChange struct {
	node          int32
	before, after nodeState
}

func newHistory(o *Outcome) *history {
	h := &history{offers: o.Offers, nodes: make([]nodeState, len(o.Nodes)), count: 1}
	if h.offers == nil {
		h.offers = OffersOf(o.Nodes)
	}
	h.stays = slices.AppendSeq(slices.Clone(o.Background), o.stays)
	for i := range h.stays {
		if s := &h.stays[i]; s.From < s.To {
			h.edges = append(h.edges, stayEdge{at: s.From, stay: int32(i), sign: 1}, stayEdge{at: s.To, stay: int32(i), sign: -1})
		}
	}
	slices.SortFunc(h.edges, func(a, b stayEdge) int { return cmp.Compare(a.at, b.at) })
	return h
}

// OffersOf returns the offers of nodes that are there from the beginning.
func OffersOf(nodes []*corev1.Node) []Offer {
	offers := make([]Offer, len(nodes))
	for i, node := range nodes {
		_, count := gpu.CountOf(node.Status.Allocatable)
		offers[i] = Offer{Node: int32(i), Object: node, GPUs: int64(count)}
	}
	return offers
}

func (h *history) nextChange() time.Duration {
	next := time.Duration(math.MaxInt64)
	if len(h.offers) > 0 {
		next = h.offers[0].At
	}
	if len(h.edges) > 0 {
		next = min(next, h.edges[0].at)
	}
	return next
}

// advance applies the changes until a time.
func (h *history) advance(now time.Duration, pools []*pool) {
	for ; len(h.offers) > 0 && h.offers[0].At <= now; h.offers = h.offers[1:] {
		offer := &h.offers[0]
		h.set(offer.Node, h.nodes[offer.Node].offering(offer), pools)
	}
	for ; len(h.edges) > 0 && h.edges[0].at <= now; h.edges = h.edges[1:] {
		s := &h.stays[h.edges[0].stay]
		h.set(s.Node, h.nodes[s.Node].holding(s, int64(h.edges[0].sign)), pools)
	}
}

func (h *history) set(node int32, state nodeState, pools []*pool) {
	if len(h.changes) > len(h.nodes) {
		h.changes = h.changes[:0]
	}
	h.changes = append(h.changes, nodeChange{node: node, before: h.nodes[node], after: state})
	h.count++
	h.nodes[node] = state
	for _, p := range pools {
		p.follow(&h.changes[len(h.changes)-1])
	}
}

// since returns the changes after a number of them, if those are still known.
func (h *history) since(count int) (_ []nodeChange, known bool) {
	from := len(h.changes) - (h.count - count)
	if count == 0 || from < 0 {
		return nil, false
	}
	return h.changes[from:], true
}

func (n nodeState) offering(o *Offer) nodeState {
	var size nodeSize
	if o.Object != nil {
		has := o.Object.Status.Allocatable
		size = nodeSize{pods: has.Pods().Value(), milliCPU: has.Cpu().MilliValue(), memoryBytes: has.Memory().Value(), gpus: o.GPUs}
	}
	n.pods += size.pods - n.offer.pods
	n.milliCPU += size.milliCPU - n.offer.milliCPU
	n.memoryBytes += size.memoryBytes - n.offer.memoryBytes
	n.gpus += size.gpus - n.offer.gpus
	n.object, n.offer = o.Object, size
	return n
}

// holding returns the state with a stay, or with sign -1 without it.
func (n nodeState) holding(s *Stay, sign int64) nodeState {
	n.pods -= sign * int64(max(s.Pods, 1))
	n.milliCPU -= sign * s.Holds.CPU
	n.memoryBytes -= sign * s.MemoryBytes
	switch {
	case s.Shares != nil:
		for _, device := range s.Shares {
			n.shared = withShare(n.shared, device, sign*s.Holds.GPU/int64(len(s.Shares)))
		}
	case s.Holds.GPU%gpu.Whole != 0:
		n.shared = withShare(n.shared, unknownDevice, sign*s.Holds.GPU)
	default:
		n.gpus -= sign * s.Holds.GPU / gpu.Whole
	}
	return n
}

// withShare returns a copy in which a device holds more.
func withShare(shared []sharedGPU, device int, milli int64) []sharedGPU {
	changed := make([]sharedGPU, 0, len(shared)+1)
	for _, s := range shared {
		if s.device == device {
			milli += s.milli
		} else {
			changed = append(changed, s)
		}
	}
	if milli != 0 {
		changed = append(changed, sharedGPU{device: device, milli: milli})
	}
	return changed
}

// parts returns how many parts of a size the free GPUs have, and the thousandths that are free.
func (n *nodeState) parts(milli int64) (count, free int64) {
	whole := n.gpus
	for _, s := range n.shared {
		devices := (s.milli + gpu.Whole - 1) / gpu.Whole
		left := devices*gpu.Whole - s.milli
		whole -= devices
		count += left / milli
		free += left
	}
	whole = max(whole, 0)
	return count + whole*(gpu.Whole/milli), free + whole*gpu.Whole
}

// room counts the members that fit, with and without the limit of pods.
type room struct{ members, withoutPodLimit int64 }

// mostMembers stands for any number of members that need nothing. It leaves room for a sum over all nodes.
const mostMembers = 1 << 40

func (n *nodeState) room(d *demand) room {
	count := int64(mostMembers)
	if d[milliCPUEach] > 0 {
		count = min(count, n.milliCPU/d[milliCPUEach])
	}
	if d[bytesEach] > 0 {
		count = min(count, n.memoryBytes/d[bytesEach])
	}
	if d[gpusEach] > 0 && count > 0 {
		parts, _ := n.parts(d[milliOfEachGPU])
		count = min(count, parts/d[gpusEach])
	}
	count = max(count, 0)
	return room{members: max(0, min(count, n.pods)), withoutPodLimit: count}
}
