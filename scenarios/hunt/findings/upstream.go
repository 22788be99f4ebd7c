package findings

import (
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/observe/knownbugs"
)

// upstreamBug is a bug that Kubernetes v1.36 still has, and that a hunt can come across in any scenario.
type upstreamBug struct {
	// Name is that of the library's scenario that shows it.
	Name string
	// isSymptom recognizes the findings that follow from it.
	isSymptom func(*Finding) bool
}

const FloodBug = string(knownbugs.DaemonSetFlood)

// The kubelet is always a model, which marks the state in which its bug strikes.
const sandboxBug, SandboxMark = "lost-sandbox", "kubelet: a pod that has not finished gets no new sandbox"

var UpstreamBugs = []upstreamBug{
	{
		string(knownbugs.StaleEndpoints),
		func(f *Finding) bool { return Reported(f).Guarantee == "endpoint-readiness" || f.Service != "" },
	},
	{
		string(knownbugs.LeakedReplicaSet),
		func(found *Finding) bool {
			f := Reported(found)
			return f.Guarantee == "gc-dependents" || f.Code == reports.CodeOrphaned && f.Reason == "OwnerGone"
		},
	},
	{string(knownbugs.StaleClaim), waitsForVolume},
	{FloodBug, hasFailedDaemons},
	{sandboxBug, lacksSandbox},
}

// MetBugs names the bugs whose circumstances a run has had. marks are those that it has reached.
func MetBugs(record *knownbugs.Record, marks []string) (names []string) {
	for _, b := range UpstreamBugs {
		if record.Met(knownbugs.Name(b.Name)) || b.Name == sandboxBug && slices.Contains(marks, SandboxMark) {
			names = append(names, b.Name)
		}
	}
	return names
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
	f := Reported(found)
	if f.Cause != nil {
		return *f.Cause
	}
	root := reports.RootCause{Reason: f.Reason}
	if len(f.Objects) > 0 {
		root.Object = f.Objects[0]
	}
	return root
}

// UpstreamBugOf names the bug of Kubernetes that explains a finding in a run that has met some bugs, or returns "".
func UpstreamBugOf(f *Finding, met []string) string {
	for _, b := range UpstreamBugs {
		if slices.Contains(met, b.Name) && b.isSymptom(f) {
			return b.Name
		}
	}
	return ""
}
