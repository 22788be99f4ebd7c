package fit

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/planning"
)

// Plan is the cheapest set of nodes that Nodes has found. It is not proven to be the optimum.
type Plan struct {
	Version string `json:"version"`
	// Findings say why today's cluster could not be drilled. If there are any, nothing was searched.
	Findings []reports.Finding `json:"findings,omitempty"`
	// Smaller is false if nothing cheaper than today's nodes has passed. Found then equals Today.
	Smaller bool `json:"smaller"`
	Today   Size `json:"today"`
	Found   Size `json:"found"`
	// PendingPods had no node at import. No room is provided for them.
	PendingPods int `json:"pendingPods,omitempty"`
	// MeasuredPods is the number of pods whose usage the dump has.
	MeasuredPods int `json:"measuredPods,omitempty"`
	// SavedPerMonth is in dollars. It is the sum over the pools whose prices are known, and absent if no such pool changes.
	SavedPerMonth *float64   `json:"savedPerMonth,omitempty"`
	Pools         []PoolPlan `json:"pools"`
	// PlaceAfresh is true if the nodes are enough only when all pods are scheduled anew, and not just those of the removed nodes.
	PlaceAfresh bool `json:"placeAfresh,omitempty"`
	// Trials are those that the found nodes have passed, or those of today's. There are none if there was no candidate.
	Trials Trials `json:"trials"`
	// Candidates were simulated, in this order. Exhausted is true if Options.Tries has ended the search.
	Candidates []Candidate    `json:"candidates"`
	Exhausted  bool           `json:"exhausted,omitempty"`
	Notes      []reports.Note `json:"notes,omitempty"`

	// cluster describes the found nodes.
	cluster format.ClusterSpec
}

// Size is the sum over some nodes.
type Size struct {
	Nodes int `json:"nodes"`
	// InstanceType is set for a pool whose nodes all have the same known type.
	InstanceType string `json:"instanceType,omitempty"`
	// MilliCPU and MemoryBytes are capacities.
	MilliCPU    int64 `json:"milliCPU"`
	MemoryBytes int64 `json:"memoryBytes"`
	// PerMonth is in dollars for HoursPerMonth. It is absent unless the prices of all nodes are known.
	PerMonth *float64 `json:"perMonth,omitempty"`
}

// HoursPerMonth is a twelfth of a year.
const HoursPerMonth = 730

// PoolPlan is the part of a Plan for one pool.
type PoolPlan struct {
	Name  string `json:"name"`
	Spot  bool   `json:"spot,omitempty"`
	Today Size   `json:"today"`
	Found Size   `json:"found"`
	// Removed are today's nodes that go.
	Removed []string `json:"removed,omitempty"`
	// Limit says, for people, why the pool does not get one node fewer. It is empty if that is not known.
	Limit string `json:"limit,omitempty"`
	// TypeLimit says, for people, why the pool does not get a cheaper type. It is empty if that is not known.
	TypeLimit string `json:"typeLimit,omitempty"`
}

// Trials counts the losses that a drill has covered, and the runs that it took. Losses that are equivalent share a run.
type Trials struct {
	Nodes int `json:"nodes"`
	Zones int `json:"zones"`
	Runs  int `json:"runs"`
}

// Candidate is a set of nodes that was simulated.
type Candidate struct {
	// Pools are in the order of Plan.Pools.
	Pools       []Size `json:"pools"`
	Total       Size   `json:"total"`
	PlaceAfresh bool   `json:"placeAfresh,omitempty"`
	// Result is passed, screened (it has passed the worst losses, and the others were not tried) or failed.
	Result CandidateResult `json:"result"`
	// Finding is the first reason for a failure.
	Finding *reports.Finding `json:"finding,omitempty"`
}

// CandidateResult is what the simulation of a Candidate has shown.
type CandidateResult string

// Values of CandidateResult.
const (
	Passed   CandidateResult = "passed"
	Screened CandidateResult = "screened"
	Failed   CandidateResult = "failed"
)

// The codes of the notes of a Plan.
const (
	codePrices      reports.Code = "fit-prices"
	codeNoPrices    reports.Code = "fit-no-prices"
	codeByRequests  reports.Code = "fit-by-requests"
	codeNoRoomToday reports.Code = "fit-no-room-today"
	codeWeakToday   reports.Code = "fit-weak-today"
	codeSpotAndMove reports.Code = "fit-spot"
)

// codePricesEstimated is the code of a run's note about estimates, which a Plan does not use.
const codePricesEstimated reports.Code = "prices-estimated"

// WriteJSON writes the result as indented JSON.
func (p *Plan) WriteJSON(w io.Writer) error { return indented(w).Encode(p) }

