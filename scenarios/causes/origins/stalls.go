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
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/trails"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

// stallQuestions asks why a component has not acted at all.
type stallQuestions struct {
	*inquiry
	inputs *inputQuestions
	pods   *podQuestions
}

// Programs of the control plane.
const (
	apiServer         = "kube-apiserver"
	controllerManager = "kube-controller-manager"
	scheduler         = "kube-scheduler"
	proxy             = "kube-proxy"
)

// patience is the time after which it is unusual that a component has not acted.
const patience = 5 * time.Second

// election is how long the control plane may need to replace a process that was killed.
const election = 30 * time.Second

// stalled says why a program has not acted between two times. It is nil if nothing has kept it from that.
func (q *stallQuestions) stalled(program string, from, to sim.Time) *trails.Trail {
	if to.Sub(from) < patience {
		return nil
	}
	lease := decision.Named(api.Leases, metav1.NamespaceSystem, program)
	if d := q.Decided(lease, decision.Write, max(to.Add(-election), q.Began), to, anyEffect); d != nil {
		return q.inputs.explain(d, nil).Continued(trails.Link{At: d.At, Text: program + " had no leader"})
	}
	text := program + " could not work"
	h := q.longestHarm(from, to, func(h *past.Harm) bool { return q.stops(h, program) })
	if broken := q.brokenComponent(program, to); h == nil && broken != nil {
		return broken.Then(trails.Link{At: to, Text: text}).Lasting(true)
	}
	if h == nil {
		failed := q.apiFailed(from, to)
		text = "the API did not work"
		h = q.longestHarm(from, to, func(h *past.Harm) bool { return h.Aspects&decision.Cache != 0 || failed && q.hitsControlPlane(h) })
	}
	return q.beginningWith(h).Continued(trails.Link{At: from, Text: text}).Lasting(true)
}

// brokenComponent says why the static pods of a program do not run. It is nil if one does, or if no reason is known.
func (q *stallQuestions) brokenComponent(program string, at sim.Time) (found *trails.Trail) {
	selector := labels.SelectorFromSet(labels.Set{"component": program})
	for _, pod := range api.Items[*corev1.Pod](q.List(api.Pods, metav1.NamespaceSystem, selector, at)) {
		if q.Serves(pod, at) {
			return nil
		}
		if end := q.pods.lastEnd(pod, at); end.Known() {
			found = trails.Newest(found, end)
		}
	}
	return found
}

// apiFailed reports whether a tenth of the requests between two times have got no answer, an error of the server, or a late commit.
func (q *stallQuestions) apiFailed(from, to sim.Time) bool {
	if !q.HasLog() {
		return false
	}
	sent, failed := 0, 0
	for c := sim.Cause(q.Log.Len()); c > 0 && q.Log.Entry(c).Time >= from; c-- {
		e := q.Log.Entry(c)
		if e.Verb == "" || e.Time > to.Add(-time.Second) {
			continue
		}
		sent++
		v := q.ByRevision[e.Revision]
		if e.Status == 0 || e.Status >= http.StatusInternalServerError || v != nil && v.At.Sub(e.Time) > time.Second {
			failed++
		}
	}
	return 10*failed >= sent
}

// stalledOn is stalled for the kubelet and the container runtime of a node.
func (q *stallQuestions) stalledOn(node string, from, to sim.Time) *trails.Trail {
	if to.Sub(from) < patience {
		return nil
	}
	h := q.longestHarm(from, to, func(h *past.Harm) bool {
		return slices.ContainsFunc(h.Processes, func(p past.Process) bool { return p.Machine == node && isOfNode(p.Program) })
	})
	return q.beginningWith(h).Lasting(true)
}

func isOfNode(program string) bool {
	return !slices.Contains([]string{apiServer, controllerManager, scheduler, proxy, "etcd"}, program)
}

// longestHarm returns the harm that covers most of a time, or the latest of those. It is nil unless one covers a third of it.
func (q *stallQuestions) longestHarm(from, to sim.Time, counts func(*past.Harm) bool) (found *past.Harm) {
	most := to.Sub(from) / 3
	for i := range q.Harms {
		h := &q.Harms[i]
		end := to
		if h.To < to {
			end = min(h.To.Add(election), to)
		}
		if covered := end.Sub(max(h.From, from)); covered >= most && covered > 0 && counts(h) {
			found, most = h, covered
		}
	}
	return found
}

// stops reports whether a harm has hit a program. Of several processes, it must have hit the leader or all.
func (q *stallQuestions) stops(h *past.Harm, program string) bool {
	var machines []string
	for _, p := range h.Processes {
		if p.Program == program {
			machines = append(machines, p.Machine)
		}
	}
	lease, hasLeader := q.Get(decision.Named(api.Leases, metav1.NamespaceSystem, program), q.Now).(*coordinationv1.Lease)
	if !hasLeader || len(machines) == 0 || h.To < q.Now || len(machines) >= len(q.Cluster.ControllerManagerProcesses()) {
		return len(machines) > 0
	}
	leader, _, _ := strings.Cut(api.Deref(lease.Spec.HolderIdentity, ""), "_")
	return slices.Contains(machines, leader)
}

// hitsControlPlane reports whether a harm has hit the store, an API server, or one of their hosts.
func (q *stallQuestions) hitsControlPlane(h *past.Harm) bool {
	const ofMachines = decision.Power | decision.Packets | decision.Latency | decision.CPU | decision.Disk
	switch {
	case h.Aspects&decision.Store != 0, h.Aspects == decision.Program && len(h.Processes)+len(h.Objects) == 0:
		return true
	case h.Aspects&ofMachines == 0:
		return slices.ContainsFunc(h.Processes, func(p past.Process) bool { return p.Program == apiServer })
	}
	return slices.ContainsFunc(q.Cluster.ControlPlane(), func(m *host.Machine) bool { return q.harms.HitsNode(h, m.Name(), h.From) })
}
