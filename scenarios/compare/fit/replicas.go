package fit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/manager"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/judges/desired"
	"github.com/fauxkube/fauxkube/scenarios/planning"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
)

// DefaultLimit is the number of further replicas at which Replicas stops counting, unless Options.Limit is set.
const DefaultLimit = 10_000

// Options say how the questions are answered.
type Options struct {
	Seed uint64
	// Repeat is the command that the report of a bug shows.
	Repeat string
	// Limit is the number of further replicas at which Replicas stops counting. 0 means DefaultLimit.
	Limit int
	// KeepTypes lets Nodes change only the numbers of nodes.
	KeepTypes bool
	// Tries is the number of candidates that Nodes simulates, and a few more if the best fails late. 0 means 6 to 40, by the cluster's size.
	Tries int
	// Jobs is the number of runs that Nodes does side by side. 0 means 1.
	Jobs int
	// Progress, if not nil, is called by Nodes with a description of what it is simulating.
	Progress func(what string)
}

// Replicas counts how many more replicas of a workload fit into a scenario's cluster, after the scenario's steps. workload is
// kind/namespace/name or kind/name. It may be empty if the steps apply exactly one workload.
func Replicas(ctx context.Context, s *scenarios.Scenario, workload string, o Options) (*Room, error) {
	s = planning.WithoutHistory(s)
	twin, err := planning.TwinOf(s)
	if err != nil {
		return nil, err
	}
	f := &filler{limit: cmp.Or(o.Limit, DefaultLimit)}
	options := scenarios.Options{Seed: o.Seed, Repeat: o.Repeat, AsPart: true, Topology: func(t *cluster.Topology) {
		holdStill(t)
		t.Explain, t.Explained = f.wantsExplained, f.setExplanation
	}}
	return guarded(ctx, keptOpen(s), options, func(ctx context.Context, run *scenarios.Execution) (*Room, error) {
		c, u := newCensus(run.Cluster().Store()), usageOf(twin, run.Cluster().Store())
		if len(s.Spec.Steps) == 0 { // A wrong name is reported at once.
			if _, err := c.find(workload); err != nil {
				return nil, err
			}
		}
		if err := settle(ctx, run, s); err != nil {
			return nil, err
		}
		w, err := c.find(workload)
		if err != nil {
			return nil, err
		}
		if err := f.fill(ctx, run, w); err != nil {
			return nil, err
		}
		room := f.room(twin, u)
		room.Notes = slices.Concat(run.Saturated(), f.notes(room, twin), notesOf(s, twin))
		if twin != nil {
			f.markUnknown(room, slices.Contains(c.applied, room.Workload), twin.UnknownPolicy(api.ResourceOf(f.Object)))
		}
		return room, nil
	})
}

// guarded boots a run's cluster and passes it to f. A panic or a livelock is returned as a *batch.Bug.
func guarded[R any](ctx context.Context, s *scenarios.Scenario, o scenarios.Options, f func(context.Context, *scenarios.Execution) (R, error)) (R, error) {
	label := batch.Label{Run: fmt.Sprintf("fit of %s, seed %d", s.Metadata.Name, o.Seed), Repeat: o.Repeat, TraceName: s.Metadata.Name}
	return batch.Promptly(ctx, func(ctx context.Context) (R, error) {
		return batch.Guard(label, func(watch func(*sim.Simulation)) (none R, err error) {
			run, err := scenarios.Start(s, o)
			if err != nil {
				return none, err
			}
			watch(run.Simulation())
			defer func() { _ = run.Close() }() // The error is about a trace, and there is none.
			var result R
			if err = run.RunUntil(ctx, scenarios.At(0)); err == nil {
				result, err = f(ctx, run)
			}
			if broken := errors.Join(run.Broken()...); broken != nil {
				panic("a guarantee of the cluster was violated: " + broken.Error())
			}
			if all := run.Breakdowns(); len(all) > 0 {
				return none, &scenarios.BreakdownError{Finding: all[0]}
			}
			return result, err
		})
	})
}

// holdStill turns off what would change the room while it is measured: preemption, autoscalers and CronJobs.
func holdStill(t *cluster.Topology) {
	if t.Scheduler == nil {
		defaults, err := config.Default(config.Options{})
		if err != nil {
			panic(err)
		}
		t.Scheduler = defaults
	}
	t.Scheduler, t.Autoscaler, t.KEDA = t.Scheduler.ForCounting(), nil, false
	t.NodePools = slices.Clone(t.NodePools)
	for i := range t.NodePools {
		t.NodePools[i].Scaling = nil
	}
	settings := api.Deref(t.ControllerManager, manager.DefaultSettings())
	settings.Controllers = api.Append(settings.Controllers, "-horizontal-pod-autoscaler-controller", "-cronjob-controller")
	t.ControllerManager = &settings
}

const (
	// stepsDone is the step that follows the scenario's own.
	stepsDone = "fit"
	// longestRun is more simulated time than any count takes.
	longestRun = format.Duration(30 * 24 * time.Hour)
)

// keptOpen returns a copy of the scenario that expects nothing, and does not end by itself.
func keptOpen(s *scenarios.Scenario) *scenarios.Scenario {
	open := *s
	open.Spec.Expect, open.Spec.Timeout = nil, 2*longestRun
	open.Spec.Steps = api.Append(s.Spec.Steps,
		format.Step{Name: stepsDone, Do: steps.Wait("true"), Within: format.Duration(time.Minute)},
		format.Step{Name: "end of fit", Do: steps.Wait("true"), Within: format.Duration(time.Minute), At: longestRun, HasAt: true})
	return &open
}

// leastSettling is enough for the scheduler to try the pending pods.
const leastSettling = 5 * time.Second

// settle runs the scenario's steps, and waits until the cluster has dealt with them and with the pods that were pending or being deleted.
func settle(ctx context.Context, run *scenarios.Execution, s *scenarios.Scenario) error {
	done, err := run.Moment(stepsDone)
	if err != nil {
		return err
	}
	if err := run.RunUntil(ctx, done); err != nil {
		report := run.Report()
		if findings := report.Findings(); ctx.Err() == nil && len(findings) > 0 {
			lines := []string{findings[0].String()}
			for _, n := range report.AllNotes() {
				if n.IsAboutHashes() {
					lines = append(lines, "note: "+n.Message)
				}
			}
			return errors.New(strings.Join(lines, "\n"))
		}
		return err
	}
	reach := desired.QuietPeriod // The question is about the room now, not after Jobs have ended.
	if c := &s.Spec.Cluster; len(s.Spec.Steps) > 0 || c.PlaceAfresh || len(c.ImportedPools) > 0 {
		reach = desired.Patience
	}
	leaving := func(o api.Object) bool { return o.GetDeletionTimestamp() != nil && !api.IsPodTerminal(o.(*corev1.Pod)) }
	for wait := run.Wait(reach); wait.GoesOn() && !wait.Expired(); {
		if err := run.RunUntil(ctx, scenarios.At(run.Now()+leastSettling)); err != nil {
			return err
		}
		if run.Settled() && !slices.ContainsFunc(run.Cluster().Store().List(api.Pods, "", nil), leaving) {
			break
		}
	}
	return nil
}