func (p *pool) size(c choice) Size {
	s, hourly := Size{Nodes: c.count}, 0.0
	for i := range c.count {
		n := p.node(c, i)
		capacity, kind := twin.Capacity(n.Node), twin.InstanceType(n.Node)
		s.MilliCPU, s.MemoryBytes, hourly = s.MilliCPU+capacity.Cpu().MilliValue(), s.MemoryBytes+capacity.Memory().Value(), hourly+n.price
		if i == 0 {
			s.InstanceType = kind
		} else if kind != s.InstanceType {
			s.InstanceType = ""
		}
	}
	if p.PriceKnown {
		s.PerMonth = cents(hourly * HoursPerMonth)
	}
	return s
}

func cents(dollars float64) *float64 { return new(math.Round(dollars*100) / 100) }

func (m *model) sizes(l sizing) (pools []Size, total Size) {
	total.PerMonth = new(float64)
	for i, p := range m.pools {
		s := p.size(l[i])
		total.Nodes, total.MilliCPU, total.MemoryBytes = total.Nodes+s.Nodes, total.MilliCPU+s.MilliCPU, total.MemoryBytes+s.MemoryBytes
		if s.PerMonth == nil {
			total.PerMonth = nil
		} else if total.PerMonth != nil {
			total.PerMonth = cents(*total.PerMonth + *s.PerMonth)
		}
		pools = append(pools, s)
	}
	return pools, total
}

// describeSizing lists the pools that a sizing changes.
func (m *model) describeSizing(l sizing) string {
	var parts []string
	for i, p := range m.pools {
		if l[i] != (choice{count: len(p.nodes)}) {
			parts = append(parts, p.Name+" "+p.size(l[i]).nodes())
		}
	}
	return strings.Join(parts, ", ")
}

// plan describes the result of the search.
func (j *judge) plan(best sizing, t *planning.Twin) *Plan {
	m, winner := j.model, j.find(best)
	p := &Plan{Version: PlanVersion, Findings: j.notReady, Smaller: winner != nil, Candidates: []Candidate{}, Exhausted: j.ranOut}
	if winner == nil {
		winner = &attempt{sizing: best, results: j.baselines}
	}
	p.PlaceAfresh, p.cluster = winner.afresh, j.clusterOf(winner)
	p.MeasuredPods = len(t.Usage())
	for _, b := range t.Broken {
		if b.Reason == twin.PodPending {
			p.PendingPods++
		}
	}
	var today, found []Size
	today, p.Today = m.sizes(m.today())
	found, p.Found = m.sizes(best)
	for i, pool := range m.pools {
		row := PoolPlan{Name: pool.Name, Spot: pool.Spot, Today: today[i], Found: found[i], Limit: j.limitOf(best, i), TypeLimit: j.typeLimitOf(best, i)}
		for k, n := range pool.nodes {
			if k >= best[i].count || best[i].offer != nil {
				row.Removed = append(row.Removed, n.Name)
			}
		}
		if slices.Sort(row.Removed); pool.PriceKnown && len(row.Removed) > 0 {
			p.SavedPerMonth = cents(api.Deref(p.SavedPerMonth, 0) + *row.Today.PerMonth - *row.Found.PerMonth)
		}
		p.Pools = append(p.Pools, row)
	}
	for _, a := range j.tried {
		p.Candidates = append(p.Candidates, j.candidate(a))
	}
	p.Notes = distinct(j.notes(best, t), notesOf(&j.today, t))
	for _, kind := range losses {
		if result := winner.results[kind]; result != nil {
			p.addDrill(result)
		}
	}
	p.Notes = withOperatorsOf(j.baselines, p.Notes)
	return p
}

// withOperatorsOf replaces the twin's note that nothing replaces the pods of operators with what the drills assume about them.
func withOperatorsOf(drills map[drill.TrialKind]*drill.Result, notes []reports.Note) []reports.Note {
	notes = slices.DeleteFunc(notes, func(n reports.Note) bool { return n.Code == "twin-unmanaged-pods" })
	for _, kind := range losses {
		for _, n := range api.Deref(drills[kind], drill.Result{}).Notes {
			if n.Code == "operators-assumed" {
				notes = distinct(notes, []reports.Note{n})
			}
		}
	}
	return notes
}

// addDrill adds the trials and the assumptions of a drill. The plan itself says what was not tried and which prices it uses, and a drill's
// remarks are about weaknesses, except for those about saturation.
func (p *Plan) addDrill(r *drill.Result) {
	for _, trial := range api.Deref(r.Cluster, drill.Cluster{}).Trials {
		if p.Trials.Runs++; trial.Kind == drill.ZoneLoss {
			p.Trials.Zones += 1 + len(trial.Equivalent)
		} else {
			p.Trials.Nodes += 1 + len(trial.Equivalent)
		}
	}
	p.Notes = distinct(p.Notes, slices.DeleteFunc(slices.Clone(r.Notes), func(n reports.Note) bool {
		return n.Kind == reports.Remark && n.Code != reports.CodeSaturated || n.Code == drill.CodeNotTried || n.Code == codePricesEstimated
	}))
}

