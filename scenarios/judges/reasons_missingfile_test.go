package judges_test

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/scenarios/judges"
)

func TestAMissingFileNamesWhoCanWriteIt(t *testing.T) {
	var pod corev1.Pod
	err := yaml.Unmarshal([]byte(`spec:
  initContainers: [{name: copy, image: copier, volumeMounts: [{name: shared, mountPath: /to}]}]
  containers:
  - name: main
    image: operator
    workingDir: /data
    volumeMounts:
    - {name: shared, mountPath: /data, subPath: part}
    - {name: own, mountPath: /own}
    - {name: sealed, mountPath: /sealed, readOnly: true}
    - {name: settings, mountPath: /settings}
  volumes: [{name: settings, configMap: {name: settings}}]`), &pod)
	if err != nil {
		t.Fatal(err)
	}
	for file, want := range map[string]string{
		"/data/a":     `{"copier": {writes: {"/to/part/a": TEXT}}}`,
		"a":           `{"copier": {writes: {"/to/part/a": TEXT}}}`,
		"/own/a":      `{"operator": {writes: {"/own/a": TEXT}}}`,
		"/etc/a":      `{"operator": {writes: {"/etc/a": TEXT}}}`,
		"/sealed/a":   "add an init container",
		"/settings/a": "has no such key",
	} {
		if got := judges.MissingFile(&pod, "main", `{"error":"open `+file+`: no such file or directory"}`); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", file, got, want)
		}
	}
	if got := judges.MissingFile(&pod, "main", "open /data/a: permission denied"); got != "" {
		t.Errorf("another error gets the advice %q", got)
	}
}
