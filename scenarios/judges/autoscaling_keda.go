package judges

import (
	"fmt"
	"slices"
	"strings"

	autoscalingv2 "k8s.io/api/autoscaling/v2"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/keda"
	"github.com/fauxkube/fauxkube/cluster/load"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// KEDAJudge finds ScaledObjects that do not work.
type KEDAJudge struct {
	Run
	// Resource is that of ScaledObjects in the cluster. It is nil if KEDA does not run.
	Resource *api.Resource
	// Accepted are the kinds in acceptInactive.
	Accepted []*api.Resource
	// Tolerated are the patterns of acceptUnready. Only the silent ones, which are for skipped sources, excuse a ScaledObject.
	Tolerated []Pattern
}

// Report implements Reporter.
func (j *KEDAJudge) Report() ([]reports.Finding, []reports.Note) {
	return collect(j.findScaledObjects)
}

const (
	codeTriggerWithoutLoad reports.Code = "trigger-without-load"
	codeEnoughPartitions   reports.Code = "enough-partitions"
	codeSourcesUnchecked   reports.Code = "sources-unchecked"
	codeMetricUnread       reports.Code = "metric-unread"
)

// findScaledObjects finds ScaledObjects that do not work, and names the triggers that no load feeds.
func (j *KEDAJudge) findScaledObjects(found *Found) {
	if j.Resource == nil {
		return
	}
	store := j.Cluster.Store()
	unread := slices.DeleteFunc(j.Cluster.MetricValues(), j.isReadByAutoscaler)
	var unchecked []reports.Ref
	unfed := map[string][]string{} // by namespace
	for _, o := range store.List(j.Resource, "", nil) {
		isOwn := func(v *load.Value) bool {
			return v.Namespace == o.GetNamespace() && v.Labels[keda.NameLabel] == o.GetName()
		}
		if keda.Unsupported(o) != nil || isSilenced(j.Tolerated, o) { // The former is reported as inactive.
			unread = slices.DeleteFunc(unread, isOwn)
			continue
		}
		name, objects, namespace := "scaledobject "+api.KeyOf(o), []reports.Ref{refs.Of(o)}, o.GetNamespace()
		if err := keda.Refused(o, store); err != nil {
			f := reports.Finding{Code: reports.CodeIneffective, Objects: objects, Object: name, Message: err.Error()}
			if slices.ContainsFunc(j.Accepted, keda.Is) {
				found.AddNote(reports.Note{Kind: reports.Accepted, Code: f.Code, Objects: objects, Message: f.String()})
			} else {
				found.Add(f)
			}
			unread = slices.DeleteFunc(unread, isOwn)
			continue
		}
		metrics, _ := keda.Metrics(o, j.Cluster.MetricValues())
		for _, m := range metrics {
			unread = slices.DeleteFunc(unread, func(v *load.Value) bool { return slices.Contains(m.Loads, v) })
		}
		unfed[namespace] = append(unfed[namespace], j.noteTriggers(found, o, metrics)...)
		if slices.ContainsFunc(metrics, func(m keda.Metric) bool { return !m.Scheduled }) {
			unchecked = append(unchecked, objects...)
		}
	}
	if len(unchecked) > 0 {
		found.AddNote(reports.Note{
			Kind: reports.Skipped, Code: codeSourcesUnchecked, Objects: unchecked,
			Message: "KEDA scales " + units.Count(len(unchecked), "workload") +
				" by triggers whose addresses, queries and credentials are not checked",
		})
	}
	for _, v := range unread {
		if names := unfed[v.Namespace]; len(names) > 0 || v.Labels[keda.NameLabel] != "" {
			message := "no trigger and no autoscaler reads it: want the name or type of a trigger"
			if len(names) > 0 {
				message += ", or one of " + strings.Join(names, ", ")
			}
			key := api.Key(v.Namespace, v.Metric)
			found.Add(reports.Finding{Code: codeMetricUnread, Subject: key, Object: "external metric " + key, Message: message})
		}
	}
}

// noteTriggers says what was assumed about the triggers of a ScaledObject. It returns the metrics that no load feeds.
func (j *KEDAJudge) noteTriggers(found *Found, o api.Object, metrics []keda.Metric) (unfed []string) {
	note := func(code reports.Code, subject, text string) {
		found.AddNote(reports.Note{
			Kind: reports.Assumed, Code: code, Subject: subject, Objects: []reports.Ref{refs.Of(o)}, Message: "scaledobject " + api.KeyOf(o) + ": " + text,
		})
	}
	for _, m := range metrics {
		if m.Capped && len(m.Loads) > 0 && !j.Scenario.Spec.AssumeAddOns {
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
func (j *KEDAJudge) isReadByAutoscaler(v *load.Value) bool {
	return v.Object != "" || slices.ContainsFunc(j.Cluster.Store().List(api.HorizontalPodAutoscalers, v.Namespace, nil), func(o api.Object) bool {
		h := o.(*autoscalingv2.HorizontalPodAutoscaler)
		return !keda.Owns(h) && slices.ContainsFunc(h.Spec.Metrics, func(m autoscalingv2.MetricSpec) bool {
			return m.External != nil && m.External.Metric.Name == v.Metric
		})
	})
}
