package kubectl

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func TestSharedDefinitionsAreDecodedLikeOtherObjects(t *testing.T) {
	const start = "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n"
	schema := func(text string) string {
		return "spec: {versions: [{name: v1, schema: {openAPIV3Schema: " + text + "}}]}"
	}
	for _, rest := range []string{
		`metadata: {name: a, namespace: b, creationTimestamp: "2020-01-01T01:00:00+01:00"}`,
		schema(`{maximum: 1e21, minimum: 0.5, maxItems: 2147483647, default: {a: 1.0, b: [null, yes, "<é>"]}, description: "a\nb"}`),
		schema(`{maxItems: 1.5}`),
		schema(`{unknown: 1}`),
	} {
		var raw map[string]any
		if err := yaml.Unmarshal([]byte(start+rest), &raw); err != nil {
			t.Fatal(err)
		}
		want, err := decode(raw, "", false, api.NewTable())
		got := readDefinition(start + rest)
		if (got == nil) != (err != nil) {
			t.Fatalf("%s: got %v, and decode has the error %v", rest, got, err)
		}
		if got == nil {
			continue
		}
		if diff := cmp.Diff(want.object, api.Object(got.object)) + cmp.Diff(string(want.encoded()), string(got.encoded)); diff != "" {
			t.Errorf("%s: %s", rest, diff)
		}
	}
}
