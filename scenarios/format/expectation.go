package format

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"go.yaml.in/yaml/v3"
)

// Expectation is a CEL condition that the run must meet. Exactly one of always, eventually, finally and never is given.
type Expectation struct {
	Name       string   `json:"name,omitempty" jsonschema_description:"What is expected, in your own words. Reports and baselines identify the expectation by it."`
	Always     string   `json:"always,omitempty" jsonschema_description:"An expression that must be true all the time between from and until."`
	Never      string   `json:"never,omitempty" jsonschema_description:"An expression that must be false all the time between from and until."`
	Eventually string   `json:"eventually,omitempty" jsonschema_description:"An expression that must become true by the deadline that after and within set. If it is already true at the start, it must also be true at the deadline."`
	Finally    string   `json:"finally,omitempty" jsonschema_description:"An expression that must be true when the run ends. Use it for totals and rates."`
	From       After    `json:"from,omitempty" jsonschema_description:"With always and never: start checking when this step ends. Default: the start of the run."`
	Until      After    `json:"until,omitempty" jsonschema_description:"With always and never: stop checking when this step begins. Default: the end of the run."`
	After      After    `json:"after,omitempty" jsonschema_description:"With eventually: start checking when this step ends. Default: the start of the run."`
	Within     Duration `json:"within,omitempty" jsonschema_description:"With eventually: the time that the expression has to become true. Default: until the end of the run."`
	Stable     Duration `json:"stable,omitempty" jsonschema_description:"With eventually: how long the expression must then stay true."`
	AllowEmpty bool     `json:"allowEmpty,omitempty" jsonschema_description:"Let the expectation hold even if get and list never find an object. By default it fails then, because the usual cause is a misspelt name or label."`
	View       string   `json:"view,omitempty" jsonschema_description:"Read the watch cache of this API server, such as apiserver-0, instead of etcd."`

	OutsideFaults *OutsideFaults `json:"outsideFaults,omitempty" jsonschema_description:"Do not check the expectation during the faults and operations that a hunt adds, or during the recovery from them. Requests, Events and failed pods of that time do not count. Write {} for the defaults."`

	ID   string `json:"-"`
	Line int    `json:"-"`
	// Extensible marks Within as a default that the user did not choose. It is extended while something makes progress or is due.
	Extensible bool `json:"-"`
}

// OutsideFaults limits an expectation or a step to the time without disturbances. These are the steps with Disturbance, such as the
// faults and operations that a hunt adds, and those in Steps.
type OutsideFaults struct {
	Recovery    *Duration `json:"recovery,omitempty" jsonschema_description:"How long checking stays suspended after a fault or operation has ended. Default: 2m."`
	Steps       []string  `json:"steps,omitempty" jsonschema_description:"Steps of the scenario that also suspend checking. Its other steps do not."`
	StopAtFirst bool      `json:"stopAtFirst,omitempty" jsonschema_description:"With always, never and eventually: do not resume checking after the first suspension. Use it if a fault has lasting effects."`
}

// DefaultRecovery covers the 50 s after which the loss of a node shows, the election of new leaders, and the start of pods.
const DefaultRecovery = 2 * time.Minute

// RecoveryTime returns Recovery or its default.
func (o *OutsideFaults) RecoveryTime() time.Duration {
	if o.Recovery == nil {
		return DefaultRecovery
	}
	return o.Recovery.Duration()
}

// Measure is a limit on the value that a metric has at the end of the run.
type Measure struct {
	Objective  string            `json:"objective,omitempty" jsonschema_description:"Instead of metric: a service level objective of SIG Scalability, with its usual limit. One of api-call-latency, pod-startup-latency and network-programming-latency."`
	Metric     string            `json:"metric,omitempty" jsonschema_description:"The name of a metric. See fauxkube list metrics."`
	Labels     map[string]string `json:"labels,omitempty" jsonschema_description:"Use only the series of the metric that have these labels. The latencies of pods, convergence and unavailability have the labels kind, namespace and workload."`
	Selector   string            `json:"selector,omitempty" jsonschema_description:"With the latencies of pods, convergence and unavailability: a label selector for the pods that count, such as app=web."`
	From       After             `json:"from,omitempty" jsonschema_description:"Start measuring when this step ends. A pod counts if it is created from the step's first change on, or with a pause or after a step that only waits, from that time on. Default: the start of the run."`
	Until      After             `json:"until,omitempty" jsonschema_description:"Stop measuring when this step begins. Default: the end of the run."`
	Percentile float64           `json:"percentile,omitempty" jsonschema:"minimum=0,maximum=100" jsonschema_description:"For a histogram: the percentile to limit, such as 99."`
	Fault      string            `json:"fault,omitempty" jsonschema_description:"With convergence_seconds: the step or group from whose first change the time is measured. It need not be a fault, but must change something. With repair_convergence_seconds: the step whose fault is repaired. Without it, the longest convergence counts. With step_seconds: the step or group whose duration is measured."`
	Max        Bound             `json:"max,omitempty" jsonschema_description:"The highest value that is allowed: a number in the metric's unit, or a duration if that unit is seconds or replica-seconds. Without max and min, the value is only shown."`
	Min        Bound             `json:"min,omitempty" jsonschema_description:"The lowest value that is allowed, written like max."`

	ID   string `json:"-"`
	Line int    `json:"-"`
}

