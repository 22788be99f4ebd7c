package secrets

import (
	"strings"
	"testing"
)

func TestStandInsHaveTheLengthOfTheirValues(t *testing.T) {
	const other = "{kind: ConfigMap,   data: {k: secret}}\n"
	for _, c := range []struct{ text, want string }{
		{"{kind: Secret, stringData: {a: Dummy, b: Dummy, c: Dummy2}}", `{a: "xxxx0", b: "xxxx0", c: "xxxxx2"}`},
		{"kind: Secret\ndata: {a: RHVtbXk=}\n---\n" + other, "data: {a: \"eHh4eDA=\"}\n---\n" + other},
		{`{kind: List, items: [{kind: Secret, stringData: {a: '{"Dummy": 1}'}}]}`, `{a: "{          }"}`},
		{"steps:\n- kubectl: apply -f -\n  manifest: '{kind: Secret, stringData: {a: Dummy}}'", `{a: "xxxx0"}`},
		{"steps: [{kubectl: [create secret generic db --from-literal k=Dummy -n a]}]", "--from-literal 'k=xxxx0' -n a"},
		{"steps:\n- kubectl: >-\n    patch secret db -p '{\"stringData\": {\"k\": \"Dummy\"}}'", `{"stringData": {"k": "xxxx0"}}`},
		{"steps:\n- kubectl: >-\n    patch secret/db --type=json -p '[{op: add, path: /data/k, value: RHVtbXk=}]'", `"eHh4eDA="`},
		{"kind: Secret\ndata:\n  a: RHVtbXk= # Dummy\n", `a: "eHh4eDA="`},
		{"{kind: Secret, stringData: {<<: {a: Dummy}}}", `{a: "xxxx0"}`},
		{`{"kind": "Secret", "stringData": {"a": "Dummy\/"}}`, `"xxxxx0"`},
		{`{kind: Secret, metadata: {annotations: {kapp.k14s.io/original: '{"a":"Dummy"}'}}}`, "{           }"},
		{other, other},
	} {
		got := StandIns{}.Replace(c.text)
		if !strings.Contains(got, c.want) || strings.Contains(got, "Dummy") || strings.Contains(got, "RHVtbXk") {
			t.Errorf("%s\nbecomes\n%s\nwant it to have %s", c.text, got, c.want)
		}
	}
}
