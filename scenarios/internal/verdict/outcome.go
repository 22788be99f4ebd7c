package verdict

import (
	"fmt"
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// Outcome hashes what the run came to: the final objects and Events, and the verdicts. Unlike the digest it says nothing
// about how, so that it survives a change of the simulator that changes nothing which users see: uids, resource versions
// and Leases, which are renewed all the time, are left out.
func (r *Result) Outcome(report *reports.Report) uint64 {
	h := sim.HashString("outcome")
	for _, resource := range r.Stored {
		if resource == api.Leases {
			continue
		}
		for _, o := range r.Cluster.Store().List(resource, "", nil) {
			h = sim.Mix(h, sim.HashString(resource.String()+" "+string(content(o))))
		}
	}
	return sim.Mix(h, sim.HashString(string(releasedVerdicts(report))))
}

// content is an object's encoding in the store without what only tells it from others of its kind.
func content(o api.Object) []byte {
	bare := api.ShallowCopy(o)
	meta := api.Meta(bare)
	meta.UID, meta.ResourceVersion = "", ""
	meta.OwnerReferences = slices.Clone(meta.OwnerReferences)
	for i := range meta.OwnerReferences {
		meta.OwnerReferences[i].UID = ""
	}
	message, ok := bare.(api.Message)
	if !ok {
		panic(fmt.Sprintf("verdict: %T has no encoding", bare))
	}
	data := make([]byte, message.Size())
	n, err := message.MarshalToSizedBuffer(data)
	if err != nil {
		panic(fmt.Sprintf("verdict: %T cannot be encoded: %v", bare, err))
	}
	return data[len(data)-n:]
}

// pairs lists a map as alternating names and values, sorted.
func pairs(m map[string]string) []string {
	var all []string
	for _, k := range slices.Sorted(maps.Keys(m)) {
		all = append(all, k, m[k])
	}
	return all
}
