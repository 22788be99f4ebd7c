//go:build long && linux

package realplane

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/dump"
)

func TestImportOnlyReads(t *testing.T) {
	p := realPlane(t)
	const namespace, canary, many = "import", "canary", 501 // One more than a page.
	core := p.client.CoreV1()
	_, err := core.Namespaces().Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}, metav1.CreateOptions{})
	check(t, err)
	t.Cleanup(func() { check(t, core.Namespaces().Delete(context.Background(), namespace, metav1.DeleteOptions{})) })
	for range many {
		c := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{GenerateName: "page-"}, Data: map[string]string{"a": canary}}
		_, err := core.ConfigMaps(namespace).Create(t.Context(), c, metav1.CreateOptions{})
		check(t, err)
	}

	d, err := dump.Read(nil, p.importCluster(t, "cluster"))
	check(t, err)
	found := 0
	for _, o := range d.Objects {
		if c, ok := o.(*corev1.ConfigMap); ok && c.GenerateName == "page-" && strings.HasPrefix(c.Data["a"], "hash-") {
			found++
		}
	}
	if found != many || len(d.Gaps) > 0 || !d.Covers(api.PodDisruptionBudgets.GroupKind()) || !d.Covers(api.Secrets.GroupKind()) {
		t.Errorf("%d hashed ConfigMaps of %d; gaps %v; listed %v", found, many, d.Gaps, d.Listed)
	}

	log, err := os.ReadFile(p.auditLog)
	check(t, err)
	verbs := map[string]int{}
	for line := range bytes.Lines(log) {
		var entry struct{ Verb string }
		check(t, json.Unmarshal(line, &entry))
		verbs[entry.Verb]++
	}
	if len(verbs) != 2 || verbs["get"] == 0 || verbs["list"] == 0 {
		t.Errorf("the audit log has the verbs %v: want get and list", verbs)
	}
	t.Logf("%s: requests %v", d.ServerVersion, verbs)
}
