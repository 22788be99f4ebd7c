package judges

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
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// findTrafficGaps reports what the requests have not tested, although a reader of the scenario would think so.
func (j *TrafficJudge) findTrafficGaps(found *Found) {
	if len(j.Clients) == 0 || j.HasDuration() {
		return
	}
	j.findBlindAutoscalers(found)
	j.noteSaturatedImages(found)
	if j.Broken() || !j.StepsDone() {
		return
	}
	j.findLateSteps(found)
	j.noteIdleApplications(found)
	j.noteIdlePods(found)
}

// noteTraffic adds a note about something that the requests have not tested.
func noteTraffic(
	found *Found, kind reports.NoteKind, code reports.Code, subject string, objects []reports.Ref, format string, args ...any,
) {
	found.AddNote(reports.Note{Kind: kind, Code: code, Subject: subject, Objects: objects, Traffic: true, Message: fmt.Sprintf(format, args...)})
}

func (j *TrafficJudge) noteIdleApplications(found *Found) {
	var idle []string
	for _, a := range j.applications {
		if a.Containers > 0 && a.Received == 0 {
			idle = append(idle, a.Name)
		}
	}
	if len(idle) > 0 {
		noteTraffic(found, reports.Skipped, "applications-idle", "", nil,
			"these applications received no request, so their descriptions were not tested: %s", strings.Join(idle, "; "))
	}
}

// A pod without requests is worth a note if it was ready for leastReadyTime while its Service had leastShare requests for each pod. With
// fewer, it could be chance.
const leastReadyTime, leastShare = 10 * time.Second, 10

// noteIdlePods names the ready pods that received nothing while other pods of their Service did.
func (j *TrafficJudge) noteIdlePods(found *Found) {
	received, last := map[types.UID]int64{}, map[types.UID]sim.Time{}
	for _, c := range j.Traffic.Receivers() {
		received[c.Pod.UID] += c.Reception().Count
		last[c.Pod.UID] = max(last[c.Pod.UID], c.Reception().Last)
	}
	store, named := j.Cluster.Store(), map[types.UID]bool{}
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
		latest := j.Simulation.Start().Add(end.Duration() - leastReadyTime)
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
		noteTraffic(found, reports.Remark, "pods-idle", "", objects,
			"ready pods received no request, which happens with kept connections (keepAlive), affinity or traffic policies: %s", strings.Join(parts, "; "))
	}
}

// describeCPU tells how to make CPU metrics and limits apply to requests.
const describeCPU = "describe cpuTime in spec.cluster.applications"

func (j *TrafficJudge) noteSaturatedImages(found *Found) {
	var images []string
	for _, c := range j.Traffic.Receivers() {
		if _, image := c.Container(); c.Reception().Saturated {
			images = append(images, image)
		}
	}
	if len(images) > 0 {
		noteTraffic(found, reports.Assumed, "request-cpu", "", nil,
			"requests to %s waited for the CPU of their nodes, since each is assumed to take 0.5 ms of it: %s",
			strings.Join(WithTags(images), ", "), describeCPU)
	}
}

// leastLoad is the number of requests from which they are taken for a load that an autoscaler should follow, and not for a smoke test.
const leastLoad = 100

// findBlindAutoscalers finds HorizontalPodAutoscalers that scale by CPU, although requests don't add to the CPU metrics of their pods.
func (j *TrafficJudge) findBlindAutoscalers(found *Found) {
	for _, h := range api.Items[*autoscalingv2.HorizontalPodAutoscaler](j.Cluster.Store().List(api.HorizontalPodAutoscalers, "", nil)) {
		selector := j.scaledPods(h)
		if selector == nil || !slices.ContainsFunc(h.Spec.Metrics, isCPUMetric) {
			continue
		}
		var images []string
		var count int64
		for _, c := range j.Traffic.Receivers() {
			if c.Pod.Namespace == h.Namespace && c.AssumesCPU() && selector.Matches(labels.Set(c.Pod.Labels)) && !j.Cluster.LoadDrives(c.Pod) {
				_, image := c.Container()
				images, count = append(images, image), count+c.Reception().Count
			}
		}
		if count == 0 {
			continue
		}
		f := reports.Finding{Code: reports.CodeAutoscalerBlind, Objects: []reports.Ref{refs.Of(h)}, Object: "horizontalpodautoscaler " + api.KeyOf(h), Message: fmt.Sprintf(
			"it can't react to the requests, since they add nothing to the CPU metrics of %s: %s",
			strings.Join(WithTags(images), ", "), describeCPU)}
		if count < leastLoad || slices.Contains(j.Accepted, api.HorizontalPodAutoscalers) {
			noteTraffic(found, reports.Skipped, f.Code, api.KeyOf(h), f.Objects, "%v", f)
			continue
		}
		f.Message += ", or name its kind in acceptInactive"
		found.Add(f)
	}
}

