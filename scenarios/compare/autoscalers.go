package compare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/comparison"
	"github.com/fauxkube/fauxkube/reports/figures"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges/placement"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/workloads/prices"
)

// Autoscalers is the kind of comparison in which Options.Schedulers names node autoscalers, each as [LABEL=]NAME[:SETTING=VALUE,...].
var Autoscalers = Kind{
	Flags: clusterFlags, Seeds: "1-10", Ties: []string{""}, Known: cluster.Autoscalers, New: newAutoscalers, ofScenarios: true,
}

// autoscalerMetrics are totals over the whole run. The first decides unless the scenario or the user names another.
var autoscalerMetrics = slices.Concat(
	listed(catalogue.NodeCost, "failed_checks", "unschedulable", catalogue.LostRequests, catalogue.Unavailability, catalogue.Shortfall),
	listed("evicted_pods", catalogue.NodeChurn), []comparison.Metric{withDigits("pending_seconds_mean", 1)},
	overTime("nodes"), []comparison.Metric{neverPlacedMetric, undoneMetric},
)

// autoscalers compares node autoscalers and their settings on scenarios.
type autoscalers struct {
	Clusters
	variants []variant
}

// variant is an autoscaler with settings.
type variant struct {
	text, label, name string
	changed           []format.Setting
}

// FixedNodes is the label of the autoscaler none, unless it has another. "none is best" would read as "nobody is best".
const FixedNodes = "fixed-nodes"

func parseVariant(text string) (variant, error) {
	head, list, hasSettings := strings.Cut(text, ":")
	v := variant{text: text, label: text, name: head}
	if label, name, ok := strings.Cut(head, "="); ok && label != "" {
		v.label, v.name = label, name
	}
	if text == "none" {
		v.label = FixedNodes
	}
	if strings.Contains(head, ",") {
		return v, fmt.Errorf("--autoscaler %s: give the flag once for each autoscaler, since commas separate settings", text)
	}
	if !hasSettings {
		return v, nil
	}
	for part := range strings.SplitSeq(list, ",") {
		switch name, value, ok := strings.Cut(part, "="); {
		case ok:
			v.changed = append(v.changed, format.Setting{Name: name, Value: value, Field: "--autoscaler " + head + ":" + name})
		case len(v.changed) > 0: // The comma belongs to a value.
			v.changed[len(v.changed)-1].Value += "," + part
		default:
			return v, fmt.Errorf("--autoscaler %s: write it as NAME:SETTING=VALUE, e.g. karpenter:disruption.consolidateAfter=10m", text)
		}
	}
	return v, nil
}

func (v variant) isReal() bool {
	return v.name == cluster.RealKarpenter || v.name == cluster.ExternalAutoscaler
}

func (v variant) apply(s *scenarios.Scenario) (*scenarios.Scenario, error) {
	changed := *s
	if err := changed.UseAutoscaler(v.name, v.changed...); err != nil {
		return nil, fmt.Errorf("--autoscaler %s: %w", v.text, err)
	}
	if !v.isReal() { // Karpenter's program is for another candidate.
		changed.Spec.Controllers = slices.DeleteFunc(slices.Clone(s.Spec.Controllers), planning.IsKarpenterImage)
	}
	if err := planning.Check(&changed); err != nil {
		if s.Spec.Cluster.Autoscaler != v.name {
			return nil, fmt.Errorf("the scenario does not work with --autoscaler %s: %w", v.text, err)
		}
		return nil, err
	}
	return &changed, nil
}

func newAutoscalers(o Options) (Subject, error) {
	if len(o.real) > 0 {
		return nil, errNoSchedulers
	}
	if len(o.Scenarios) == 0 {
		return nil, errors.New("name a scenario to compare the autoscalers on, such as costly-consolidation")
	}
	s := &autoscalers{Clusters: Clusters{options: o, metrics: autoscalerMetrics, ofAutoscalers: true}}
	if err := s.load(s.usualMetrics); err != nil {
		return nil, err
	}
	s.options.Schedulers = nil
	if s.onHistories() { // Without an autoscaler, a replay repeats the changes of nodes.
		others := slices.DeleteFunc(slices.Clone(o.Schedulers), func(text string) bool { return text == "none" })
		o.Schedulers = append([]string{RecordedNodes + "=none"}, others...)
	}
	for _, text := range o.Schedulers {
		v, err := parseVariant(text)
		if err != nil {
			return nil, err
		}
		if slices.Contains(s.options.Schedulers, v.label) || s.onTwins() && (v.label == AsImported || v.label == comparison.Recording) {
			return nil, fmt.Errorf("autoscaler %s is named twice", v.label)
		}
		for _, scenario := range s.scenarios {
			if _, err := v.apply(scenario); err != nil {
				return nil, err
			}
		}
		s.variants, s.options.Schedulers = append(s.variants, v), append(s.options.Schedulers, v.label)
	}
	return s, cmp.Or(checkKarpenterProgram(s.variants), s.options.check())
}

