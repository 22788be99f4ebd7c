package expressions

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format/memo"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// comparisons are the operators whose operands explain a failure.
var comparisons = map[string]bool{
	operators.Equals: true, operators.NotEquals: true, operators.Less: true, operators.LessEquals: true,
	operators.Greater: true, operators.GreaterEquals: true, operators.In: true,
}

// explainedOperands is the maximum number of explained operands. Generated expressions may have thousands.
const explainedOperands = 50

// compileOperands prepares what explains a failure. That costs more than compiling the expression, and most runs don't need it.
func (p *Program) compileOperands() {
	if p.hasOperands {
		return
	}
	p.sides, p.objects = p.operands()
	p.hasOperands = true
	p.Until(p.program.ctx)
}

// operands compiles both sides of every comparison, and every call of get. It skips comprehensions, since their variables
// are not defined outside.
func (p *Program) operands() (sides, objects []side) {
	checked, seen := p.checked, map[string]bool{}
	addText := func(to *[]side, text string) {
		if s, ok := p.compileOperand(text); ok && !seen[s.text] {
			seen[s.text] = true
			*to = append(*to, s)
		}
	}
	add := func(to *[]side, e ast.Expr) {
		if len(*to) >= explainedOperands {
			return
		}
		if text, err := cel.ExprToString(e, checked.NativeRep().SourceInfo()); err == nil {
			addText(to, text)
		}
	}
	var walk func(e ast.Expr)
	walk = func(e ast.Expr) {
		switch e.Kind() {
		case ast.SelectKind:
			walk(e.AsSelect().Operand())
			return
		case ast.ComprehensionKind:
			if text, ok := deciding(checked, e); ok {
				addText(&sides, text)
			}
			return
		case ast.CallKind:
		default:
			return
		}
		call := e.AsCall()
		if strings.HasPrefix(call.FunctionName(), "get@") {
			add(&objects, e)
			return
		}
		if call.IsMemberFunction() {
			walk(call.Target())
		}
		for _, argument := range call.Args() {
			if comparisons[call.FunctionName()] && argument.Kind() != ast.LiteralKind {
				add(&sides, argument)
			}
			walk(argument)
		}
	}
	walk(checked.NativeRep().Expr())
	return sides, objects
}

// deciding returns the elements that decide the value of all (those for which the condition is false) or exists (those for
// which it is true).
func deciding(checked *cel.Ast, e ast.Expr) (string, bool) {
	info := checked.NativeRep().SourceInfo()
	macro, ok := info.GetMacroCall(e.ID())
	if !ok || macro.Kind() != ast.CallKind || !macro.AsCall().IsMemberFunction() || len(macro.AsCall().Args()) != 2 {
		return "", false
	}
	call := macro.AsCall()
	shape, ok := map[string]string{operators.All: "%s.filter(%s, !(%s))", operators.Exists: "%s.filter(%s, %s)"}[call.FunctionName()]
	if !ok {
		return "", false
	}
	var parts []any
	for _, part := range []ast.Expr{call.Target(), call.Args()[0], call.Args()[1]} {
		text, err := cel.ExprToString(part, info)
		if err != nil {
			return "", false
		}
		parts = append(parts, text)
	}
	return fmt.Sprintf(shape, parts...), true
}

func (p *Program) compileOperand(text string) (side, bool) {
	operand, err := memo.Get(p.shared, text, func() (*cel.Ast, error) {
		checked, issues := p.env.Compile(text)
		return checked, issues.Err()
	})
	if err != nil {
		return side{}, false
	}
	program, err := newEvaluator(p.env, operand, p.shared)
	if err != nil {
		return side{}, false
	}
	return side{text: text, program: program}, true
}

// Explain returns a line for each operand of each comparison, with its value. Failure messages contain them.
func (p *Program) Explain(v View) []string {
	if p.conjunction != nil {
		return p.conjunction.explain(v)
	}
	var lines []string
	p.compileOperands()
	for _, s := range p.sides {
		value, err := s.program.eval(v, &Lookups{})
		if tooExpensive := new(CostError); errors.As(err, &tooExpensive) {
			continue
		}
		if err != nil {
			lines = append(lines, fmt.Sprintf("%s: %v", s.text, err))
			continue
		}
		lines = append(lines, fmt.Sprintf("%s is %s", s.text, quote(v, value)))
	}
	return append(lines, p.explainRequests(v)...)
}

// Objects returns a line for each object that the expression reads by name. Messages about evaluation errors contain them.
func (p *Program) Objects(v View) []string {
	var lines []string
	p.compileOperands()
	for _, o := range p.objects {
		if value, err := o.program.eval(v, &Lookups{}); err == nil {
			lines = append(lines, fmt.Sprintf("%s is %s", o.text, quote(v, value)))
		}
	}
	return lines
}

// longestValue is the length at which printed values are cut.
const longestValue = 2000

// namedElements is the number of list elements whose names are printed.
const namedElements = 5

// renderList returns the length of a list and the names of its first objects.
func renderList(v traits.Lister) string {
	text := fmt.Sprintf("a list of %v", v.Size().Value())
	var names []string
	more := false
	for it := v.Iterator(); it.HasNext() == types.True; {
		named, ok := it.Next().Value().(api.Object)
		if !ok {
			return text
		}
		if more = len(names) == namedElements; more {
			break
		}
		names = append(names, api.KeyOf(named))
	}
	if len(names) > 0 {
		text += ": " + strings.Join(names, ", ")
	}
	if more {
		text += ", ..."
	}
	return text
}

// renderWhole prints a value with its free text.
func renderWhole(v ref.Val) string {
	text := fmt.Sprint(v.Value())
	switch v := v.(type) {
	case object, *customObject:
		if data, err := json.Marshal(v.Value()); err == nil {
			text = string(data)
		}
	case traits.Lister:
		text = renderList(v)
	case types.Duration:
		if v.Duration == requests.Never {
			text = "infinite, since too many requests were lost or not sent"
		}
	}
	if text == "" {
		text = `""`
	}
	return truncated(text)
}

func truncated(text string) string {
	if len(text) > longestValue {
		text = strings.ToValidUTF8(text[:longestValue], "") + "..."
	}
	return text
}
