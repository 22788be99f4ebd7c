package gitops

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
)

func objectFrom(t *testing.T, text string) Object {
	t.Helper()
	objects, err := Parse(folders.File{Data: []byte(text)}, true)
	if err != nil {
		t.Fatal(err)
	}
	return objects[0]
}

func TestOnlyOptionsOutsideOfTheTablesAreNamed(t *testing.T) {
	for _, c := range []struct{ kind, spec, annotation, want string }{
		{Application, "syncPolicy: {automated: {selfHeal: true}}", syncOptions + ": 'Prune=confirm, Validate=false'", ""},
		{Application, "source: {kustomize: {version: v5}}", "link.argocd.argoproj.io/site: x", ""},
		{Application, "", syncOptions + ": Prune=later", "Prune=later"},
		{Application, "", argoPrefix + "token: secret", argoPrefix + "token"},
		{Application, "syncPolicy: {automated: {pause: true}}", "", "spec.syncPolicy.automated.pause"},
		{Kustomization, "serviceAccountName: a", fluxPrefix + "ssa: Merge", ""},
		{Kustomization, "", syncOptions + ": Prune=later", ""},
		{Kustomization, "", fluxPrefix + "ssa: Once", fluxPrefix + "ssa: Once"},
		{Kustomization, "ignore: [{paths: [/data]}]", "", "spec.ignore"},
		{HelmRelease, "test: {enable: true}, upgrade: {force: false}", "helm.toolkit.fluxcd.io/driftDetection: disabled", ""},
		{HelmRelease, "upgrade: {preserveValues: true}", "", "spec.upgrade.preserveValues"},
	} {
		u := &Unit{Object: objectFrom(t, "kind: "+c.kind+"\nspec: {"+c.spec+"}")}
		names := append(u.UnknownOptions(), u.UnknownOptionsOf(objectFrom(t, "metadata: {annotations: {"+c.annotation+"}}"))...)
		if got := strings.Join(names, ", "); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestIgnoredFieldsKeepTheirLiveValues(t *testing.T) {
	live, wanted := objectFrom(t, "a/b: 1\nl: [{x: 1}, {x: 1}]"), objectFrom(t, "c: 2\nl: [{x: 2}, {x: 2}]")
	for _, c := range []struct {
		field  IgnoredField
		want   string
		partly bool
	}{
		{field: fieldOfPointer("a~1b"), want: `{"a/b":1,"c":2,"l":[{"x":2},{"x":2}]}`},
		{field: fieldOfPointer("l/1/x"), want: `{"c":2,"l":[{"x":2},{"x":1}]}`},
		{field: fieldOfPointer("d/e"), want: `{"c":2,"l":[{"x":2},{"x":2}]}`},
		{field: fieldOfQuery(`.["c"]`), want: `{"l":[{"x":2},{"x":2}]}`},
		{field: fieldOfQuery(".l[]?.x"), want: `{"c":2,"l":[{"x":1},{"x":1}]}`},
		{field: fieldOfQuery(".l[] | select(.x == 1)"), want: `{"c":2,"l":[{"x":1},{"x":1}]}`, partly: true},
	} {
		if got := string(encode(c.field.Restore(live.Object, wanted.Object))); got != c.want || c.field.Partly != c.partly {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
