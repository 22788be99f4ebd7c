package comparison

import (
	"fmt"
	"hash/fnv"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/statistics"
)

// Version is the version of the Document format.
const Version = "fauxkube.dev/comparison/v1alpha1"

// Header describes a comparison. Only runs with equal headers can be part of the same comparison.
type Header struct {
	Version string `json:"version"`
	Binary  string `json:"binary"`
	// Definitions is reports.Definitions of the build that made the runs. It is 0 before edition 2.
	Definitions int `json:"definitions,omitempty"`
	// Kubernetes is the version of the runs whose notes name none. Older documents lack it, and theirs is v1.36.
	Kubernetes string `json:"kubernetes,omitempty"`
	// Subject describes the workload and how it is run.
	Subject string `json:"subject"`
	// Compared says what Schedulers names if these are not schedulers, such as "autoscaler".
	Compared string `json:"compared,omitempty"`
	// Ties is the rule for selecting one of several nodes with equal scores.
	Ties string `json:"ties"`
	// Schedulers and Scenarios are in the order in which the user specified them.
	Schedulers []string `json:"schedulers"`
	// Bounds contains upper bounds for all schedulers, which are not schedulers themselves. They do not take part in
	// verdicts.
	Bounds []string `json:"bounds,omitempty"`
	// Reference is the entry of Schedulers that stands for an imported cluster as it was, or "". It is shown beside the others, and does not
	// take part in verdicts.
	Reference string `json:"reference,omitempty"`
	// Baseline is the entry of Schedulers that the others are compared with first. If it is empty, that is the default scheduler, or
	// else the first entry.
	Baseline string `json:"baseline,omitempty"`
	// HostCost describes what the host's CPU time per decision includes.
	HostCost string `json:"host_cost"`
	// Details describes the schedulers.
	Details   []Detail   `json:"details,omitempty"`
	Scenarios []Scenario `json:"scenarios"`
	Seeds     []uint64   `json:"seeds"`
}

// Detail describes a scheduler.
type Detail struct {
	Name string `json:"name"`
	// About is a short description.
	About string `json:"about"`
	// Hash is a hash of the scheduler's configuration.
	Hash string `json:"hash"`
	// AssumedCost is true if the simulated latency is based on an assumed cost, because the scheduler does not declare
	// one.
	AssumedCost bool `json:"assumed_cost"`
	// Real is true if a real program takes the place of the scheduler's model. Unless it is Metered, it computes in no simulated time.
	Real    bool `json:"real,omitempty"`
	Metered bool `json:"metered,omitempty"`
}

// Scenario is an input of a comparison.
type Scenario struct {
	Name string `json:"name"`
	// Decides is the metric that determines the ranking. The default is the first metric of the document.
	Decides string `json:"decides,omitempty"`
	// About is a short description.
	About string `json:"about"`
	// Hash is a hash of the scenario.
	Hash string `json:"hash"`
	// CostTable has the name and the fingerprint of the cost table. It is empty if no cluster is simulated, and in older documents.
	CostTable string `json:"cost_table,omitempty"`
	// Varies says what the seeds change. It continues "Seeds vary", as in "the order of the pods".
	Varies string `json:"varies,omitempty"`
	// Level is the level of detail that was simulated, such as "whole cluster".
	Level string `json:"level,omitempty"`
	// Exact is true if all seeds replay the same workload. They then count as one observation, which has no interval and no p-value.
	Exact bool `json:"exact,omitempty"`
	// Varied is set if the scenarios are points of curves. It is the title of their axis, such as "nodes", and Value is this point on it.
	// Curve tells several curves apart, as in "load x1.5". It is empty if there is only one.
	Varied string  `json:"varied,omitempty"`
	Value  float64 `json:"value,omitempty"`
	Curve  string  `json:"curve,omitempty"`
	// Label is Value as the user wrote it, such as "20s". If it is empty, Value is shown.
	Label string `json:"label,omitempty"`
	// Vary has the settings that the comparison varies, with their values in this scenario. Older documents lack it.
	Vary []Setting `json:"vary,omitempty"`
	// Measures names the metrics that the scenario itself measures, in its order. Results show them first.
	Measures []string `json:"measures,omitempty"`
}

// Metric describes a measured quantity.
type Metric struct {
	Name string `json:"name"`
	// Title is the name for users. Unit is the unit of the values, and Difference that of differences.
	Title      string              `json:"title"`
	Unit       string              `json:"unit"`
	Difference string              `json:"difference"`
	Better     catalogue.Direction `json:"better"`
	// At contains the points of a curve that tables show. It is empty if there is only one value per run. Axis
	// describes the points.
	At   []float64 `json:"at,omitempty"`
	Axis string    `json:"axis,omitempty"`
	// JudgedAt is the point to which verdicts refer, or nil if there is only one value per run.
	JudgedAt *float64 `json:"judged_at"`
	// Digits is the number of decimals.
	Digits int `json:"digits"`
	// Simulated is true if the metric measures times that the cost model determines.
	Simulated bool `json:"simulated,omitempty"`
	// Chart requests a chart of the values along the axis.
	Chart bool `json:"chart,omitempty"`
	// Guard is set if leaving pods without a node can improve this metric. It names the metric that shows how much was placed: a number of
	// pods without a node, if lower values are better, and otherwise an allocation. See CodePlacesLess.
	Guard string `json:"guard,omitempty"`
	// Includes is set for a guard that also counts other work that was not done. It names the metric of the pods without a node alone.
	Includes string `json:"includes,omitempty"`
	// Over is set for a mean over the time of a run, and names the metric with that time. See CodeTakesLonger.
	Over string `json:"over,omitempty"`
	// Least is the smallest difference that matters, however large it is in percent.
	Least float64 `json:"least,omitempty"`
	// Asked is true if the user has named the metric. See Document.Hides.
	Asked bool `json:"asked,omitempty"`
}

