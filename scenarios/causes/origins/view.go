package origins

import (
	"cmp"
	"slices"
	"sort"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/scenarios/causes/origins/past"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions"
	"github.com/fauxkube/fauxkube/sim"
)

// reads is what an evaluation has read.
type reads struct {
	objects []decision.Object
	lists   []listRead
	serving []api.Object
	// others is true if the expression also reads something that is not recorded, such as a metric or a file.
	others bool
}

// listRead is a call of list.
type listRead struct {
	kind      *api.Resource
	namespace string
	selector  labels.Selector
}

func (l listRead) has(o api.Object) bool {
	return o != nil && (l.namespace == "" || o.GetNamespace() == l.namespace) &&
		(l.selector == nil || l.selector.Matches(labels.Set(o.GetLabels())))
}

// view shows the objects as they were at a time, and notes what is read. All else is as it is now.
type view struct {
	expressions.View
	run       *past.Run
	inCluster func(*api.Resource) *api.Resource
	at        sim.Time
	reads     reads
}

func (v *view) Get(r *api.Resource, key string) (api.Object, bool) {
	if r = v.inCluster(r); r == nil {
		return nil, false
	}
	name := decision.Object{Resource: r.Stored(), Key: key}
	if !slices.Contains(v.reads.objects, name) {
		v.reads.objects = append(v.reads.objects, name)
	}
	o := v.run.Get(name, v.at)
	return o, o != nil
}

func (v *view) List(r *api.Resource, namespace string, selector labels.Selector) []api.Object {
	if r = v.inCluster(r); r == nil {
		return nil
	}
	v.reads.lists = append(v.reads.lists, listRead{r.Stored(), namespace, selector})
	return v.run.List(r.Stored(), namespace, selector, v.at)
}

func (v *view) Serving(o api.Object) (int, bool) {
	v.reads.serving = append(v.reads.serving, o)
	_, pods := v.run.Family(o, v.at)
	return v.run.CountServing(pods, v.at), true
}

func (v *view) Metric(name string, want map[string]string) (float64, bool) {
	v.reads.others = true
	return v.View.Metric(name, want)
}

func (v *view) File(claim, path string) (string, bool) {
	v.reads.others = true
	return v.View.File(claim, path)
}

// versionsRead returns the versions of what was read, oldest first.
func (t *Tracer) versionsRead(r *reads) (all []*past.Version) {
	for _, o := range r.objects {
		all = append(all, t.Versions[o]...)
	}
	seen := map[*api.Resource]bool{}
	for _, l := range r.lists {
		if seen[l.kind] {
			continue
		}
		seen[l.kind] = true
		for _, v := range t.OfKind[l.kind] {
			if slices.ContainsFunc(r.lists, func(l listRead) bool { return l.kind == v.Of.Resource && (l.has(v.Old) || l.has(v.Object)) }) {
				all = append(all, v)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b *past.Version) int { return cmp.Compare(a.At, b.At) })
	return all
}

// lastBreakingChange returns the last change before which a condition was true, or nil. It looks at each of the last changes, and
// then in growing steps, so it may miss a short time in which the condition was true.
func lastBreakingChange(changes []*past.Version, was func(at sim.Time) bool) *past.Version {
	const oneByOne = 64
	after, step := len(changes), 1
	for i := len(changes) - 1; i >= 0; i = max(i-step, min(i-1, 0)) {
		if was(changes[i].At - 1) {
			return changes[i+sort.Search(after-i-1, func(n int) bool { return !was(changes[i+n+1].At - 1) })]
		}
		if after = i; len(changes)-i > oneByOne {
			step *= 2
		}
	}
	return nil
}
