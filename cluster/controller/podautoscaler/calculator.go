package podautoscaler

import (
	"time"

	corev1 "k8s.io/api/core/v1"
)

// Calculator computes replica counts from metrics of pods, like upstream's ReplicaCalculator, with which cluster/oracle compares it.
type Calculator struct {
	Settings                   *Settings
	ToleranceDown, ToleranceUp float64
	Now                        time.Time
	Current                    int32
	Minor                      int // of Kubernetes
	Pods                       []*corev1.Pod
	// Samples are by the name of the pod.
	Samples map[string]Sample
}

// ForAverage aims at an average value, in thousandths. The name of the resource is empty for a custom metric.
func (c *Calculator) ForAverage(name corev1.ResourceName, target int64) (replicas int32, average int64, err error) {
	replicas, now, err := c.run(name, target, nil)
	return replicas, now.average, err
}

// ForUtilization aims at a percentage of what a container requests, or the whole pod if container is empty.
func (c *Calculator) ForUtilization(name corev1.ResourceName, container string, target int32) (replicas, utilization int32, average int64, err error) {
	replicas, now, err := c.run(name, int64(target), func() (map[string]int64, error) { return c.requestsOf(container, name) })
	return replicas, now.utilization, now.average, err
}

func (c *Calculator) run(name corev1.ResourceName, target int64, requests func() (map[string]int64, error)) (int32, use, error) {
	if len(c.Pods) == 0 {
		return 0, use{}, errNoPods
	}
	one := calculation{
		settings: c.Settings, tolerance: tolerance{c.ToleranceDown, c.ToleranceUp}, now: c.Now, current: c.Current,
		pods: c.Pods, samples: c.Samples, target: target, readRequests: requests, minor: c.Minor,
	}
	return one.run(name == corev1.ResourceCPU)
}
