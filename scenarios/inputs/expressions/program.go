package expressions

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/decls"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/ext"
	"github.com/google/cel-go/interpreter"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/format/memo"
	"github.com/fauxkube/fauxkube/workloads/requests"
)

// View is the state that an expression reads.
type View interface {
	// Get returns an object by its key: namespace/name, or just the name for cluster-scoped kinds.
	Get(r *api.Resource, key string) (api.Object, bool)
	// List returns objects sorted by key. The namespace "" means all namespaces.
	List(r *api.Resource, namespace string, selector labels.Selector) []api.Object
	// Metric returns the sum over all series of a metric with the given labels. For histograms it sums their counts.
	Metric(name string, labels map[string]string) (float64, bool)
	// File returns the content of a file on the volume of a claim (namespace/name) or in a pod's mounts
	// (pod/namespace/name), or false if there is none.
	File(claim, path string) (string, bool)
	// Requests returns what became of the requests of a step, or of those since another step began. It returns false before that.
	Requests(step, since string) (*requests.Stats, bool)
	// Serving counts the pods of a workload that can really serve. It returns false if that is unknown.
	Serving(o api.Object) (int, bool)
	// Now is the wall time.
	Now() time.Time
	// Since returns the time since a step ended, or false if it has not.
	Since(step string) (time.Duration, bool)
}

// AbsentError is returned when an expression reads an object or field that does not exist.
type AbsentError struct{ What string }

func (e *AbsentError) Error() string { return e.What }

// Program is a compiled expression.
type Program struct {
	// Text is the expression as written. It is abridged if it is a long list of conditions.
	Text string
	// Reads lists the kinds that the expression reads, without duplicates.
	Reads []*api.Resource
	// ReadsTime and ReadsMetrics report whether the value may change without a commit to the store.
	ReadsTime, ReadsMetrics bool
	// ReadsServing reports whether there is a call of serving.
	ReadsServing bool
	// ReadsStatus reports whether the expression reads a status or endpoints, which can lag behind a fault.
	ReadsStatus bool
	// ReadsLastHeartbeat reports whether it reads the field lastHeartbeatTime.
	ReadsLastHeartbeat bool
	// Steps are the arguments of all calls of since.
	Steps []string
	// Requests are the calls of requests.
	Requests []RequestsCall
	// Metrics are the calls of metric with a literal name.
	Metrics []MetricCall
	// ComputesMetricName reports whether there is another call of metric, which may read any metric.
	ComputesMetricName bool
	// AsksPermissions reports whether there is a call of can.
	AsksPermissions bool
	// Labels are selectors for the labels that the expression compares with literals.
	Labels []string
	// Found records the results of get and list in all evaluations.
	Found Lookups

	env     *cel.Env
	checked *cel.Ast
	program *evaluator
	// shared has the checked operands and the estimates of costs, for this program and its clones.
	shared *memo.Cache
	// conjunction is set if the expression is evaluated in parts. checked and program are then just "true".
	conjunction *conjunction
	// custom are the custom kinds in env.
	custom []*api.Resource
	// sides and objects are compiled when they are first needed: see compileOperands.
	hasOperands bool
	sides       []side
	// objects are the calls of get, whose results error messages contain.
	objects []side
	reaches []*reach
}

// side is one operand of a comparison, compiled separately to explain a failure.
type side struct {
	text    string
	program *evaluator
}

// environment is shared by all expressions, since it depends only on the supported kinds. Their functions are added when
// they are needed: see withBuiltInKinds.
var environment = sync.OnceValues(func() (*cel.Env, error) {
	registry, err := types.NewRegistry()
	if err != nil {
		return nil, err
	}
	var roots []reflect.Type
	options := []cel.EnvOption{
		cel.EnableMacroCallTracking(), // Explain quotes operands as they were written.
		cel.CrossTypeNumericComparisons(true),
		cel.Variable("now", cel.TimestampType),
		cel.Variable("view@", cel.DynType),
		kindMacros(kindOf),
		cel.Macros(
			cel.GlobalMacro("events", 0, eventsMacro), cel.GlobalMacro("serving", 1, viewMacro("serving@")),
			cel.GlobalMacro("since", 1, viewMacro("since@")), cel.GlobalMacro("metric", 1, viewMacro("metric@")),
			cel.GlobalMacro("metric", 2, viewMacro("metric@")), cel.GlobalMacro("file", 2, viewMacro("file@")),
			cel.GlobalMacro("requests", 1, viewMacro("requests@")), cel.GlobalMacro("requests", 2, viewMacro("requests@")),
		),
		ext.Strings(), ext.Math(), ext.Lists(), ext.Sets(),
	}
	for _, r := range api.Resources() {
		roots = append(roots, reflect.TypeOf(r.New()))
	}
	roots = append(roots, statsType)
	options = append(options, viewFunctions()...)
	options = append(options, requestsFunction(), canFunction())
	options = append(options, readyFunction(), readyInViewFunction(), servingFunction())
	options = append(options, cel.CustomTypeProvider(newProvider(registry, roots)), cel.CustomTypeAdapter(adapter{}))
	return cel.NewCustomEnv(append([]cel.EnvOption{cel.StdLib()}, options...)...)
})

