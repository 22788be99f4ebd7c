package runtests_test

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
)

func TestProbesThatPassOnlyByAssumptionAreNamed(t *testing.T) {
	const sleeps = "command: [sleep, infinity], readinessProbe: {httpGet: {port: 80}}"
	for container, want := range map[string]string{
		`livenessProbe: {exec: {command: [sh, -c, "false || exit 1"]}}`: "probes with scripts",
		`livenessProbe: {exec: {command: [sh, -c, "exit 0"]}}`:          "",
		"livenessProbe: {exec: {command: [pg_isready]}}":                "",
		"readinessProbe: {httpGet: {port: 80}}":                         "",
		sleeps:                                                          "listen at no port",
		sleeps + "}, {name: d, image: b":                                "",
	} {
		r := run(t, small+`  steps:
  - kubectl: apply -f -
    manifest: '{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: c, image: a, `+container+`}]}}'
`, scenarios.Options{Seed: 1})
		note, warns := noteOf(r, "script-not-judged")
		if r.Held() == (container == sleeps) || warns != (want != "") || !strings.Contains(note.Message, want) {
			t.Errorf("%s: found %q and noted %q, want %q", container, messages(r), note.Message, want)
		}
	}
}

func TestLossesBehindAnUnknownHookAreNotJudged(t *testing.T) {
	const unknown = "if false; then sleep 10; fi"
	for _, c := range []struct{ script, rollAt, want string }{
		{unknown, "65s", "requests; its losses are not judged"},
		{unknown, "3m", "lost 0 of"},
		{"sleep 10", "65s", "lost 0 of"},
	} {
		r := run(t, small+`  steps:
  - kubectl: [apply -f -, expose deployment web --port=80 --type=LoadBalancer, rollout status deployment/web]
    manifest: '{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}}, template: {
      metadata: {labels: {app: web}}, spec: {containers: [{name: c, image: web, readinessProbe: {tcpSocket: {port: 80}},
      lifecycle: {preStop: {exec: {command: [sh, -c, "`+c.script+`"]}}}}]}}}}'
  - {at: 1m, requests: {url: 'http://web.default/', rate: 10, for: 40s}}
  - {at: `+c.rollAt+`, kubectl: rollout restart deployment/web}
`, scenarios.Options{Seed: 1})
		if text := r.Traffic[0].String(); !r.Held() || !strings.Contains(text, c.want) {
			t.Errorf("%+v: found %q, and the result is %q", c, messages(r), text)
		}
	}
}