// MetricOf returns a row of the catalogue. It panics if there is none of that name.
func MetricOf(name string) Metric { return MetricFrom(catalogue.Get(name)) }

// MetricFrom returns the form in which documents store the description of a metric.
func MetricFrom(row catalogue.Metric) Metric {
	return Metric{
		Name: row.Name, Title: row.Title, Unit: row.Unit, Difference: row.Difference, Better: row.Better, Digits: row.Digits,
		Least: row.Least,
	}
}

// Run contains the measurements of one scheduler for one scenario and seed.
type Run struct {
	Scheduler string              `json:"scheduler"`
	Scenario  string              `json:"scenario"`
	Seed      uint64              `json:"seed"`
	Measures  []catalogue.Measure `json:"measures"`
	// Host is the CPU time that the run took on the host, and Decisions the number of scheduling decisions.
	Host      time.Duration `json:"host_ns"`
	Decisions int           `json:"decisions"`
	// Findings and Notes are those of the run's report. A scheduler with a finding cannot win. Repeat is the command that repeats the run.
	Findings []reports.Finding `json:"findings,omitempty"`
	Notes    []reports.Note    `json:"notes,omitempty"`
	Repeat   string            `json:"repeat,omitempty"`
	// Placements is a hash of which pods were bound to which nodes. Only runs of scenarios have it.
	Placements string `json:"placements,omitempty"`
	// Jobs says what became of the run's jobs. It is nil if the run has none.
	Jobs *Jobs `json:"jobs,omitempty"`
	// Latency is nil if the run has no pods, or does not know how long they waited, and in older documents.
	Latency *SchedulingLatency `json:"scheduling_latency,omitempty"`
	// PodTime is nil unless schedulers are compared over the time of a scenario, and in older documents.
	PodTime *PodTime `json:"pod_time,omitempty"`
	// Pods is the table of pods, if the run was asked for it. No document keeps it.
	Pods []reports.Pod `json:"-"`
	// Split says where the time went, if a time decides.
	Split *reports.Split `json:"split,omitempty"`
	// Settings has the scheduler's configuration by paths, such as clientConnection.qps. Only the run with the first seed has it.
	Settings map[string]string `json:"settings,omitempty"`
	// LowerBounds has values of some metrics that no scheduler can go below with the pods or jobs of this run. See BoundRow.
	LowerBounds []catalogue.Measure `json:"lower_bounds,omitempty"`
	// Replay is the unchanged replay of a history. One run of each scenario and seed has it.
	Replay *reports.Replay `json:"replay,omitempty"`
}

// Document contains a comparison.
type Document struct {
	Header
	// Partial is the reason why runs are missing, or "".
	Partial string `json:"partial,omitempty"`
	// Outcome is a hash of all rows.
	Outcome   string    `json:"outcome"`
	Metrics   []Metric  `json:"metrics"`
	Summaries []Summary `json:"summaries"`
	Verdicts  []Verdict `json:"verdicts"`
	// Excluded lists the schedulers that cannot win in the deciding metric of a scenario.
	Excluded []Exclusion `json:"excluded,omitempty"`
	// JobFigures says who waited, and why. It is empty unless the runs have jobs.
	JobFigures []JobFigures `json:"job_figures,omitempty"`
	Host       []Host       `json:"host"`

	runs     []Run
	excluded map[contender]Exclusion // for all metrics
	samples  map[string]sample       // by scenario
}

// Summary summarises a scheduler's values of a metric over all seeds.
type Summary struct {
	Scenario  string   `json:"scenario"`
	Scheduler string   `json:"scheduler"`
	Metric    string   `json:"metric"`
	At        *float64 `json:"at"`
	Seeds     int      `json:"seeds"`
	Median    float64  `json:"median"`
	// Low and High are the limits of the median's 95 % confidence interval. With fewer than six seeds, or if Exact is
	// set, there is none: both equal Median, and are null in JSON.
	Low       float64 `json:"low"`
	High      float64 `json:"high"`
	Mean      float64 `json:"mean"`
	Deviation float64 `json:"deviation"`
	// Exact is true if the seeds are one observation.
	Exact bool `json:"exact,omitempty"`
}