// builtInKinds returns the built-in kinds by their kindID.
var builtInKinds = sync.OnceValue(func() map[string]*api.Resource {
	all := map[string]*api.Resource{}
	for _, r := range api.Resources() {
		all[kindID(r)] = r
	}
	return all
})

// kindOf finds a kind by any of its names, such as Pod, apps/v1/Deployment, deployments or deploy.
func kindOf(name string) *api.Resource {
	for _, r := range api.Resources() {
		if r == api.EventsV1 { // The same objects are served as core Events.
			continue
		}
		if name == r.Kind || name == strings.TrimPrefix(r.Group+"/"+r.Version+"/"+r.Kind, "/") {
			return r
		}
	}
	return api.ForName(name)
}

// kindMacros returns the macros that take a kind. find returns the kind of a name, or nil.
func kindMacros(find func(name string) *api.Resource) cel.EnvOption {
	list := kindMacro("list@", find)
	return cel.Macros(
		cel.GlobalMacro("get", 2, kindMacro("get@", find)), cel.GlobalMacro("exists", 2, kindMacro("exists@", find)),
		cel.GlobalMacro("list", 3, list), cel.GlobalMacro("list", 2, list), cel.GlobalMacro("list", 1, list),
		cel.GlobalMacro("can", 3, canMacro(find)), cel.GlobalMacro("can", 4, canMacro(find)),
	)
}

// kindMacro rewrites get('Pod', x) to get@pods(view@, x), so that the type of the result is known at compile time.
func kindMacro(function string, find func(name string) *api.Resource) cel.MacroFactory {
	return func(m cel.MacroExprFactory, _ ast.Expr, args []ast.Expr) (ast.Expr, *common.Error) {
		name := ""
		if args[0].Kind() == ast.LiteralKind {
			name, _ = args[0].AsLiteral().Value().(string)
		}
		r := find(name)
		if r == nil {
			return nil, m.NewError(args[0].ID(), fmt.Sprintf("%q is not a kind that is served here: want a literal such as 'Pod', or a kind that an earlier step defines", name))
		}
		if problem := checkArguments(m, function, r, args[1:]); problem != nil {
			return nil, problem
		}
		return m.NewCall(function+kindID(r), append([]ast.Expr{m.NewIdent("view@")}, args[1:]...)...), nil
	}
}

func eventsMacro(m cel.MacroExprFactory, _ ast.Expr, _ []ast.Expr) (ast.Expr, *common.Error) {
	return m.NewCall("events@"+kindID(api.Events), m.NewIdent("view@")), nil
}

func viewMacro(function string) cel.MacroFactory {
	return func(m cel.MacroExprFactory, _ ast.Expr, args []ast.Expr) (ast.Expr, *common.Error) {
		return m.NewCall(function, append([]ast.Expr{m.NewIdent("view@")}, args...)...), nil
	}
}

func kindID(r *api.Resource) string {
	if r.Custom {
		return r.Name + "." + r.APIVersion()
	}
	return r.Name + "." + r.Group
}

// converter returns the CEL value of a custom object. It is nil for built-in kinds.
type converter func(o api.Object, found *Lookups) ref.Val

