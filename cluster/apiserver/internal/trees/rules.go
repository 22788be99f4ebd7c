package trees

import (
	"slices"
	"sync"
	"unsafe"

	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/interpreter"
	schemacel "k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel/model"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"k8s.io/apiserver/pkg/cel/common"
	"k8s.io/apiserver/pkg/cel/environment"
	"k8s.io/utils/lru"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Rules evaluates the same expressions on the same values as upstream's Validator. That one copies the schemas of all properties of a map
// whenever an expression reads one of them, which takes most of its time. Rules is safe for concurrent use.
type Rules struct {
	upstream      *schemacel.Validator
	schema        common.Schema
	properties    map[string]*Rules
	others, items *Rules
	compiled      func() ([]schemacel.CompilationResult, error)
	// reads is what the value's own rules read of self and oldSelf. held has their cost, by those parts, for the latest values for which they held.
	reads func() (self, oldSelf *reads)
	held  *lru.Cache
	// costs is set for the properties of the root. It has the cost of the rules for maps that a write has left as they were, by their addresses.
	costs *lru.Cache
}

// maxCosts is how many of them are kept, with their maps. maxHeld is the size of held.
const maxCosts, maxHeld = 64, 512

// NewRules takes the validator of a whole object, which may be nil.
func NewRules(v *schemacel.Validator) *Rules {
	r := newRules(v, true)
	if r != nil {
		for _, property := range r.properties { //sim:unordered each gets its own
			property.costs = lru.New(maxCosts)
		}
	}
	return r
}

func newRules(v *schemacel.Validator, root bool) *Rules {
	if v == nil {
		return nil
	}
	r := &Rules{
		upstream: v, schema: keeping(&model.Structural{Structural: v.Schema}), properties: map[string]*Rules{},
		others: newRules(v.AdditionalProperties, false), items: newRules(v.Items, false),
	}
	if root = root || v.Schema.XEmbeddedResource; root {
		r.schema = r.schema.WithTypeAndObjectMeta()
	}
	for name, property := range v.Properties { //sim:unordered it fills a map
		r.properties[name] = newRules(&property, false)
	}
	r.compiled = sync.OnceValues(func() ([]schemacel.CompilationResult, error) {
		if len(v.Schema.XValidations) == 0 {
			return nil, nil
		}
		return schemacel.Compile(v.Schema, model.SchemaDeclType(v.Schema, root), celconfig.PerCallLimit,
			baseEnvironments(), schemacel.StoredExpressionsEnvLoader())
	})
	if len(v.Schema.XValidations) > 0 {
		r.held = lru.New(maxHeld)
		r.reads = sync.OnceValues(func() (self, oldSelf *reads) {
			return readsOf(baseEnvironments().StoredExpressionsEnv(), v.Schema.XValidations)
		})
	}
	return r
}

func baseEnvironments() *environment.EnvSet {
	return environment.MustBaseEnvSet(environment.DefaultCompatibilityVersion())
}

// Hold reports whether it is certain that all rules are true, and cost less than the budget together. old is nil for a new object, and
// must never be modified.
func (r *Rules) Hold(value, old any, budget int64) bool { return r.hold(value, old, &budget) }

func (r *Rules) hold(value, old any, budget *int64) bool {
	if r == nil || value == nil {
		return true
	}
	fields, _ := value.(map[string]any)
	if was, _ := old.(map[string]any); r.costs == nil || fields == nil || !api.SharedMap(fields, was) {
		return r.evaluate(value, old, budget)
	}
	address, before := *(*unsafe.Pointer)(unsafe.Pointer(&fields)), *budget
	if cost, known := r.costs.Get(address); known {
		*budget -= cost.(int64)
		return *budget > 0
	}
	if !r.evaluate(value, old, budget) {
		return false
	}
	r.costs.Add(address, before-*budget)
	return true
}

func (r *Rules) evaluate(value, old any, budget *int64) bool {
	if len(r.upstream.AllOfValidators) > 0 || !r.ownHold(value, old, budget) {
		return false
	}
	switch v := value.(type) {
	case []any:
		if r.items == nil {
			return true
		}
		was, _ := old.([]any)
		byKey := common.MakeMapList(r.schema, was)
		return !slices.ContainsFunc(v, func(item any) bool { return !r.items.hold(item, byKey.Get(item), budget) })
	case map[string]any:
		was, _ := old.(map[string]any)
		if !schemacel.MapIsCorrelatable(r.upstream.Schema.XMapType) {
			was = nil
		}
		for name, field := range v { //sim:unordered any of them decides
			if !r.others.hold(field, was[name], budget) || !r.properties[name].hold(field, was[name], budget) {
				return false
			}
		}
	}
	return true
}

// ownHold reports whether the rules of one value hold. Rules at the root of an object run for each of its writes, but read little of it.
func (r *Rules) ownHold(value, old any, budget *int64) bool {
	if r.held == nil {
		return true
	}
	self, oldSelf := r.reads()
	if self.whole || oldSelf.whole {
		return r.evaluateOwn(value, old, budget)
	}
	const usualKeyBytes = 256
	key, before := string(oldSelf.appendKey(self.appendKey(make([]byte, 0, usualKeyBytes), value), old)), *budget
	if cost, known := r.held.Get(key); known {
		*budget -= cost.(int64)
		return *budget > 0
	}
	if !r.evaluateOwn(value, old, budget) {
		return false
	}
	if key != "" {
		r.held.Add(key, before-*budget)
	}
	return true
}

func (r *Rules) evaluateOwn(value, old any, budget *int64) bool {
	compiled, err := r.compiled()
	if len(compiled) == 0 || isTypedNil(old) {
		return err == nil && len(compiled) == 0
	}
	in := variables{self: common.UnstructuredToVal(value, r.schema)}
	optional := variables{self: in.self, oldSelf: types.OptionalNone}
	if old != nil {
		in.oldSelf = common.UnstructuredToVal(old, r.schema)
		optional.oldSelf = types.OptionalOf(in.oldSelf)
	}
	for i := range compiled {
		rule, given := &compiled[i], &in
		if isOptional := r.upstream.Schema.XValidations[i].OptionalOldSelf; isOptional != nil && *isOptional {
			given = &optional
		}
		if rule.Error != nil || rule.Program == nil {
			return false
		}
		if rule.UsesOldSelf && given.oldSelf == nil {
			continue
		}
		result, details, err := rule.Program.Eval(given)
		if err != nil || result != types.True || details == nil || details.ActualCost() == nil || *details.ActualCost() >= uint64(*budget) {
			return false
		}
		*budget -= int64(*details.ActualCost())
	}
	return true
}

func isTypedNil(value any) bool {
	fields, isMap := value.(map[string]any)
	items, isList := value.([]any)
	return isMap && fields == nil || isList && items == nil
}

// variables implements interpreter.Activation.
type variables struct{ self, oldSelf ref.Val }

func (v *variables) Parent() interpreter.Activation { return nil }

func (v *variables) ResolveName(name string) (any, bool) {
	switch name {
	case schemacel.ScopedVarName:
		return v.self, true
	case schemacel.OldScopedVarName:
		return v.oldSelf, v.oldSelf != nil
	}
	return nil, false
}

// keptSchema is a schema that builds each of its parts once.
type keptSchema struct {
	common.Schema
	properties      func() map[string]common.Schema
	items, withMeta func() common.Schema
	others          func() common.SchemaOrBool
}

// keptOthers is the schema of the other fields of a map.
type keptOthers struct {
	common.SchemaOrBool
	schema common.Schema
}

func (o keptOthers) Schema() common.Schema { return o.schema }

func keeping(s common.Schema) common.Schema {
	if s == nil {
		return nil
	}
	return &keptSchema{
		Schema: s,
		properties: sync.OnceValue(func() map[string]common.Schema {
			all := s.Properties()
			for name, property := range all { //sim:unordered each entry is replaced by itself
				all[name] = keeping(property)
			}
			return all
		}),
		items:    sync.OnceValue(func() common.Schema { return keeping(s.Items()) }),
		withMeta: sync.OnceValue(func() common.Schema { return keeping(s.WithTypeAndObjectMeta()) }),
		others: sync.OnceValue(func() common.SchemaOrBool {
			if others := s.AdditionalProperties(); others != nil {
				return keptOthers{others, keeping(others.Schema())}
			}
			return nil
		}),
	}
}

func (s *keptSchema) Properties() map[string]common.Schema      { return s.properties() }
func (s *keptSchema) Items() common.Schema                      { return s.items() }
func (s *keptSchema) WithTypeAndObjectMeta() common.Schema      { return s.withMeta() }
func (s *keptSchema) AdditionalProperties() common.SchemaOrBool { return s.others() }
