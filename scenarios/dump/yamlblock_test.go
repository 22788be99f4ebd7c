package dump

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"pgregory.net/rapid"
	"sigs.k8s.io/yaml"
)

func TestBlockConverterAgreesWithTheLibrary(t *testing.T) {
	words := rapid.SampledFrom([]string{
		"a", "name", "y", "No", "null", "~", "", " ", "1", "007", "0x1f", "1e3", "1_000", "1.5", "1.2.3", "10.0.0.1", "100m", "12:30", "2026-01-02", "2026-01-02T03:04:05Z",
		"0a0a0a0a-1111-2222-3333-444444444444", ":", ": ", " #", "#", "-", "- ", "--flag", "/path", "\n", "\n\n", "\t", `"`, "'", `\`, "{}", "[a]", "|", "*", "&", "é", "<<a",
		strings.Repeat("long text ", 12),
	})
	text := rapid.Map(rapid.SliceOfN(words, 1, 3), func(parts []string) string { return strings.Join(parts, "") })
	var tree func(depth int) *rapid.Generator[any]
	tree = func(depth int) *rapid.Generator[any] {
		scalar := rapid.OneOf(text.AsAny(), text.AsAny(), rapid.Int32().AsAny(), rapid.Bool().AsAny(), rapid.Just[any](nil))
		if depth == 0 {
			return scalar
		}
		inner, key := tree(depth-1), rapid.OneOf(rapid.StringMatching("[a-z]{1,3}"), text)
		return rapid.OneOf(scalar, rapid.SliceOfN(inner, 0, 3).AsAny(), rapid.MapOfN(key, inner, 0, 4).AsAny())
	}
	documents := rapid.MapOfN(rapid.StringMatching("[a-z]{3}"), tree(3), 1, 5)
	var c blockConverter
	rapid.Check(t, func(t *rapid.T) {
		document, err := yaml.Marshal(documents.Draw(t, "document"))
		if err != nil {
			t.Skip()
		}
		var got, want any
		converted, err := c.toJSON(document)
		if err == nil {
			err = json.Unmarshal(converted, &got)
		}
		if wantErr := yaml.Unmarshal(document, &want); (err == nil) != (wantErr == nil) || !reflect.DeepEqual(got, want) {
			t.Fatalf("%s\ngot  %s, %v\nwant %v, %v", document, converted, err, want, wantErr)
		}
	})
}

func TestBlockConverterKeepsTheOrderOfUsualYAML(t *testing.T) {
	// The library sorts keys, so this order shows that it has not seen the whole text.
	got, err := new(blockConverter).toJSON([]byte("- z: 100m\n  managedFields:\n  - apiVersion: v1\n    f: {}\n  m: |\n    text\n  a:\n  - k: v\n  - 5\n"))
	if want := `[{"z":"100m","managedFields":null,"m":"text\n","a":[{"k":"v"},5]}]`; string(got) != want || err != nil {
		t.Errorf("got %s, %v", got, err)
	}
}
