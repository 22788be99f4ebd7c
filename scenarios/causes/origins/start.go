package origins

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/sentences"
	"github.com/fauxkube/fauxkube/sim"
)

// stage is how far a pod has come.
type stage int

// Values of stage.
const (
	scheduling stage = iota
	preparing
	initializing
	running
)

func stageOf(pod *corev1.Pod) stage {
	hasStarted := func(c corev1.ContainerStatus) bool { return c.State.Waiting == nil || c.RestartCount > 0 }
	switch {
	case pod.Spec.NodeName == "":
		return scheduling
	case slices.ContainsFunc(pod.Status.ContainerStatuses, hasStarted):
		return running
	case slices.ContainsFunc(pod.Status.InitContainerStatuses, isRunning):
		return initializing
	}
	return preparing
}

// period is a time in which a pod was in one stage, and waited for the same decision or for none.
type period struct {
	stage    stage
	decision *decision.Recorded
	from, to sim.Time
}

// periods divides the life of a pod since it last served.
func (t *Tracer) periods(pod *corev1.Pod, at sim.Time) (all []period) {
	name := decision.Of(pod)
	_, ceased := t.LastService(pod, at)
	from := max(ceased, t.CreatedAt(name, at))
	for _, v := range t.History(name, at) {
		if p, exists := v.Object.(*corev1.Pod); exists && (len(all) == 0 || all[len(all)-1].stage != stageOf(p)) {
			all = append(all, period{stage: stageOf(p), from: max(v.At, from)})
		}
	}
	for _, d := range t.Decisions.About(name) {
		if d.Topic == decision.Progress && d.At >= from && d.At <= at {
			all = append(all, period{decision: d, from: d.At})
		}
	}
	slices.SortStableFunc(all, func(a, b period) int { return cmp.Compare(a.from, b.from) })
	for i := range all {
		if all[i].to = at; i+1 < len(all) {
			all[i].to = all[i+1].from
		}
	}
	return all
}

// longestPeriod returns the last period of the kind in which a pod has spent most time, and that time.
func longestPeriod(all []period) (longest period, most time.Duration) {
	type kind struct {
		stage  stage
		reason string
	}
	sums := map[kind]time.Duration{}
	for _, p := range all {
		k := kind{stage: p.stage}
		if p.decision != nil {
			k.reason = p.decision.Reason
		}
		if sums[k] += p.to.Sub(p.from); sums[k] >= most {
			longest, most = p, sums[k]
		}
	}
	return longest, most
}

// longestQueue is the longest time for which other pods alone explain that the scheduler has not tried one.
const longestQueue = 3 * time.Minute

// whySlowStart says where a pod that nothing refuses has spent most of its time.
func (t *Tracer) whySlowStart(pod *corev1.Pod, at sim.Time) *chain {
	p, took := period{stage: stageOf(pod), to: at}, time.Duration(0)
	if t.HasLog() {
		p, took = longestPeriod(t.periods(pod, at))
	}
	if p.decision != nil {
		return t.explainPod(t.withoutSmallDelays(p.decision, took), pod, at).withLasts(false).withoutRefusal()
	}
	if found := t.whyStageIdle(pod, p); found != nil {
		return found
	}
	if found := t.fromFinding(pod, at); found != nil {
		return found
	}
	if p.stage == scheduling && took > longestQueue {
		return nil // The record does not say what it has waited for.
	}
	usual := t.withoutSmallDelays(stageDecision(pod, p, took), took)
	found := t.explain(usual, func() *chain { return t.whyNewPodCreated(pod, at) })
	if found != nil && found.Root.Kind == "" && !t.HasLog() {
		found.Root = t.stateOf(decision.Of(pod), reasonNotReady, at)
	}
	return found
}

// withoutSmallDelays leaves out of a decision the faults that have added less than a third of the time that it took.
func (t *Tracer) withoutSmallDelays(d *decision.Recorded, took time.Duration) *decision.Recorded {
	own := *d
	own.Inputs = slices.DeleteFunc(slices.Clone(d.Inputs), func(in decision.Input) bool {
		h := t.StrongestDisturbance(in.Object, in.Aspects, d.At)
		return h != nil && h.Delay > 0 && h.Delay < took/3
	})
	return &own
}

