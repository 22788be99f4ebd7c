package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// findTrafficGaps reports what the requests have not tested, although a reader of the scenario would think so.
func (r *run) findTrafficGaps(report *reports.Report) {
	if len(r.clients) == 0 || r.options.Duration > 0 {
		return
	}
	r.findBlindAutoscalers(report)
	r.noteSaturatedImages(report)
	if r.ending.Broken || !r.stepsDone() {
		return
	}
	r.findLateSteps(report)
	noteIdleApplications(report)
	r.noteIdlePods(report)
}

// noteTraffic adds a note about something that the requests have not tested.
func noteTraffic(report *reports.Report, kind reports.NoteKind, code reports.Code, subject string, objects []reports.Ref, format string, args ...any) {
	report.AddNote(reports.Note{Kind: kind, Code: code, Subject: subject, Objects: objects, Traffic: true, Message: fmt.Sprintf(format, args...)})
}

func noteIdleApplications(report *reports.Report) {
	var idle []string
	for _, a := range report.Applications {
		if a.Containers > 0 && a.Received == 0 {
			idle = append(idle, a.Name)
		}
	}
	if len(idle) > 0 {
		noteTraffic(report, reports.Skipped, "applications-idle", "", nil,
			"these applications received no request, so their descriptions were not tested: %s", strings.Join(idle, "; "))
	}
}

// A pod without requests is worth a note if it was ready for leastReadyTime while its Service had leastShare requests for each pod. With
// fewer, it could be chance.
const leastReadyTime, leastShare = 10 * time.Second, 10

// noteIdlePods names the ready pods that received nothing while other pods of their Service did.
func (r *run) noteIdlePods(report *reports.Report) {
	received, last := map[types.UID]int64{}, map[types.UID]sim.Time{}
	for _, c := range r.traffic.Receivers() {
		received[c.Pod.UID] += c.Reception().Count
		last[c.Pod.UID] = max(last[c.Pod.UID], c.Reception().Last)
	}
	store, named := r.cluster.Store(), map[types.UID]bool{}
	var parts []string
	var objects []reports.Ref
	for _, s := range api.Items[*corev1.Service](store.List(api.Services, "", nil)) {
		if len(s.Spec.Selector) == 0 || s.Namespace == metav1.NamespaceSystem {
			continue
		}
		pods := api.Items[*corev1.Pod](store.List(api.Pods, s.Namespace, api.SelectorOf(s.Spec.Selector)))
		pods = slices.DeleteFunc(slices.Clone(pods), func(p *corev1.Pod) bool { return !api.IsPodReady(p) })
		sum, end := int64(0), sim.Time(0)
		for _, p := range pods {
			sum, end = sum+received[p.UID], max(end, last[p.UID])
		}
		if sum < leastShare*int64(len(pods)) {
			continue
		}
		latest := r.simulation.Start().Add(end.Duration() - leastReadyTime)
		var idle []string
		for _, p := range pods {
			if received[p.UID] == 0 && !named[p.UID] && api.PodCondition(p, corev1.PodReady).LastTransitionTime.Time.Before(latest) {
				idle, named[p.UID] = append(idle, p.Name), true
				objects = append(objects, refs.Of(p))
			}
		}
		if len(idle) > 0 {
			parts = append(parts, fmt.Sprintf("%d of %d behind Service %s, such as %s", len(idle), len(pods), api.KeyOf(s), idle[0]))
		}
	}
	if len(parts) > 0 {
		noteTraffic(report, reports.Remark, "pods-idle", "", objects,
			"ready pods received no request, which happens with kept connections (keepAlive), affinity or traffic policies: %s", strings.Join(parts, "; "))
	}
}

// describeCPU tells how to make CPU metrics and limits apply to requests.
const describeCPU = "describe cpuTime in spec.cluster.applications"

