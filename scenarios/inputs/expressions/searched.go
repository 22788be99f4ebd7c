package expressions

import (
	"cmp"
	"slices"

	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// collectSearched finds the lists in which a never searches for an object with a property, or whose size it limits. want is the value of e
// with which the never holds. A list is left out if the never only asks whether objects exist, or if being empty does not make it hold.
func (r *Ranges) collectSearched(e ast.Expr, want bool) {
	if e.Kind() == ast.ComprehensionKind {
		macro := macroName(r.program.checked.NativeRep().SourceInfo(), e)
		if r.addSearched(e, want == (macro == operators.All)); macro == operators.Exists || macro == operators.All {
			r.collectSearched(e.AsComprehension().LoopStep(), want)
		}
	}
	if e.Kind() != ast.CallKind {
		return
	}
	switch function, args := e.AsCall().FunctionName(), e.AsCall().Args(); {
	case function == operators.LogicalNot:
		r.collectSearched(args[0], !want)
	case function == operators.LogicalAnd, function == operators.LogicalOr:
		r.collectSearched(args[0], want)
		r.collectSearched(args[1], want)
	case len(args) == 2:
		r.collectCounted(function, args[0], args[1], want)
		r.collectCounted(cmp.Or(mirrored[function], function), args[1], args[0], want)
	}
}

// collectCounted looks at a comparison whose left side may be the size of a list.
func (r *Ranges) collectCounted(function string, left, right ast.Expr, want bool) {
	if !isCall(left, "size") {
		return
	}
	list := left.AsCall().Target()
	if !left.AsCall().IsMemberFunction() {
		list = left.AsCall().Args()[0]
	}
	n, isLiteral := literalInt(right)
	holdsIfEmpty := isLiteral && compares(0, function, n) == want
	isLimit := holdsIfEmpty && compares(1, function, n) == want && function != operators.Equals
	if isLimit && list.Kind() == ast.CallKind && r.listsObjects(list) {
		r.add(list)
	}
	r.addSearched(list, holdsIfEmpty)
}

func compares(a int64, function string, b int64) bool {
	switch function {
	case operators.Less:
		return a < b
	case operators.LessEquals:
		return a <= b
	case operators.Greater:
		return a > b
	case operators.GreaterEquals:
		return a >= b
	case operators.NotEquals:
		return a != b
	}
	return a == b
}

// addSearched finds the last loop of a chain that has a condition on the state of objects, and watches its list if holdsIfEmpty.
func (r *Ranges) addSearched(e ast.Expr, holdsIfEmpty bool) {
	for ; e.Kind() == ast.ComprehensionKind && r.listsObjects(e); e = e.AsComprehension().IterRange() {
		loop := e.AsComprehension()
		condition := loop.LoopStep()
		switch {
		case isCall(condition, operators.Conditional):
			condition = condition.AsCall().Args()[0]
		case isCall(condition, operators.Add): // A map has no condition.
			continue
		}
		if readsState(condition, loop.IterVar()) {
			if r.Searches = true; holdsIfEmpty {
				r.add(loop.IterRange())
			}
			return
		}
	}
}

// listsObjects reports whether a chain of loops begins with a call of list. Events do not count: there are none if nothing has happened.
func (r *Ranges) listsObjects(e ast.Expr) bool {
	for e.Kind() == ast.ComprehensionKind {
		e = e.AsComprehension().IterRange()
	}
	resource := r.program.resourceOf(e, "list@")
	return resource != nil && resource.Stored() != api.Events
}

// readsState reports whether a condition reads more of the object in a variable than what identifies it.
func readsState(condition ast.Expr, variable string) bool {
	isVariable := func(e ast.Expr) bool { return e.Kind() == ast.IdentKind && e.AsIdent() == variable }
	selects := func(e ast.Expr, fields ...string) bool {
		return e.Kind() == ast.SelectKind && slices.Contains(fields, e.AsSelect().FieldName())
	}
	uses := 0
	ast.PostOrderVisit(condition, ast.NewExprVisitor(func(e ast.Expr) {
		switch {
		case isVariable(e):
			uses++
		case selects(e, "name", "namespace", "labels"):
			if of := e.AsSelect().Operand(); selects(of, "metadata") && isVariable(of.AsSelect().Operand()) {
				uses--
			}
		}
	}))
	return uses > 0
}
