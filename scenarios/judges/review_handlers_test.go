package judges

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func TestHandlersThatMayNotWorkAreReported(t *testing.T) {
	const unsplit, file, script = "cannot start", "looks for a file", "has a script"
	for handlers, want := range map[string]string{
		`readinessProbe: {exec: {command: ["curl -f http://localhost:8080/ready"]}}`: unsplit,
		`livenessProbe: {exec: {command: ["/bin/cat /tmp/healthy"]}}`:                unsplit,
		`lifecycle: {preStop: {exec: {command: ["sleep 5"]}}}`:                       unsplit,
		`livenessProbe: {exec: {command: ["/opt/my app/check"]}}`:                    script,
		`lifecycle: {postStart: {httpGet: {port: 9090}}}`:                            "port 9090, used by its postStart hook",
		`lifecycle: {preStop: {httpGet: {port: 15000}}}`:                             "",
		`lifecycle: {preStop: {httpGet: {host: example.com, port: 9090}}}`:           "",
		`readinessProbe: {exec: {command: [curl, "http://localhost:9090/"]}}`:        "port 9090, used by its readinessProbe",
		`readinessProbe: {exec: {command: [wget, "http://localhost/ready"]}}`:        "port 80,",
		`readinessProbe: {exec: {command: [curl, "localhost:8080"]}}`:                "",
		`readinessProbe: {grpc: {port: 9090}}`:                                       "port 9090,",
		`readinessProbe: {exec: {command: [cat, /tmp/healthy]}}`:                     file,
		`readinessProbe: {exec: {command: [test, -f, /conf/ready]}}`:                 "",
	} {
		var spec corev1.PodSpec
		if err := yaml.UnmarshalStrict([]byte(`{volumes: [{name: conf, configMap: {name: conf}}], containers: [
  {name: c, ports: [{containerPort: 8080}], volumeMounts: [{name: conf, mountPath: /conf}], `+handlers+`},
  {name: proxy, ports: [{containerPort: 15000}]}]}`), &spec); err != nil {
			t.Fatal(err)
		}
		c := &spec.Containers[0]
		got := unsplitCommand(c)
		for _, n := range assumedPorts(&spec, c) {
			got += n.Message
		}
		var j ScriptsJudge
		j.readProbe(&spec, c, c.ReadinessProbe, false)
		j.readProbe(&spec, c, c.LivenessProbe, false)
		got += strings.Repeat(file, len(j.probedByFile)) + strings.Repeat(script, len(j.probedByScript))
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", handlers, got, want)
		}
	}
}
