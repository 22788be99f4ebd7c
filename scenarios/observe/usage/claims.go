package usage

import (
	resourcev1 "k8s.io/api/resource/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
)

// deviceUse is an allocated GPU. It counts once on its node, however many claims and pods share it.
type deviceUse struct {
	node   *nodeUse
	milli  int64
	claims int
}

// setSlice updates the capacity of the node of a ResourceSlice.
func (u *Usage) setSlice(change *cluster.Change) {
	for _, o := range []api.Object{change.Old, change.New} {
		if s, ok := o.(*resourcev1.ResourceSlice); ok {
			if n := u.nodes[api.Deref(s.Spec.NodeName, "")]; n != nil && n.object != nil {
				u.setNode(n.object.Name, n.object)
			}
		}
	}
}

// setClaim replaces the GPUs that a ResourceClaim holds.
func (u *Usage) setClaim(key string) {
	for _, id := range u.claimed[key] {
		d := u.devices[id]
		if d.claims--; d.claims == 0 {
			u.change(d.node, func() { d.node.Used.GPU -= d.milli })
			delete(u.devices, id)
		}
	}
	delete(u.claimed, key)
	for _, id := range u.gpus.allocated(u.gpus.claims[key]) {
		d := u.devices[id]
		if d == nil {
			d = &deviceUse{node: u.node(u.gpus.devices[id].node), milli: u.gpus.devices[id].milli}
			u.devices[id] = d
			u.change(d.node, func() { d.node.Used.GPU += d.milli })
		}
		d.claims++
		u.claimed[key] = append(u.claimed[key], id)
	}
}
