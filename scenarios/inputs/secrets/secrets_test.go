package secrets

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

const scenario = `
kind: Scenario
spec:
  steps:
  - kubectl: create secret generic pin --from-literal=pin=4711 --from-literal 'phrase=open sesame'
  - kubectl: [get pods, "patch secret/db -p '{\"stringData\": {\"token\": \"t0\"}}'"]
  - kubectl: "patch secret db --type json --patch '[{\"op\": \"add\", \"path\": \"/data/new\", \"value\": \"bjN3LXZhbHVl\"}]'"
  - kubectl: create configmap plain --from-literal=colour=ultramarine7
  - manifest: |
      kind: List
      items:
      - {kind: StatefulSet, metadata: {name: postgres}}
      - kind: Secret
        data: {user: cG9zdGdyZXM=}
        stringData:
          password: sunshine
          key: |
            -----BEGIN KEY-----
            MIIEvQIBADANBg
`

func TestValuesAreReplacedAndNamesStay(t *testing.T) {
	var s Set
	s.Scan(scenario)
	for text, want := range map[string]string{
		"--from-literal=pin=4711":             "--from-literal=pin=(redacted)",
		"pin: NDcxMQ==":                       "pin: (redacted)",
		"at revision 4711":                    "at revision 4711",
		"it says open sesame.":                "it says (redacted).",
		`{"token":"t0"}`:                      `{"token":"(redacted)"}`,
		"data.token is [116 48]":              "data.token is (redacted)",
		"string(s.data.password) is sunshine": "string(s.data.password) is (redacted)",
		"it is LS0tLS1CRUdJTiBLRV...":         "it is (redacted)...",
		"postgres://app:sunshine@db":          "postgres://app:(redacted)@db",
		"host t0":                             "host t0",
		"n3w-value, bjN3LXZhbHVl":             "(redacted), (redacted)",
		"colour=ultramarine7":                 "colour=ultramarine7",
		`x == 'sunshine'`:                     `x == '(redacted)'`,
		"get('StatefulSet', 'postgres')":      "get('StatefulSet', 'postgres')",
		"user: postgres, cG9zdGdyZXM=":        "user: (redacted), (redacted)",
		"    MIIEvQIBADANBg\n":                "    (redacted)\n",
	} {
		if got := s.Redact(text); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}

func TestNoValueSurvivesInItsSecret(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		value := rapid.StringMatching(`Q[ -~\né]{0,20}`).Draw(t, "value")
		quoted, err := json.Marshal(value)
		if err != nil {
			t.Fatal(err)
		}
		const form = `{"kind": "Secret", "stringData": {"a": %s}, "data": {"b": %q}}`
		manifest := fmt.Sprintf(form, quoted, base64.StdEncoding.EncodeToString([]byte(value)))
		var s Set
		s.Scan(manifest)
		if got := s.Redact(manifest); strings.Contains(got, "Q") || strings.Count(got, "(redacted)") < 2 {
			t.Fatalf("%s becomes %s", manifest, got)
		}
	})
}
