package expressions

import (
	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
)

// Constant reports whether the expression has the same value in every state of the cluster, and which. It detects
// expressions that read nothing, impossible comparisons of sizes with 0, comparisons of a value with itself, and
// combinations of these. It does not detect all constant expressions.
func (p *Program) Constant() (value, constant bool) {
	if p.conjunction != nil {
		return p.conjunction.constant()
	}
	root := p.checked.NativeRep().Expr()
	if p.ReadsNothing() {
		return p.literalValue(root)
	}
	return p.constant(root)
}

// ReadsNothing reports whether the expression depends on neither the cluster nor the time, such as `true`.
func (p *Program) ReadsNothing() bool { return len(p.Reads) == 0 && !p.ReadsTime && !p.ReadsMetrics }

func (p *Program) constant(e ast.Expr) (value, constant bool) {
	if e.Kind() == ast.LiteralKind {
		value, constant = e.AsLiteral().Value().(bool)
		return value, constant
	}
	if !readsAnything(e) {
		return p.literalValue(e)
	}
	if e.Kind() == ast.ComprehensionKind {
		return p.constantLoop(e)
	}
	if e.Kind() != ast.CallKind {
		return false, false
	}
	call := e.AsCall()
	args := call.Args()
	switch function := call.FunctionName(); function {
	case operators.LogicalNot:
		value, constant = p.constant(args[0])
		return !value, constant
	case operators.LogicalAnd, operators.LogicalOr:
		return p.constantLogic(function == operators.LogicalOr, args)
	case operators.Conditional:
		yes, first := p.constant(args[1])
		no, second := p.constant(args[2])
		return yes, first && second && yes == no
	default:
		return p.constantComparison(function, args)
	}
}

// constantLogic is or where decisive is true, and where it is false.
func (p *Program) constantLogic(decisive bool, args []ast.Expr) (value, constant bool) {
	all := true
	for _, argument := range args {
		v, ok := p.constant(argument)
		if ok && v == decisive {
			return decisive, true
		}
		all = all && ok
	}
	return !decisive, all
}

// constantLoop finds all of something that is always true, and exists of something that never is.
func (p *Program) constantLoop(e ast.Expr) (value, constant bool) {
	macro, ok := p.checked.NativeRep().SourceInfo().GetMacroCall(e.ID())
	if !ok || macro.Kind() != ast.CallKind || len(macro.AsCall().Args()) != 2 {
		return false, false
	}
	condition, ok := p.constant(macro.AsCall().Args()[1])
	switch function := macro.AsCall().FunctionName(); {
	case ok && function == operators.All && condition:
		return true, true
	case ok && function == operators.Exists && !condition:
		return false, true
	}
	return false, false
}

func (p *Program) constantComparison(function string, args []ast.Expr) (value, constant bool) {
	if len(args) != 2 || opposite[function] == "" {
		return false, false
	}
	left, right := args[0], args[1]
	if p.text(left) == p.text(right) {
		return function == operators.Equals || function == operators.LessEquals || function == operators.GreaterEquals, true
	}
	if left.Kind() == ast.LiteralKind && mirrored[function] != "" {
		left, right, function = right, left, mirrored[function]
	}
	bound, ok := literalInt(right)
	if !ok || left.Kind() != ast.CallKind || left.AsCall().FunctionName() != "size" {
		return false, false
	}
	switch { // A size is 0 or more.
	case function == operators.GreaterEquals && bound <= 0, function == operators.Greater && bound < 0, function == operators.NotEquals && bound < 0:
		return true, true
	case function == operators.Less && bound <= 0, function == operators.LessEquals && bound < 0, function == operators.Equals && bound < 0:
		return false, true
	}
	return false, false
}

func literalInt(e ast.Expr) (int64, bool) {
	if e.Kind() != ast.LiteralKind {
		return 0, false
	}
	n, ok := e.AsLiteral().(types.Int)
	return int64(n), ok
}

// text is an expression as written; unlike any other where it cannot be printed.
func (p *Program) text(e ast.Expr) string {
	text, err := cel.ExprToString(e, p.checked.NativeRep().SourceInfo())
	if err != nil {
		return string(rune(e.ID()))
	}
	return text
}

// readsAnything reports whether an expression has a variable in it.
func readsAnything(e ast.Expr) bool {
	reads := false
	ast.PostOrderVisit(e, ast.NewExprVisitor(func(e ast.Expr) { reads = reads || e.Kind() == ast.IdentKind }))
	return reads
}

// literalValue evaluates an expression without variables.
func (p *Program) literalValue(e ast.Expr) (value, constant bool) {
	s, ok := p.compileOperand(p.text(e))
	if !ok {
		return false, false
	}
	result, err := s.program.eval(nil, &Lookups{})
	if err != nil {
		return false, false
	}
	value, constant = result.Value().(bool)
	return value, constant
}
