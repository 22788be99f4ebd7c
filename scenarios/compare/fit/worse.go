package fit

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/drill"
)

// The codes of the findings with which a Candidate fails, beside those of a drill.
const (
	codeOverloaded    reports.Code = "fit-overloaded"
	codeNoRoomKept    reports.Code = "fit-no-room-kept"
	codeFewerReplicas reports.Code = "fit-fewer-replicas"
	codeLongerOutage  reports.Code = "fit-longer-outage"
)

var trialNames = map[drill.TrialKind]string{
	drill.NodeLoss: "the loss of a node", drill.ZoneLoss: "the loss of a zone", drill.RollOut: "a roll-out", drill.PoolUpgrade: "an upgrade",
}

func objection(code reports.Code, workload, format string, args ...any) *reports.Finding {
	return &reports.Finding{Source: reports.SourceRun, Code: code, Object: workload, Subject: workload, Message: fmt.Sprintf(format, args...)}
}

// inDrill returns the name that a drill has for a workload.
func inDrill(workload string) string { return strings.Replace(workload, "/default/", "/", 1) }

// worseAtRest says how a placement is worse than today's, or returns nil.
func (m *model) worseAtRest(p *placement) *reports.Finding {
	if f := worseLoad(m.placement.overloads(), p.overloads(), ""); f != nil {
		return f
	}
	room := p.vacancies()
	for _, set := range m.reservations {
		if _, rest := room.place(set); len(rest) > 0 {
			return objection(codeNoRoomKept, rest[0].workload, "no node has room for a pod of %s when it starts", rest[0].workload)
		}
	}
	for _, loss := range losses {
		today, found := m.placement.spreads(loss), p.spreads(loss)
		for _, name := range api.SortedKeys(today) {
			if f := fewerReplicas(name, loss, today[name], found[name]); f != nil {
				return f
			}
		}
	}
	return nil
}

// worseLoad reports an overload, unless its workload causes one today that is at least as high.
func worseLoad(today, found []overload, when string) *reports.Finding {
	for _, o := range found {
		if !slices.ContainsFunc(today, func(old overload) bool {
			return old.workload == o.workload && old.resource == o.resource && old.share() >= o.share()
		}) {
			return objection(codeOverloaded, o.workload, "%s%s", when, o)
		}
	}
	return nil
}

func fewerReplicas(name string, kind drill.TrialKind, today, found spread) *reports.Finding {
	if found.lowest() >= today.lowest() || found.together <= today.together || today.replicas == 1 {
		return nil
	}
	return objection(codeFewerReplicas, name, "%s leaves %s with %d of %d replicas, and today with %d", trialNames[kind], name, found.lowest(), found.replicas, today.lowest())
}

// worseLoadAfter compares the overloads that the trials of two drills cause. p is the placement before those of found.
func (m *model) worseLoadAfter(loss drill.TrialKind, today, found *drill.Result, p *placement) *reports.Finding {
	if len(m.usage) == 0 || !slices.Contains(losses, loss) {
		return nil
	}
	after := func(r *drill.Result, p *placement) (all []overload) {
		for _, t := range api.Deref(r.Cluster, drill.Cluster{}).Trials {
			all = append(all, p.overloadsAfter(&t)...)
		}
		return all
	}
	return worseLoad(after(today, m.placement), after(found, p), "after "+trialNames[loss]+", ")
}

// harm is the worst that the trials of a drill did to a workload.
type harm struct {
	spread
	downSeconds float64
}

// downSeconds returns for how long a workload had no replica.
func downSeconds(o drill.Outcome) float64 {
	switch {
	case o.Lowest > 0:
		return 0
	case !o.Recovered:
		return math.Inf(1)
	}
	return o.DownSeconds
}

func harmsOf(r *drill.Result) map[string]harm {
	all := map[string]harm{}
	for _, w := range r.Workloads {
		all[w.Name] = harm{spread: spread{replicas: w.Replicas}}
	}
	for _, t := range api.Deref(r.Cluster, drill.Cluster{}).Trials {
		for _, v := range t.Victims {
			h := all[v.Workload]
			all[v.Workload] = harm{spread{v.Replicas, max(h.together, v.Replicas-v.Outcome.Lowest)}, max(h.downSeconds, downSeconds(v.Outcome))}
		}
	}
	return all
}

// An outage is clearly longer if it exceeds today's by both of these. Less can be due to the order of evictions or the pull of an image.
const longerByShare, longerBySeconds = 0.25, 30

// worseOutcome compares the lowest replicas and the outages in two drills of one kind of trial.
func worseOutcome(kind drill.TrialKind, baseline, result *drill.Result) (worse *reports.Finding) {
	today, found := harmsOf(baseline), harmsOf(result)
	for _, name := range api.SortedKeys(today) {
		old, now := today[name], found[name]
		if strings.HasPrefix(name, api.DaemonSets.Singular+"/") { // Its replicas follow the nodes.
			continue
		}
		worse = cmp.Or(worse, fewerReplicas(name, kind, old.spread, now.spread))
		onlyMoved := old.replicas == 1 && old.together == 0 && kind != drill.RollOut
		if worse != nil || onlyMoved || old.lowest() == 0 && now.downSeconds <= old.downSeconds+max(old.downSeconds*longerByShare, longerBySeconds) || now.downSeconds == 0 {
			continue
		}
		duration := "for " + units.Moment(now.downSeconds)
		if math.IsInf(now.downSeconds, 1) {
			duration = "until the trial ends"
		}
		today := units.Moment(old.downSeconds)
		worse = objection(codeLongerOutage, name, "%s takes %s down %s, and today for %s", trialNames[kind], name, duration, today)
	}
	return worse
}
