package verdict

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges/measures"
	"github.com/fauxkube/fauxkube/scenarios/observe/convergence"
	"github.com/fauxkube/fauxkube/scenarios/observe/episodes"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/scenarios/observe/pods"
	"github.com/fauxkube/fauxkube/sim"
)

// Records are what the figures of a run are read from. A run calls Follow before its cluster boots, and then Begin, StepBegan and
// StepEnded.
type Records struct {
	Cluster  *cluster.Cluster
	Ledger   *Ledger
	Pods     *pods.Table
	Recorder *episodes.Recorder
	// origin is when the steps began.
	origin sim.Time
	scopes []*scope
}

// scope is the part of a run that a measure is about.
type scope struct {
	measure   *format.Measure
	workloads measures.Workloads
	// from and until are pods.Never until they have come.
	from, until sim.Time
	// closed is until, with its place among the changes of that instant.
	closed convergence.Moment
	// histograms has the values between from and until, for a histogram of a component. It is nil if the scope is the whole run.
	histograms  *metrics.Registry
	stopCopying func()
	// totalAtFrom and totalAtUntil are the values of a total at those times.
	totalAtFrom, totalAtUntil float64
}

// HasPeriod reports whether a measure is about a part of the run's time.
func HasPeriod(m *format.Measure) bool { return m.From.Step != "" || m.Until.Step != "" }

// Follow prepares the scopes of the scenario's measures, which must have passed CheckMeasure.
func (r *Records) Follow(all []format.Measure) {
	for i := range all {
		r.scopes = append(r.scopes, r.newScope(&all[i]))
	}
}

func (r *Records) newScope(m *format.Measure) *scope {
	s := &scope{measure: m, from: pods.Never, until: pods.Never, closed: convergence.Never}
	if m.From.Step == "" {
		s.from = 0
	}
	if isAboutWorkloads(m) {
		s.workloads.Labels = m.Labels
	}
	if m.Selector != "" {
		s.workloads.Selector, _ = labels.Parse(m.Selector)
	}
	return s
}

func (r *Records) scopeOf(m *format.Measure) *scope {
	for _, s := range r.scopes {
		if s.measure == m {
			return s
		}
	}
	return r.newScope(m)
}

// Begin marks time 0.
func (r *Records) Begin() {
	r.origin = r.Cluster.Simulation().Now()
	r.Ledger.Begin(r.MetricsRead())
	for _, s := range r.scopes {
		if s.measure.From.Step == "" && HasPeriod(s.measure) {
			r.copyHistograms(s)
		}
	}
}

// MetricsRead names the metrics from which the report is made.
func (r *Records) MetricsRead() []string {
	names := ReportedMetrics()
	for _, s := range r.scopes {
		names = append(names, s.measure.Metric)
	}
	return names
}

// StepBegan ends the scopes that last until a step.
func (r *Records) StepBegan(id string) {
	for _, s := range r.scopes {
		if s.measure.Until.Step == id {
			r.after(s.measure.Until.Pause.Duration(), func() { r.close(s) })
		}
	}
}

// StepEnded begins the scopes that count from a step.
func (r *Records) StepEnded(id string) {
	for _, s := range r.scopes {
		if s.measure.From.Step == id {
			r.after(s.measure.From.Pause.Duration(), func() { r.open(s) })
		}
	}
}

func (r *Records) after(pause time.Duration, do func()) {
	if pause == 0 {
		do()
		return
	}
	r.Cluster.Simulation().World().After(pause, do)
}

func (r *Records) open(s *scope) {
	if s.until == pods.Never {
		s.from = r.Cluster.Simulation().Now()
		s.totalAtFrom, _ = r.total(s)
		r.copyHistograms(s)
	}
}

func (r *Records) close(s *scope) {
	s.until, s.closed = r.Cluster.Simulation().Now(), r.Recorder.Now()
	s.totalAtUntil, _ = r.total(s)
	if s.stopCopying != nil {
		s.stopCopying()
	}
}

func (r *Records) copyHistograms(s *scope) {
	if name := HistogramOf(s.measure); name != "" {
		s.histograms = metrics.NewRegistry()
		s.stopCopying = r.Cluster.Metrics().Copy(name, s.histograms)
	}
}

// HistogramOf returns the name of the components' histogram that a measure reads, or "".
func HistogramOf(m *format.Measure) string {
	switch row, _ := catalogue.Find(m.Metric); {
	case m.Objective == APICallObjective:
		return APICalls
	case m.Objective == NetworkProgrammingObjective:
		return NetworkProgrammingMetric
	case row.Source == catalogue.Series && row.Kind == catalogue.Distribution:
		return m.Metric
	}
	return ""
}

// distribution returns the values that the series of a histogram have recorded in a scope.
func (r *Records) distribution(s *scope, name string, labelPairs ...string) *Distribution {
	if s.histograms != nil {
		return distributionOf(s.histograms.Merged(name, labelPairs...))
	}
	return r.Ledger.Latency(name, labelPairs...)
}

// total returns the present value of a measure that adds something up since time 0, or of a gauge. It returns false if nothing has
// the labels.
func (r *Records) total(s *scope) (sum float64, found bool) {
	switch m := s.measure; m.Metric {
	case catalogue.NodeCost:
		return NodeCost(r.Cluster, m.Labels["pool"])
	case catalogue.Unavailability:
		missing := s.workloads.Missing(health.Of(r.Cluster))
		return missing.Unavailability.Seconds(), missing.Found
	}
	r.Cluster.Metrics().EachOf(s.measure.Metric, func(series *metrics.Series) {
		for k, v := range s.measure.Labels { //sim:unordered all must match
			if series.Label(k) != v {
				return
			}
		}
		sum, found = sum+r.Ledger.Value(series), true
	})
	return sum, found
}

// growth returns by how much a total has grown in a scope.
func (r *Records) growth(s *scope) (float64, bool) {
	last, found := r.total(s)
	if s.until != pods.Never {
		last = s.totalAtUntil
	}
	return last - s.totalAtFrom, found
}

// check returns an error if the scope's time never came.
func (s *scope) check() error {
	switch m := s.measure; {
	case s.from != pods.Never:
		return nil
	case s.until != pods.Never:
		return fmt.Errorf("until: %v came before from: %v, so nothing was measured", m.Until, m.From)
	}
	return fmt.Errorf("the run ended before from: %v, so nothing was measured", s.measure.From)
}

// pods returns the pods of the chosen workloads that were created in the scope's time. After a step that changes the cluster, that
// begins with its first change, unless there is a pause. A component's histogram has only what was recorded after the step.
func (r *Result) pods(s *scope) pods.Query {
	q, from := r.AllPods(), s.from
	if m := s.measure; m.From.Step != "" && m.From.Pause == 0 && HistogramOf(m) == "" {
		for _, c := range changesOf(r.figures(nil), false, r.StepsOf(m.From.Step)...) {
			from = min(from, c.Start.At)
		}
	}
	if HasPeriod(s.measure) || !s.workloads.IsAll() {
		q.Selects = func(p *pods.Pod) bool {
			return from <= p.Created && p.Created < s.until && s.workloads.Covers(p.Workload, p.Labels)
		}
	}
	return q
}

// AllPods returns the table of pods as it is now.
func (r *Records) AllPods() pods.Query {
	return pods.Query{Table: r.Pods, Now: r.Cluster.Simulation().Now()}
}
