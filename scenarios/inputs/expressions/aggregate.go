package expressions

import (
	"slices"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/interpreter"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// aggregate is a part of an expression whose value for a list follows from its values for each object alone: all, exists, exists_one or size
// of a call of list or events, with any number of filter and map in between. The arguments of the call are literals, and the loops read
// nothing but their own variables.
type aggregate struct {
	// InterpretableV2 evaluates it from scratch.
	interpreter.InterpretableV2
	// function is operators.All, operators.Exists, operators.ExistsOne or size.
	function string
	// direct is true without filter and map. They fail if they fail for any object, which all and exists need not.
	direct   bool
	lookup   Lookup
	selector labels.Selector
	isEvents bool
}

const size = "size"

// withAggregates makes the aggregates of an expression use a CountingView if they are evaluated on one.
func withAggregates(checked *cel.Ast) cel.ProgramOption {
	tree, found := checked.NativeRep(), map[int64]*aggregate{}
	ast.PostOrderVisit(tree.Expr(), ast.NewExprVisitor(func(e ast.Expr) {
		if a := asAggregate(tree.SourceInfo(), e); a != nil {
			found[e.ID()] = a
		}
	}))
	return cel.CustomDecoratorV2(func(i interpreter.InterpretableV2) (interpreter.InterpretableV2, error) {
		a := found[i.ID()]
		if a == nil || a.InterpretableV2 != nil { // CEL gives the same ID to what it wraps around a node.
			return i, nil
		}
		a.InterpretableV2 = i
		return a, nil
	})
}

// asAggregate returns nil if e is none.
func asAggregate(info *ast.SourceInfo, e ast.Expr) *aggregate {
	a := &aggregate{function: macroName(info, e), direct: true}
	switch {
	case a.function == operators.All || a.function == operators.Exists || a.function == operators.ExistsOne:
		if !isClosed(e) {
			return nil
		}
		e = e.AsComprehension().IterRange()
	case e.Kind() != ast.CallKind || e.AsCall().FunctionName() != size:
		return nil
	case e.AsCall().IsMemberFunction():
		a.function, e = size, e.AsCall().Target()
	default:
		a.function, e = size, e.AsCall().Args()[0]
	}
	for slices.Contains([]string{operators.Filter, operators.Map}, macroName(info, e)) && isClosed(e) {
		a.direct, e = false, e.AsComprehension().IterRange()
	}
	if e.Kind() != ast.CallKind || !a.setSource(e.AsCall()) {
		return nil
	}
	return a
}

// macroName returns the name of the macro that a loop was written as, or "" if e is no loop.
func macroName(info *ast.SourceInfo, e ast.Expr) string {
	macro, ok := info.GetMacroCall(e.ID())
	if !ok || e.Kind() != ast.ComprehensionKind || macro.Kind() != ast.CallKind {
		return ""
	}
	return macro.AsCall().FunctionName()
}

// isClosed reports whether the body of a loop reads only the variables of that loop and of those inside it.
func isClosed(loop ast.Expr, outer ...string) bool {
	c := loop.AsComprehension()
	bound := append(slices.Clip(outer), c.IterVar(), c.IterVar2(), c.AccuVar())
	return readsOnly(c.AccuInit(), outer) && readsOnly(c.LoopCondition(), bound) && readsOnly(c.LoopStep(), bound) &&
		readsOnly(c.Result(), append(slices.Clip(outer), c.AccuVar()))
}

// readsOnly reports whether an expression has no other free variables than these.
func readsOnly(e ast.Expr, variables []string) bool {
	var parts []ast.Expr
	switch e.Kind() {
	case ast.LiteralKind:
	case ast.IdentKind:
		return slices.Contains(variables, e.AsIdent())
	case ast.ComprehensionKind:
		return readsOnly(e.AsComprehension().IterRange(), variables) && isClosed(e, variables...)
	case ast.SelectKind:
		parts = append(parts, e.AsSelect().Operand())
	case ast.CallKind:
		if parts = slices.Clone(e.AsCall().Args()); e.AsCall().IsMemberFunction() {
			parts = append(parts, e.AsCall().Target())
		}
	case ast.ListKind:
		parts = e.AsList().Elements()
	case ast.MapKind:
		for _, entry := range e.AsMap().Entries() {
			parts = append(parts, entry.AsMapEntry().Key(), entry.AsMapEntry().Value())
		}
	default:
		return false
	}
	return !slices.ContainsFunc(parts, func(part ast.Expr) bool { return !readsOnly(part, variables) })
}

// setSource reports whether a call is one of list or events whose objects can be counted. Custom objects cannot, since Lookups records
// which of their fields each evaluation reads.
func (a *aggregate) setSource(call ast.CallExpr) bool {
	function, id, _ := strings.Cut(call.FunctionName(), "@")
	r := builtInKinds()[id]
	if function != "list" && function != "events" || r == nil || r.Stored() != r {
		return false
	}
	var texts [2]string
	for i, argument := range call.Args()[1:] {
		text, isLiteral := argument.AsLiteral().(types.String)
		if !isLiteral {
			return false
		}
		texts[i] = string(text)
	}
	var err error
	a.lookup, a.isEvents = Lookup{Resource: r, Namespace: texts[0], Selector: texts[1]}, function == "events"
	a.selector, err = labels.Parse(texts[1])
	return err == nil
}

// includes reports whether an object of the aggregate's kind is in its list.
func (a *aggregate) includes(o api.Object) bool {
	return (a.lookup.Namespace == "" || a.lookup.Namespace == o.GetNamespace()) && selects(a.selector, o)
}

// Eval implements interpreter.Interpretable.
func (a *aggregate) Eval(vars interpreter.Activation) ref.Val {
	return a.Exec(interpreter.AsFrame(vars))
}

// Exec implements interpreter.InterpretableV2. Errors come from an evaluation from scratch, which determines the one that is reported.
func (a *aggregate) Exec(frame *interpreter.ExecutionFrame) ref.Val {
	resolved, _ := frame.ResolveName("view@")
	view := resolved.(viewValue)
	counting, ok := view.view.(*CountingView)
	if !ok {
		return a.InterpretableV2.Exec(frame)
	}
	t := counting.tallyOf(a, func() outcome {
		switch a.InterpretableV2.Exec(frame) {
		case types.True, types.IntOne:
			return yes
		case types.False, types.IntZero:
			return no
		}
		return failed
	})
	if !a.isEvents {
		view.found.lists.note(a.lookup, len(t.outcomes) > 0)
	}
	switch n := t.counts; {
	case a.direct && a.function == operators.All && n[no] > 0:
		return types.False
	case a.direct && a.function == operators.Exists && n[yes] > 0:
		return types.True
	case n[failed] > 0:
		return a.InterpretableV2.Exec(frame)
	case a.function == operators.All:
		return types.Bool(n[no] == 0)
	case a.function == operators.Exists:
		return types.Bool(n[yes] > 0)
	case a.function == operators.ExistsOne:
		return types.Bool(n[yes] == 1)
	}
	return types.Int(t.counts[yes])
}
