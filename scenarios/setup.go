package scenarios

import (
	"cmp"
	"fmt"
	"time"

	"github.com/fauxkube/fauxkube/sim"
)

const (
	// setupLimit is how long a step before time 0 may wait. It covers a kubelet's longest back-off.
	setupLimit = 6 * time.Minute
	// setupRest is the least time that ready programs get to fill their caches. It is twice the usual duration of a Lease.
	setupRest = 30 * time.Second
)

// setUp performs the steps that come before time 0, and waits until the programs that they have started are at rest.
func setUp(r *run, t *sim.Task) (failure error) {
	done, open := map[*plannedStep]*sim.Signal{}, 0
	for _, planned := range r.plan.steps {
		if !planned.Setup {
			continue
		}
		done[planned], open = new(sim.Signal), open+1
		r.operator().Go("step "+planned.ID, func(t *sim.Task) {
			if planned.previous != nil {
				t.Wait(sim.Forever, done[planned.previous])
				t.Sleep(planned.After.Pause.Duration())
			}
			if err := performSetup(r, t, &step{plannedStep: planned}); err != nil && !planned.MayFail {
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
func performSetup(r *run, t *sim.Task, s *step) error {
	c, waits := s.operation.(condition)
	if !waits {
		_, err := s.operation.perform(r, t, s)
		return err
	}
	holds := func() bool {
		s.waiting = r.judge.Await(c.Program)
		defer s.waiting.Stop()
		return s.waiting.IsSet()
	}
	if pollUntil(t, setupLimit, holds); holds() {
		return nil
	}
	exit := ""
	for _, start := range r.cluster.ControllerStarts() {
		if start.Exit != nil {
			exit = fmt.Sprintf("; %s exited with code %d: %s", start.Controller, start.Exit.Code, start.Exit.Message)
		}
	}
	return fmt.Errorf("still false after %v: %s%s%s", setupLimit, c.Text, s.waitState(), exit)
}

func pollUntil(t *sim.Task, limit time.Duration, holds func() bool) {
	for waited := time.Duration(0); waited < limit && !holds(); waited += time.Second {
		t.Sleep(time.Second)
	}
}
