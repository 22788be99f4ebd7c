package plainjson

import (
	"reflect"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/yaml"
	"pgregory.net/rapid"
	kjson "sigs.k8s.io/json"
)

var (
	values = rapid.SampledFrom([]string{
		`1`, `-7`, `-0`, `+1`, `01`, `1.0`, `1e3`, `9223372036854775808`, `"1"`, `"yes"`, `"a: b #c"`, `"\/"`, `"\u003c\u0085\n\t\"\\"`, `"\u00e"`, `"\x41"`,
		`"\ud83d\ude00"`, `"ä"`, `null`, `true`, `[]`, `{}`, `[1,{"<<":{"a":2}}]`, `{"a":"}\""}`, `{"b":{"b":{}}}`, `[1,]`, `{"a":1,}`, ` 1`, `truefalse`,
	})
	keys = rapid.SampledFrom([]string{"a", "b", "b", "", "1", "~", "<<", `\u0062`, strings.Repeat("k", 1100)})
)

func drawJSON(t *rapid.T) []byte {
	var fields []string
	for range rapid.IntRange(0, 3).Draw(t, "fields") {
		fields = append(fields, `"`+keys.Draw(t, "key")+`":`+values.Draw(t, "value"))
	}
	text := "{" + strings.Join(fields, ",") + "}"
	switch at := rapid.IntRange(0, len(text)-1).Draw(t, "at"); rapid.IntRange(0, 5).Draw(t, "damage") {
	case 3:
		text = text[:at]
	case 4:
		text = text[:at] + text[at+1:]
	case 5:
		text += text[at:]
	}
	return []byte(text)
}

func TestWhatIsAcceptedIsReadAsByTheCompleteDecoders(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		for range 50 {
			data := drawJSON(t)
			var fromJSON, fromYAML map[string]any
			repeated, err := kjson.UnmarshalStrict(data, &fromJSON)
			got := Decode(data)
			if got != nil && (err != nil || len(repeated) > 0 || !reflect.DeepEqual(got, fromJSON)) {
				t.Fatalf("%s: got %#v, want %#v, %v and %v", data, got, fromJSON, repeated, err)
			}
			if err := yaml.UnmarshalStrict(data, &fromYAML); got != nil && (err != nil || !reflect.DeepEqual(got, fromYAML)) {
				t.Fatalf("%s: got %#v, want %#v and %v", data, got, fromYAML, err)
			}
			var field map[string]any
			rest, raw := DecodeExcept(data, "b")
			if wrong, errRaw := kjson.UnmarshalStrict([]byte(raw), &field); errRaw == nil && len(wrong) == 0 {
				if rest["b"] = field; err != nil || len(repeated) > 0 || !reflect.DeepEqual(rest, fromJSON) {
					t.Fatalf("%s: got %#v with %s, want %#v, %v and %v", data, rest, raw, fromJSON, repeated, err)
				}
			}
		}
	})
}

func TestUsualBodiesAreAccepted(t *testing.T) {
	data := []byte(`{"metadata":{"name":"}"},"status":{"message":"\"a\" \u003e 1","counts":[2,null]}}` + "\n")
	if rest, raw := DecodeExcept(data, "metadata"); len(Decode(data)) != 2 || len(rest) != 1 || raw != `{"name":"}"}` {
		t.Errorf("got %v, and %v with %s", Decode(data), rest, raw)
	}
	if deep := strings.Repeat(`{"a":`, 100) + "1" + strings.Repeat("}", 100); Decode([]byte(deep)) != nil {
		t.Error("the depth has no limit")
	}
}
