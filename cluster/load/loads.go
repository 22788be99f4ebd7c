//sim:allow truetime loads come from outside of the simulated cluster

package load

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/sim"
)

// Loads are all loads of a simulation, and the metrics that do not belong to pods.
type Loads struct {
	simulation *sim.Simulation
	shared     []*shared
	values     []*value
	// Exported, if set, returns a custom metric that the application in a pod exports, in thousandths.
	Exported func(pod *corev1.Pod, metric string) (amount int64, found bool)
	// Adapter, if set, returns an external metric that a program in the cluster derives from others, in thousandths.
	Adapter func(namespace, metric string, selector labels.Selector) (amount int64, found bool)
}

// Value is a metric of an object, or of something outside of the cluster.
type Value struct {
	Namespace string
	// Object is the kind and name that the metric describes, such as Ingress/shop; empty for an external metric.
	Object string
	Labels map[string]string // of an external metric
	Metric string
	Amount runtime.Course // thousandths
}

type value struct {
	Value
	began sim.Time
}

// New returns no loads.
func New(s *sim.Simulation) *Loads { return &Loads{simulation: s} }

// Any reports whether there is a load, so that changes of pods matter.
func (l *Loads) Any() bool { return len(l.shared) > 0 }

// Set begins a load. It replaces the load with the same pods, if there is one; else pods are those that exist.
func (l *Loads) Set(load Load, pods []*corev1.Pod) {
	now := l.simulation.Now()
	for _, s := range l.shared {
		if s.Namespace == load.Namespace && s.Pods.String() == load.Pods.String() {
			s.catchUp(now)
			s.Load, s.began = load, now
			s.begin(now)
			return
		}
	}
	s := &shared{Load: load, began: now, members: map[types.UID]*member{}, history: []period{{from: now}}}
	l.shared = append(l.shared, s)
	for _, pod := range pods {
		if pod.Namespace == load.Namespace {
			s.pod(now, pod, false)
		}
	}
}

// SetValue sets a metric. It replaces the one with the same name, object and labels.
func (l *Loads) SetValue(v Value) {
	next := &value{v, l.simulation.Now()}
	for i, old := range l.values {
		if old.Namespace == v.Namespace && old.Object == v.Object && old.Metric == v.Metric && labels.Equals(old.Labels, v.Labels) {
			l.values[i] = next
			return
		}
	}
	l.values = append(l.values, next)
}

// PodChanged takes over a change of a pod; gone means that it was deleted.
func (l *Loads) PodChanged(pod *corev1.Pod, gone bool) {
	for _, s := range l.shared {
		if s.Namespace == pod.Namespace {
			s.pod(l.simulation.Now(), pod, gone)
		}
	}
}

// Use returns what a container has done for loads until some time ago, at most a minute: the CPU time in nanoseconds since its pod
// was first ready, and the thousandths of a core at that time. It implements runtime.Demand.
func (l *Loads) Use(pod types.UID, container string, ago time.Duration) (cpuTime, milli int64) {
	for _, s := range l.shared {
		m := s.members[pod]
		if m == nil || m.container != container || len(s.CPU) == 0 {
			continue
		}
		s.catchUp(l.simulation.Now())
		t, now := s.use(m, l.simulation.Now().Add(-ago))
		cpuTime, milli = cpuTime+t, milli+now
	}
	return cpuTime, milli
}

// Drives reports whether a load says how much CPU a pod uses.
func (l *Loads) Drives(pod *corev1.Pod) bool {
	for _, s := range l.shared {
		if len(s.CPU) > 0 && s.Namespace == pod.Namespace && s.Pods.Matches(labels.Set(pod.Labels)) {
			return true
		}
	}
	return false
}

// PodMetric returns a custom metric of a pod in thousandths, and whether a load has it. Pods that are not ready get no work.
func (l *Loads) PodMetric(pod *corev1.Pod, metric string) (amount int64, found bool) {
	if l.Exported != nil {
		amount, found = l.Exported(pod, metric)
	}
	for _, s := range l.shared {
		course := s.Metrics[metric]
		if len(course) == 0 || s.Namespace != pod.Namespace || !s.Pods.Matches(labels.Set(pod.Labels)) {
			continue
		}
		found = true
		if m := s.members[pod.UID]; m != nil && m.ready {
			amount += course.Step(l.simulation.Now().Sub(s.began)) / s.ready
		}
	}
	return amount, found
}

// Values returns the amounts of a metric of an object, or of an external metric if object is empty, in thousandths.
func (l *Loads) Values(namespace, object, metric string, selector labels.Selector) (all []int64) {
	for _, v := range l.values {
		if v.Namespace == namespace && v.Object == object && v.Metric == metric && selector.Matches(labels.Set(v.Labels)) {
			all = append(all, v.Amount.Step(l.simulation.Now().Sub(v.began)))
		}
	}
	return all
}

// All returns the metrics that do not belong to pods. They are shared and must not be changed.
func (l *Loads) All() (all []*Value) {
	for _, v := range l.values {
		all = append(all, &v.Value)
	}
	return all
}

// Latest returns the amount of the metric that was set last among those that match, in thousandths.
func (l *Loads) Latest(matches func(*Value) bool) (amount int64, found bool) {
	var began sim.Time
	for _, v := range l.values {
		if v.began >= began && matches(&v.Value) {
			amount, found, began = v.Amount.Step(l.simulation.Now().Sub(v.began)), true, v.began
		}
	}
	return amount, found
}

// HasMetrics reports whether there are custom metrics, or external ones, so that an adapter serves them.
func (l *Loads) HasMetrics(external bool) bool {
	for _, v := range l.values {
		if external == (v.Object == "") {
			return true
		}
	}
	for _, s := range l.shared {
		if !external && len(s.Metrics) > 0 {
			return true
		}
	}
	return !external && l.Exported != nil
}
