package kubectl

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl/show"
)

// rewrite is true under `make generate`.
var rewrite = os.Getenv("UPDATE_SCRIPTS") != ""

// objects is a store that holds what a file does.
type objects []api.Object

func (s objects) Get(r *api.Resource, key string) (api.Object, bool) {
	i := slices.IndexFunc(s, func(o api.Object) bool { return api.ResourceOf(o) == r && api.KeyOf(o) == key })
	if i < 0 {
		return nil, false
	}
	return s[i], true
}

func (s objects) List(r *api.Resource, namespace string, selector labels.Selector) (found []api.Object) {
	for _, o := range s {
		if api.ResourceOf(o) == r && (namespace == "" || o.GetNamespace() == namespace) && (selector == nil || selector.Matches(labels.Set(o.GetLabels()))) {
			found = append(found, o)
		}
	}
	slices.SortFunc(found, func(a, b api.Object) int { return strings.Compare(api.KeyOf(a), api.KeyOf(b)) })
	return found
}

// TestLook runs the commands of testdata/look.txt, which begin with a dollar sign, on the objects of testdata/objects.yaml.
func TestLook(t *testing.T) {
	data, err := os.ReadFile("testdata/objects.yaml")
	if err != nil {
		t.Fatal(err)
	}
	manifests, err := ParseManifests("objects.yaml", data, "default", false, fileSystem)
	if err != nil {
		t.Fatal(err)
	}
	var all objects
	for _, m := range manifests {
		all = append(all, m.Object())
	}
	snapshot := show.Snapshot{Objects: all, Time: time.Date(2026, 1, 1, 0, 10, 0, 0, time.UTC)}
	golden, err := os.ReadFile("testdata/look.txt")
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	for line := range strings.Lines(string(golden)) {
		line, isCommand := strings.CutPrefix(strings.TrimSpace(line), "$ ")
		if !isCommand {
			continue
		}
		out.WriteString("$ " + line + "\n")
		c, err := Parse(line, fileSystem)
		if err == nil {
			var text string
			if text, err = c.Print(snapshot, api.NewTable()); text != "" {
				out.WriteString(text + "\n")
			}
		}
		if err != nil {
			out.WriteString(ErrorText(err) + "\n")
		}
		out.WriteString("\n")
	}
	if rewrite {
		if err := os.WriteFile("testdata/look.txt", []byte(out.String()), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if out.String() != string(golden) {
		t.Errorf("got\n%s\nwant\n%s", out.String(), golden)
	}
}
