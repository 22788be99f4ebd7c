package cluster_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster"
)

// rewrite is true under `make generate`.
var rewrite = os.Getenv("UPDATE_SCRIPTS") != ""

// The files have a request on each line, as METHOD PATH BODY, and its answer on the indented lines below. The answers in apply.txt and custom.txt were
// compared by hand with those of kube-apiserver v1.34.
func TestConversations(t *testing.T) {
	for _, file := range []string{"testdata/rest/apply.txt", "testdata/rest/custom.txt", "testdata/rest/kinds.txt"} {
		want, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		w := bootRESTWith(t, cluster.ControlPlane{APIServers: 1, EtcdMembers: 1, Headless: true, WithoutControllers: true})
		w.front.ManagedFields = true
		var got strings.Builder
		versions := map[string]bool{}
		for line := range strings.Lines(string(want)) {
			switch line[0] {
			case '\t':
			case '#', '\n':
				got.WriteString(line)
			default:
				got.WriteString(line + w.summarize(w.converse(line), versions))
			}
		}
		if rewrite {
			if err := os.WriteFile(file, []byte(got.String()), 0o644); err != nil {
				t.Fatal(err)
			}
		} else if diff := cmp.Diff(string(want), got.String()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", file, diff)
		}
	}
}

func (w *restWorld) converse(line string) *reply {
	method, target, _ := strings.Cut(strings.TrimSpace(line), " ")
	path, body, _ := strings.Cut(target, " ")
	header, value := "Content-Type", "application/json"
	switch method {
	case "APPLY":
		method, value = "PATCH", "application/apply-patch+yaml"
	case "MERGE":
		method, value = "PATCH", "application/merge-patch+json"
	case "TABLE":
		method, header, value = "GET", "Accept", "application/json;as=Table;v=v1;g=meta.k8s.io"
	}
	r, _ := w.send(method+" "+path, body, header, value, "User-Agent", "test/1")
	w.run(3 * time.Second)
	return r
}

// summarize prints an answer. versions are the resource versions of earlier answers.
func (w *restWorld) summarize(r *reply, versions map[string]bool) string {
	var u unstructured.Unstructured
	if err := u.UnmarshalJSON([]byte(r.body.String())); err != nil {
		w.Fatalf("%v: %s", err, &r.body)
	}
	lines := append([]string{fmt.Sprint(r.status)}, r.header.Values("Warning")...)
	switch {
	case u.GetKind() == "Status":
		if message, failed := u.Object["message"].(string); failed {
			lines[0] += " " + message
		}
	case versions[u.GetResourceVersion()] && u.GetKind() != "Table":
		lines[0] += " not written"
	case u.GetKind() != "CustomResourceDefinition":
		versions[u.GetResourceVersion()] = true
		for _, e := range u.GetManagedFields() {
			lines = append(lines, fmt.Sprintf("%s %s %s/%s %s", e.Manager, e.Operation, e.APIVersion, e.Subresource, e.FieldsV1.GetRawString()))
		}
		delete(u.Object, "metadata")
		content, _ := json.Marshal(u.Object)
		lines[0] += " " + string(content)
	}
	return "\t" + strings.ReplaceAll(strings.Join(lines, "\n"), "\n", "\n\t") + "\n"
}
