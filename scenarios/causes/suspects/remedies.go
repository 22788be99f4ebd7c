package suspects

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins"
	"github.com/fauxkube/fauxkube/scenarios/causes/patches"
	"github.com/fauxkube/fauxkube/scenarios/causes/variation"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// Remedies returns the changes that suit the symptoms of a failure. steps are those that the failure needs.
func Remedies(q *Inquiry, steps []*Step) (all []*Suspect) {
	for _, d := range q.latest() {
		if !q.isInvolved(d.ref) {
			continue
		}
		w := workload{document: d, inquiry: q, steps: steps}
		all = append(all, w.forOverlaps()...)
		if !d.Resource().HasPodTemplate() {
			continue
		}
		all = slices.Concat(all, w.forStopping(), w.forStarting(), w.forRollOuts(), w.forDrains(), w.forLostNodes())
		all = slices.Concat(all, w.earlierEviction(), w.forScheduling(), w.moreReplicas(), w.wantedReplicas())
	}
	all = slices.Concat(all, withPodGroups(q), fasterSetting(q))
	mayMove := q.Owner(q.Cause.Witness).Kind != api.DaemonSets.Kind // A new node does not help the pod of another one.
	if q.Cause.Kind == reports.CauseScheduling && q.Cause.Field == decision.RequestsField && mayMove || q.Cause.Kind == reports.CauseLimit {
		all = append(all, largerPools(q)...)
	}
	return all
}

// workload proposes the remedies for one workload.
type workload struct {
	*document
	inquiry *Inquiry
	steps   []*Step
}

// lacking says that some changes supply what the workload lacks. fact continues its name, and is empty for mere advice.
func (w workload) lacking(field, fact string, changes ...*Suspect) []*Suspect {
	for _, s := range changes {
		s.Role, s.Rank, s.Field = Lack, Likely, field
		if w.isOnChain(field) { // Both the symptom and the chain point to it.
			s.Rank = Blamed
		}
		if fact != "" {
			s.Fact = refs.Title(w.ref) + " " + fact
		}
	}
	return changes
}

const preStop = "lifecycle.preStop"

func (w workload) isOnChain(field string) bool {
	return field != "" && w.inquiry.rankOf(w.ref, field, Ordinary) <= Likely
}

// first returns the workload's first manifest. An edit of that also applies to the later ones.
func (w workload) first() *document {
	d := w.document
	for d.earlier != nil {
		d = d.earlier
	}
	return d
}

// lostAt reports whether requests that the failure is about were lost at one of some moments.
func (w workload) lostAt(moments ...runtime.Moment) bool {
	isThen := func(l reports.Loss) bool { return slices.Contains(moments, runtime.Moment(l.Moment)) }
	return slices.ContainsFunc(w.inquiry.Report.Traffic, func(t reports.Traffic) bool {
		return slices.Contains(w.inquiry.Traffic, t.Step) && slices.ContainsFunc(t.Losses, isThen)
	})
}

// anyAction reports whether one of the needed steps has an action that satisfies a condition.
func (w workload) anyAction(is func(origins.Action) bool) bool {
	return slices.ContainsFunc(w.steps, func(s *Step) bool { return slices.ContainsFunc(s.Actions, is) })
}

func (w workload) forStopping() (all []*Suspect) {
	pod := api.PodSpecOf(w.stored())
	hasHook := func(c corev1.Container) bool { return c.Lifecycle != nil && c.Lifecycle.PreStop != nil }
	switch {
	case !w.lostAt(runtime.Terminating, runtime.Gone, runtime.Interrupted):
	case !slices.ContainsFunc(pod.Containers, hasHook):
		all = w.lacking(preStop, "has no preStop hook", w.sleep()...)
	case w.isOnChain(preStop):
		all = w.lacking(preStop, "lacks a long enough preStop sleep", w.sleep()...)
	}
	if w.lostAt(runtime.Interrupted) {
		const field = "terminationGracePeriodSeconds"
		seconds := api.Deref(pod.TerminationGracePeriodSeconds, corev1.DefaultTerminationGracePeriodSeconds)
		longer := setting(w.first(), w.root().At("spec", "template", "spec", field), float64(max(4*seconds, 60)))
		all = append(w.lacking(field, fmt.Sprintf("has %s: %d", field, seconds), longer), all...)
	}
	return all
}

