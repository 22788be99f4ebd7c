package expressions

import (
	"fmt"
	"slices"

	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
)

// collectContainers finds the containers that a never picks by name to look at their status. Other lists inside objects are left out: a
// variable or a volume of some name may be just what must never appear. outer are the loops around e, and isRange says that a loop runs
// over e.
func (r *Ranges) collectContainers(e ast.Expr, outer []ast.ComprehensionExpr, isRange bool) {
	switch e.Kind() {
	case ast.SelectKind:
		r.collectContainers(e.AsSelect().Operand(), outer, false)
	case ast.CallKind:
		if e.AsCall().IsMemberFunction() {
			r.collectContainers(e.AsCall().Target(), outer, false)
		}
		for _, arg := range e.AsCall().Args() {
			r.collectContainers(arg, outer, false)
		}
	case ast.ComprehensionKind:
		loop := e.AsComprehension()
		r.collectContainers(loop.IterRange(), outer, true)
		r.collectContainers(loop.LoopStep(), append(slices.Clip(outer), loop), false)
		names, others := containerNames(loop), uses(loop.LoopStep(), loop.IterVar())
		if macroName(r.program.checked.NativeRep().SourceInfo(), e) == operators.Filter && !isRange {
			others-- // The result of a filter has the element.
		}
		if others > len(names) { // Otherwise it only asks whether the container exists.
			for _, name := range names {
				r.addText(r.named(loop, name, outer))
			}
		}
	default:
	}
}

// named returns an expression for a list that is empty unless a loop meets a container of some name.
func (r *Ranges) named(loop ast.ComprehensionExpr, name string, outer []ast.ComprehensionExpr) string {
	condition := fmt.Sprintf("%s.name == %q", loop.IterVar(), name)
	for _, around := range slices.Backward(outer) {
		if uses(loop.IterRange(), around.IterVar()) > 0 {
			condition, loop = fmt.Sprintf("%s.exists(%s, %s)", r.program.text(loop.IterRange()), loop.IterVar(), condition), around
		}
	}
	return fmt.Sprintf("%s.filter(%s, %s)", r.program.text(loop.IterRange()), loop.IterVar(), condition)
}

// containerNames returns the literals that a loop over the statuses of containers compares their names with.
func containerNames(loop ast.ComprehensionExpr) (names []string) {
	if list := loop.IterRange(); !isField(list, "containerStatuses") && !isField(list, "initContainerStatuses") {
		return nil
	}
	ast.PostOrderVisit(loop.LoopStep(), ast.NewExprVisitor(func(e ast.Expr) {
		if !isCall(e, operators.Equals) {
			return
		}
		args := e.AsCall().Args()
		for i, arg := range args {
			if name, ok := literalText(args[1-i]); ok && isField(arg, "name") && arg.AsSelect().Operand().AsIdent() == loop.IterVar() {
				names = append(names, name)
			}
		}
	}))
	return names
}

func isField(e ast.Expr, name string) bool {
	return e.Kind() == ast.SelectKind && e.AsSelect().FieldName() == name
}

// uses counts the occurrences of a variable.
func uses(e ast.Expr, variable string) (n int) {
	ast.PostOrderVisit(e, ast.NewExprVisitor(func(e ast.Expr) {
		if e.Kind() == ast.IdentKind && e.AsIdent() == variable {
			n++
		}
	}))
	return n
}
