package expressions

import (
	"slices"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/interpreter"
)

// chain is a call of list or events, followed by any number of filter and map, and perhaps by all, exists, exists_one or size. As for an
// aggregate, its value follows from its values for each object alone. But it may read the variables of the loops around it, and its first
// loop may read the cluster.
type chain struct {
	// InterpretableV2 evaluates it from scratch.
	interpreter.InterpretableV2
	// function is the last one.
	function string
	// links are the nodes from the last function to the first.
	links []ast.Expr
	// variables are those of the loops around it that it reads.
	variables []string
	// stopsAtFailure is true for a single map that reads the cluster. CEL computes no further item after one has failed.
	stopsAtFailure bool
}

var (
	listMacros  = []string{operators.Filter, operators.Map}
	quantifiers = []string{operators.All, operators.Exists, operators.ExistsOne}
)

// chains are the longest chains of an expression.
type chains []*chain

func chainsOf(tree *ast.AST) (all chains) {
	taken := map[int64]bool{}
	for _, e := range nodesOf(tree.Expr()) {
		c := asChain(tree.SourceInfo(), e)
		if c == nil || taken[e.ID()] {
			continue
		}
		for _, link := range c.links {
			taken[link.ID()] = true
		}
		c.variables = outerVariables(tree.Expr(), e)
		all = append(all, c)
	}
	return all
}

// asChain returns nil if e is none.
func asChain(info *ast.SourceInfo, e ast.Expr) *chain {
	c := &chain{function: macroName(info, e)}
	if isCall(e, size) {
		c.function = size
	}
	if c.function == size || slices.Contains(quantifiers, c.function) {
		c.links = append(c.links, e)
		e = inputOf(e)
	}
	for slices.Contains(listMacros, macroName(info, e)) {
		c.links = append(c.links, e)
		e = inputOf(e)
	}
	if len(c.links) == 0 || !isListCall(e) {
		return nil
	}
	varies := func(argument ast.Expr) bool { return mentions(argument, "view@") || mentions(argument, "now") }
	// Lookups records what a loop reads of the cluster. A later loop would read it in another order, and past the element that ends it.
	later := c.links[:len(c.links)-1]
	if slices.ContainsFunc(e.AsCall().Args()[1:], varies) || slices.ContainsFunc(later, loopReadsCluster) {
		return nil
	}
	// The value for one object does not say whether the item has failed, or a condition or a later loop.
	first := c.links[len(later)]
	c.stopsAtFailure = itemReadsCluster(info, first)
	if c.stopsAtFailure && (len(later) > 0 || isCall(first.AsComprehension().LoopStep(), operators.Conditional)) {
		return nil
	}
	return c
}

// itemReadsCluster reports whether e is a map that computes its items from the cluster. A condition of the map does not count.
func itemReadsCluster(info *ast.SourceInfo, e ast.Expr) bool {
	if macroName(info, e) != operators.Map {
		return false
	}
	step := e.AsComprehension().LoopStep()
	if isCall(step, operators.Conditional) {
		step = step.AsCall().Args()[1]
	}
	return mentions(step, "view@")
}

// inputOf returns the list of a loop or of a call of size.
func inputOf(link ast.Expr) ast.Expr {
	if link.Kind() == ast.CallKind {
		return operandsOf(link.AsCall())[0]
	}
	return link.AsComprehension().IterRange()
}

func loopReadsCluster(e ast.Expr) bool {
	return e.Kind() == ast.ComprehensionKind && mentions(e.AsComprehension().LoopStep(), "view@")
}

// outerVariables returns the variables that a part of an expression reads, and that a loop outside of that part defines.
func outerVariables(root, part ast.Expr) (outer []string) {
	var names, defined []string
	for _, e := range nodesOf(root) {
		switch e.Kind() {
		case ast.IdentKind:
			names = append(names, e.AsIdent())
		case ast.ComprehensionKind:
			defined = append(defined, e.AsComprehension().IterVar(), e.AsComprehension().AccuVar())
		}
	}
	slices.Sort(names)
	names = slices.Compact(names)
	for i, name := range names {
		if slices.Contains(defined, name) && !readsOnly(part, slices.Concat(names[:i], names[i+1:])) {
			outer = append(outer, name)
		}
	}
	return outer
}

// isNested reports whether the chain depends on a loop around it, or on other objects than its own.
func (c *chain) isNested() bool {
	return len(c.variables) > 0 || slices.ContainsFunc(c.links, loopReadsCluster)
}

// decorator makes the chains use a memory if the evaluation has one.
func (all chains) decorator() cel.ProgramOption {
	return cel.CustomDecoratorV2(func(i interpreter.InterpretableV2) (interpreter.InterpretableV2, error) {
		for _, c := range all {
			if c.links[0].ID() == i.ID() && c.InterpretableV2 == nil { // CEL gives the same ID to what it wraps around a node.
				c.InterpretableV2 = i
				return c, nil
			}
		}
		return i, nil
	})
}

// Eval implements interpreter.Interpretable.
func (c *chain) Eval(vars interpreter.Activation) ref.Val { return c.Exec(interpreter.AsFrame(vars)) }

// Exec implements interpreter.InterpretableV2.
func (c *chain) Exec(frame *interpreter.ExecutionFrame) ref.Val {
	resolved, _ := frame.ResolveName("view@")
	if m, remembers := resolved.(viewValue).view.(*memory); remembers {
		if r := m.resultsOf(c, frame); r != nil {
			return r.evaluate(frame)
		}
	}
	return c.InterpretableV2.Exec(frame)
}

// nodesOf returns the nodes of an expression, each before its parts.
func nodesOf(e ast.Expr) (all []ast.Expr) {
	ast.PreOrderVisit(e, ast.NewExprVisitor(func(e ast.Expr) { all = append(all, e) }))
	return all
}

func mentions(e ast.Expr, variable string) bool {
	return slices.ContainsFunc(nodesOf(e), func(e ast.Expr) bool { return e.AsIdent() == variable })
}

func operandsOf(call ast.CallExpr) []ast.Expr {
	if call.IsMemberFunction() {
		return append([]ast.Expr{call.Target()}, call.Args()...)
	}
	return call.Args()
}

func isListCall(e ast.Expr) bool {
	function, _, _ := strings.Cut(e.AsCall().FunctionName(), "@")
	return function == "list" || function == "events"
}
