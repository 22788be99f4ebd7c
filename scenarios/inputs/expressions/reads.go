package expressions

import (
	"maps"
	"slices"

	"github.com/google/cel-go/common/ast"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// reach is what an expression may read of one kind: all objects, or the objects and namespaces that it names literally.
type reach struct {
	resource         *api.Resource
	everything       bool
	keys, namespaces map[string]bool
	// selected has, by namespace, the literal label selectors of lists. Those lists are not in namespaces.
	selected map[string][]labels.Selector
}

func (n *reach) include(other *reach) {
	n.everything = n.everything || other.everything
	maps.Copy(n.keys, other.keys)
	maps.Copy(n.namespaces, other.namespaces)
	for namespace, selectors := range other.selected { //sim:unordered builds another map
		n.selected[namespace] = append(n.selected[namespace], selectors...)
	}
}

func (p *Program) reachOf(r *api.Resource) *reach {
	for _, known := range p.reaches {
		if known.resource == r {
			return known
		}
	}
	n := &reach{resource: r, keys: map[string]bool{}, namespaces: map[string]bool{}, selected: map[string][]labels.Selector{}}
	p.reaches = append(p.reaches, n)
	return n
}

// noteReach records what a call of get, exists or list reads. The first argument of the call is the view.
func (p *Program) noteReach(function string, r *api.Resource, args []ast.Expr) {
	n := p.reachOf(r)
	name, literal := "", false
	if len(args) > 1 && args[1].Kind() == ast.LiteralKind {
		name, literal = args[1].AsLiteral().Value().(string)
	}
	switch {
	case !literal || name == "":
		n.everything = true
	case function == "list":
		if selector := literalSelector(args[2:]); selector != nil {
			n.selected[name] = append(n.selected[name], selector)
		} else {
			n.namespaces[name] = true
		}
	default:
		n.keys[name] = true
	}
}

// literalSelector returns the label selector that is the first of the arguments, or nil if there is none or it is not a valid literal.
func literalSelector(args []ast.Expr) labels.Selector {
	if len(args) == 0 || args[0].Kind() != ast.LiteralKind {
		return nil
	}
	text, isText := args[0].AsLiteral().Value().(string)
	if selector, err := labels.Parse(text); isText && err == nil {
		return selector
	}
	return nil
}

// TouchedBy reports whether a change of an object may change the value of the expression. It may return true unnecessarily, but never
// false wrongly. It uses the labels of the object before and after the change. One of the two is nil if the object was created or
// deleted, and both are if they are unknown.
func (p *Program) TouchedBy(r *api.Resource, key string, before, after api.Object) bool {
	for _, n := range p.reaches {
		if n.resource != r {
			continue
		}
		namespace, _ := api.SplitKey(key)
		return n.everything || n.keys[key] || n.namespaces[namespace] || slices.ContainsFunc(n.selected[namespace], func(s labels.Selector) bool {
			return before == nil && after == nil || selects(s, before) || selects(s, after)
		})
	}
	return false
}

func selects(s labels.Selector, o api.Object) bool {
	return o != nil && s.Matches(labels.Set(o.GetLabels()))
}

// MetricCall is a call of metric: the name, and the names of the labels in its selector.
type MetricCall struct {
	Name   string
	Labels []string
	// Values has the value of each of those labels.
	Values map[string]string
}

// noteMetric records a call of metric. The first argument of the call is the view.
func (p *Program) noteMetric(args []ast.Expr) {
	var texts []string
	for _, argument := range args[1:] {
		if argument.Kind() != ast.LiteralKind {
			break
		}
		text, ok := argument.AsLiteral().Value().(string)
		if !ok {
			break
		}
		texts = append(texts, text)
	}
	if len(texts) == 0 {
		p.ComputesMetricName = true
		return
	}
	call := MetricCall{Name: texts[0]}
	if len(texts) > 1 {
		if set, err := labels.ConvertSelectorToLabelsMap(texts[1]); err == nil {
			call.Labels, call.Values = slices.Sorted(maps.Keys(set)), set
		}
	}
	p.Metrics = append(p.Metrics, call)
}
