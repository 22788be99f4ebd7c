package expressions

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"

	"github.com/fauxkube/fauxkube/cluster/runtime"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

var statsType = reflect.TypeFor[*requests.Stats]()

// RequestsCall is a call of requests with its arguments. Since is empty for all requests of the step.
type RequestsCall struct{ Step, Since string }

// UnknownError is returned when the value of an expression depends on something that the run does not know. As with any error in CEL,
// that is not so if another operand of && or || decides the result.
type UnknownError struct{ Why string }

func (e *UnknownError) Error() string { return e.Why }

// checkKnown returns an UnknownError for a field of requests.Stats that depends on unknown losses, and nil for all other fields.
func checkKnown(owner reflect.Value, field string) error {
	if owner.Type() != statsType || field == "sent" || field == "aggregated" {
		return nil
	}
	if stats, _ := reflect.TypeAssert[*requests.Stats](owner); stats != nil && stats.Unknown != "" {
		return &UnknownError{Why: stats.Unknown}
	}
	return nil
}

// requestsFunction is requests(step) and requests(step, since).
func requestsFunction() cel.EnvOption {
	read := func(args ...ref.Val) ref.Val {
		call := RequestsCall{Step: string(args[1].(types.String))}
		if len(args) > 2 {
			call.Since = string(args[2].(types.String))
		}
		stats, ok := viewOf(args[0]).Requests(call.Step, call.Since)
		if !ok {
			return types.WrapErr(&AbsentError{What: fmt.Sprintf("step %s has not sent requests yet", call.Step)})
		}
		return adapter{}.NativeToValue(stats)
	}
	result := celType(statsType)
	return cel.Function("requests@",
		cel.Overload("requests@_1", []*cel.Type{cel.DynType, cel.StringType}, result, cel.FunctionBinding(read)),
		cel.Overload("requests@_2", []*cel.Type{cel.DynType, cel.StringType, cel.StringType}, result, cel.FunctionBinding(read)))
}

// noteRequests records a call of requests. The first argument of the call is the view. Arguments that are not literals are
// recorded as names that no step has.
func (p *Program) noteRequests(args []ast.Expr) {
	var texts [2]string
	for i, argument := range args[1:] {
		texts[i] = "?"
		if argument.Kind() == ast.LiteralKind {
			texts[i] = fmt.Sprint(argument.AsLiteral().Value())
		}
	}
	p.Requests = append(p.Requests, RequestsCall{Step: texts[0], Since: texts[1]})
}

// counts is requests.Counts in CEL. A key that is not in it has the value 0.
type counts struct{ traits.Mapper }

// Find implements traits.Mapper.
func (c counts) Find(key ref.Val) (ref.Val, bool) {
	if value, found := c.Mapper.Find(key); found {
		return value, true
	}
	return types.IntZero, true
}

// Get implements traits.Indexer.
func (c counts) Get(key ref.Val) ref.Val {
	value, _ := c.Find(key)
	return value
}

// countKeys are the keys that the Counts of Stats can have, by field.
var countKeys = map[string]func() []string{"causes": requests.Causes, "moments": runtime.Moments}

// checkCountKeys refuses causes and moments that don't exist. No request would ever be lost to them.
func checkCountKeys(checked *cel.Ast) (problem error) {
	tree := checked.NativeRep()
	ast.PostOrderVisit(tree.Expr(), ast.NewExprVisitor(func(e ast.Expr) {
		in, key, ok := literalLookup(e)
		if !ok || in.Kind() != ast.SelectKind || !tree.GetType(in.AsSelect().Operand().ID()).IsExactType(celType(statsType)) {
			return
		}
		switch field := in.AsSelect().FieldName(); {
		case countKeys[field] == nil:
		case !slices.Contains(countKeys[field](), key):
			problem = fmt.Errorf("%s never has %q: want one of %s", field, key, strings.Join(countKeys[field](), ", "))
		case e.Kind() == ast.SelectKind && e.AsSelect().IsTestOnly():
			problem = fmt.Errorf("has(%[1]s.%[2]s) is always true: write %[1]s.%[2]s > 0", field, key)
		}
	}))
	return problem
}

// literalLookup recognizes m.key, m['key'] and 'key' in m.
func literalLookup(e ast.Expr) (m ast.Expr, key string, ok bool) {
	if e.Kind() == ast.SelectKind {
		return e.AsSelect().Operand(), e.AsSelect().FieldName(), true
	}
	var literal ast.Expr
	switch call := e.AsCall(); call.FunctionName() {
	case operators.Index:
		m, literal = call.Args()[0], call.Args()[1]
	case operators.In:
		literal, m = call.Args()[0], call.Args()[1]
	}
	if literal == nil || literal.Kind() != ast.LiteralKind {
		return nil, "", false
	}
	key, ok = literal.AsLiteral().Value().(string)
	return m, key, ok
}

// explainRequests returns the first failure of each step whose requests the expression reads, and how many were not sent.
func (p *Program) explainRequests(v View) (lines []string) {
	for i, call := range p.Requests {
		stats, ok := v.Requests(call.Step, call.Since)
		if !ok || slices.Index(p.Requests, call) != i {
			continue
		}
		if stats.Unsent > 0 {
			lines = append(lines, fmt.Sprintf("%d requests of %s were not sent since no client ran; they count as not successful", stats.Unsent, call.Step))
		}
		if stats.Failed > 0 {
			lines = append(lines, fmt.Sprintf("the first request that %s lost: %s", call.Step, stats.Example))
		}
	}
	return lines
}
