package importer

import (
	"os"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/scenarios/dump"
)

// The twin's controllers update these objects and create pods like these, which fails if they have become invalid. The seeds of the
// comparison with upstream's validation set every field.
func TestScrubbedObjectsStayValid(t *testing.T) {
	for _, kind := range wantedKinds() {
		r := api.ForKind(kind.ToAPIVersionAndKind())
		if r == nil || !r.IsStored() {
			continue
		}
		data, err := os.ReadFile("../../../../cluster/oracle/validation/testdata/" + r.Name + ".yaml")
		if err != nil {
			t.Fatal(err)
		}
		entry, valid := registry.For(r), 0
		for seed := range strings.SplitSeq(string(data), "\n---\n") {
			obj := r.New()
			if err := yaml.Unmarshal([]byte(seed), obj); err != nil {
				t.Fatal(err)
			}
			if obj = entry.Defaulted(obj); len(entry.Problems(obj)) > 0 {
				continue
			}
			valid++
			for _, anonymize := range []bool{false, true} {
				d := &dump.Dump{Objects: []api.Object{obj}}
				if err := Scrub(t.Context(), d, anonymize); err != nil {
					t.Fatal(err)
				}
				for _, problem := range entry.Problems(d.Objects[0]) {
					t.Errorf("%s, anonymize=%v: %v", r.Kind, anonymize, problem)
				}
			}
		}
		if valid == 0 {
			t.Errorf("no valid seed of %s", r)
		}
	}
}
