package compare

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/figures"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/jobs"
	"github.com/fauxkube/fauxkube/scenarios/library"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/workloads/prices"
)

// DecidesAnnotation is the annotation by which a scenario says which metric decides who leads.
const DecidesAnnotation = "compare"

// clusterFlags are the flags that change the clusters of scenarios.
var clusterFlags = []string{
	"cluster", "place", "set", "vary", "instance-types", "cost-table", "accept-inactive", "accept-unready", "all-heartbeats",
	"kubernetes-version",
}

// clusters is the row of Kinds whose arguments are scenarios.
var clusters = Kind{
	About: "full simulated clusters: scenarios from the library or from files, in which each candidate replaces the scheduler. " +
		"The metrics cover requests on nodes, convergence, preemptions, the cost of the nodes in use, and scheduling latency. " +
		"The scenario's own measures come first, and convergence is compared too. Power and energy are shown only if you name them. " +
		"The candidates are ranked by --metric, or else by the scenario's annotation compare: METRIC.",
	Flags:   append([]string{"today"}, clusterFlags...),
	Default: Options{Schedulers: []string{"default", "most-allocated"}},
	Seeds:   "1-10",
	Ties:    []string{"upstream", "random", "name"},
	Known:   SchedulerNames,
	New:     newClusters,

	ofScenarios: true,
}

// Clusters compares schedulers on scenarios, in whole simulated clusters.
type Clusters struct {
	options    Options
	metrics    []comparison.Metric
	figures    scenarioFigures
	schedulers []*resolved
	scenarios  []*scenarios.Scenario
	// hashes has the hash of each scenario and the files that it reads.
	hashes []string
	// costTables has the name of each scenario's cost table.
	costTables []string
	// ownMetrics has the metrics of each scenario's own measures.
	ownMetrics [][]string
	// scheduling is by the name of the scenario.
	scheduling map[string]planning.Scheduling
	// twins has the imported cluster of every scenario, by name, or is empty.
	twins         map[string]*imported
	ofAutoscalers bool
	// withoutHistory is true if only the start of a dump is used.
	withoutHistory bool
}

// NewClusters compares schedulers on the scenarios that the options name: of the library, or files. What is left open is
// as on the command line; only seeds must be named.
func NewClusters(o Options) (Subject, error) { return clusters.Subject(o) }

func newClusters(o Options) (Subject, error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	s := &Clusters{options: o, metrics: clusterMetrics}
	if err := s.load(s.usualMetrics); err != nil {
		return nil, err
	}
	if o.defaultSchedulers && s.onTwins() {
		o.Schedulers = append(slices.Clip(o.Schedulers), "bin-packing")
	}
	s.options.Schedulers = s.withToday(o.Schedulers)
	for _, name := range s.options.Schedulers {
		r, err := o.find(name)
		if err != nil {
			return nil, err
		}
		if err := r.checkRegistered(); err != nil {
			return nil, err
		}
		for _, scenario := range s.scenarios {
			if err := s.checkCandidate(r, scenario); err != nil {
				return nil, fmt.Errorf("scenario %s: %w", scenario.Metadata.Name, err)
			}
		}
		s.schedulers = append(s.schedulers, r)
	}
	return s, nil
}

// checkCandidate finds what keeps a candidate from running a scenario, or from being ranked in it.
func (s *Clusters) checkCandidate(r *resolved, scenario *scenarios.Scenario) error {
	if err := s.options.checkDecides(cmp.Or(s.options.Decides, s.decides(scenario))); err != nil {
		return err
	}
	r, err := r.over(s.base(scenario))
	if err != nil {
		return err
	}
	if scenario, err = s.options.scenarioFor(r, scenario); err != nil {
		return err
	}
	return r.checkStart(scenario)
}

// load reads and checks the scenarios. usual returns the metrics that the kind of comparison has for them.
func (s *Clusters) load(usual func() []comparison.Metric) error {
	load := s.options.Load
	if load == nil {
		load = loadScenario
	}
	for _, argument := range s.options.Scenarios {
		found, err := load(argument)
		if err != nil {
			return err
		}
		s.scenarios = append(s.scenarios, found...)
	}
	s.twins, s.scheduling = map[string]*imported{}, map[string]planning.Scheduling{}
	for i := range s.scenarios {
		if err := s.place(i); err != nil {
			return err
		}
		if s.onHistories() {
			s.metrics = historyMetrics
		} else if s.onTwins() && !s.ofAutoscalers {
			s.metrics = metricsOfTwins(s.onOwnPods())
		}
		if err := s.check(i); err != nil {
			return err
		}
	}
	if err := s.prepareUnchanged(); err != nil {
		return err
	}
	return s.chooseFigures(usual())
}

