package podautoscaler

import (
	"errors"
	"fmt"
	"math"
	"time"

	corev1 "k8s.io/api/core/v1"
	resourcehelpers "k8s.io/component-helpers/resource"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
)

// A calculation computes how many replicas a metric of the pods needs. The ratio between use and target decides: at 1.5, half as
// many pods again are needed. Differences within the tolerance change nothing.
//
// Pods that are deleted, have failed, or are not ready don't count: a starting pod may be busy with its start, or not have any
// work yet. Pods without metrics count as what makes the change smaller: idle, if the others use too much, and at the target, if
// they use too little. So do pods that are not ready, if the others use too much: they will help soon.
type calculation struct {
	settings  *Settings
	tolerance tolerance
	now       time.Time
	current   int32
	minor     int
	pods      []*corev1.Pod
	samples   map[string]Sample
	target    int64 // thousandths for each pod, or percent of the request
	// requests are those of the pods by name, if the target is a percentage. readRequests sets them once there are samples to compare.
	requests     map[string]int64
	readRequests func() (map[string]int64, error)
}

// tolerance is by how much less or more than the target is ignored.
type tolerance struct{ down, up float64 }

func (t tolerance) ignores(ratio float64) bool { return 1-t.down <= ratio && ratio <= 1+t.up }

// use is what the pods use on average.
type use struct {
	ratio       float64 // to the target
	utilization int32   // percent of the request
	average     int64   // thousandths
}

// groups are the pods by how they count; those that are ready have a sample.
type groups struct {
	ready                     int
	unready, missing, ignored []string
}

// errNoPods is the error if the selector finds none.
var errNoPods = errors.New("no pods returned by selector while calculating replica count")

// run returns the number of replicas, and what the pods use now. cpu says that the metric is CPU use, which is high while a
// program starts.
func (c *calculation) run(cpu bool) (replicas int32, now use, err error) {
	g := c.group(cpu)
	values := map[string]int64{}
	for name, s := range c.samples { //sim:unordered builds another map
		values[name] = s.Value
	}
	for _, name := range append(g.ignored, g.unready...) {
		delete(values, name)
	}
	if len(values) == 0 {
		return 0, now, errors.New("did not receive metrics for targeted pods (pods might be unready)")
	}
	if c.readRequests != nil {
		if c.requests, err = c.readRequests(); err != nil {
			return 0, now, err
		}
	}
	if now, err = c.measure(values); err != nil {
		return 0, now, err
	}
	helpComes := len(g.unready) > 0 && now.ratio > 1
	if !helpComes && len(g.missing) == 0 {
		if c.tolerance.ignores(now.ratio) {
			return c.current, now, nil
		}
		return ceil(now.ratio * float64(g.ready)), now, nil
	}
	c.assume(values, g, now.ratio)
	then, err := c.measure(values)
	if err != nil {
		return 0, now, err
	}
	return c.cautious(now.ratio, then.ratio, len(values)), now, nil
}

// assume adds values for pods that have none.
func (c *calculation) assume(values map[string]int64, g groups, ratio float64) {
	for _, name := range g.missing {
		switch {
		case ratio > 1:
			values[name] = 0
		case ratio < 1 && c.requests != nil:
			values[name] = c.requests[name] * max(100, c.target) / 100
		case ratio < 1:
			values[name] = c.target
		}
	}
	if ratio > 1 {
		for _, name := range g.unready {
			values[name] = 0
		}
	}
}

// cautious returns the number of replicas after assumptions were made. These may prevent a change, but not reverse it.
func (c *calculation) cautious(before, after float64, pods int) int32 {
	if c.tolerance.ignores(after) || before < 1 && after > 1 || before > 1 && after < 1 {
		return c.current
	}
	replicas := ceil(after * float64(pods))
	if after < 1 && replicas > c.current || after > 1 && replicas < c.current {
		return c.current
	}
	return replicas
}

// measure compares values with the target. All are whole numbers until the ratio, as upstream.
func (c *calculation) measure(values map[string]int64) (use, error) {
	var total, requested, count int64
	for name, value := range values { //sim:unordered adds up
		request, known := c.requests[name]
		if c.requests != nil && !known {
			continue
		}
		total, requested, count = total+value, requested+request, count+1
	}
	if c.requests == nil {
		average := total / count
		return use{ratio: float64(average) / float64(c.target), average: average}, nil
	}
	if requested == 0 {
		return use{}, errors.New("no metrics returned matched known pods")
	}
	utilization := int32(total * 100 / requested)
	return use{ratio: float64(utilization) / float64(c.target), utilization: utilization, average: total / count}, nil
}

func ceil(replicas float64) int32 { return int32(min(math.Ceil(replicas), math.MaxInt32)) }

