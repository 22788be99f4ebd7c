//go:build linux

package programs_test

import (
	"os"
	"path/filepath"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/planning/compose"
)

func writeFile(t *testing.T, text string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "objects.yaml")
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

func TestNoSecretIsAssumedForAControllerThatRuns(t *testing.T) {
	needInside(t)
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "serving"}}
	args := "post, 20s" + posting(t, "/api/v1/namespaces/default/secrets", runtime.ContentTypeJSON, secret)
	s, err := scenarios.FromManifests([]string{writeFile(t, `
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: certify}
rules: [{apiGroups: [""], resources: [secrets], verbs: [create]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: certify}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: certify}
subjects: [{kind: ServiceAccount, name: default}]
---
{apiVersion: v1, kind: Pod, metadata: {name: operator},
  spec: {containers: [{name: c, image: "test/inside:v1", args: [`+args+`], env: [{name: SECRET, value: serving}]}]}}
---
{apiVersion: v1, kind: Pod, metadata: {name: server}, spec: {containers: [{name: c, image: "server:v1"}], volumes: [{name: v, secret: {secretName: serving}}]}}
`)}, manifests.Options{})
	if err != nil {
		t.Fatal(err)
	}
	o := play(t, s)
	o.prints("posted 201")
	o.holds()
}

func TestAControllerOfATwinRuns(t *testing.T) {
	needInside(t)
	s, err := compose.FromCluster(writeFile(t, `
apiVersion: v1
kind: Node
metadata: {name: node, creationTimestamp: "2026-01-01T00:00:00Z"}
status:
  capacity: {cpu: "4", memory: 8Gi, pods: "110"}
  allocatable: {cpu: "4", memory: 8Gi, pods: "110"}
  conditions: [{type: Ready, status: "True"}]
---
apiVersion: v1
kind: Pod
metadata: {name: operator, namespace: default, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  nodeName: node
  serviceAccountName: default
  containers: [{name: c, image: "test/inside:v1", args: [list], volumeMounts: [{name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount}]}]
  volumes: [{name: token, projected: {sources: [{serviceAccountToken: {path: token, expirationSeconds: 3607}}]}}]
status:
  phase: Running
  conditions: [{type: Ready, status: "True"}]
  containerStatuses: [{name: c, ready: true, state: {running: {startedAt: "2026-01-01T00:00:00Z"}}}]
`), compose.ClusterOptions{})
	if err != nil {
		t.Fatal(err)
	}
	play(t, s).prints("list 403") // It has a token, but no role.
}
