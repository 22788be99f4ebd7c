package freetext

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestPrintedObjectsLoseTheirFreeText(t *testing.T) {
	long := "MadeUp" + strings.Repeat("x", 200)
	pod := &corev1.Pod{}
	pod.Annotations = map[string]string{"example.com/settings": long, "example.com/login": "user\tMadeUpToo"}
	pod.Spec.Containers = []corev1.Container{{Name: "web", Env: []corev1.EnvVar{{Name: "LOGIN", Value: `Made"Up`}}}}
	for text, want := range map[string]string{
		"Name: web\n  LOGIN: Made\"Up":          "Name: web\n  LOGIN: (redacted)",
		"Name: web\n  " + long[:138] + "...":    "Name: web\n  (redacted)",
		`[{"name":"LOGIN","value":"Made\"Up"}]`: `[{"name":"LOGIN","value":"(redacted)"}]`,
		"Attributes: key=" + long[:100] + "...": "Attributes: key=(redacted)",
		"LOGIN: user    MadeUpToo":              "LOGIN: (redacted)    (redacted)",
		"web waits...":                          "web waits...",
		`Made"Up`:                               `Made"Up`,
	} {
		var q Quotes
		q.AddPrinted(text, pod)
		if got := q.Hide(text); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}

func TestUnusualManifestsLoseTheirFreeText(t *testing.T) {
	for _, text := range []string{
		"{apiVersion: v1, kind: ConfigMapList, items: [{metadata: {name: a}, data: {login: MadeUp}}]}",
		"apiVersion: v1\nkind: ConfigMap\ndata: {login: MadeUp",
	} {
		if got := MaskManifests(text); strings.Contains(got, "MadeUp") {
			t.Errorf("%q becomes %q", text, got)
		}
	}
	const expression = "get('Pod', 'a').apiVersion == 'v1' ? 1 : 2"
	if got := MaskManifests(expression); got != expression {
		t.Errorf("%q becomes %q", expression, got)
	}
}
