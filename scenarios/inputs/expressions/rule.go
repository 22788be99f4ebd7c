package expressions

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// selfName is the variable of a Rule. The validation rules of a CustomResourceDefinition use the same name.
const selfName = "self"

// Rule is an expression about one custom object, which it calls self. It reads nothing else, so its value changes only with that object.
type Rule struct {
	// Text is the expression as written.
	Text string

	program *evaluator
	convert converter
	found   Lookups
}

// CustomKind finds a custom kind by any of the names that get accepts, and returns its stored version.
func CustomKind(kinds *api.Table, name string) (*api.Resource, error) {
	if r := customKind(kinds, name); r != nil {
		return r.Stored(), nil
	}
	if kindOf(name) != nil {
		return nil, fmt.Errorf("%q is built into Kubernetes: want a custom kind", name)
	}
	return nil, fmt.Errorf("%q is not a kind that a CustomResourceDefinition in the manifests defines", name)
}

// CompileRule compiles a rule for a custom kind, and checks its fields against the kind's schema.
func CompileRule(text string, r *api.Resource) (*Rule, error) {
	if strings.TrimSpace(text) == "" || len(text) > maxLength {
		return nil, fmt.Errorf("want an expression of at most %d characters, such as self.status.phase == 'Running'", maxLength)
	}
	env, err := environment()
	if err != nil {
		return nil, err
	}
	p := newCustomProvider(env)
	self, options := p.declareKind(r)
	if env, err = env.Extend(append(options, cel.CustomTypeProvider(p), cel.Variable(selfName, self))...); err != nil {
		return nil, err
	}
	parsed, issues := env.Parse(text)
	if issues.Err() != nil {
		return nil, celError(issues)
	}
	if err := checkReadsOnlySelf(parsed); err != nil {
		return nil, err
	}
	checked, issues := env.Check(parsed)
	if issues.Err() != nil {
		return nil, celError(issues)
	}
	if checked.OutputType() != cel.BoolType && checked.OutputType() != cel.DynType {
		return nil, fmt.Errorf("the expression gives a %s: want true or false", checked.OutputType())
	}
	program, err := newEvaluator(env, checked, nil)
	return &Rule{Text: text, program: program, convert: customConverter(r)}, err
}

func checkReadsOnlySelf(parsed *cel.Ast) error {
	var names []string
	ast.PostOrderVisit(parsed.NativeRep().Expr(), ast.NewExprVisitor(func(e ast.Expr) {
		if e.Kind() == ast.IdentKind {
			names = append(names, e.AsIdent())
		}
	}))
	switch {
	case slices.Contains(names, "now") || slices.Contains(names, "view@"):
		return errors.New("it can read only self; for other objects or the time, write an expectation")
	case !slices.Contains(names, selfName):
		return errors.New("it does not read the object: want an expression such as self.status.phase == 'Running'")
	}
	return nil
}

// WhyFalse returns nothing if the rule is true of an object. Otherwise it returns the error, or the values that the rule has read.
func (r *Rule) WhyFalse(o *api.Custom) string {
	value, err := r.program.evalWith(activation{found: &r.found, self: r.convert(o, &r.found)})
	if err != nil {
		return r.Text + " has no value: " + err.Error()
	}
	holds, isBool := value.Value().(bool)
	switch {
	case !isBool:
		return fmt.Sprintf("%s gives a %s: want true or false", r.Text, value.Type().TypeName())
	case holds:
		return ""
	}
	return r.Text + " is false" + r.values(o)
}

// fieldOfSelf matches a path in the object.
var fieldOfSelf = regexp.MustCompile(`\b` + selfName + `\.(\w+(?:\.\w+)*)`)

// values lists the strings, numbers and truth values that the rule names.
func (r *Rule) values(o *api.Custom) (text string) {
	for _, match := range fieldOfSelf.FindAllStringSubmatch(r.Text, -1) {
		value, _, _ := unstructured.NestedFieldNoCopy(o.Fields, strings.Split(match[1], ".")...)
		part := ""
		switch value.(type) {
		case string:
			part = fmt.Sprintf("; %s is %.80q", match[1], value)
		case int64, float64, bool:
			part = fmt.Sprintf("; %s is %v", match[1], value)
		}
		if !strings.Contains(text, part) {
			text += part
		}
	}
	return text
}
