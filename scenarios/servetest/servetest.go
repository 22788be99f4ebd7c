package servetest

import (
	"context"
	"strconv"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/rest"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/serve"
	"github.com/fauxkube/fauxkube/scenarios/serve/testend"
)

// Cluster is a simulated cluster that belongs to a test. Its methods end the test with t.Fatal on errors, so call them from the test's
// goroutine. Other goroutines can use Server.
type Cluster struct {
	// Config connects a client to the cluster, as its administrator and without a client-side rate limit.
	Config *rest.Config
	// Server has the same controls with errors as results, and writes a kubeconfig for other programs.
	Server *serve.Server

	t testing.TB
	// speed is the speed to which Resume returns.
	speed serve.Speed
}

// realTime follows the real clock, but does not make clients wait for simulated latencies.
var realTime = serve.Speed{Rate: 1, Answers: true}

// Start runs a scenario with seed 1 and serves the cluster that it leaves. If s is nil, the cluster has three nodes and no workloads. The
// clock follows real time. The scenario's always and never expectations are checked until the test ends.
func Start(t testing.TB, s *scenarios.Scenario) *Cluster {
	t.Helper()
	return StartWith(t, s, serve.Options{Run: scenarios.Options{Seed: 1}, Speed: realTime, KeepJudging: true})
}

// StartWith is Start with other options.
func StartWith(t testing.TB, s *scenarios.Scenario, o serve.Options) *Cluster {
	t.Helper()
	if s == nil {
		s = &scenarios.Scenario{APIVersion: format.APIVersion, Kind: format.Kind, Metadata: format.Metadata{Name: "servetest"}}
		s.Spec.Cluster.NodePools = []format.NodePool{format.DefaultPool}
	}
	server, err := serve.Start(t.Context(), s, o)
	if err != nil {
		t.Fatalf("servetest: %v", err)
	}
	c := &Cluster{Server: server, t: t, speed: o.Speed}
	c.Config = &rest.Config{Host: server.URL(), BearerToken: server.Token, TLSClientConfig: rest.TLSClientConfig{CAData: server.Authority}, QPS: -1}
	if o.Speed.Rate == 0 {
		c.speed = realTime
	}
	t.Cleanup(c.check)
	if server.FailedAtStart() {
		t.Fatalf("servetest: scenario %s failed before the test began", s.Metadata.Name) // check says why.
	}
	return c
}

// Now returns the time of day in the cluster.
func (c *Cluster) Now() time.Time {
	c.t.Helper()
	return c.must(c.Server.Clock(context.Background())).Time
}

// Pause stops the clock. Virtual time then passes only to answer requests, and in Advance, Settle, Inject and Kubectl.
func (c *Cluster) Pause() {
	c.t.Helper()
	c.must(c.Server.SetSpeed(context.Background(), serve.Speed{}))
}

// Resume lets the clock run at its initial speed again, or in real time if it started paused.
func (c *Cluster) Resume() {
	c.t.Helper()
	c.must(c.Server.SetSpeed(context.Background(), c.speed))
}

// Advance runs the cluster for a duration of virtual time, as fast as possible. It does not wait for clients to react.
func (c *Cluster) Advance(d time.Duration) {
	c.t.Helper()
	c.must(c.Server.Advance(context.Background(), d))
}

// Settle runs the cluster until all objects are in their desired state. It fails the test if nothing changes for 90 seconds of virtual
// time before that. To wait for something slower, such as the eviction of pods from a dead node, call Advance first.
func (c *Cluster) Settle() {
	c.t.Helper()
	if now := c.must(c.Server.Settle(context.Background())); !now.Settled {
		c.t.Fatalf("servetest: the cluster has not reached its desired state:\n%s", strings.Join(now.Problems, "\n"))
	}
}

// Inject injects a fault, and returns what it hit. fault is the YAML of a chaos document, or of a step: see serve.Server.Perform.
func (c *Cluster) Inject(fault string) string {
	c.t.Helper()
	output, err := c.Server.Perform(context.Background(), fault)
	if err != nil {
		c.t.Fatalf("servetest: %v", err)
	}
	return output
}

// Kubectl runs a command of the simulated kubectl, such as "drain node-0", and returns its output.
func (c *Cluster) Kubectl(line string) string {
	c.t.Helper()
	return c.Inject("kubectl: " + strconv.Quote(line)) // YAML has all of Go's escape sequences.
}

// Report stops the cluster and returns the report of the whole run.
func (c *Cluster) Report() *reports.Report {
	c.t.Helper()
	report, err := c.Server.Stop()
	if err != nil {
		c.t.Fatalf("servetest: %v", err)
	}
	return report
}

func (c *Cluster) must(now serve.Clock, err error) serve.Clock {
	c.t.Helper()
	if err != nil {
		c.t.Fatalf("servetest: %v", err)
	}
	return now
}

// check stops the cluster, and fails the test for the findings of its report.
func (c *Cluster) check() {
	report, err := c.Server.Stop()
	switch {
	case err != nil:
		c.t.Errorf("servetest: %v", err)
		return
	case report == nil:
		c.t.Errorf("servetest: the cluster was not checked, because Server.Close was called; call Report instead")
		return
	}
	failures, remarks := testend.Judge(report)
	for _, text := range failures {
		c.t.Errorf("servetest: %s", text)
	}
	for _, text := range remarks {
		c.t.Logf("servetest: %s", text)
	}
}
