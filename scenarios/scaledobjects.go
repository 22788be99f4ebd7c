package scenarios

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	autoscalingv2 "k8s.io/api/autoscaling/v2"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/keda"
	"github.com/fauxkube/fauxkube/cluster/load"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

const (
	codeTriggerWithoutLoad reports.Code = "trigger-without-load"
	codeEnoughPartitions   reports.Code = "enough-partitions"
	codeMetricUnread       reports.Code = "metric-unread"
)

// installKEDA runs KEDA if the manifests have ScaledObjects, and checks them.
func (p *plan) installKEDA() error {
	var problems []error
	for _, m := range p.addOnObjects(addons.KEDA) {
		if !keda.Is(m.Resource()) {
			continue
		}
		p.cluster.KEDA = true
		if err := keda.Validate(m.Object()); err != nil && !p.scenario.SkipUnknownKinds {
			field, what, _ := strings.Cut(err.Error(), ": ")
			problems = append(problems, p.objectProblem(m, field, errors.New(what)))
		}
	}
	return errors.Join(problems...)
}

// findScaledObjects finds ScaledObjects that do not work, and names the triggers that no load feeds.
func (r *run) findScaledObjects(report *reports.Report) {
	if r.cluster.KEDA() == nil {
		return
	}
	resource := inCluster(r.cluster, r.plan.resources.ForKind(keda.APIVersion, keda.Kind))
	if resource == nil {
		return
	}
	store := r.cluster.Store()
	unread := slices.DeleteFunc(r.cluster.MetricValues(), r.isReadByAutoscaler)
	unfed := map[string][]string{} // by namespace
	for _, o := range store.List(resource, "", nil) {
		if keda.Unsupported(o) != nil {
			continue // It is reported as inactive.
		}
		name, objects, namespace := "scaledobject "+api.KeyOf(o), []reports.Ref{refs.Of(o)}, o.GetNamespace()
		if err := keda.Refused(o, store); err != nil {
			f := reports.Finding{Code: reports.CodeIneffective, Objects: objects, Object: name, Message: err.Error()}
			if slices.ContainsFunc(r.plan.accepted, keda.Is) {
				report.AddNote(reports.Note{Kind: reports.Accepted, Code: f.Code, Objects: objects, Message: f.String()})
			} else {
				r.add(report, f)
			}
			continue
		}
		var idle []string
		metrics, _ := keda.Metrics(o, r.cluster.MetricValues())
		for _, m := range metrics {
			unread = slices.DeleteFunc(unread, func(v *load.Value) bool { return slices.Contains(m.Loads, v) })
			if m.Capped && len(m.Loads) > 0 && !r.plan.scenario.Spec.AssumeAddOns {
				report.AddNote(reports.Note{
					Kind: reports.Assumed, Code: codeEnoughPartitions, Objects: objects, Subject: m.Name,
					Message: fmt.Sprintf("%s: assumed that the topic of %s has enough partitions: KEDA asks for at most one replica for each", name, m.Name),
				})
			}
			if len(m.Loads) == 0 && !m.Scheduled {
				idle = append(idle, m.Name)
			}
		}
		if len(idle) > 0 {
			unfed[namespace] = append(unfed[namespace], idle...)
			report.AddNote(reports.Note{
				Kind: reports.Assumed, Code: codeTriggerWithoutLoad, Objects: objects,
				Message: fmt.Sprintf("%s: assumed that these metrics are 0, since no load step sets them: %s", name, strings.Join(idle, ", ")),
			})
		}
	}
	for _, v := range unread {
		if names := unfed[v.Namespace]; len(names) > 0 || v.Labels[keda.NameLabel] != "" {
			message := "no trigger and no autoscaler reads it: want the name or type of a trigger"
			if len(names) > 0 {
				message += ", or one of " + strings.Join(names, ", ")
			}
			key := api.Key(v.Namespace, v.Metric)
			r.add(report, reports.Finding{Code: codeMetricUnread, Subject: key, Object: "external metric " + key, Message: message})
		}
	}
}

// isReadByAutoscaler reports whether a metric is for a HorizontalPodAutoscaler that is not KEDA's.
func (r *run) isReadByAutoscaler(v *load.Value) bool {
	return v.Object != "" || slices.ContainsFunc(r.cluster.Store().List(api.HorizontalPodAutoscalers, v.Namespace, nil), func(o api.Object) bool {
		h := o.(*autoscalingv2.HorizontalPodAutoscaler)
		return !keda.Owns(h) && slices.ContainsFunc(h.Spec.Metrics, func(m autoscalingv2.MetricSpec) bool {
			return m.External != nil && m.External.Metric.Name == v.Metric
		})
	})
}
