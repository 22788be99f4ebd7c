package cluster

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// SetApplications sets the provider of the applications in containers that start from now on.
func (c *Cluster) SetApplications(a runtime.Applications) { c.catalogue.SetApplications(a) }

// ExportPodMetrics lets the custom metrics API serve what a function returns for pods, in thousandths.
func (c *Cluster) ExportPodMetrics(read func(pod *corev1.Pod, metric string) (amount int64, found bool)) {
	c.loads.Exported = read
}
