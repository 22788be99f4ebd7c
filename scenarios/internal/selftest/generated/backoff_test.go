package generated_test

import (
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Corrupt packets break the leader's watch of Leases again and again. It misses the renewals of a node, and marks it as not ready.
func TestALeaderIsNotBlamedWhileItsInformerBacksOff(t *testing.T) {
	loaded, err := scenarios.Load("testdata/informer-back-off.yaml")
	if err != nil {
		t.Fatal(err)
	}
	run, err := scenarios.Start(loaded[0], scenarios.Options{Seed: 38})
	if err != nil {
		t.Fatal(err)
	}
	var longest time.Duration
	simulation := run.Simulation()
	client.ObserveBackOffs(simulation, func(p *host.Process, r *api.Resource, wait time.Duration) {
		if r == api.Leases && p.Program() == "kube-controller-manager" {
			t.Logf("at %v, %s waits for %v", simulation.Now(), p.Name(), wait)
			longest = max(longest, wait)
		}
	})
	report, err := run.Finish(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if !report.Held() || longest < 20*time.Second {
		t.Errorf("the longest back-off takes %v, and the findings are %v", longest, report.Findings())
	}
}
