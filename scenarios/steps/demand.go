package steps

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/load"
	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/amounts"
	"github.com/fauxkube/fauxkube/sim"
)

// Demand is a step that says how much work there is. The ready pods of a selector share it, so that each has less when there are more
// of them. It stays until another step says otherwise about the same pods or metrics.
type Demand struct {
	Namespace string                                       `json:"namespace,omitempty" jsonschema_description:"The namespace of the pods, the object or the external metrics. Default: default."`
	Pods      string                                       `json:"pods,omitempty" jsonschema_description:"A label selector, such as app=shop. The ready pods that match share cpu and metrics equally."`
	CPU       format.Course[format.Cores]                  `json:"cpu,omitempty" jsonschema_description:"The CPU that these pods use together, in their first container. It is an amount, or amounts by the time since the step began, as in {0s: 500m, 10m: 3}."`
	Object    string                                       `json:"object,omitempty" jsonschema_description:"Instead of pods: the object that the metrics describe, such as Ingress/shop."`
	Labels    map[string]string                            `json:"labels,omitempty" jsonschema_description:"The labels of external metrics. Metrics are external if neither pods nor object is given."`
	Metrics   map[string]format.Course[format.Thousandths] `json:"metrics,omitempty" jsonschema_description:"Custom or external metrics for autoscalers, keyed by name. Each is a number, or numbers by the time since the step began."`
}

// Field implements format.Action.
func (Demand) Field() string { return "load" }

// Description implements format.Action.
func (Demand) Description() string {
	return "Set the CPU use of an application's pods, and metrics that autoscalers read."
}

// Validate implements format.Action.
func (l Demand) Validate(report func(field, format string, args ...any)) {
	if len(l.CPU) == 0 && len(l.Metrics) == 0 {
		report("", "want cpu, metrics or both")
	}
	if l.Pods != "" && l.Object != "" {
		report("object", "cannot be used with pods")
	}
	if l.Pods == "" && len(l.CPU) > 0 {
		report("cpu", "only valid with pods, which use it")
	}
	if len(l.Labels) > 0 && (l.Pods != "" || l.Object != "") {
		report("labels", "only valid for external metrics, which have neither pods nor object")
	}
	if kind, name, ok := strings.Cut(l.Object, "/"); l.Object != "" && (!ok || kind == "" || name == "") {
		report("object", "%q: want kind and name, as in Ingress/shop", l.Object)
	}
	if selector, err := labels.Parse(l.Pods); err != nil {
		report("pods", "%v", err)
	} else if l.Pods != "" && selector.Empty() {
		report("pods", "%q selects everything: want a selector such as app=shop", l.Pods)
	}
}

func (l Demand) prepare(*Preparation, *Planned) (Operation, error) {
	if l.Namespace == "" {
		l.Namespace = metav1.NamespaceDefault
	}
	return demand{l}, nil
}

// ExternalMetrics returns a load of constant external metrics, which are given in thousandths.
func ExternalMetrics(namespace string, labels map[string]string, amounts map[string]int64) format.Action {
	d := Demand{Namespace: namespace, Labels: labels, Metrics: map[string]format.Course[format.Thousandths]{}}
	for name, amount := range amounts { //sim:unordered builds another map
		d.Metrics[name] = format.Course[format.Thousandths]{{Amount: format.Thousandths(amount)}}
	}
	return d
}

// demand is a load that is ready to begin.
type demand struct{ Demand }

// Disturbs is true: autoscalers react.
func (demand) Disturbs() bool { return true }

// reaction is how long an autoscaler may take to react to a change of the load: samples are up to a minute old, it looks every 15 s, and
// it removes pods only when it has wanted to for 5 minutes.
const reaction = 7 * time.Minute

func (d demand) lasts() (time.Duration, string) {
	last := amounts.Course(d.CPU).Settles()
	for _, course := range d.Metrics { //sim:unordered a maximum
		last = max(last, amounts.Course(course).Settles())
	}
	return last + reaction, "its load changes and autoscalers react"
}

func (d demand) String() string {
	var parts []string
	if len(d.CPU) > 0 {
		parts = append(parts, "CPU")
	}
	parts = append(parts, slices.Sorted(maps.Keys(d.Metrics))...)
	on := d.Pods + d.Object
	if on == "" {
		on = "external metrics"
	}
	return fmt.Sprintf("load on %s in %s: %s", on, d.Namespace, strings.Join(parts, ", "))
}

func (d demand) Perform(r Run, _ *sim.Task, _ *Step) (string, error) {
	metrics := map[string]runtime.Course{}
	for name, course := range d.Metrics { //sim:unordered builds another map
		metrics[name] = amounts.Course(course)
	}
	if d.Pods == "" {
		if err := d.exists(r); err != nil {
			return "", err
		}
		for _, name := range slices.Sorted(maps.Keys(metrics)) {
			r.Cluster().SetMetric(load.Value{Namespace: d.Namespace, Object: d.Object, Labels: d.Labels, Metric: name,
				Amount: metrics[name]})
		}
		d.recordLoad(r, nil)
		return "", nil
	}
	selector, err := labels.Parse(d.Pods)
	if err != nil {
		return "", err
	}
	d.recordLoad(r, selector)
	r.Cluster().SetLoad(load.Load{Namespace: d.Namespace, Pods: selector, CPU: amounts.Course(d.CPU), Metrics: metrics})
	return "", nil
}

// exists returns an error if the object that the metrics describe does not exist.
func (d demand) exists(r Run) error {
	if d.Object == "" {
		return nil
	}
	kind, name, _ := strings.Cut(d.Object, "/")
	resource := api.ForName(kind)
	if resource == nil {
		return fmt.Errorf("object: %s: no kind is called %s", d.Object, kind)
	}
	key := name
	if resource.Namespaced {
		key = api.Key(d.Namespace, name)
	}
	if _, ok := r.Cluster().Store().Get(resource, key); !ok {
		return fmt.Errorf("object: %s %s does not exist", resource.Kind, key)
	}
	return nil
}
