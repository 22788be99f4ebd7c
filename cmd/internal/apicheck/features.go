package main

import (
	"fmt"
	"go/types"
	"strings"

	"github.com/fauxkube/fauxkube/cmd/internal/released"
)

// api collects the features of a module's packages.
type api struct {
	module   string
	packages []*types.Package
	present  released.Present
	// hidden are the module's types that the API mentions although users cannot name them. Their members are API too.
	hidden []*types.TypeName
	// actual maps the name of each alias to the name of the defined type that it stands for.
	actual map[string]string
}

func newAPI(module string) *api { return &api{module: module, actual: map[string]string{}} }

// describe returns a line for each thing that a user's code can depend on in order to compile.
func (a *api) describe() released.Present {
	for _, p := range a.packages {
		for _, name := range p.Scope().Names() {
			object := p.Scope().Lookup(name)
			if alias, ok := object.(*types.TypeName); ok && alias.IsAlias() {
				if target := renamed(alias); target != nil {
					a.actual[a.qualified(alias)] = a.qualified(target)
					if !alias.Exported() && a.owns(target) { // A hidden type can move too, and must keep its members.
						a.hidden = append(a.hidden, alias)
					}
				}
			}
			if isPublic(object) {
				a.declaration(object)
			}
		}
	}
	for i := 0; i < len(a.hidden); i++ { // It grows meanwhile.
		a.typeName(a.hidden[i])
	}
	a.present.Normalize = a.normalize
	return a.present
}

func isPublic(o types.Object) bool {
	return o.Exported() && !isInternal(o.Pkg().Path())
}

func (a *api) owns(o types.Object) bool {
	return o.Pkg() != nil && strings.HasPrefix(o.Pkg().Path()+"/", a.module+"/")
}

// add records a feature of a declaration. One that is not listed only satisfies lists.
func (a *api) add(of types.Object, listed bool, text string) {
	line := a.path(of.Pkg()) + ": " + text
	if listed {
		a.present.Features = append(a.present.Features, line)
	} else {
		a.present.Implied = append(a.present.Implied, line)
	}
}

func (a *api) declaration(object types.Object) {
	switch o := object.(type) {
	case *types.Const:
		a.add(o, true, "const "+o.Name()+" "+a.spell(o.Type()))
	case *types.Var:
		a.add(o, true, "var "+o.Name()+" "+a.spell(o.Type()))
	case *types.Func:
		a.add(o, true, "func "+o.Name()+a.parameters(o.Signature().TypeParams())+a.signature(o.Signature()))
	case *types.TypeName:
		a.typeName(o)
	}
}

// typeName describes a type. An alias of one of the module's types is described as if it were that type.
func (a *api) typeName(name *types.TypeName) {
	t := types.Unalias(name.Type())
	head := "type " + name.Name() + a.parameters(typeParameters(name))
	if name.IsAlias() {
		target := renamed(name)
		if target == nil {
			a.add(name, true, head+" = "+a.spell(t))
			return
		}
		// Two public names of one type must remain one type. Where a type is kept out of sight does not matter.
		a.add(name, isPublic(target), head+" = "+a.qualified(target))
		if !a.owns(target) {
			return
		}
		t = target.Type()
	}
	switch u := t.Underlying().(type) {
	case *types.Struct:
		a.add(name, true, head+" struct")
		a.fields(name, t, u)
		a.comparability(name, t)
	case *types.Interface:
		a.interfaceType(name, head, u)
		return
	case *types.Array:
		a.add(name, true, head+" "+a.spell(u))
		a.comparability(name, t)
	default:
		a.add(name, true, head+" "+a.spell(u))
	}
	a.methods(name, t)
}

func (a *api) comparability(name *types.TypeName, t types.Type) {
	if types.Comparable(t) {
		a.add(name, true, "type "+name.Name()+" is comparable")
	}
}

