package origins

import (
	"net/http"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Programs of the control plane.
const (
	apiServer         = "kube-apiserver"
	controllerManager = "kube-controller-manager"
	scheduler         = "kube-scheduler"
	proxy             = "kube-proxy"
)

// stallThreshold is the time after which it is unusual that a component has not acted.
const stallThreshold = 5 * time.Second

// failoverTime is how long the control plane may need to replace a process that was killed.
const failoverTime = 30 * time.Second

// whyStalled says why a program has not acted between two times. It is nil if nothing has kept it from that.
func (t *Tracer) whyStalled(program string, from, to sim.Time) *chain {
	if to.Sub(from) < stallThreshold {
		return nil
	}
	lease := decision.Named(api.Leases, metav1.NamespaceSystem, program)
	if d := t.Decided(lease, decision.Write, max(to.Add(-failoverTime), t.Began), to, anyEffect); d != nil {
		return t.explain(d, nil).thenIfAny(link{At: d.At, Text: program + " had no leader"})
	}
	text := program + " could not work"
	h := t.longestDisturbance(from, to, func(h *past.Disturbance) bool { return t.stops(h, program) })
	if broken := t.whyComponentDown(program, to); h == nil && broken != nil {
		return broken.then(link{At: to, Text: text}).withLasts(true)
	}
	if h == nil {
		failed := t.apiFailed(from, to)
		text = "the API did not work"
		h = t.longestDisturbance(from, to, func(h *past.Disturbance) bool {
			return h.Aspects&decision.Cache != 0 || failed && t.hitsControlPlane(h)
		})
	}
	return t.fromDisturbance(h).thenIfAny(link{At: from, Text: text}).withLasts(true)
}

// whyComponentDown says why the static pods of a program do not run. It is nil if one does, or if no reason is known.
func (t *Tracer) whyComponentDown(program string, at sim.Time) (found *chain) {
	selector := labels.SelectorFromSet(labels.Set{"component": program})
	for _, pod := range api.Items[*corev1.Pod](t.List(api.Pods, metav1.NamespaceSystem, selector, at)) {
		if t.Serves(pod, at) {
			return nil
		}
		if end := t.whyContainerEnded(pod, at); end.hasSource() {
			found = newest(found, end)
		}
	}
	return found
}

// apiFailed reports whether a tenth of the requests between two times have got no answer, an error of the server, or a late commit.
func (t *Tracer) apiFailed(from, to sim.Time) bool {
	if !t.HasLog() {
		return false
	}
	sent, failed := 0, 0
	for c := sim.Cause(t.Log.Len()); c > 0 && t.Log.Entry(c).Time >= from; c-- {
		e := t.Log.Entry(c)
		if e.Verb == "" || e.Time > to.Add(-time.Second) {
			continue
		}
		sent++
		v := t.ByRevision[e.Revision]
		if e.Status == 0 || e.Status >= http.StatusInternalServerError || v != nil && v.At.Sub(e.Time) > time.Second {
			failed++
		}
	}
	return 10*failed >= sent
}

// whyNodeStalled is whyStalled for the kubelet and the container runtime of a node.
func (t *Tracer) whyNodeStalled(node string, from, to sim.Time) *chain {
	if to.Sub(from) < stallThreshold {
		return nil
	}
	h := t.longestDisturbance(from, to, func(h *past.Disturbance) bool {
		return slices.ContainsFunc(h.Processes, func(p past.Process) bool { return p.Machine == node && isOfNode(p.Program) })
	})
	return t.fromDisturbance(h).withLasts(true)
}

func isOfNode(program string) bool {
	return !slices.Contains([]string{apiServer, controllerManager, scheduler, proxy, "etcd"}, program)
}

// longestDisturbance returns the disturbance that covers most of a time, or the latest of those. It is nil unless one covers a third of it.
func (t *Tracer) longestDisturbance(from, to sim.Time, counts func(*past.Disturbance) bool) (found *past.Disturbance) {
	most := to.Sub(from) / 3
	for i := range t.Disturbances {
		h := &t.Disturbances[i]
		end := to
		if h.To < to {
			end = min(h.To.Add(failoverTime), to)
		}
		if covered := end.Sub(max(h.From, from)); covered >= most && covered > 0 && counts(h) {
			found, most = h, covered
		}
	}
	return found
}

// stops reports whether a disturbance has hit a program. Of several processes, it must have hit the leader or all.
func (t *Tracer) stops(h *past.Disturbance, program string) bool {
	var machines []string
	for _, p := range h.Processes {
		if p.Program == program {
			machines = append(machines, p.Machine)
		}
	}
	lease, hasLeader := t.Get(decision.Named(api.Leases, metav1.NamespaceSystem, program), t.Now).(*coordinationv1.Lease)
	if !hasLeader || len(machines) == 0 || h.To < t.Now || len(machines) >= len(t.Cluster.ControllerManagerProcesses()) {
		return len(machines) > 0
	}
	leader, _, _ := strings.Cut(api.Deref(lease.Spec.HolderIdentity, ""), "_")
	return slices.Contains(machines, leader)
}

// hitsControlPlane reports whether a disturbance has hit the store, an API server, or one of their hosts.
func (t *Tracer) hitsControlPlane(h *past.Disturbance) bool {
	const ofMachines = decision.Power | decision.Packets | decision.Latency | decision.CPU | decision.Disk
	switch {
	case h.Aspects&decision.Store != 0, h.Aspects == decision.Program && len(h.Processes)+len(h.Objects) == 0:
		return true
	case h.Aspects&ofMachines == 0:
		return slices.ContainsFunc(h.Processes, func(p past.Process) bool { return p.Program == apiServer })
	}
	return slices.ContainsFunc(t.Cluster.ControlPlane(), func(m *host.Machine) bool { return t.HitsNode(h, m.Name(), h.From) })
}
