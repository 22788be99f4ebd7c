package trees

import (
	"encoding/binary"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/overloads"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	schemacel "k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// reads says which parts of a value some expressions can read. Values that are equal in those parts give the same results at the same cost.
type reads struct {
	// whole says that they can read everything.
	whole bool
	// fields are those that they select by name.
	fields []fieldReads
	// items is not nil if they count or go through the entries. For a map that is the same as whole.
	items *reads
}

type fieldReads struct {
	name string
	*reads
}

// scope has what each variable stands for, or nil if that is no part of the values.
type scope map[string]*reads

// readsOf returns what rules read of self and oldSelf.
func readsOf(env *cel.Env, rules apiextensionsv1.ValidationRules) (self, oldSelf *reads) {
	self, oldSelf = &reads{}, &reads{}
	global := scope{schemacel.ScopedVarName: self, schemacel.OldScopedVarName: oldSelf}
	global["."+schemacel.ScopedVarName], global["."+schemacel.OldScopedVarName] = self, oldSelf // No local variable hides these names.
	for _, rule := range rules {
		parsed, issues := env.Parse(rule.Rule)
		if issues.Err() != nil {
			return &reads{whole: true}, &reads{whole: true}
		}
		global.use(parsed.NativeRep().Expr())
	}
	return self, oldSelf
}

// use notes that the result of an expression is used in any way.
func (s scope) use(all ...ast.Expr) {
	for _, e := range all {
		if r := s.place(e); r != nil {
			r.whole = true
		}
	}
}

// place returns the part that an expression names. If it computes its result, place notes what it reads, and returns nil.
func (s scope) place(e ast.Expr) *reads {
	switch e.Kind() {
	case ast.IdentKind:
		return s[e.AsIdent()]
	case ast.SelectKind:
		if field := s.place(e.AsSelect().Operand()).field(e.AsSelect().FieldName()); !e.AsSelect().IsTestOnly() {
			return field
		}
	case ast.CallKind:
		s.call(e.AsCall())
	case ast.ComprehensionKind:
		s.loop(e.AsComprehension())
	case ast.ListKind:
		s.use(e.AsList().Elements()...)
	case ast.MapKind:
		for _, entry := range e.AsMap().Entries() {
			s.use(entry.AsMapEntry().Key(), entry.AsMapEntry().Value())
		}
	case ast.StructKind:
		for _, field := range e.AsStruct().Fields() {
			s.use(field.AsStructField().Value())
		}
	case ast.LiteralKind, ast.UnspecifiedExprKind:
	}
	return nil
}

func (s scope) call(c ast.CallExpr) {
	args := c.Args()
	if c.IsMemberFunction() {
		args = api.Append(args, c.Target())
	}
	if c.FunctionName() == overloads.Size && len(args) == 1 {
		s.place(args[0]).entries()
		return
	}
	s.use(args...)
}

// loop is for macros such as all and exists.
func (s scope) loop(c ast.ComprehensionExpr) {
	s.use(c.AccuInit())
	inner := maps.Clone(s)
	inner[c.AccuVar()] = nil
	inner.use(c.Result())
	if c.HasIterVar2() {
		s.use(c.IterRange())
		inner[c.IterVar()], inner[c.IterVar2()] = nil, nil
	} else {
		inner[c.IterVar()] = s.place(c.IterRange()).entries()
	}
	inner.use(c.LoopCondition(), c.LoopStep())
}

// field notes that a field is selected, and returns it. r may be nil.
func (r *reads) field(name string) *reads {
	if r == nil {
		return nil
	}
	if strings.Contains(name, "__") { // It may be the escaped form of another name.
		r.whole = true
		return nil
	}
	i := slices.IndexFunc(r.fields, func(f fieldReads) bool { return f.name == name })
	if i < 0 {
		i, r.fields = len(r.fields), append(r.fields, fieldReads{name, &reads{}})
	}
	return r.fields[i].reads
}

// entries notes that the entries are counted, and returns what stands for each of them. r may be nil.
func (r *reads) entries() *reads {
	if r == nil {
		return nil
	}
	if r.items == nil {
		r.items = &reads{}
	}
	return r.items
}

// maxKeyBytes limits the result of appendKey.
const maxKeyBytes = 1 << 10

// appendKey appends the parts of a value that are read. It returns nil if they are too long or no JSON, or if key is nil.
func (r *reads) appendKey(key []byte, value any) []byte {
	if key == nil || len(key) > maxKeyBytes || isTypedNil(value) {
		return nil
	}
	switch v := value.(type) {
	case nil:
		return append(key, '0')
	case bool:
		if v {
			return append(key, 't')
		}
		return append(key, 'f')
	case int64:
		return binary.AppendVarint(append(key, 'i'), v)
	case float64:
		return binary.AppendUvarint(append(key, 'd'), math.Float64bits(v))
	case string:
		return appendText(key, v)
	case []any:
		return r.appendItems(append(key, '['), v)
	case map[string]any:
		return r.appendFields(append(key, '{'), v)
	}
	return nil
}

func appendText(key []byte, text string) []byte {
	if key == nil || len(key)+len(text) > maxKeyBytes {
		return nil
	}
	return append(binary.AppendUvarint(append(key, 's'), uint64(len(text))), text...)
}

var everything = &reads{whole: true}

func (r *reads) appendItems(key []byte, items []any) []byte {
	each := r.items
	if r.whole {
		each = everything
	} else if each == nil {
		return key
	}
	key = binary.AppendUvarint(key, uint64(len(items)))
	for _, item := range items {
		key = each.appendKey(key, item)
	}
	return key
}

func (r *reads) appendFields(key []byte, fields map[string]any) []byte {
	if r.whole || r.items != nil {
		key = binary.AppendUvarint(key, uint64(len(fields)))
		for _, name := range api.SortedKeys(fields) {
			key = everything.appendKey(appendText(key, name), fields[name])
		}
		return key
	}
	for _, f := range r.fields {
		if value, has := fields[f.name]; has {
			key = f.appendKey(key, value)
		} else if key != nil {
			key = append(key, '-')
		}
	}
	return key
}
