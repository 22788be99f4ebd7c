// Package wording reports code that matches on the message of a finding, a note or a step. Messages may be reworded at any time;
// programs use Code, Reason and Objects.
//
// Code that only shortens or arranges a text for display is excused by a comment on its line or the line before:
//
//	//wording:allow <reason>
//
// The analyzer follows a message into local variables, but not into other functions.
package wording

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/types/typeutil"
)

// Analyzer reports string matching on messages outside of tests.
var Analyzer = &analysis.Analyzer{Name: "wording", Doc: "no code matches on the text of a message", Run: run}

const module = "github.com/fauxkube/fauxkube/"

var (
	// fields are the names of the fields that contain messages, and packages are where their types are declared.
	fields   = []string{"Message", "Error", "Output"}
	packages = []string{module + "reports", module + "scenarios/hunt"}
	// matchers are the beginnings of the names of those functions in package strings that search a text.
	matchers = []string{"Contains", "HasPrefix", "HasSuffix", "Cut", "Index", "LastIndex", "EqualFold", "Compare", "Count"}
)

type checker struct {
	pass *analysis.Pass
	// excused are the lines of the file that a comment excuses, and copies are the variables that were assigned a message.
	excused map[int]bool
	copies  map[types.Object]bool
}

func run(pass *analysis.Pass) (any, error) {
	for _, file := range pass.Files {
		if strings.HasSuffix(pass.Fset.Position(file.Pos()).Filename, "_test.go") {
			continue
		}
		c := &checker{pass: pass, excused: map[int]bool{}, copies: map[types.Object]bool{}}
		c.readExcuses(file)
		for n := range ast.Preorder(file) {
			c.check(n)
		}
	}
	return nil, nil
}

func (c *checker) readExcuses(file *ast.File) {
	for _, group := range file.Comments {
		for _, comment := range group.List {
			rest, found := strings.CutPrefix(comment.Text, "//wording:allow")
			reason, _, _ := strings.Cut(rest, "//")
			line := c.pass.Fset.Position(comment.Pos()).Line
			if found && strings.TrimSpace(reason) == "" {
				c.pass.Reportf(comment.Pos(), "write //wording:allow <reason>")
			} else if found {
				c.excused[line], c.excused[line+1] = true, true
			}
		}
	}
}

func (c *checker) check(n ast.Node) {
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, left := range n.Lhs {
			if name, ok := left.(*ast.Ident); ok && len(n.Lhs) == len(n.Rhs) && c.isMessage(n.Rhs[i]) {
				c.copies[c.pass.TypesInfo.ObjectOf(name)] = true
			}
		}
	case *ast.CallExpr:
		if c.matches(n) && slices.ContainsFunc(n.Args, c.isMessage) {
			c.report(n)
		}
	case *ast.BinaryExpr:
		if (n.Op == token.EQL || n.Op == token.NEQ) && !c.isEmpty(n.X) && !c.isEmpty(n.Y) && (c.isMessage(n.X) || c.isMessage(n.Y)) {
			c.report(n)
		}
	case *ast.SwitchStmt:
		if c.isMessage(n.Tag) {
			c.report(n)
		}
	}
}

func (c *checker) report(n ast.Node) {
	if !c.excused[c.pass.Fset.Position(n.Pos()).Line] {
		c.pass.Reportf(n.Pos(), "matches on a message: use Code, Reason or Objects, or write //wording:allow <reason> if this is only for display")
	}
}

// callee returns the package and the name of the function that is called.
func (c *checker) callee(call *ast.CallExpr) (path, name string) {
	if f := typeutil.StaticCallee(c.pass.TypesInfo, call); f != nil && f.Pkg() != nil {
		return f.Pkg().Path(), f.Name()
	}
	return "", ""
}

// matches reports whether a call searches a text.
func (c *checker) matches(call *ast.CallExpr) bool {
	path, name := c.callee(call)
	return path == "regexp" || path == "strings" && slices.ContainsFunc(matchers, func(m string) bool { return strings.HasPrefix(name, m) })
}

func (c *checker) isEmpty(e ast.Expr) bool {
	value := c.pass.TypesInfo.Types[e].Value
	return value != nil && value.ExactString() == `""`
}

// isMessage reports whether an expression is a message, or was made from one by concatenation, conversion or package strings.
func (c *checker) isMessage(e ast.Expr) bool {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return c.copies[c.pass.TypesInfo.ObjectOf(e)]
	case *ast.SelectorExpr:
		v, ok := c.pass.TypesInfo.Uses[e.Sel].(*types.Var)
		return ok && v.IsField() && v.Type() == types.Typ[types.String] && slices.Contains(fields, v.Name()) && slices.Contains(packages, v.Pkg().Path())
	case *ast.BinaryExpr:
		return e.Op == token.ADD && (c.isMessage(e.X) || c.isMessage(e.Y))
	case *ast.CallExpr:
		path, _ := c.callee(e)
		return (path == "strings" && !c.matches(e) || c.pass.TypesInfo.Types[e.Fun].IsType()) && slices.ContainsFunc(e.Args, c.isMessage)
	}
	return false
}
