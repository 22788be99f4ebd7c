package judges

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/reports/known"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
)

// This file says on which unknown inputs a check depends that has held.

// OnlyOnAll returns the inputs on which every check depends.
func OnlyOnAll(inputs []UnknownInput) []UnknownInput {
	return slices.DeleteFunc(slices.Clone(inputs), func(in UnknownInput) bool { return in.Reach != OnAll })
}

// UnknownTo returns the inputs on which an expectation depends. A delay matters if the expectation may read the delayed workload, and says
// when it holds. One with a limit matters only to a deadline that it could break.
func UnknownTo(inputs []UnknownInput, e *format.Expectation, p *expressions.Program, result *reports.Expectation) []UnknownInput {
	hasDeadline := e.Within > 0 && !e.Extensible
	took := api.Deref(result.At, 0) - api.Deref(result.After, reports.StepEnd{}).At
	return withDelays(inputs, func(in *UnknownInput) bool {
		return (hasDeadline || in.AtMost == 0 && (e.Always != "" || e.Never != "")) && mayRead(p, in)
	}, known.Exactly(e.Within.Duration().Seconds()-took))
}

// UnknownToMeasure returns the inputs on which a measure depends. A delay with a limit is that of a pod's end, so it matters only to the
// metrics that wait for one.
func UnknownToMeasure(inputs []UnknownInput, m *format.Measure, result *reports.Measure) []UnknownInput {
	value := api.Deref(result.Value, 0)
	awaitsEnds := m.Max.Set && value > 0 && slices.Contains([]string{
		catalogue.Convergence, catalogue.RepairConvergence, catalogue.StepTime, catalogue.Unavailability, catalogue.Shortfall,
	}, m.Metric)
	return withDelays(inputs, func(in *UnknownInput) bool {
		return (in.AtMost == 0 || awaitsEnds) && selects(m.Labels["namespace"], m.Selector, in)
	}, known.Exactly(m.Max.Value-value))
}

// UnknownToStep returns the delays on which it depends whether a step meets its deadline. slack is by how much it has.
func UnknownToStep(inputs []UnknownInput, slack time.Duration) []UnknownInput {
	delays := withDelays(inputs, func(*UnknownInput) bool { return true }, known.Exactly(slack.Seconds()))
	return slices.DeleteFunc(delays, func(in UnknownInput) bool { return in.Reach == OnAll })
}

// withDelays returns the inputs with the reach OnAll, and the delays that matter. Those with a limit are left out if they fit into
// the slack even one after the other.
func withDelays(inputs []UnknownInput, matters func(*UnknownInput) bool, slack known.Range) []UnknownInput {
	all, limited, sum := OnlyOnAll(inputs), []UnknownInput(nil), time.Duration(0)
	for i := range inputs {
		switch in := &inputs[i]; {
		case in.Reach != OnTimes || !matters(in):
		case in.AtMost == 0:
			all = append(all, *in)
		default:
			limited, sum = append(limited, *in), sum+in.AtMost
		}
	}
	if (known.Range{Most: sum.Seconds()}).AtMost(slack) != known.Yes {
		all = append(all, limited...)
	}
	return all
}

// mayRead is false if an expression has only read other workloads and their pods.
func mayRead(p *expressions.Program, in *UnknownInput) bool {
	return p.ReadsMetrics || slices.ContainsFunc(p.Found.Calls(), func(l expressions.Lookup) bool {
		switch {
		case l.Resource == api.Pods && l.Key == "":
			return selects(l.Namespace, l.Selector, in)
		case l.Resource.HasPodTemplate() && l.Resource != api.ReplicaSets && l.Resource != api.Jobs && l.Key != "":
			return refs.To(l.Resource, l.Key) == in.Object
		}
		return l.Resource != api.Nodes && l.Resource != api.ConfigMaps && l.Resource != api.Secrets
	})
}

// selects reports whether a namespace and a selector, which may be empty, match the pod of an input.
func selects(namespace, selector string, in *UnknownInput) bool {
	parsed, err := labels.Parse(selector)
	return in.Pod == nil || (namespace == "" || namespace == in.Pod.Namespace) && (err != nil || parsed.Matches(labels.Set(in.Pod.Labels)))
}

// UnknownTimes returns one note for each workload and each way in which its pods may be delayed.
func UnknownTimes(inputs []UnknownInput) (notes []reports.Note) {
	noted := map[string]bool{}
	for _, in := range inputs {
		subject := in.Object.String() + " " + in.Name
		if in.AtMost > 0 { // A workload can have both hooks. Their texts differ too, but change with the image.
			subject += " at the end"
		}
		if in.Reach == OnTimes && !noted[subject] {
			noted[subject] = true
			notes = append(notes, reports.Note{
				Kind: reports.Assumed, Code: reports.CodeUnknownTime, Subject: subject, Message: ExplainUnknown([]UnknownInput{in}),
			})
		}
	}
	return notes
}
