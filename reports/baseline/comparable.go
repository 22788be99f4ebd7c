package baseline

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
)

const codeRedefined reports.Code = "figures-redefined"

// definedIn marks metrics whose definition has changed in an edition; see reports.Definitions.
func definedIn(edition int, groups ...[]Metric) []Metric {
	all := slices.Concat(groups...)
	for i := range all {
		all[i].editions = append(slices.Clip(all[i].editions), edition)
	}
	return all
}

// ofEdition2 matches the IDs of the catalogue whose definition has changed in edition 2, with any labels or percentile.
var ofEdition2 = regexp.MustCompile(`^((repair_)?convergence_seconds|SchedulingThroughput|` +
	`create_to_schedule|schedule_to_(run|watch)|run_to_watch|pod_startup|` +
	`pod-startup-latency|api-call-latency|pending_seconds_|(worst_queue_)?waiting_seconds|makespan_seconds)`)

// editionsOf returns the editions after the first in which the definition of a metric of the catalogue has changed.
func editionsOf(id string) []int {
	f, _ := catalogue.ParseFigure(id)
	switch isOfEdition2 := ofEdition2.MatchString(id); {
	case f.IsConvergence(), isOfEdition2 && f.From != "":
		return []int{2, 3}
	case isOfEdition2:
		return []int{2}
	}
	return nil
}

// redefined reports whether the metric means something else in each of two editions.
func (m *Metric) redefined(a, b int) bool {
	return slices.ContainsFunc(m.editions, func(edition int) bool { return (a < edition) != (b < edition) })
}

// Redefined reports whether the curve's metric means something else in each of two values of reports.Definitions.
func (c *Curve) Redefined(a, b int) bool { return c.metric.redefined(a, b) }

// noteRedefined names the metrics that were not compared for that reason.
func (s *Scenario) noteRedefined(redefined []Metric) {
	var names []string
	for i := range redefined {
		m := &redefined[i]
		name, _, _ := strings.Cut(cmp.Or(m.total, m.Name), "{")
		name, _, _ = strings.Cut(name, " of ") // one name for all clients or components
		names = appendNew(names, name)
	}
	if len(names) > 0 {
		const text = "needs a new baseline (--json); not compared, because the definitions differ between the two builds: "
		s.note(reports.Skipped, codeRedefined, text+strings.Join(names, ", "))
	}
}

func (s *Scenario) hasRedefined() bool {
	return slices.ContainsFunc(s.notes, func(n reports.Note) bool { return n.Code == codeRedefined })
}

// ownRequests is the metric of the requests that the scenario's steps make.
var ownRequests = reports.RequestsName("kubectl")

// handlesRequests reports whether a metric is CPU time that each request adds to, whoever sends it.
func handlesRequests(m *Metric) bool {
	components := []string{"apiserver", "kube-apiserver", "client", "etcd"}
	return slices.ContainsFunc(components, func(name string) bool { return m.Name == reports.CPUName(name) })
}

// ownGrowth returns the requests that the scenario's steps have added, as a share of all requests of the baseline.
func (p pair) ownGrowth() float64 {
	count := func(r *reports.Report) (own, all int64) {
		for _, q := range r.Requests {
			if all += q.Count; reports.RequestsName(q.Client) == ownRequests {
				own += q.Count
			}
		}
		return own, all
	}
	before, all := count(p.before)
	after, _ := count(p.after)
	return float64(max(0, after-before)) / float64(max(all, 1))
}

// countedSeconds is the time that a run's totals cover.
func countedSeconds(r *reports.Report) float64 {
	if r.Boot == nil {
		return r.SimulatedSeconds
	}
	return r.SimulatedSeconds - r.Boot.Seconds
}