func (j *judge) candidate(a *attempt) Candidate {
	c := Candidate{PlaceAfresh: a.afresh, Result: Screened}
	c.Pools, c.Total = j.model.sizes(a.sizing)
	if findings := a.failures(); len(findings) > 0 {
		c.Result, c.Finding = Failed, &findings[0]
	} else if a.confirmed() {
		c.Result = Passed
	}
	return c
}

// limitOf says why a pool of a sizing does not get one node fewer.
func (j *judge) limitOf(l sizing, i int) string {
	p := j.model.pools[i]
	fewer := l.with(i, choice{l[i].offer, l[i].count - 1})
	switch {
	case p.fixed != "" || l[i].count == 0:
		return p.fixed
	case l[i].offer == nil && l[i].count <= p.kept:
		return "one node fewer leaves no node for " + p.keptFor
	case l[i].count <= p.least:
		return "pods, volumes or the provider need these nodes"
	}
	if b := j.model.violated(fewer, 0); b != nil {
		if b.lost != "" && j.model.offered(fewer, b) == 0 {
			return "with one node fewer, some pods have no node left after the loss of " + b.lost
		}
		return "one node fewer leaves " + j.model.describe(b)
	}
	if a := j.find(fewer); a != nil && len(a.failures()) > 0 {
		return "with one node fewer, " + j.candidate(a).Finding.String()
	}
	return ""
}

// typeLimitOf says why a pool of a sizing does not get as many nodes of a cheaper type.
func (j *judge) typeLimitOf(l sizing, i int) string {
	p := j.model.pools[i]
	for _, a := range j.tried {
		c := choice{a.sizing[i].offer, l[i].count}
		if c.offer != nil && slices.Equal(a.sizing, l.with(i, c)) && p.score(c) < p.score(l[i]) && len(a.failures()) > 0 {
			return "with " + c.offer.name + ", " + a.failures()[0].String()
		}
	}
	return p.typeLimit(l[i])
}

func (m *model) describeDormant() string {
	var names []string
	for _, pods := range m.reservations {
		names = append(names, pods[0].workload)
	}
	if slices.Sort(names); len(names) == 0 {
		return ""
	}
	return "; room is kept for " + format.Abridge(slices.Compact(names))
}

// notes says what the plan depends on.
func (j *judge) notes(best sizing, t *planning.Twin) (notes []reports.Note) {
	add := func(applies bool, kind reports.NoteKind, code reports.Code, format string, args ...any) {
		if applies {
			notes = append(notes, reports.Note{Kind: kind, Code: code, Message: fmt.Sprintf(format, args...)})
		}
	}
	var sources, unpriced []string
	unrequested, spot := 0, false
	for i, p := range j.model.pools {
		switch {
		case p.PriceKnown && best[i].offer != nil:
			sources = append(sources, p.PriceSource, best[i].offer.priceSource)
		case p.PriceKnown:
			sources = append(sources, p.PriceSource)
		case p.fixed == "":
			unpriced = append(unpriced, p.Name)
		}
		spot = spot || p.Spot && best[i].count > 0 && !slices.Equal(best, j.model.today())
		for _, r := range p.residents {
			if r.need[corev1.ResourceCPU] == 0 || r.need[corev1.ResourceMemory] == 0 {
				unrequested++
			}
		}
	}
	slices.Sort(sources)
	add(len(sources) > 0, reports.Assumed, codePrices, "prices are for %d hours a month, without disks and discounts, from: %s", HoursPerMonth, strings.Join(slices.Compact(sources), "; "))
	add(len(unpriced) > 0, reports.Skipped, codeNoPrices, "no price is known for the pools %s, so their nodes are compared by CPUs and memory; "+
		"give dollars an hour with --set pool.NAME.price=0.19 or --instance-types FILE", format.Abridge(unpriced))
	add(true, reports.Assumed, codeByRequests, "the nodes are sized for today's replicas and their requests, or their measured usage where that is more, without room for growth%s", j.model.describeDormant())
	add(len(j.model.withoutRoom) > 0, reports.Remark, codeNoRoomToday, "today's nodes lack the room to start all pods of %s, and no more is kept", format.Abridge(j.model.withoutRoom))
	add(unrequested > 0, reports.Assumed, codeNoRequests,
		"the cluster has %s without a request for CPU or for memory; no room is kept for what is not requested",
		units.Count(unrequested, "pod"))
	add(spot, reports.Remark, codeSpotAndMove, "pods of removed nodes may move to spot nodes, unless selectors or taints keep them away")
	add(t.Autoscaler != "", reports.Skipped, codeNoAutoscaler, "%s is turned off in all runs: the nodes must survive a loss without new ones", t.Autoscaler)
	weak := len((&attempt{results: j.baselines}).failures())
	add(weak > 0 && len(j.notReady) == 0, reports.Remark, codeWeakToday,
		"today's cluster fails these trials with %s, which smaller ones may have too; fauxkube drill shows them", units.Count(weak,
			"finding"))
	return notes
}
