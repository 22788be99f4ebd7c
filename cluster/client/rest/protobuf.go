package rest

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// encode writes what form.response returns.
func (f form) encode(shown any) []byte {
	if f.media == mediaProtobuf {
		return inProtobuf(typed(shown))
	}
	data := encode(shown)
	if f.withoutStatus { // Quotes inside of strings are escaped, so this matches only a field.
		data = bytes.ReplaceAll(data, []byte(`,"status":{}`), nil)
	}
	if f.media != mediaYAML {
		return data
	}
	data, err := yaml.JSONToYAML(escapeForYAML(data))
	if err != nil {
		panic(fmt.Sprintf("rest: what was encoded as JSON is none: %v", err))
	}
	return data
}

// escapeForYAML escapes the characters that JSON allows in strings, but YAML parsers reject or read as line breaks.
func escapeForYAML(data []byte) []byte {
	escaped := make([]byte, 0, len(data))
	for _, r := range string(data) {
		if r >= 0x7f && r <= 0x9f || r == 0xfffe || r == 0xffff {
			escaped = fmt.Appendf(escaped, `\u%04x`, r)
		} else {
			escaped = utf8.AppendRune(escaped, r)
		}
	}
	return escaped
}

// inProtobuf encodes an object in its envelope, as apimachinery's serializer does, but with one pass for the size and without copies.
func inProtobuf(o runtime.Object) []byte {
	m, ok := o.(api.Message)
	if !ok {
		panic(fmt.Sprintf("rest: a %T cannot be encoded in protobuf", o))
	}
	const usualEnvelopeBytes = 128
	var kind runtime.TypeMeta
	kind.APIVersion, kind.Kind = o.GetObjectKind().GroupVersionKind().ToAPIVersionAndKind()
	size := m.Size()
	data := append(make([]byte, 0, size+usualEnvelopeBytes), protobufPrefix...)
	data = appendMessage(appendMessage(data, 1, &kind, kind.Size()), 2, m, size)
	return append(data, "\x1a\x00\x22\x00"...) // The fields contentEncoding and contentType are empty.
}

// appendMessage appends a field whose content has a certain size.
func appendMessage(data []byte, field protowire.Number, m api.Message, size int) []byte {
	data = protowire.AppendVarint(protowire.AppendTag(data, field, protowire.BytesType), uint64(size))
	data = slices.Grow(data, size)[:len(data)+size]
	if _, err := m.MarshalToSizedBuffer(data); err != nil {
		panic(fmt.Sprintf("rest: a %T cannot be encoded: %v", m, err))
	}
	return data
}

// typed makes a list of the API's own type of one that only JSON can show.
func typed(shown any) runtime.Object {
	l, ok := shown.(list)
	if !ok {
		return shown.(runtime.Object)
	}
	kind := schema.FromAPIVersionAndKind(l.APIVersion, l.Kind)
	var whole runtime.Object
	if kind.Kind == "PartialObjectMetadataList" {
		whole = &metav1.PartialObjectMetadataList{}
	} else {
		var err error
		if whole, err = api.Scheme.New(kind); err != nil {
			panic(fmt.Sprintf("rest: %v", err))
		}
	}
	items := make([]runtime.Object, len(l.Items))
	for i, o := range l.Items {
		items[i] = o
	}
	if err := meta.SetList(whole, items); err != nil {
		panic(fmt.Sprintf("rest: %v", err))
	}
	whole.(metav1.ListInterface).SetResourceVersion(l.Metadata.ResourceVersion)
	whole.(metav1.ListInterface).SetContinue(l.Metadata.Continue)
	whole.(metav1.ListInterface).SetRemainingItemCount(l.Metadata.RemainingItemCount)
	whole.GetObjectKind().SetGroupVersionKind(kind)
	return whole
}

// ofWatch is the Content-Type of a watch in this encoding.
func (m media) ofWatch() string {
	if m == mediaJSON {
		return string(m)
	}
	return string(m) + ";stream=watch"
}

// frame writes an event of a watch: a line of JSON, or four bytes of length and a message of protobuf.
func (f form) frame(t watch.EventType, object []byte) []byte {
	if f.media != mediaProtobuf {
		return slices.Concat([]byte(`{"type":"`+t+`","object":`), object, []byte("}\n"))
	}
	message := metav1.WatchEvent{Type: string(t), Object: runtime.RawExtension{Raw: object}}
	const lengthBytes = 4
	size := message.Size()
	data := make([]byte, lengthBytes+size)
	binary.BigEndian.PutUint32(data, uint32(size))
	if _, err := message.MarshalToSizedBuffer(data); err != nil {
		panic(fmt.Sprintf("rest: a frame cannot be encoded: %v", err))
	}
	return data
}
