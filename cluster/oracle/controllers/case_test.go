package controllers

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/manager"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

// scenario is one case: objects that are created, and what happens to them.
type scenario struct {
	seed    uint64
	objects []object
	steps   []step
	// nodes is the number of nodes. With a single one, the scheduler has no choice, so that volumes can be compared. 0 means 3.
	nodes int
	// cloud makes the machines instances of a cloud, and nodes part of what is compared.
	cloud bool
	// disabled are controllers that run on neither side.
	disabled []string
	// quiet is how long the case goes on after its last step: longer than any deadline in it. 0 means quietTime.
	quiet time.Duration
	// slack is how much longer things may take on one side than on the other.
	slack time.Duration
	// seeds replaces the constant of that name in a case that has many possible outcomes.
	seeds uint64
	// monitorsNodes gives the node lifecycle controllers of both sides the same period and phase.
	monitorsNodes bool
}

// object is created when the case begins. It is called "app" and is in the namespace default, unless its manifest says otherwise.
type object struct {
	resource *api.Resource
	manifest string // JSON
}

// step happens some time after the one before it.
type step struct {
	after time.Duration
	what  string
	do    func(*operator) error
}

func (s *scenario) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "seed %d\n", s.seed)
	for _, o := range s.objects {
		fmt.Fprintf(&b, "%s %s\n", o.resource, o.manifest)
	}
	for _, x := range s.steps {
		fmt.Fprintf(&b, "%v later: %s\n", x.after, x.what)
	}
	return b.String()
}

// images are those of the cases.
var images = map[string]runtime.Image{
	"good:1": {}, "good:2": {},
	"slow:1":    {Startup: 4 * time.Second, StopAfter: 6 * time.Second},
	"missing:1": {PullError: "not found"},
	"done:1":    {RunFor: 5 * time.Second},
	"failed:1":  {RunFor: 3 * time.Second, ExitCode: 1},
	"flaky:1":   {RunFor: 4 * time.Second, ExitCode: 3, Crashes: 1},
	"long:1":    {RunFor: 80 * time.Second},
}

const (
	// booted is when upstream's controllers start, begin when the objects are created.
	booted    = sim.Time(30 * time.Second)
	begin     = sim.Time(40 * time.Second)
	quietTime = 200 * time.Second
)

// end is when the case is over.
func (s *scenario) end() sim.Time {
	at := begin.Add(cmp.Or(s.quiet, quietTime))
	for _, x := range s.steps {
		at = at.Add(x.after)
	}
	return at
}

// outcome is what is compared.
type outcome struct {
	objects []string
	events  []string
	// changes is when the workload and its objects changed.
	changes []change
	// slack is the scenario's, and more if there are disks, which take a random time.
	slack time.Duration
	// failures are what must not happen on either side, broken promises of package invariants among them.
	failures []string
}

// change is a change of one or more objects.
type change struct {
	at    sim.Time
	step  int
	after time.Duration // since that step
	what  string
}

func (c change) String() string { return fmt.Sprintf("%v after step %d: %s", c.after, c.step, c.what) }

// run runs the case with our controllers, or with upstream's in place of those named.
func (s *scenario) run(t *testing.T, replaced []string) (o *outcome) {
	if len(replaced) == 0 {
		return s.simulate(replaced)
	}
	// The whole simulation is part of the bubble: its tasks are coroutines, which cannot change sides.
	synctest.Test(t, func(*testing.T) { o = s.simulate(replaced) })
	return o
}

func (s *scenario) simulate(replaced []string) *outcome {
	simulation := sim.New(sim.Config{Seed: s.seed, NoWatchdog: true})
	defer simulation.Close()
	arguments := manager.DefaultSettings()
	arguments.Replaced = replaced
	for _, name := range s.disabled {
		arguments.Controllers = append(arguments.Controllers, "-"+name)
	}
	if s.monitorsNodes {
		arguments.NodeLifecycle.MonitorPeriod = monitorPeriod
	}
	if s.cloud {
		arguments.Cloud.Provider = "external"
	}
	c, err := cluster.New(simulation, cluster.Topology{
		ControlPlane: cluster.ControlPlane{APIServers: 1, EtcdMembers: 1, Headless: true}, ControllerManager: &arguments,
		NodePools: []cluster.NodePool{{Name: "n", Count: cmp.Or(s.nodes, 3)}}, Images: images,
	})
	if err != nil {
		return &outcome{failures: []string{err.Error()}}
	}
	r := &recorder{cluster: c, scenario: s, boot: c.Boot()}
	c.Store().OnCommit(r.commit)
	c.OnViolation(r.fail)
	c.Operator().Go("case", r.operate)
	if err := s.runWith(c, replaced); err != nil {
		r.fail(err)
	}
	return r.outcome()
}