// kindFunctions returns get, exists and list for one kind.
func kindFunctions(r *api.Resource, object *cel.Type, convert converter) []cel.EnvOption {
	id := kindID(r)
	get := func(args ...ref.Val) ref.Val {
		key, found := string(args[1].(types.String)), args[0].(viewValue).found
		o, ok := viewOf(args[0]).Get(r, key)
		found.noteGet(Lookup{Resource: r, Key: key}, ok)
		if ok && convert != nil {
			return convert(o, found)
		}
		if ok {
			return adapter{}.NativeToValue(o)
		}
		return types.WrapErr(&AbsentError{What: fmt.Sprintf("%s %s does not exist", r.Kind, key)})
	}
	exists := func(args ...ref.Val) ref.Val {
		key, found := string(args[1].(types.String)), args[0].(viewValue).found
		_, ok := viewOf(args[0]).Get(r, key)
		found.exists.note(Lookup{Resource: r, Key: key, Exists: true}, ok)
		return types.Bool(ok)
	}
	list := func(args ...ref.Val) ref.Val { return listObjects(r, convert, args) }
	events := func(args ...ref.Val) ref.Val {
		if single, ok := singleObject(viewOf(args[0])); ok {
			return types.NewDynamicList(adapter{}, single)
		}
		return types.NewDynamicList(adapter{}, viewOf(args[0]).List(r, "", labels.Everything()))
	}
	overload := func(function string, n int, result *cel.Type, fn func(...ref.Val) ref.Val) cel.FunctionOpt {
		parameters := append([]*cel.Type{cel.DynType}, slices.Repeat([]*cel.Type{cel.StringType}, n)...)
		return cel.Overload(fmt.Sprintf("%s%s_%d", function, id, n), parameters, result, decls.FunctionBinding(fn))
	}
	return []cel.EnvOption{
		cel.Function("get@"+id, overload("get@", 1, object, get)),
		cel.Function("exists@"+id, overload("exists@", 1, cel.BoolType, exists)),
		cel.Function("list@"+id, overload("list@", 0, cel.ListType(object), list),
			overload("list@", 1, cel.ListType(object), list), overload("list@", 2, cel.ListType(object), list)),
		cel.Function("events@"+id, overload("events@", 0, cel.ListType(object), events)),
	}
}

func listObjects(r *api.Resource, convert converter, args []ref.Val) ref.Val {
	if single, ok := singleObject(viewOf(args[0])); ok {
		return types.NewDynamicList(adapter{}, single)
	}
	namespace, text, selector := "", "", labels.Everything()
	if len(args) > 1 {
		namespace = string(args[1].(types.String))
	}
	if len(args) > 2 {
		text = string(args[2].(types.String))
		parsed, err := labels.Parse(text)
		if err != nil {
			return types.NewErr("the label selector %q: %v", text, err)
		}
		selector = parsed
	}
	objects, found := viewOf(args[0]).List(r, namespace, selector), args[0].(viewValue).found
	found.lists.note(Lookup{Resource: r, Namespace: namespace, Selector: text}, len(objects) > 0)
	if convert == nil {
		return types.NewDynamicList(adapter{}, objects)
	}
	values := make([]ref.Val, len(objects))
	for i, o := range objects {
		values[i] = convert(o, found)
	}
	return types.NewRefValList(adapter{}, values)
}

// viewFunctions returns since, metric, file and quantity.
func viewFunctions() []cel.EnvOption {
	since := func(view, step ref.Val) ref.Val {
		d, ok := viewOf(view).Since(string(step.(types.String)))
		if !ok {
			return types.WrapErr(&AbsentError{What: fmt.Sprintf("step %s has not ended", step.Value())})
		}
		return types.Duration{Duration: d}
	}
	metric := func(args ...ref.Val) ref.Val {
		set := labels.Set{}
		if len(args) > 2 {
			parsed, err := labels.ConvertSelectorToLabelsMap(string(args[2].(types.String)))
			if err != nil {
				return types.NewErr("the labels %q: %v", args[2].Value(), err)
			}
			set = parsed
		}
		value, ok := viewOf(args[0]).Metric(string(args[1].(types.String)), set)
		if !ok {
			return types.WrapErr(&AbsentError{What: fmt.Sprintf("metric %s has no series yet", args[1].Value())})
		}
		return types.Double(value)
	}
	file := func(args ...ref.Val) ref.Val {
		content, ok := viewOf(args[0]).File(string(args[1].(types.String)), string(args[2].(types.String)))
		if !ok {
			owner := fmt.Sprintf("the volume of claim %s", args[1].Value())
			if strings.HasPrefix(string(args[1].(types.String)), "pod/") {
				owner = string(args[1].(types.String))
			}
			return types.WrapErr(&AbsentError{What: fmt.Sprintf("%s has no file %s", owner, args[2].Value())})
		}
		return types.String(content)
	}
	quantity := func(text ref.Val) ref.Val {
		q, err := resource.ParseQuantity(string(text.(types.String)))
		if err != nil {
			return types.NewErr("%q is not a quantity", text.Value())
		}
		return types.Double(q.AsApproximateFloat64())
	}
	return []cel.EnvOption{
		cel.Function("since@", cel.Overload("since@_step", []*cel.Type{cel.DynType, cel.StringType}, cel.DurationType, cel.BinaryBinding(since))),
		cel.Function("metric@",
			cel.Overload("metric@_1", []*cel.Type{cel.DynType, cel.StringType}, cel.DoubleType, cel.FunctionBinding(metric)),
			cel.Overload("metric@_2", []*cel.Type{cel.DynType, cel.StringType, cel.StringType}, cel.DoubleType, cel.FunctionBinding(metric))),
		cel.Function("file@", cel.Overload("file@_2", []*cel.Type{cel.DynType, cel.StringType, cel.StringType}, cel.StringType, cel.FunctionBinding(file))),
		cel.Function("quantity", cel.Overload("quantity_string", []*cel.Type{cel.StringType}, cel.DoubleType, cel.UnaryBinding(quantity))),
	}
}