func (r *run) noteSaturatedImages(report *reports.Report) {
	var images []string
	for _, c := range r.traffic.Receivers() {
		if _, image := c.Container(); c.Reception().Saturated {
			images = append(images, image)
		}
	}
	if len(images) > 0 {
		noteTraffic(report, reports.Assumed, "request-cpu", "", nil,
			"requests to %s waited for the CPU of their nodes, since each is assumed to take 0.5 ms of it: %s", strings.Join(withTags(images), ", "), describeCPU)
	}
}

// leastLoad is the number of requests from which they are taken for a load that an autoscaler should follow, and not for a smoke test.
const leastLoad = 100

// findBlindAutoscalers finds HorizontalPodAutoscalers that scale by CPU, although requests don't add to the CPU metrics of their pods.
func (r *run) findBlindAutoscalers(report *reports.Report) {
	for _, h := range api.Items[*autoscalingv2.HorizontalPodAutoscaler](r.cluster.Store().List(api.HorizontalPodAutoscalers, "", nil)) {
		selector := r.scaledPods(h)
		if selector == nil || !slices.ContainsFunc(h.Spec.Metrics, isCPUMetric) {
			continue
		}
		var images []string
		var count int64
		for _, c := range r.traffic.Receivers() {
			if c.Pod.Namespace == h.Namespace && c.AssumesCPU() && selector.Matches(labels.Set(c.Pod.Labels)) && !r.cluster.LoadDrives(c.Pod) {
				_, image := c.Container()
				images, count = append(images, image), count+c.Reception().Count
			}
		}
		if count == 0 {
			continue
		}
		f := reports.Finding{Code: reports.CodeAutoscalerBlind, Objects: []reports.Ref{refs.Of(h)}, Object: "horizontalpodautoscaler " + api.KeyOf(h), Message: fmt.Sprintf(
			"it can't react to the requests, since they add nothing to the CPU metrics of %s: %s", strings.Join(withTags(images), ", "), describeCPU)}
		if count < leastLoad || slices.Contains(r.plan.accepted, api.HorizontalPodAutoscalers) {
			noteTraffic(report, reports.Skipped, f.Code, api.KeyOf(h), f.Objects, "%v", f)
			continue
		}
		f.Message += ", or name its kind in acceptInactive"
		r.add(report, f)
	}
}

// scaledPods returns the selector of the workload that an autoscaler scales; nil if it has none.
func (r *run) scaledPods(h *autoscalingv2.HorizontalPodAutoscaler) labels.Selector {
	target := api.ForName(h.Spec.ScaleTargetRef.Kind)
	if target == nil {
		return nil
	}
	switch o, _ := r.cluster.Store().Get(target, api.Key(h.Namespace, h.Spec.ScaleTargetRef.Name)); o := o.(type) {
	case *appsv1.Deployment:
		return api.Selector(o.Spec.Selector)
	case *appsv1.StatefulSet:
		return api.Selector(o.Spec.Selector)
	case *appsv1.ReplicaSet:
		return api.Selector(o.Spec.Selector)
	case *corev1.ReplicationController:
		return api.SelectorOf(o.Spec.Selector)
	}
	return nil
}

func isCPUMetric(m autoscalingv2.MetricSpec) bool {
	return m.Resource != nil && m.Resource.Name == corev1.ResourceCPU || m.ContainerResource != nil && m.ContainerResource.Name == corev1.ResourceCPU
}

// stoppedReceivers counts the containers that have received requests and no longer run.
func (r *run) stoppedReceivers() (n int) {
	if r.traffic == nil {
		return 0
	}
	for _, c := range r.traffic.Receivers() {
		if !c.Running() {
			n++
		}
	}
	return n
}

