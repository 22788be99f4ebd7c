package kubeburner

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/templates"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/sim"
)

// Purposes of random draws.
const (
	purposeTemplates sim.Purpose = iota
	purposeChurn
	purposePreload
)

// driver is one run of a configuration. It follows Run in kube-burner's pkg/burner/job.go.
type driver struct {
	*plan
	run    *benchmark.Run
	draws  *sim.Stream
	client *client.Client // for what belongs to no job
	// deadline is when the time for the whole benchmark is up.
	deadline time.Time
	metadata metadata
	// measuring is nil between jobs, unless their measurements are aggregated.
	measuring *measurements
	results   results

	// fatal is what has ended the benchmark. failures has the other errors of all steps.
	fatal    error
	failures []error
	finished bool
}

// newDriver renders the configuration for a run. first is the plan of Load, whose names of jobs are the same for all seeds.
func newDriver(r *benchmark.Run, in *inputs, first *plan) *driver {
	d := &driver{run: r, draws: r.Cluster.Operator().Stream("kube-burner"), deadline: r.Now().Add(in.Timeout)}
	d.plan, d.fatal = newPlan(in, templates.Env{Now: r.Now, Draw: func(n int) int { return int(d.draws.Int63n(purposeTemplates, int64(n))) }})
	if d.fatal == nil && len(d.jobs) != len(first.jobs) {
		d.fatal = errors.New("the number of jobs must not depend on time or random numbers")
	}
	if d.fatal != nil {
		return d
	}
	d.client = d.newClient(defaultQPS, defaultBurst)
	for i, j := range d.jobs {
		j.attach(d, first.jobs[i].Name)
	}
	return d
}

func (d *driver) newClient(qps float64, burst int) *client.Client {
	c := d.run.NewClient("kube-burner", qps, burst)
	config := c.Config()
	config.Timeout = d.Global.RequestTimeout
	return client.New(c.Process(), config)
}

// Step implements benchmark.Driver.
func (d *driver) Step(t *sim.Task, i int) (output string, err error) {
	if d.fatal != nil {
		return "", fmt.Errorf("%w: %w", d.fatal, benchmark.ErrFatal)
	}
	failed, noted := len(d.failures), len(d.notes)
	inTime := t.Within(d.deadline.Sub(d.run.Now()), func() {
		switch {
		case i == 0:
			d.prepare(t)
		case i <= len(d.jobs):
			output = d.jobs[i-1].perform(t)
		default:
			d.finish(t)
		}
	})
	if !inTime {
		d.abort(fmt.Errorf("the timeout of %v was reached", d.in.Timeout))
	}
	if d.fatal != nil {
		d.stopMeasuring(t)
	}
	for _, n := range d.notes[noted:] {
		d.run.Note(n)
	}
	for _, c := range d.unchecked {
		d.run.NotChecked(c)
	}
	problems := slices.Clone(d.failures[failed:])
	if d.fatal != nil {
		return output, fmt.Errorf("%s: %w", summarize(append(problems, d.fatal)), benchmark.ErrFatal)
	}
	if len(problems) > 0 {
		return output, errors.New(summarize(problems))
	}
	return output, nil
}

// summarize returns the first errors and the last one in one line.
func summarize(all []error) string {
	const first = 2
	var texts []string
	for i, err := range all {
		if i < first || i == len(all)-1 {
			texts = append(texts, err.Error())
		} else if i == first {
			texts = append(texts, fmt.Sprintf("%d more", len(all)-first-1))
		}
	}
	return strings.Join(texts, "; ")
}

// fail records an error after which the benchmark continues.
func (d *driver) fail(format string, args ...any) {
	if d.fatal == nil {
		d.failures = append(d.failures, fmt.Errorf(format, args...))
	}
}

// abort ends the benchmark.
func (d *driver) abort(err error) {
	if d.fatal == nil {
		d.fatal = err
	}
}

