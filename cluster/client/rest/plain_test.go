package rest

import (
	"bytes"
	"strings"
	"testing"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/apimachinery/pkg/watch"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func widgets() *api.Resource {
	d := &apiextensionsv1.CustomResourceDefinition{Spec: apiextensionsv1.CustomResourceDefinitionSpec{
		Group: "example.com", Names: apiextensionsv1.CustomResourceDefinitionNames{Plural: "widgets", Kind: "Widget"},
		Versions: []apiextensionsv1.CustomResourceDefinitionVersion{{Name: "v1", Served: true, Storage: true}},
	}}
	d.Name, d.Status.AcceptedNames = "widgets.example.com", d.Spec.Names
	table := api.NewTable()
	table.Expect(d)
	return table.ForKind("example.com/v1", "Widget")
}

func TestPlainBodiesAreReadAsOthersAre(t *testing.T) {
	meta := metav1.ObjectMeta{Name: "a", ManagedFields: []metav1.ManagedFieldsEntry{{FieldsV1: metav1.NewFieldsV1(`{"f:spec":{}}`)}}}
	bodies := map[*api.Resource][]byte{
		api.Leases: inProtobuf(form{}.object(&coordinationv1.Lease{ObjectMeta: meta, Spec: coordinationv1.LeaseSpec{HolderIdentity: new("a")}})),
		api.Events: inProtobuf(form{}.object(&corev1.Event{ObjectMeta: meta, Count: 2})),
		widgets():  []byte(`{"kind":"Widget","apiVersion":"example.com/v1","metadata":{"name":"a","labels":{"a":"b"}},"spec":{"a":[1,"b"]}}`),
	}
	for resource, body := range bodies {
		r := &api.Request{Verb: api.VerbUpdate, Resource: resource}
		if readPlain(r, body) == nil {
			t.Fatalf("a usual %s is not plain", resource.Kind)
		}
		rapid.Check(t, func(t *rapid.T) {
			for range 20 {
				changed := bytes.Clone(body)
				changed[rapid.IntRange(0, len(body)-1).Draw(t, "at")] = rapid.SampledFrom([]byte("\x00\x01\x0a\x12\xffaN1{}\",")).Draw(t, "byte")
				got := readPlain(r, changed)
				if got == nil {
					continue
				}
				want, warnings, err := decodeObject(r, "", changed)
				if refused := checkBody(r, "", changed); refused != nil || err != nil || len(warnings) > 0 || !api.EqualObjects(got, want) {
					t.Fatalf("%q: got %v, want %v, %v, %v and %v", changed, got, want, warnings, err, refused)
				}
			}
		})
	}
}

func TestProtobufIsWrittenAsByUpstream(t *testing.T) {
	for _, length := range []int{0, 100, 200, 20_000} {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: strings.Repeat("a", length)}}
		for _, o := range []runtime.Object{form{}.object(pod), partial(pod), typed(form{}.collection(api.Pods, &api.List{Items: []api.Object{pod}})), &metav1.Status{}} {
			object, err := runtime.Encode(protobuf.NewSerializer(api.Scheme, api.Scheme), o)
			if got := inProtobuf(o); err != nil || !bytes.Equal(got, object) {
				t.Errorf("got %q, want %q and %v", got, object, err)
			}
			var frame bytes.Buffer
			message := &metav1.WatchEvent{Type: string(watch.Added), Object: runtime.RawExtension{Raw: object}}
			err = protobuf.NewRawSerializer(api.Scheme, api.Scheme).Encode(message, protobuf.LengthDelimitedFramer.NewFrameWriter(&frame))
			if got := (form{media: mediaProtobuf}).frame(watch.Added, inProtobuf(o)); err != nil || !bytes.Equal(got, frame.Bytes()) {
				t.Errorf("got %q, want %q and %v", got, &frame, err)
			}
		}
	}
}
