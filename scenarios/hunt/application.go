package hunt

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/hunt/findings"
	"github.com/fauxkube/fauxkube/scenarios/hunt/internal/timeline"
	"github.com/fauxkube/fauxkube/scenarios/hunt/plans"
	"github.com/fauxkube/fauxkube/scenarios/hunt/trials"
)

// This file decides which findings of trials count against an application. Trials do not depend on the drill or on what is accepted, so
// that shards and journals need neither.

// foundOutages adds each outage of a trial, so that no other finding hides it. Its trial judges only that workload.
func (h *Hunt) foundOutages(t *trials.Trial, r *trials.Result) {
	for _, f := range append([]*findings.Finding{r.Finding}, r.Later...) {
		if f == nil || f.Class != findings.Outage || h.options.filters(findings.Outage) {
			continue
		}
		own, s := *t, trials.MustDecode(t)
		s.Source, s.Spec.KeepServing = nil, []string{f.Object}
		own.Scenario, own.Only = string(format.Encode(s)), []findings.Class{findings.Outage}
		h.found(&own, f)
	}
}

// setAside takes a finding that does not count, and reports whether it has.
func (h *Hunt) setAside(t *trials.Trial, f *findings.Finding) bool {
	if h.repeatsDrill(t, f) {
		h.repeats++
		return true
	}
	if h.isKnownBug(f) || h.acceptance(f) != nil {
		addTo(h.filtered, t, f)
		return true
	}
	return false
}

func (h *Hunt) isKnownBug(f *findings.Finding) bool {
	return h.ground.Application && f.Upstream != "" && !h.ground.Ignores(f.Upstream)
}

// acceptance returns the entry of Options.Accept that covers a finding, or nil.
func (h *Hunt) acceptance(f *findings.Finding) *drill.Acceptance {
	r := findings.Reported(f)
	switch {
	case len(r.Objects) == 0 || findings.Whose(f, len(h.ground.Scenario.Spec.Bugs) > 0) != reports.OfApplication:
		return nil
	case r.Code == drill.CodeMajorityLost:
		return h.options.Accept.Find(r.Objects[0], drill.TrialKind(r.Reason), drill.HarmDegraded, 1)
	case f.Class == findings.Outage:
		return h.options.Accept.Find(r.Objects[0], drill.TrialKind(r.Reason), drill.HarmOutage, 0)
	case h.ground.IsMomentary(f):
		return h.options.Accept.Find(r.Objects[0], "", drill.HarmOutage, 0)
	}
	return h.options.Accept.Find(r.Objects[0], "", drill.HarmDown, 0)
}

// excuse says why a finding of Hunt.filtered does not fail the hunt.
func (o *Outcome) excuse(f *Found) {
	f.Excuse, f.Beyond = reports.Filtered, ""
	if g := f.group; o.Hunt.isKnownBug(&g.Finding) {
		f.Excuse = reports.KnownBug
		o.Notes = append(o.Notes, reports.Note{Kind: reports.Remark, Code: "known-bug", Subject: g.Upstream, Message: fmt.Sprintf(
			"%s ended with %s, a known bug of Kubernetes and not of the application", units.Count(g.Runs, "run"), g.Upstream)})
	} else if entry := o.Hunt.acceptance(&g.Finding); entry != nil {
		f.Excuse, f.Remarks = reports.AcceptedByUser, append(f.Remarks, entry.Reason+" ("+entry.Place+")")
		if o.Hunt.ground.IsMomentary(&g.Finding) {
			f.Remarks = append(f.Remarks, "these runs ended there, so they do not show whether it recovers")
		}
		o.Notes = slices.DeleteFunc(o.Notes, func(n reports.Note) bool { return n.Code == drill.CodeAcceptUnused && n.Subject == entry.Place })
	}
}

// drillFinding is a finding of the drill in one kind of trial.
type drillFinding struct {
	*reports.Finding
	trial drill.TrialKind
}

// repeatsDrill reports whether a trial has only shown what the drill has found with one of the trial's faults or operations.
func (h *Hunt) repeatsDrill(t *trials.Trial, f *findings.Finding) bool {
	r := findings.Reported(f)
	return findings.Whose(f, false) == reports.OfApplication && slices.ContainsFunc(h.drilled, func(d drillFinding) bool {
		same := slices.ContainsFunc(d.Objects, func(ref reports.Ref) bool {
			return len(r.Objects) > 0 && r.Objects[0] == ref || r.Cause != nil && r.Cause.Object == ref
		})
		switch {
		case !slices.ContainsFunc(t.Origin.Items, func(i plans.Item) bool { return i.Kind == drillKinds[d.trial].name }):
			return false
		case d.Code == drill.CodeDrainBlocked:
			return f.Class == findings.Step && slices.ContainsFunc(t.Origin.Items, func(i plans.Item) bool {
				return i.Kind == timeline.Drain && i.Step == r.Subject
			})
		case f.Class == findings.Outage:
			return same && findings.ClassOf(d.Finding) == findings.Outage && d.trial == drill.TrialKind(r.Reason)
		}
		return same && findings.ClassOf(d.Finding) != findings.Outage
	})
}

// dropRepeats sorts the findings of a journal again, which were counted before the drill.
func (h *Hunt) dropRepeats() {
	for _, groups := range []map[findings.Key]*Group{h.groups, h.filtered} {
		before := sorted(groups)
		clear(groups)
		for _, g := range before {
			for _, f := range g.failures {
				if h.repeatsDrill(f.Trial, f.finding) {
					h.repeats++
				} else {
					addTo(groups, f.Trial, f.finding)
				}
			}
		}
	}
}