// checkKarpenterProgram refuses the real Karpenter without its program, and that program without a candidate that runs it.
func checkKarpenterProgram(variants []variant) error {
	switch hasProgram := slices.ContainsFunc(foreign.Images(), planning.IsKarpenterImage); {
	case hasProgram && !slices.ContainsFunc(variants, variant.isReal):
		return errors.New("no candidate runs the program of Karpenter: add --autoscaler real-karpenter, or leave out its --program")
	case !hasProgram && slices.ContainsFunc(variants, func(v variant) bool { return v.name == cluster.RealKarpenter }):
		return planning.ErrNoKarpenter
	}
	return nil
}

// window is how long each run lasts. Costs are only comparable over equal times.
func window(s *scenarios.Scenario) time.Duration {
	return cmp.Or(s.Spec.Timeout.Duration(), steps.DefaultTimeout)
}

// Header implements Subject.
func (s *autoscalers) Header() comparison.Header {
	h := s.header()
	h.Compared, h.HostCost = "autoscaler", ""
	for _, v := range s.variants {
		about := v.name + " with the scenario's settings"
		if v.name == "none" {
			about = "no autoscaler"
		}
		if v.name == "none" && s.onHistories() {
			about = "nodes come and go as they did in the real cluster"
		}
		if _, changed, ok := strings.Cut(v.text, ":"); ok {
			about += " and " + changed
		}
		h.Details = append(h.Details, comparison.Detail{Name: v.label, About: about, Hash: fmt.Sprintf("%016x", sim.HashString(v.text))})
	}
	for i, scenario := range s.scenarios {
		if s.onHistories() {
			continue
		}
		h.Scenarios[i].About = fmt.Sprint(window(scenario), " simulated")
		if twin := s.twins[scenario.Metadata.Name]; twin != nil {
			h.Scenarios[i].About = twin.about() + ", " + h.Scenarios[i].About
		}
	}
	s.addReference(&h, "the cluster left alone for the same time, without an autoscaler")
	return h
}

// Metrics implements Subject.
func (s *autoscalers) Metrics() []comparison.Metric {
	if s.onHistories() {
		return markAssumed(s.figures.addTo(s.usualMetrics()), s.assumed)
	}
	return guarded(s.figures.addTo(s.usualMetrics()))
}

func (s *autoscalers) usualMetrics() []comparison.Metric {
	if s.onHistories() {
		all := slices.Concat(historyMetrics, listed(catalogue.NodeCost))
		find(all, catalogue.NodeCost).Title += s.assumed("prices", prices.CostLabel)
		return all
	}
	all := withTable(slices.Clone(autoscalerMetrics), figures.Autoscalers)
	all[0].Title += s.assumed("prices", prices.CostLabel)
	if s.onTwins() {
		all = append(all, concentrationMetrics...)
	}
	all = withJobMetrics(all)
	find(all, totalCost).Title += s.assumed("prices", prices.CostLabel)
	find(all, totalEnergy).Title += s.assumed("watts", prices.IdleLabel, prices.BusyLabel)
	return all
}

// Run implements Subject.
func (s *autoscalers) Run(ctx context.Context, c Cell) (comparison.Run, error) {
	run, err := s.runVariant(ctx, c)
	if err != nil {
		return comparison.Run{}, fmt.Errorf("scenario %s, autoscaler %s, seed %d: %w", c.Scenario, c.Scheduler, c.Seed, err)
	}
	return run, nil
}