func (s *Clusters) scenario(name string) *scenarios.Scenario {
	return s.scenarios[slices.IndexFunc(s.scenarios, func(other *scenarios.Scenario) bool { return other.Metadata.Name == name })]
}

// loadScenario finds a scenario of the library, else a file.
func loadScenario(argument string) ([]*scenarios.Scenario, error) {
	if slices.Contains(library.Names(), argument) {
		one, err := library.Load(argument)
		return []*scenarios.Scenario{one}, err
	}
	return scenarios.Load(argument)
}

// check finds what is wrong with a scenario as one to compare on.
func (s *Clusters) check(i int) error {
	scenario := s.scenarios[i]
	name := scenario.Metadata.Name
	if slices.ContainsFunc(s.scenarios[:i], func(other *scenarios.Scenario) bool { return other.Metadata.Name == name }) {
		return fmt.Errorf("scenario %s is named twice", name)
	}
	files := map[string][]byte{}
	scheduling, err := planning.SchedulingOf(planning.Remember(scenario, files))
	if err != nil {
		return err
	}
	s.hashes, s.costTables = append(s.hashes, inputsHash(scenario.Source, files)), append(s.costTables, scheduling.CostTable.String())
	s.scheduling[name] = scheduling
	if scenario.Spec.Store != nil {
		return fmt.Errorf("scenario %s runs the store alone: there is nothing to schedule", name)
	}
	for j := range scenario.Spec.Cluster.NodePools {
		if err := prices.CheckLabels(scenario.Spec.Cluster.NodePools[j].Labels); err != nil {
			return fmt.Errorf("scenario %s: spec.cluster.nodePools[%d].labels: %w", name, j, err)
		}
	}
	return nil
}

// inputsHash covers a scenario, its files and the built programs, so that runs with different manifests are neither resumed nor merged.
func inputsHash(source []byte, files map[string][]byte) string {
	h := fnv.New64a()
	_, _ = h.Write(source) // Never fails.
	for _, path := range slices.Sorted(maps.Keys(files)) {
		fmt.Fprintf(h, "%q %q\n", path, files[path])
	}
	for _, program := range batch.Programs() {
		fmt.Fprintln(h, program)
	}
	return fmt.Sprintf("%016x", h.Sum64())
}

func find(metrics []comparison.Metric, name string) *comparison.Metric {
	if i := slices.IndexFunc(metrics, func(m comparison.Metric) bool { return m.Name == name }); i >= 0 {
		return &metrics[i]
	}
	return nil
}

func deciding(metrics []comparison.Metric) (names []string) {
	for _, m := range metrics {
		if m.Better != catalogue.Neither {
			names = append(names, m.Name)
		}
	}
	return names
}

// decides is the metric that decides who leads on a scenario, where the options name none.
func (s *Clusters) decides(scenario *scenarios.Scenario) string {
	if named := scenario.Metadata.Annotations[DecidesAnnotation]; named != "" {
		return named
	}
	if s.scheduling[scenario.Metadata.Name].WorkEnds && s.metrics[0].Name == costPerHour {
		return totalCost
	}
	if twin := s.twins[scenario.Metadata.Name]; twin != nil && !s.ofAutoscalers && twin.History == nil && !twin.pricesKnown() {
		return nodesUsed
	}
	return s.metrics[0].Name
}

var clusterTies = map[string]string{
	"upstream": "upstream (the node that kube-scheduler's own heap leaves on top)",
	"random":   "random (one of them is drawn, by the seed)",
	"name":     "name (the first node by name)",
}

// Header implements Subject.
func (s *Clusters) Header() comparison.Header {
	h := s.header()
	s.addReference(&h, "the cluster with its pods where they were, before anything is placed")
	return h
}

