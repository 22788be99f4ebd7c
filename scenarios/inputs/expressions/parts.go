package expressions

import (
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Part is a condition of an expression that is not made of others by and, or and not.
type Part struct {
	*Program
	// Want is the value that the expression needs of it.
	Want bool
}

// Met reports whether the part has the wanted value. What reads something absent is false.
func (p Part) Met(v View) bool {
	ok, _ := p.Eval(v)
	return ok == p.Want
}

// UnmetParts returns the conditions that keep the expression from having the value want. kinds is as for Compile.
func (p *Program) UnmetParts(v View, want bool, kinds *api.Table) []Part {
	if p.conjunction == nil {
		return p.unmetIn(p.checked.NativeRep().Expr(), v, want, kinds)
	}
	for _, part := range p.conjunction.parts {
		if unmet := part.UnmetParts(v, want, kinds); len(unmet) > 0 {
			return unmet
		}
	}
	return nil
}

func (p *Program) unmetIn(e ast.Expr, v View, want bool, kinds *api.Table) (all []Part) {
	isOr := isCall(e, operators.LogicalOr)
	switch {
	case isCall(e, operators.LogicalNot):
		return p.unmetIn(e.AsCall().Args()[0], v, !want, kinds)
	case isOr, isCall(e, operators.LogicalAnd):
		for _, argument := range e.AsCall().Args() {
			unmet := p.unmetIn(argument, v, want, kinds)
			if len(unmet) == 0 && want == isOr {
				return nil // One is enough.
			}
			all = append(all, unmet...)
		}
		return all
	}
	program, err := compile(p.textOf(e), kinds)
	if err != nil {
		return nil
	}
	program.program.spent = totalLimit - costLimit // A part only explains a failure, so all its evaluations get the limit of one.
	if (Part{program, want}).Met(v) && !program.ExceededCost() {
		return nil
	}
	return []Part{{program, want}}
}
