package kustomize

import (
	"strings"
	"testing"
)

func TestErrorsNameTheMistakeWithoutValues(t *testing.T) {
	const (
		secret = "{apiVersion: v1, kind: Secret, metadata: {name: login}, stringData: {key: Dummy}}"
		used   = "resources: [secret.yaml]\n"
		add    = `'[{"op": "add", "path": "/a/b", "value": "Dummy"}]'`
		source = used + "replacements: [{targets: [{select: {kind: Secret}}], source: {kind: Secret, fieldPath: stringData."
	)
	edited := func(old, text string) string { return strings.Replace(secret, old, text, 1) }
	for _, c := range []struct{ text, file, want string }{
		{text: "secretGenerator:\n- {name: a, literals: [a=Dummy, Dummy2]}", want: ":2: secretGenerator[0].literals[1]: "},
		{text: "configMapGenerator: [{name: a, literals: [=Dummy]}]", want: ":1: configMapGenerator[0].literals[0]: "},
		{text: "secretGenerator: [{name: a, <<: {literals: [a=Dummy, b]}}]", want: "expected key=value"},
		{text: "secretGenerator: [{name: a, literals: [a=Dummy, a=Dummy]}]", want: "repeats the key"},
		{text: "secretGenerator: [{name: a, literals: [a=Dummy], behavior: merge}]", want: "cannot merge or replace"},
		{text: used + "secretGenerator: [{name: login, literals: [a=Dummy]}]", want: "must be merge or replace"},
		{text: "secretGenerator: [{name: a, literals: [*Dummy]}]", want: "anchor"},
		{text: "secretGenerator: [{name: a, literals: [a: Dummy]}]", want: "literals"},
		{text: "secretGenerator: [{name: a, literals: [a=Dummy], envs: [gone]}]", want: "gone"},
		{text: "secretGenerator: [{name: a, envs: [file]}]", file: "a=Dummy\xff", want: "line (redacted) has invalid utf8"},
		{text: "generators: [file]", want: "expected key=value",
			file: "{apiVersion: builtin, kind: SecretGenerator, metadata: {name: a}, literals: [Dummy]}"},
		{text: "generators: ['literals: [a=Dummy']", want: ":1: generators[0]: "},
		{text: "patchesStrategicMerge: ['data: {a: Dummy']", want: ":1: patchesStrategicMerge[0]: "},
		{text: "patchesStrategicMerge: ['" + secret + "', gone]", want: "gone"},
		{text: "patches: [{patch: 'data: {a: Dummy'}]", want: "unable to parse"},
		{text: "patches: [{path: file, patch: '" + secret + "'}]", want: "at the same time"},
		{text: "patches: [{patch: " + add + "}]", want: "must specify a target"},
		{text: used + "patches: [{target: {kind: Secret}, patch: " + add + "}]", want: "/a/b"},
		{text: "patchesJson6902: [{target: {name: a}, patch: '[Dummy'}]", want: "decoding"},
		{text: source + "key, options: {delimiter: x, index: 3}}}]", want: "out of bounds"},
		{text: source + "key.more}}]", want: "wrong node kind"},
		{text: "resources: [file]", file: edited("name: login", "annotations: {a: Dummy}"), want: "missing metadata.name"},
		{text: "resources: [file]", file: edited("Dummy", "*Dummy"), want: "anchor"},
		{text: "resources: [file]", file: edited("Dummy", "!!int Dummy"), want: "cannot decode"},
		{text: "resources: [file]", file: edited("Dummy", "{{Dummy}}"), want: "map key"},
		{text: "resources: [file]", file: edited("Dummy", "Dummy, key: Dummy"), want: "already defined"},
		{text: "resources: [file]", file: edited("Dummy", "Dummy, a: .nan"), want: "unsupported value"},
		{text: "secretGenerator: [{name: a, envs: [a=Dummy]}]", want: ":1: secretGenerator[0].envs[0]: "},
		{text: "secretGenerator: [{name: a, files: [a=file, b=Dummy]}]", want: ":1: secretGenerator[0].files[1]: "},
		{text: `patches: [{path: "data:\n  a: Dummy"}]`, want: ":1: patches[0]: "},
		{text: "namespace: a\nresources: [file, secret.yaml]", file: edited("login", "login, namespace: b"), want: "Secret login"},
	} {
		for kind, root := range map[string]string{"Kustomization": "resources: [a]", "Component": "components: [a]"} {
			_, err := Build(memory(map[string]string{
				"kustomization.yaml": root, "a/kustomization.yaml": c.text + "\nkind: " + kind, "a/secret.yaml": secret, "a/file": c.file,
			}), ".")
			if err == nil || strings.Contains(err.Error(), "Dummy") || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s with %s %s: got %v, want %q", kind, c.text, c.file, err, c.want)
			}
		}
	}
}
