package validation

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
)

// comparison collects the differences of one kind.
type comparison struct {
	t      *testing.T
	kind   *kind
	entry  *registry.Entry
	random *rand.Rand

	writes, refused int
	tried           map[string]bool // the mutations so far, without the indices in their paths
	groups          map[string]*group
}

// group is the differences that look alike, with the first as an example.
type group struct {
	count            int
	verbs            map[string]bool
	example, details string
}

func newComparison(t *testing.T, k *kind) *comparison {
	return &comparison{
		t: t, kind: k, entry: registry.For(k.resource).WithoutAdmission(), random: rand.New(rand.NewPCG(1, 2)),
		tried: map[string]bool{}, groups: map[string]*group{},
	}
}

// try sends a write to both sides, and returns upstream's answer. origin describes the write.
func (c *comparison) try(w write, origin ...any) answer {
	want := c.kind.upstream(w)
	c.compare(w, want, origin...)
	return want
}

// mostOrders is how often upstream is asked again if it refuses a StatefulSet with other errors. ValidateStatefulSetSpec numbers the volumes
// of claim templates in the order of a map, so it has several answers, and ours must be one of them.
const mostOrders = 20

func (c *comparison) compare(w write, want answer, origin ...any) {
	if c.writes++; want.object == nil {
		c.refused++
	}
	before := encoded(w.object, w.old)
	got := c.kind.ours(c.entry, w)
	if !bytes.Equal(before, encoded(w.object, w.old)) {
		c.t.Fatalf("%s modified a shared object: %v", w.verb(), origin)
	}
	for i := 0; i < mostOrders && c.kind.resource == api.StatefulSets && want.err != nil && len(without(causes(want.err), causes(got.err))) > 0; i++ {
		want = c.kind.upstream(w)
	}
	c.differences(got, want, func(what, details string) { c.note(what, details, w.verb(), origin) })
}

func encoded(objects ...api.Object) (data []byte) {
	for _, obj := range objects {
		if m, ok := obj.(interface{ Marshal() ([]byte, error) }); ok {
			more, _ := m.Marshal()
			data = append(data, more...)
		}
	}
	return data
}

// differences calls found for each difference between two answers.
func (c *comparison) differences(got, want answer, found func(what, details string)) {
	switch {
	case got.panicked != nil:
		found("PANIC here", fmt.Sprint(got.panicked))
	case want.panicked != nil && got.err == nil:
		found("ACCEPTED, but upstream panics", fmt.Sprint(want.panicked))
	case want.panicked != nil:
	case got.err != nil || want.err != nil:
		errorDifferences(causes(got.err), causes(want.err), found)
	default:
		for _, w := range without(want.warnings, got.warnings) {
			found("missing warning "+shapeOf(w), w)
		}
		for _, w := range without(got.warnings, want.warnings) {
			found("extra warning "+shapeOf(w), w)
		}
		if c.kind.normalize != nil {
			got.object, want.object = got.object.DeepCopyObject().(api.Object), want.object.DeepCopyObject().(api.Object)
			c.kind.normalize(got.object)
			c.kind.normalize(want.object)
		}
		if !api.EqualObjects(got.object, want.object) {
			valueDifferences("", generic(got.object), generic(want.object), found)
		}
	}
}

// cause is one reason for a refusal.
type cause struct{ field, kind, message string }

func causes(err error) (list []cause) {
	var status *apierrors.StatusError
	switch {
	case err == nil:
		return nil
	case !errors.As(err, &status):
		return []cause{{"", "500", err.Error()}}
	case !apierrors.IsInvalid(err):
		return []cause{{"", fmt.Sprint(status.ErrStatus.Code), err.Error()}}
	}
	for _, c := range status.ErrStatus.Details.Causes {
		list = append(list, cause{c.Field, string(c.Type), withoutGoTypes(c.Message)})
	}
	return list
}

// withoutGoTypes removes a bad value that is a struct or a list of structs, and everything after the first line.
func withoutGoTypes(message string) string {
	message, _, _ = strings.Cut(message, "\n")
	kind, rest, _ := strings.Cut(message, ": ")
	if !strings.HasPrefix(strings.TrimPrefix(rest, "["), "{") {
		return message
	}
	decoder := json.NewDecoder(strings.NewReader(rest))
	if decoder.Decode(new(json.RawMessage)) != nil {
		return message
	}
	return kind + ": {...}" + rest[decoder.InputOffset():]
}

// errorDifferences groups by field and type. The details say if only one side refuses the write.
func errorDifferences(got, want []cause, found func(what, details string)) {
	verdict := ""
	if len(got) == 0 {
		verdict = "ACCEPTED here. "
	} else if len(want) == 0 {
		verdict = "REFUSED here. "
	}
	surplus := without(got, want)
	for _, w := range without(want, got) {
		i := slices.IndexFunc(surplus, func(g cause) bool { return g.field == w.field && g.kind == w.kind })
		if i < 0 {
			found("missing error "+shapeOf(w.field)+" "+w.kind, verdict+w.message)
			continue
		}
		found("other message "+shapeOf(w.field)+" "+w.kind,
			fmt.Sprintf("upstream %s\n      here     %s", shorten(w.message, 250), shorten(surplus[i].message, 250)))
		surplus = slices.Delete(surplus, i, i+1)
	}
	for _, g := range surplus {
		found("extra error "+shapeOf(g.field)+" "+g.kind, verdict+g.message)
	}
}

