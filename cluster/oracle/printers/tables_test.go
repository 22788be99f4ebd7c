package printers

import (
	"cmp"
	"context"
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/apitesting/fuzzer"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	apitesting "k8s.io/kubernetes/pkg/api/testing"
	"k8s.io/kubernetes/pkg/apis/scheduling"
	"k8s.io/kubernetes/pkg/printers"
	printersinternal "k8s.io/kubernetes/pkg/printers/internalversion"
	"sigs.k8s.io/randfill"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/scheduling/v1alpha2"
)

// objectsPerKind is how many random objects of each kind are printed.
const objectsPerKind = 300

// withoutTable are the kinds for which upstream declares no columns.
var withoutTable = []*api.Resource{api.LimitRanges, api.Roles, api.ClusterRoles, api.CustomResourceDefinitions, api.CSIStorageCapacities}

// TestTables prints random objects of every kind with our columns and with upstream's.
func TestTables(t *testing.T) {
	generator := printers.NewTableGenerator().With(printersinternal.AddHandlers)
	fill := fuzzer.FuzzerFor(apitesting.FuzzerFuncs, rand.NewSource(1), legacyscheme.Codecs)
	ages := rand.New(rand.NewSource(1))
	for _, r := range append(slices.Clone(api.Resources()), api.ComponentStatuses) {
		if r == api.APIServices { // Their printer is part of kube-aggregator's storage. cluster/testdata/rest/kinds.txt has their table.
			continue
		}
		t.Run(r.String(), func(t *testing.T) {
			for range objectsPerKind {
				internal, object := random(t, r, fill)
				recent(internal.(metav1.Object), ages)
				object.SetCreationTimestamp(internal.(metav1.Object).GetCreationTimestamp())
				var err error
				var ours, theirs string
				for range 3 { // An age may change between the two.
					if theirs, err = upstreamTable(generator, r, internal); err != nil {
						break
					}
					if ours = table(r, object); ours == theirs {
						break
					}
				}
				if err == nil && ours != theirs {
					t.Fatalf("ours\n%s\nupstream's\n%s\nof\n%#v", ours, theirs, object)
				}
			}
		})
	}
}

// random returns a random object in upstream's internal version and in ours.
func random(t *testing.T, r *api.Resource, fill *randfill.Filler) (runtime.Object, api.Object) {
	t.Helper()
	object := r.New()
	if r == api.CustomResourceDefinitions { // They are served by a server of their own, and not in Kubernetes' scheme.
		object.SetName(fmt.Sprint("a", rand.Int()))
		return object, object
	}
	internal, err := legacyscheme.Scheme.New(schema.GroupVersionKind{Group: r.Group, Version: runtime.APIVersionInternal, Kind: r.Kind})
	if err != nil {
		t.Fatal(err)
	}
	fill.Fill(internal)
	if own, isOwn := object.(*v1alpha2.PodGroup); isOwn {
		convertPodGroup(internal.(*scheduling.PodGroup), own)
	} else {
		err = legacyscheme.Scheme.Convert(internal, object, nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	return internal, object
}

// convertPodGroup converts what the table shows to our own type, which upstream no longer has.
func convertPodGroup(g *scheduling.PodGroup, own *v1alpha2.PodGroup) {
	own.ObjectMeta, own.Status.Conditions = g.ObjectMeta, g.Status.Conditions
	if g.Spec.SchedulingPolicy.Gang != nil {
		own.Spec.SchedulingPolicy.Gang = &v1alpha2.GangSchedulingPolicy{}
	}
	if ref := g.Spec.WorkloadRef; ref != nil {
		workload := &v1alpha2.WorkloadPodGroupTemplateReference{WorkloadName: ref.WorkloadName}
		own.Spec.PodGroupTemplateRef = &v1alpha2.PodGroupTemplateReference{Workload: workload}
	}
}

// recent moves half of the objects into the last days, where ages have many forms.
func recent(o metav1.Object, r *rand.Rand) {
	if r.Intn(2) == 0 {
		o.SetCreationTimestamp(metav1.NewTime(time.Now().Add(-time.Duration(r.Int63n(int64(1000 * time.Hour)))).Truncate(time.Second)))
	}
}

// table writes a column to a line, and whether it is wide.
func table(r *api.Resource, o api.Object) string {
	var b strings.Builder
	for _, c := range r.Columns {
		fmt.Fprintf(&b, "%s %s (wide: %v): %s\n", c.Name, cmp.Or(c.Type, "string"), c.Wide, c.Cell(o, time.Now()))
	}
	return b.String()
}

// upstreamTable is the same by upstream. The error is a panic: its printers rely on some of what validation asks for.
func upstreamTable(g *printers.HumanReadableGenerator, r *api.Resource, o runtime.Object) (text string, err error) {
	defer func() {
		if value := recover(); value != nil {
			err = fmt.Errorf("%v", value)
		}
	}()
	var t *metav1.Table
	if slices.Contains(withoutTable, r) {
		t, err = rest.NewDefaultTableConvertor(r.GroupResource()).ConvertToTable(context.Background(), o, nil)
	} else {
		t, err = g.GenerateTable(o, printers.GenerateOptions{Wide: true})
	}
	if err != nil {
		return "", err
	}
	var b strings.Builder
	for i, c := range t.ColumnDefinitions {
		fmt.Fprintf(&b, "%s %s (wide: %v): %v\n", c.Name, c.Type, c.Priority > 0, t.Rows[0].Cells[i])
	}
	return b.String(), nil
}
