package figures

import (
	"fmt"
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
)

// This file has the raw numbers of the parts of a report that only some runs have.

func (c *numbers) boot() {
	if b := c.run.Boot; b != nil {
		c.row("boot", "duration", "", nil, b.Seconds, "s")
		c.row("boot", "requests", "", nil, float64(b.Requests), "")
		c.row("boot", "latency of API calls", "p99", nil, b.APICallP99, "ms")
		c.row("boot", "cpu", "", nil, b.CPUSeconds, "s")
		c.row("boot", "fsyncs", "", nil, float64(b.Fsyncs), "")
	}
}

func (c *numbers) controllers() {
	for _, k := range c.run.Controllers {
		c.counts("controllers", k.Image, []namedCount{
			{"starts", int64(k.Starts)}, {"requests", k.Requests}, {"writes", k.Writes}, {"refused", k.Refused},
		})
		for _, p := range k.Lacks {
			c.row("controllers", k.Image, p.User+" may not "+p.String(), nil, float64(p.Requests), "")
		}
		for _, e := range k.Exits {
			c.row("controllers", k.Image, fmt.Sprint("exits with code ", e.Code), nil, float64(e.Times), "")
		}
	}
}

func (c *numbers) programs() {
	for i := range c.run.ControlPlane {
		p := &c.run.ControlPlane[i]
		c.counts("real programs", p.Component, []namedCount{{"starts", int64(p.Starts)}, {"requests", p.Requests}})
	}
}

func (c *numbers) outages() {
	if s := c.run.APISilence; s != nil {
		c.row("outages", "API servers", "duration", &s.From, s.Seconds, "s")
	}
	for _, o := range c.run.Outages {
		c.row("outages", o.Workload.String(), "duration", &o.From, o.Seconds, "s")
	}
}

func (c *numbers) jobs() {
	for _, j := range c.run.Jobs {
		for _, name := range slices.Sorted(maps.Keys(j.Metrics)) {
			c.row("jobs", j.Step, name, nil, j.Metrics[name], "")
		}
		for _, w := range j.Waiting {
			c.row("jobs", j.Step, "waiting_seconds_because_"+w.Cause, nil, w.Seconds, "")
		}
	}
}

func (c *numbers) meters() {
	for _, p := range c.run.Metered() {
		c.counts("metered programs", p.Name, []namedCount{
			{"instructions", int64(p.Instructions)}, {"allocations", int64(p.Allocations)}, {"allocated bytes", int64(p.Bytes)},
		})
	}
}

func (c *numbers) phases() {
	for i := range c.run.Phases {
		p := &c.run.Phases[i]
		c.row("phases", p.Metric, "count", nil, float64(p.Count), "")
		for j, seconds := range p.Values() {
			c.row("phases", p.Metric, reports.PhaseStatistics[j], nil, seconds, "s")
		}
	}
}

// replay adds the figures of the run's side of a replay.
func (c *numbers) replay() {
	r := c.run.Replay
	if r == nil {
		return
	}
	c.row("replay", "compared", "", nil, r.ComparedSeconds, "s")
	for _, f := range r.Figures {
		if f.Replayed != nil {
			c.row("replay", f.Metric, "", nil, *f.Replayed, "")
		}
		if f.Error != nil {
			c.row("replay", f.Metric, "error", nil, f.Error.Absolute, "")
		}
		for i, value := range f.ReplayedCurve {
			c.row("replay history", f.Metric, "", new((float64(i)+.5)*r.ComparedSeconds/float64(len(f.ReplayedCurve))), value, "")
		}
	}
	for _, o := range r.NotReplayed {
		c.row("not replayed", o.What, "", nil, float64(o.Count), "")
	}
}

// capacity lists the size of the control plane and its saturation in one table, which reports of older versions lack.
func (c *numbers) capacity() {
	const table = "capacity"
	if c.run.CostTable == nil {
		return
	}
	c.row(table, "cores of a control-plane host", "", nil, float64(c.run.Cluster.ControlPlaneCores), "")
	c.row(table, "replaced rows of the cost table", "", nil, float64(c.run.CostTable.Replaced), "")
	for i := range c.run.Saturation {
		s := &c.run.Saturation[i]
		if s.IsOfBoot() {
			continue
		}
		row := func(label string, value float64, unit string) {
			c.row(table, fmt.Sprintf("%s of %s saturated", s.Resource, s.Who()), label, &s.From, value, unit)
		}
		row("until", s.To, "s")
		row("duration", s.Seconds, "s")
		row("episodes", float64(s.Episodes), "")
		row("limit", s.Limit, "")
		row("longest wait", s.LongestWait, "s")
		row("longest queue", float64(s.LongestQueue), "")
		row("slowed by", s.SlowedBy, "")
		for _, u := range s.Users {
			row("share of "+u.Program, u.Share, "")
		}
	}
}