// scaledPods returns the selector of the workload that an autoscaler scales; nil if it has none.
func (j *TrafficJudge) scaledPods(h *autoscalingv2.HorizontalPodAutoscaler) labels.Selector {
	target := api.ForName(h.Spec.ScaleTargetRef.Kind)
	if target == nil {
		return nil
	}
	switch o, _ := j.Cluster.Store().Get(target, api.Key(h.Namespace, h.Spec.ScaleTargetRef.Name)); o := o.(type) {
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

// findLateSteps looks for steps that came too late for the expectations about requests. Such a step fails the run if nothing else has
// disturbed the requests, and it stops containers that have answered them without taking their Service down: the requests were
// evidently meant for it. Others, such as those that clean up, get a note at most.
func (j *TrafficJudge) findLateSteps(found *Found) {
	end, ok := j.endOfJudgedRequests()
	if !ok {
		return
	}
	from := j.Clients[0].Began()
	all := j.actsFrom(from)
	var late []string
	for i, a := range all {
		stopped := StoppedReceivers(j.Traffic)
		if i+1 < len(all) {
			stopped = all[i+1].StoppedReceivers
		}
		stops := stopped > a.StoppedReceivers
		switch {
		case a.Exempt:
		case a.Scheduled && slices.ContainsFunc(all, func(b TrafficAct) bool { return b.Step == a.Step && b.At < min(a.At, end) }):
			// The requests have met an earlier time of the Schedule.
		case a.At < end:
			if seen := end.Sub(a.At); stops && 2*seen < a.Convergence {
				noteTraffic(found, reports.Skipped, "requests-ended-early", a.Step, nil,
					"requests were sent for only %v of the %v from the beginning of step %s until the cluster had converged",
					seen.Round(time.Second/10), a.Convergence.Round(time.Second/10), a.Title)
			}
		case i == 0 && stops && a.StoppedReceivers == 0 && j.isStillServed():
			found.Add(reports.Finding{Code: reports.CodeStepTooLate, Subject: a.Step, Object: "step " + a.Title, Message: fmt.Sprintf(
				"it began %v after the last request was sent, so the expectations about requests say nothing about it: send them for longer",
				a.At.Sub(end).Round(time.Second/10))})
		case (i == 0 || stops) && !slices.Contains(late, a.Title):
			late = append(late, a.Title)
		}
	}
	if len(late) > 0 {
		noteTraffic(found, reports.Skipped, reports.CodeStepTooLate, "", nil,
			"no request was sent during or after %s: %s", units.Count(len(late), "step"), layout.Cut(strings.Join(late, ", "), longestList))
	}
}

// isStillServed reports whether a container that has received requests and stopped belongs to a Service that has ready pods.
func (j *TrafficJudge) isStillServed() bool {
	store := j.Cluster.Store()
	for _, s := range api.Items[*corev1.Service](store.List(api.Services, "", nil)) {
		selector := api.SelectorOf(s.Spec.Selector)
		stopped := func(c requests.Receiver) bool {
			return !c.Running() && c.Pod.Namespace == s.Namespace && selector.Matches(labels.Set(c.Pod.Labels))
		}
		if len(s.Spec.Selector) > 0 && slices.ContainsFunc(j.Traffic.Receivers(), stopped) &&
			slices.ContainsFunc(api.Items[*corev1.Pod](store.List(api.Pods, s.Namespace, selector)), api.IsPodReady) {
			return true
		}
	}
	return false
}

// longestList is in columns.
const longestList = 160

// endOfJudgedRequests returns when the last step stopped sending requests. It returns false if one has not, or if no expectation is
// about requests that are sent alongside other steps.
func (j *TrafficJudge) endOfJudgedRequests() (end sim.Time, ok bool) {
	for _, c := range j.Clients {
		at, ended := c.Ended()
		if !ended {
			return 0, false
		}
		end, ok = max(end, at), ok || c.Judged && c.Alongside
	}
	return end, ok
}

// StoppedReceivers counts the containers that have received requests and no longer run.
func StoppedReceivers(t *requests.Traffic) (n int) {
	if t == nil {
		return 0
	}
	for _, c := range t.Receivers() {
		if !c.Running() {
			n++
		}
	}
	return n
}
