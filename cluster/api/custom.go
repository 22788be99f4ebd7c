package api

import (
	"bytes"
	"fmt"
	"maps"
	"unsafe"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	kjson "sigs.k8s.io/json"

	"github.com/fauxkube/fauxkube/sim/content"
)

// Custom is an object of a custom resource. Like every object it is immutable once it is shared, and so are its fields.
type Custom struct {
	metav1.TypeMeta
	metav1.ObjectMeta
	// Fields are all others: spec, status and so on, as trees of maps. Their numbers are int64 or float64.
	Fields map[string]any
	// Schema identifies the schema that the fields are known to follow; nil if it is unknown. It is not part of the content.
	Schema any

	resource *Resource
}

// DeepCopyObject implements runtime.Object.
func (c *Custom) DeepCopyObject() runtime.Object {
	d := &Custom{TypeMeta: c.TypeMeta, Fields: runtime.DeepCopyJSON(c.Fields), Schema: c.Schema, resource: c.resource}
	c.DeepCopyInto(&d.ObjectMeta)
	return d
}

// As returns the object in another version of its resource. It shares everything with c.
func (c *Custom) As(r *Resource) *Custom {
	if c.resource == r {
		return c
	}
	shown := Shallow(c)
	shown.resource = r
	return shown
}

// Tree is the object as its JSON has it. It shares the fields.
func (c *Custom) Tree() (map[string]any, error) {
	metadata, err := metadataTree(&c.ObjectMeta)
	if err != nil {
		return nil, err
	}
	all := maps.Clone(c.Fields)
	if all == nil {
		all = map[string]any{}
	}
	all["metadata"], all["apiVersion"], all["kind"] = metadata, c.resource.APIVersion(), c.resource.Kind
	return all, nil
}

// MarshalJSON implements json.Marshaler.
func (c *Custom) MarshalJSON() ([]byte, error) { return withJSON(c, bytes.Clone) }

// UnmarshalJSON implements json.Unmarshaler.
func (c *Custom) UnmarshalJSON(data []byte) error {
	var known struct {
		Metadata metav1.ObjectMeta `json:"metadata"`
	}
	if err := kjson.UnmarshalCaseSensitivePreserveInts(data, &known); err != nil {
		return err
	}
	c.ObjectMeta, c.Fields = known.Metadata, nil
	if err := kjson.UnmarshalCaseSensitivePreserveInts(data, &c.Fields); err != nil {
		return err
	}
	for _, field := range []string{"apiVersion", "kind", "metadata"} {
		delete(c.Fields, field)
	}
	return nil
}

// withEncoding is withJSON for an object that has JSON. The store keeps custom objects in that encoding.
func withEncoding[T any](c *Custom, use func([]byte) T) T {
	result, err := withJSON(c, use)
	if err != nil {
		panic(fmt.Sprintf("api: a %s cannot be encoded: %v", c.resource.Kind, err))
	}
	return result
}

// Size implements Message.
func (c *Custom) Size() int { return withEncoding(c, func(data []byte) int { return len(data) }) }

// MarshalToSizedBuffer implements Message.
func (c *Custom) MarshalToSizedBuffer(to []byte) (int, error) {
	return withEncoding(c, func(data []byte) int { return copy(to[len(to)-len(data):], data) }), nil
}

// Hash is that of the content.
func (c *Custom) Hash() uint64 {
	return withEncoding(c, func(data []byte) uint64 { return content.Text(0, unsafe.String(unsafe.SliceData(data), len(data))) })
}
