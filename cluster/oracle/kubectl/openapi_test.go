//go:build long

package kubectl

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// definition is the part of a schema that clients validate and patch with.
type definition struct {
	Type, Format                string
	Ref                         string `json:"$ref"`
	Strategy                    string `json:"x-kubernetes-patch-strategy"`
	MergeKey                    string `json:"x-kubernetes-patch-merge-key"`
	Required                    []string
	Properties                  map[string]definition
	Items, AdditionalProperties *definition
}

func definitionsIn(t *testing.T, data []byte) map[string]definition {
	var document struct{ Definitions map[string]definition }
	if err := json.Unmarshal(data, &document); err != nil || len(document.Definitions) == 0 {
		t.Fatalf("%v: %.200s", err, data)
	}
	for _, d := range document.Definitions {
		slices.Sort(d.Required)
	}
	return document.Definitions
}

// The definitions of OpenAPI v2 are those of the document that Kubernetes publishes.
func TestOpenAPI(t *testing.T) {
	folder, err := exec.Command("go", "list", "-f", "{{.Module.Dir}}", "k8s.io/kubernetes/pkg/features").Output()
	if err != nil {
		t.Fatal(err)
	}
	published, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(folder)), "api", "openapi-spec", "swagger.json"))
	if err != nil {
		t.Fatal(err)
	}
	served := httptest.NewRecorder()
	boot(t).ServeHTTP(served, httptest.NewRequest(http.MethodGet, "/openapi/v2", nil))
	upstream := definitionsIn(t, published)
	for name, got := range definitionsIn(t, served.Body.Bytes()) {
		ofMetricsServer := strings.HasPrefix(name, "io.k8s.metrics.") || strings.HasSuffix(name, ".Duration")
		if !ofMetricsServer && !reflect.DeepEqual(got, upstream[name]) {
			t.Errorf("%s:\n%s\nwant\n%s", name, sortedJSON(got), sortedJSON(upstream[name]))
		}
	}
}