// sleep returns the longer of the catalogue's sleeps, with the shorter one as a milder change.
func (w workload) sleep() []*Suspect {
	if !w.isOnChain(preStop) { // A long sleep could outlast an outage that has another cause.
		return ofPatches(w.document, patches.Sleep(w.stored(), patches.SleepForProxies))
	}
	long := ofPatches(w.document, patches.Sleep(w.stored(), patches.SleepForBalancers))
	for _, s := range long {
		s.Milder = ofPatches(w.document, patches.Sleep(w.stored(), patches.SleepForProxies))
	}
	return long
}

func (w workload) forStarting() []*Suspect {
	if !w.lostAt(runtime.Starting) {
		return nil
	}
	ports := map[string]int32{}
	for _, c := range api.PodSpecOf(w.Object()).Containers {
		if len(c.Ports) > 0 {
			ports[c.Name] = c.Ports[0].ContainerPort
		}
	}
	return w.lacking("readinessProbe", "has no readinessProbe", ofPatches(w.document, patches.Probe(w.stored(), ports))...)
}

func (w workload) forRollOuts() []*Suspect {
	rollsOut := func(d origins.Action) bool { return d.Object == w.ref && d.RollsOut }
	if !slices.ContainsFunc(w.inquiry.Steps, func(s *Step) bool { return slices.ContainsFunc(s.Actions, rollsOut) }) {
		return nil
	}
	if kind := w.inquiry.Cause.Kind; kind == reports.CauseScheduling || kind == reports.CauseQuota {
		return w.lacking("strategy", "", firstOf(ofPatches(w.document, patches.MakeWay(w.stored())))...)
	}
	if oneByOne := ofPatches(w.document, patches.OneByOne(w.stored())); len(oneByOne) > 0 {
		return w.lacking("strategy", "stops all pods at once in a roll-out", oneByOne[0])
	}
	return w.lacking("strategy", "", ofPatches(w.document, patches.SurgeFirst(w.stored()))...)
}

func firstOf(all []*Suspect) []*Suspect { return all[:min(len(all), 1)] }

func (w workload) forDrains() []*Suspect {
	evicts := func(s *Step) bool {
		return s.runs("drain", "evict") || s.Kind == Disturbs && s.did(origins.Routine)
	}
	protects := func(d *document) bool {
		b, isBudget := d.Object().(*policyv1.PodDisruptionBudget)
		return isBudget && b.Namespace == w.ref.Namespace && api.Selector(b.Spec.Selector).Matches(labels.Set(w.podLabels()))
	}
	if !slices.ContainsFunc(w.steps, evicts) || slices.ContainsFunc(w.inquiry.written, protects) {
		return nil
	}
	return w.lacking("", "has no PodDisruptionBudget", ofPatches(w.document, patches.AddBudget(w.stored()))...)
}

func (w workload) forLostNodes() []*Suspect {
	replicas, _ := api.ReplicasOf(w.stored())
	if replicas.Desired < 2 || !w.anyAction(func(d origins.Action) bool { return d.Object.Kind == api.Nodes.Kind }) {
		return nil
	}
	spread := patches.Spread(w.stored(), corev1.LabelHostname, corev1.LabelTopologyZone)
	return w.lacking("topologySpreadConstraints", "does not require its pods to be spread", ofPatches(w.document, spread)...)
}

func (w workload) earlierEviction() []*Suspect {
	if c := w.inquiry.Cause; c.Kind != reports.CauseNode && c.Subject != "tolerationSeconds" || w.Resource() != api.Deployments {
		return nil
	}
	return w.lacking("tolerations", "", ofPatches(w.document, patches.EvictEarlier(w.stored()))...)
}

// forScheduling gives pods a way to a node that leaves their constraints and requests as they are.
func (w workload) forScheduling() []*Suspect {
	if w.inquiry.Cause.Kind != reports.CauseScheduling {
		return nil
	}
	proposed := patches.Prioritize(w.stored())
	for _, taints := range variation.TaintsOfPools(w.inquiry.Settings) {
		proposed = append(proposed, patches.Tolerate(w.stored(), taints)...)
	}
	return w.lacking("", "", ofPatches(w.document, proposed)...)
}
