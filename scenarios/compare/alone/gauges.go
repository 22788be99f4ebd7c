package alone

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/scheduler/policies"
	"github.com/fauxkube/fauxkube/workloads/gpu/arrivals"
	"github.com/fauxkube/fauxkube/workloads/gpu/gauges"
)

// Window is the time that the gauges cover. The run goes on after it.
type Window struct {
	// WarmUp is the initial time that averages and waiting times exclude. If Until is 0, it is when the last job would end if none waited.
	WarmUp, Until time.Duration
	// Typical is the workload for which fragmentation is measured. If it is empty, it is derived from the jobs.
	Typical []policies.TypicalPod
}

// windowMeter has a meter until the window has ended.
type windowMeter struct {
	meter *arrivals.Meter
	until time.Duration
}

func newWindowMeter(c *Config, n *nodes) windowMeter {
	if c.Gauges == nil {
		return windowMeter{}
	}
	w := *c.Gauges
	if w.Until == 0 {
		w.Until = w.WarmUp + time.Second
		for i := range c.Jobs {
			w.Until = max(w.Until, c.Jobs[i].Submit+c.Jobs[i].Duration)
		}
	}
	if len(w.Typical) == 0 {
		census := policies.Census{}
		for i := range c.Jobs {
			pod := podOf(c.Jobs[i].Each)
			census.Add(&pod)
		}
		w.Typical = census.Typical()
	}
	return windowMeter{arrivals.NewMeter(gauges.New(n.free, policies.NewWorkload(w.Typical)), w.WarmUp, w.Until), w.Until}
}

// meter returns the meter at the present time, or nil if nothing is measured. It must be called before every change.
func (r *run) meter() *arrivals.Meter {
	if r.now() > r.gauges.until {
		r.closeWindow()
	}
	if r.gauges.meter != nil {
		r.gauges.meter.Pass(r.now())
	}
	return r.gauges.meter
}

func (r *run) closeWindow() {
	meter := r.gauges.meter
	if meter == nil {
		return
	}
	meter.Pass(r.gauges.until)
	//sim:unordered the meter sorts the waiting times
	for _, m := range r.members {
		if !m.bound {
			meter.Waited(m.attempt.created)
		}
	}
	r.result.Gauges, r.gauges.meter = meter.Result(), nil
}
