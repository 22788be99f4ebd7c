package syntax

import (
	"slices"

	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// AwaitsSucceededPods reports whether each condition that && joins only says that a pod has succeeded.
func (x Expression) AwaitsSucceededPods() bool {
	readsOtherKind := func(e ast.Expr) bool {
		return (isCall(e, "get") || isCall(e, "list")) && !(Object{Kind: literalArgument(e, 0)}).Is(api.Pods, "")
	}
	saysMore := func(e ast.Expr) bool { return !saysSucceeded(e) }
	return !slices.ContainsFunc(x.parts(), readsOtherKind) && !slices.ContainsFunc(conditions(x.tree.Expr()), saysMore)
}

// saysSucceeded reports whether a condition compares a phase with Succeeded, by itself or inside of the macro exists.
func saysSucceeded(e ast.Expr) bool {
	call := e.AsCall()
	if call.IsMemberFunction() && call.FunctionName() == operators.Exists && len(call.Args()) == 2 {
		return saysSucceeded(call.Args()[1])
	}
	isPhase := func(operand ast.Expr) bool {
		_, is := field(operand, "phase")
		return is
	}
	isSucceeded := func(operand ast.Expr) bool { return literal(operand) == string(corev1.PodSucceeded) }
	return isCall(e, operators.Equals) && slices.ContainsFunc(call.Args(), isPhase) && slices.ContainsFunc(call.Args(), isSucceeded)
}
