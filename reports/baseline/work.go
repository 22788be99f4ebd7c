package baseline

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/figures"
)

// work is how much a run's input has asked of the cluster, and what the components have spent on it.
type work struct {
	scenario reports.Scenario
	settings []reports.Setting
	seconds  float64
	// created counts the pods that were created. Of those, asked were added by the steps, and the rest have replaced others or belong to
	// Jobs. others counts the pods at the end that are no replicas.
	created, asked, others float64
	// replicas is the largest number that was wanted at once, and workloads has that number for each workload that the report names.
	replicas  float64
	workloads map[string]float64
	// firstNodes is the number of nodes when the steps began, and nodes the largest number.
	firstNodes, nodes float64
	autoscaled        bool
	// items are the parts of the cumulative metrics, by the metric's name.
	items map[string][]item
}

// item is a client's requests for one resource, or the CPU time of one operation.
type item struct {
	name         string
	grows        figures.Driver
	count, value float64
}

func workOf(r *reports.Report) *work {
	w := &work{scenario: r.Scenario, settings: r.Cluster.Settings, seconds: countedSeconds(r), items: map[string][]item{}}
	w.countPods(r)
	w.countNodes(r)
	for _, q := range r.Requests {
		resource, _, _ := strings.Cut(q.Resource, "/")
		n := float64(q.Count)
		w.add(reports.RequestsName(q.Client), item{name: resource, grows: driverOf(resource, q.Verb), count: n, value: n})
	}
	for _, c := range r.Costs {
		for _, metric := range figures.CPUFiguresOf(c.Operation) {
			w.add(metric, item{name: c.Operation, grows: figures.WithBoth, count: float64(c.Count), value: c.CPUSeconds})
		}
	}
	return w
}

// driverOf says with what the requests for a resource grow. Each node lists and watches for itself, and has Events of its own.
func driverOf(resource, verb string) figures.Driver {
	switch {
	case slices.Contains([]string{"nodes", "leases", "csinodes", "nodeclaims"}, resource):
		return figures.WithNodes
	case resource == "events", verb == "list", verb == "watch":
		return figures.WithEither
	}
	return figures.WithPods
}

func (w *work) add(metric string, it item) {
	if known := w.find(metric, it); known != nil {
		known.count += it.count
		known.value += it.value
		return
	}
	w.items[metric] = append(w.items[metric], it)
}

func (w *work) find(metric string, like item) *item {
	items := w.items[metric]
	if i := slices.IndexFunc(items, func(it item) bool { return it.name == like.name && it.grows == like.grows }); i >= 0 {
		return &items[i]
	}
	return nil
}

// stepClients are the metrics of the clients through which steps send their own requests.
var stepClients = []string{figures.OwnRequests, reports.RequestsName("clusterloader"), reports.RequestsName("kube-burner")}

func (w *work) countPods(r *reports.Report) {
	var direct float64
	for _, q := range r.Requests {
		client := reports.RequestsName(q.Client)
		if q.Resource != "pods" || q.Verb != "create" || q.Code/100 != 2 || client == reports.RequestsName("kubelet") {
			continue // A kubelet creates only mirror pods.
		}
		w.created += float64(q.Count)
		if slices.Contains(stepClients, client) {
			direct += float64(q.Count)
		}
	}
	wanted := r.History.Line(reports.LineWanted)
	w.replicas, w.workloads = peak(wanted), workloadsOf(r)
	w.asked, w.others = rises(r.History, wanted)+direct, max(otherPods(r, wanted)-direct, 0)
}

// otherPods counts the pods at the end that are no replicas, such as those of Jobs.
func otherPods(r *reports.Report, wanted *reports.Line) float64 {
	n := int64(r.Cluster.PodsAtEnd)
	if wanted != nil && len(wanted.High) > 0 {
		n -= wanted.High[len(wanted.High)-1]
	}
	for _, e := range r.Events {
		if e.Reason == "Evicted" {
			n -= e.Count
		}
	}
	return float64(max(n, 0))
}

func workloadsOf(r *reports.Report) map[string]float64 {
	all := map[string]float64{}
	for _, b := range r.Breakdowns {
		if b.Kind == reports.OfWorkload {
			all[b.Name] = peak((&reports.History{Lines: b.Lines}).Line(reports.LineWanted))
		}
	}
	for _, j := range r.Jobs {
		all["jobs of step "+j.Step] = j.Metrics["jobs"]
	}
	return all
}

