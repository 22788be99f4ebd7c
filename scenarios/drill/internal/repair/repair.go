// Package repair does to a lost machine what its provider or its administrator would do. The caller decides when.
package repair

import (
	"crypto/sha256"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/fault"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
	"github.com/fauxkube/fauxkube/sim"
)

const (
	// retry is how often a cloud's controller looks for Nodes without a machine (--node-monitor-period).
	retry = 5 * time.Second
	// patience is how long a repair waits for the API server. It is assumed.
	patience = 15 * time.Minute
)

// Node repairs a crashed node now. t is a task of c.Operator(). A machine that an autoscaler has removed stays so.
func Node(t *sim.Task, c *cluster.Cluster, node string, way Way) error {
	machine, _ := fault.Machine(c, node)
	switch {
	case machine == nil:
	case way == Returns:
		fault.SwitchOf(c, node).Boot()
		return nil
	case way == Replaced:
		if err := c.AddNodeLike(successor(node), node); err != nil {
			return err
		}
		fallthrough
	default:
		if f := c.Fleet(); f != nil && f.ReplacesLost {
			f.Terminate(node) // DeleteNode would launch another machine.
		} else {
			c.DeleteNode(node)
		}
	}
	for deadline := c.Simulation().Now().Add(patience); ; t.Sleep(retry) {
		err := deleteObject(t, c, node)
		if err == nil || apierrors.IsNotFound(err) {
			return nil
		}
		if t.Err() != nil || c.Simulation().Now() >= deadline {
			return fmt.Errorf("delete the Node %s: %w", node, err)
		}
	}
}

// successor names the machine that replaces a node. The name is also the value of a label.
func successor(node string) string {
	if name := "new-" + node; len(validation.IsValidLabelValue(name)) == 0 {
		return name
	}
	return fmt.Sprintf("new-%.6x", sha256.Sum256([]byte(node)))
}

// deleteObject deletes a Node. It also removes its finalizers, as the provider's controllers would.
func deleteObject(t *sim.Task, c *cluster.Cluster, node string) error {
	err := client.Delete(t, c.Kubectl(), api.Nodes, "", node, nil)
	if _, stays := c.Store().Get(api.Nodes, node); err == nil && stays && !c.Topology().Autoscaler.IsExternal() {
		patch := &api.PatchBody{Type: types.MergePatchType, Data: []byte(`{"metadata":{"finalizers":null}}`)}
		_, err = client.Patch[*corev1.Node](t, c.Kubectl(), api.Nodes, "", node, patch, "")
	}
	return err
}

// Autoscaler returns the workload on which the simulated node autoscaler depends, if that runs in the cluster.
func Autoscaler(c *cluster.Cluster) (workload reports.Ref, inCluster bool) {
	o := cluster.AutoscalerWorkload(c)
	if o == nil {
		return reports.Ref{}, false
	}
	return health.OwnerOf(c.Store(), o).Ref, true
}
