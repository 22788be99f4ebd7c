package clusterloader

import (
	"fmt"
	"math"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/sim"
)

// codeNodeFailures is the code of the note about what chaosMonkey has done.
const codeNodeFailures reports.Code = "node-failures"

// startChaos lets nodes fail until the test is over, each at most once (pkg/chaos/nodes.go). Upstream stops their kubelet and container
// runtime and later reboots them. Here they are switched off and on.
func (d *driver) startChaos() {
	f := d.ChaosMonkey.NodeFailure
	if f == nil {
		return
	}
	d.chaos.start(func(t *sim.Task) {
		failed := map[string]bool{}
		for t.Wait(f.Interval+time.Duration(d.random.Float64(forFailures)*f.JitterFactor*float64(f.Interval)), &d.over) < 0 {
			var repairs []func()
			for _, n := range d.pickNodes(f.FailureRate, failed) {
				failed[n.Name] = true
				repairs = append(repairs, fault.SwitchOf(d.run.Cluster, n.Name).Fail())
			}
			t.Wait(f.SimulatedDowntime, &d.over)
			for _, repair := range repairs {
				repair()
			}
		}
		d.run.Note(reports.Note{Kind: reports.Remark, Code: codeNodeFailures, Message: fmt.Sprintf("chaosMonkey: %d nodes were switched off and on again", len(failed))})
	})
}

// pickNodes draws a share of the ready nodes that have not failed yet.
func (d *driver) pickNodes(share float64, failed map[string]bool) (picked []*cluster.Node) {
	var candidates []*cluster.Node
	for _, n := range d.run.Cluster.Nodes() {
		o, exists := d.run.Cluster.Store().Get(api.Nodes, n.Name)
		if _, excluded := d.ChaosMonkey.ExcludedNodes[n.Name]; exists && isSchedulable(o.(*corev1.Node)) && !excluded && !failed[n.Name] {
			candidates = append(candidates, n)
		}
	}
	for _, i := range d.random.Permutation(forFailures, len(candidates))[:int(math.Ceil(share*float64(len(candidates))))] {
		picked = append(picked, candidates[i])
	}
	return picked
}
