package keda

import (
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/load"
)

// serve answers an autoscaler's request for an external metric. It returns false for a metric that is not of a ScaledObject.
func (o *Operator) serve(namespace, metric string, selector labels.Selector) (amount int64, found bool) {
	name, _ := selector.RequiresExactMatch(NameLabel)
	key := api.Key(namespace, name)
	l := o.loops[key]
	if l == nil {
		return 0, false
	}
	for i := range l.triggers {
		if t := &l.triggers[i]; !t.isResource() && t.metric.External.Metric.Name == metric {
			if t.UseCachedMetrics && l.values != nil {
				return l.values[i], true
			}
			amount, _ = o.value(key, t)
			return amount, true
		}
	}
	return 0, false
}

// value returns what a trigger of an object measures now, in thousandths, and whether a load says so.
func (o *Operator) value(key string, t *trigger) (amount int64, fed bool) {
	namespace, name := api.SplitKey(key)
	if amount, fed = o.loads.Latest(func(v *load.Value) bool { return t.isFedBy(namespace, name, v) }); !fed && t.window != nil {
		replicas, _ := t.window.at(o.env.Clock())
		amount = replicas * 1000
	}
	return amount, fed
}

// Reads reports whether a trigger of the ScaledObject with a key reads an external metric.
func (o *Operator) Reads(key string, v *load.Value) bool {
	namespace, name := api.SplitKey(key)
	l := o.loops[key]
	return l != nil && slices.ContainsFunc(l.triggers, func(t trigger) bool { return t.isFedBy(namespace, name, v) })
}

// isFedBy reports whether an external metric is the value of a trigger. The metric has the trigger's name, its type, or the name that
// KEDA gives it. With NameLabel, it is for one object only.
func (t *trigger) isFedBy(namespace, object string, v *load.Value) bool {
	only, labelled := v.Labels[NameLabel]
	return v.Namespace == namespace && v.Object == "" && (!labelled || only == object) &&
		(v.Metric == t.Name || v.Metric == t.Type || v.Metric == t.metric.External.Metric.Name)
}
