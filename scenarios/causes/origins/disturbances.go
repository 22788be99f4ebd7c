package origins

import (
	"fmt"

	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/sentences"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/sim"
)

// whyDisturbed returns the chain that begins with what has disturbed an object at a time.
func (t *Tracer) whyDisturbed(o decision.Object, aspects decision.Aspect, at sim.Time) *chain {
	return t.fromDisturbance(t.StrongestDisturbance(o, aspects, at))
}

// fromDisturbance returns the chain that begins with a disturbance, which may be nil.
func (t *Tracer) fromDisturbance(h *past.Disturbance) *chain {
	if h == nil {
		return nil
	}
	text := h.Step.Title + " " + h.What
	if hit := describeTargets(h); hit != "" && h.Step.Fault {
		text += " into " + hit
	} else if hit != "" {
		text += " " + hit
	}
	s := source{Kind: reports.OriginStep, Step: h.Step, At: h.From, Weak: h.Aspects == decision.Latency}
	s.Work = h.Aspects&(decision.Load|decision.Traffic) != 0
	s.Disturbs = !s.Work
	if h.Step.Fault {
		s.Kind = reports.OriginFault
	}
	when := sentences.Duration(h.From.Sub(t.Began))
	return &chain{Links: []link{{At: h.From, Text: text + " at " + when, Step: h.Step}}, Source: s}
}

// describeTargets names the first thing that a disturbance has hit.
func describeTargets(h *past.Disturbance) string {
	var all []string
	for _, p := range h.Processes {
		all = append(all, p.Program+" on "+p.Machine)
	}
	if len(all) == 0 {
		for _, o := range refs.Distinct(h.Objects) {
			all = append(all, o.Name)
		}
	}
	switch len(all) {
	case 0:
		return ""
	case 1:
		return all[0]
	}
	return fmt.Sprintf("%s and %d more", all[0], len(all)-1)
}
