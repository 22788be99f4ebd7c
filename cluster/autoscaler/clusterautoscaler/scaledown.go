package clusterautoscaler

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/autoscaler"
	"github.com/fauxkube/fauxkube/sim"
)

// Taints of nodes that are unneeded, and that are being removed.
const (
	deletionCandidate = "DeletionCandidateOfClusterAutoscaler"
	toBeDeleted       = "ToBeDeletedByClusterAutoscaler"
)

// The timing of a drain (core/scaledown/actuation).
const (
	evictionRetry    = 10 * time.Second
	evictionHeadroom = 30 * time.Second
	drainPoll        = 5 * time.Second
)

// scaleDown starts to remove the nodes that have been unneeded for long enough, and reports whether there were any.
func (c *Controller) scaleDown(unneeded []*autoscaler.Node) (started bool) {
	for _, n := range unneeded {
		patience, drain := c.settings.UnneededTime, len(c.toMove(n)) > 0
		if !api.IsNodeReady(n.Node) {
			patience = c.settings.UnreadyTime
		}
		if c.waits(c.unneeded[n.Name].Add(patience)) || c.waits(c.cooldown) || c.Spare(n.Group.Pool) <= 0 ||
			c.removing >= c.settings.MaxScaleDownParallelism || drain && c.draining >= c.settings.MaxDrainParallelism {
			continue
		}
		started = true
		c.track(n, drain, 1)
		c.Process.Go("remove "+n.Name, func(t *sim.Task) {
			c.remove(t, n, drain)
			c.track(n, drain, -1)
		})
	}
	if started {
		c.coolDown(c.settings.DelayAfterDelete)
	}
	return started
}

// track counts the start (1) or the end (-1) of a removal.
func (c *Controller) track(n *autoscaler.Node, drain bool, change int) {
	c.SetLeaving(n.Name, change > 0)
	c.removing += change
	if drain {
		c.draining += change
	}
}

func (c *Controller) remove(t *sim.Task, n *autoscaler.Node, drain bool) {
	cordon := func(on bool) {
		c.UpdateNode(t, n.Name, func(o *corev1.Node) {
			autoscaler.SetTaint(o, c.taint(toBeDeleted, corev1.TaintEffectNoSchedule), on)
			o.Spec.Unschedulable = on
		})
	}
	cordon(true)
	c.Eventf(n.Node, corev1.EventTypeNormal, "ScaleDown", "marked the node as toBeDeleted/unschedulable")
	t.Sleep(deleteDelayAfterTaint)
	var err error
	if pods := c.toMove(&autoscaler.Node{Pods: c.PodsOn(n.Name)}); slices.ContainsFunc(pods, func(p *autoscaler.Pod) bool { return c.blocks(p, nil) }) || !drain && len(pods) > 0 {
		err = errors.New("its pods have changed")
	} else if drain {
		err = c.drain(t, n.Name)
	}
	if err != nil {
		c.Eventf(n.Node, corev1.EventTypeWarning, "ScaleDownFailed", "failed to drain and delete node: %v", err)
		c.coolDown(delayAfterFailure)
		cordon(false)
		return
	}
	c.Fleet.Terminate(n.Name)
	if drain {
		c.Eventf(status, corev1.EventTypeNormal, "ScaleDown", "Scale-down: node %s removed with drain", n.Name)
	} else {
		c.Eventf(status, corev1.EventTypeNormal, "ScaleDownEmpty", "Scale-down: empty node %s removed", n.Name)
	}
}

// drain evicts all pods of a node, and waits for them to go. It tries only once for those of DaemonSets, and does not wait for them.
func (c *Controller) drain(t *sim.Task, node string) error {
	pods := c.PodsOn(node)
	for deadline := c.Clock().Add(maxPodEvictionTime); ; t.Sleep(evictionRetry) {
		pods = slices.DeleteFunc(pods, func(p *autoscaler.Pod) bool {
			c.Eventf(p.Pod, corev1.EventTypeNormal, "ScaleDown", "deleting pod for node scale down")
			return c.Evict(t, p, api.Ptr(min(p.GraceSeconds(), int64(c.settings.MaxGracefulTermination/time.Second)))) || p.Daemon
		})
		if len(pods) == 0 {
			break
		}
		if c.Clock().After(deadline) {
			return fmt.Errorf("failed to evict pod %s within allowed timeout", api.KeyOf(pods[0].Pod))
		}
	}
	for deadline := c.Clock().Add(c.settings.MaxGracefulTermination + evictionHeadroom); c.Clock().Before(deadline); t.Sleep(drainPoll) {
		if !slices.ContainsFunc(c.PodsOn(node), func(p *autoscaler.Pod) bool { return !p.Daemon }) {
			return nil
		}
	}
	return errors.New("pods remaining after timeout")
}

// updateSoftTaints asks the scheduler to avoid the unneeded nodes.
func (c *Controller) updateSoftTaints(t *sim.Task) {
	left := maxSoftTaints
	for _, n := range c.Snapshot().Nodes {
		_, unneeded := c.unneeded[n.Name]
		if left > 0 && n.Group != nil && !n.Leaving && unneeded != autoscaler.HasTaint(n.Node, deletionCandidate) {
			left--
			c.UpdateNode(t, n.Name, func(o *corev1.Node) {
				autoscaler.SetTaint(o, c.taint(deletionCandidate, corev1.TaintEffectPreferNoSchedule), unneeded)
			})
		}
	}
}

func (c *Controller) taint(key string, effect corev1.TaintEffect) corev1.Taint {
	return corev1.Taint{Key: key, Value: strconv.FormatInt(c.Clock().Unix(), 10), Effect: effect}
}
