package drill

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// cause is what keeps a workload's pods from starting. It comes from the conditions of pods and ReplicaSets. The API has no fields for
// it, so it is read from the messages that kube-scheduler and kube-apiserver write there.
type cause struct {
	// Field is the field of the pods' spec that rules out most nodes.
	Field string `json:"field,omitempty"`
	// Quota is the name of a ResourceQuota that has no room.
	Quota string `json:"quota,omitempty"`
	// Webhook is the name of a webhook that refuses the pods or cannot answer, and ControlPlane says that the control plane is down.
	Webhook      string `json:"webhook,omitempty"`
	ControlPlane bool   `json:"controlPlane,omitempty"`
}

// explain sets Reason to the first finding about the workload's pods, its ReplicaSets, which know why they cannot create pods, or the
// workload itself.
func (o *trialOutcome) explain(findings []reports.Finding, store *cluster.Store, w *Workload) {
	parts := partsOf(store, w)
	byWebhook := slices.DeleteFunc(slices.Clone(findings), func(f reports.Finding) bool { return f.Reason != reports.ReasonWebhook })
	for _, f := range append(byWebhook, findings...) {
		i := slices.IndexFunc(f.Objects, func(ref reports.Ref) bool { return parts[ref] })
		if cmp.Or(f.Source, reports.SourceObject) != reports.SourceObject || i < 0 {
			continue
		}
		o.Reason, o.PodsFail = strings.TrimSuffix(f.Message, "."), f.Objects[i] != refs.Of(w.object)
		if f.Reason == corev1.PodReasonUnschedulable {
			o.Reason = firstSentence(o.Reason) // The rest is about preemption.
		}
		if f.Reason == reports.ReasonWebhook {
			o.Cause = cause{Webhook: f.Subject}
		} else if _, object, exists := refs.Get(store, f.Objects[i]); exists {
			o.Cause = causeIn(store, object, f.Reason)
		}
		return
	}
}

// blameTerminating gives the reason for a workload whose only trouble is an evicted pod on one of the lost nodes.
func (o *trialOutcome) blameTerminating(pods []*corev1.Pod, lost []string) {
	i := slices.IndexFunc(pods, func(pod *corev1.Pod) bool {
		return pod.DeletionTimestamp != nil && slices.Contains(lost, pod.Spec.NodeName)
	})
	unready := slices.ContainsFunc(pods, func(pod *corev1.Pod) bool { return pod.DeletionTimestamp == nil && !api.IsPodReady(pod) })
	if i >= 0 && !unready && o.Cause == (cause{}) {
		o.Reason = fmt.Sprintf("the pod %s stays Terminating on its lost node, and nothing replaces it", pods[i].Name)
	}
}

// partsOf returns a workload, its pods and its ReplicaSets.
func partsOf(store *cluster.Store, w *Workload) map[reports.Ref]bool {
	parts := map[reports.Ref]bool{refs.Of(w.object): true}
	for _, pod := range podsOf(store, w.object) {
		parts[refs.Of(pod)] = true
	}
	for _, set := range store.List(api.ReplicaSets, w.object.GetNamespace(), nil) {
		if owner := api.ControllerOf(api.Meta(set)); owner != nil && owner.UID == w.object.GetUID() {
			parts[refs.Of(set)] = true
		}
	}
	return parts
}

func firstSentence(text string) string {
	first, _, _ := strings.Cut(text, ". ")
	return first
}

// causeIn returns the cause that an object shows. reason is that of the finding about it.
func causeIn(store *cluster.Store, o api.Object, reason reports.Reason) cause {
	if reason == "FailedAttachVolume" || reason == "FailedMount" {
		return cause{Field: "volumes"}
	}
	var refusals []string
	switch o := o.(type) {
	case *corev1.Pod:
		for _, c := range o.Status.Conditions {
			if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse {
				return cause{Field: fieldBehind(firstSentence(c.Message))}
			}
		}
	case *appsv1.ReplicaSet:
		for _, c := range o.Status.Conditions {
			refusals = append(refusals, c.Message)
		}
	case *appsv1.Deployment:
		for _, c := range o.Status.Conditions {
			refusals = append(refusals, c.Message)
		}
	default: // Other workloads have no condition for it.
		for _, event := range store.List(api.Events, o.GetNamespace(), nil) {
			if e := event.(*corev1.Event); e.InvolvedObject.UID == o.GetUID() && e.Reason == "FailedCreate" {
				refusals = append(refusals, e.Message)
			}
		}
	}
	if quota := exceeded.FindStringSubmatch(strings.Join(refusals, "\n")); quota != nil {
		return cause{Quota: quota[1]}
	}
	return cause{}
}

// exceeded is how the API server refuses a pod for which a quota has no room.
var exceeded = regexp.MustCompile(`exceeded quota: ([^,]+),`)

// requestsField is the cause of pods that find no room.
const requestsField = "containers[0].resources.requests"

// causes are parts of the messages of the scheduler, with the field of the pods' spec that leads to them.
var causes = []struct{ text, field string }{
	{"anti-affinity rules", "affinity"},
	{"pod affinity rules", "affinity"},
	{"topology spread constraints", "topologySpreadConstraints"},
	{"Insufficient", requestsField},
	{"free ports", "containers[0].ports"},
	{"volume", "volumes"},
	{"PersistentVolume", "volumes"},
}

// counted is a part of the scheduler's message: "2 node(s) didn't match pod anti-affinity rules".
var counted = regexp.MustCompile(`(?:(\d+) )?([^,\d]+)`)

// fieldBehind is the field of the pods' spec that rules out most nodes, or "" if the reason names none.
func fieldBehind(reason string) (field string) {
	most := 0
	for _, part := range counted.FindAllStringSubmatch(reason, -1) {
		nodes, _ := strconv.Atoi(part[1]) // Reasons of others than the scheduler count nothing.
		for _, c := range causes {
			if strings.Contains(part[2], c.text) && max(nodes, 1) > most {
				most, field = max(nodes, 1), c.field
			}
		}
	}
	return field
}
