// Package wording reports code that recovers meaning from a text: from a message, a step's name, a kubectl line or an expression.
// Messages may be reworded at any time, users choose names, and commands and expressions have many spellings.
//
// Code that only shortens or arranges a text for display, or that reads a file which has nothing but the text, is excused by a comment
// on its line or the line before:
//
//	//wording:allow <reason>
//
// The analyzer follows a text into local variables, loops and the function literals of calls such as slices.ContainsFunc, but not
// into other functions.
package wording

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/types/typeutil"
)

// Analyzer reports string matching on such texts outside of tests.
var Analyzer = &analysis.Analyzer{Name: "wording", Doc: "no code matches on the text of a message, name, command or expression", Run: run}

var (
	// matchers are the beginnings of the names of those functions in package strings that search a text.
	matchers = []string{"Contains", "HasPrefix", "HasSuffix", "Cut", "Index", "LastIndex", "EqualFold", "Compare", "Count"}
	// editors are those that take their first argument apart. That is how messages are laid out, so they count only for other texts.
	editors = []string{"Replace", "Split", "Fields"}
)

type checker struct {
	pass *analysis.Pass
	// excused are the lines of the file that a comment excuses, and copies are the variables that were assigned a text.
	excused map[int]bool
	copies  map[types.Object]kind
}

func run(pass *analysis.Pass) (any, error) {
	for _, file := range pass.Files {
		if strings.HasSuffix(pass.Fset.Position(file.Pos()).Filename, "_test.go") {
			continue
		}
		c := &checker{pass: pass, excused: map[int]bool{}, copies: map[types.Object]kind{}}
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
			if len(n.Lhs) == len(n.Rhs) {
				c.copyTo(left, c.kindOf(n.Rhs[i]))
			}
		}
	case *ast.RangeStmt:
		c.copyTo(n.Value, c.kindOf(n.X))
	case *ast.CallExpr:
		c.followElements(n)
		c.checkCall(n)
	case *ast.BinaryExpr:
		if n.Op == token.EQL || n.Op == token.NEQ {
			c.report(n, cmp.Or(c.comparedKind(n.X, n.Y), c.comparedKind(n.Y, n.X)))
		}
	case *ast.SwitchStmt:
		c.checkSwitch(n)
	}
}

func (c *checker) copyTo(variable ast.Expr, k kind) {
	if name, ok := variable.(*ast.Ident); ok && k != none {
		c.copies[c.pass.TypesInfo.ObjectOf(name)] = k
	}
}

// followElements marks the parameter of a function literal that package slices calls with the elements of a list of texts.
func (c *checker) followElements(call *ast.CallExpr) {
	if path, _ := c.callee(call); path != "slices" || len(call.Args) != 2 {
		return
	}
	if f, ok := call.Args[1].(*ast.FuncLit); ok {
		for _, parameter := range f.Type.Params.List {
			for _, name := range parameter.Names {
				c.copyTo(name, c.kindOf(call.Args[0]))
			}
		}
	}
}

func (c *checker) checkCall(call *ast.CallExpr) {
	switch {
	case c.matches(call):
		c.report(call, c.firstKind(call.Args...))
	case c.isOfStrings(call, editors) && c.kindOf(call.Args[0]) != message:
		c.report(call, c.kindOf(call.Args[0]))
	}
}

func (c *checker) checkSwitch(s *ast.SwitchStmt) {
	for _, clause := range s.Body.List {
		for _, value := range clause.(*ast.CaseClause).List {
			if k := c.comparedKind(s.Tag, value); k != none {
				c.report(s, k)
				return
			}
		}
	}
}

// comparedKind returns the kind of a text if it is wrong to compare it with another. Any text may be tested for being empty, and a
// step may be looked up by a name that the code does not spell out.
func (c *checker) comparedKind(text, other ast.Expr) kind {
	k, value := c.kindOf(text), c.pass.TypesInfo.Types[other].Value
	if value == nil && k != message || value != nil && value.ExactString() == `""` || c.pass.TypesInfo.Types[other].IsNil() {
		return none
	}
	return k
}

func (c *checker) report(n ast.Node, k kind) {
	if k != none && !c.excused[c.pass.Fset.Position(n.Pos()).Line] {
		c.pass.Reportf(n.Pos(), "matches on %s, or write //wording:allow <reason> if this is only for display", k)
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
	path, _ := c.callee(call)
	return path == "regexp" || c.isOfStrings(call, matchers)
}

// isOfStrings reports whether a call has arguments, and is of a function in package strings whose name begins in one of some ways.
func (c *checker) isOfStrings(call *ast.CallExpr, beginnings []string) bool {
	path, name := c.callee(call)
	begins := func(beginning string) bool { return strings.HasPrefix(name, beginning) }
	return path == "strings" && len(call.Args) > 0 && slices.ContainsFunc(beginnings, begins)
}
