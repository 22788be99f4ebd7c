package generated

import (
	"fmt"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// judgement draws expectations and measures. Whether they hold does not matter.
func (d *draft) judgement() {
	if !d.store && d.oneIn(2) {
		for range d.number(1, 2) {
			d.spec.Expect = append(d.spec.Expect, d.expectation())
		}
	}
	if d.oneIn(4) {
		d.spec.Measure = []format.Measure{d.measure()}
	}
}

func (d *draft) expectation() format.Expectation {
	condition := pick(d, "list('Pod', 'default').size() < 100", "list('Node', '').exists(n, n.spec.unschedulable)",
		"events().all(e, e.reason != 'Killing')", "list('Pod', '', 'app').all(p, p.status.phase != 'Failed')", "now > timestamp('2020-01-01T00:00:00Z')")
	var e format.Expectation
	if d.maybe() {
		e.Name = "what is expected"
	}
	if d.maybe() {
		e.View = "apiserver-0"
	}
	e.AllowEmpty = d.maybe()
	kind := pick(d, "always", "never", "eventually", "finally")
	if len(d.names) > 0 {
		if d.oneIn(4) {
			condition = fmt.Sprintf("since('%s') < duration('1m')", pick(d, d.names...))
		}
		d.window(&e, kind)
	}
	if d.oneIn(4) {
		e.OutsideFaults = d.outsideFaults()
		e.OutsideFaults.StopAtFirst = kind != "finally" && d.maybe()
	}
	switch kind {
	case "always":
		e.Always = condition
	case "never":
		e.Never = condition
	case "finally":
		e.Finally = condition
	case "eventually":
		e.Eventually = condition
		if d.maybe() {
			e.Within = minutes(1)
		}
		if d.maybe() {
			e.Stable = seconds(10)
		}
	}
	return e
}

// window draws the steps between which an expectation holds.
func (d *draft) window(e *format.Expectation, kind string) {
	if kind == "finally" {
		return
	}
	step := func() format.After { return format.After{Step: pick(d, d.names...), Pause: seconds(pick(d, 0, 5))} }
	if kind == "eventually" {
		if after := step(); d.maybe() {
			e.After = after
		}
		return
	}
	from, until := step(), step()
	if d.maybe() {
		e.From = from
	}
	if d.maybe() {
		e.Until = until
	}
}

func (d *draft) measure() format.Measure {
	if d.rarely() {
		return format.Measure{Objective: pick(d, "api-call-latency", "pod-startup-latency", "network-programming-latency")}
	}
	m := pick(d, format.Measure{Max: bound(10)}, format.Measure{Min: bound(1)}, format.Measure{Max: bound(.5), Min: bound(0)})
	if len(d.names) > 0 && d.oneIn(2) {
		step := pick(d, d.spec.Steps...)
		if m.Metric, m.Fault = "step_seconds", step.Name; !hasConvergence(step) {
			return m
		}
		m.Metric = "convergence_seconds"
		if d.oneIn(4) {
			m.From, m.Until = format.After{Step: d.names[0]}, format.After{Step: m.Fault, Pause: seconds(5)}
			m.Fault, m.Selector = "", "app"
		}
		return m
	}
	m.Metric = "etcd_disk_wal_fsync_duration_seconds"
	if d.maybe() {
		m.Percentile = 99
	}
	if d.maybe() {
		m.Labels = map[string]string{"member": "cp-0"}
	}
	return m
}

// hasConvergence is false for the kinds of steps that may only read or wait.
func hasConvergence(s format.Step) bool {
	switch s.Do.(type) {
	case steps.Chaos, steps.Nodes, steps.Workload, steps.Demand, steps.Requests, steps.ReplacePods:
		return true
	}
	return s.Manifest != ""
}

func bound(value float64) format.Bound { return format.Bound{Value: value, Set: true} }

func (d *draft) outsideFaults() *format.OutsideFaults {
	o := &format.OutsideFaults{}
	if d.maybe() {
		o.Recovery = new(seconds(10))
	}
	if len(d.names) > 0 && d.maybe() {
		o.Steps = []string{pick(d, d.names...)}
	}
	return o
}
