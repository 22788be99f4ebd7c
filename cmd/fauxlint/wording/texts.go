package wording

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
)

const module = "github.com/fauxkube/fauxkube/"

// kind is a kind of text. Its value names it, and says what to use instead.
type kind string

const (
	none       kind = ""
	message    kind = "a message: use Code, Reason or Objects"
	stepName   kind = "a step's name: use its Role or its action"
	command    kind = "a kubectl line: ask kubectl.Scan or the parsed command"
	expression kind = "the text of an expression: ask expressions.Program or package syntax"
)

// source is where texts of a kind are kept: in fields of a type, in those of any type in the package if the type is empty, or in
// the values of the type if there are no fields.
type source struct {
	kind          kind
	pkg, typeName string
	fields        []string
}

var sources = []source{
	{kind: message, pkg: "reports", fields: []string{"Message", "Error", "Output"}},
	{kind: message, pkg: "scenarios/hunt", fields: []string{"Message", "Error", "Output"}},
	{kind: message, pkg: "scenarios/hunt/findings", fields: []string{"Message"}},
	{kind: message, pkg: "reports/story", typeName: "Event", fields: []string{"Text"}},
	{kind: message, pkg: "sim", typeName: "LogEntry", fields: []string{"Text", "Outcome"}},
	{kind: stepName, pkg: "scenarios/format", typeName: "Step", fields: []string{"Name", "ID"}},
	{kind: stepName, pkg: "reports", typeName: "Step", fields: []string{"ID"}},
	{kind: command, pkg: "scenarios/format", typeName: "Commands"},
	{kind: command, pkg: "scenarios/inputs/kubectl", typeName: "Command", fields: []string{"Line"}},
	{kind: expression, pkg: "scenarios/steps", typeName: "Wait"},
	{kind: expression, pkg: "scenarios/format", typeName: "Expectation", fields: []string{"Always", "Never", "Eventually", "Finally"}},
	{kind: expression, pkg: "scenarios/inputs/expressions", typeName: "Program", fields: []string{"Text"}},
	{kind: expression, pkg: "reports", typeName: "Expectation", fields: []string{"Text"}},
}

func (s source) hasField(v *types.Var) bool {
	if v.Type() != types.Typ[types.String] || v.Pkg().Path() != module+s.pkg || !slices.Contains(s.fields, v.Name()) {
		return false
	}
	owner := v.Pkg().Scope().Lookup(s.typeName)
	if owner == nil {
		return s.typeName == ""
	}
	field, _, _ := types.LookupFieldOrMethod(owner.Type(), false, v.Pkg(), v.Name())
	return field == v
}

func (s source) isType(t types.Type) bool {
	named, ok := t.(*types.Named)
	return ok && s.fields == nil && named.Obj().Name() == s.typeName && named.Obj().Pkg().Path() == module+s.pkg
}

// kindOf returns the kind of text that an expression is, or that it was made from by concatenation, conversion or package strings.
func (c *checker) kindOf(e ast.Expr) kind {
	if k := c.declaredKind(ast.Unparen(e)); k != none {
		return k
	}
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return c.copies[c.pass.TypesInfo.ObjectOf(e)]
	case *ast.IndexExpr:
		return c.kindOf(e.X)
	case *ast.BinaryExpr:
		if e.Op == token.ADD {
			return c.firstKind(e.X, e.Y)
		}
	case *ast.CallExpr:
		path, _ := c.callee(e)
		if path == "strings" && !c.matches(e) || c.pass.TypesInfo.Types[e.Fun].IsType() {
			return c.firstKind(e.Args...)
		}
	}
	return none
}

// declaredKind returns the kind of the source that has an expression's field or type.
func (c *checker) declaredKind(e ast.Expr) kind {
	var field *types.Var
	if selector, ok := e.(*ast.SelectorExpr); ok {
		field, _ = c.pass.TypesInfo.Uses[selector.Sel].(*types.Var)
	}
	for _, s := range sources {
		if field != nil && field.IsField() && s.hasField(field) || s.isType(c.pass.TypesInfo.TypeOf(e)) {
			return s.kind
		}
	}
	return none
}

func (c *checker) firstKind(all ...ast.Expr) kind {
	for _, e := range all {
		if k := c.kindOf(e); k != none {
			return k
		}
	}
	return none
}
