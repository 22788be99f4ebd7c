package nodelifecycle

import (
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// confirmSilence reports whether a node whose cached Lease has expired may be marked. From v1.37, the live Lease must be the same.
// Upstream also reads it in each pass for nodes that are marked already; those requests are left out.
func (c *Controller) confirmSilence(t *sim.Task, node string) bool {
	if !api.Enabled(c.env.Gates, "NodeControllerLeaseCircuitBreaker") {
		return true
	}
	if c.leasesAreStale() {
		return false
	}
	cached, known := c.leases.Get(corev1.NamespaceNodeLease, node)
	live, err := client.Get[*coordinationv1.Lease](t, c.client, api.Leases, corev1.NamespaceNodeLease, node)
	if err != nil {
		return apierrors.IsNotFound(err)
	}
	if known && cached.GetResourceVersion() == live.ResourceVersion {
		return true
	}
	c.liveLeaseVersion = max(c.liveLeaseVersion, api.ParseRV(live.ResourceVersion))
	return false
}

// leasesAreStale reports whether the informer is behind a Lease that was read live. No node is judged until it catches up.
func (c *Controller) leasesAreStale() bool {
	return c.liveLeaseVersion != 0 && api.ParseRV(c.leases.ResourceVersion()) < c.liveLeaseVersion
}
