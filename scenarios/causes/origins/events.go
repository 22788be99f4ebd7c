package origins

import (
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
)

// event says why an Event was recorded.
func (q *changeQuestions) event(e *corev1.Event, v *past.Version) *trails.Trail {
	ref := &e.InvolvedObject
	about := q.NameOf(reports.Ref{Group: past.GroupOf(ref.APIVersion), Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name})
	from := v.At.Add(-actTime)
	decided := func() *trails.Trail {
		return q.inputs.explain(q.Decided(about, decision.Progress, from, v.At, isHarm), nil)
	}
	if e.Type == corev1.EventTypeWarning {
		return trails.First(func() *trails.Trail { return q.objects.unready(about, v.At) }, decided)
	}
	if h, isAutoscaler := q.Get(about, v.At).(*autoscalingv2.HorizontalPodAutoscaler); isAutoscaler {
		return q.inputs.explain(q.Decided(q.TargetOf(h), decision.Size, from, v.At, acts), nil)
	}
	return trails.First(
		func() *trails.Trail { return q.why(q.LastWhere(about, v.At, (*past.Version).Deletes)) },
		decided,
		func() *trails.Trail {
			if about.Resource == api.Nodes {
				return q.nodes.unhealthy(about.Key, v.At)
			}
			return q.why(q.Previous(v))
		},
	)
}
