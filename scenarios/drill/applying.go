package drill

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/sheet"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/drill/internal/transition"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
)

// CodeHarmedByChange is the code of the findings and notes about what a change does to a workload before any trial.
const CodeHarmedByChange reports.Code = "harmed-by-change"

// CodeServiceCutOff is the code of the finding that a change leaves a Service that served without endpoints.
const CodeServiceCutOff reports.Code = "service-cut-off"

// judgeChange reports the workloads that a change has left without pods, or whose pods it has preempted. t has followed the workloads of
// the baseline while the change was applied.
func (d *drill) judgeChange(store *cluster.Store, t *tracker) {
	for i, old := range t.inventory.workloads {
		if _, remains := old.in(store); old.isPassive() || !remains && d.isRemoved(old) {
			continue
		}
		s := &t.standings[i]
		found := weakness{workload: old, outcome: &Outcome{Lowest: s.lowest}, harm: HarmOutage}
		text := fmt.Sprintf("applying the change preempts %s, and %d of %d serve at the lowest",
			units.Count(len(s.preempted), "pod"), s.lowest, old.Replicas)
		switch now, exists := d.inventory.index[old.Name]; {
		case !exists || d.inventory.workloads[now].isPassive():
			found.harm, found.outcome.Lowest, text = HarmDown, 0, fmt.Sprintf("the change leaves it without a ready pod; it had %d", old.Replicas)
		case len(s.preempted) == 0:
			continue
		case s.lowest > 0 && !slices.ContainsFunc(old.budgets, func(b *policyv1.PodDisruptionBudget) bool { return isBroken(b, old.Replicas-s.lowest) }):
			d.result.Notes = append(d.result.Notes, reports.Note{
				Kind: reports.Remark, Code: CodeHarmedByChange, Subject: old.Name, Objects: []reports.Ref{old.ref}, Message: old.Name + ": " + text,
			})
			continue
		case s.lowest > 0:
			found.harm, text = HarmDegraded, text+", which its budget does not allow"
		}
		d.excuse(&found, true)
		d.addWeakness(found, reports.Finding{
			Source: reports.SourceObject, Code: CodeHarmedByChange, Subject: old.Name, Object: old.Name, Objects: []reports.Ref{old.ref}, Message: text,
		})
		d.suggest(found)
	}
}

// isRemoved reports whether a workload that is gone was deleted on purpose, and not preempted or lost with its namespace.
func (d *drill) isRemoved(w *Workload) bool {
	return slices.Contains(d.givenUp(), w.ref) || w.ofOperator || api.ControllerOf(api.Meta(w.object)) != nil
}

// judgeTransition reports what has happened between the two versions.
func (d *drill) judgeTransition(between *transition.Record) {
	for _, gap := range gapsIn(between, d.options.change.Change) {
		if !d.options.change.HasUnknownPort(gap.Service) {
			d.addGap(gap)
		}
	}
	for _, denial := range between.Denials() {
		d.addDenial(denial)
	}
	for _, r := range resetsIn(between, d.options.change.Change) {
		d.result.Notes = append(d.result.Notes, resetNote(r))
	}
}

// judgeReferences reports what the change has taken from objects that need not become ready, and what they newly lack.
func (d *drill) judgeReferences(store *cluster.Store, before []transition.Dangling) {
	for _, r := range transition.DanglingOf(store, d.options.change.Unready) {
		wasIt := func(old transition.Dangling) bool {
			return old == r || old.Part == r.Part && old.Target.Kind == r.Target.Kind && d.options.change.IsRenamed(old.User, r.User)
		}
		if slices.ContainsFunc(before, wasIt) || r.Target.Kind == api.StorageClasses.Kind { // Claims can bind without their class.
			continue
		}
		if slices.Contains(d.options.change.OfSkipped, r.Target) || d.options.change.IsLeftToController(r.Target) {
			continue
		}
		text := fmt.Sprintf("after the change it needs %s, which does not exist", nameOf(r.Target))
		if r.Part != "" {
			text = fmt.Sprintf("after the change it needs %s of %s, which lacks it", r.Part, nameOf(r.Target))
		}
		d.tally.Findings = append(d.tally.Findings, &reports.Tallied{
			Repeat: d.options.Repeat, Seeds: []uint64{d.options.Seed},
			Finding: reports.Finding{
				Source: reports.SourceObject, Code: CodeHarmedByChange, Subject: nameOf(r.Target) + " " + r.Part, Object: nameOf(r.User),
				Objects: []reports.Ref{r.User, r.Target}, Message: text,
			},
		})
	}
}

func (d *drill) addGap(gap transition.Gap) {
	old := d.options.Baseline.inventory.find(gap.Workloads[0])
	explains := func(f *reports.Tallied) bool {
		return f.Subject == old.Name || f.Code == reports.CodeIneffective && len(f.Objects) > 0 && f.Objects[0] == gap.Service
	}
	if old == nil || slices.ContainsFunc(d.tally.Findings, explains) {
		return // It is a part of the cluster, or has a finding that explains the gap.
	}
	found := weakness{workload: old, outcome: &Outcome{}, harm: HarmOutage}
	if gap.Lasts {
		found.harm = HarmDown
	}
	name, text := nameOf(gap.Service), "the change leaves it "+describeGap(gap)
	why := fmt.Sprintf("%s %s", name, explainGap(gap))
	field, advice := adviseGap(gap)
	d.result.courses[courseID{workload: name}] = courseOfGap(gap)
	isRecreated := func(ref reports.Ref) bool { return ref == gap.Service || slices.Contains(gap.Workloads, ref) }
	if !gap.Lasts && slices.ContainsFunc(d.options.change.Recreated, isRecreated) {
		found.excused, found.verdict = true, "that follows from the accepted deletion"
	}
	d.excuse(&found, true)
	d.addWeakness(found, reports.Finding{
		Source: reports.SourceObject, Code: CodeServiceCutOff, Subject: name, Object: name, Message: text,
		Objects: append([]reports.Ref{gap.Service}, gap.Workloads...),
		Cause: &reports.RootCause{
			Kind: reports.CauseField, Object: gap.Service, Field: field, Text: why, Basis: reports.OnlySeen,
			Origin: &reports.Origin{Kind: reports.OriginField, Object: gap.Service, Field: field, Links: []string{why}, Advice: advice},
		},
	})
	d.suggest(found)
}

