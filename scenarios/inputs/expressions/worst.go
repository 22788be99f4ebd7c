package expressions

import (
	"fmt"
	"math"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
)

// Worst records how far the comparisons in an expression were violated at worst.
type Worst struct {
	program     *Program
	comparisons []*comparison
}

// comparison is a comparison of numbers, with the operator that should hold between subject and bound.
type comparison struct {
	name           string
	operator       string
	subject, bound operand
	gap            float64
	// atWorst holds both values at the largest violation. It is empty if there was none.
	atWorst [2]string
	worst   compared
}

// operand is a literal or an expression.
type operand struct {
	literal ref.Val
	side    *side
}

// Worst returns a recorder for an expression whose value should always be want.
func (p *Program) Worst(want bool) *Worst {
	w := &Worst{program: p}
	p.compare(w, p.checked.NativeRep().Expr(), want)
	return w
}

// opposite and mirrored are the operators that hold when one does not, and with its sides exchanged.
var (
	opposite = map[string]string{
		operators.Less: operators.GreaterEquals, operators.GreaterEquals: operators.Less, operators.Greater: operators.LessEquals,
		operators.LessEquals: operators.Greater, operators.Equals: operators.NotEquals, operators.NotEquals: operators.Equals,
	}
	mirrored = map[string]string{
		operators.Less: operators.Greater, operators.Greater: operators.Less, operators.LessEquals: operators.GreaterEquals,
		operators.GreaterEquals: operators.LessEquals, operators.Equals: operators.Equals,
	}
)

// compare collects the comparisons in an expression that consists of and, or and not.
func (p *Program) compare(w *Worst, e ast.Expr, want bool) {
	if e.Kind() != ast.CallKind {
		return
	}
	call := e.AsCall()
	switch function := call.FunctionName(); function {
	case operators.LogicalAnd, operators.LogicalOr:
		for _, argument := range call.Args() {
			p.compare(w, argument, want)
		}
	case operators.LogicalNot:
		p.compare(w, call.Args()[0], !want)
	default:
		if !want {
			function = opposite[function]
		}
		if mirrored[function] != "" { // Not being equal has no worst.
			p.addComparison(w, function, call.Args())
		}
	}
}

func (p *Program) addComparison(w *Worst, operator string, args []ast.Expr) {
	subject, bound := args[0], args[1]
	if subject.Kind() == ast.LiteralKind {
		subject, bound, operator = bound, subject, mirrored[operator]
	}
	c := &comparison{operator: operator, gap: math.Inf(-1), worst: compared{subject: subject, operator: operator}}
	var ok [2]bool
	c.subject, ok[0] = p.operand(subject)
	c.bound, ok[1] = p.operand(bound)
	if !ok[0] || !ok[1] || c.subject.side == nil {
		return
	}
	c.name = c.subject.side.text
	if subject.Kind() == ast.SelectKind {
		c.name = subject.AsSelect().FieldName()
	}
	w.comparisons = append(w.comparisons, c)
}

func (p *Program) operand(e ast.Expr) (operand, bool) {
	if e.Kind() == ast.LiteralKind {
		return operand{literal: e.AsLiteral()}, true
	}
	text, err := cel.ExprToString(e, p.checked.NativeRep().SourceInfo())
	p.compileOperands()
	for i := range p.sides {
		if err == nil && p.sides[i].text == text {
			return operand{side: &p.sides[i]}, true
		}
	}
	return operand{}, false
}

func (o operand) value(v View) (ref.Val, bool) {
	if o.side == nil {
		return o.literal, true
	}
	value, err := o.side.program.eval(v, &Lookups{})
	return value, err == nil
}

// number is a number with its unit.
func number(v ref.Val) (float64, bool) {
	switch v := v.(type) {
	case types.Int:
		return float64(v), true
	case types.Uint:
		return float64(v), true
	case types.Double:
		return float64(v), true
	case types.Duration:
		return v.Seconds(), true
	}
	return 0, false
}

// Note records the current violations. It must be called whenever the expression has the wrong value.
func (w *Worst) Note(v View) {
	for _, c := range w.comparisons {
		subject, ok := c.subject.value(v)
		bound, both := c.bound.value(v)
		if !ok || !both {
			continue
		}
		left, ok := number(subject)
		right, both := number(bound)
		if !ok || !both {
			continue
		}
		if gap, violated := missing(c.operator, left, right); violated && gap > c.gap {
			c.gap, c.atWorst = gap, [2]string{render(subject), render(bound)}
			c.worst.seen, c.worst.bound = subject, bound
		}
	}
}

// missing returns by how much a comparison is violated, and whether it is.
func missing(operator string, left, right float64) (gap float64, violated bool) {
	switch operator {
	case operators.Less:
		return left - right, left >= right
	case operators.LessEquals:
		return left - right, left > right
	case operators.Greater:
		return right - left, left <= right
	case operators.GreaterEquals:
		return right - left, left < right
	}
	return math.Abs(left - right), left != right
}

// String describes the worst violation, as in "availableReplicas was 16 at worst, below 18". It returns "" if no comparison
// of numbers was violated.
func (w *Worst) String() string {
	relation := map[string]string{
		operators.Less: "not below", operators.LessEquals: "above", operators.Greater: "not above", operators.GreaterEquals: "below", operators.Equals: "not",
	}
	var parts []string
	for _, c := range w.comparisons {
		if c.atWorst[0] != "" {
			parts = append(parts, fmt.Sprintf("%s was %s at worst, %s %s", c.name, c.atWorst[0], relation[c.operator], c.atWorst[1]))
		}
	}
	return strings.Join(parts, "; ")
}
