package hunt

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
)

// upstreamBug is a bug that Kubernetes v1.36 still has, and that a hunt can come across in any scenario.
type upstreamBug struct {
	// name is that of the library's scenario that shows it.
	name string
	// mark is the rare state in which it strikes, and isSymptom recognizes the findings that follow.
	mark      string
	isSymptom func(*Finding) bool
}

const floodBug, floodMark = "daemonset-flood", "daemon sets: with maxSurge, failed pods pile up on a node"

var upstreamBugs = []upstreamBug{
	{
		"stale-endpoints", "endpoint slices: a Service waits for over a minute because the informer was behind",
		func(f *Finding) bool { return f.reported().Guarantee == "endpoint-readiness" || f.Service != "" },
	},
	{
		"leaked-replicaset", "garbage collector: an update hides that an owner was deleted",
		func(found *Finding) bool {
			f := found.reported()
			return f.Guarantee == "gc-dependents" || f.Code == reports.CodeOrphaned && f.Reason == "OwnerGone"
		},
	},
	{name: "stale-claim", mark: "scheduler: a pod was placed for a claim that had been deleted", isSymptom: waitsForVolume},
	{name: floodBug, mark: floodMark, isSymptom: hasFailedDaemons},
	{name: "lost-sandbox", mark: "kubelet: a pod that has not finished gets no new sandbox", isSymptom: lacksSandbox},
}

// lacksSandbox reports whether a finding goes back to a pod for which the kubelet creates no new sandbox.
func lacksSandbox(found *Finding) bool { return rootOf(found).Reason == "SandboxLost" }

// waitsForVolume reports whether a finding is about a pod that cannot mount a volume, or a claim that no pod was scheduled for.
func waitsForVolume(found *Finding) bool {
	reason := rootOf(found).Reason
	return reason == "FailedMount" || reason == "WaitForFirstConsumer"
}

// hasFailedDaemons reports whether a finding is about the evicted pods of a DaemonSet, or the status that counts them.
func hasFailedDaemons(found *Finding) bool {
	root := rootOf(found)
	return root.Object.Kind == "DaemonSet" && (root.Reason == "Evicted" || root.Reason == "NotReady")
}

// rootOf returns the cause of a finding. Without one, it has the finding's own reason and first object.
func rootOf(found *Finding) reports.RootCause {
	f := found.reported()
	if f.Cause != nil {
		return *f.Cause
	}
	root := reports.RootCause{Reason: f.Reason}
	if len(f.Objects) > 0 {
		root.Object = f.Objects[0]
	}
	return root
}

// upstreamBugOf names the bug of Kubernetes that explains a finding in a run with some marks, or returns "".
func upstreamBugOf(f *Finding, marks []string) string {
	for _, b := range upstreamBugs {
		if slices.Contains(marks, b.mark) && b.isSymptom(f) {
			return b.name
		}
	}
	return ""
}
