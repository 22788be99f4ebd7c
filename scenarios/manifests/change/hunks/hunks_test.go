package hunks

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

const scenario = `kind: Scenario
spec:
  cluster: {images: {web: {startup: 1s, size: 1Gi}}}
  steps:
  - name: up
    manifest: |
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        replicas: 2
        minReadySeconds: 1
        template:
          spec:
            containers:
            - name: web
              env: [{name: PIN, value: "1234"}]
              readinessProbe: {periodSeconds: 5, tcpSocket: {port: 80}}
`

func TestHunksNameTheirFields(t *testing.T) {
	const probe = "              readinessProbe: {periodSeconds: 5, tcpSocket: {port: 80}}\n"
	for _, c := range []struct{ edits, want []string }{
		{[]string{"1s", "20s"}, []string{"3: spec.cluster.images.web.startup changed from 1s to 20s"}},
		{[]string{"1s", "20s", "1Gi", "2Gi"}, []string{
			"3: spec.cluster.images.web.startup changed from 1s to 20s",
			"3: spec.cluster.images.web.size changed from 1Gi to 2Gi",
		}},
		{
			[]string{"        replicas: 2\n", "", "minReadySeconds: 1\n", "minReadySeconds: 1 # Note\n        replicas:   5\n"},
			[]string{"12: spec.replicas of deployment/web changed from 2 to 5"},
		},
		{[]string{"1234", "4321"}, []string{"17: containers[web].env[PIN].value of deployment/web changed"}},
		{[]string{probe, ""}, []string{"17: containers[web].readinessProbe of deployment/web was removed"}},
		{[]string{"replicas: 2\n", "replicas: 3\n        paused: true\n", "Seconds: 1", "Seconds: 9"}, []string{
			"11: spec.replicas of deployment/web changed from 2 to 3",
			"12: spec.paused of deployment/web was added",
			"13: spec.minReadySeconds of deployment/web changed from 1 to 9",
		}},
	} {
		present := strings.NewReplacer(c.edits...).Replace(scenario)
		f := Compare([]byte(scenario), []byte(present))
		var got []string
		for _, h := range f.Hunks {
			got = append(got, fmt.Sprintf("%d: %s %s", h.Line, h.Field, h.Change))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%q: got %q, want %q", c.edits, got, c.want)
		}
		if string(f.Without(func(int) bool { return true })) != scenario || string(f.Without(func(int) bool { return false })) != present {
			t.Errorf("%q: undoing all hunks or none does not give the two versions", c.edits)
		}
	}
}

func TestNeighbouringLinesAreUndoneSeparately(t *testing.T) {
	f := Compare([]byte("a: 1\nb: {{ .x }}\n"), []byte("a: 2\nb: {{ .y }}\n"))
	if got := string(f.Without(func(i int) bool { return i == 1 })); got != "a: 2\nb: {{ .x }}\n" {
		t.Errorf("got %q", got)
	}
}

func TestFieldsOnOneLineAreUndoneSeparately(t *testing.T) {
	f := Compare([]byte("a: {b: 1, c: on}\n"), []byte("a: {c: off, b: 2}\n"))
	if got := string(f.Without(func(i int) bool { return i == 0 })); got != "a:\n    c: on\n    b: 2\n" {
		t.Errorf("got %q", got)
	}
}

func TestFieldsThatAreAddedToATemplateHaveTheirOwnHunks(t *testing.T) {
	const old = "spec:\n  {{- include \"x\" . }}\n  a: 1\n"
	var got []string
	for _, h := range Compare([]byte(old), []byte(old+"  b: 2\n  c:\n  - d: 3\n  e: 4\n")).Hunks {
		got = append(got, fmt.Sprintf("%d: %s", h.Line, h.Field))
	}
	if want := []string{"4: b", "5: c", "7: e"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAMovedObjectHasOnlyItsEdits(t *testing.T) {
	object := func(name string, replicas int) string {
		return fmt.Sprintf("apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: %s}\nspec:\n  replicas: %d\n", name, replicas)
	}
	file := func(objects ...string) []byte { return []byte(strings.Join(objects, "---\n")) }
	old := file(object("a", 1), object("b", 1))
	const edit = "spec.replicas of deployment/b changed from 1 to 2"
	for name, c := range map[string]struct {
		files []Versions
		want  []string
	}{
		"renamed":   {[]Versions{{Old: old}, {Present: file(object("a", 1), object("b", 2))}}, []string{"1:11: " + edit}},
		"reordered": {[]Versions{{old, file(object("b", 2), object("a", 1))}}, []string{"0:5: " + edit}},
		"split":     {[]Versions{{old, file(object("a", 1))}, {Present: file(object("b", 2))}}, []string{"1:5: " + edit}},
		"removed":   {[]Versions{{Old: old}, {Present: file(object("b", 2))}}, []string{"0:1: deployment/a was removed", "1:5: " + edit}},
	} {
		var got []string
		for i, text := range FollowMoves(c.files) {
			for _, h := range Compare(text, c.files[i].Present).Hunks {
				got = append(got, fmt.Sprintf("%d:%d: %s %s", i, h.Line, h.Field, h.Change))
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
