package diagnosis

import (
	"fmt"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/judges"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/sim/host"
)

// staleAfter is how late changes must reach a component to count as unseen: longer than everything has to hold at a run's end.
const staleAfter = time.Minute

// watcher is a program that acts on what it watches.
type watcher struct {
	program string
	effect  string
}

// nodeWatchers run on every node.
var nodeWatchers = []watcher{
	{"kubelet", "pods stay as they are on its node"},
	{"kube-proxy", "requests from its node go to endpoints that may be gone"},
}

// staleComponents finds components that run and will never see what has changed, since a fault that nobody ends holds it back.
// Like those that have stopped, they leave everything as it looks.
func staleComponents(t *desired.Tracker, tolerated *judges.Tolerated) (findings []reports.Finding) {
	for _, c := range t.Components() {
		w := watcher{c.Program, c.Effect}
		var stale []*host.Process
		for _, p := range c.Processes {
			isBehind := isStale(t, p) || c.Program == "kube-apiserver" && t.Cluster.HoldsWatchCache(p)
			if isBehind && acts(t, &c, p) && !tolerated.Excuses(staticPod(p)) {
				stale = append(stale, p)
			}
		}
		findings = append(findings, w.report(stale, fmt.Sprintf("pod/kube-system/%s-*", c.Program))...)
	}
	for _, w := range nodeWatchers {
		var stale []*host.Process
		for _, m := range machines(t) {
			if p := m.Process(w.program); p != nil && isStale(t, p) && !excusesNode(t, tolerated, m) {
				stale = append(stale, p)
			}
		}
		findings = append(findings, w.report(stale, "node/*")...)
	}
	return findings
}

func isStale(t *desired.Tracker, p *host.Process) bool {
	return p.IsUp() && !p.Paused() && len(client.Unseen(p, staleAfter)) > 0
}

// acts reports whether a process does the work of its component: only the leader does, where there is one.
func acts(t *desired.Tracker, c *desired.Component, p *host.Process) bool {
	o, ok := t.Cluster.Store().Get(api.Leases, c.Lease)
	return c.Lease == "" || !ok || strings.HasPrefix(api.Deref(o.(*coordinationv1.Lease).Spec.HolderIdentity, ""), p.Machine().Name()+"_")
}

// report makes a finding of the processes of a program that are stale.
func (w *watcher) report(all []*host.Process, pattern string) []reports.Finding {
	if len(all) == 0 {
		return nil
	}
	var names []string
	var unseen []string
	var machines []reports.Ref
	for _, p := range all {
		names = append(names, p.Machine().Name())
		machines = append(machines, refs.To(api.Nodes, p.Machine().Name()))
		for _, r := range client.Unseen(p, staleAfter) {
			unseen = append(unseen, r.Name)
		}
	}
	slices.Sort(unseen)
	what := "any change"
	if unseen = slices.Compact(unseen); len(unseen) > 0 {
		what = "changes of " + format.Abridge(unseen)
	}
	return []reports.Finding{{
		Code: reports.CodeComponentBlind, Subject: w.program, Objects: machines, Object: w.program,
		Message: fmt.Sprintf("when the run ended, a fault still kept %s from %s, so that %s; acceptUnready: [%s] accepts that",
			what, format.Abridge(names), w.effect, pattern),
	}}
}

// machines are those of the control plane and of the nodes.
func machines(t *desired.Tracker) []*host.Machine {
	all := slices.Clone(t.Cluster.ControlPlane())
	for _, n := range t.Cluster.Nodes() {
		if n.Machine() != nil {
			all = append(all, n.Machine())
		}
	}
	return all
}

func excusesNode(t *desired.Tracker, tolerated *judges.Tolerated, m *host.Machine) bool {
	o, ok := t.Cluster.Store().Get(api.Nodes, m.Name())
	return ok && tolerated.Names(o)
}

// staticPod is the pod of a control-plane process. Those of a control plane without kubelets have the same names.
func staticPod(p *host.Process) *corev1.Pod {
	return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, Name: p.Program() + "-" + p.Machine().Name()}}
}

// Stopped finds components of the control plane that have stopped for good. Objects look as desired then because nobody looks at them.
func Stopped(t *desired.Tracker, tolerated *judges.Tolerated) (findings []reports.Finding) {
	for _, c := range t.Components() {
		why := t.WhyStopped(&c)
		if !why.Found() {
			continue
		}
		if !excused(&c, tolerated) {
			findings = append(findings, reports.Finding{
				Code: reports.CodeComponentStopped, Reason: why.Reason, Subject: c.Program, Objects: staticPods(&c), Object: c.Program,
				Message: fmt.Sprintf("%s when the run ended, so that %s; acceptUnready: [pod/kube-system/%s-*] accepts that",
					why.Text, c.Effect, c.Program),
			})
		}
		if c.StopsOthers() {
			break
		}
	}
	return findings
}

// excused reports whether the static pods of all processes that do not work are tolerated.
func excused(c *desired.Component, tolerated *judges.Tolerated) bool {
	return !slices.ContainsFunc(c.Processes, func(p *host.Process) bool { return !tolerated.Excuses(staticPod(p)) })
}

// staticPods returns the static pods of a component.
func staticPods(c *desired.Component) (all []reports.Ref) {
	for _, p := range c.Processes {
		all = append(all, refs.Of(staticPod(p)))
	}
	return all
}