func (c *calculation) group(cpu bool) (g groups) {
	for _, pod := range c.pods {
		s, measured := c.samples[pod.Name]
		switch {
		case pod.DeletionTimestamp != nil || pod.Status.Phase == corev1.PodFailed, c.minor >= 38 && pod.Status.Phase == corev1.PodSucceeded:
			g.ignored = append(g.ignored, pod.Name)
		case pod.Status.Phase == corev1.PodPending:
			g.unready = append(g.unready, pod.Name)
		case !measured:
			g.missing = append(g.missing, pod.Name)
		case cpu && c.warmsUp(pod, s):
			g.unready = append(g.unready, pod.Name)
		default:
			g.ready++
		}
	}
	return g
}

// warmsUp reports whether a pod's CPU use says nothing yet. While it is young, that is until it has been ready for a whole window
// of the metric. Later, it is so only if the pod has never been ready.
func (c *calculation) warmsUp(pod *corev1.Pod, s Sample) bool {
	ready := api.PodCondition(pod, corev1.PodReady)
	if ready == nil || pod.Status.StartTime == nil {
		return true
	}
	changed := ready.LastTransitionTime.Time
	if pod.Status.StartTime.Add(c.settings.CPUInitializationPeriod).After(c.now) {
		return ready.Status == corev1.ConditionFalse || s.At.Before(changed.Add(s.Window))
	}
	return ready.Status == corev1.ConditionFalse && pod.Status.StartTime.Add(c.settings.InitialReadinessDelay).After(changed)
}

// requestsOf returns what each pod requests of a resource, in thousandths. Targets in percent need a request everywhere.
// From v1.38, a pod's own requests count without its overhead, and only for the resources that they name.
func (c *Calculator) requestsOf(container string, name corev1.ResourceName) (map[string]int64, error) {
	requests := map[string]int64{}
	for _, pod := range c.Pods {
		isOwn := resourcehelpers.IsPodLevelRequestsSet(pod)
		if isOwn && c.Minor >= 38 {
			_, isOwn = pod.Spec.Resources.Requests[name]
		}
		if container == "" && isOwn {
			all := resourcehelpers.PodRequests(pod, resourcehelpers.PodResourcesOptions{ExcludeOverhead: c.Minor >= 38})
			request, ok := all[name]
			if !ok {
				return nil, fmt.Errorf("missing pod-level request for %s in Pod %s", name, pod.Name)
			}
			requests[pod.Name] = request.MilliValue()
			continue
		}
		sum, err := containerRequests(pod, container, name)
		if err != nil {
			return nil, err
		}
		requests[pod.Name] = sum
	}
	return requests, nil
}

// containerRequests adds up what the containers and sidecars of a pod request, or returns what one of them does.
func containerRequests(pod *corev1.Pod, container string, name corev1.ResourceName) (sum int64, err error) {
	all := pod.Spec.Containers
	for i := range pod.Spec.InitContainers {
		if init := &pod.Spec.InitContainers[i]; api.Deref(init.RestartPolicy, "") == corev1.ContainerRestartPolicyAlways {
			all = append(all[:len(all):len(all)], *init)
		}
	}
	found := container == ""
	for i := range all {
		if container != "" && all[i].Name != container {
			continue
		}
		request, ok := all[i].Resources.Requests[name]
		if !ok {
			err := fmt.Errorf("missing request for %s in container %s of Pod %s", name, all[i].Name, pod.Name)
			return 0, decision.Error(err, decision.ContainerField(decision.Of(pod), all[i].Name, "resources.requests."+string(name)))
		}
		sum, found = sum+request.MilliValue(), true
	}
	if !found {
		return 0, fmt.Errorf("container %s not found in Pod %s", container, pod.Name)
	}
	return sum, nil
}

// wholeReplicas returns the number of replicas for a metric that doesn't belong to pods, and whose target is the value as a whole.
func wholeReplicas(ratio float64, t tolerance, current int32, pods []*corev1.Pod) (int32, error) {
	if current == 0 {
		return ceil(ratio), nil
	}
	if t.ignores(ratio) {
		return current, nil
	}
	if len(pods) == 0 {
		return 0, fmt.Errorf("unable to calculate ready pods: %w", errNoPods)
	}
	ready := 0
	for _, pod := range pods {
		if pod.Status.Phase == corev1.PodRunning && api.IsPodReady(pod) {
			ready++
		}
	}
	return ceil(ratio * float64(ready)), nil
}

// dividedReplicas returns the number of replicas for a metric that doesn't belong to pods, and whose target is for each of them. It
// also returns the value for each of the current replicas. If there are none yet, that is the lowest number: so amd64 converts infinity.
func dividedReplicas(value, target int64, t tolerance, current int32) (replicas int32, average int64) {
	if current == 0 {
		return ceil(float64(value) / float64(target)), math.MinInt64
	}
	replicas = current
	if ratio := float64(value) / float64(float64(target)*float64(current)); !t.ignores(ratio) {
		replicas = ceil(float64(value) / float64(target))
	}
	return replicas, int64(math.Ceil(float64(value) / float64(current)))
}