func (s *autoscalers) runVariant(ctx context.Context, c Cell) (comparison.Run, error) {
	v, given := variant{text: "none", name: "none"}, s.scenario(c.Scenario)
	if i := slices.Index(s.options.Schedulers, c.Scheduler); i >= 0 {
		v = s.variants[i]
	} else if s.onHistories() {
		return s.measureRecording(ctx, c)
	} else { // AsImported
		alone := *s.twins[c.Scenario].untouched
		alone.Spec.Timeout, given = given.Spec.Timeout, &alone
	}
	scenario, err := v.apply(given)
	if err != nil {
		return comparison.Run{}, err
	}
	run, a, err := s.measure(ctx, c, scenario)
	if err != nil {
		return comparison.Run{}, err
	}
	if a != nil && v.name != "none" && a.Launched+a.Terminated+a.FailedLaunches == 0 {
		run.Notes = append(run.Notes, neverActed(v.name, "%s neither launched nor terminated a node with seed %d: "+
			"use a scenario in which pods do not fit, or nodes stay idle for long enough", v.name, c.Seed))
	}
	if c.Seed != s.options.Seeds[0] {
		return run, nil
	}
	idle, err := s.idleSettings(ctx, c, v, &run)
	run.Notes = append(run.Notes, idle...)
	return run, err
}

// measure runs a scenario until its timeout. A run that ends earlier has only findings, because its totals can't be compared.
func (s *autoscalers) measure(ctx context.Context, c Cell, scenario *scenarios.Scenario) (comparison.Run, *reports.Autoscaling, error) {
	if s.onHistories() {
		return s.measureReplay(ctx, c, scenario)
	}
	length := window(scenario)
	o := s.runOptions(c)
	o.Duration = length
	e, err := scenarios.Start(scenario, o)
	if err != nil {
		return comparison.Run{}, nil, err
	}
	defer e.Close()
	outcome := s.followJobs(e, c)
	used, placed := s.follow(ctx, e, s.twins[c.Scenario])
	nodes, early := countNodes(ctx, e, length)
	if errors.As(early, new(*sim.LivelockError)) {
		return comparison.Run{}, nil, early
	}
	report, err := e.Finish(ctx)
	if err = cmp.Or(err, ctx.Err()); err != nil {
		return comparison.Run{}, nil, err
	}
	run := reportedRun(c, report, placed)
	switch {
	case early != nil && len(run.Findings) == 0:
		return comparison.Run{}, nil, fmt.Errorf("its cost can't be compared, because %w", early)
	case early != nil:
		return run, nil, nil
	case len(report.Traffic) == 0 && s.options.Decides == catalogue.LostRequests && c.Scheduler != AsImported:
		return comparison.Run{}, nil, errors.New(catalogue.LostRequests + " can't decide, because no step sends requests")
	}
	a, u := report.Autoscaling, used.Finish(e.Simulation().Now())
	lost, others := separate(reported(report, figures.Autoscalers), catalogue.LostRequests)
	cost, others := separate(others, catalogue.NodeCost)
	unschedulable := []catalogue.Measure{{Metric: "unschedulable", Value: float64(u.Unscheduled)}}
	meanLatency := schedulingLatency(e.Pods())[:1]
	run.Measures = slices.Concat(nodes, lost, run.Measures, cost, unschedulable, others, meanLatency, placed.undone(e.Pods()))
	addJobs(&run, outcome())
	s.addFigures(&run, report)
	if s.onTwins() {
		run.Measures = append(run.Measures, placement.Concentration(e.Cluster().Store())...)
		run.Notes = append(run.Notes, reports.Note{Kind: reports.Remark, Code: codeCostIncludesDelay, Message: fmt.Sprintf(
			"the cost is the total of the first %v: an autoscaler that removes the same nodes sooner is cheaper in it, but saves nothing in the long run", length)})
		if scenario.Spec.Cluster.Scheduler.Config+scenario.Spec.Cluster.Scheduler.Policy == "" {
			run.Notes = append(run.Notes, schedulerAssumed("spec.cluster.scheduler.config in a scenario"))
		}
	}
	return run, a, nil
}

// countNodes runs an execution for some time, and samples the number of its nodes.
func countNodes(ctx context.Context, e *scenarios.Execution, length time.Duration) (all []catalogue.Measure, err error) {
	const samples = 60
	for i := range time.Duration(samples + 1) {
		at := length * i / samples
		if err := e.RunUntil(ctx, scenarios.At(at)); err != nil {
			return nil, err
		}
		nodes, _ := e.Cluster().Fleet().Bill.Machines()
		all = append(all, catalogue.Measure{Metric: "nodes", At: new(at.Seconds()), Value: float64(nodes)})
	}
	return all, nil
}
