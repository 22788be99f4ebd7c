package dump

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	kjson "sigs.k8s.io/json"
	"sigs.k8s.io/randfill"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func TestTypedDecoderAgreesWithTheLibrary(t *testing.T) {
	at := time.Date(2026, 1, 2, 3, 4, 5, 6000, time.FixedZone("", 3600))
	fill := randfill.NewWithSeed(1).NilChance(0.1).NumElements(0, 2).Funcs(
		func(q *resource.Quantity, c randfill.Continue) {
			*q = *resource.NewMilliQuantity(c.Int63n(1e6), resource.DecimalSI)
		},
		func(v *intstr.IntOrString, c randfill.Continue) { *v = intstr.Parse([]string{"5", "25%"}[c.Intn(2)]) },
		func(t *metav1.Time, _ randfill.Continue) { t.Time = at },
		func(t *metav1.MicroTime, _ randfill.Continue) { t.Time = at },
		func(f *metav1.FieldsV1, _ randfill.Continue) { _ = f.UnmarshalJSON([]byte("{}")) },
		func(r *runtime.RawExtension, _ randfill.Continue) { r.Raw = []byte(`{"a":[1]}`) },
		func(s *apiextensionsv1.JSONSchemaProps, _ randfill.Continue) {
			s.Maximum, s.Items = new(1.5), &apiextensionsv1.JSONSchemaPropsOrArray{Schema: &apiextensionsv1.JSONSchemaProps{Type: "string"}}
		})
	var d typedDecoder
	for _, r := range api.Resources() {
		for range 5 {
			o, got, want := r.New(), r.New(), r.New()
			fill.Fill(o)
			text, err := json.Marshal(o)
			if err != nil {
				t.Fatal(err)
			}
			if err := kjson.UnmarshalCaseSensitivePreserveInts(text, want); err != nil {
				t.Fatal(err)
			}
			if api.NormaliseTimes(want); !d.decode(text, got) || !reflect.DeepEqual(got, want) {
				t.Fatalf("%s: %s\ngot  %v\nwant %v", r, text, got, want)
			}
		}
	}
	for _, text := range []string{`{"spec":[]}`, `{"spec":{"priority":1.5}}`, `{"spec":{"priority":3000000000}}`, `{"x":tru}`, `{"kind":"a"`, `{"kind":"\x"}`, `{}x`, `{"kind":"a",}`} {
		if d.decode([]byte(text), new(corev1.Pod)) {
			t.Errorf("%s is accepted", text)
		}
	}
}
