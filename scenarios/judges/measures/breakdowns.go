package measures

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/sim"
)

// The lines of a workload, and those of a node or a zone.
const (
	partWanted, partAvailable         = 0, 1
	partNodes, partPods, partCordoned = 0, 1, 2
	partLines                         = 3
)

var (
	workloadLines = []string{reports.LineWanted, reports.LineAvailable}
	placeLines    = []string{reports.LineNodes, reports.LinePods, reports.LineCordoned}
)

// values has a number for each line of a part.
type values [partLines]int32

// part is the history of a workload, a node or a zone. Most change rarely, so it has points only for the intervals in which it did.
type part struct {
	kind reports.BreakdownKind
	// resource is nil for a zone.
	resource *api.Resource
	key      string
	now      values
	points   []point
	// zone is that of a node, or nil.
	zone    *part
	changed sim.Time
	// setbacks counts the losses of available replicas and ready nodes, and cordons. changes counts all changes.
	setbacks, changes int
}

// point has the extremes of an interval, and the values at its end.
type point struct {
	interval        int32
	low, high, last values
}

func (h *History) part(kind reports.BreakdownKind, resource *api.Resource, key string) *part {
	p := h.byKey[objectKey{resource, key}]
	if p == nil {
		p = &part{kind: kind, resource: resource, key: key}
		h.byKey[objectKey{resource, key}], h.parts = p, append(h.parts, p)
	}
	return p
}

// commitParts records what a change does to workloads, nodes and zones. before and after are the results of numbersOf.
func (h *History) commitParts(at sim.Time, change *cluster.Change, before, after *[lineCount]int64) {
	switch change.Resource {
	case api.Pods:
		if from, to := readyOn(change.Old), readyOn(change.New); from != to {
			h.addToNode(at, from, values{partPods: -1})
			h.addToNode(at, to, values{partPods: 1})
		}
	case api.Nodes:
		if node, ok := change.New.(*corev1.Node); ok {
			if old, _ := change.Old.(*corev1.Node); old == nil || old.Labels[corev1.LabelTopologyZone] != node.Labels[corev1.LabelTopologyZone] {
				h.place(at, node)
			}
		}
		h.addToNode(at, change.Key, values{partNodes: int32(after[lineNodes] - before[lineNodes]), partCordoned: cordoned(change.New) - cordoned(change.Old)})
	default:
		by := values{partWanted: int32(after[lineWanted] - before[lineWanted]), partAvailable: int32(after[lineAvailable] - before[lineAvailable])}
		if by != (values{}) {
			h.add(at, h.part(reports.OfWorkload, change.Resource, change.Key), by)
		}
	}
}

// readyOn returns the node of a pod that is ready, and otherwise "". The static pods of the control plane do not count.
func readyOn(o api.Object) string {
	if pod, ok := o.(*corev1.Pod); ok && api.IsPodReady(pod) && pod.Annotations[corev1.MirrorPodAnnotationKey] == "" {
		return pod.Spec.NodeName
	}
	return ""
}

func cordoned(o api.Object) int32 {
	if node, ok := o.(*corev1.Node); ok && node.Spec.Unschedulable {
		return 1
	}
	return 0
}

// place moves a node, with all that it has, into the zone that its label names.
func (h *History) place(at sim.Time, node *corev1.Node) {
	p := h.part(reports.OfNode, api.Nodes, node.Name)
	h.add(at, p.zone, values{-p.now[0], -p.now[1], -p.now[2]})
	p.zone = nil
	if zone := node.Labels[corev1.LabelTopologyZone]; zone != "" {
		p.zone = h.part(reports.OfZone, nil, zone)
	}
	h.add(at, p.zone, p.now)
}

func (h *History) addToNode(at sim.Time, name string, by values) {
	if name != "" && by != (values{}) {
		p := h.part(reports.OfNode, api.Nodes, name)
		h.add(at, p, by)
		h.add(at, p.zone, by)
	}
}

