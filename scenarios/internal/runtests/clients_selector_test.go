package runtests_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

func TestRunWarnsOfAServiceThatSelectsWorkers(t *testing.T) {
	const port = "{name: http, containerPort: 8080}"
	const deployment = `apiVersion: apps/v1
kind: Deployment
metadata: {name: %[1]s}
spec: {selector: {matchLabels: {part: %[1]s}}, template: {metadata: {labels: {app: ml, part: %[1]s}}, spec: {containers: [{name: main, image: "ml:1", ports: [%[2]s]}]}}}
---
`
	for _, c := range []struct {
		server, worker, target string
		warns                  bool
	}{
		{port, "", "8080", true},
		{port, "{containerPort: 9090}", "8080", true},
		{port, port, "8080", false},
		{port, "", "http", false},
		{"", "", "8080", false},
	} {
		file := filepath.Join(t.TempDir(), "ml.yaml")
		must(t, os.WriteFile(file, []byte(fmt.Sprintf(deployment, "server", c.server)+fmt.Sprintf(deployment, "worker", c.worker)+
			"apiVersion: v1\nkind: Service\nmetadata: {name: ml}\nspec: {selector: {app: ml}, ports: [{port: 80, targetPort: "+c.target+"}]}"), 0o600))
		s, err := scenarios.FromManifests([]string{file}, manifests.Options{})
		must(t, err)
		report, err := scenarios.Run(t.Context(), s, scenarios.Options{Seed: 1, NoExperiments: true})
		must(t, err)
		notes := report.AllNotes()
		i := slices.IndexFunc(notes, func(n reports.Note) bool { return n.Code == "selects-other-pods" })
		if (i >= 0) != c.warns || c.warns && !strings.Contains(notes[i].Message, "deployment default/worker") {
			t.Errorf("%+v: got %v", c, report.Notes)
		}
	}
}