func (s *Clusters) header() comparison.Header {
	h := comparison.Header{
		Version: comparison.Version, Subject: "whole simulated clusters", Ties: s.ties(),
		Schedulers: s.options.Schedulers, Seeds: s.options.Seeds, HostCost: "in the scheduler, from the snapshot to the chosen node",
	}
	for _, r := range s.schedulers {
		about := r.about
		if r.name == s.today() && (s.onTwins() || s.options.Today != "") {
			about, h.Baseline = "today's scheduler; "+about, r.name
		}
		h.Details = append(h.Details, comparison.Detail{
			Name: r.name, About: about, Hash: r.hash, AssumedCost: r.assumed, Real: r.isReal(), Metered: r.isMetered(),
		})
	}
	for i, scenario := range s.scenarios {
		h.Scenarios = append(h.Scenarios, comparison.Scenario{
			Name: scenario.Metadata.Name, About: s.about(scenario), Decides: s.decides(scenario), Hash: s.hashes[i], CostTable: s.costTables[i],
			Level: "whole cluster", Varies: s.varies(scenario), Measures: s.ownMetrics[i],
		})
	}
	return h
}

// varies says what the seeds change in a scenario.
func (s *Clusters) varies(scenario *scenarios.Scenario) string {
	timing := "the timing of the cluster's components"
	if s.scheduling[scenario.Metadata.Name].ReplaysJobs {
		timing = fmt.Sprintf("the durations of replayed jobs by up to %d %%, their submit times, %s", jobs.JitterPercent, timing)
	}
	switch twin := s.twins[scenario.Metadata.Name]; {
	case twin != nil && twin.History != nil:
		return "the recorded times of changes and pods, and " + timing
	case twin != nil && twin.placement == Afresh:
		return "the order in which the workloads are placed, and " + timing
	case twin != nil && twin.placement == OneByOne:
		return "the order in which the pods are evicted, and " + timing
	}
	return timing + ", and what the steps draw at random"
}

// about says how large the scenario's cluster is.
func (s *Clusters) about(scenario *scenarios.Scenario) string {
	if twin := s.twins[scenario.Metadata.Name]; twin != nil {
		return twin.about()
	}
	nodes := 0
	for i := range scenario.Spec.Cluster.NodePools {
		nodes += scenario.Spec.Cluster.NodePools[i].Count
	}
	text := fmt.Sprintf("%d nodes", nodes)
	if nodes == 0 {
		text = "3 nodes"
	}
	if d := scenario.Metadata.Annotations["description"]; d != "" {
		text += ": " + d
	}
	return text
}

// Metrics implements Subject.
func (s *Clusters) Metrics() []comparison.Metric {
	return s.options.withComputation(guarded(markAssumed(s.figures.addTo(s.usualMetrics()), s.assumed)))
}

func (s *Clusters) usualMetrics() []comparison.Metric {
	if s.onHistories() {
		return slices.Clone(historyMetrics)
	}
	metrics := slices.Clone(clusterMetrics)
	if s.onTwins() {
		metrics = slices.Clone(s.metrics)
	}
	for i := range metrics {
		if slices.Contains(meansOverTime, metrics[i].Name) && !s.onOwnPods() {
			metrics[i].Over = runLength
		}
	}
	if !s.onOwnPods() {
		metrics = withTable(metrics, figures.Schedulers)
	}
	return withJobMetrics(metrics)
}

// markAssumed extends the titles of the metrics that depend on labels of nodes.
func markAssumed(metrics []comparison.Metric, assumed func(what string, labels ...string) string) []comparison.Metric {
	for i := range metrics {
		switch m := &metrics[i]; m.Name {
		case costPerHour, totalCost:
			m.Title += assumed("prices", prices.CostLabel)
		case power, totalEnergy:
			m.Title += assumed("watts", prices.IdleLabel, prices.BusyLabel)
		}
	}
	return metrics
}

// assumed says so where scenarios have nodes without the labels by which a user gives such figures. It becomes a part of
// the metric's title, so that no sentence, table or chart can leave it out.
func (s *Clusters) assumed(what string, labels ...string) string {
	var names []string
	for _, scenario := range s.scenarios {
		pools := scenario.Spec.Cluster.NodePools
		twin := s.twins[scenario.Metadata.Name]
		known := twin != nil && twin.pricesKnown() && labels[0] == prices.CostLabel
		if (len(pools) == 0 || twin != nil) && !known || slices.ContainsFunc(pools, func(p format.NodePool) bool {
			return slices.ContainsFunc(labels, func(label string) bool { return p.Labels[label] == "" })
		}) {
			names = append(names, scenario.Metadata.Name)
		}
	}
	switch len(names) {
	case 0:
		return ""
	case len(s.scenarios):
		return " at assumed " + what
	}
	return fmt.Sprintf(" (assumed %s in %s)", what, strings.Join(names, ", "))
}
