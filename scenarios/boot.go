package scenarios

import (
	"cmp"
	"fmt"
	"time"

	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/scenarios/steps"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/rare"
)

// boot starts the task that waits for the cluster and then begins the steps.
func (r *run) boot() {
	if r.store != nil {
		r.store.boot()
		return
	}
	boot := r.cluster.Boot()
	r.operator().Go("boot", func(t *sim.Task) {
		if err := boot.Await(t); err != nil {
			r.fail("%v%s", err, r.missingStages())
			return
		}
		if err := r.setUp(t); err != nil {
			r.fail("%v", err)
			return
		}
		if from := r.plan.Imported; from != nil && from.Replay != nil { // Time 0 has the wall clock of the dump.
			t.Sleep(max(twin.Lead-r.simulation.Now().Duration(), 0))
		}
		r.begin()
	})
}

// missingStages continues the error of a boot if the nodes of a pool have no Stage that could make them ready.
func (r *run) missingStages() string {
	pools := r.cluster.Topology().NodePools
	for i := range pools {
		if set := pools[i].Stages; set != nil && len(set.Nodes) == 0 {
			return "; kubelet.stages of pool " + pools[i].Name + " has no Stage for nodes: add one, such as KWOK's node-initialize"
		}
	}
	return ""
}

// operator is the process of the workstation, whose tasks carry out the steps.
func (r *run) operator() *host.Process { return r.cluster.Operator() }

// begin is step time 0.
func (r *run) begin() {
	r.origin, r.started = r.simulation.Now(), true
	r.watchUnknownInputs()
	r.simulation.Unsettle() // The first steps meet all heartbeats.
	rare.Postpone(r.simulation, false)
	r.firstNodes = len(r.cluster.Nodes())
	health.Of(r.cluster).Begin()
	if r.records.Pods.Begin(r.origin); r.plan.TimeToPlace() > 0 {
		r.records.Pods.Begin(0) // The run is about placing the pods of a dump afresh, and that begins during the boot.
	}
	r.requested.begin(r)
	r.silence.Begin(r.origin)
	r.records.Begin()
	r.saturation.Begin()
	r.armLimits()
	r.options.experiment.begin(r)
	r.judge.Begin()
	if r.store != nil {
		r.store.begin()
	}
	for _, s := range r.steps {
		if s.GoTest == "" {
			r.operator().Go("step "+s.ID, func(t *sim.Task) { r.perform(t, s) })
		}
	}
	r.beginScript()
	r.endIfDone()
}

const (
	// setupLimit is how long a step before time 0 may wait. It covers a kubelet's longest back-off.
	setupLimit = 6 * time.Minute
	// setupRest is the least time that ready programs get to fill their caches. It is twice the usual duration of a Lease.
	setupRest = 30 * time.Second
)

// setUp performs the steps that come before time 0, and waits until the programs that they have started are at rest.
func (r *run) setUp(t *sim.Task) (failure error) {
	done, open := map[*steps.Planned]*sim.Signal{}, 0
	for _, planned := range r.plan.Steps {
		if !planned.Setup {
			continue
		}
		done[planned], open = new(sim.Signal), open+1
		r.operator().Go("step "+planned.ID, func(t *sim.Task) {
			if planned.Previous != nil {
				t.Wait(sim.Forever, done[planned.Previous])
				t.Sleep(planned.After.Pause.Duration())
			}
			if err := r.performSetup(t, &step{Step: &steps.Step{Planned: planned}}); err != nil && !planned.MayFail {
				failure = cmp.Or(failure, fmt.Errorf("%s: %w", planned.Name, err))
				return
			}
			done[planned].Set()
			open--
		})
	}
	pollUntil(t, sim.Forever, func() bool { return open == 0 || failure != nil })
	if len(done) > 0 && failure == nil {
		t.Sleep(setupRest)
		pollUntil(t, setupLimit, r.controllers.AtRest)
	}
	return failure
}

// performSetup polls the expression of a wait, because expressions follow commits only from time 0.
func (r *run) performSetup(t *sim.Task, s *step) error {
	c, waits := s.Operation.(steps.Condition)
	if !waits {
		_, err := s.Operation.Perform(stepRun{r, s}, t, s.Step)
		return err
	}
	holds := func() bool {
		s.Waiting = r.judge.Await(c.Program)
		defer s.Waiting.Stop()
		return s.Waiting.IsSet()
	}
	if pollUntil(t, setupLimit, holds); holds() {
		return nil
	}
	exit := ""
	for _, start := range r.cluster.Containers().ControllerStarts() {
		if start.Exit != nil {
			exit = fmt.Sprintf("; %s exited with code %d: %s", start.Controller, start.Exit.Code, start.Exit.Message)
		}
	}
	return fmt.Errorf("still false after %v: %s%s%s", setupLimit, c.Text, s.WaitState(), exit)
}

func pollUntil(t *sim.Task, limit time.Duration, holds func() bool) {
	for waited := time.Duration(0); waited < limit && !holds(); waited += time.Second {
		t.Sleep(time.Second)
	}
}
