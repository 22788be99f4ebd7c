package rest

import (
	"bytes"
	"fmt"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// encode writes what form.response returns.
func (f form) encode(shown any) []byte {
	switch f.media {
	case mediaYAML:
		data, err := yaml.JSONToYAML(escapeForYAML(encode(shown)))
		if err != nil {
			panic(fmt.Sprintf("rest: what was encoded as JSON is none: %v", err))
		}
		return data
	case mediaProtobuf:
		return inProtobuf(protobuf.NewSerializer(api.Scheme, api.Scheme), typed(shown))
	}
	return encode(shown)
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

// inProtobuf encodes with one of package protobuf's serializers.
func inProtobuf(s runtime.Encoder, o runtime.Object) []byte {
	var b bytes.Buffer
	if err := s.Encode(o, &b); err != nil {
		panic(fmt.Sprintf("rest: a %T cannot be encoded: %v", o, err))
	}
	return b.Bytes()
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
func (f form) frame(e event) []byte {
	if f.media != mediaProtobuf {
		return append(encode(e), '\n')
	}
	object := inProtobuf(protobuf.NewSerializer(api.Scheme, api.Scheme), e.Object.(runtime.Object))
	message := &metav1.WatchEvent{Type: string(e.Type), Object: runtime.RawExtension{Raw: object}}
	var b bytes.Buffer
	raw := inProtobuf(protobuf.NewRawSerializer(api.Scheme, api.Scheme), message)
	if _, err := protobuf.LengthDelimitedFramer.NewFrameWriter(&b).Write(raw); err != nil {
		panic(fmt.Sprintf("rest: a frame cannot be written to memory: %v", err))
	}
	return b.Bytes()
}