// Complete returns a copy of a scenario with everything that Decode derives from the text: the IDs of expectations and measures,
// and the text itself if there is none. A scenario that was built or changed as a value must be completed before it runs.
func (s *Scenario) Complete() *Scenario {
	c := *s
	c.Spec.Expect, c.Spec.Measure = slices.Clone(s.Spec.Expect), slices.Clone(s.Spec.Measure)
	c.Spec.setIDs()
	if c.Source == nil {
		c.Source = Encode(s)
	}
	return &c
}

func (s *Spec) setIDs() {
	ids := idGiver{}
	for i := range s.Expect {
		e := &s.Expect[i]
		e.ID = ids.give(e.Name, "expect", e.Always+e.Never+e.Eventually+e.Finally)
	}
	for i := range s.Measure {
		m := &s.Measure[i]
		content := m.Metric + fmt.Sprint(m.Percentile) + m.Fault + m.From.String() + m.Until.String() + m.Selector
		if ids[m.Objective]++; m.Objective != "" && ids[m.Objective] == 1 {
			m.ID = m.Objective
		} else {
			m.ID = ids.give("", cmp.Or(m.Objective, "measure"), content)
		}
	}
}

func (d *decoder) validateExpectations(s *Scenario) {
	for i := range s.Spec.Expect {
		e := &s.Spec.Expect[i]
		field := fmt.Sprintf("spec.expect[%d]", i)
		at := &yaml.Node{Line: e.Line}
		given := 0
		for _, text := range []string{e.Always, e.Never, e.Eventually, e.Finally} {
			if text != "" {
				given++
			}
		}
		if given != 1 {
			d.fail(at, field, "has %d of always, never, eventually and finally: want exactly one", given)
		}
		if e.Eventually == "" && (e.Within != 0 || e.Stable != 0) {
			d.fail(at, field, "within and stable belong to eventually")
		}
		if e.Eventually != "" && (e.From.Step != "" || e.Until.Step != "") {
			d.fail(at, field, "from and until belong to always and never: eventually has after and within")
		}
		if (e.Always != "" || e.Never != "") && e.After.Step != "" {
			d.fail(at, field, "after belongs to eventually: always and never have from and until")
		}
		if e.Finally != "" && (e.From.Step != "" || e.Until.Step != "" || e.After.Step != "") {
			d.fail(at, field, "finally is about the end of the run: it has no from, until or after")
		}
		for _, ref := range []struct {
			name string
			to   After
		}{{"from", e.From}, {"until", e.Until}, {"after", e.After}} {
			d.stepExists(ref.to.Step, at, field+"."+ref.name)
		}
	}
}

func (d *decoder) stepExists(name string, at *yaml.Node, field string) {
	if name != "" && !d.steps[name] && !d.hopeless() {
		d.fail(at, field, "no step is called %q%s", name, suggestStep(name, d.steps))
	}
}

func (d *decoder) validateMeasures(s *Scenario) {
	for i := range s.Spec.Measure {
		m := &s.Spec.Measure[i]
		field := fmt.Sprintf("spec.measure[%d]", i)
		at := &yaml.Node{Line: m.Line}
		if m.Metric == "" && m.Objective == "" {
			d.fail(at, field+".metric", "want a metric's name")
		}
		d.stepExists(m.Fault, at, field+".fault")
		d.stepExists(m.From.Step, at, field+".from")
		d.stepExists(m.Until.Step, at, field+".until")
	}
}