// whyStageIdle says why no component has taken a pod further. It is nil if that is not unusual.
func (t *Tracer) whyStageIdle(pod *corev1.Pod, p period) *chain {
	name := decision.Of(pod)
	switch {
	case p.stage != scheduling:
		return t.whyNodeStalled(pod.Spec.NodeName, p.from, p.to).thenIfAny(link{At: p.to, About: name, Text: "was not started"})
	case len(pod.Spec.SchedulingGates) > 0:
		gates := decision.Field(name, "spec.schedulingGates")
		return t.explain(inferred(name, p.to, decision.Refuses, "SchedulingGated", "is held by its schedulingGates", gates), nil)
	case pod.Spec.NodeName == "" && !slices.Contains(t.Cluster.SchedulerNames(), pod.Spec.SchedulerName):
		if len(t.Cluster.Containers().ControllerActivities()) > 0 && api.PodCondition(pod, corev1.PodScheduled) != nil {
			return nil // A real program has tried the pod, and only its Events say why that has failed.
		}
		text := "waits for a scheduler called " + pod.Spec.SchedulerName
		d := inferred(name, p.to, decision.Refuses, "UnknownScheduler", text, decision.Field(name, "spec.schedulerName"))
		d.Obstacle = decision.Obstacle{Class: decision.Scheduling, Subject: pod.Spec.SchedulerName, Field: "schedulerName"}
		return t.explain(d, nil)
	}
	return firstOf(
		func() *chain {
			return t.whyStalled(scheduler, p.from, p.to).thenIfAny(link{At: p.to, About: name, Text: "got no node"})
		},
		func() *chain { return t.whyClaimUnbound(pod, p.to) },
		func() *chain { return t.whyDeviceMissing(pod, p.to) },
	)
}

// whyClaimUnbound says why a claim of a pod has no volume. It is nil if nothing holds one back.
func (t *Tracer) whyClaimUnbound(pod *corev1.Pod, at sim.Time) *chain {
	for i := range pod.Spec.Volumes {
		claim, _ := api.ClaimOf(pod, &pod.Spec.Volumes[i])
		if claim == "" {
			continue
		}
		if found := t.whyUnready(decision.Named(api.PersistentVolumeClaims, pod.Namespace, claim), at); found != nil && found.Lasts {
			found = found.then(link{At: at, About: decision.Of(pod), Text: "waits for that claim"})
			found.Root.Field = "volumes"
			return found
		}
	}
	return nil
}

// whyDeviceMissing says why a pod lacks a ResourceClaim or its template. It is nil if all exist.
func (t *Tracer) whyDeviceMissing(pod *corev1.Pod, at sim.Time) *chain {
	for _, c := range pod.Spec.ResourceClaims {
		name := decision.Named(api.ResourceClaims, pod.Namespace, api.Deref(c.ResourceClaimName, ""))
		if c.ResourceClaimTemplateName != nil {
			name = decision.Named(api.ResourceClaimTemplates, pod.Namespace, *c.ResourceClaimTemplateName)
		}
		if t.Get(name, at) == nil {
			d := inferred(decision.Of(pod), at, decision.Refuses, "Missing", "waits for "+name.String(), decision.Existence(name))
			d.Obstacle = decision.Obstacle{Class: decision.Missing, By: name}
			return t.explain(d, nil)
		}
	}
	return nil
}

// stageDecision describes the usual wait of a stage.
func stageDecision(pod *corev1.Pod, p period, took time.Duration) *decision.Recorded {
	name := decision.Of(pod)
	delay := func(what string, inputs ...decision.Input) *decision.Recorded {
		if took < stallThreshold {
			return inferred(name, p.to, decision.Delays, "Starting", "was still starting")
		}
		return inferred(name, p.to, decision.Delays, "Starting", "waited "+sentences.Duration(took)+" for "+what, inputs...)
	}
	slow := decision.Disturbed(name, decision.CPU)
	switch p.stage {
	case scheduling:
		return delay("the scheduler")
	case preparing:
		volumes := decision.Disturbed(name, decision.Volumes).Decisive()
		return delay("its volumes and containers", volumes, decision.ContainerField(name, "", "image"), slow)
	case initializing:
		return delay("its init containers", decision.Field(name, "spec.initContainers"), slow)
	}
	return delay("its probes", decision.ContainerField(name, "", "readinessProbe"), decision.ContainerField(name, "", "startupProbe"),
		decision.Field(name, "spec.readinessGates"))
}
