package format

import (
	"fmt"
	"slices"
	"time"

	"go.yaml.in/yaml/v3"
)

// Expectation is a CEL condition that the run must meet. Exactly one of always, eventually, finally and never is given.
type Expectation struct {
	Name       string   `json:"name,omitempty" jsonschema_description:"what is expected, in words"`
	Always     string   `json:"always,omitempty" jsonschema_description:"holds at every commit between from and until"`
	Never      string   `json:"never,omitempty" jsonschema_description:"holds at no commit between from and until"`
	Eventually string   `json:"eventually,omitempty" jsonschema_description:"holds within the time after the step, and then for stable; if it is true already when the time begins, it must be so when the time ends"`
	Finally    string   `json:"finally,omitempty" jsonschema_description:"holds when the run ends; for sums and rates over the whole run"`
	From       After    `json:"from,omitempty" jsonschema_description:"step at whose end it begins; the start of the run unless given"`
	Until      After    `json:"until,omitempty" jsonschema_description:"step at whose beginning it ends; the end of the run unless given"`
	After      After    `json:"after,omitempty" jsonschema_description:"step from whose end within counts"`
	Within     Duration `json:"within,omitempty" jsonschema_description:"until when eventually must hold; the end of the run unless given"`
	Stable     Duration `json:"stable,omitempty" jsonschema_description:"how long it must keep holding"`
	AllowEmpty bool     `json:"allowEmpty,omitempty" jsonschema_description:"it is meant that get and list may find nothing for the whole run; without it such an expectation fails, since a misspelt name or label looks the same"`
	View       string   `json:"view,omitempty" jsonschema_description:"an API server, e.g. apiserver-0, whose cache is read in place of the store"`

	OutsideFaults *OutsideFaults `json:"outsideFaults,omitempty" jsonschema_description:"judge it only outside of disturbances and their recovery time, without the requests, Events and failed pods of that time; {} takes the defaults"`

	ID   string `json:"-"`
	Line int    `json:"-"`
}

// OutsideFaults limits an expectation or a step to the time without disturbances. These are the steps with Disturbance, such as the
// faults and operations that a hunt adds, and those in Steps.
type OutsideFaults struct {
	Recovery    *Duration `json:"recovery,omitempty" jsonschema_description:"how long after the end of a disturbance nothing is judged; 2m unless given"`
	Steps       []string  `json:"steps,omitempty" jsonschema_description:"names of steps that are left out too; the scenario's other faults and operations count"`
	StopAtFirst bool      `json:"stopAtFirst,omitempty" jsonschema_description:"always, never and eventually: stop judging at the first disturbance in the window, because its effect lasts"`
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
	Objective  string            `json:"objective,omitempty" jsonschema_description:"in place of a metric: an objective of Kubernetes itself, as SIG Scalability defines it, with its bound: api-call-latency, pod-startup-latency or network-programming-latency"`
	Metric     string            `json:"metric,omitempty" jsonschema_description:"a metric's name; fauxkube list metrics has them all. unavailability_seconds is the replicas that workloads had available, still ask for and miss, times the seconds for which they do; its labels are kind, namespace and workload"`
	Labels     map[string]string `json:"labels,omitempty" jsonschema_description:"labels that its series must have"`
	Percentile float64           `json:"percentile,omitempty" jsonschema:"minimum=0,maximum=100" jsonschema_description:"of a histogram: 50, 90, 99"`
	Fault      string            `json:"fault,omitempty" jsonschema_description:"step that convergence_seconds counts from"`
	Max        Bound             `json:"max,omitempty" jsonschema_description:"a duration or a number"`
	Min        Bound             `json:"min,omitempty" jsonschema_description:"a duration or a number"`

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
		m.ID = ids.give(m.Objective, "measure", m.Metric+fmt.Sprint(m.Percentile)+m.Fault)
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
		if !m.Max.Set && !m.Min.Set && m.Objective == "" {
			d.fail(at, field, "has neither max nor min: want at least one")
		}
		d.stepExists(m.Fault, at, field+".fault")
	}
}
