package testcluster

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/scheduler/cache"
)

// Change sometimes removes one of the pods in a cache, gives it other labels, lets it terminate, or replaces its node. It returns the pods.
func Change(t *rapid.T, c *cache.Cache, pods []*corev1.Pod) []*corev1.Pod {
	i := rapid.IntRange(0, len(pods)-1).Draw(t, "changed")
	before, after := pods[i], api.Shallow(pods[i])
	var err error
	switch Pick(t, "change", []string{"none", "none", "remove", "label", "terminate", "node"}) {
	case "remove":
		pods, err = slices.Delete(pods, i, i+1), c.RemovePod(before)
	case "label":
		after.Labels = Pod(t, "other").Labels
		pods[i], err = after, c.UpdatePod(before, after)
	case "terminate":
		after.DeletionTimestamp = &metav1.Time{}
		pods[i], err = after, c.UpdatePod(before, after)
	case "node":
		err = c.RemoveNode(c.NodeInfo(before.Spec.NodeName).Node)
		c.AddNode(Node(t, before.Spec.NodeName))
	}
	if err != nil {
		t.Fatal(err)
	}
	return pods
}
