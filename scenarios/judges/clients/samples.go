package clients

import (
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// The time between two samples is a quarter of that since the pod or its answers last changed, within these bounds.
const leastGap, mostGap = 100 * time.Millisecond, 5 * time.Second

// arrival is a share of an entry's requests that a pod accepts.
type arrival struct {
	backend *backend
	entry   reports.Ref
	share   float64
	// retried means that another pod gets the requests to which this one sends no response.
	retried bool
}

// sampler sends one kind of real request to one pod while a Service leads to it. Each stands for all requests since the one before.
type sampler struct {
	meter   *Meter
	backend *backend
	port    *ProgramPort
	request podnetwork.HTTP
	// part is its part of the pod's requests.
	part     float64
	arrivals []arrival
	timer    sim.Timer
	// sent is the time of the last request, and changed is when the answers last began or ceased to fail.
	sent, changed sim.Time
	// took is the time of the last success, or AnswerTimeout before it. err is the last result.
	took time.Duration
	err  error
}

// Fault is a wrong answer of a built program.
type Fault struct {
	Port *ProgramPort
	Err  error
}

// resample follows a change of the routing. A pod that leaves it gets a last request, which is the likeliest to be open at its exit.
func (m *Meter) resample(s *service) {
	for _, a := range s.arrivals {
		if !slices.ContainsFunc(s.samplers, func(p *sampler) bool { return p.backend == a.backend }) {
			s.samplers = append(s.samplers, m.samplersOf(s, a.backend)...)
		}
	}
	for _, p := range s.samplers {
		arrivals := slices.DeleteFunc(slices.Clone(s.arrivals), func(a arrival) bool { return a.backend != p.backend })
		if len(p.arrivals) == 0 {
			p.arrivals, p.sent = arrivals, m.now()
		} else if len(arrivals) > 0 && !p.backend.deleted {
			p.arrivals = arrivals
			continue
		}
		p.send()
		p.arrivals = arrivals
	}
	s.arrivals = nil
}

func (m *Meter) samplersOf(s *service, b *backend) (all []*sampler) {
	for _, port := range s.sampled {
		for _, r := range port.requests {
			if port.Workload == b.workload {
				all = append(all, &sampler{meter: m, backend: b, port: port, request: r, took: AnswerTimeout})
			}
		}
	}
	for _, p := range all {
		if !s.isHeadless() || len(s.routes) > 0 { // Otherwise clients choose among the pods by themselves.
			p.part = 1 / float64(len(all))
		}
	}
	return all
}

func (p *sampler) send() {
	m, now, arrivals := p.meter, p.meter.now(), p.arrivals
	m.cluster.Simulation().Cancel(p.timer)
	if m.stopped || len(arrivals) == 0 {
		return
	}
	span := now.Sub(p.sent)
	p.sent = now
	p.port.ask(m.cluster, p.backend.current, p.request, func(err error) {
		p.record(now, err)
		if err != nil {
			p.count(arrivals, now, span, err)
		}
	})
	gap := min(max(now.Sub(max(p.changed, p.backend.changed))/4, leastGap), mostGap)
	p.timer = m.cluster.Simulation().World().After(gap, p.send)
}

func (p *sampler) record(sent sim.Time, err error) {
	m := p.meter
	if (err == nil) != (p.err == nil) {
		p.changed = m.now()
	}
	p.err = err
	if err == nil {
		p.took = m.now().Sub(sent)
	}
	if isCrash(err) && !p.backend.deleted {
		m.crashes = append(m.crashes, Fault{p.port, err})
	}
}

// count adds the requests for which a failed sample stands.
func (p *sampler) count(arrivals []arrival, sent sim.Time, span time.Duration, err error) {
	m, b, reason := p.meter, p.backend, Failed
	responded := statusOf(err) != 0
	switch {
	case !b.deleted:
	case isRefusal(err): // Meter.refusal counts these.
		return
	case p.changed < b.changed: // It has failed before.
	case responded:
		reason, span = Terminating, min(span, sent.Sub(b.changed))
	default: // Earlier requests have had more time to finish.
		reason, span = Unfinished, min(span, p.took-m.now().Sub(sent))
	}
	span = max(span, time.Second/Rate)
	from := max(sent.Add(-span), m.began)
	for _, a := range arrivals {
		if share := a.share * p.part; share > 0 && from < sent && (responded || !a.retried) {
			loss := Loss{Entry: a.entry, Workload: b.workload, Reason: reason}
			if reason == Failed {
				loss.Status = statusOf(err)
			}
			m.lost[loss] += time.Duration(share * float64(sent.Sub(from)))
			m.stretches[b.workload] = append(m.stretches[b.workload], Stretch{From: from, To: sent, Share: share})
		}
	}
}

// Failing returns the last results that were errors, of the pods that still get requests.
func (m *Meter) Failing() (all []Fault) {
	for _, s := range m.services {
		for _, p := range s.samplers {
			if p.err != nil && len(p.arrivals) > 0 && !p.backend.deleted {
				all = append(all, Fault{p.port, p.err})
			}
		}
	}
	return all
}

// Crashes returns the requests during which a program has ended by itself.
func (m *Meter) Crashes() []Fault { return m.crashes }

// StopSamples lets the programs come to rest.
func (m *Meter) StopSamples() { m.stopped = true }
