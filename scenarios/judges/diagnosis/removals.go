package diagnosis

import (
	"cmp"
	"fmt"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// Removals records Jobs and bare pods that Kubernetes removed although they had not succeeded. The final state of the
// cluster does not show them.
type Removals struct {
	all []*removal
	// latest is the last removal of each name.
	latest map[objectKey]*removal
	// failedPods are the existing bare pods that failed without having been disrupted.
	failedPods map[types.UID]bool
}

type objectKey struct {
	resource *api.Resource
	key      string
}

// Commit records the removals of a commit.
func (v *Removals) Commit(c *cluster.Commit) {
	if v.latest == nil {
		v.latest, v.failedPods = map[objectKey]*removal{}, map[types.UID]bool{}
	}
	for i := range c.Changes {
		v.follow(&c.Changes[i], c.Author)
	}
}

// removal is an object that a component deleted.
type removal struct {
	// object has only the metadata that identifies it and its owner.
	object api.Object
	code   reports.Code
	cause  judges.Cause
	// recreated is true if a step has created an object of the same name since.
	recreated bool
	// obsolete is true if its namespace or CronJob has been deleted since, which would have removed it anyway.
	obsolete bool
}

const serviceAccounts = "system:serviceaccount:kube-system:"

// remover returns the component that made a commit on its own initiative, or "". The garbage collector and the namespace
// controller only complete what somebody else has begun.
func remover(a *api.Author) string {
	if a == nil || a.User == nil || !health.IsSystem(a.User) {
		return ""
	}
	name := strings.TrimPrefix(strings.TrimPrefix(a.User.Name, serviceAccounts), "system:")
	if name == "generic-garbage-collector" || name == "namespace-controller" {
		return ""
	}
	return name
}

func (v *Removals) follow(change *cluster.Change, by *api.Author) {
	switch r := change.Resource; {
	case r == api.Namespaces || r == api.CronJobs:
		if change.New == nil {
			v.forgetDependents(change.Old)
		}
	case r != api.Pods && r != api.Jobs:
	case change.Old == nil:
		if earlier := v.latest[objectKey{r, change.Key}]; earlier != nil && remover(by) == "" {
			earlier.recreated = true
		}
	case change.Old.GetDeletionTimestamp() != nil:
	case change.New == nil || change.New.GetDeletionTimestamp() != nil:
		v.deleted(change, remover(by))
	case r == api.Pods:
		old, pod := change.Old.(*corev1.Pod), change.New.(*corev1.Pod)
		if pod.Status.Phase == corev1.PodFailed && old.Status.Phase != corev1.PodFailed && isBare(pod) && disruption(pod) == nil {
			v.failedPods[pod.UID] = true
		}
	}
}

func isBare(pod *corev1.Pod) bool { return api.ControllerOf(&pod.ObjectMeta) == nil }

// disruption returns the condition that says why Kubernetes ends a pod, or nil.
func disruption(pod *corev1.Pod) *corev1.PodCondition {
	if c := api.PodCondition(pod, corev1.DisruptionTarget); c != nil && c.Status == corev1.ConditionTrue {
		return c
	}
	return nil
}

// deleted handles the beginning of a deletion.
func (v *Removals) deleted(change *cluster.Change, by string) {
	old := api.Meta(change.Old)
	failed := v.failedPods[old.UID]
	delete(v.failedPods, old.UID)
	if by == "" {
		return
	}
	meta := metav1.ObjectMeta{Namespace: old.Namespace, Name: old.Name, UID: old.UID, OwnerReferences: old.OwnerReferences}
	var r removal
	switch o := change.Old.(type) {
	case *batchv1.Job:
		r.object = &batchv1.Job{ObjectMeta: meta}
		r.code, r.cause = jobRemoval(o, by)
	case *corev1.Pod:
		r.object = &corev1.Pod{ObjectMeta: meta}
		r.code, r.cause = podRemoval(o, failed, by)
	}
	if r.code != "" {
		v.all, v.latest[objectKey{change.Resource, change.Key}] = append(v.all, &r), &r
	}
}

// jobRemoval classifies the deletion of a Job. The code is empty if it has completed.
func jobRemoval(job *batchv1.Job, by string) (reports.Code, judges.Cause) {
	if c := health.JobFailure(job); c != nil {
		reason := cmp.Or(reports.Reason(c.Reason), reports.ReasonUnknown)
		return reports.CodeFailedAndRemoved, judges.NewCausef(reason, "has failed: %s: %s; %s then removed it", c.Reason, c.Message, by)
	}
	if api.Jobs.IsReady(job) {
		return "", judges.Cause{}
	}
	return reports.CodeJobReplaced, judges.NewCausef("Replaced", "had not completed when %s replaced it with the next Job", by)
}

// podRemoval classifies the deletion of a pod. The code is empty if it has succeeded or has a controller.
func podRemoval(pod *corev1.Pod, failed bool, by string) (reports.Code, judges.Cause) {
	if !isBare(pod) || pod.Status.Phase == corev1.PodSucceeded {
		return "", judges.Cause{}
	}
	if failed {
		reason := cmp.Or(pod.Status.Reason, exitReason(pod), string(corev1.PodFailed))
		return reports.CodeFailedAndRemoved, judges.NewCausef(reports.Reason(reason), "has failed: %s; %s then removed it", reason, by)
	}
	reason := reports.Reason("Deleted")
	if c := disruption(pod); c != nil {
		reason = reports.Reason(c.Reason)
	}
	return reports.CodePodLost, judges.NewCausef(reason, "was deleted by %s (%s), and no controller replaces it", by, reason)
}

// exitReason returns the reason of the first container that exited with an error, or "".
func exitReason(pod *corev1.Pod) string {
	for _, statuses := range [][]corev1.ContainerStatus{pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses} {
		for i := range statuses {
			if t := statuses[i].State.Terminated; t != nil && t.ExitCode != 0 {
				return t.Reason
			}
		}
	}
	return ""
}

func (v *Removals) forgetDependents(of api.Object) {
	_, isNamespace := of.(*corev1.Namespace)
	for _, r := range v.all {
		owner := api.ControllerOf(api.Meta(r.object))
		r.obsolete = r.obsolete || isNamespace && r.object.GetNamespace() == of.GetName() || owner != nil && owner.UID == of.GetUID()
	}
}

// Report returns the Jobs and bare pods that Kubernetes has removed although they had not succeeded.
//
// One that had failed is a finding, as it would be if it had stayed. It is only a note if a step has created it again, or if
// temporary reports that a step would have deleted it anyway. Pods that were evicted or preempted and Jobs that a CronJob
// replaced are notes: scenarios cause these on purpose.
func (v *Removals) Report(t *desired.Tracker, tolerated *judges.Tolerated, temporary func(api.Object) bool) (
	findings []reports.Finding, notes []reports.Note,
) {
	type key struct {
		code   reports.Code
		kind   string
		cause  judges.Cause
		isNote bool
	}
	var order []key
	groups := map[key]*reports.Finding{}
	for _, r := range v.all {
		if r.obsolete || failedAtImport(t, r) || isStored(t, r.object) || tolerated.Excuses(r.object) {
			continue
		}
		f := judges.FindingOf(r.code, r.object, r.cause)
		k := key{r.code, f.Objects[0].Kind, r.cause, r.code != reports.CodeFailedAndRemoved || r.recreated || temporary(r.object)}
		if g := groups[k]; g != nil {
			g.Objects = append(g.Objects, f.Objects...)
			continue
		}
		order, groups[k] = append(order, k), &f
	}
	for _, k := range order {
		f := judges.Counted([]reports.Finding{*groups[k]})[0]
		if !k.isNote {
			findings = append(findings, f)
			continue
		}
		notes = append(notes, reports.Note{
			Kind: reports.Remark, Code: f.Code, Subject: k.kind + "/" + string(f.Reason),
			Objects: f.Objects[:min(len(f.Objects), maxListed)], Message: fmt.Sprintf("%s: %s", f.Object, f.Message),
		})
	}
	return findings, notes
}

// maxListed is the number of objects that a note lists. A workload can lose many thousands of pods.
const maxListed = 100

// isStored reports whether the deletion of an object has not finished and Diagnose reports that.
func isStored(t *desired.Tracker, o api.Object) bool {
	stored, ok := t.Cluster.Store().Get(api.ResourceOf(o), api.KeyOf(o))
	return ok && stored.GetUID() == o.GetUID() && !t.Desired(stored)
}
