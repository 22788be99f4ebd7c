// Package syntax answers questions about the form of a CEL expression. Unlike expressions.Compile, it needs no table of kinds, so it also
// serves code that has only a scenario. The answers do not depend on spacing, quotes, comments or the order of operands.
package syntax

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/google/cel-go/common"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/parser"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Expression is a parsed expression.
type Expression struct {
	text string
	tree *ast.AST
}

// Object is an object that a call of get or exists names with literals. Kind is as it was written.
type Object struct{ Kind, Key string }

// Is reports whether it is the object of a resource with a key.
func (o Object) Is(r *api.Resource, key string) bool {
	names := append([]string{r.Kind, r.APIVersion() + "/" + r.Kind, r.Name, r.Singular, r.Name + "." + r.Group}, r.ShortNames...)
	return o.Key == key && (slices.Contains(names, o.Kind) || api.ForName(o.Kind) == r)
}

// withoutMacros leaves calls such as all and has as they are written.
var withoutMacros = sync.OnceValue(func() *parser.Parser {
	p, err := parser.NewParser(parser.ExpressionSizeCodePointLimit(-1))
	if err != nil {
		panic(fmt.Sprintf("syntax: the CEL parser does not build: %v", err))
	}
	return p
})

// Parse parses an expression. One that is empty or wrong has no parts; compiling the scenario says what is wrong.
func Parse(text string) Expression {
	if text != "" {
		tree, problems := withoutMacros().Parse(common.NewTextSource(text))
		if len(problems.GetErrors()) == 0 {
			return Expression{text: text, tree: tree}
		}
	}
	return Expression{text: text, tree: ast.NewAST(nil, nil)}
}

// parts returns the expression and everything in it.
func (x Expression) parts() (all []ast.Expr) {
	ast.PostOrderVisit(x.tree.Expr(), ast.NewExprVisitor(func(e ast.Expr) { all = append(all, e) }))
	return all
}

// ReadsRequests reports whether the expression calls requests.
func (x Expression) ReadsRequests() bool {
	return slices.ContainsFunc(x.parts(), func(e ast.Expr) bool { return isCall(e, "requests") })
}

// ReadsUnsent reports whether the expression reads how many requests of a step were not sent.
func (x Expression) ReadsUnsent(step string) bool {
	isOfStep := func(e ast.Expr) bool { return isCall(e, "requests") && literalArgument(e, 0) == step }
	parts := x.parts()
	return slices.ContainsFunc(parts, func(e ast.Expr) bool {
		stats, isField := field(e, "unsent")
		if isField && !isCall(stats, "requests") { // A variable may stand for any call.
			return slices.ContainsFunc(parts, isOfStep)
		}
		return isField && isOfStep(stats)
	})
}

// Mentions returns a test for the names that are in a string of one of the expressions, as web is in 'shop/web', 'app=web' and 'web-0'.
func Mentions(all ...Expression) func(name string) bool {
	var mentioned strings.Builder
	for _, x := range all {
		for _, e := range x.parts() {
			mentioned.WriteString(words(literal(e)))
		}
	}
	return func(name string) bool { return strings.Contains(mentioned.String(), words(name)) }
}

// words returns the runs of letters and digits in a text, with a space before, between and after them.
func words(text string) string {
	all := strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return " " + strings.Join(all, " ") + " "
}

// FirstObject returns the object of the first call of get that names one.
func (x Expression) FirstObject() (Object, bool) {
	for _, e := range x.parts() {
		if o, ok := objectOf(e, "get"); ok {
			return o, true
		}
	}
	return Object{}, false
}

var comparisons = []string{
	operators.Equals, operators.NotEquals, operators.Less, operators.LessEquals, operators.Greater, operators.GreaterEquals,
}

// ComparedReplicas returns the workload if the expression only compares its available or ready replicas with a number.
func (x Expression) ComparedReplicas() (Object, bool) {
	call := x.tree.Expr().AsCall()
	if !slices.Contains(comparisons, call.FunctionName()) {
		return Object{}, false
	}
	replicas, number := call.Args()[0], call.Args()[1]
	if replicas.Kind() == ast.LiteralKind {
		replicas, number = number, replicas
	}
	status, isCount := field(replicas, "availableReplicas", "readyReplicas")
	if !isCount || number.Kind() != ast.LiteralKind {
		return Object{}, false
	}
	workload, isStatus := field(status, "status")
	if !isStatus {
		return Object{}, false
	}
	return objectOf(workload, "get")
}

// RequiresReady reports whether ready(get(...)) of an object is among the conditions that && joins.
func (x Expression) RequiresReady(r *api.Resource, key string) bool {
	return slices.ContainsFunc(conditions(x.tree.Expr()), func(e ast.Expr) bool {
		if !isCall(e, "ready") || len(e.AsCall().Args()) != 1 {
			return false
		}
		o, ok := objectOf(e.AsCall().Args()[0], "get")
		return ok && o.Is(r, key)
	})
}

