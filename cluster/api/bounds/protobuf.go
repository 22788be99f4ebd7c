package bounds

import (
	"reflect"
	"strconv"
	"strings"
	"sync"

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
	fields := messagesIn(t)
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
		inner := fields[number]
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

// knownMessages has the results of messagesIn.
var knownMessages sync.Map //sim:allow syncmap the results depend only on the type

// messagesIn returns the types of the fields that are structs or maps, or lists of them, by their numbers.
func messagesIn(t reflect.Type) map[protowire.Number]reflect.Type {
	if known, ok := knownMessages.Load(t); ok {
		return known.(map[protowire.Number]reflect.Type)
	}
	fields := map[protowire.Number]reflect.Type{}
	add := func(number int, inner reflect.Type) {
		for inner.Kind() == reflect.Pointer || inner.Kind() == reflect.Slice {
			inner = inner.Elem()
		}
		if inner.Kind() == reflect.Struct || inner.Kind() == reflect.Map {
			fields[protowire.Number(number)] = inner
		}
	}
	if t.Kind() == reflect.Map {
		add(2, t.Elem()) // Field 1 is the key.
	}
	for i := 0; t.Kind() == reflect.Struct && i < t.NumField(); i++ {
		_, options, _ := strings.Cut(t.Field(i).Tag.Get("protobuf"), ",") // bytes,NUMBER,opt,name=…
		text, _, _ := strings.Cut(options, ",")
		if number, err := strconv.Atoi(text); err == nil && fields[protowire.Number(number)] == nil {
			add(number, t.Field(i).Type)
		}
	}
	knownMessages.Store(t, fields)
	return fields
}
