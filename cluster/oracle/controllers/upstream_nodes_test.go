package controllers

import (
	"context"
	"time"

	"k8s.io/kubernetes/pkg/controller/nodelifecycle"
	"k8s.io/kubernetes/pkg/controller/tainteviction"
)

// The garbage collector of pods is not compared: it imports half of kubelet.

func newNodeLifecycleController(ctx context.Context, m *upstreamManager) (func(), error) {
	// A real pass takes time, so the tenth one after a heartbeat is later than the grace period of 50 s. In a bubble it takes none, and
	// upstream would wait for the eleventh.
	const pass = time.Microsecond
	core := m.typed.Core().V1()
	c, err := nodelifecycle.NewNodeLifecycleController(ctx, m.typed.Coordination().V1().Leases(), core.Pods(), core.Nodes(), m.typed.Apps().V1().DaemonSets(),
		m.client("node-controller"), 5*time.Second+pass, time.Minute, 50*time.Second, .1, .01, 50, .55)
	return func() { c.Run(ctx) }, err
}

func newTaintEvictionController(ctx context.Context, m *upstreamManager) (func(), error) {
	const name = "taint-eviction-controller"
	c, err := tainteviction.New(ctx, m.client("node-controller"), m.typed.Core().V1().Pods(), m.typed.Core().V1().Nodes(), name)
	return func() { c.Run(ctx) }, err
}