// without returns the distinct items of a that are not in b.
func without[T comparable](a, b []T) (rest []T) {
	seen := make(map[T]bool, len(b))
	for _, item := range b {
		seen[item] = true
	}
	for _, item := range a {
		if !seen[item] {
			rest, seen[item] = append(rest, item), true
		}
	}
	return rest
}

func generic(obj api.Object) map[string]any {
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(obj)
	if err != nil {
		return map[string]any{"error": err.Error()}
	}
	delete(fields, "apiVersion")
	delete(fields, "kind")
	return fields
}

func valueDifferences(path string, got, want any, found func(what, details string)) {
	gotFields, gotIsMap := got.(map[string]any)
	wantFields, wantIsMap := want.(map[string]any)
	gotItems, _ := got.([]any)
	wantItems, _ := want.([]any)
	switch {
	case gotIsMap && wantIsMap:
		both := maps.Clone(gotFields)
		maps.Copy(both, wantFields)
		for _, name := range slices.Sorted(maps.Keys(both)) {
			valueDifferences(path+"."+name, gotFields[name], wantFields[name], found)
		}
	case len(gotItems) > 0 && len(gotItems) == len(wantItems):
		for i := range gotItems {
			valueDifferences(path+"[]", gotItems[i], wantItems[i], found)
		}
	case !reflect.DeepEqual(got, want):
		here, _ := json.Marshal(got)
		there, _ := json.Marshal(want)
		found("other value "+shorten(path, 120), fmt.Sprintf("upstream %s, here %s", shorten(string(there), 200), shorten(string(here), 200)))
	}
}

var particulars = regexp.MustCompile(`\[[^\]]*\]|"(?:[^"\\]|\\.)*"|-?[0-9]+`)

// shapeOf removes indices, keys and values, so that similar differences get the same text.
func shapeOf(s string) string { return shorten(particulars.ReplaceAllString(s, "_"), 110) }

func (c *comparison) note(what, details, verb string, origin []any) {
	g := c.groups[what]
	if g == nil {
		g = &group{verbs: map[string]bool{}, example: strings.TrimSpace(fmt.Sprintln(origin...)), details: details}
		c.groups[what] = g
	}
	g.count++
	g.verbs[verb] = true
}

// mostGroups limits the output for one kind.
const mostGroups = 60

func (c *comparison) report() {
	c.t.Logf("%d writes, of which upstream refuses %d", c.writes, c.refused)
	for _, part := range slices.Sorted(maps.Keys(c.kind.tolerated)) {
		before := len(c.groups)
		maps.DeleteFunc(c.groups, func(what string, _ *group) bool { return strings.Contains(what, part) })
		c.t.Logf("tolerated %d differences with %q: %s", before-len(c.groups), part, c.kind.tolerated[part])
	}
	var out strings.Builder
	names := slices.Sorted(maps.Keys(c.groups))
	for _, what := range names[:min(len(names), mostGroups)] {
		g := c.groups[what]
		fmt.Fprintf(&out, "\n%s (%d in %s)\n    %s\n      %s", what, g.count, strings.Join(slices.Sorted(maps.Keys(g.verbs)), ", "), g.example, shorten(g.details, 540))
	}
	if len(names) > 0 {
		c.t.Errorf("%d kinds of differences:%s", len(names), &out)
	}
}

// checkSelectors compares which fields can be selected by, and their values.
func (c *comparison) checkSelectors(olds []seed) {
	for _, old := range olds {
		names := map[string]bool{"metadata.namespace": true, "spec.host": true, "source": true}
		addPaths(names, "", generic(old.object))
		var attrs map[string]string
		if c.kind.attrs != nil {
			_, attrs, _ = c.kind.attrs(c.kind.internal(old.object))
		}
		for name := range attrs {
			names[name] = true
		}
		for _, name := range slices.Sorted(maps.Keys(names)) {
			internal, _, err := c.kind.scheme.ConvertFieldLabel(c.kind.resource.GroupVersionKind(), name, "")
			got, _ := c.entry.Field(c.entry.AsStored(old.object), name)
			if ours := c.entry.Selectable(name); ours != (err == nil) {
				c.note("field selector "+name, fmt.Sprintf("supported here: %v", ours), "list", []any{old.name})
			} else if ours && !strings.HasPrefix(name, "metadata.") && got != attrs[internal] {
				c.note("field selector "+name, fmt.Sprintf("upstream %q, here %q", attrs[internal], got), "list", []any{old.name})
			}
		}
	}
}

func addPaths(names map[string]bool, prefix string, fields map[string]any) {
	for name, value := range fields {
		names[prefix+name] = true
		if below, ok := value.(map[string]any); ok {
			addPaths(names, prefix+name+".", below)
		}
	}
}