// Host contains the runs' CPU time. It depends on the machine and on other programs, so it is not comparable between
// machines.
type Host struct {
	Scheduler string `json:"scheduler"`
	Runs      int    `json:"runs"`
	// Least is the minimum CPU time per decision in nanoseconds, including everything else that a run does.
	Least  float64 `json:"least_ns_per_decision"`
	Median float64 `json:"median_ns_per_decision"`
}

// New creates a document. The first metric determines the ranking.
func New(h Header, metrics []Metric, runs []Run) *Document {
	h.Version = Version
	d := &Document{Header: h, Metrics: metrics, runs: slices.Clone(runs), excluded: map[contender]Exclusion{}, samples: map[string]sample{}}
	d.sort()
	d.Outcome = d.hash()
	for _, scenario := range d.Scenarios {
		d.samples[scenario.Name] = sampleOf(d, scenario)
		for i := range metrics {
			d.summarise(scenario.Name, &metrics[i])
			d.exclude(scenario.Name, &metrics[i])
			d.judge(scenario.Name, &metrics[i])
		}
		d.summariseBounds(scenario.Name)
		d.addJobFigures(scenario.Name)
	}
	d.measureHost()
	return d
}

// Runs returns the runs sorted by scenario, seed and scheduler.
func (d *Document) Runs() []Run { return d.runs }

// sort sorts the runs in the order of the header.
func (d *Document) sort() {
	key := func(r Run) [3]int {
		return [3]int{
			slices.IndexFunc(d.Scenarios, func(s Scenario) bool { return s.Name == r.Scenario }),
			slices.Index(d.Seeds, r.Seed), slices.Index(d.Schedulers, r.Scheduler),
		}
	}
	slices.SortStableFunc(d.runs, func(a, b Run) int {
		x, y := key(a), key(b)
		return slices.Compare(x[:], y[:])
	})
}

// hash returns a hash of all rows.
func (d *Document) hash() string {
	h := fnv.New64a()
	for _, line := range d.rowLines() {
		h.Write(line)
	}
	return fmt.Sprintf("%016x", h.Sum64())
}

// complete returns the seeds for which there is a run of every scheduler.
func (d *Document) complete(scenario string) []uint64 { return d.samples[scenario].seeds }

// values returns a scheduler's values of a metric by seed, or nil if a run did not measure it.
func (d *Document) values(scenario, scheduler, metric string, at *float64) (values []float64) {
	for _, m := range d.measures(scenario, scheduler, metric, at) {
		values = append(values, m.Value)
	}
	return values
}

// measures is like values, but also says which are lower bounds.
func (d *Document) measures(scenario, scheduler, metric string, at *float64) (values []catalogue.Measure) {
	seeds := d.complete(scenario)
	for i := range d.runs {
		r := &d.runs[i]
		if r.Scenario != scenario || r.Scheduler != scheduler || !slices.Contains(seeds, r.Seed) {
			continue
		}
		for _, m := range r.Measures {
			if m.Metric == metric && same(m.At, at) {
				values = append(values, m)
			}
		}
	}
	if len(values) != len(seeds) {
		return nil
	}
	return values
}

func same(a, b *float64) bool { return a == b || a != nil && b != nil && *a == *b }

// points returns the points at which a metric is summarised.
func (m *Metric) points() []*float64 {
	if m.JudgedAt == nil {
		return []*float64{nil}
	}
	var points []*float64
	for i := range m.At {
		points = append(points, &m.At[i])
	}
	if !slices.Contains(m.At, *m.JudgedAt) {
		points = append(points, m.JudgedAt)
	}
	return points
}

func (d *Document) summarise(scenario string, m *Metric) {
	for _, scheduler := range d.Schedulers {
		for _, at := range m.points() {
			d.addSummary(scenario, scheduler, m.Name, at, d.values(scenario, scheduler, m.Name, at))
		}
	}
}

func (d *Document) addSummary(scenario, scheduler, metric string, at *float64, values []float64) {
	if len(values) == 0 {
		return
	}
	low, high := d.samples[scenario].interval(values)
	d.Summaries = append(d.Summaries, Summary{
		Scenario: scenario, Scheduler: scheduler, Metric: metric, At: at, Seeds: len(values),
		Median: statistics.Median(values), Low: low, High: high,
		Mean: statistics.Mean(values), Deviation: statistics.Deviation(values), Exact: d.samples[scenario].exact,
	})
}

// Summary returns a summary, or nil if there is none.
func (d *Document) Summary(scenario, scheduler, metric string, at *float64) *Summary {
	for i := range d.Summaries {
		s := &d.Summaries[i]
		if s.Scenario == scenario && s.Scheduler == scheduler && s.Metric == metric && same(s.At, at) {
			return s
		}
	}
	return nil
}

func (d *Document) measureHost() {
	for _, scheduler := range d.Schedulers {
		var costs []float64
		for i := range d.runs {
			if r := &d.runs[i]; r.Scheduler == scheduler && r.Decisions > 0 {
				costs = append(costs, float64(r.Host.Nanoseconds())/float64(r.Decisions))
			}
		}
		if len(costs) > 0 {
			d.Host = append(d.Host, Host{scheduler, len(costs), slices.Min(costs), statistics.Median(costs)})
		}
	}
}
