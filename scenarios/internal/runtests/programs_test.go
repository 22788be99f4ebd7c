package runtests_test

import (
	"fmt"
	"path"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

// webhook is a server that needs a Secret, and a Job whose service account may do with Secrets what verb says.
func webhook(verb string) string {
	return `
apiVersion: v1
kind: ServiceAccount
metadata: {name: certgen}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: certgen}
rules: [{apiGroups: [""], resources: [secrets], verbs: [` + verb + `]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: certgen}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: certgen}
subjects: [{kind: ServiceAccount, name: certgen}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: certgen}
spec: {template: {spec: {serviceAccountName: certgen, restartPolicy: Never, containers: [{name: c, image: "certgen:1"}]}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: webhook}
spec:
  selector: {matchLabels: {app: webhook}}
  template:
    metadata: {labels: {app: webhook}}
    spec:
      containers:
      - {name: c, image: "webhook:1", env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: login, key: password}}}]}
      volumes: [{name: cert, secret: {secretName: webhook-cert, items: [{key: tls.crt, path: cert}]}}]
`
}

// A Secret that a Job of the same manifests may create is there once the Job has run, and the report says that this was assumed.
func TestSecretsThatProgramsCreate(t *testing.T) {
	// The last Job cannot create the Secret, since it needs it itself.
	for verb, held := range map[string]bool{"create": true, "get": false, "create, get": false} {
		text := webhook(verb)
		if verb == "create, get" {
			text = strings.Replace(text, `image: "certgen:1"`, `image: "certgen:1", envFrom: [{secretRef: {name: login}}]`, 1)
		}
		s, err := scenarios.FromManifests([]string{"a.yaml"}, manifests.Options{
			AcceptInactive: []string{"Role", "RoleBinding"}, Read: func(string) ([]byte, error) { return []byte(text), nil },
		})
		if err != nil {
			t.Fatal(err)
		}
		r := runScenario(t, s, scenarios.Options{Seed: 1})
		if r.Held() != held {
			t.Errorf("%s: held is %v: %q", verb, r.Held(), messages(r))
		}
		if assumed := foundIn(r.Notes, "assumed that a program creates these secrets, which no manifest has: default/login, default/webhook-cert"); assumed != held {
			t.Errorf("%s: notes %q", verb, r.Notes)
		}
		if !held && !foundIn(messages(r), `secret "webhook-cert" not found`) {
			t.Errorf("%s: found %q", verb, messages(r))
		}
	}
}

// An operator that may create Secrets does not create what an application beside it lacks, unless something names the Secret.
func TestSecretsThatOperatorsDoNotCreate(t *testing.T) {
	operator := strings.Replace(webhook("create"), `apiVersion: batch/v1
kind: Job
metadata: {name: certgen}
spec: {template: {spec: {serviceAccountName: certgen, restartPolicy: Never, containers: [{name: c, image: "certgen:1"}]}}}`, `apiVersion: apps/v1
kind: Deployment
metadata: {name: operator}
spec:
  selector: {matchLabels: {app: operator}}
  template: {metadata: {labels: {app: operator}}, spec: {serviceAccountName: certgen, containers: [{name: c, image: "operator:1", args: []}]}}`, 1)
	const role = "resources: [secrets], verbs: [create]}"
	for _, c := range []struct{ name, text, missing string }{
		{"nothing names them", operator, "default/login, default/webhook-cert"},
		{"a part of a word is no name", strings.Replace(operator, "args: []", "args: [--login-page=webhook-cert-manager]", 1), "default/login, default/webhook-cert"},
		{"an argument names one", strings.Replace(operator, "args: []", "args: [--secret=webhook-cert]", 1), "default/login"},
		{
			"an argument and a Role name them",
			strings.Replace(strings.Replace(operator, "args: []", "args: [--secret=webhook-cert]", 1), role, role+", {apiGroups: [''], resources: [secrets], resourceNames: [login], verbs: [get]}", 1), "",
		},
		{
			"a file names one", strings.Replace(operator, "args: []}]", "args: []}], volumes: [{name: v, configMap: {name: config}}]", 1) +
				"---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: config}, data: {c.json: '{\"secretName\": \"webhook-cert\"}'}}\n", "default/login",
		},
		{
			"a Job that names another", strings.Replace(webhook("create"), `image: "certgen:1"`, `image: "certgen:1", args: [--secret-name=webhook-crt]`, 1),
			"default/login, default/webhook-cert",
		},
		{"a Job that names one", strings.Replace(webhook("create"), `image: "certgen:1"`, `image: "certgen:1", args: [--secret=webhook-cert]`, 1), "default/login"},
	} {
		s, err := scenarios.FromManifests([]string{"a.yaml"}, manifests.Options{
			AcceptInactive: []string{"Role", "RoleBinding"}, Read: func(string) ([]byte, error) { return []byte(c.text), nil },
		})
		if err != nil {
			t.Fatal(err)
		}
		r := runScenario(t, s, scenarios.Options{Seed: 1})
		if r.Held() != (c.missing == "") || !r.Held() && !foundIn(messages(r), fmt.Sprintf("secret %q not found", path.Base(c.missing))) {
			t.Errorf("%s: held is %v: %q", c.name, r.Held(), messages(r))
		}
		note := "no manifest has these secrets: " + c.missing + "; service account certgen may create secrets, but nothing says that it creates these"
		if foundIn(r.Notes, note) != (c.missing != "") {
			t.Errorf("%s: notes %q", c.name, r.Notes)
		}
	}
}

// What public manifests contain: each must be accepted, refused or reported as a real cluster would.
func TestPublicManifests(t *testing.T) {
	const set = `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  replicas: 2
  selector: {matchLabels: {app: db}}
  template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: "db:1", ports: [{name: sql, containerPort: 5432}]}]}}
`
	service := func(selector, ports string) string {
		return "---\napiVersion: v1\nkind: Service\nmetadata: {name: one}\nspec: {selector: {app: db" + selector + "}, ports: [" + ports + "]}\n"
	}
	autoscaler := func(version, target string) string {
		return "---\n{apiVersion: " + version + ", kind: HorizontalPodAutoscaler, metadata: {name: db}, spec: {maxReplicas: 3, " + target +
			"scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: db}}}\n"
	}
	robot := func(rule string) string {
		return `---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: robot}}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: robot}, rules: [{apiGroups: [""], resources: [` + strings.Replace(rule, ",", "],", 1) + `}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: robot}, roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: robot}, subjects: [{kind: ServiceAccount, name: robot}]}
`
	}
	for _, c := range []struct{ name, text, refused, finding, note string }{
		{name: "a Service for one pod of a StatefulSet", text: set + service(", statefulset.kubernetes.io/pod-name: db-1", "{port: 5432}")},
		{
			name: "a Service for a pod that the StatefulSet does not have", text: set + service(", statefulset.kubernetes.io/pod-name: db-2", "{port: 5432}"),
			finding: "it can have no endpoint",
		},
		{
			name: "a port that only other configurations have", text: set + service("", "{name: sql, port: 1, targetPort: sql}, {name: tls, port: 2, targetPort: tls}"),
			note: "port 2 can have no endpoint",
		},
		{
			name: "a claim that waits for a driver",
			text: strings.Replace(set, "spec:\n", `spec:
  volumeClaimTemplates: [{metadata: {name: data}, spec: {storageClassName: fast, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
`, 1) + "---\n{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: fast}, provisioner: example.com/disk}\n",
			finding: "pod default/db-0: waits for claim default/data-db-0 to be bound; the simulated cluster has no CSI driver disk.example.com",
		},
		{
			name: "a claim whose class came late",
			text: "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {storageClassName: fast, accessModes: [ReadWriteOnce], " +
				"resources: {requests: {storage: 1Gi}}}}\n---\n" + set + "---\n{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: fast}, provisioner: example.com/disk}\n",
			finding: "the simulated cluster has no CSI driver disk.example.com",
		},
		{
			name: "a claim that waits for a driver that is not well known",
			text: strings.Replace(set, "spec:\n", `spec:
  volumeClaimTemplates: [{metadata: {name: data}, spec: {storageClassName: fast, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]
`, 1) + "---\n{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: fast}, provisioner: csi.example.com}\n",
			finding: "pod default/db-0: waits for claim default/data-db-0 to be bound; the simulated cluster has no CSI driver csi.example.com: name it in spec.cluster.csiDrivers, or with --csi-drivers",
		},
		{
			name: "pods without DNS names", text: set,
			note: "statefulset default/db: its pods have no DNS names such as db-0.db, since there is no Service db, which spec.serviceName names",
		},
		{
			name: "an autoscaler of nothing",
			text: strings.Replace(set, "replicas: 2", "replicas: 0", 1) + autoscaler("autoscaling/v1", "minReplicas: 2, "),
			note: "horizontalpodautoscaler default/db: it is switched off, and no pod runs, since statefulset db has spec.replicas: 0",
		},
		{
			name: "pods of an operator", text: anyPod + "\n---\n{apiVersion: example.com/v1, kind: Database, metadata: {name: db}}\n" + service("", "{port: 5432}"),
			finding: "its pods may come from a controller of skipped objects (Database), which --accept-unready service/default/one accepts",
		},
		{
			name:    "a label that a program gives the pod that leads",
			text:    strings.Replace(set, "containers:", "serviceAccountName: robot, containers:", 1) + service(", role: leader", "{port: 5432}") + robot("pods, verbs: [get, patch]"),
			finding: "a program may label its pods, as service account robot is allowed to, which --accept-unready service/default/one accepts: no pod",
		},
		{
			name:    "a label that no program may give",
			text:    strings.Replace(set, "containers:", "serviceAccountName: robot, containers:", 1) + service(", role: leader", "{port: 5432}") + robot("pods, verbs: [get]"),
			finding: "service default/one: it can have no endpoint: no pod and no pod template in its namespace has the labels app=db,role=leader",
		},
		{
			name: "a definition that apply cannot store",
			text: set + "---\n{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: apps.example.com}, spec: {group: example.com, scope: Cluster, " +
				"names: {plural: apps, kind: App}, versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, description: " +
				strings.Repeat("x", 262144) + "}}}]}}\n",
			note: "customresourcedefinition apps.example.com is too long for kubectl apply without --server-side",
		},
		{
			name: "a version that was removed", text: strings.Replace(set, "apps/v1", "apps/v1beta2", 1),
			refused: `no matches for kind "StatefulSet" in version "apps/v1beta2": the simulated cluster serves it as apps/v1`,
		},
		{
			name: "an autoscaler of v1",
			text: strings.Replace(set, `image: "db:1"`, `image: "db:1", resources: {requests: {cpu: 1m}}`, 1) +
				autoscaler("autoscaling/v1", "targetCPUUtilizationPercentage: 50, "),
		},
		{
			name: "an autoscaler that can't know a share", text: set + autoscaler("autoscaling/v1", "targetCPUUtilizationPercentage: 50, "),
			finding: "FailedGetResourceMetric: failed to get cpu utilization: missing request for cpu in container db of Pod db-0",
		},
		{name: "a field of v1 in v2", text: set + autoscaler("autoscaling/v2", "targetCPUUtilizationPercentage: 50, "), refused: "unknown field"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, err := scenarios.FromManifests([]string{"a.yaml"}, manifests.Options{
				SkipUnknownKinds: true, AcceptInactive: []string{"Role", "RoleBinding"}, Read: func(string) ([]byte, error) { return []byte(c.text), nil },
			})
			if err != nil || c.refused != "" {
				if c.refused == "" || err == nil || !strings.Contains(err.Error(), c.refused) {
					t.Errorf("got error %v, want %q", err, c.refused)
				}
				return
			}
			r := runScenario(t, s, scenarios.Options{Seed: 1})
			if r.Held() != (c.finding == "") || c.finding != "" && !foundIn(messages(r), c.finding) {
				t.Errorf("found %q, want %q", messages(r), c.finding)
			}
			if c.note != "" && !foundIn(r.Notes, c.note) {
				t.Errorf("notes %q, want %q", r.Notes, c.note)
			}
		})
	}
}
