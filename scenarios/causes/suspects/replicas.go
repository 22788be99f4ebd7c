package suspects

import (
	"fmt"
	"slices"

	autoscalingv2 "k8s.io/api/autoscaling/v2"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// wantedReplicas is for a check that asks for another number of replicas than the workload was created with.
func (w workload) wantedReplicas() []*Suspect {
	origin, reading := w.inquiry.Cause.Origin, w.inquiry.Report.ReadingOf(&w.inquiry.Finding)
	if origin == nil || origin.Kind != reports.OriginField || origin.Object != w.ref || origin.Field != "replicas" {
		return nil
	}
	if reading == nil || reading.Limit == nil || len(w.inquiry.Traffic) > 0 {
		return nil
	}
	replicas, _ := api.ReplicasOf(w.stored())
	wanted := setting(w.first(), w.root().At("spec", "replicas"), *reading.Limit)
	return w.lacking("replicas", fmt.Sprintf("has replicas: %d", replicas.Desired), wanted)
}

// moreReplicas is a cause for a workload with one replica or too much work. For other failures it would only hide the harm.
func (w workload) moreReplicas() []*Suspect {
	replicas, has := api.ReplicasOf(w.stored())
	reading := api.Deref(w.inquiry.Report.ReadingOf(&w.inquiry.Finding), reports.Reading{})
	isOverloaded := w.lostAt(runtime.Overloaded, runtime.Serving) || reading.Topic == reports.TopicSlow
	isOutage := len(w.inquiry.Traffic) > 0 || w.inquiry.Code == reports.CodeExpectationViolated
	endsPod := func(d origins.Action) bool {
		return d.Object == w.ref && d.Field == "" || d.Object.Kind == api.Nodes.Kind
	}
	lostItsOnlyPod := replicas.Desired == 1 && isOutage && w.anyAction(endsPod)
	if !has || w.Resource() == api.DaemonSets || wasChanged(w.inquiry, w.document, "replicas") || !isOverloaded && !lostItsOnlyPod {
		return nil
	}
	if i := slices.IndexFunc(w.inquiry.written, w.isScaledBy); i >= 0 {
		return higherMinimum(w.inquiry.written[i])
	}
	field := w.root().At("spec", "replicas")
	more := setting(w.first(), field, float64(4*replicas.Desired))
	more.Milder = []*Suspect{setting(w.first(), field, float64(2*replicas.Desired))}
	if replicas.Desired == 1 {
		more.Caveat = "the application must be able to run as several replicas"
		more.Milder[0].Caveat = more.Caveat
	}
	all := w.lacking("replicas", fmt.Sprintf("has replicas: %d", replicas.Desired), more)
	if isOverloaded {
		more.Role, more.Rank = Circumstance, Likely
	}
	return all
}

func (w workload) isScaledBy(d *document) bool {
	h, is := d.Object().(*autoscalingv2.HorizontalPodAutoscaler)
	return is && h.Namespace == w.ref.Namespace && h.Spec.ScaleTargetRef.Kind == w.ref.Kind && h.Spec.ScaleTargetRef.Name == w.ref.Name
}

// higherMinimum is moreReplicas for a workload whose autoscaler would undo a change of its replicas.
func higherMinimum(autoscaler *document) []*Suspect {
	spec := autoscaler.Object().(*autoscalingv2.HorizontalPodAutoscaler).Spec
	least, field := api.Deref(spec.MinReplicas, 1), autoscaler.root().At("spec", "minReplicas")
	if least >= spec.MaxReplicas {
		return nil
	}
	s := setting(autoscaler, field, float64(spec.MaxReplicas))
	s.Role, s.Rank, s.Fact = Circumstance, Likely, fmt.Sprintf("%s has minReplicas: %d", refs.Title(autoscaler.ref), least)
	if half := spec.MaxReplicas / 2; least < half {
		s.Milder = []*Suspect{setting(autoscaler, field, float64(half))}
	}
	return []*Suspect{s}
}
