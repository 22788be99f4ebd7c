package kubectl

import (
	"fmt"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
)

func TestNewerKindsAndFieldsNeedTheirVersion(t *testing.T) {
	const (
		rule  = `{apiVersion: resource.k8s.io/v1, kind: DeviceTaintRule, metadata: {name: r}}`
		job   = `{apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {podFailurePolicy: {rules: [{name: a, action: Ignore}]}}}`
		typo  = `{apiVersion: batch/v1, kind: Job, metadata: {name: j}, spec: {podFailurePolicy: {rules: [{nome: a, action: Ignore}]}}}`
		slice = `{apiVersion: resource.k8s.io/v1, kind: ResourceSlice, metadata: {name: s},
			spec: {sharedCounters: [{counters: {memory: {value: 1, consumptionPolicy: {}}}}]}}`
	)
	for _, c := range []struct {
		text      string
		minor     int
		note, err string
	}{
		{text: rule, minor: 36, err: "requires Kubernetes v1.37"},
		{text: rule, note: "left out, because its kind is not simulated: devicetaintrule/r"},
		{text: rule, minor: 38, note: "left out"},
		{text: job, minor: 36, err: "requires Kubernetes v1.38"},
		{text: job, err: "requires Kubernetes v1.38"},
		{text: job, minor: 38, note: "spec.podFailurePolicy.rules.name"},
		{text: slice, minor: 38, note: "spec.sharedCounters.counters.memory.consumptionPolicy"},
		{text: typo, minor: 38, err: "unknown field"},
		{text: typo, minor: 40, err: "knows the fields of Kubernetes up to v1.38"},
	} {
		note := ""
		files := Files{Minor: c.minor, Noted: func(notes ...reports.Note) { note = notes[0].Message }}
		_, err := ParseManifests("m.yaml", []byte(c.text), "default", false, files)
		if (err == nil) != (c.err == "") || !strings.Contains(fmt.Sprint(err), c.err) || !strings.Contains(note, c.note) {
			t.Errorf("%+v: got the note %q and the error %v", c, note, err)
		}
	}
}