func (d *drill) addDenial(denial transition.Denial) {
	const advice = "add a rule for the pods' port without from, or with an ipBlock for the clients"
	c, name, policy := d.options.change, nameOf(denial.Service), denial.Policies[0]
	old := d.options.Baseline.inventory.find(denial.Workloads[0])
	if old == nil || hasPoliciesOfPlugins(c.remaining(denial.Service)) {
		return
	}
	found := weakness{workload: old, outcome: &Outcome{}, harm: HarmDown}
	why := fmt.Sprintf("%s admits no client from outside of the cluster to the pods of %s", nameOf(policy), name)
	objects := slices.Concat(denial.Policies, []reports.Ref{denial.Service}, denial.Workloads)
	d.excuse(&found, true)
	d.addWeakness(found, reports.Finding{
		Source: reports.SourceObject, Code: CodeServiceCutOff, Subject: name, Object: name, Objects: objects, Place: c.placeOf(objects...),
		Reason: refs.ReasonDenied, Message: fmt.Sprintf("the change cuts off port %d of its load balancer", denial.Port),
		Cause: &reports.RootCause{
			Kind: reports.CauseField, Object: policy, Field: "spec.ingress", Text: why, Basis: reports.OnlySeen,
			Origin: &reports.Origin{Kind: reports.OriginField, Object: policy, Field: "spec.ingress", Links: []string{why}, Advice: advice},
		},
	})
	d.suggest(found)
}

// hasPoliciesOfPlugins reports whether there are policies such as Cilium's or Calico's, which may admit further clients.
func hasPoliciesOfPlugins(r change.Remaining) bool {
	isOne := func(ref reports.Ref) bool {
		return ref.Group != api.NetworkPolicies.Group && strings.HasSuffix(ref.Kind, api.NetworkPolicies.Kind)
	}
	return slices.ContainsFunc(r.Objects, func(o api.Object) bool { return isOne(refs.Of(o)) }) ||
		slices.ContainsFunc(r.Unseen, func(t change.Tenant) bool { return isOne(t.Object) })
}

func describeGap(gap transition.Gap) string {
	if gap.Reason == transition.NoSelector {
		return "without endpoints once the old pods are gone"
	}
	if gap.Lasts {
		return "without endpoints"
	}
	return "without endpoints for " + units.ShortClock(gap.Duration.Round(time.Second))
}

// explainGap continues a sentence that begins with the Service.
func explainGap(gap transition.Gap) string {
	switch {
	case gap.Reason == transition.NoSelector:
		return "loses its selector, so nothing updates its endpoints"
	case gap.Lasts && gap.Reason == transition.TargetPort:
		return "has a targetPort that no pod has"
	case gap.Lasts:
		return "selects no ready pod"
	case gap.Reason == transition.Selector:
		return "gets its new selector before pods with the new labels are ready"
	case gap.Reason == transition.TargetPort:
		return "gets its new targetPort before pods with that port are ready"
	}
	return "loses its old pods before others are ready"
}

func adviseGap(gap transition.Gap) (field, advice string) {
	switch {
	case gap.Lasts && gap.Reason == transition.TargetPort:
		return "spec.ports", "correct the targetPort, or declare that port if the program listens there"
	case gap.Reason == transition.TargetPort:
		return "spec.ports", "give the port one name in the old and the new pods, and use that name as the targetPort"
	case gap.Lasts:
		return "spec.selector", "correct its selector, or remove the Service together with its pods"
	case gap.Reason == transition.Selector:
		return "spec.selector", "select only labels that the old and the new pods have, or change the selector in a later deployment"
	}
	return "spec.selector", "deploy the new workload first, and remove the old one in a later deployment"
}

func isHarmOfChange(f *reports.Tallied) bool {
	return f.Code == CodeHarmedByChange || f.Code == CodeServiceCutOff || f.Code == CodeDestroyed || f.Reason == reasonMistake
}

// isBroken reports whether a budget has too few healthy pods if it loses some.
func isBroken(b *policyv1.PodDisruptionBudget, lost int) bool {
	return int(b.Status.CurrentHealthy)-lost < int(b.Status.DesiredHealthy)
}

func isPreempted(pod *corev1.Pod) bool {
	c := api.PodCondition(pod, corev1.DisruptionTarget)
	return c != nil && c.Status == corev1.ConditionTrue && c.Reason == corev1.PodReasonPreemptionByScheduler
}

// cutOffOnSheet is for the sheet of a first run that has failed for something else.
func cutOffOnSheet(f *reports.Tallied) sheet.Finding {
	found := sheet.Finding{Text: f.String(), Place: f.Place.String()}
	if f.Cause != nil {
		found.Text = f.Cause.Text + "; " + f.Message
	}
	return found
}

// isOnlyIneffective reports whether all workloads of a failed run have become ready.
func isOnlyIneffective(report *reports.Report) bool {
	isOther := func(f reports.Finding) bool { return f.Code != reports.CodeIneffective && f.Missing == nil }
	return !slices.ContainsFunc(report.Findings(), isOther)
}
