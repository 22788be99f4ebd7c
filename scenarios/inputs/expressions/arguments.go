package expressions

import (
	"fmt"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common"
	"github.com/google/cel-go/common/ast"
	"k8s.io/apimachinery/pkg/api/validation/path"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// checkArguments finds literal arguments of get, exists and list with which nothing can ever be found.
func checkArguments(m cel.MacroExprFactory, function string, r *api.Resource, args []ast.Expr) *common.Error {
	checks := []func(*api.Resource, string) error{checkKey}
	if function == "list@" {
		checks = []func(*api.Resource, string) error{checkNamespace, checkSelector}
	}
	for i, argument := range args {
		if argument.Kind() != ast.LiteralKind {
			continue
		}
		if text, ok := argument.AsLiteral().Value().(string); ok {
			if err := checks[i](r, text); err != nil {
				return m.NewError(argument.ID(), err.Error())
			}
		}
	}
	return nil
}

func checkKey(r *api.Resource, key string) error {
	namespace, name, hasNamespace := strings.Cut(key, "/")
	switch {
	case r.Namespaced && !hasNamespace:
		return fmt.Errorf("%q has no namespace, and a %s is in one: want 'default/%s'", key, r.Kind, key)
	case !r.Namespaced && hasNamespace:
		return fmt.Errorf("%q has a namespace, and a %s is in none: want '%s'", key, r.Kind, name)
	case !hasNamespace:
		name = namespace
	case len(validation.IsDNS1123Label(namespace)) > 0:
		return fmt.Errorf("%q is not a namespace: %s", namespace, validation.IsDNS1123Label(namespace)[0])
	}
	if problems := path.IsValidPathSegmentName(name); name == "" || len(problems) > 0 {
		return fmt.Errorf("%q is not the name of an object", name)
	}
	return nil
}

func checkNamespace(r *api.Resource, namespace string) error {
	switch {
	case namespace == "":
		return nil
	case strings.ContainsAny(namespace, "=!, "):
		return fmt.Errorf("%q is not a namespace: a label selector is the third argument, as in list('%s', '', '%s')", namespace, r.Kind, namespace)
	case len(validation.IsDNS1123Label(namespace)) > 0:
		return fmt.Errorf("%q is not a namespace: %s", namespace, validation.IsDNS1123Label(namespace)[0])
	case !r.Namespaced:
		return fmt.Errorf("a %s is in no namespace: want ''", r.Kind)
	}
	return nil
}

func checkSelector(_ *api.Resource, selector string) error {
	if _, err := labels.Parse(selector); err != nil {
		return fmt.Errorf("the label selector %q: %w", selector, err)
	}
	return nil
}