// runWith runs the cluster to the end of the case, from booted on together with upstream's controllers.
func (s *scenario) runWith(c *cluster.Cluster, replaced []string) error {
	if len(replaced) == 0 {
		return c.Simulation().Run(s.end())
	}
	if err := s.awaitStartOfUpstream(c); err != nil {
		return err
	}
	b := newBubble(c.Simulation())
	stop, err := startUpstream(newDoor(b, c), replaced)
	if err != nil {
		return err
	}
	defer stop()
	return b.runUntil(s.end())
}

// awaitStartOfUpstream runs the cluster until upstream's controllers start. Those with periodic passes start in phase with ours, because
// the phase decides whether a pass sees a state that lasts only a few seconds.
func (s *scenario) awaitStartOfUpstream(c *cluster.Cluster) error {
	earliest, period := booted, time.Duration(0)
	switch {
	case s.monitorsNodes:
		period = monitorPeriod
	case s.cloud: // The nodes must have their routes before the case begins.
		earliest, period = booted.Add(-routePeriod), routePeriod
	}
	if err := c.Simulation().Run(earliest); err != nil || period == 0 {
		return err
	}
	return c.Simulation().Run(startInPhase(c, period))
}

// recorder acts the case out and notes what happens.
type recorder struct {
	cluster  *cluster.Cluster
	scenario *scenario
	boot     *cluster.Boot
	step     int // 0 before the objects are created
	since    sim.Time
	changes  []change
	failures []string
	done     bool
}

func (r *recorder) fail(err error) { r.failures = append(r.failures, err.Error()) }

// reworded reports whether only the messages of an autoscaler's conditions have changed. They may name one pod or another.
func reworded(old, new api.Object) bool {
	a, isAutoscaler := old.(*autoscalingv2.HorizontalPodAutoscaler)
	b, stays := new.(*autoscalingv2.HorizontalPodAutoscaler)
	if !isAutoscaler || !stays || a.Generation != b.Generation || len(a.Status.Conditions) != len(b.Status.Conditions) {
		return false
	}
	a = a.DeepCopy()
	for i := range a.Status.Conditions {
		a.Status.Conditions[i].Message = b.Status.Conditions[i].Message
	}
	return equality.Semantic.DeepEqual(a.Status, b.Status)
}

// commit notes changes of the objects and of what belongs to them. Of pods, only creation and deletion count: one that
// cannot start changes for ever.
func (r *recorder) commit(c cluster.Commit) {
	if r.step == 0 {
		return
	}
	for _, o := range c.Changes {
		if r.scenario.cloud && o.Resource == api.Nodes && cloudChanged(o.Old, o.New) {
			r.changes = append(r.changes, change{at: c.At, step: r.step - 1, after: c.At.Sub(r.since), what: o.Resource.Singular})
		}
		podChanged := o.Resource == api.Pods && o.Old != nil && o.New != nil
		scheduled := r.scenario.nodes != 1 && (o.Resource == api.PersistentVolumes || o.Resource == api.VolumeAttachments)
		if concerns(o.Resource, o.Key) && !podChanged && !scheduled && !reworded(o.Old, o.New) {
			r.changes = append(r.changes, change{at: c.At, step: r.step - 1, after: c.At.Sub(r.since), what: o.Resource.Singular})
		}
	}
}

func (r *recorder) begin() {
	r.step++
	r.since = r.cluster.Simulation().Now()
}

// operate is the operator's task.
func (r *recorder) operate(t *sim.Task) {
	if err := r.act(&operator{Task: t, kubectl: r.cluster.Kubectl(), cluster: r.cluster}); err != nil {
		r.fail(fmt.Errorf("step %d: %w", r.step, err))
	}
	r.done = true
}

func (r *recorder) act(op *operator) error {
	if err := r.boot.Await(op.Task); err != nil {
		return err
	}
	op.Sleep(begin.Sub(r.cluster.Simulation().Now()))
	r.begin()
	for _, o := range r.scenario.objects {
		if err := op.create(o); err != nil && !apierrors.IsForbidden(err) { // A quota may forbid it.
			return err
		}
	}
	for _, x := range r.scenario.steps {
		op.Sleep(x.after)
		r.begin()
		// An object may be gone, such as a Job by its ttlSecondsAfterFinished, or in a state in which it can't be changed.
		if err := x.do(op); err != nil && !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err) {
			return err
		}
	}
	return nil
}
