//go:build long

package kubectl

import (
	"cmp"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Each field has the enumeration that upstream's generated OpenAPI code gives it. The published document has none. The code is read as
// text, because it takes long to compile.
func TestEnums(t *testing.T) {
	folder, err := exec.Command("go", "list", "-f", "{{.Module.Dir}}", "k8s.io/kubernetes/pkg/features").Output()
	if err != nil {
		t.Fatal(err)
	}
	source, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(folder)), "pkg", "generated", "openapi", "zz_generated.openapi.go"))
	if err != nil {
		t.Fatal(err)
	}
	upstream, model, property := map[string][]string{}, "", ""
	modelNames := strings.NewReplacer("k8sio_api_", "io.k8s.api.", "pkg_apis_apiextensions_", "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.", "_", ".")
	parts := regexp.MustCompile(`(?m)^func schema_(\w+)\(|^\t{5}"(\w+)": \{$|Enum: +\[\]interface\{\}\{(.*)\},$|^func `)
	for _, m := range parts.FindAllStringSubmatch(string(source), -1) {
		switch {
		case m[2] != "":
			property = m[2]
		case m[3] != "":
			upstream[model+"."+property] = strings.Split(strings.ReplaceAll(m[3], `"`, ""), ", ")
		default:
			model = modelNames.Replace(m[1])
		}
	}
	type schema struct {
		Enum                        []string
		Properties                  map[string]schema
		Items, AdditionalProperties *schema
	}
	var document struct{ Definitions map[string]schema }
	served := httptest.NewRecorder()
	boot(t).ServeHTTP(served, httptest.NewRequest(http.MethodGet, "/openapi/v2", nil))
	if err := json.Unmarshal(served.Body.Bytes(), &document); err != nil || len(upstream) == 0 {
		t.Fatalf("%v; %d enumerations upstream", err, len(upstream))
	}
	for model, d := range document.Definitions {
		for name, p := range d.Properties {
			got := cmp.Or(p.Items, p.AdditionalProperties, &p).Enum
			if want := slices.Compact(upstream[model+"."+name]); !slices.Equal(got, want) {
				t.Errorf("%s.%s: %q, want %q", model, name, got, want)
			}
		}
	}
}