// add changes the lines of a part, which may be nil.
func (h *History) add(at sim.Time, p *part, by values) {
	if p == nil || by == (values{}) {
		return
	}
	h.advance(at)
	if n := len(p.points); n == 0 || p.points[n-1].interval != int32(h.last) {
		p.points = append(p.points, point{int32(h.last), p.now, p.now, p.now})
	}
	for l := range by {
		p.now[l] += by[l]
	}
	p.points[len(p.points)-1].merge(point{low: p.now, high: p.now, last: p.now})
	p.changed, p.changes = at, p.changes+1
	if p.kind == reports.OfWorkload && by[partAvailable] < 0 || p.kind != reports.OfWorkload && (by[partNodes] < 0 || by[partCordoned] > 0) {
		p.setbacks++
	}
}

// merge extends a point by a later one.
func (p *point) merge(later point) {
	for l := range p.low {
		p.low[l], p.high[l] = min(p.low[l], later.low[l]), max(p.high[l], later.high[l])
	}
	p.last = later.last
}

// halve merges each pair of adjacent intervals.
func (p *part) halve() {
	kept := p.points[:0]
	for _, next := range p.points {
		next.interval /= 2
		if n := len(kept); n > 0 && kept[n-1].interval == next.interval {
			kept[n-1].merge(next)
		} else {
			kept = append(kept, next)
		}
	}
	p.points = kept
}

func (p *part) name() string {
	if p.resource == nil {
		return "zone " + p.key
	}
	return p.resource.Singular + " " + p.key
}

// mostParts is how many workloads, how many zones and how many nodes a report has.
const mostParts = 16

// Breakdowns returns the workloads, zones and nodes that have changed after zero, in the intervals of the last call of Report. Of too many, it
// returns those with one of the names in first, and then those with most setbacks and changes.
func (h *History) Breakdowns(zero sim.Time, first []string) (parts []reports.Breakdown, leftOut int) {
	for _, kind := range []reports.BreakdownKind{reports.OfWorkload, reports.OfZone, reports.OfNode} {
		var named, others []*part
		for _, p := range h.parts {
			switch {
			case p.kind != kind || p.changed <= zero:
			case len(first) > 0 && slices.Contains(first, p.name()):
				named = append(named, p)
			default:
				others = append(others, p)
			}
		}
		slices.SortStableFunc(others, func(a, b *part) int { return cmp.Or(b.setbacks-a.setbacks, b.changes-a.changes) })
		all := slices.Concat(named, others)
		kept := all[:min(len(all), mostParts)]
		slices.SortStableFunc(kept, func(a, b *part) int { return cmp.Compare(a.key, b.key) })
		for _, p := range kept {
			parts = append(parts, p.report(h.last+1))
		}
		leftOut += len(all) - len(kept)
	}
	return parts, leftOut
}

// report fills in the intervals without a change. It leaves out cordons if there were none.
func (p *part) report(intervals int) reports.Breakdown {
	names := placeLines
	if p.kind == reports.OfWorkload {
		names = workloadLines
	} else if !slices.ContainsFunc(p.points, func(p point) bool { return p.high[partCordoned] > 0 }) {
		names = names[:partCordoned]
	}
	r := reports.Breakdown{Kind: p.kind, Name: p.name()}
	for l, name := range names {
		line := reports.Line{Name: name, Low: make(reports.Numbers, intervals), High: make(reports.Numbers, intervals)}
		points, last := p.points, int64(0)
		for i := range intervals {
			line.Low[i], line.High[i] = last, last
			if len(points) > 0 && int(points[0].interval) == i {
				line.Low[i], line.High[i], last, points = int64(points[0].low[l]), int64(points[0].high[l]), int64(points[0].last[l]), points[1:]
			}
		}
		r.Lines = append(r.Lines, line)
	}
	return r
}

type objectKey struct {
	resource *api.Resource
	key      string
}
