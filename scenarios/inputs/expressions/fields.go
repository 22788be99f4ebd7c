package expressions

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// fieldsRead is what an expression reads of the objects of a kind, besides their labels. nil stands for everything.
type fieldsRead struct {
	// indexes are arguments for fieldOf.
	indexes   [][]int
	readiness bool
}

// fieldsReadBy returns the fields for each built-in kind that an expression gets or lists.
func fieldsReadBy(tree *ast.AST) map[*api.Resource]*fieldsRead {
	all := map[*api.Resource]*fieldsRead{}
	for _, e := range nodesOf(tree.Expr()) {
		function, id, _ := strings.Cut(e.AsCall().FunctionName(), "@")
		r := builtInKinds()[id]
		switch _, known := all[r]; {
		case function == "can":
			for _, r := range canReads {
				all[r] = nil
			}
		case isCall(e, readyInView):
			all[api.EndpointSlices] = nil
		case r != nil && !known:
			all[r] = fieldsOfType(tree, reflect.TypeOf(r.New()))
		}
	}
	return all
}

// fieldsOfType looks at each use of an object, or of a list of them. Any use that it does not know may read everything.
func fieldsOfType(tree *ast.AST, goType reflect.Type) *fieldsRead {
	read, name := &fieldsRead{}, celType(goType).TypeName()
	holdsObjects := func(e ast.NavigableExpr) bool { return elementType(e.Type()).TypeName() == name }
	for _, e := range ast.MatchDescendants(ast.NavigateAST(tree), holdsObjects) {
		use, isUsed := e.Parent()
		switch {
		case !isUsed:
			return nil
		case use.Kind() == ast.SelectKind:
			read.indexes = append(read.indexes, selectedIndex(goType, e))
		case isReadyCall(use):
			read.readiness = true
		case isCall(use, size), use.Kind() == ast.ComprehensionKind && inputOf(use).ID() == e.ID():
		case !passesOn(use) || !holdsObjects(use):
			return nil
		}
	}
	return read
}

func elementType(t *types.Type) *types.Type {
	for t.Kind() == types.ListKind {
		t = t.Parameters()[0]
	}
	return t
}

// passesOn reports whether a node only moves objects, without looking into them.
func passesOn(e ast.Expr) bool {
	return e.Kind() == ast.ListKind || e.Kind() == ast.ComprehensionKind ||
		isCall(e, operators.Add) || isCall(e, operators.Conditional) || isCall(e, operators.Index)
}

// selectedIndex follows the selections of fields from a struct as far as they lead through structs.
func selectedIndex(t reflect.Type, e ast.NavigableExpr) []int {
	use, isUsed := e.Parent()
	if !isUsed || use.Kind() != ast.SelectKind || celType(t).Kind() != types.StructKind {
		return nil
	}
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	index, known := structureOf(t).fields[use.AsSelect().FieldName()]
	if !known {
		return nil
	}
	return slices.Concat(index, selectedIndex(t.FieldByIndex(index).Type, use))
}

// same reports whether the expression cannot tell two versions of an object apart.
func (f *fieldsRead) same(r *api.Resource, a, b api.Object) bool {
	if f == nil || a == nil || b == nil {
		return false
	}
	if !maps.Equal(a.GetLabels(), b.GetLabels()) || f.readiness && r.IsReady(a) != r.IsReady(b) {
		return false
	}
	return !slices.ContainsFunc(f.indexes, func(index []int) bool {
		return !reflect.DeepEqual(fieldOf(reflect.ValueOf(a), index).Interface(), fieldOf(reflect.ValueOf(b), index).Interface())
	})
}
