package validation

import (
	"context"
	"fmt"
	"maps"
	"os"
	"reflect"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/registry/rest"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/component-base/featuregate"
	featuretesting "k8s.io/component-base/featuregate/testing"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/pkg/capabilities"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
)

// strategy is what upstream does on create and update.
type strategy interface {
	rest.RESTCreateStrategy
	rest.RESTUpdateStrategy
}

// subresources holds upstream's strategies by the name of the subresource.
type subresources map[string]rest.RESTUpdateStrategy

// kind says how upstream treats a resource. Only resource and strategy are required.
type kind struct {
	resource     *api.Resource
	strategy     strategy
	subresources subresources
	// scheme has the defaults and conversions. nil means legacyscheme.Scheme.
	scheme *runtime.Scheme
	// attrs is upstream's GetAttrs, for a kind with field selectors of its own.
	attrs func(runtime.Object) (labels.Set, fields.Set, error)
	// gates are enabled on both sides. The seeds then need to set only the fields of these gates.
	gates []featuregate.Feature
	// seeds is the name of the file in testdata, if it is not the resource's name.
	seeds string
	// unreached gives the reason why no seed sets "Type.Field", or any field of "Type".
	unreached map[string]string
	// values are more strings to try for "Type.Field".
	values map[string][]string
	// legacy also checks that an invalid stored object can be updated if upstream allows that.
	legacy bool
	// costly says that each write takes milliseconds. Without the tag long, only a sample of the mutations is tried.
	costly bool
	// sampled leaves most mutations to the tag long, because the writes of the kind are many or slow.
	sampled bool
	// begin does what upstream's storage does before the strategy, on internal objects. old is nil on create.
	begin func(ctx context.Context, obj, old runtime.Object) error
	// normalize removes from a result of either side what cannot be equal, such as random values.
	normalize func(obj api.Object)
	// tolerated maps a part of the description of a difference to the reason for it.
	tolerated map[string]string
}

var kinds []*kind

// register adds kinds to the comparison. Call it in init.
func register(list ...kind) {
	for _, k := range list {
		if k.scheme == nil {
			k.scheme = legacyscheme.Scheme
		}
		if k.seeds == "" {
			k.seeds = k.resource.Name
		}
		kinds = append(kinds, &k)
	}
}

// comparedElsewhere gives the reason why a served resource is not registered.
var comparedElsewhere = map[*api.Resource]string{api.PodGroups: "only v1.36 has v1alpha2: see registry's TestPodGroups"}

func TestEveryServedKindIsCompared(t *testing.T) {
	for _, r := range api.Resources() {
		registered := slices.ContainsFunc(kinds, func(k *kind) bool { return k.resource == r })
		if r.IsStored() && !registered && comparedElsewhere[r] == "" {
			t.Errorf("%s of %s is served, but not compared with upstream", r.Name, r.APIVersion())
		}
	}
}

func TestKinds(t *testing.T) {
	capabilities.Setup(true, 0) // kube-apiserver --allow-privileged, as kubeadm sets it
	klog.SetLogger(logr.Discard())
	defer debug.SetGCPercent(debug.SetGCPercent(1000))
	for _, k := range kinds {
		t.Run(k.seeds, func(t *testing.T) {
			for _, gate := range k.gates {
				featuretesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, gate, true)
			}
			seeds := k.load(t)
			if len(k.gates) == 0 {
				k.checkReach(t, seeds)
			}
			k.checkStrategy(t)
			m := newMutator(t, k, seeds)
			synctest.Test(t, func(t *testing.T) { // Upstream reads the clock, which stands still here.
				c := newComparison(t, k)
				c.run(m, seeds)
				c.report()
			})
		})
	}
}

func (k *kind) checkStrategy(t *testing.T) {
	e := registry.For(k.resource)
	if want := k.subresources["status"] != nil; e.Status != want {
		t.Errorf("status subresource: here %v, upstream %v", e.Status, want)
	}
	if want := k.strategy.AllowCreateOnUpdate(t.Context()); e.CreateOnUpdate != want {
		t.Errorf("create on update: here %v, upstream %v", e.CreateOnUpdate, want)
	}
	if want := k.strategy.NamespaceScoped(); k.resource.Namespaced != want {
		t.Errorf("namespaced: here %v, upstream %v", k.resource.Namespaced, want)
	}
}

// seed is an object from testdata. The package comment explains stored and asIs.
type seed struct {
	name         string
	object       api.Object
	stored, asIs bool
	// grafted says that the pod template comes from a seed of the pods, and may be invalid for this kind.
	grafted bool
}

func (k *kind) load(t *testing.T) []seed { return loadSeeds(t, k.resource, k.seeds) }

func loadSeeds(t *testing.T, r *api.Resource, file string) (seeds []seed) {
	data, err := os.ReadFile("testdata/" + file + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	line := 1
	for doc := range strings.SplitSeq(string(data), "\n---\n") {
		s := seed{name: fmt.Sprintf("%s.yaml:%d", file, line), object: r.New()}
		s.stored, s.asIs = strings.HasPrefix(doc, "# stored"), strings.HasPrefix(doc, "# as is")
		if err := yaml.UnmarshalStrict([]byte(doc), s.object); err != nil {
			t.Fatalf("%s: %v", s.name, err)
		}
		if s.object.GetName() == "" && s.object.GetGenerateName() == "" {
			s.object.SetName("seed")
		}
		if r.Namespaced {
			s.object.SetNamespace(namespace)
		}
		seeds = append(seeds, s)
		line += strings.Count(doc, "\n") + 2
	}
	return seeds
}

// checkReach fails for a field that no seed sets. Metadata needs no seeds, and the pods' seeds stand for all pod templates.
func (k *kind) checkReach(t *testing.T, seeds []seed) {
	set := map[string]bool{}
	for _, s := range seeds {
		if !s.asIs {
			eachSetField(reflect.ValueOf(s.object), func(id string, _ reflect.Value) { set[id] = true })
		}
	}
	var missing []string
	excuses := maps.Clone(k.unreached)
	eachStruct(reflect.TypeOf(k.resource.New()), map[reflect.Type]bool{}, func(of reflect.Type, f reflect.StructField) bool {
		id := of.Name() + "." + f.Name
		switch {
		case f.Type == metaType, f.Type == podSpecType && k.resource != api.Pods:
			return false
		case set[id]:
		case k.unreached[id] != "" || k.unreached[of.Name()] != "":
			delete(excuses, id)
			delete(excuses, of.Name())
		default:
			missing = append(missing, id)
		}
		return set[id]
	})
	if len(missing) > 0 {
		t.Errorf("no seed sets %s", strings.Join(missing, ", "))
	}
	if len(excuses) > 0 {
		t.Errorf("listed as unreached, but set or unknown: %v", slices.Sorted(maps.Keys(excuses)))
	}
}
