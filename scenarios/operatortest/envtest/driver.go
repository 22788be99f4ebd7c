package envtest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/batch"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/serve/testend"
	"github.com/fauxkube/fauxkube/sim"
)

// driver owns the simulation: only its goroutine touches it. The other goroutines of the bubble run within the simulation's events, and
// pass their wishes through ask.
type driver struct {
	bubble     *bubble
	run        *scenarios.Execution
	attachment *cluster.Attachment
	stopping   bool

	mutex sync.Mutex
	inbox []func()
	asked atomic.Bool
	// done is closed when the cluster has ended. err then says why it has failed the test.
	done chan struct{}
	err  error
}

const (
	// headStart is how far before the bubble's time the cluster boots. It covers the boot and the quiet minute with which a scenario ends.
	headStart = 90 * time.Second
	// longestCatchUp limits how far a scenario's own start time may be behind the bubble's clock.
	longestCatchUp = time.Hour
	// longestTest limits the virtual time of an Environment. Only a test that waits for ever gets there.
	longestTest = 10 * 365 * 24 * time.Hour
)

var errStopped = errors.New("envtest: the Environment has stopped")

// startDriver runs a scenario, which may be nil, and attaches the bubble to its cluster.
func startDriver(b *bubble, s *scenarios.Scenario, seed uint64) (*driver, error) {
	if s == nil {
		s = &scenarios.Scenario{APIVersion: format.APIVersion, Kind: format.Kind, Metadata: format.Metadata{Name: "envtest"}}
		s.Spec.Cluster.NodePools = []format.NodePool{format.DefaultPool}
		s.Spec.Cluster.ControlPlane = format.ControlPlane{APIServers: 1, Etcd: 1, External: true}
	}
	d := &driver{bubble: b, done: make(chan struct{})}
	label := batch.Label{Run: fmt.Sprintf("scenario %s, seed %d", s.Metadata.Name, seed)}
	if err := d.guard(label, func() error { return d.attach(s, seed) }); err != nil {
		if d.run != nil {
			_ = d.run.Close() // No trace is written.
		}
		return nil, err
	}
	go func() {
		defer close(d.done)
		err := d.guard(label, d.serve)
		if err != nil {
			b.fail(err.Error())
			d.err = fmt.Errorf("envtest: %w", err)
		}
		d.attachment.Close()
		_ = d.run.Close() // No trace is written.
	}()
	return d, nil
}

// guard turns a panic of the simulation into an error.
func (d *driver) guard(label batch.Label, f func() error) error {
	_, err := batch.Guard(label, func(func(*sim.Simulation)) (struct{}, error) { return struct{}{}, f() })
	if bug := new(batch.Bug); errors.As(err, &bug) {
		return fmt.Errorf("%w\n%s", err, bug.Stack)
	}
	return err
}

func (d *driver) attach(s *scenarios.Scenario, seed uint64) (err error) {
	d.run, err = scenarios.Start(s, scenarios.Options{Seed: seed, Configure: func(c *sim.Config) {
		c.NoWatchdog = true // It would count virtual time.
		if c.Start.IsZero() {
			c.Start = time.Now().Add(-headStart).UTC()
		}
	}})
	if err != nil {
		return err
	}
	if d.run.Cluster().Kubectl() == nil {
		return errors.New("this scenario runs the store alone: there is no API server to ask")
	}
	if err := d.run.RunUntil(context.Background(), scenarios.End()); err != nil {
		return err
	}
	if d.run.HasFailed() {
		return fmt.Errorf("scenario %s has failed before the test began: %w", s.Metadata.Name, d.judge())
	}
	if starts := d.run.Cluster().Containers().ControllerStarts(); len(starts) > 0 {
		return fmt.Errorf("scenario %s starts the real controller %s, whose process cannot run beside a test on virtual time",
			s.Metadata.Name, starts[0].Controller)
	}
	simulation := d.run.Simulation()
	switch behind := time.Since(simulation.Start()) - simulation.Now().Duration(); {
	case behind > longestCatchUp:
		return fmt.Errorf("scenario %s begins at %s, but the virtual clock shows %s and cannot go back: use another call of envtest.Test",
			s.Metadata.Name, simulation.Start().UTC().Format(time.RFC3339), time.Now().UTC().Format(time.RFC3339))
	case behind > 0:
		if err := simulation.Run(simulation.Now().Add(behind)); err != nil {
			return err
		}
	}
	d.attachment = d.run.Cluster().Attach()
	return nil
}

// serve runs the cluster until the test stops it, or something fails.
func (d *driver) serve() error {
	simulation := d.run.Simulation()
	limit := simulation.Now().Add(longestTest)
	simulation.StopAt(0)
	simulation.StopWhen(func() bool { return d.asked.Load() || len(d.run.Broken()) > 0 })
	for !d.stopping && len(d.run.Broken()) == 0 {
		if err := simulation.Run(limit); err != nil {
			return err
		}
		if simulation.Now() >= limit {
			return errors.New("the test has not ended in ten years of virtual time")
		}
		d.mutex.Lock()
		inbox := d.inbox
		d.inbox = nil
		d.asked.Store(false)
		d.mutex.Unlock()
		for _, f := range inbox {
			f()
		}
	}
	return d.judge()
}

// judge logs the remarks of the report, and returns its failures.
func (d *driver) judge() error {
	failures, remarks := testend.Judge(d.run.Report())
	for _, text := range remarks {
		d.bubble.log(text)
	}
	if len(failures) == 0 {
		return nil
	}
	return errors.New(strings.Join(failures, "\n"))
}

// ask has the driver call f after the present event.
func (d *driver) ask(f func()) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.inbox = append(d.inbox, f)
	d.asked.Store(true)
}

func (d *driver) stop() error {
	d.ask(func() { d.stopping = true })
	<-d.done
	return d.err
}

// perform runs a step, and waits for its end.
func (d *driver) perform(step string) (string, error) {
	type result struct {
		output string
		err    error
	}
	ended := make(chan result, 1)
	finish := func(output string, err error) {
		d.attachment.Deliver(func() { ended <- result{output, err} })
	}
	d.ask(func() {
		if err := d.run.Perform(step, finish); err != nil {
			finish("", err)
		}
	})
	select {
	case r := <-ended:
		return r.output, r.err
	case <-d.done:
		return "", errStopped
	}
}