// WithoutExists returns the text with true in place of each condition that an object exists. All else stays as it was written.
func (x Expression) WithoutExists(r *api.Resource, key string) string {
	text := []rune(x.text) // CEL counts code points.
	for _, e := range slices.Backward(conditions(x.tree.Expr())) {
		if o, ok := objectOf(e, "exists"); ok && o.Is(r, key) {
			start, end := x.spanOfExists(text, e)
			text = slices.Replace(text, start, end, []rune("true")...)
		}
	}
	return string(text)
}

// spanOfExists returns where a call of exists with literals begins and ends. The parser records only its opening parenthesis.
func (x Expression) spanOfExists(text []rune, call ast.Expr) (start, end int) {
	offset := func(e ast.Expr) int {
		at, _ := x.tree.SourceInfo().GetOffsetRange(e.ID())
		return int(at.Start)
	}
	before := string(text[:offset(call)])
	start = len([]rune(before[:strings.LastIndex(before, "exists")]))
	key := call.AsCall().Args()[1]
	end = offset(key) + len([]rune(literal(key))) + len("''")
	return start, end + slices.Index(text[end:], ')') + 1
}

// conditions returns the operands of the outermost && operators in their order, or the expression itself.
func conditions(e ast.Expr) (all []ast.Expr) {
	if !isCall(e, operators.LogicalAnd) {
		return []ast.Expr{e}
	}
	for _, operand := range e.AsCall().Args() {
		all = append(all, conditions(operand)...)
	}
	return all
}

func isCall(e ast.Expr, function string) bool {
	return e.Kind() == ast.CallKind && !e.AsCall().IsMemberFunction() && e.AsCall().FunctionName() == function
}

// field returns x if e is x.NAME with one of the names.
func field(e ast.Expr, names ...string) (x ast.Expr, ok bool) {
	if e.Kind() != ast.SelectKind || !slices.Contains(names, e.AsSelect().FieldName()) {
		return nil, false
	}
	return e.AsSelect().Operand(), true
}

// objectOf returns the object that e names, if e is a call of the function with two literals.
func objectOf(e ast.Expr, function string) (Object, bool) {
	if !isCall(e, function) {
		return Object{}, false
	}
	o := Object{Kind: literalArgument(e, 0), Key: literalArgument(e, 1)}
	return o, o.Kind != "" && o.Key != ""
}

func literalArgument(call ast.Expr, i int) string {
	if args := call.AsCall().Args(); i < len(args) {
		return literal(args[i])
	}
	return ""
}

// literal returns the value of a string literal, and "" for everything else.
func literal(e ast.Expr) string {
	text, _ := e.AsLiteral().(types.String)
	return string(text)
}

// fields returns the names of all fields that the expression selects.
func (x Expression) fields() (names []string) {
	for _, e := range x.parts() {
		if e.Kind() == ast.SelectKind {
			names = append(names, e.AsSelect().FieldName())
		}
	}
	return names
}

// ReadsState reports whether the expression reads what components make of objects: their status, or whether they exist.
func (x Expression) ReadsState() bool {
	isState := func(name string) bool {
		return name == "status" || name == "subsets" || name == "endpoints" || name == "nodeName"
	}
	return slices.ContainsFunc(x.fields(), isState) ||
		slices.ContainsFunc(x.parts(), func(e ast.Expr) bool { return isCall(e, "ready") || isCall(e, "exists") })
}

// replicaFields are the fields of workloads and autoscalers that count replicas which should exist.
var replicaFields = []string{
	"replicas", "readyReplicas", "availableReplicas", "updatedReplicas", "currentReplicas", "desiredReplicas",
	"numberReady", "numberAvailable", "desiredNumberScheduled", "currentNumberScheduled", "updatedNumberScheduled",
}

// CountsReplicas reports whether the expression reads such a field. With ofLists, the size of a list counts too.
func (x Expression) CountsReplicas(ofLists bool) bool {
	return slices.ContainsFunc(x.fields(), func(name string) bool { return slices.Contains(replicaFields, name) }) ||
		ofLists && slices.ContainsFunc(x.parts(), isSize)
}

// ReadsOnlyLengths reports whether the expression asks for a length, and reads no field.
func (x Expression) ReadsOnlyLengths() bool {
	return len(x.fields()) == 0 && slices.ContainsFunc(x.parts(), isSize) && !x.ReadsState()
}

// isSize reports whether e is size(x) or x.size().
func isSize(e ast.Expr) bool { return e.Kind() == ast.CallKind && e.AsCall().FunctionName() == "size" }
