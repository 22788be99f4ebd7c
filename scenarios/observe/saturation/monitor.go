// Package saturation finds out which part of a control plane ran out of what, and when.
//
// A Monitor looks at the cluster every two simulated seconds, between events, so that it costs nothing per request and cannot
// influence the run. Looks that find the same shortage form an episode, and episodes that last long enough are reported. Shorter ones
// are the bursts that every healthy cluster has. What was short before the first step is kept apart.
package saturation

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
)

const (
	period = 2 * time.Second
	// longestPause lets an episode continue after one look that found nothing.
	longestPause = period * 3 / 2
	// shortestEpisode is the time in which a leader must renew its lease, and in which kubelets renew theirs.
	shortestEpisode = 10 * time.Second
	// shortestThrottling is longer, because controllers use up their rate whenever a large workload starts: 600 pods at the default.
	shortestThrottling = 30 * time.Second
	// busyPercent is the share of their time above which cores count as used up.
	busyPercent = 90
	// slowFlush is what etcd's FAQ gives as the limit for the 99th percentile of flushes of the log.
	slowFlush = 10 * time.Millisecond
)

// Monitor watches one cluster.
type Monitor struct {
	cluster   *cluster.Cluster
	hosts     []*host.Machine
	throttles *client.Throttles
	// last is the time of the last look, and cpu what each machine had done by then.
	last sim.Time
	cpu  []cpuTimes

	// origin is when the steps began, and boot has the shortages until then.
	origin sim.Time
	boot   []reports.Saturation

	shortages []*shortage
	byKey     map[key]*shortage
}

// cpuTimes has the busy time of a machine's cores, and the time charged to each of its processes.
type cpuTimes struct {
	busy      time.Duration
	processes []time.Duration
}

// Watch begins to watch a cluster. It uses the simulation's probe.
func Watch(c *cluster.Cluster) *Monitor {
	s := c.Simulation()
	m := &Monitor{cluster: c, hosts: c.ControlPlane(), throttles: client.ThrottlesOf(s), last: s.Now(), byKey: map[key]*shortage{}}
	s.Probe(period, m.look)
	return m
}

// Begin ends the boot. A shortage that goes on counts only from now.
func (m *Monitor) Begin() {
	m.origin = m.cluster.Simulation().Now()
	m.boot, m.shortages, m.byKey = m.Report(), nil, map[key]*shortage{}
}

// Boot returns the shortages before Begin. Their times are negative.
func (m *Monitor) Boot() []reports.Saturation { return m.boot }

func (m *Monitor) look() {
	for i, machine := range m.hosts {
		m.lookAtCores(i, machine)
		m.lookAtSeats(i, machine)
		m.lookAtDisk(machine)
	}
	for i, machine := range m.cluster.BesideControlPlane() {
		m.lookAtCores(len(m.hosts)+i, machine)
	}
	m.throttles.Each(func(t client.Throttle) {
		if t.Process == m.cluster.Operator() { // The rate of a scenario's own requests is what it asks for.
			return
		}
		k := key{resource: reports.RateLimit, component: t.Process.Program(), machine: t.Process.Machine().Name()}
		if account, ok := strings.CutPrefix(t.User, "system:serviceaccount:kube-system:"); ok && account != k.component {
			k.part = account
		}
		e := m.found(k)
		e.limit, e.queue = float64(t.QPSMilli)/1000, max(e.queue, t.Waiting)
	})
	m.last = m.cluster.Simulation().Now()
}

func (m *Monitor) lookAtCores(index int, machine *host.Machine) {
	if index == len(m.cpu) {
		m.cpu = append(m.cpu, cpuTimes{})
	}
	before, busy := &m.cpu[index], machine.Busy()
	var e *episode
	if available := m.cluster.Simulation().Now().Sub(m.last) * time.Duration(machine.Cores()); busy-before.busy >= available/100*busyPercent {
		e = m.found(key{resource: reports.CPU, machine: machine.Name()})
		e.limit, e.wait = float64(machine.Cores()), max(e.wait, machine.Backlog())
		e.slowedBy = max(e.slowedBy, 1000-machine.Speed())
	}
	before.busy = busy
	for i, p := range machine.Processes() {
		if i == len(before.processes) {
			before.processes = append(before.processes, 0)
		}
		if e != nil {
			e.charge(p.Program(), p.CPU()-before.processes[i])
		}
		before.processes[i] = p.CPU()
	}
}

// lookAtDisk does not ask how busy the disk is: etcd flushes without a pause under any load, and writes more each time.
func (m *Monitor) lookAtDisk(machine *host.Machine) {
	if wait := machine.Disk().Backlog(); wait >= slowFlush && machine.Up() {
		e := m.found(key{resource: reports.Disk, component: "etcd", machine: machine.Name()})
		e.wait = max(e.wait, wait)
	}
}

func (m *Monitor) lookAtSeats(index int, machine *host.Machine) {
	for _, level := range m.cluster.PriorityLevels(index) {
		if level.Waiting > 0 {
			e := m.found(key{resource: reports.Seats, component: "kube-apiserver", machine: machine.Name(), part: level.Name})
			e.limit, e.queue = max(e.limit, float64(level.CurrentSeats)), max(e.queue, level.Waiting)
		}
	}
}

// found adds the time since the last look to the current episode of a shortage, which it returns.
func (m *Monitor) found(k key) *episode {
	s := m.byKey[k]
	if s == nil {
		s = &shortage{key: k}
		m.shortages, m.byKey[k] = append(m.shortages, s), s
	}
	now := m.cluster.Simulation().Now()
	if s.current.to == now { // Two clients of one process have the same user.
		return &s.current
	}
	since := max(m.last, m.origin)
	if s.current.lasted == 0 || since.Sub(s.current.to) > longestPause {
		s.past, s.current = s.total(), episode{from: since, count: 1}
	}
	s.current.to, s.current.lasted = now, s.current.lasted+now.Sub(since)
	return &s.current
}

// Report returns the shortages since Begin. If the boot has not ended, it returns those of the boot, which may be the reason.
// Causes come first: the resources are in the order of reports.Resources, and the longest shortage of each is the first.
func (m *Monitor) Report() (all []reports.Saturation) {
	for _, s := range m.shortages {
		if total := s.total(); total.count > 0 {
			all = append(all, total.report(s.key, m.origin))
		}
	}
	order := reports.Resources()
	slices.SortStableFunc(all, func(a, b reports.Saturation) int {
		return cmp.Or(cmp.Compare(slices.Index(order, a.Resource), slices.Index(order, b.Resource)), cmp.Compare(b.Seconds, a.Seconds))
	})
	return all
}
