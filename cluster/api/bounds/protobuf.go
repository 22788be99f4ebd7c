package bounds

import (
	"reflect"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
)

// Protobuf returns an error if decoding a message into an object would parse an enormous quantity, or make too many values.
func Protobuf(data []byte, object any) error {
	return new(messages).check(data, reflect.TypeOf(object).Elem(), 0)
}

// messages counts the fields of nested messages.
type messages struct{ values int }

// check walks a message for a struct, or for an entry of a map.
func (m *messages) check(data []byte, t reflect.Type, depth int) error {
	if depth > maxDepth {
		return Shape{Depth: depth}.Check(MaxEntries)
	}
	for len(data) > 0 {
		number, wire, n := protowire.ConsumeField(data)
		if n < 0 {
			return apierrors.NewBadRequest(protowire.ParseError(n).Error())
		}
		field := data[:n]
		if data = data[n:]; wire != protowire.BytesType {
			continue
		}
		_, _, tag := protowire.ConsumeTag(field)
		content, _ := protowire.ConsumeBytes(field[tag:])
		if t == reflect.TypeFor[resource.Quantity]() && len(surplusDigits(content)) > 0 {
			return errQuantity()
		}
		inner := messageIn(t, number)
		if inner == nil {
			continue
		}
		if m.values++; m.values > maxValues {
			return errTooManyValues()
		}
		if err := m.check(content, inner, depth+1); err != nil {
			return err
		}
	}
	return nil
}

// messageIn returns the type of a field if it is a struct or a map, or a list of them, and otherwise nil.
func messageIn(t reflect.Type, number protowire.Number) (inner reflect.Type) {
	if t.Kind() == reflect.Map && number == 2 { // Field 1 is the key.
		inner = t.Elem()
	}
	for i := 0; t.Kind() == reflect.Struct && i < t.NumField() && inner == nil; i++ {
		_, options, _ := strings.Cut(t.Field(i).Tag.Get("protobuf"), ",") // bytes,NUMBER,opt,name=…
		if text, _, _ := strings.Cut(options, ","); text == strconv.Itoa(int(number)) {
			inner = t.Field(i).Type
		}
	}
	for inner != nil && (inner.Kind() == reflect.Pointer || inner.Kind() == reflect.Slice) {
		inner = inner.Elem()
	}
	if inner == nil || inner.Kind() != reflect.Struct && inner.Kind() != reflect.Map {
		return nil
	}
	return inner
}
