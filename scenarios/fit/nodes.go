package fit

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/drill"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// Nodes looks for the cheapest nodes that carry the pods of a scenario's dump, and that are no worse than today's when a node or a zone is
// lost. The scenario must be a result of scenarios.FromCluster.
func Nodes(ctx context.Context, s *scenarios.Scenario, o Options) (*Plan, error) {
	twin, err := scenarios.TwinOf(s)
	if err = cmp.Or(err, checkForNodes(s, twin)); err != nil {
		return nil, err
	}
	j := &judge{ctx: ctx, options: o, today: *s}
	if twin.Autoscaler != "" || s.Spec.Cluster.Autoscaler != "" {
		j.today.Spec.Cluster.Autoscaler = cluster.NoAutoscaler
	}
	if j.model, err = modelOf(ctx, &j.today, twin, o); err != nil {
		return nil, err
	}
	best := j.findBest(cmp.Or(o.Tries, defaultTries(twin)))
	if j.err != nil {
		return nil, j.err
	}
	return j.plan(best, twin), nil
}

func modelOf(ctx context.Context, s *scenarios.Scenario, twin *scenarios.Twin, o Options) (*model, error) {
	return guarded(ctx, keptOpen(s), scenarios.Options{Seed: o.Seed, Repeat: o.Repeat}, func(_ context.Context, run *scenarios.Execution) (*model, error) {
		return newModel(twin, run.Cluster().Store(), o.KeepTypes, s.Spec.Cluster.InstanceTypes != nil)
	})
}

func checkForNodes(s *scenarios.Scenario, twin *scenarios.Twin) error {
	c := &s.Spec.Cluster
	changesNodes := func(p format.ImportedPool) bool {
		return p.Count != nil || p.InstanceType != "" || len(p.Capacity) > 0 || p.Autoscaling != nil
	}
	switch {
	case twin == nil || !twin.HasWorkloads:
		return errors.New("the cluster has no pods to find nodes for: give a dump with pods and their workloads, such as fauxkube import writes, or a workload with -f")
	case len(s.Spec.Steps) > 0 || c.PlaceAfresh || len(c.NodePools) > 0 || slices.ContainsFunc(c.ImportedPools, changesNodes):
		return errors.New("the search for fewer nodes begins with the dump as it is: of its pools, only prices may be changed")
	}
	return nil
}

// defaultTries gives a large cluster fewer simulations, because each takes longer.
func defaultTries(twin *scenarios.Twin) int {
	const least, most, work, podsPerNode = 6, 40, 20_000, 10
	size := twin.Pods
	for _, p := range twin.Pools {
		size += podsPerNode * len(p.Nodes)
	}
	return min(most, max(least, work/size))
}

// judge simulates sizings, and compares them with today's cluster.
type judge struct {
	ctx     context.Context
	options Options
	today   scenarios.Scenario
	model   *model
	// baseline is the drill of today's cluster. It is nil until there is a sizing to compare with it.
	baseline *drill.Result
	tried    []*attempt
	// left is the number of sizings that may still be simulated. ranOut is true if the search has asked for more.
	left   int
	ranOut bool
	// err is what has ended the search.
	err error
}

// attempt is a sizing that was simulated.
type attempt struct {
	sizing sizing
	afresh bool
	result *drill.Result
}

func (a *attempt) confirmed() bool { return !a.result.Failed() && a.result.Cluster.LeftOut == 0 }

const (
	// screenedNodes is the number of nodes, those that carry most, whose loss is tried while the search goes on.
	screenedNodes = 2
	// triesAfterFailure are added when the best sizing fails in the whole drill, up to mostRounds times.
	triesAfterFailure, mostRounds = 2, 4
)

// findBest returns the cheapest sizing that it can confirm. The search tries only the worst losses, and its result then gets all.
func (j *judge) findBest(tries int) sizing {
	j.left = tries
	for round := 0; j.err == nil; round++ {
		s := &search{model: j.model, passes: j.screen, best: j.model.today()}
		for _, a := range j.tried {
			s.try(a.sizing)
		}
		s.run()
		a := j.find(s.best)
		if a == nil || j.err != nil {
			break
		}
		if !a.confirmed() {
			j.simulate(a, 0)
		}
		if j.err == nil && a.confirmed() {
			return a.sizing
		}
		if round < mostRounds {
			j.left += triesAfterFailure
		}
	}
	return j.model.today()
}

func (j *judge) find(l sizing) *attempt {
	if i := slices.IndexFunc(j.tried, func(a *attempt) bool { return slices.Equal(a.sizing, l) }); i >= 0 {
		return j.tried[i]
	}
	return nil
}

// screen reports whether a sizing passes the worst losses. Only the pods of removed nodes move, as when those are drained. If they find no
// room, all pods are placed afresh.
func (j *judge) screen(l sizing) bool {
	a := j.find(l)
	if a == nil {
		if j.ranOut = j.ranOut || j.left == 0; j.left == 0 || !j.hasBaseline() {
			return false
		}
		a, j.left = &attempt{sizing: l}, j.left-1
		trials := len(j.model.zones) + screenedNodes
		j.simulate(a, trials)
		if keepsNodes := func(c choice) bool { return c.offer == nil && c.count > 0 }; j.err == nil && a.result.NotReady != nil && slices.ContainsFunc(l, keepsNodes) {
			a.afresh = true
			j.simulate(a, trials)
		}
		if j.err != nil {
			return false
		}
		j.tried = append(j.tried, a)
	}
	return j.err == nil && !a.result.Failed()
}

// hasBaseline drills today's cluster if that has not been done, and reports whether sizings can be compared with it.
func (j *judge) hasBaseline() bool {
	if j.baseline == nil && j.err == nil {
		j.progress("today's cluster")
		j.baseline, j.err = drill.Run(j.ctx, &j.today, j.drillOptions())
	}
	return j.err == nil && j.baseline.NotReady == nil
}

// simulate drills a sizing with at most a number of trials, or with all if that is 0.
func (j *judge) simulate(a *attempt, trials int) {
	j.progress(j.model.describeSizing(a.sizing))
	s := j.today
	s.Spec.Cluster = j.clusterOf(a)
	o := j.drillOptions()
	o.Baseline, o.StopAtFailure, o.MaxTrials = j.baseline, true, trials
	a.result, j.err = drill.Run(j.ctx, &s, o)
}

// clusterOf describes the cluster of a sizing.
func (j *judge) clusterOf(a *attempt) format.ClusterSpec {
	c := j.today.Spec.Cluster
	c.PlaceAfresh = a.afresh
	for i, p := range j.model.pools {
		changed := format.ImportedPool{Name: p.Name, Count: api.Ptr(a.sizing[i].count)}
		if o := a.sizing[i].offer; o != nil {
			changed.InstanceType, changed.Price = o.name, o.price
		} else if *changed.Count == len(p.nodes) {
			continue
		}
		c.ImportedPools = api.Append(c.ImportedPools, changed)
	}
	return c
}

func (j *judge) drillOptions() drill.Options {
	return drill.Options{
		Seed: j.options.Seed, Repeat: j.options.Repeat, Batch: batch.Options{Jobs: j.options.Jobs},
		Skip: func(k drill.TrialKind) bool { return k != drill.NodeLoss && k != drill.ZoneLoss },
	}
}

func (j *judge) progress(what string) {
	if j.options.Progress != nil {
		j.options.Progress(what)
	}
}

// failures returns the findings that fail a drill.
func failures(r *drill.Result) (findings []reports.Finding) {
	for _, f := range r.Findings {
		if f.Excuse == "" {
			findings = append(findings, f.Finding)
		}
	}
	return findings
}
