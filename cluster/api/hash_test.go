package api

import (
	"bufio"
	"bytes"
	"encoding/json"
	"os"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/fauxkube/fauxkube/cluster/recordings"
)

// recordedMinor is the version of the recorded control planes.
const recordedMinor = 36

// TestTemplateHashEqualsRecordedNames recomputes the hash in the name of every ReplicaSet that the recorded control
// planes created.
func TestTemplateHashEqualsRecordedNames(t *testing.T) {
	seen := 0
	for _, name := range recordings.Names() {
		eachRecord(t, name, func(verb, uri string, body []byte) {
			if verb != "create" || !hasSuffix(uri, "/replicasets") {
				return
			}
			seen++
			checkTemplateHash(t, body)
		})
	}
	if seen == 0 {
		t.Fatal("the recordings hold no ReplicaSet")
	}
}

func checkTemplateHash(t *testing.T, body []byte) {
	t.Helper()
	obj, _, err := Decode(body)
	if err != nil {
		t.Fatal(err)
	}
	rs := Items[*replicaSet]([]Object{obj})[0]
	want := rs.Labels["pod-template-hash"]
	template := rs.Spec.Template
	template.Labels = Without(template.Labels, "pod-template-hash")
	if got := TemplateHash(&template, nil, recordedMinor); got != want {
		t.Errorf("%s: hash %s, want %s", rs.Name, got, want)
	}
}

func eachRecord(t *testing.T, recording string, fn func(verb, uri string, body []byte)) {
	t.Helper()
	files, err := recordings.Files(recording)
	if err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(bytes.NewReader(files["audit.jsonl"]))
	lines.Buffer(nil, 1<<24)
	for lines.Scan() {
		var rec struct {
			Verb, URI string
			Req       json.RawMessage
		}
		if err := json.Unmarshal(lines.Bytes(), &rec); err != nil {
			t.Fatal(err)
		}
		fn(rec.Verb, rec.URI, rec.Req)
	}
}

// The real controller manager gets 1500m from the API server, whatever the manifest said.
func TestTemplateHashIgnoresTheSpellingOfQuantities(t *testing.T) {
	hash := func(cpu string) string {
		requests := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu)}
		container := corev1.Container{Name: "c", Resources: corev1.ResourceRequirements{Requests: requests}}
		return TemplateHash(&corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{container}}}, nil, DefaultMinor)
	}
	if hash("1.5") != hash("1500m") || hash("1.5") == hash("1600m") {
		t.Errorf("1.5 has the hash %s, 1500m has %s, and 1600m has %s", hash("1.5"), hash("1500m"), hash("1600m"))
	}
}

// The hashes were taken with the types of k8s.io/api v0.36.8, v0.37.4 and v0.38.0. The template has types to which these add fields.
func TestTemplateHashFollowsTheVersion(t *testing.T) {
	data, err := os.ReadFile("testdata/template.json")
	if err != nil {
		t.Fatal(err)
	}
	var template corev1.PodTemplateSpec
	if err := json.Unmarshal(data, &template); err != nil {
		t.Fatal(err)
	}
	for minor, want := range map[int]string{36: "847f459599", 37: "79b9456b79", 38: "7ddd648b5"} {
		if got := TemplateHash(&template, nil, minor); got != want {
			t.Errorf("v1.%d: hash %s, want %s", minor, got, want)
		}
	}
}
