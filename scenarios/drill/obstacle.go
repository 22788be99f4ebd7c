package drill

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// obstacle is what keeps a workload's pods from starting. It has the parts of a reports.RootCause that causes and baselines need.
type obstacle struct {
	// Field is the field of the pods' spec that rules out most nodes.
	Field string `json:"field,omitempty"`
	// Quota is the name of a ResourceQuota that has no room.
	Quota string `json:"quota,omitempty"`
	// Webhook is the name of a webhook that refuses the pods or cannot answer, and ControlPlane says that the control plane is down.
	Webhook      string `json:"webhook,omitempty"`
	ControlPlane bool   `json:"controlPlane,omitempty"`
	// Claim is a claim whose volume no node can reach, and NoNode says that no node satisfies the pods' rules for nodes.
	Claim  string `json:"claim,omitempty"`
	NoNode bool   `json:"noNode,omitempty"`
	// Terminating says that an evicted pod stays on a lost node.
	Terminating bool `json:"terminating,omitempty"`
	// Autoscaler is the workload that would add nodes, if none of its pods runs.
	Autoscaler string `json:"autoscaler,omitempty"`
}

// explain takes over the cause of the finding about a workload, or else about one of its parts. Reason is what is said about its witness.
func (o *hit) explain(findings []reports.Finding, store *cluster.Store, w *Workload, pods []*corev1.Pod) {
	about := func(is func(*reports.Finding, reports.Ref) bool) *reports.Finding {
		for i := range findings {
			f := &findings[i]
			if cmp.Or(f.Source, reports.SourceObject) == reports.SourceObject && slices.ContainsFunc(f.Objects, func(ref reports.Ref) bool { return is(f, ref) }) {
				return f
			}
		}
		return nil
	}
	self, parts := refs.Of(w.object), partsOf(store, w, pods)
	f := cmp.Or(
		about(func(f *reports.Finding, ref reports.Ref) bool { return ref == self && f.Code == reports.CodeNotReady }),
		about(func(_ *reports.Finding, ref reports.Ref) bool { return parts[ref] }),
	)
	if f == nil || f.Cause == nil {
		return
	}
	root := f.Cause
	f = cmp.Or(about(func(other *reports.Finding, ref reports.Ref) bool { return ref == root.Witness && other.Code == f.Code }), f)
	o.Reason, o.Cause = strings.TrimSuffix(f.Message, "."), obstacle{Field: root.Field}
	o.Recorded = recordedKind(root)
	switch root.Kind {
	case reports.CauseWebhook:
		o.Cause.Webhook = root.Subject
	case reports.CauseQuota:
		o.Cause.Quota = root.Object.Name
	case reports.CauseScheduling:
		o.Reason = firstSentence(o.Reason) // The rest is about preemption.
	}
}

// recordedKind returns the kind of a cause, or "" if the run has traced none.
func recordedKind(c *reports.RootCause) reports.CauseKind {
	if c == nil || c.Kind == reports.CauseUntraced {
		return ""
	}
	return c.Kind
}

// blameTerminating gives the reason for a workload whose only trouble is an evicted pod on one of the lost nodes.
func (o *hit) blameTerminating(pods []*corev1.Pod, lost []string) {
	i := slices.IndexFunc(pods, func(pod *corev1.Pod) bool {
		return pod.DeletionTimestamp != nil && slices.Contains(lost, pod.Spec.NodeName)
	})
	unready := slices.ContainsFunc(pods, func(pod *corev1.Pod) bool { return pod.DeletionTimestamp == nil && !api.IsPodReady(pod) })
	if i >= 0 && !unready && o.Cause == (obstacle{}) {
		o.Cause.Terminating = true
		o.Reason = fmt.Sprintf("the pod %s stays Terminating on its lost node, and nothing replaces it", pods[i].Name)
	}
}

// partsOf returns a workload, its pods and its ReplicaSets.
func partsOf(store *cluster.Store, w *Workload, pods []*corev1.Pod) map[reports.Ref]bool {
	parts := map[reports.Ref]bool{refs.Of(w.object): true}
	for _, pod := range pods {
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
