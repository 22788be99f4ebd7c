package kubelet

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// await counts the result of a probe that waits in the queue of an application. TCP probes never do: the kernel accepts them.
func (n *probeWorker) await(a runtime.Application, status *corev1.PodStatus) {
	k, id, over := n.kubelet, n.id, false
	end := func(complaint string) {
		if over {
			return
		}
		over, n.waiting = true, false
		switch {
		case k.probes.workers[n.key] != n || n.id != id:
		case complaint == "":
			n.count(success)
		default:
			k.containerEvent(n.pod.pod, n.container, corev1.EventTypeWarning, "Unhealthy", fmt.Sprintf("%s probe failed: %s", probeNames[n.key.kind], complaint))
			n.count(failure)
		}
	}
	n.waiting = true
	k.process.After(n.timeout(), func() { end(n.timedOut(status)) })
	incarnation := k.process.Incarnation()
	a.Probe(func(ok bool) {
		complaint := ""
		switch {
		case k.process.Incarnation() != incarnation:
			return
		case !ok && n.spec.GRPC != nil:
			complaint = `service unhealthy (responded with "NOT_SERVING")`
		case !ok:
			complaint = "HTTP probe failed with statuscode: 503"
		}
		k.process.After(0, func() { end(complaint) })
	})
}
