package runtime

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Workload identifies the pods of one workload, over all its revisions or runs. Kind is that of their direct controller.
type Workload struct{ Kind, Namespace, Name string }

// WorkloadOf returns the workload of a pod. A pod without a controller is its own workload.
func WorkloadOf(pod *corev1.Pod) Workload {
	owner := api.ControllerOf(&pod.ObjectMeta)
	if owner == nil {
		return Workload{Namespace: pod.Namespace, Name: pod.Name}
	}
	const leastMinuteDigits = 8 // A CronJob appends the minutes since 1970 to the names of its Jobs.
	name, suffix, found := strings.CutLast(owner.Name, "-")
	isRevision := owner.Kind == "ReplicaSet" && (pod.Labels["pod-template-hash"] != "" || pod.Labels["rollouts-pod-template-hash"] != "")
	isRun := owner.Kind == "Job" && len(suffix) >= leastMinuteDigits && strings.Trim(suffix, "0123456789") == ""
	if !found || !isRevision && !isRun {
		name = owner.Name
	}
	return Workload{Kind: owner.Kind, Namespace: pod.Namespace, Name: name}
}

// Seen is what a dump shows of one workload's containers of an image. The fields are as in Image.
type Seen struct {
	Startup, ReadyIn, RunFor time.Duration
	ExitCode                 int32
	FailReadiness            bool
}

// With returns a copy of the image that behaves as it was seen to.
func (i *Image) With(s Seen) *Image {
	with := *i
	with.Startup, with.ReadyIn, with.RunFor, with.ExitCode, with.FailReadiness = s.Startup, s.ReadyIn, s.RunFor, s.ExitCode, s.FailReadiness
	return &with
}
