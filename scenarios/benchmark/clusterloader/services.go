package clusterloader

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kubeproxy"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/sim"
)

// The phases of Services after created.
const (
	assigned = iota + 1
	reachable
	deleting
	deleted
)

// codeReachability is the code of the note that says how ServiceCreationLatency reaches a Service.
const codeReachability reports.Code = "service-reachability"

// serviceTypes has the transitions that ServiceCreationLatency reports for each type.
var serviceTypes = []struct {
	name        corev1.ServiceType
	transitions []transition
}{
	{corev1.ServiceTypeClusterIP, []transition{{"create_to_available_clusterip", created, reachable}}},
	{corev1.ServiceTypeNodePort, []transition{{"create_to_available_nodeport", created, reachable}}},
	{corev1.ServiceTypeLoadBalancer, []transition{
		{"create_to_assigned_loadbalancer", created, assigned}, {"assigned_to_available_loadbalancer", assigned, reachable},
		{"create_to_available_loadbalancer", created, reachable}, {"delete_loadbalancer", deleting, deleted},
	}},
}

// serviceCreation is ServiceCreationLatency. Upstream runs curl in a pod until it succeeds, once a second. Here a Service is reachable when
// the rules on a node forward its address to a pod.
type serviceCreation struct {
	watch
	settings *call
	node     *cluster.Node
	byType   map[corev1.ServiceType]*timelines
	// unreached are the Services that have their address and have not been reached.
	unreached []unreached
}

type unreached struct {
	timeline   *timeline
	connection kubeproxy.Connection
}

func (m *serviceCreation) execute(t *sim.Task, d *driver, c *call) error {
	if c.Action == "start" && !m.running() {
		nodes := d.run.Cluster.Nodes()
		if i := slices.IndexFunc(nodes, func(n *cluster.Node) bool { return n.Proxy() != nil }); i >= 0 {
			m.node = nodes[i]
		}
	}
	switch {
	case m.node == nil:
		if c.Action == "waitForReady" || c.Action == "waitForDeletion" {
			d.run.NotChecked(benchmark.Check(c.method))
		}
		return notMeasured("no node has a kube-proxy")
	case c.Action == "start" && m.running():
		return nil
	case c.Action == "start":
		return m.begin(t, d, c)
	case c.Action == "waitForReady":
		if m.settings.CheckIngress {
			d.run.NotChecked(checkIngresses)
		}
		return m.await(t, d, reachable, "reachable")
	case c.Action == "waitForDeletion":
		return m.await(t, d, deleted, "deleted")
	}
	data, found := perfData{Version: "1.0"}, false
	for _, kind := range serviceTypes {
		all := m.byType[kind.name].all
		data.DataItems = append(data.DataItems, transitionData(kind.transitions, all).DataItems...)
		found = d.recordTransitions(c, kind.transitions, all) || found
	}
	d.summary("ServiceCreationLatency_"+c.identifier, data)
	if !found {
		return notMeasured("none of its Services got an address or became reachable")
	}
	return nil
}

func (m *serviceCreation) begin(t *sim.Task, d *driver, c *call) error {
	m.settings, m.byType = c, map[corev1.ServiceType]*timelines{}
	for _, kind := range serviceTypes {
		m.byType[kind.name] = new(timelines)
	}
	if c.CheckIngress {
		d.run.Note(benchmark.NotMeasured(c.title()+" of Ingresses", notProvided))
	}
	d.run.Note(reports.Note{
		Kind: reports.Assumed, Code: codeReachability,
		Message: "ServiceCreationLatency counts a Service as reachable when the rules of a node forward it to a ready pod; no request is sent",
	})
	d.every(time.Second, func() {
		m.unreached = slices.DeleteFunc(m.unreached, func(u unreached) bool {
			if m.reaches(u.connection) {
				u.timeline.reach(reachable, d.now())
			}
			return u.timeline[reachable] != 0 || u.timeline[deleted] != 0
		})
	})
	return m.start(t, d, api.Services, c.selection, func(old, now api.Object) { m.see(d, cmp.Or(now, old).(*corev1.Service), now == nil) })
}

func (m *serviceCreation) reaches(c kubeproxy.Connection) bool {
	proxy := m.node.Proxy()
	if proxy == nil {
		return false
	}
	c.Protocol = corev1.ProtocolTCP
	_, verdict := proxy.Table().Candidates(c, m.node.Name, m.node.Zone())
	return verdict == kubeproxy.Forward
}

func (m *serviceCreation) see(d *driver, s *corev1.Service, gone bool) {
	if m.byType[s.Spec.Type] == nil || len(s.Spec.Ports) == 0 {
		return
	}
	l, _ := m.byType[s.Spec.Type].of(s)
	l.reach(created, d.sinceStart(s.CreationTimestamp.Time))
	if gone {
		if s.DeletionTimestamp != nil {
			l.reach(deleting, d.sinceStart(s.DeletionTimestamp.Time))
		}
		l.reach(deleted, d.now())
		return
	}
	port := s.Spec.Ports[0]
	c := kubeproxy.Connection{Address: s.Spec.ClusterIP, Port: port.Port}
	switch addresses := s.Status.LoadBalancer.Ingress; {
	case l[assigned] != 0 || s.Spec.Type == corev1.ServiceTypeLoadBalancer && len(addresses) == 0:
		return
	case s.Spec.Type == corev1.ServiceTypeLoadBalancer:
		c.Address = cmp.Or(addresses[0].IP, c.Address)
	case s.Spec.Type == corev1.ServiceTypeNodePort:
		c = kubeproxy.Connection{NodePort: true, Port: port.NodePort}
	}
	l.reach(assigned, d.now())
	m.unreached = append(m.unreached, unreached{l, c})
}

// await looks every 10 s whether all Services have reached a phase.
func (m *serviceCreation) await(t *sim.Task, d *driver, phase int, word string) error {
	missing := func() (n int) {
		for _, kind := range serviceTypes {
			for _, l := range m.byType[kind.name].all {
				if l[phase] == 0 {
					n++
				}
			}
		}
		return n
	}
	if timeout := api.Deref(m.settings.WaitTimeout, 10*time.Minute); !d.poll(t, 10*time.Second, timeout, func() bool { return missing() == 0 }) {
		return fmt.Errorf("%d Services are not %s after %v", missing(), word, timeout)
	}
	return nil
}
