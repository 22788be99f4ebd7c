package expressions

import (
	"encoding/json"
	"reflect"

	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/interpreter"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// binding is a chain with the identities of its variables' values.
type binding struct {
	chain      *chain
	identities [4]any
}

// encodedPart is the identity of a part of an object, such as a container. Different parts may have the same.
type encodedPart string

// bind returns false if a value has no identity. parts are the values whose identity is an encodedPart.
func (c *chain) bind(frame *interpreter.ExecutionFrame) (b binding, parts []any, ok bool) {
	if len(c.variables) > len(b.identities) {
		return b, nil, false
	}
	b.chain = c
	for i, name := range c.variables {
		value, _ := frame.ResolveName(name)
		b.identities[i] = identityOf(value)
		switch b.identities[i].(type) {
		case nil:
			return b, nil, false
		case encodedPart:
			parts = append(parts, value.(object).Value())
		}
	}
	return b, parts, true
}

// identityOf returns a key for a value, or nil. Objects are never modified, so that their address will do.
func identityOf(value any) any {
	switch v := value.(type) {
	case types.String, types.Int, types.Bool:
		return value
	case *customObject:
		if v.root != nil {
			return [2]any{v.root, v.resource}
		}
	case object:
		if o, isWhole := v.Value().(api.Object); isWhole {
			return o
		}
		if text, err := json.Marshal(v.Value()); err == nil && v.v.Kind() == reflect.Struct {
			return encodedPart(text)
		}
	}
	return nil
}

// partUnits is the cost of encoding and comparing a part of an object.
const partUnits = 4

// resultsOf returns the results of a chain for the present values of its variables, or nil if they cannot be remembered.
func (m *memory) resultsOf(c *chain, frame *interpreter.ExecutionFrame) *results {
	b, parts, ok := c.bind(frame)
	if !ok {
		return nil
	}
	m.meter.charge(len(parts) * partUnits)
	if r := m.results[b]; r != nil && (parts == nil || reflect.DeepEqual(r.parts, parts)) {
		return r
	}
	r := &results{memory: m, chain: c, parts: parts}
	if m.weight > mostRemembered || !r.begin(frame) {
		return nil
	}
	m.results[b] = r
	return r
}