// findLateSteps looks for steps that came too late for the expectations about requests. Such a step fails the run if nothing else has
// disturbed the requests, and it stops containers that have answered them without taking their Service down: the requests were
// evidently meant for it. Others, such as those that clean up, get a note at most.
func (r *run) findLateSteps(report *reports.Report) {
	end, ok := r.endOfJudgedRequests()
	if !ok {
		return
	}
	from := r.clients[0].Began()
	all := r.disturbances(from)
	var late []string
	for i, a := range all {
		s, stopped := a.step, r.stoppedReceivers()
		if i+1 < len(all) {
			stopped = all[i+1].stoppedReceivers
		}
		stops := stopped > a.stoppedReceivers
		switch {
		case s.MayFail || r.isExpected(s) || a.fault != nil && a.fault.ChangedNothing():
		case s.repeatsBetween(from, min(a.at, end)): // The requests have met an earlier time of the Schedule.
		case a.at < end:
			if seen := end.Sub(a.at); stops && a.isLast() && s.convergence != nil && 2*seen < a.timeToConverge() {
				noteTraffic(report, reports.Skipped, "requests-ended-early", s.ID, nil,
					"requests were sent for only %v of the %v from the beginning of step %s until the cluster had converged",
					seen.Round(time.Second/10), a.timeToConverge().Round(time.Second/10), s.title())
			}
		case i == 0 && stops && a.stoppedReceivers == 0 && r.isStillServed():
			r.add(report, reports.Finding{Code: reports.CodeStepTooLate, Subject: s.ID, Object: "step " + s.title(), Message: fmt.Sprintf(
				"it began %v after the last request was sent, so the expectations about requests say nothing about it: send them for longer",
				a.at.Sub(end).Round(time.Second/10))})
		case (i == 0 || stops) && !slices.Contains(late, s.title()):
			late = append(late, s.title())
		}
	}
	if len(late) > 0 {
		noteTraffic(report, reports.Skipped, reports.CodeStepTooLate, "", nil,
			"no request was sent during or after %s: %s", layout.Count(len(late), "step"), layout.Cut(strings.Join(late, ", "), longestList))
	}
}

// isStillServed reports whether a container that has received requests and stopped belongs to a Service that has ready pods.
func (r *run) isStillServed() bool {
	store := r.cluster.Store()
	for _, s := range api.Items[*corev1.Service](store.List(api.Services, "", nil)) {
		selector := api.SelectorOf(s.Spec.Selector)
		stopped := func(c requests.Receiver) bool {
			return !c.Running() && c.Pod.Namespace == s.Namespace && selector.Matches(labels.Set(c.Pod.Labels))
		}
		if len(s.Spec.Selector) > 0 && slices.ContainsFunc(r.traffic.Receivers(), stopped) &&
			slices.ContainsFunc(api.Items[*corev1.Pod](store.List(api.Pods, s.Namespace, selector)), api.IsPodReady) {
			return true
		}
	}
	return false
}

// longestList is in columns.
const longestList = 160

// timeToConverge returns the time from an act until the cluster had converged after its step, which it must have.
func (a act) timeToConverge() time.Duration {
	return a.step.settleFrom.Sub(a.at) + time.Duration(*a.step.convergence*float64(time.Second))
}

// isLast reports whether the step did not act at a later time.
func (a act) isLast() bool { return a.step.acts[len(a.step.acts)-1].at == a.at }

// repeatsBetween reports whether the step has a Schedule and acted at the time from or later, and before to.
func (s *step) repeatsBetween(from, to sim.Time) bool {
	return len(s.schedules()) > 0 && slices.ContainsFunc(s.acts, func(a act) bool { return from <= a.at && a.at < to })
}

// endOfJudgedRequests returns when the last step stopped sending requests. It returns false if one has not, or if no expectation is
// about requests that are sent alongside other steps.
func (r *run) endOfJudgedRequests() (end sim.Time, ok bool) {
	for _, c := range r.clients {
		at, ended := c.Ended()
		if !ended {
			return 0, false
		}
		s, _ := r.plan.byID[c.step].operation.(sender)
		end, ok = max(end, at), ok || r.plan.judged[c.step] && s.Count == 0
	}
	return end, ok
}

// isExpected reports whether an expectation that is not about requests counts from a step.
func (r *run) isExpected(s *step) bool {
	for i, e := range r.plan.scenario.Spec.Expect {
		if len(r.plan.expectations[i].Requests) == 0 && slices.ContainsFunc([]format.After{e.After, e.From}, func(a format.After) bool { return a.Step == s.ID }) {
			return true
		}
	}
	return false
}
