package explain

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
)

// rootFinder finds the roots of the suspects of one moment.
type rootFinder struct {
	store     *cluster.Store
	creations map[types.UID][]string
	// unscheduled has the roots by the scheduler's message, which many pods share.
	unscheduled map[string]reports.RootCause
}

// of returns the root that the state of a suspect shows. f is the finding about it.
func (r *rootFinder) of(s *suspect, f *reports.Finding) reports.RootCause {
	if f.Reason == reports.ReasonWebhook {
		return reports.RootCause{Kind: reports.CauseWebhook, Reason: f.Reason, Subject: f.Subject}
	}
	switch o := s.object.(type) {
	case *corev1.Node:
		return lostNode(o.Name)
	case *corev1.Pod:
		return r.ofPod(o, f.Reason)
	}
	if name := refusedFor(exceeded, s.object, r.creations[s.object.GetUID()]); name != "" {
		return reports.RootCause{Kind: reports.CauseQuota, Reason: "FailedCreate", Object: refs.To(api.ResourceQuotas, api.Key(s.object.GetNamespace(), name))}
	}
	if name := refusedFor(noAccount, s.object, r.creations[s.object.GetUID()]); name != "" {
		key := api.Key(s.object.GetNamespace(), name)
		if _, exists := r.store.Get(api.ServiceAccounts, key); !exists { // An event may be older than the account.
			return reports.RootCause{Kind: reports.CauseMissing, Reason: "FailedCreate", Object: refs.To(api.ServiceAccounts, key)}
		}
	}
	return stateOf(r.store, s.object, f.Reason)
}

func (r *rootFinder) ofPod(pod *corev1.Pod, reason reports.Reason) reports.RootCause {
	root := stateOf(r.store, pod, reason)
	switch reason {
	case reasonNodeDown, reasonNodeNotReady:
		return lostNode(pod.Spec.NodeName)
	case reasonTerminating:
		if node, exists := r.store.Get(api.Nodes, pod.Spec.NodeName); exists && !api.Nodes.IsReady(node) {
			return lostNode(pod.Spec.NodeName)
		}
	case "MissingSecret", "MissingConfigMap":
		for _, o := range []reports.Ref{refs.MissingFiles(r.store, pod), refs.MissingVariables(r.store, pod)} {
			if string(reason) == "Missing"+o.Kind {
				return reports.RootCause{Kind: reports.CauseMissing, Reason: reason, Object: o}
			}
		}
	case "ImagePullBackOff":
		for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			if w := c.State.Waiting; w != nil && (w.Reason == string(reason) || w.Reason == "ErrImagePull") {
				return reports.RootCause{Kind: reports.CauseImage, Reason: reason, Subject: c.Image}
			}
		}
	case "UnknownScheduler":
		return reports.RootCause{Kind: reports.CauseScheduling, Reason: reason, Subject: pod.Spec.SchedulerName, Field: "schedulerName"}
	case corev1.PodReasonUnschedulable:
		if c := api.PodCondition(pod, corev1.PodScheduled); c != nil {
			return r.ofUnschedulable(firstSentence(c.Message))
		}
	case "FailedAttachVolume", "FailedMount":
		root.Field = "volumes"
	}
	return root
}

func (r *rootFinder) ofUnschedulable(sentence string) reports.RootCause {
	root, known := r.unscheduled[sentence]
	if !known {
		root = reports.RootCause{Kind: reports.CauseScheduling, Reason: corev1.PodReasonUnschedulable, Subject: schedulersReasons(sentence), Field: fieldBehind(sentence)}
		r.unscheduled[sentence] = root
	}
	return root
}

// lostNode has one reason, whether or not the cluster has noticed the loss.
func lostNode(name string) reports.RootCause {
	return reports.RootCause{Kind: reports.CauseNode, Reason: reasonNodeNotReady, Object: refs.To(api.Nodes, name)}
}

// stateOf puts the root at the workload of an object. A generated name differs between seeds, so its prefix stands for it.
func stateOf(store *cluster.Store, o api.Object, reason reports.Reason) reports.RootCause {
	owner := health.OwnerOf(store, o)
	if owner.Object != nil && owner.Object.GetGenerateName() != "" {
		owner.Ref.Name = owner.Object.GetGenerateName() + "*"
	}
	return reports.RootCause{Kind: reports.CauseState, Reason: reason, Object: owner.Ref}
}
