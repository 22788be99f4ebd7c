package main

import (
	"fmt"
	"go/types"
	"iter"
	"regexp"
	"slices"
	"strings"
)

// path is the import path of a package, without the module's own path.
func (a *api) path(p *types.Package) string { return strings.TrimPrefix(p.Path(), a.module+"/") }

func (a *api) qualified(o types.Object) string {
	if o.Pkg() == nil {
		return o.Name()
	}
	return a.path(o.Pkg()) + "." + o.Name()
}

// qualifiedName matches what qualified returns.
var qualifiedName = regexp.MustCompile(`\b[a-z][\w-]*([./][\w-]+)*\.\w+`)

// normalize replaces the name of each alias in a line by the name of its type, and the paths of internal packages by their present
// ones. A line that was listed before a type moved then equals today's line.
func (a *api) normalize(line string) string {
	return qualifiedName.ReplaceAllStringFunc(withPresentPaths(line), func(name string) string {
		if actual, ok := a.actual[name]; ok {
			return actual
		}
		return name
	})
}

// publicName returns a name by which users know a type. If there is none, it notes the type as hidden.
func (a *api) publicName(name *types.TypeName) string {
	if !a.owns(name) || isPublic(name) {
		return a.qualified(name)
	}
	for _, p := range a.packages {
		for _, other := range p.Scope().Names() {
			if alias, ok := p.Scope().Lookup(other).(*types.TypeName); ok && alias.IsAlias() && isPublic(alias) && renamed(alias) == name {
				return a.qualified(alias)
			}
		}
	}
	if !slices.Contains(a.hidden, name) {
		a.hidden = append(a.hidden, name)
	}
	return a.qualified(name)
}

// renamed returns the defined type for which an alias is only another name, or nil.
func renamed(alias *types.TypeName) *types.TypeName {
	target, ok := types.Unalias(alias.Type()).(*types.Named)
	parameters := typeParameters(alias)
	if !ok || target.Obj().Pkg() == nil || target.TypeArgs().Len() != parameters.Len() {
		return nil
	}
	for i := range parameters.Len() {
		if p, ok := target.TypeArgs().At(i).(*types.TypeParam); !ok || p.Index() != i {
			return nil
		}
	}
	return target.Obj()
}

func typeParameters(name *types.TypeName) *types.TypeParamList {
	if generic, ok := name.Type().(interface{ TypeParams() *types.TypeParamList }); ok {
		return generic.TypeParams()
	}
	return nil
}

// spell writes a type without what does not affect its identity: aliases, and the names of parameters and type parameters.
func (a *api) spell(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Basic:
		return types.Typ[t.Kind()].Name() // byte is uint8.
	case *types.Named:
		if t.TypeArgs().Len() == 0 {
			return a.publicName(t.Obj())
		}
		return a.publicName(t.Obj()) + "[" + join(t.TypeArgs().Types(), ", ", a.spell) + "]"
	case *types.TypeParam:
		return fmt.Sprintf("$%d", t.Index())
	case *types.Pointer:
		return "*" + a.spell(t.Elem())
	case *types.Slice:
		return "[]" + a.spell(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), a.spell(t.Elem()))
	case *types.Map:
		return "map[" + a.spell(t.Key()) + "]" + a.spell(t.Elem())
	case *types.Chan:
		return [...]string{types.SendRecv: "chan ", types.SendOnly: "chan<- ", types.RecvOnly: "<-chan "}[t.Dir()] + a.spell(t.Elem())
	case *types.Signature:
		return "func" + a.signature(t)
	case *types.Struct:
		return "struct{" + join(t.Fields(), "; ", func(f *types.Var) string { return f.Name() + " " + a.spell(f.Type()) }) + "}"
	case *types.Union:
		return join(t.Terms(), " | ", func(term *types.Term) string {
			if term.Tilde() {
				return "~" + a.spell(term.Type())
			}
			return a.spell(term.Type())
		})
	case *types.Interface:
		return a.interfaceLiteral(t)
	default:
		panic(fmt.Sprintf("unknown kind of type %T", t))
	}
}

func (a *api) interfaceLiteral(i *types.Interface) string {
	if i.Empty() {
		return "any"
	}
	var parts []string
	if !i.IsMethodSet() {
		parts = append(parts, join(i.EmbeddedTypes(), "; ", a.spell))
	}
	for method := range i.Methods() {
		parts = append(parts, method.Name()+a.signature(method.Signature()))
	}
	return "interface{" + strings.Join(parts, "; ") + "}"
}

func (a *api) signature(s *types.Signature) string {
	var parameters []string
	for parameter := range s.Params().Variables() {
		parameters = append(parameters, a.spell(parameter.Type()))
	}
	if last := len(parameters) - 1; s.Variadic() {
		parameters[last] = "..." + strings.TrimPrefix(parameters[last], "[]")
	}
	text := "(" + strings.Join(parameters, ", ") + ")"
	results := join(s.Results().Variables(), ", ", func(v *types.Var) string { return a.spell(v.Type()) })
	switch s.Results().Len() {
	case 0:
		return text
	case 1:
		return text + " " + results
	}
	return text + " (" + results + ")"
}

// parameters writes type parameters with their constraints.
func (a *api) parameters(list *types.TypeParamList) string {
	if list.Len() == 0 {
		return ""
	}
	return "[" + join(list.TypeParams(), ", ", func(p *types.TypeParam) string { return a.spell(p) + " " + a.spell(p.Constraint()) }) + "]"
}

func join[T any](items iter.Seq[T], separator string, text func(T) string) string {
	var texts []string
	for item := range items {
		texts = append(texts, text(item))
	}
	return strings.Join(texts, separator)
}
