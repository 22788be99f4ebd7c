package stages

import (
	"fmt"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/kubelet/internal/typedjson"
)

func TestATemplateGetsAllThatItCanReach(t *testing.T) {
	pod := recordings(t)[0].object(t)
	for _, source := range []string{
		``, `{{ . }}`, `{{ $ }}`, `{{ .spec.nodeName }}{{ .spec }}`, `{{ .spec }}{{ .spec.nodeName }}`, `{{ .metadata.labels.app }}`, `{{ .spec.no.such }}`,
		`{{ .spec.containers.name }}`, `{{ (.spec).nodeName }}`, `{{ index . "status" | toJson }}`, `{{ $o := . }}{{ $o.status }}`,
		`{{ if .spec.nodeName }}{{ .status }}{{ end }}`, `{{ with .spec }}{{ .nodeName }}{{ $.status.phase }}{{ end }}`,
		`{{ with .none }}{{ else with .status }}{{ .phase }}{{ end }}`, `{{ range .none }}{{ else }}{{ .status }}{{ end }}`,
		`{{ range .spec.containers }}{{ . }}{{ len $ }}{{ end }}`, `{{ $_ := set .metadata "a" "b" }}{{ .metadata.a }}`,
		`{{ define "a" }}{{ $.phase }}{{ end }}{{ template "a" .status }}{{ template "a" }}`, `{{ block "b" . }}{{ .spec }}{{ end }}`,
	} {
		parsed, err := parseTemplate(source)
		if err != nil {
			t.Fatal(err)
		}
		got, err := NewRenderer(&recordedEnv{}).execute(parsed, pod)
		parsed.reads.Add(nil)
		if want, wantErr := NewRenderer(&recordedEnv{}).execute(parsed, pod); string(got) != string(want) || fmt.Sprint(err) != fmt.Sprint(wantErr) {
			t.Errorf("%s: got %s, %v; want %s, %v", source, got, err, want, wantErr)
		}
	}
}

func TestATemplateGetsNoOtherFields(t *testing.T) {
	parsed, err := parseTemplate(`{{ with .status.phase }}{{ . }}{{ end }}`)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := typedjson.Generic(recordings(t)[0].object(t), &parsed.reads); fmt.Sprint(got) != "map[status:map[phase:Pending]]" {
		t.Errorf("got %v, %v", got, err)
	}
}
