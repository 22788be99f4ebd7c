package expressions

import (
	"math"
	"slices"
	"sync"

	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/traits"
)

// Margin measures how far a condition is from being violated. Lower is closer. The unit is that of the numbers which the condition
// compares. It returns false if the condition cannot be evaluated.
type Margin func(View) (float64, bool)

// Margins returns a Margin for each condition that the expression needs in order to have the value want.
func (p *Program) Margins(want bool) []Margin {
	return p.marginsOf(p.checked.NativeRep().Expr(), want)
}

func (p *Program) marginsOf(e ast.Expr, want bool) []Margin {
	switch {
	case isCall(e, operators.LogicalNot):
		return p.marginsOf(e.AsCall().Args()[0], !want)
	case !isCall(e, operators.LogicalAnd) && !isCall(e, operators.LogicalOr):
		return []Margin{p.marginOf(e, want)}
	}
	var parts [][]Margin
	for _, argument := range e.AsCall().Args() {
		parts = append(parts, p.marginsOf(argument, want))
	}
	if oneIsEnough := want == isCall(e, operators.LogicalOr); oneIsEnough {
		return []Margin{sumOfAlternatives(parts)}
	}
	return slices.Concat(parts...)
}

// sumOfAlternatives adds up the lowest margin of each alternative. An alternative that is violated adds nothing.
func sumOfAlternatives(alternatives [][]Margin) Margin {
	return func(v View) (sum float64, ok bool) {
		for _, conditions := range alternatives {
			lowest := math.MaxFloat32
			for _, margin := range conditions {
				value, _ := margin(v)
				lowest = min(lowest, value)
			}
			sum += max(lowest, 0)
		}
		return sum, true
	}
}

// marginOf returns the margin of a condition without and, or and not. Where nothing can be counted, it is 1 or 0.
func (p *Program) marginOf(e ast.Expr, want bool) Margin {
	measure := p.gapOf(e, want)
	if e.Kind() == ast.ComprehensionKind {
		measure = p.witnessesOf(e, want)
	}
	compileWhole := sync.OnceValues(func() (side, bool) { return p.compileOperand(p.textOf(e)) })
	return func(v View) (float64, bool) {
		if value, ok := measure(v); ok {
			return value, true
		}
		whole, compiles := compileWhole()
		if !compiles {
			return 0, false
		}
		whole.program.ctx = p.program.ctx
		value, ok := operand{side: &whole}.value(v)
		if ok && value == types.Bool(want) {
			return 1, true
		}
		return 0, ok
	}
}

func noMargin(View) (float64, bool) { return 0, false }

// gapOf measures a comparison of numbers. Between integers, the gap is the smallest change that violates it.
func (p *Program) gapOf(e ast.Expr, want bool) Margin {
	if e.Kind() != ast.CallKind || opposite[e.AsCall().FunctionName()] == "" {
		return noMargin
	}
	operator := e.AsCall().FunctionName()
	if !want {
		operator = opposite[operator]
	}
	left, hasLeft := p.operand(e.AsCall().Args()[0])
	right, hasRight := p.operand(e.AsCall().Args()[1])
	if !hasLeft || !hasRight {
		return noMargin
	}
	return func(v View) (float64, bool) {
		a, _ := left.value(v)
		b, _ := right.value(v)
		x, isNumber := number(a)
		y, areNumbers := number(b)
		if !isNumber || !areNumbers || math.IsNaN(x-y) || math.IsInf(x-y, 0) {
			return 0, false
		}
		return gap(operator, x, y, a.Type() == types.IntType), true
	}
}

func gap(operator string, left, right float64, areIntegers bool) float64 {
	if operator == operators.NotEquals {
		return math.Abs(left - right)
	}
	excess, _ := missing(operator, left, right)
	if areIntegers && operator != operators.Less && operator != operators.Greater {
		return 1 - excess
	}
	return -excess
}

// witnessesOf counts the elements that keep a call of exists true, or a call of all false.
func (p *Program) witnessesOf(e ast.Expr, want bool) Margin {
	text, ok := deciding(p.checked, e)
	macro, _ := p.checked.NativeRep().SourceInfo().GetMacroCall(e.ID())
	p.compileOperands()
	i := slices.IndexFunc(p.sides, func(s side) bool { return s.text == text })
	if !ok || i < 0 || isCall(macro, operators.Exists) != want {
		return noMargin
	}
	return func(v View) (float64, bool) {
		value, _ := operand{side: &p.sides[i]}.value(v)
		if list, isList := value.(traits.Lister); isList {
			return number(list.Size())
		}
		return 0, false
	}
}
