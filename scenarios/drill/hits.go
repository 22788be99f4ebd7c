package drill

import (
	"cmp"
	"fmt"

	"github.com/fauxkube/fauxkube/scenarios/judges/clients"
	"github.com/fauxkube/fauxkube/scenarios/judges/ending"
)

// hits returns the outcomes of the workloads that have lost a pod or requests, and of those that are in also.
func (a *attempt) hits(target string, wait *ending.Wait, also map[int]bool) (hits []hit) {
	a.traceOutages()
	t, view, seen := a.tracker, a.view(), a.seenByClients()
	for i, w := range t.inventory.workloads {
		t.look(i)
		s, h, withNodes := &t.standings[i], seen[i], w.belongsToNodes() && (a.Kind.loses() || a.Kind.evicts())
		if !also[i] && h.Dependency == "" && (s.lowest >= w.Replicas && h.LostRequests == 0 || withNodes || w.isPassive()) {
			continue
		}
		h.Workload, h.Watched, h.Trial, h.Target, h.Trials = i, t.now()-t.began, a.Name, target, 1
		h.Collateral = s.collateral
		h.Course = a.course(i, h.LostRequests)
		h.Lowest, h.DownSeconds = s.lowest, s.down.longestUntil(t.now()).Seconds()
		h.Recovered = (!s.short.open || withNodes && !s.down.open) && (a.Kind != RollOut || !also[i] || a.hasRolledOut(i))
		if a.Kind != RollOut {
			h.Moves = t.moves(i)
		}
		before, waited := a.stranded[i]
		switch {
		case !h.Recovered && w.NotSimulated && a.drill.options.NoRepair && a.Kind.loses():
			h.NotSimulated, h.Reason = true, fmt.Sprintf("the operator of the kind %s is not simulated", w.ref.Kind)
		case !h.Recovered:
			h.Never, h.Missing = a.isFinal(wait, i), t.missing(i)
			view.explain(&h)
			if a.stranded == nil && a.Kind.loses() {
				a.blameLostNode(&h)
			}
		case withNodes:
			h.RecoverySeconds = h.DownSeconds
		case a.Kind == PoolUpgrade:
			h.RecoverySeconds = s.short.longest.Seconds()
		default:
			h.RecoverySeconds = max(s.short.since-t.began, 0).Seconds()
			h.AfterRepair, h.WithoutRoom, h.Reason, h.Cause = waited, before.WithoutRoom, before.Reason, before.Cause
			h.Recorded = before.Recorded
		}
		hits = append(hits, h)
	}
	return hits
}

// seenByClients returns, by workload, hits with only the lost requests and the dependency that was down.
func (a *attempt) seenByClients() map[int]hit {
	inv, seen := a.drill.inventory, map[int]hit{}
	if a.Kind == WebhookLoss { // It takes a dependency away on purpose.
		return seen
	}
	for _, loss := range a.meter.Losses() {
		i, known := inv.index[nameOf(loss.Workload)]
		if !known {
			continue
		}
		h := seen[i]
		switch h.LostRequests += loss.Requests; loss.Reason {
		case clients.Terminating:
			h.Avoidable.Refused += loss.Requests
		case clients.Starting:
			h.Avoidable.Early += loss.Requests
		case clients.Unfinished:
			h.Avoidable.Unfinished += loss.Requests
		case clients.Failed:
			if loss.Status != 0 {
				h.Avoidable.Errors += loss.Requests
				h.Avoidable.Status = max(h.Avoidable.Status, loss.Status)
			}
		case clients.Balancer:
			h.Avoidable.Misrouted += loss.Requests
		}
		seen[i] = h
	}
	for k, down := range a.meter.Down() {
		dependency := inv.clients.Dependencies[k]
		for _, server := range dependency.Servers {
			if i, known := inv.index[nameOf(server)]; known && down > 0 && !inv.workloads[i].isPassive() {
				h := seen[i]
				h.Dependency = cmp.Or(h.Dependency, dependency.String())
				seen[i] = h
			}
		}
	}
	return seen
}
