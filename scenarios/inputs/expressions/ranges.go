package expressions

import (
	"slices"
	"strings"

	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
)

// Ranges are the lists that an expression makes a statement about which is true of an empty list: all of them are so, or there are at most
// so many.
type Ranges struct {
	program *Program
	all     []*watchedRange
	// Searches reports whether an expression that should be false has a condition on the objects of a list.
	Searches bool
}

// watchedRange has the text of a list, and a program for its size.
type watchedRange struct {
	side
	found bool
}

// Ranges returns a recorder for an expression whose value should always be want. It leaves out lists that need not be looked at for that,
// as on the right of an or.
func (p *Program) Ranges(want bool) *Ranges {
	r := &Ranges{program: p}
	if p.conjunction != nil && want {
		for _, part := range p.conjunction.parts {
			r.all = append(r.all, part.Ranges(want).all...)
		}
	}
	r.collect(p.checked.NativeRep().Expr(), want)
	if !want {
		r.collectSearched(p.checked.NativeRep().Expr(), false)
		r.collectContainers(p.checked.NativeRep().Expr(), nil, false)
		return r
	}
	r.collectBounded(p.checked.NativeRep().Expr())
	return r
}

// collect finds the targets of all.
func (r *Ranges) collect(e ast.Expr, want bool) {
	if e.Kind() == ast.ComprehensionKind && want {
		macro, ok := r.program.checked.NativeRep().SourceInfo().GetMacroCall(e.ID())
		if ok && macro.Kind() == ast.CallKind && macro.AsCall().IsMemberFunction() && macro.AsCall().FunctionName() == operators.All {
			r.add(macro.AsCall().Target())
		}
	}
	if e.Kind() != ast.CallKind {
		return
	}
	switch args := e.AsCall().Args(); e.AsCall().FunctionName() {
	case operators.LogicalNot:
		r.collect(args[0], !want)
	case operators.LogicalAnd, operators.LogicalOr:
		if want == (e.AsCall().FunctionName() == operators.LogicalAnd) {
			r.collect(args[0], want)
			r.collect(args[1], want)
		}
	}
}

// collectBounded finds calls of list whose number of objects must not be above something other than 0.
func (r *Ranges) collectBounded(e ast.Expr) {
	if e.Kind() != ast.CallKind {
		return
	}
	function, args := e.AsCall().FunctionName(), e.AsCall().Args()
	if function == operators.LogicalAnd {
		r.collectBounded(args[0])
		r.collectBounded(args[1])
		return
	}
	if function == operators.GreaterEquals || function == operators.Greater {
		function, args = mirrored[function], []ast.Expr{args[1], args[0]}
	}
	if function != operators.LessEquals && function != operators.Less {
		return
	}
	if bound, ok := literalInt(args[1]); ok && (bound <= 0 || bound == 1 && function == operators.Less) {
		return // There must be none.
	}
	if list := sizeOf(args[0]); list != nil {
		r.add(list)
	}
}

// sizeOf returns the call of list whose size an expression is, or nil.
func sizeOf(e ast.Expr) ast.Expr {
	if e.Kind() != ast.CallKind || e.AsCall().FunctionName() != "size" {
		return nil
	}
	of := e.AsCall().Target()
	if !e.AsCall().IsMemberFunction() {
		of = e.AsCall().Args()[0]
	}
	if of.Kind() != ast.CallKind || !strings.HasPrefix(of.AsCall().FunctionName(), "list@") {
		return nil
	}
	return of
}

func (r *Ranges) add(e ast.Expr) { r.addText(r.program.text(e)) }

func (r *Ranges) addText(text string) {
	if slices.ContainsFunc(r.all, func(w *watchedRange) bool { return w.text == text }) {
		return
	}
	if s, ok := r.program.compileOperand("size(" + text + ")"); ok {
		r.all = append(r.all, &watchedRange{side: side{text, s.program}})
	}
}

// Note looks at the lists that have always been empty so far. It must be called after each evaluation.
func (r *Ranges) Note(v View) {
	r.program.noteArrivals(v)
	for _, w := range r.all {
		if w.found {
			continue
		}
		w.program.ctx = r.program.program.ctx
		length, err := w.program.eval(v, &Lookups{})
		w.found = err == nil && length != types.IntZero
	}
}

// Empty returns the lists that have always been empty, as they were written.
func (r *Ranges) Empty() (empty []string) {
	for _, w := range r.all {
		if !w.found {
			empty = append(empty, w.text)
		}
	}
	return empty
}