func (w *work) countNodes(r *reports.Report) {
	w.firstNodes = float64(r.Cluster.Nodes)
	if r.Cluster.FirstNodes != nil {
		w.firstNodes = float64(*r.Cluster.FirstNodes)
	}
	w.nodes = max(w.firstNodes, float64(r.Cluster.Nodes))
	if w.autoscaled = r.Autoscaling != nil; w.autoscaled {
		w.nodes = max(w.nodes, float64(r.Autoscaling.PeakNodes))
	}
}

func peak(l *reports.Line) float64 {
	if l == nil || len(l.High) == 0 {
		return 0
	}
	return float64(slices.Max(l.High))
}

// rises adds up the increases of a line since the steps began.
func rises(h *reports.History, l *reports.Line) (sum float64) {
	if l == nil {
		return 0
	}
	for i := 1; i < len(l.High); i++ {
		if h.From+float64(i+1)*h.Width > 0 {
			sum += float64(max(l.High[i]-l.High[i-1], 0))
		}
	}
	return sum
}

// growth is by which factors the work has grown from one run to another. No factor is below 1.
type growth struct {
	before, after       *work
	pods, nodes, longer float64
}

var noGrowth = growth{pods: 1, nodes: 1, longer: 1}

// ratio returns after/before, or 1 if that is less or has no value.
func ratio(before, after float64) float64 {
	if before <= 0 || after <= before {
		return 1
	}
	return after / before
}

// growthOf compares the work of two runs. Equal inputs ask for equal work, whatever a controller has made of them.
func growthOf(before, after *work) growth {
	g := growth{before: before, after: after, pods: 1, nodes: 1, longer: ratio(before.seconds, after.seconds)}
	was, is := before.scenario, after.scenario
	if was.Hash == is.Hash && was.Inputs == is.Inputs && slices.Equal(before.settings, after.settings) {
		return g
	}
	g.pods = ratio(before.created, min(after.created, g.podsAskedFor()))
	if before.created == 0 {
		g.pods = ratio(before.replicas, after.replicas)
	}
	g.nodes = ratio(before.nodes, after.nodes)
	if after.autoscaled { // Nodes that are launched for the same pods are a cost, and no work that was asked for.
		g.nodes = min(g.nodes, max(ratio(before.firstNodes, after.firstNodes), g.pods))
	}
	return g
}

// podsAskedFor returns how many created pods the later input explains. Pods that replace others, as in a roll-out, may grow like the
// workload that has grown most.
func (g growth) podsAskedFor() float64 {
	most := ratio(g.before.replicas, g.after.replicas)
	for name, replicas := range g.after.workloads {
		most = max(most, ratio(g.before.workloads[name], replicas))
	}
	replaced := max(g.before.created-g.before.asked, 0)
	added := g.after.asked - g.before.asked + max(g.after.others-g.before.others, 0)
	return g.before.created + added + replaced*(most-1)
}

func (g growth) factor(d figures.Driver) float64 {
	switch d {
	case figures.WithPods:
		return g.pods
	case figures.WithNodes:
		return g.nodes
	case figures.WithEither:
		return max(g.pods, g.nodes)
	case figures.WithBoth:
		return g.pods * g.nodes
	default:
		return 1
	}
}

// explains returns the factor by which more pods and nodes explain a metric's growth.
func (g growth) explains(m *Metric) float64 {
	if !m.Grows || g.pods*g.nodes == 1 {
		return g.factor(m.Driver)
	}
	var before, expected float64
	for _, was := range g.before.items[m.Name] {
		before += was.value
		expected += g.expect(was, g.after.find(m.Name, was))
	}
	return ratio(before, expected)
}

// expect returns how much of an item's later value is explained. What one item leaves unused excuses no other.
func (g growth) expect(was item, is *item) float64 {
	if is == nil {
		return was.value
	}
	factor := max(g.factor(was.grows), g.longer)
	if was.grows == figures.WithNodes {
		factor = g.nodes * g.longer
	}
	// An operation may get more frequent. It may only get more expensive if it has more nodes to consider.
	factor = min(factor, ratio(was.count, is.count)*g.nodes)
	return max(was.value, min(is.value, was.value*factor))
}

// String names what has grown, such as "2 times the pods". It is empty if nothing has.
func (g growth) String() string {
	var parts []string
	add := func(factor float64, what string) {
		if rounded := math.Round(100*factor) / 100; rounded > 1 {
			parts = append(parts, fmt.Sprintf("%g times the %s", rounded, what))
		}
	}
	add(g.pods, "pods")
	add(g.nodes, "nodes")
	return strings.Join(parts, " and ")
}
