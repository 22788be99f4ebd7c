package expressions

import (
	"fmt"
	"slices"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/traits"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

// Read says in words which condition keeps the expression from having the value want. It returns nil if it cannot name one.
func (p *Program) Read(v View, want bool) *reports.Reading {
	if p.conjunction != nil {
		for _, part := range p.conjunction.parts {
			if ok, _ := part.Eval(v); !ok && want {
				return part.Read(v, want)
			}
		}
		return nil
	}
	alternatives := false
	r := firstUnmet(p.checked.NativeRep().Expr(), want, func(e ast.Expr, want bool) *reports.Reading {
		if c := p.unmetComparison(v, e, want); c != nil {
			return p.describe(c)
		}
		if e.Kind() == ast.ComprehensionKind {
			return p.readElements(v, e, want)
		}
		return p.readReady(v, e, want)
	}, &alternatives)
	if r != nil && r.Wanted != "" && alternatives {
		r.Wanted += orElse
	}
	return r
}

// orElse ends what was wanted if the expression has alternatives.
const orElse = ", or else another condition"

// Met is like Read for an expression that is true. It returns nil unless the expression is a single comparison.
func (p *Program) Met(v View) *reports.Reading {
	if c := p.comparisonOf(v, p.checked.NativeRep().Expr(), true); c != nil {
		r := p.describe(c)
		r.Topic = ""
		return r
	}
	return nil
}

// Reading returns the worst violation of the comparison that first is about, or first itself if no worse one is known.
func (w *Worst) Reading(first *reports.Reading) *reports.Reading {
	for _, c := range w.comparisons {
		if c.worst.seen == nil {
			continue
		}
		r := w.program.describe(&c.worst)
		if r.Operand != first.Operand || r.Bound != first.Bound || r.Value == first.Value {
			continue
		}
		r.Seen, r.Wanted = r.Seen+" at worst", first.Wanted
		return r
	}
	return first
}

// readReady describes a call of ready with an object from get, if it is false and has to be true.
func (p *Program) readReady(v View, e ast.Expr, want bool) *reports.Reading {
	if !want || !isReadyCall(e) {
		return nil
	}
	p.compileOperands()
	text := p.textOf(e.AsCall().Args()[len(e.AsCall().Args())-1])
	i := slices.IndexFunc(p.objects, func(s side) bool { return s.text == text })
	if i < 0 {
		return nil
	}
	value, ok := operand{side: &p.objects[i]}.value(v)
	if !ok {
		return nil
	}
	if s, ok := value.Value().(*corev1.Service); ok && lacksEndpoint(v, s, &Lookups{}) {
		c := &compared{operator: operators.GreaterEquals, seen: types.IntZero, bound: types.IntOne}
		return noReadyEndpoint(c, api.KeyOf(s))
	}
	if o, ok := value.Value().(api.Object); ok {
		return Unready(o)
	}
	return nil
}

// Unready says in words how far an object is from being ready. It returns nil if the object is ready.
func Unready(o api.Object) *reports.Reading {
	resource := api.ResourceOf(o)
	why := ""
	if custom, ok := o.(*api.Custom); ok && !api.IsRollout(resource) {
		why = whyUnready(custom)
	}
	if resource == nil || resource.IsReady(o) && why == "" {
		return nil
	}
	name := resource.Singular + " " + api.KeyOf(o)
	r := &reports.Reading{Seen: name + " was not ready", Value: "not ready", Bound: "ready"}
	switch resource {
	case api.Jobs:
		r.Seen = name + " did not complete"
	case api.PersistentVolumeClaims:
		r.Seen = name + " was not bound"
	}
	if why != "" {
		r.Seen += ": " + why
	} else if replicas, ok := api.ReplicasOf(o); ok && replicas.Available < replicas.Desired {
		c := &compared{operator: operators.Equals, seen: types.Int(replicas.Available), bound: types.Int(replicas.Desired)}
		r = c.count("replica", " of "+name+" %s available")
	} else if d, ok := o.(*appsv1.Deployment); ok && d.Status.UpdatedReplicas < replicas.Desired {
		c := &compared{operator: operators.Equals, seen: types.Int(d.Status.UpdatedReplicas), bound: types.Int(replicas.Desired)}
		r = c.count("replica", " of "+name+" %s updated")
	}
	r.Subject, r.Topic = name, reports.TopicUnready
	return r
}

// asksForReadyEndpoint reports whether e is LIST.exists(s, s.endpoints.exists(e, e.conditions.ready)).
func (p *Program) asksForReadyEndpoint(e ast.Expr) bool {
	source := p.checked.NativeRep().SourceInfo()
	exists := func(e ast.Expr) (list, condition ast.Expr, ok bool) {
		macro, isMacro := source.GetMacroCall(e.ID())
		if !isMacro || !isCall(macro, operators.Exists) || !macro.AsCall().IsMemberFunction() {
			return nil, nil, false
		}
		return macro.AsCall().Target(), macro.AsCall().Args()[1], true
	}
	_, ofSlice, ok := exists(e)
	if !ok {
		return false
	}
	endpoints, ofEndpoint, ok := exists(ofSlice)
	return ok && isFieldOfVariable(endpoints, "endpoints") && isFieldOfVariable(ofEndpoint, "conditions", "ready")
}

func isFieldOfVariable(e ast.Expr, path ...string) bool {
	for _, name := range slices.Backward(path) {
		if e.Kind() != ast.SelectKind || e.AsSelect().FieldName() != name {
			return false
		}
		e = e.AsSelect().Operand()
	}
	return e.Kind() == ast.IdentKind
}

// readElements describes a call of all or exists by the number of elements that decide it.
func (p *Program) readElements(v View, e ast.Expr, want bool) *reports.Reading {
	text, ok := deciding(p.checked, e)
	p.compileOperands()
	i := slices.IndexFunc(p.sides, func(s side) bool { return s.text == text })
	if !ok || i < 0 {
		return nil
	}
	value, ok := operand{side: &p.sides[i]}.value(v)
	list, isList := value.(traits.Lister)
	if !ok || !isList {
		return nil
	}
	macro, _ := p.checked.NativeRep().SourceInfo().GetMacroCall(e.ID())
	isAll := macro.AsCall().FunctionName() == operators.All
	c := &compared{operator: operators.Equals, seen: list.Size(), bound: types.IntZero}
	if isAll != want {
		c.operator, c.bound = operators.GreaterEquals, types.IntOne
	}
	if satisfies(c.seen, c.operator, c.bound) {
		return nil
	}
	thing, _ := p.elementsOf(e.AsComprehension().IterRange())
	switch {
	case !isAll && want && thing == api.EndpointSlices.Singular && p.asksForReadyEndpoint(e):
		return noReadyEndpoint(c, serviceOf(e.AsComprehension().IterRange()))
	case !isAll:
		return c.count(thing, " met the condition")
	case want && p.isWrittenAsReady(macro.AsCall().Args()[1]):
		r := c.count(thing, " %s not ready")
		r.Topic = reports.TopicUnready
		return r
	}
	return c.count(thing, " did not meet the condition")
}

// isWrittenAsReady reports whether an argument of a macro is a call of ready. If that is a macro too, the argument has only its ID.
func (p *Program) isWrittenAsReady(argument ast.Expr) bool {
	macro, isMacro := p.checked.NativeRep().SourceInfo().GetMacroCall(argument.ID())
	return isReadyCall(argument) || isMacro && isReadyCall(macro)
}

// noReadyEndpoint describes EndpointSlices without a ready endpoint. service is the key of their Service, or "".
func noReadyEndpoint(c *compared, service string) *reports.Reading {
	r := c.count("endpoint", " %s ready")
	if r.Topic = reports.TopicUnready; service != "" {
		r.Subject = "service " + service
		r.Seen, r.Wanted = r.Subject+" had no ready endpoint", ""
	}
	return r
}

// serviceOf returns the key of the Service whose EndpointSlices a list selects, or "".
func serviceOf(list ast.Expr) string {
	if !isCall(list, "list@"+kindID(api.EndpointSlices)) {
		return ""
	}
	selected, err := labels.ConvertSelectorToLabelsMap(literalArgument(list, 2))
	if name := selected[discoveryv1.LabelServiceName]; err == nil && name != "" && len(selected) == 1 {
		return api.Key(literalArgument(list, 1), name)
	}
	return ""
}

// elementsOf returns what the elements of a list are called, and whether the list has all objects of their kind.
func (p *Program) elementsOf(list ast.Expr) (thing string, all bool) {
	if list.Kind() == ast.ComprehensionKind {
		thing, _ = p.elementsOf(list.AsComprehension().IterRange())
		return thing, false
	}
	if r := p.resourceOf(list, "list@"); r != nil {
		return r.Singular, len(list.AsCall().Args()) == 1
	}
	if p.resourceOf(list, "events@") != nil {
		return "event", true
	}
	return "element", false
}

// resourceOf returns the kind that e reads if it is a call of function, and otherwise nil.
func (p *Program) resourceOf(e ast.Expr, function string) *api.Resource {
	for _, r := range p.Reads {
		if isCall(e, function+kindID(r)) {
			return r
		}
	}
	return nil
}

func isCall(e ast.Expr, function string) bool {
	return e.Kind() == ast.CallKind && e.AsCall().FunctionName() == function
}

// textOf returns a part of the expression as text, or "" if it has none.
func (p *Program) textOf(e ast.Expr) string {
	text, _ := cel.ExprToString(e, p.checked.NativeRep().SourceInfo())
	return text
}

// literalArgument returns an argument of a call if it is a literal, and otherwise "". The argument 0 is the view.
func literalArgument(call ast.Expr, i int) string {
	if args := call.AsCall().Args(); i < len(args) && args[i].Kind() == ast.LiteralKind {
		return fmt.Sprint(args[i].AsLiteral().Value())
	}
	return ""
}

// describe puts a comparison into words, by what its subject reads.
func (p *Program) describe(c *compared) *reports.Reading {
	root, path := c.subject, []string(nil)
	for {
		in, key, ok := literalLookup(root)
		if !ok || isCall(root, operators.In) || root.Kind() == ast.SelectKind && root.AsSelect().IsTestOnly() {
			break
		}
		root, path = in, slices.Insert(path, 0, key)
	}
	var r *reports.Reading
	switch resource := p.resourceOf(root, "get@"); {
	case isCall(root, "requests@") && len(path) > 0:
		r = c.requests(path)
		r.Subject, r.Since = literalArgument(root, 1), literalArgument(root, 2)
	case resource != nil && literalArgument(root, 1) != "":
		r = c.field(resource.Singular+" "+literalArgument(root, 1), strings.Join(path, "."))
	case isCall(root, "metric@") && literalArgument(root, 1) != "":
		r = c.amount(literalArgument(root, 1))
		r.Subject = literalArgument(root, 1)
	case isCall(root, "serving@"):
		r = p.describeServing(c, root.AsCall())
	case isCall(root, "size"):
		r = p.describeSize(c, root.AsCall())
	case len(path) > 0:
		r = c.amount(path[len(path)-1])
	default:
		r = c.amount("the value")
	}
	r.Operand = p.textOf(c.subject)
	return r
}

func (p *Program) describeServing(c *compared, serving ast.CallExpr) *reports.Reading {
	workload := serving.Args()[len(serving.Args())-1]
	resource := p.resourceOf(workload, "get@")
	if resource == nil || literalArgument(workload, 1) == "" {
		return c.count("replica", " served")
	}
	name := resource.Singular + " " + literalArgument(workload, 1)
	r := c.count("replica", " of "+name+" served")
	r.Subject = name
	return r
}

func (p *Program) describeSize(c *compared, size ast.CallExpr) *reports.Reading {
	list := size.Target()
	if !size.IsMemberFunction() {
		list = size.Args()[0]
	}
	switch thing, all := p.elementsOf(list); {
	case all:
		return c.count(thing, " existed")
	case thing != "element":
		return c.count(thing, " matched")
	}
	return c.amount("the size")
}
