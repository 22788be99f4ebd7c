package runlog

import (
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
)

const (
	wasCreated = "was created"
	wasRemoved = "was removed"
)

// turnOf says what a change was, "" for one that people don't ask about.
func turnOf(c *cluster.Change) string {
	switch {
	case c.Old == nil:
		return wasCreated
	case c.New == nil:
		return wasRemoved
	case c.Old.GetDeletionTimestamp() == nil && c.New.GetDeletionTimestamp() != nil:
		return "was deleted"
	}
	old, wasPod := c.Old.(*corev1.Pod)
	pod, isPod := c.New.(*corev1.Pod)
	if wasPod && isPod && old.Spec.NodeName != pod.Spec.NodeName {
		return "was assigned to " + pod.Spec.NodeName
	}
	return ""
}

func objectOf(c *cluster.Change) string {
	o := c.New
	if o == nil {
		o = c.Old
	}
	m := api.Meta(o)
	return c.Resource.ObjectName(m.Namespace, m.Name)
}

// ownerOf names the controller of an object, "" without one.
func ownerOf(c *cluster.Change) string {
	o := c.New
	if o == nil {
		o = c.Old
	}
	m := api.Meta(o)
	if owner := api.ControllerOf(m); owner != nil {
		return api.ObjectName(owner.Kind, m.Namespace, owner.Name)
	}
	return ""
}

func revision(n int64) string { return strconv.FormatInt(n, 10) }
