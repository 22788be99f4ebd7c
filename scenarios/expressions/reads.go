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
}

func (n *reach) include(other *reach) {
	n.everything = n.everything || other.everything
	maps.Copy(n.keys, other.keys)
	maps.Copy(n.namespaces, other.namespaces)
}

func (p *Program) reachOf(r *api.Resource) *reach {
	for _, known := range p.reaches {
		if known.resource == r {
			return known
		}
	}
	n := &reach{resource: r, keys: map[string]bool{}, namespaces: map[string]bool{}}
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
		n.namespaces[name] = true
	default:
		n.keys[name] = true
	}
}

// Touches reports whether a change of an object may change the value of the expression. It may return true unnecessarily,
// but never false wrongly.
func (p *Program) Touches(r *api.Resource, key string) bool {
	for _, n := range p.reaches {
		if n.resource != r {
			continue
		}
		namespace, _ := api.SplitKey(key)
		return n.everything || n.keys[key] || n.namespaces[namespace]
	}
	return false
}

// MetricCall is a call of metric: the name, and the names of the labels in its selector.
type MetricCall struct {
	Name   string
	Labels []string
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
		return
	}
	call := MetricCall{Name: texts[0]}
	if len(texts) > 1 {
		if set, err := labels.ConvertSelectorToLabelsMap(texts[1]); err == nil {
			call.Labels = slices.Sorted(maps.Keys(set))
		}
	}
	p.Metrics = append(p.Metrics, call)
}
