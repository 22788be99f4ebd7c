package registry

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// applyGadgets creates the definition with another default for the field a.
func applyGadgets(value string, now time.Time) (*apiextensionsv1.CustomResourceDefinition, error) {
	ctx := newWorld().context()
	ctx.FieldManager, ctx.Now = "installer", now
	text := strings.NewReplacer(`, uid: "1", generation: 1`, "", "default: 1", "default: "+value).Replace(gadgets)
	out, err := For(api.CustomResourceDefinitions).CreateByApply(ctx, "", "gadgets.example.com", &api.PatchBody{Type: types.ApplyYAMLPatchType, Data: []byte(text)})
	d, _ := out.Object.(*apiextensionsv1.CustomResourceDefinition)
	return d, err
}

func TestOnlyEqualDefinitionsShareTheirSchemas(t *testing.T) {
	compiled := func(value string) *compiledSchema {
		d, err := applyGadgets(value, epoch)
		must(t, err)
		return newSchema(d, &d.Spec.Versions[0]).compiledSchema
	}
	first, second := compiled("2"), compiled("2")
	if first != second {
		t.Error("an equal definition was compiled again")
	}
	if got := compiled("3").structural.Properties["spec"].Properties["a"].Default.Object; got != int64(3) {
		t.Errorf("the default is %v, want 3", got)
	}
	for range 2 {
		if _, err := applyGadgets("text", epoch); !apierrors.IsInvalid(err) {
			t.Errorf("a default of the wrong type: got %v", err)
		}
	}
}

func TestACachedApplyEqualsAFirstOne(t *testing.T) {
	later := epoch.Add(time.Hour)
	_, err := applyGadgets("4", epoch)
	must(t, err)
	cached, err := applyGadgets("4", later)
	must(t, err)
	appliedDefinitions.Clear()
	versionsByName.Clear()
	first, err := applyGadgets("4", later)
	must(t, err)
	if diff := cmp.Diff(first, cached); diff != "" {
		t.Error(diff)
	}
}
