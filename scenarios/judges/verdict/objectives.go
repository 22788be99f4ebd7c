package verdict

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/observe/pods"
)

// The objectives that SIG Scalability has defined for Kubernetes (github.com/kubernetes/community, sig-scalability/slos/slos.md).
const (
	APICallObjective            = "api-call-latency"
	NetworkProgrammingObjective = "network-programming-latency"
)

var objectiveNames = []string{APICallObjective, catalogue.PodStartupObjective, NetworkProgrammingObjective}

// ObjectivePercentile is the percentile that all objectives bound.
const ObjectivePercentile = 99

// The limits of the objectives. That of network programming is open in the definition. This is the one of ClusterLoader2
// (CL2_NETWORK_PROGRAMMING_LATENCY_THRESHOLD).
const (
	singleCallLimit         = time.Second
	listLimit               = 30 * time.Second
	podStartupLimit         = 5 * time.Second
	networkProgrammingLimit = 30 * time.Second
)

// The histograms that objectives read. APICallMetric has the latencies of requests, without their wait for priority and fairness.
const (
	NetworkProgrammingMetric = "kubeproxy_network_programming_duration_seconds"
)

// limitOf returns the scenario's limit for an objective, or else the usual one.
func limitOf(m *format.Measure, usual time.Duration) format.Bound {
	if m.Max.Set {
		usual = time.Duration(math.Round(m.Max.Value * float64(time.Second)))
	}
	return format.Bound{Value: usual.Seconds(), Set: true, Text: usual.String()}
}

// objective reads an objective. The result has a limit even if there is an error.
func (r *Result) objective(s *scope) (x reading, err error) {
	usual := map[string]time.Duration{
		APICallObjective: singleCallLimit, catalogue.PodStartupObjective: podStartupLimit,
		NetworkProgrammingObjective: networkProgrammingLimit,
	}[s.measure.Objective]
	switch err = s.check(); {
	case err != nil:
	case s.measure.Objective == APICallObjective:
		x, err = r.apiCallLatency(s)
	case s.measure.Objective == catalogue.PodStartupObjective:
		x, err = r.podLatency(s, pods.StatelessStartup, ObjectivePercentile)
	default:
		h := r.distribution(s, NetworkProgrammingMetric)
		if x = exactly(time.Duration(h.Quantile(ObjectivePercentile / 100.)).Seconds()); h.Count() == 0 {
			err = errors.New("nothing was measured for " + NetworkProgrammingObjective)
		}
	}
	if !x.limit.Set {
		x.limit = limitOf(s.measure, usual)
	}
	return x, err
}

// apiCallLatency returns the kind of call that is nearest to its limit, or furthest beyond it. The objective does not cover watches and
// the deletion of collections. A call that got no answer counts with the time that it waited, and meets no limit.
func (r *Result) apiCallLatency(s *scope) (worst reading, err error) {
	const q = ObjectivePercentile / 100.
	unanswered := r.Ledger.Unanswered(max(s.from, r.origin), s.until)
	for _, kind := range r.callKinds(unanswered) {
		verb, single := kind[0], kind[len(kind)-1] == "resource"
		answered, waits := r.distribution(s, APICalls, kind.Pairs()...), unanswered[kind]
		all := answered.With(waits)
		if verb == "WATCH" || verb == "DELETE" && !single || all.Count() == 0 {
			continue
		}
		x := exactly(time.Duration(all.Quantile(q)).Seconds())
		if x.limit = limitOf(s.measure, listLimit); single {
			x.limit = limitOf(s.measure, singleCallLimit)
		}
		name := strings.Join(strings.Fields(strings.Join(kind[:], " ")), " ")
		if len(waits) > 0 {
			x.most, x.unfinished = max(x.value, answered.Most(q, len(waits))), int64(len(waits))
			x.remark = fmt.Sprintf("%s of %s got no answer (%s)",
				units.Grouped(x.unfinished), units.GroupedCount(all.Count(), "call"), name)
		} else if x.value > x.limit.Value {
			x.remark = "the slowest kind is " + name
		}
		if !worst.limit.Set || x.severity() > worst.severity() {
			worst = x
		}
	}
	if !worst.limit.Set {
		return worst, errors.New("nothing was measured for " + APICallObjective)
	}
	return worst, nil
}

// severity is the value as a share of its limit. A value that is only not known to be within the limit comes just after one that is at it.
func (x *reading) severity() float64 {
	if x.most > x.limit.Value {
		return max(x.value/x.limit.Value, math.Nextafter(1, 2))
	}
	return x.value / x.limit.Value
}

// callKinds returns the kinds of the calls that were answered or not, in order.
func (r *Result) callKinds(unanswered map[CallKind][]time.Duration) []CallKind {
	all := slices.Collect(maps.Keys(unanswered)) //sim:unordered it is sorted below
	r.Cluster.Metrics().EachOf(APICalls, func(s *metrics.Series) {
		var kind CallKind
		for i, label := range CallLabels {
			kind[i] = s.Label(label)
		}
		all = append(all, kind)
	})
	slices.SortFunc(all, func(a, b CallKind) int { return slices.Compare(a[:], b[:]) })
	return slices.Compact(all)
}
