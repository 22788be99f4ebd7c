package fit

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/known"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// CodeUnknown is the code of an undecided finding: the answer depends on something that the twin lacks.
const CodeUnknown reports.Code = "fit-unknown"

const (
	codeTwinDevices reports.Code = "twin-devices"

	unknownDevices = "the twin does not allocate devices (DRA); to count them, describe them in the node pools of a cluster file, " +
		"or request them as an extended resource"
	unknownText = "the imported file has only hashes to compare the manifests with; give --cluster a dump from kubectl get"
)

// objectsOf returns the objects of the note with a code.
func objectsOf(notes []reports.Note, code reports.Code) []reports.Ref {
	if i := slices.IndexFunc(notes, func(n reports.Note) bool { return n.Code == code }); i >= 0 {
		return notes[i].Objects
	}
	return nil
}

// markUnknown says in a room of a twin why its number is not known, if it is not. isApplied says that manifests have the workload.
// policy is the result of planning.Twin.UnknownPolicy.
func (f *filler) markUnknown(r *Room, isApplied bool, policy string) {
	self, withDevices := refs.Of(f.Object), objectsOf(r.Notes, codeTwinDevices)
	rolling := objectsOf(r.Notes, reports.CodeHashedRollOut)
	// The workload's own roll-out leaves the room for its replicas as it is, once it has finished.
	rollOutMatters := slices.ContainsFunc(rolling, func(ref reports.Ref) bool { return ref != self }) ||
		len(rolling) > 0 && slices.ContainsFunc(f.pods(), func(pod *corev1.Pod) bool { return pod.Spec.NodeName == "" })
	hadClaims := slices.Contains(withDevices, self) ||
		slices.ContainsFunc(f.pods(), func(pod *corev1.Pod) bool { return slices.Contains(withDevices, refs.Of(pod)) })
	switch {
	case rollOutMatters, len(objectsOf(r.Notes, reports.CodeHashedUnchanged)) > 0:
		r.Unknown = unknownText
	case len(f.template.Spec.ResourceClaims) > 0 && (len(withDevices) > 0 || f.store.Count(api.ResourceSlices) == 0):
		r.Unknown = unknownDevices
	case policy != "" && r.More > 0:
		r.Unknown, r.UpperBound = policy, r.Stop.Cause != StopLimit
	case hadClaims && !isApplied && r.More > 0:
		r.Unknown, r.UpperBound = unknownDevices, r.Stop.Cause != StopLimit
	}
}

// Fits answers whether a number of further replicas fit, and all that the manifests want.
func (r *Room) Fits(more int) known.Answer {
	possible := known.Exactly(float64(r.More))
	switch {
	case r.UpperBound:
		possible.Least = 0
	case r.Unknown != "":
		possible = known.AtLeast(0)
	}
	if r.Short() {
		more = max(more, r.Wanted-r.Replicas)
	}
	return known.Exactly(float64(more)).AtMost(possible)
}
