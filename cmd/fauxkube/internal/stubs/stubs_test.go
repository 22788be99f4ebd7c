package stubs_test

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cmd/fauxkube/internal/stubs"
	"github.com/fauxkube/fauxkube/reports"
)

const (
	head     = "apiVersion: v1\nkind: Secret\n"
	metadata = "metadata: {name: db, annotations: {fauxkube.dev/stub: 'true'}}"
	secret   = head + metadata + "\n"
	wanted   = head + "metadata: {name: db, namespace: default}\nstringData: {user: ''}\n"
)

func TestOnlyTextIsInserted(t *testing.T) {
	other := strings.Replace(secret, "db", "other", 1)
	crlf := func(text string) string { return strings.ReplaceAll(text, "\n", "\r\n") }
	for name, c := range map[string]struct{ before, after string }{
		"the key is there": {before: secret + "data: {user: YQ==}\n", after: secret + "data: {user: YQ==}\n"},
		"another object":   {before: other + "# mine", after: other + "# mine\n---\n" + wanted},
		"only a comment":   {before: "# mine\n", after: "# mine\n---\n" + wanted},
		"a block": {
			before: secret + "stringData: # mine\n    # about a\n    a: b\n---\n" + other,
			after:  secret + "stringData: # mine\n    \"user\": \"\"\n    # about a\n    a: b\n---\n" + other,
		},
		"CRLF":           {before: crlf(secret + "stringData:\n  a: b\n"), after: crlf(secret + "stringData:\n  \"user\": \"\"\n  a: b\n")},
		"a flow":         {before: secret + "stringData: {a: b}\n", after: secret + "stringData: {\"user\": \"\", a: b}\n"},
		"an empty flow":  {before: secret + "stringData: {}\n", after: secret + "stringData: {\"user\": \"\"}\n"},
		"an empty field": {before: secret + "stringData:", after: secret + "stringData:\n  \"user\": \"\"\n"},
		"no field":       {before: secret, after: head + "stringData:\n  \"user\": \"\"\n" + metadata + "\n"},
		"all in a flow": {
			before: "{kind: Secret, " + metadata + "}",
			after:  "{stringData: {\"user\": \"\"}, kind: Secret, " + metadata + "}",
		},
	} {
		f, err := stubs.Parse([]byte(c.before), "")
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for attempt := range 2 {
			changed, err := f.Add(&reports.Missing{Stubs: wanted})
			if err != nil || f.Text() != c.after || changed != (attempt == 0 && c.before != c.after) {
				t.Errorf("%s, attempt %d: got %v, %v, and\n%s", name, attempt, changed, err, f.Text())
			}
		}
	}
}

func TestAKeyThatCannotBeAddedChangesNothing(t *testing.T) {
	const text = secret + "stringData: null\n"
	f, err := stubs.Parse([]byte(text), "")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.Add(&reports.Missing{Stubs: wanted}); err == nil || f.Text() != text {
		t.Errorf("got %v, and\n%s", err, f.Text())
	}
}

func TestOtherFilesAreRefused(t *testing.T) {
	for _, text := range []string{wanted, "replicas: 3\n", "some notes\n", "a: [", "\xff\xfea\x00"} {
		if _, err := stubs.Parse([]byte(text), ""); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}
