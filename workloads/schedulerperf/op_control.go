package schedulerperf

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/sim"
)

// sleep waits.
type sleep struct {
	Opcode        string          `json:"opcode"`
	Duration      metav1.Duration `json:"duration"`
	DurationParam string          `json:"durationParam"`
}

func (o *sleep) prepare(e *environment) (step, error) {
	d, err := durationOf(o.Duration.Duration, o.DurationParam, e.params)
	return func(_ *runner, t *sim.Task) error { t.Sleep(d); return nil }, err
}

// Stages for which a barrier can wait.
const (
	scheduled = "Scheduled" // the pod has been bound
	attempted = "Attempted" // the pod has been bound or rejected
)

// barrier waits for pods whose creation did not include waiting.
type barrier struct {
	Opcode           string            `json:"opcode"`
	Namespaces       []string          `json:"namespaces"`
	LabelSelector    map[string]string `json:"labelSelector"`
	StageRequirement string            `json:"stageRequirement"`
}

func (o *barrier) prepare(e *environment) (step, error) {
	values, err := templateParams{"stage": o.StageRequirement}.resolve(e.params)
	if err != nil {
		return nil, err
	}
	resolved := *o
	resolved.StageRequirement = fmt.Sprint(values["stage"])
	if s := resolved.StageRequirement; s != "" && s != scheduled && s != attempted {
		return nil, fmt.Errorf("invalid stageRequirement %s: want %s or %s", s, scheduled, attempted)
	}
	return resolved.run, nil
}

func (o *barrier) run(r *runner, t *sim.Task) error {
	namespaces := o.Namespaces
	if len(namespaces) == 0 {
		namespaces = sortedKeys(r.awaited)
	}
	for _, namespace := range namespaces {
		want, known := r.awaited[namespace]
		if !known {
			return fmt.Errorf("unknown namespace %s", namespace)
		}
		if err := r.wait(t, namespace, o.LabelSelector, want, o.StageRequirement == attempted); err != nil {
			return err
		}
	}
	if o.StageRequirement != attempted {
		for _, namespace := range namespaces {
			delete(r.awaited, namespace)
		}
	}
	return nil
}

// How upstream waits for pods (executor.go, waitUntilPodsScheduledInNamespace).
const (
	pollPeriod = time.Second
	pollLimit  = 10 * time.Minute
)

// wait waits until a number of pods in a namespace have been bound, or, if verdict is true, at least rejected.
func (r *runner) wait(t *sim.Task, namespace string, selector map[string]string, want int, verdict bool) error {
	end := r.now().Add(pollLimit)
	for {
		reached, pending := r.reached(namespace, selector, verdict)
		switch {
		case reached >= want:
			return nil
		case r.now() >= end && pending == nil:
			return fmt.Errorf("namespace %s: %d of %d pods after %v", namespace, reached, want, pollLimit)
		case r.now() >= end:
			return fmt.Errorf("namespace %s: %d of %d pods after %v; pod %s is pending: %s", namespace, reached, want, pollLimit, pending.Name, why(pending))
		}
		t.Sleep(pollPeriod)
	}
}

// reached returns the number of pods in a namespace that have reached the stage, and one that has not.
func (r *runner) reached(namespace string, selector map[string]string, verdict bool) (reached int, pending *corev1.Pod) {
	for _, o := range r.cluster.Store().List(api.Pods, namespace, labels.SelectorFromSet(selector)) {
		p := o.(*corev1.Pod)
		if p.Spec.NodeName != "" || verdict && api.PodCondition(p, corev1.PodScheduled) != nil {
			reached++
		} else if pending == nil {
			pending = p
		}
	}
	return reached, pending
}

func why(p *corev1.Pod) string {
	if c := api.PodCondition(p, corev1.PodScheduled); c != nil {
		return c.Message
	}
	return "the scheduler has not tried to schedule it"
}

// startCollecting starts to measure the pods in some namespaces.
type startCollecting struct {
	Opcode        string            `json:"opcode"`
	Name          string            `json:"name"`
	Namespaces    []string          `json:"namespaces"`
	LabelSelector map[string]string `json:"labelSelector"`
}

func (o *startCollecting) prepare(*environment) (step, error) {
	if len(o.Namespaces) == 0 {
		return nil, fmt.Errorf("namespaces cannot be empty")
	}
	return func(r *runner, _ *sim.Task) error { return r.collect(o.Name, o.Namespaces, o.LabelSelector) }, nil
}

// stopCollecting ends a measurement.
type stopCollecting struct {
	Opcode string `json:"opcode"`
}

func (*stopCollecting) prepare(*environment) (step, error) {
	return func(r *runner, _ *sim.Task) error { return r.stop() }, nil
}
