package kubelet

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api/outlook"
	"github.com/fauxkube/fauxkube/cluster/kubelet/podstatus"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// dependent returns an application if its answer to the probe depends on other programs, and otherwise nil. a may be nil. TCP probes
// depend on nothing, because the kernel accepts them.
func (n *probeWorker) dependent(a runtime.Application) runtime.Dependent {
	d, ok := a.(runtime.Dependent)
	if !ok || n.spec.TCPSocket != nil {
		return nil
	}
	if _, needs := d.Needs(n.key.kind); !needs {
		return nil
	}
	return d
}

// check waits for an application that asks other programs. Unless the probe is a command, it needs a free worker first.
func (p *waitingProbe) check(d runtime.Dependent) {
	n := p.worker
	limit := n.timeout() - time.Nanosecond // The application finds the call that is too slow before the probe fails.
	if n.spec.Exec != nil || !d.Overloaded() {
		p.queue(func(done func(ok bool)) { d.Check(n.key.kind, limit, done) })
		return
	}
	p.queue(func(done func(ok bool)) {
		d.Probe(func(ok bool) {
			if !ok {
				done(false)
				return
			}
			d.Check(n.key.kind, limit, done)
		})
	})
}

// outlookOfNeeds reports when a probe that depends on other programs will have followed them. Its next answers cannot be foreseen, so
// it must have run often enough for either threshold since the container started, and since the cluster last changed.
func (n *probeWorker) outlookOfNeeds(c *corev1.ContainerStatus, visit func(outlook.Due)) {
	k := n.kubelet
	d := n.dependent(k.runtime.Application(n.key.pod, strings.TrimPrefix(c.ContainerID, podstatus.ContainerID(""))))
	if d == nil {
		return
	}
	const what = "passes or fails a probe that depends on other pods"
	lag, _ := d.Needs(n.key.kind)
	tries := max(n.spec.FailureThreshold, n.spec.SuccessThreshold) + 1
	takes := time.Duration(tries) * max(n.period(), n.timeout())
	age := k.process.Wall().Time().Sub(c.State.Running.StartedAt.Time)
	visit(outlook.Due{Container: c.Name, In: time.Duration(n.spec.InitialDelaySeconds)*time.Second - age + takes, What: what})
	visit(outlook.Due{Container: c.Name, In: takes, What: what, AfterChange: true})
	visit(outlook.Due{Container: c.Name, In: lag + takes, What: what, AfterChange: true}) // This one may be beyond the run's limit.
	if last := n.tally.last; last != unknown && last != k.probes.results[resultKey{n.id, n.key.kind}] {
		visit(outlook.Due{Container: c.Name, In: takes, What: what})
	}
}
