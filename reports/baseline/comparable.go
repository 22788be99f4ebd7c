package baseline

import (
	"cmp"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/figures"
)

const codeRedefined reports.Code = "figures-redefined"

// Redefined reports whether the curve's metric means something else in each of two values of reports.Definitions.
func (c *Curve) Redefined(a, b int) bool { return c.metric.Redefined(a, b) }

// noteRedefined names the metrics that were not compared for that reason.
func (s *Scenario) noteRedefined(redefined []Metric) {
	var names []string
	for i := range redefined {
		m := &redefined[i]
		name, _, _ := strings.Cut(cmp.Or(m.Total, m.Name), "{")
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

// handlesRequests reports whether a metric is CPU time that each request adds to, whoever sends it.
func handlesRequests(m *Metric) bool {
	components := []string{"apiserver", "kube-apiserver", "client", "etcd"}
	return slices.ContainsFunc(components, func(name string) bool { return m.Name == reports.CPUName(name) })
}

// ownGrowth returns the requests that the scenario's steps have added, as a share of all requests of the baseline.
func (p pair) ownGrowth() float64 {
	count := func(r *reports.Report) (own, all int64) {
		for _, q := range r.Requests {
			if all += q.Count; reports.RequestsName(q.Client) == figures.OwnRequests {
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
