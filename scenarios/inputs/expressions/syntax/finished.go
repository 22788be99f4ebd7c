package syntax

import (
	"slices"
	"strings"

	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/parser"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// WithoutSucceededPods leaves out the conditions, joined by &&, that need pods to remain after they have succeeded.
// The result is empty if no condition is left.
func (x Expression) WithoutSucceededPods() string {
	all := conditions(x.tree.Expr())
	var finished []string // calls of get and list that return only succeeded pods
	for _, e := range all {
		if saysSucceeded(e) || selectsSucceeded(e, operators.All) {
			finished = append(finished, x.readsOfPods(e)...)
		}
	}
	isFinished := func(read string) bool { return slices.Contains(finished, read) }
	var kept []string
	for _, e := range all {
		reads := x.readsOfPods(e)
		needsThem := findsSucceeded(e) || slices.ContainsFunc(reads, isFinished)
		if len(reads) == 0 || !needsThem || selectsSucceeded(e, operators.All) {
			kept = append(kept, "("+x.unparsed(e)+")")
		}
	}
	if len(kept) == len(all) {
		return x.text
	}
	return strings.Join(kept, " && ")
}

// unparsed returns the text of a part, or the whole text if the part cannot be printed.
func (x Expression) unparsed(e ast.Expr) string {
	text, err := parser.Unparse(e, x.tree.SourceInfo(), parser.WrapOnOperators())
	if err != nil {
		return x.text
	}
	return text
}

// readsOfPods returns the texts of a condition's calls of get and list for pods.
func (x Expression) readsOfPods(condition ast.Expr) (reads []string) {
	ast.PreOrderVisit(condition, ast.NewExprVisitor(func(e ast.Expr) {
		if (isCall(e, "get") || isCall(e, "list")) && (Object{Kind: literalArgument(e, 0)}).Is(api.Pods, "") {
			reads = append(reads, x.unparsed(e))
		}
	}))
	return reads
}

// findsSucceeded reports whether a condition asks for at least one succeeded element of a list.
func findsSucceeded(e ast.Expr) bool {
	operands := e.AsCall().Args()
	switch {
	case isCall(e, operators.Greater), isCall(e, operators.GreaterEquals):
		return countsSucceeded(operands[0])
	case isCall(e, operators.Less), isCall(e, operators.LessEquals):
		return countsSucceeded(operands[1])
	case isCall(e, operators.Equals), isCall(e, operators.NotEquals):
		hasZero := slices.ContainsFunc(operands, func(operand ast.Expr) bool { return operand.AsLiteral() == types.IntZero })
		return slices.ContainsFunc(operands, countsSucceeded) && hasZero == isCall(e, operators.NotEquals)
	}
	return selectsSucceeded(e, operators.Exists) || selectsSucceeded(e, operators.ExistsOne)
}

func countsSucceeded(e ast.Expr) bool {
	isFiltered := func(list ast.Expr) bool { return selectsSucceeded(list, operators.Filter) }
	return isSize(e) && (isFiltered(e.AsCall().Target()) || slices.ContainsFunc(e.AsCall().Args(), isFiltered))
}

// selectsSucceeded reports whether e is a call of the macro with a condition that only succeeded elements meet.
func selectsSucceeded(e ast.Expr, macro string) bool {
	call := e.AsCall()
	return call.FunctionName() == macro && len(call.Args()) == 2 && slices.ContainsFunc(conditions(call.Args()[1]), saysSucceeded)
}

// saysSucceeded reports whether a condition says that a phase equals Succeeded.
func saysSucceeded(e ast.Expr) bool {
	isPhase := func(operand ast.Expr) bool {
		_, is := field(operand, "phase")
		return is
	}
	isSucceeded := func(operand ast.Expr) bool { return literal(operand) == string(corev1.PodSucceeded) }
	operands := e.AsCall().Args()
	return isCall(e, operators.Equals) && slices.ContainsFunc(operands, isPhase) && slices.ContainsFunc(operands, isSucceeded)
}
