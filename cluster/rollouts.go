package cluster

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/cluster/controller"
	"github.com/fauxkube/fauxkube/cluster/rollouts"
	"github.com/fauxkube/fauxkube/sim/host"
)

// RolloutController returns the simulated controller of Argo Rollouts, or nil.
func RolloutController(c *Cluster) *rollouts.Controller { return c.rollouts }

// startRollouts runs that controller on a machine beside the control plane, unless the real one is registered.
func startRollouts(c *Cluster) {
	isRollouts := func(image string) bool { return strings.Contains(image, rollouts.Program) }
	if !c.topology.Rollouts || slices.ContainsFunc(c.containers.RegisteredControllers(), isRollouts) {
		return
	}
	limits := addOnSettings(c.topology.AddOns, rollouts.Program)
	c.besideControlPlane(rollouts.Program, c.topology.ControlPlane.Cores).Spawn(rollouts.Program, func(p *host.Process) {
		newClient := func(account string) *client.Client {
			return client.New(p, client.Config{
				Network: c.network, Server: apiAddress, UserAgent: rollouts.Program, User: controller.User(account),
				Limiter: limits.newLimiter(p),
			})
		}
		env := &controller.Env{Process: p, NewClient: newClient, Informers: client.NewInformers(newClient(rollouts.Program)), Metrics: c.metrics}
		env.Pools = limits.Pools
		c.rollouts = rollouts.Start(env, registry.For(api.ReplicaSets).Defaulted)
		c.rollouts.Assumes = func(kind string) bool { // A dump leaves out most custom objects, and may have hashes for their names.
			return c.topology.Existing != nil || slices.Contains(c.topology.RolloutsAssume, strings.ToLower(kind))
		}
	})
}
