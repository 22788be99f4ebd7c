package scenarios_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
)

func TestManifestsGetTimeWhileTheyMakeProgress(t *testing.T) {
	for _, c := range []struct {
		name, kind           string
		replicas, delay, cpu int
		within               time.Duration
		want                 reports.Verdict
		minute               int
	}{
		{"three slow pods", "StatefulSet", 3, 240, 0, 0, reports.Held, 12},
		{"ten slow pods", "StatefulSet", 10, 240, 0, 0, reports.Held, 41},
		{"an explicit deadline", "StatefulSet", 3, 240, 0, 10 * time.Minute, reports.Failed, 10},
		{"the deadline of a Deployment", "Deployment", 1, 900, 0, 0, reports.Failed, 10},
		{"no progress", "StatefulSet", 1, 0, 1000, 0, reports.Failed, 10},
		{"a start after the overall limit", "StatefulSet", 1, 30000, 0, 0, reports.Failed, 10},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, err := scenarios.FromManifests([]string{"-"}, scenarios.ManifestOptions{Within: c.within, Stdin: fmt.Appendf(nil, `
apiVersion: apps/v1
kind: %s
metadata: {name: web}
spec:
  replicas: %d
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: web
        image: web:1
        ports: [{containerPort: 80}]
        readinessProbe: {httpGet: {port: 80}, initialDelaySeconds: %d}
        resources: {requests: {cpu: %d}}
`, c.kind, c.replicas, c.delay, c.cpu)})
			if err != nil {
				t.Fatal(err)
			}
			r := runScenario(t, s, scenarios.Options{Seed: 1})
			if e := r.Expectations[0]; e.Verdict != c.want || e.At == nil || int(*e.At/60) > c.minute || c.want == reports.Held && len(r.Findings()) > 0 {
				t.Errorf("want %s by simulated minute %d, got %+v, %+v", c.want, c.minute, e, r.Findings())
			}
		})
	}
}
