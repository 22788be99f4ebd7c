package expressions

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"

	"github.com/fauxkube/fauxkube/reports"
)

// Unmet returns the first comparison that keeps the expression from having the value want. If no comparison does, as in a call of
// ready, it compares the value of the whole expression with want.
func (p *Program) Unmet(v View, want bool) *reports.Value {
	if value := p.unmet(v, p.checked.NativeRep().Expr(), want); value != nil {
		return value
	}
	return &reports.Value{Seen: strconv.FormatBool(!want), Operator: "==", Bound: strconv.FormatBool(want)}
}

func (p *Program) unmet(v View, e ast.Expr, want bool) *reports.Value {
	if e.Kind() != ast.CallKind {
		return nil
	}
	operator, args := e.AsCall().FunctionName(), e.AsCall().Args()
	switch {
	case operator == operators.LogicalNot:
		return p.unmet(v, args[0], !want)
	case operator == operators.LogicalAnd, operator == operators.LogicalOr:
		var first *reports.Value
		for _, argument := range args {
			value := p.unmet(v, argument, want)
			if value == nil && want == (operator == operators.LogicalOr) {
				return nil // One argument is enough, and this one may have the right value.
			}
			first = cmp.Or(first, value)
		}
		return first
	case opposite[operator] == "":
		return nil
	case !want:
		operator = opposite[operator]
	}
	left, right := args[0], args[1]
	if left.Kind() == ast.LiteralKind {
		left, right = right, left
		if operator != operators.NotEquals {
			operator = mirrored[operator]
		}
	}
	seen, bound := p.valueOf(v, left), p.valueOf(v, right)
	if seen == nil || bound == nil || satisfies(seen, operator, bound) {
		return nil
	}
	symbol, _ := operators.FindReverseBinaryOperator(operator)
	return &reports.Value{Seen: literal(seen), Operator: symbol, Bound: literal(bound)}
}

// valueOf returns the value of an operand of a comparison, or nil if it cannot be evaluated.
func (p *Program) valueOf(v View, e ast.Expr) ref.Val {
	if o, ok := p.operand(e); ok {
		if value, ok := o.value(v); ok {
			return value
		}
	}
	return nil
}

func satisfies(seen ref.Val, operator string, bound ref.Val) bool {
	if operator == operators.Equals || operator == operators.NotEquals {
		return (seen.Equal(bound) == types.True) == (operator == operators.Equals)
	}
	ordered, ok := seen.(traits.Comparer)
	if !ok {
		return true
	}
	order, ok := ordered.Compare(bound).(types.Int)
	_, violated := missing(operator, float64(order), 0)
	return !ok || !violated
}

// literal writes a value as CEL does. Lists and objects are abridged.
func literal(v ref.Val) string {
	switch v := v.(type) {
	case types.String:
		if v == "" {
			return `""`
		}
		return strconv.Quote(render(v))
	case types.Duration:
		return fmt.Sprintf("duration(%q)", v.Duration.String())
	}
	return render(v)
}
