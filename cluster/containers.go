package cluster

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client/rest"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/cluster/invariants"
	"github.com/fauxkube/fauxkube/sim/host"
)

// Containers runs the cluster's real programs, in pods and in the control plane.
func (c *Cluster) Containers() *containers.Runner { return c.containers }

// forContainers returns the parts of the cluster that real programs use.
func (c *Cluster) forContainers() *containers.Cluster {
	t := &c.topology
	return &containers.Cluster{
		Simulation: c.simulation, Metrics: c.metrics, Replay: t.Replay, SecondRun: t.SecondRun,
		Store: c.store, Objects: storedPermissions{c}, OnChange: c.store.onChange,
		Front: c.front, Permissions: c.Permissions, ClientOf: c.serverClient,
		Catalogue: c.catalogue, Images: t.Images, KubeletOf: c.kubeletOf,
		Network: c.network, Pods: c.pods, PodHost: c.PodHost, HasDNS: t.HasDNS(), NameDraws: c.simulation.Stream("names"),
		LacksKubeProxies: t.Existing != nil && !t.Traffic.Enabled,
		HasPolicies:      func() bool { return c.hasPolicies },
		Checks:           func() *invariants.Checker { return c.store.checks },
		IsComponentLease: func(key string) bool { return key == ManagerLease(c) || key == c.SchedulerLease() },
	}
}

// onChange calls f for each change of each later commit.
func (s *Store) onChange(f func(r *api.Resource, key string, before, after api.Object)) {
	s.OnCommit(func(commit Commit) {
		for _, change := range commit.Changes {
			f(change.Resource, change.Key, change.Old, change.New)
		}
	})
}

// front returns a process's connection to the API.
func (c *Cluster) front(p *host.Process) *rest.Front {
	f := rest.New(p, c.network, apiAddress)
	f.Gates, f.Metrics, f.ManagedFields = c.topology.Gates, true, true
	return f
}

// serverClient returns nil unless an API server is up.
func (c *Cluster) serverClient(server *host.Process) *containers.ServerClient {
	i := slices.IndexFunc(c.hosts, func(h *controlPlaneHost) bool { return h.machine == server.Machine() })
	if i < 0 || !server.IsUp() {
		return nil
	}
	via := c.webhooks.client(c.hosts[i].apiServer.server)
	locate := func(s *corev1.Service, port string) (string, int32, error) {
		return via.serviceLocation(c.store, s, port)
	}
	return &containers.ServerClient{Host: via.host, Locate: locate}
}

// carriesSockets reports whether NetworkPolicies and load balancers must work for built programs, also without other traffic.
func carriesSockets(c *Cluster) bool {
	t := &c.topology
	return t.Existing == nil && !slices.Contains(t.Webhooks.Inactive, api.NetworkPolicies) && c.containers.HasControllers()
}