// fields tells a struct's own fields from promoted ones, because only the former can be named in a composite literal.
func (a *api) fields(name *types.TypeName, t types.Type, s *types.Struct) {
	for _, candidate := range fieldNames(s, map[*types.Struct]bool{}) {
		object, index, _ := types.LookupFieldOrMethod(t, true, nil, candidate)
		field, ok := object.(*types.Var)
		if !ok {
			continue // It is ambiguous, or a method hides it.
		}
		text := "field " + name.Name() + "." + field.Name() + " " + a.spell(field.Type())
		own := len(index) == 1
		a.add(name, !own && !a.comesWithForeignField(t, field, index), text+", promoted")
		if own {
			a.add(name, !field.Embedded(), text)
		}
		if own && field.Embedded() {
			a.add(name, true, text+", embedded")
		}
	}
}

// fieldNames returns the exported names of the fields of a struct and of the structs that it embeds.
func fieldNames(s *types.Struct, seen map[*types.Struct]bool) []string {
	if seen[s] {
		return nil
	}
	seen[s] = true
	var names []string
	for field := range s.Fields() {
		if field.Exported() {
			names = append(names, field.Name())
		}
		t := field.Type()
		if pointer, ok := t.Underlying().(*types.Pointer); ok {
			t = pointer.Elem()
		}
		if inner, ok := t.Underlying().(*types.Struct); ok && field.Embedded() {
			names = append(names, fieldNames(inner, seen)...)
		}
	}
	return names
}

// comesWithForeignField reports whether a member of another module is promoted through an exported field. The line for that
// field covers it, so that the list does not depend on the version of the other module.
func (a *api) comesWithForeignField(t types.Type, member types.Object, index []int) bool {
	s, ok := t.Underlying().(*types.Struct)
	return ok && len(index) > 1 && !a.owns(member) && s.Field(index[0]).Exported()
}

func (a *api) methods(name *types.TypeName, t types.Type) {
	ofValue := types.NewMethodSet(t)
	for selection := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		method := selection.Obj().(*types.Func)
		if !method.Exported() {
			continue
		}
		text := name.Name() + ") " + method.Name() + a.signature(method.Signature())
		listed := !a.comesWithForeignField(t, method, selection.Index())
		byValue := ofValue.Lookup(nil, method.Name()) != nil
		a.add(name, listed && !byValue, "method (*"+text)
		if byValue {
			a.add(name, listed, "method ("+text)
		}
	}
}

// interfaceType lists all methods on one line if users can implement the interface, so that adding one changes the line.
func (a *api) interfaceType(name *types.TypeName, head string, i *types.Interface) {
	if !i.IsMethodSet() {
		a.add(name, true, head+" "+a.spell(i))
		return
	}
	var names []string
	for method := range i.Methods() {
		if method.Exported() {
			names = append(names, method.Name())
			a.add(name, true, "method ("+name.Name()+") "+method.Name()+a.signature(method.Signature()))
		}
	}
	sealed := len(names) < i.NumMethods()
	a.add(name, sealed, head+" interface")
	if !sealed {
		a.add(name, true, head+" interface{"+strings.Join(names, ", ")+"}")
	}
	a.implementations(name, i, sealed)
}

// implementations lists the public types that implement an interface with unexported methods. No other line shows that.
func (a *api) implementations(name *types.TypeName, i *types.Interface, listed bool) {
	if typeParameters(name).Len() > 0 {
		return
	}
	for _, p := range a.packages {
		if !listed && p != name.Pkg() {
			continue
		}
		for _, other := range p.Scope().Names() {
			o, ok := p.Scope().Lookup(other).(*types.TypeName)
			if !ok || !isPublic(o) || types.IsInterface(o.Type()) || typeParameters(o).Len() > 0 {
				continue
			}
			text := fmt.Sprintf("type %s is implemented by ", name.Name())
			byValue := types.Implements(o.Type(), i)
			if byValue {
				a.add(name, listed, text+a.qualified(o))
			}
			if types.Implements(types.NewPointer(o.Type()), i) {
				a.add(name, listed && !byValue, text+"*"+a.qualified(o))
			}
		}
	}
}
