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
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

const (
	codeTriggerWithoutLoad reports.Code = "trigger-without-load"
	codeEnoughPartitions   reports.Code = "enough-partitions"
	codeSourcesUnchecked   reports.Code = "sources-unchecked"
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
	var unchecked []reports.Ref
	unfed := map[string][]string{} // by namespace
	for _, o := range store.List(resource, "", nil) {
		isOwn := func(v *load.Value) bool {
			return v.Namespace == o.GetNamespace() && v.Labels[keda.NameLabel] == o.GetName()
		}
		if keda.Unsupported(o) != nil { // It is reported as inactive.
			unread = slices.DeleteFunc(unread, isOwn)
			continue
		}
		name, objects, namespace := "scaledobject "+api.KeyOf(o), []reports.Ref{refs.Of(o)}, o.GetNamespace()
		if err := keda.Refused(o, store); err != nil {
			f := reports.Finding{Code: reports.CodeIneffective, Objects: objects, Object: name, Message: err.Error()}
			if slices.ContainsFunc(r.plan.accepted, keda.Is) {
				report.AddNote(reports.Note{Kind: reports.Accepted, Code: f.Code, Objects: objects, Message: f.String()})
			} else {
				r.add(report, f)
			}
			unread = slices.DeleteFunc(unread, isOwn)
			continue
		}
		metrics, _ := keda.Metrics(o, r.cluster.MetricValues())
		for _, m := range metrics {
			unread = slices.DeleteFunc(unread, func(v *load.Value) bool { return slices.Contains(m.Loads, v) })
		}
		unfed[namespace] = append(unfed[namespace], r.noteTriggers(report, o, metrics)...)
		if slices.ContainsFunc(metrics, func(m keda.Metric) bool { return !m.Scheduled }) {
			unchecked = append(unchecked, objects...)
		}
	}
	if len(unchecked) > 0 {
		report.AddNote(reports.Note{
			Kind: reports.Skipped, Code: codeSourcesUnchecked, Objects: unchecked,
			Message: "KEDA scales " + layout.Count(len(unchecked), "workload") + " by triggers whose addresses, queries and credentials are not checked",
		})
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

// noteTriggers says what was assumed about the triggers of a ScaledObject. It returns the metrics that no load feeds.
func (r *run) noteTriggers(report *reports.Report, o api.Object, metrics []keda.Metric) (unfed []string) {
	note := func(code reports.Code, subject, text string) {
		report.AddNote(reports.Note{
			Kind: reports.Assumed, Code: code, Subject: subject, Objects: []reports.Ref{refs.Of(o)}, Message: "scaledobject " + api.KeyOf(o) + ": " + text,
		})
	}
	for _, m := range metrics {
		if m.Capped && len(m.Loads) > 0 && !r.plan.scenario.Spec.AssumeAddOns {
			note(codeEnoughPartitions, m.Name, fmt.Sprintf("assumed that the topic of %s has enough partitions: KEDA asks for at most one replica for each", m.Name))
		}
		if len(m.Loads) == 0 && !m.Scheduled {
			unfed = append(unfed, m.Name)
		}
	}
	if len(unfed) > 0 {
		note(codeTriggerWithoutLoad, "", "assumed that these metrics are 0, since no load step sets them: "+strings.Join(unfed, ", "))
	}
	return unfed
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
