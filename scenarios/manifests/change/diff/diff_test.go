package diff

import (
	"slices"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/reports"
)

func document(t *testing.T, kind, text string) Document {
	t.Helper()
	d := Document{Ref: reports.Ref{Kind: kind, Name: "web"}}
	if err := yaml.Unmarshal([]byte(text), &d.Content); err != nil {
		t.Fatal(err)
	}
	return d
}

func TestChangedFieldsHideSecrets(t *testing.T) {
	const hidden = "(redacted)"
	container := func(fields string) string { return "spec: {containers: [{name: web, " + fields + "}]}" }
	secret := document(t, "Secret", "stringData: {domain: Private-Domain-1}")
	secret.Ref.Name = "variables"
	for _, c := range []struct {
		kind, old, present string
		want               Field
	}{
		{"Pod", container("image: a"), container("image: b"), Field{"spec.containers[web].image", "a", "b", ""}},
		{"Pod", container("image: a"), container("image: Private-Domain-1/a"), Field{"spec.containers[web].image", "a", hidden + "/a", ""}},
		{"Pod", container(""), container("args: [--key, hunter2]"), Field{"spec.containers[web].args", "", "[" + hidden + "]", "args"}},
		{
			"Pod", container("env: [{name: KEY, value: hunter1}]"), container("env: [{name: KEY, value: hunter2}]"),
			Field{"spec.containers[web].env[KEY].value", hidden, hidden, "KEY"},
		},
		{"Secret", "stringData: {pin: '12'}", "stringData: {pin: 'true'}", Field{"stringData.pin", hidden, hidden, "pin"}},
		{"HelmRelease", "spec: {values: {pin: 123456}}", "spec: {values: {pin: hunter2}}", Field{"spec.values.pin", hidden, hidden, ""}},
		{"OCIRepository", "spec: {ref: {tag: 1.0.0}}", "spec: {ref: {tag: 2.0.0}}", Field{"spec.ref.tag", "1.0.0", "2.0.0", ""}},
		{"Service", "spec: {ports: [{port: 80}]}", "spec: {ports: [{port: 81}]}", Field{"spec.ports[0].port", "80", "81", ""}},
		{"Widget", "steps: [{name: a}, {name: b}]", "steps: [{name: b}, {name: a}]", Field{"steps", "[{…}]", "[{…}]", ""}},
	} {
		rows := Compare([]Document{secret, document(t, c.kind, c.old)}, []Document{secret, document(t, c.kind, c.present)})
		if len(rows) != 1 {
			t.Fatalf("%s: %d rows", c.present, len(rows))
		}
		if !slices.Equal(rows[0].Fields, []Field{c.want}) {
			t.Errorf("%s: got %q, want %q", c.present, rows[0].Fields, c.want)
		}
	}
}

func TestFilesThatNoTargetReads(t *testing.T) {
	const noRow = "no row"
	for _, c := range []struct{ path, present, want string }{
		{"README.md", "apiVersion: v1", noRow},
		{"main.go", "package main", noRow},
		{".github/workflows/test.yaml", "a: 2", noRow},
		{"mkdocs.yml", "a: 2", noRow},
		{"tests/drain.yaml", "apiVersion: fauxkube.dev/v1alpha1", noRow},
		{".deploy/web.yaml", "apiVersion: v1", NotRead},
		{"apps/.overrides.yaml", "a: 2", NotRead},
		{"values-prod.yaml", "a: 2", NotRead},
		{"environments/prod.yaml", "a: 2", NotRead},
		{"environments/prod.yaml", "{a: 1} # a comment", ""},
	} {
		got := noRow
		if row := (Edit{Path: c.path, Old: []byte("a: 1"), Present: []byte(c.present)}).Row(false); row != nil {
			got = row.NotJudged
		}
		if got != c.want {
			t.Errorf("%s with %q: got %q, want %q", c.path, c.present, got, c.want)
		}
	}
}

func TestChangesWhoseHarmNoRunShows(t *testing.T) {
	container := func(fields string) string { return "spec: {containers: [{name: web, " + fields + "}]}" }
	limit := func(amount string) string { return container("resources: {limits: {memory: " + amount + "}}") }
	probe := func(fields string) string { return container("livenessProbe: {" + fields + "}") }
	mount := func(path string) string { return container("volumeMounts: [{name: data, mountPath: " + path + "}]") }
	ofPods := func(metadata string) string { return "spec: {template: {metadata: {" + metadata + "}}}" }
	for _, c := range []struct{ kind, old, present, want string }{
		{"Pod", limit("1Gi"), limit("512Mi"), "limits.memory: 512Mi"},
		{"Pod", limit("512Mi"), limit("1Gi"), ""},
		{"Pod", container(""), limit("1Gi"), "limits.memory: 1Gi"},
		{"Pod", limit("1Gi"), container(""), ""},
		{"Pod", probe("initialDelaySeconds: 60"), probe("initialDelaySeconds: 5"), "livenessProbe.initialDelaySeconds: 5"},
		{"Pod", probe("initialDelaySeconds: 5"), probe("initialDelaySeconds: 60"), ""},
		{"Pod", probe("timeoutSeconds: 5, periodSeconds: 9"), probe("periodSeconds: 9"), "livenessProbe.timeoutSeconds 5 is removed"},
		{"Pod", probe("timeoutSeconds: 5"), probe("timeoutSeconds: 5, failureThreshold: 1"), "livenessProbe.failureThreshold: 1"},
		{"Pod", probe("timeoutSeconds: 5"), probe("timeoutSeconds: 9"), ""},
		{"Pod", mount("/data"), mount("/data, subPath: db"), "subPath: db"},
		{"Pod", mount("/data"), mount("/var/data"), "mountPath: /var/data"},
		{"Pod", container(""), mount("/data"), "mountPath: /data"},
		{"Pod", "spec: {volumes: [{name: a, nfs: {path: /a}}]}", "spec: {volumes: [{name: a, nfs: {path: /b}}]}", "nfs.path: (redacted)"},
		{"Pod", "spec: {}", "spec: {hostNetwork: true}", "hostNetwork: true"},
		{"Service", "spec: {type: LoadBalancer}", "spec: {type: ClusterIP}", "type: ClusterIP"},
		{"Service", "spec: {type: ClusterIP}", "spec: {type: NodePort}", ""},
		{"Deployment", ofPods("labels: {app: a}"), ofPods("labels: {app: a, mesh.io/inject: 'true'}"), "mesh.io/inject: (redacted)"},
		{"Deployment", ofPods("labels: {app: a}"), ofPods("labels: {app: a, tier: b, app.kubernetes.io/version: v2}"), ""},
		{"Deployment", ofPods("annotations: {checksum/config: a}"), ofPods("annotations: {checksum/config: b}"), ""},
		{"Deployment", ofPods("annotations: {a: b, mesh.io/on: 'true'}"), ofPods("annotations: {a: b}"),
			"mesh.io/on (redacted) is removed"},
		{"Ingress", "spec: {ingressClassName: a}", "spec: {ingressClassName: b}", "ingressClassName: b"},
	} {
		d := &Diff{Objects: Compare([]Document{document(t, c.kind, c.old)}, []Document{document(t, c.kind, c.present)})}
		want := ""
		if c.want != "" {
			want = d.Objects[0].Ref.String() + " (" + c.want + ")"
		}
		if got := (gap{nameOf: nameOfUntested}).describe(d); got != want {
			t.Errorf("%s to %s: got %q, want %q", c.old, c.present, got, want)
		}
	}
}