// viewValue passes the View through CEL.
type viewValue struct {
	ref.Val
	view  View
	found *Lookups
}

func viewOf(v ref.Val) View { return v.(viewValue).view }

// maxLength is the maximum length of an expression, or of each condition of a conjunction. Compile time grows faster than linearly.
const maxLength = 10_000

// Compile compiles an expression of type bool. Errors name the position in the expression and say what is allowed.
// kinds, which may be nil, has the custom kinds that are allowed. The program passes the resources of that table to its View.
func Compile(text string, kinds *api.Table) (*Program, error) {
	if len(text) > maxLength {
		return compileConjunction(text, kinds)
	}
	return compile(text, kinds)
}

func compile(text string, kinds *api.Table) (*Program, error) {
	env, err := environment()
	if err != nil {
		panic(fmt.Sprintf("expect: the CEL environment does not build: %v", err))
	}
	env, custom, err := withCustomKinds(env, text, kinds)
	if err != nil {
		return nil, err
	}
	parsed, issues := env.Parse(text)
	if issues.Err() != nil {
		return nil, celError(issues)
	}
	if env, err = withBuiltInKinds(env, parsed, len(custom) == 0); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(nodesOf(parsed.NativeRep().Expr()), readsServices) { // env now has readyInViewMacro.
		if parsed, issues = env.Parse(text); issues.Err() != nil {
			return nil, celError(issues)
		}
	}
	checked, issues := env.Check(parsed)
	if issues.Err() != nil {
		return nil, celError(issues)
	}
	if checked.OutputType() != cel.BoolType && checked.OutputType() != cel.DynType {
		return nil, fmt.Errorf("the expression gives a %s: want true or false", checked.OutputType())
	}
	if err := cmp.Or(checkLiterals(checked), checkCountKeys(checked)); err != nil {
		return nil, err
	}
	return newProgram(text, env, checked, custom, &memo.Cache{})
}

func readsServices(e ast.Expr) bool {
	return isCall(e, "get@"+kindID(api.Services)) || isCall(e, "list@"+kindID(api.Services))
}

// newProgram does not modify checked, which the programs of concurrent runs share.
func newProgram(text string, env *cel.Env, checked *cel.Ast, custom []*api.Resource, shared *memo.Cache) (_ *Program, err error) {
	p := &Program{Text: text, Labels: labelComparisons(checked), env: env, checked: checked, custom: custom, shared: shared}
	p.inspect(checked.NativeRep().Expr())
	if p.program, err = newEvaluator(env, checked, shared); err != nil {
		return nil, err
	}
	return p, nil
}

// celError returns the first issue with its position in the expression.
func celError(issues *cel.Issues) error {
	first := issues.Errors()[0]
	message := strings.ReplaceAll(first.Message, "(in container '')", "")
	return fmt.Errorf("column %d: %s", first.Location.Column()+1, strings.TrimSpace(message))
}

// Eval evaluates the expression. The error is an *AbsentError if an object or field does not exist, a *CostError if the
// evaluation was too expensive, and ErrInterrupted if the context passed to Until has ended.
func (p *Program) Eval(v View) (bool, error) {
	p.Found.absent = nil
	if p.conjunction != nil {
		return p.conjunction.eval(v, &p.Found)
	}
	return p.evalNoting(v, &p.Found)
}

func (p *Program) evalNoting(v View, found *Lookups) (bool, error) {
	value, err := p.program.eval(v, found)
	if err != nil {
		var absent *AbsentError
		if errors.As(err, &absent) {
			return false, absent
		}
		return false, err
	}
	result, ok := value.Value().(bool)
	if !ok {
		return false, fmt.Errorf("the expression gave %v: want true or false", value.Value())
	}
	return result, nil
}

// activation resolves the variables of the expression.
type activation struct {
	view View
	// found records the results of get and list.
	found *Lookups
	// self is the object of a Rule.
	self ref.Val
	// meter is nil if nothing in the expression charges it.
	meter *meter
}

var _ interpreter.Activation = activation{}

func (a activation) ResolveName(name string) (any, bool) {
	switch name {
	case "now":
		return types.Timestamp{Time: a.view.Now()}, true
	case meterName:
		return a.meter, true
	case selfName:
		return a.self, a.self != nil
	case "view@":
		return viewValue{Val: types.NullValue, view: a.view, found: a.found}, true
	}
	return nil, false
}

func (a activation) Parent() interpreter.Activation { return nil }
