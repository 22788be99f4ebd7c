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
	c := firstUnmet(p.checked.NativeRep().Expr(), want, func(e ast.Expr, want bool) *compared { return p.unmetComparison(v, e, want) }, nil)
	if c == nil {
		return &reports.Value{Seen: strconv.FormatBool(!want), Operator: "==", Bound: strconv.FormatBool(want)}
	}
	symbol, _ := operators.FindReverseBinaryOperator(c.operator)
	return &reports.Value{Seen: literal(c.seen), Operator: symbol, Bound: literal(c.bound)}
}

// compared is a comparison with its values: "seen operator bound" has to be true.
type compared struct {
	subject     ast.Expr
	operator    string
	seen, bound ref.Val
}

// firstUnmet goes through the conditions that and, or and not connect, and returns the first result of unmet that keeps e from having
// the value want. If another condition could have made up for that one, it sets *alternatives, unless that is nil.
func firstUnmet[T any](e ast.Expr, want bool, unmet func(e ast.Expr, want bool) *T, alternatives *bool) *T {
	if e.Kind() != ast.CallKind {
		return unmet(e, want)
	}
	operator, args := e.AsCall().FunctionName(), e.AsCall().Args()
	switch {
	case operator == operators.LogicalNot:
		return firstUnmet(args[0], !want, unmet, alternatives)
	case operator != operators.LogicalAnd && operator != operators.LogicalOr:
		return unmet(e, want)
	}
	oneIsEnough := want == (operator == operators.LogicalOr)
	var first *T
	for _, argument := range args {
		found := firstUnmet(argument, want, unmet, alternatives)
		switch {
		case found == nil && oneIsEnough:
			return nil // This one may have the right value.
		case found != nil && !oneIsEnough:
			return found
		}
		first = cmp.Or(first, found)
	}
	if first != nil && alternatives != nil {
		*alternatives = true
	}
	return first
}

// unmetComparison returns nil unless e is a comparison that does not have the value want.
func (p *Program) unmetComparison(v View, e ast.Expr, want bool) *compared {
	if c := p.comparisonOf(v, e, want); c != nil && !satisfies(c.seen, c.operator, c.bound) {
		return c
	}
	return nil
}

// comparisonOf evaluates both sides of a comparison. It returns nil if e is none, or if a side has no value.
func (p *Program) comparisonOf(v View, e ast.Expr, want bool) *compared {
	if e.Kind() != ast.CallKind || opposite[e.AsCall().FunctionName()] == "" {
		return nil
	}
	operator, left, right := e.AsCall().FunctionName(), e.AsCall().Args()[0], e.AsCall().Args()[1]
	if !want {
		operator = opposite[operator]
	}
	if isWritten(left) {
		left, right = right, left
		if operator != operators.NotEquals {
			operator = mirrored[operator]
		}
	}
	seen, bound := p.valueOf(v, left), p.valueOf(v, right)
	if seen == nil || bound == nil {
		return nil
	}
	return &compared{left, operator, seen, bound}
}

// isWritten reports whether an operand is a literal, or a duration or quantity made from one.
func isWritten(e ast.Expr) bool {
	if e.Kind() == ast.CallKind && (e.AsCall().FunctionName() == "duration" || e.AsCall().FunctionName() == "quantity") && len(e.AsCall().Args()) == 1 {
		e = e.AsCall().Args()[0]
	}
	return e.Kind() == ast.LiteralKind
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
