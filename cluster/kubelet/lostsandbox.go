package kubelet

import (
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/sim/marks"
)

// lostSandbox marks the bug that the library's scenario lost-sandbox shows (kubernetes 118321). This file only observes it.
var lostSandbox = marks.New("kubelet: a pod that has not finished gets no new sandbox")

// recordLostSandbox records that a pod which has not finished is left without a sandbox. A container that still runs is about to be
// killed, which can end the pod. Without one, nothing changes any more.
func (r *round) recordLostSandbox() {
	sandbox := r.rt.Sandbox()
	if r.actions.createSandbox || sandbox == nil || sandbox.Ready || len(r.rt.Running()) > 0 {
		return
	}
	k, pod := r.worker.kubelet, r.worker.pod
	lostSandbox.Reach(k.process)
	k.decide(pod, decision.Decision{
		Effect: decision.Refuses, Reason: "SandboxLost", Text: "lost its sandbox before it had finished, and gets no new one",
		Inputs: []decision.Input{decision.Field(decision.Of(pod), "spec.restartPolicy")},
		Advice: "use restartPolicy OnFailure, or set activeDeadlineSeconds in the pod's spec",
	})
}