// halted reports whether a task has to return.
func (d *driver) halted(t *sim.Task) bool { return d.fatal != nil || t.Err() != nil }

func (d *driver) remark(code reports.Code, subject, format string, args ...any) {
	d.run.Note(reports.Note{Kind: reports.Remark, Code: code, Subject: subject, Message: fmt.Sprintf(format, args...)})
}

// pause sleeps unless the benchmark has ended.
func (d *driver) pause(t *sim.Task, duration time.Duration) {
	if duration > 0 && !d.halted(t) {
		t.Sleep(duration)
	}
}

// poll calls done now and then at intervals, until it returns true or limit has passed.
func (d *driver) poll(t *sim.Task, interval, limit time.Duration, done func() bool) (ok bool) {
	t.Within(limit, func() {
		for !ok && !d.halted(t) {
			next := d.run.Now().Add(interval)
			if ok = done(); !ok {
				d.pause(t, next.Sub(d.run.Now()))
			}
		}
	})
	return ok
}

// each calls f for the numbers below n, in at most width tasks at a time, and waits for them.
func (d *driver) each(t *sim.Task, n, width int, f func(t *sim.Task, i int)) {
	const maxTasks = 1000 // More would only queue in the rate limiters.
	next := 0
	tasks := make([]*sim.Task, min(n, max(width, 1), maxTasks))
	for i := range tasks {
		tasks[i] = d.run.Cluster.Operator().Go("kube-burner", func(t *sim.Task) {
			t.Within(d.deadline.Sub(d.run.Now()), func() {
				for next < n && !d.halted(t) {
					next++
					f(t, next-1)
				}
			})
		})
	}
	for _, task := range tasks {
		t.Wait(sim.Forever, task)
	}
}

func (d *driver) prepare(t *sim.Task) {
	nodes, err := client.ListAll[*corev1.Node](t, d.client, api.Nodes, "", nil)
	if err != nil {
		d.abort(fmt.Errorf("the nodes cannot be listed: %w", err))
		return
	}
	d.metadata = metadata{Version: api.KubernetesVersion, Nodes: len(nodes), Simulator: "fauxkube"}
	if d.Global.ClusterHealth {
		d.checkHealth(t)
	}
	for _, j := range d.jobs {
		if j.Type == createJob && j.Preload && !d.halted(t) {
			j.preloadImages(t)
		}
	}
	for _, j := range d.jobs {
		if j.Type == createJob && j.Cleanup && !d.halted(t) {
			j.collectGarbage(t)
		}
	}
}

// checkHealth ends the benchmark if a node is not ready, or has any other condition.
func (d *driver) checkHealth(t *sim.Task) {
	nodes, err := client.ListAll[*corev1.Node](t, d.client, api.Nodes, "", nil)
	if err != nil && !d.halted(t) {
		d.abort(fmt.Errorf("the cluster is not healthy: %w", err))
	}
	for _, n := range nodes {
		for _, c := range n.Status.Conditions {
			if c.Status == corev1.ConditionUnknown || (c.Type == corev1.NodeReady) != (c.Status == corev1.ConditionTrue) {
				d.abort(fmt.Errorf("the cluster is not healthy: node %s has %s=%s", n.Name, c.Type, c.Status))
			}
		}
	}
}

func (d *driver) finish(t *sim.Task) {
	for _, j := range d.jobs {
		if d.Global.WaitWhenFinished && j.Type == createJob {
			j.awaitAll(t, j.namespacesToAwait(0, j.Iterations), j.objects)
		}
	}
	d.stopMeasuring(t)
	if d.Global.GC {
		began := d.run.Now()
		d.each(t, len(d.jobs), len(d.jobs), func(t *sim.Task, i int) { d.jobs[i].collectGarbage(t) })
		if d.Global.GCMetrics {
			d.results.begin(&jobConfig{Name: "garbage-collection"}, began).End = d.run.Now()
		}
	}
	d.finished = !d.halted(t)
}
