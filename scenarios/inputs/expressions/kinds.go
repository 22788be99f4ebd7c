package expressions

import (
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// extended holds the extensions of environment by the kinds that they add.
var extended = struct {
	sync.Mutex
	byKinds map[string]*cel.Env
}{byKinds: map[string]*cel.Env{}}

// withBuiltInKinds returns env with the functions of the built-in kinds that a parsed expression reads. CEL copies all functions of an
// environment into each program, so one environment with all kinds would make compiling several times slower. shared says that env is
// the result of environment.
func withBuiltInKinds(env *cel.Env, parsed *cel.Ast, shared bool) (*cel.Env, error) {
	var ids []string
	ast.PostOrderVisit(parsed.NativeRep().Expr(), ast.NewExprVisitor(func(e ast.Expr) {
		if e.Kind() != ast.CallKind {
			return
		}
		if _, id, _ := strings.Cut(e.AsCall().FunctionName(), "@"); builtInKinds()[id] != nil && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}))
	slices.Sort(ids)
	extend := func() (*cel.Env, error) {
		var options []cel.EnvOption
		for _, id := range ids {
			r := builtInKinds()[id]
			options = append(options, kindFunctions(r, celType(reflect.TypeOf(r.New())), nil)...)
		}
		if slices.Contains(ids, kindID(api.Services)) {
			options = append(options, readyInViewMacro)
		}
		return env.Extend(options...)
	}
	if len(ids) == 0 {
		return env, nil
	}
	if !shared {
		return extend()
	}
	extended.Lock()
	defer extended.Unlock()
	key := strings.Join(ids, " ")
	if known := extended.byKinds[key]; known != nil {
		return known, nil
	}
	with, err := extend()
	if err == nil {
		extended.byKinds[key] = with
	}
	return with, err
}
