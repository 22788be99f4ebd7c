package dynamic

import (
	"context"
	"fmt"
	"sync"

	"github.com/google/cel-go/cel"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	utilversion "k8s.io/apimachinery/pkg/util/version"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch"
	"k8s.io/apiserver/pkg/cel/environment"
)

// Use is what an expression is for. It decides the type of the result, and which variables are declared.
type Use uint8

// The uses of expressions.
const (
	// Condition is a validation or a match condition.
	Condition Use = iota
	Message
	AuditAnnotation
	Variable
	ApplyConfiguration
	JSONPatch
)

// Expression is the source of a CEL expression. It implements upstream's NamedExpressionAccessor.
type Expression struct {
	Use Use
	// Name is that of a variable.
	Name, Text string
}

// GetName returns the name of a variable.
func (e *Expression) GetName() string { return e.Name }

// GetExpression returns the text.
func (e *Expression) GetExpression() string { return e.Text }

// ReturnTypes returns the types that the result may have.
func (e *Expression) ReturnTypes() []*cel.Type {
	switch e.Use {
	case Message:
		return []*cel.Type{cel.StringType}
	case AuditAnnotation:
		return []*cel.Type{cel.StringType, cel.NullType}
	case Variable:
		return []*cel.Type{cel.AnyType, cel.DynType}
	case ApplyConfiguration:
		return (&patch.ApplyConfigurationCondition{}).ReturnTypes()
	case JSONPatch:
		return (&patch.JSONPatchCondition{}).ReturnTypes()
	}
	return []*cel.Type{cel.BoolType}
}

// Environment has Kubernetes' CEL libraries.
var Environment = sync.OnceValue(func() *environment.EnvSet {
	return must(environment.MustBaseEnvSet(environment.DefaultCompatibilityVersion()).Extend(environment.VersionedOptions{
		IntroducedVersion: utilversion.MajorMinor(1, 0),
		EnvOptions:        boundedQuantities(),
		ProgramOptions:    []cel.ProgramOption{cel.CustomDecoratorV2(sortMapLiterals)},
	}))
})

// plainCompiler does not declare variables. It has no state, so that all simulations can share it.
var plainCompiler = sync.OnceValue(func() plugincel.Compiler { return sortingCompiler{plugincel.NewCompiler(Environment())} })

func must[T any](value T, err error) T {
	if err != nil {
		panic(fmt.Sprintf("dynamic: the CEL environment: %v", err))
	}
	return value
}

// Compiler compiles the expressions of one policy or webhook. The zero value declares neither params nor variables.
type Compiler struct {
	// Params declares params.
	Params bool
	// composited declares variables.
	composited *plugincel.CompositedCompiler
}

// AllowVariables declares the object variables, to which Compile adds each Variable.
func (c *Compiler) AllowVariables() {
	c.composited = must(plugincel.NewCompositedCompiler(Environment()))
	c.composited.Compiler = sortingCompiler{c.composited.Compiler}
}

// Compile compiles an expression. Expressions that are already stored may use more libraries than new ones.
func (c *Compiler) Compile(e Expression, mode environment.Type) plugincel.CompilationResult {
	declared := plugincel.OptionalVariableDeclarations{
		HasParams: c.Params, HasAuthorizer: e.Use != Message, HasPatchTypes: e.Use == ApplyConfiguration || e.Use == JSONPatch,
	}
	switch {
	case c.composited == nil:
		return plainCompiler().CompileCELExpression(&e, declared, mode)
	case e.Use == Variable:
		return c.composited.CompileAndStoreVariable(&e, declared, mode)
	}
	return c.composited.CompileCELExpression(&e, declared, mode)
}

// Context returns the context for one evaluation of the compiler's expressions, in which variables are computed on demand.
func (c *Compiler) Context() context.Context {
	if c.composited == nil {
		return context.Background()
	}
	return c.composited.CreateContext(context.Background())
}

// Conditions compiles stored match conditions. It returns nil if there are none.
func (c *Compiler) Conditions(all []admissionregistrationv1.MatchCondition) *Conditions {
	if len(all) == 0 {
		return nil
	}
	var compiled []plugincel.CompilationResult
	var readsObject []bool
	for _, m := range all {
		readsObject = append(readsObject, objectVariables.MatchString(m.Expression))
		compiled = append(compiled, c.Compile(Expression{Use: Condition, Text: m.Expression}, environment.StoredExpressions))
	}
	return &Conditions{compiler: c, evaluator: plugincel.NewCondition(compiled), readsObject: readsObject}
}
