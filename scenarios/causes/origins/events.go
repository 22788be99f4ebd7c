package origins

import (
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
)

// whyEvent says why an Event was recorded.
func (t *Tracer) whyEvent(e *corev1.Event, v *past.Version) *chain {
	ref := &e.InvolvedObject
	about := t.NameOf(reports.Ref{Group: past.GroupOf(ref.APIVersion), Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name})
	from := v.At.Add(-actTime)
	decided := func() *chain {
		return t.explain(t.Decided(about, decision.Progress, from, v.At, isObstacle), nil)
	}
	if e.Type == corev1.EventTypeWarning {
		return firstOf(func() *chain { return t.whyUnready(about, v.At) }, decided)
	}
	if h, isAutoscaler := t.Get(about, v.At).(*autoscalingv2.HorizontalPodAutoscaler); isAutoscaler {
		return t.explain(t.Decided(t.TargetOf(h), decision.Size, from, v.At, acts), nil)
	}
	return firstOf(
		func() *chain { return t.whyWritten(t.Deletion(about, v.At)) },
		decided,
		func() *chain {
			if about.Resource == api.Nodes {
				return t.whyNodeUnhealthy(about.Key, v.At)
			}
			return t.whyWritten(t.Previous(v))
		},
	)
}
