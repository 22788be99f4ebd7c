package verdict

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

// mostEvents is how many kinds of Events a report has.
const mostEvents = 60

// Events sums up the Events in the store, the warnings first, then by number.
func (r *Result) Events() []reports.Event {
	type kind struct{ eventType, reason, object string }
	var all []reports.Event
	index := map[kind]int{}
	for _, o := range r.Cluster.Store().List(api.Events, "", nil) {
		e, ok := o.(*corev1.Event)
		if !ok {
			continue
		}
		k := kind{e.Type, e.Reason, e.InvolvedObject.Kind}
		i, known := index[k]
		if !known {
			i, index[k] = len(all), len(all)
			all = append(all, reports.Event{Type: e.Type, Reason: e.Reason})
		}
		count := int64(max(e.Count, 1))
		if e.Series != nil {
			count = int64(e.Series.Count)
		}
		all[i].Count += count
		all[i].Object, all[i].Message = api.ObjectName(e.InvolvedObject.Kind, e.InvolvedObject.Namespace, e.InvolvedObject.Name), e.Message
	}
	slices.SortStableFunc(all, func(a, b reports.Event) int {
		return cmp.Or(cmp.Compare(b.Type, a.Type), cmp.Compare(b.Count, a.Count), cmp.Compare(a.Reason, b.Reason))
	})
	return all[:min(len(all), mostEvents)]
}
