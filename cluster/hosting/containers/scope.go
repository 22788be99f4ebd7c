package containers

import (
	"net/http"
	"slices"

	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/cluster/hosting/gate"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/sim"
)

// scope is a set of objects that a controller has read or written.
type scope struct {
	resource *api.Resource // as it is stored
	// namespace is empty for all namespaces.
	namespace string
	// labels and fields are nil if they select everything. selectors is the text of both.
	labels    labels.Selector
	fields    fields.Selector
	selectors string
	// listed is true for a list or a watch.
	listed bool
	// by has the starts that have made such a request, except those that had ended when a later one did.
	by []*reader
}

// reader is a start of a controller that has made requests in a scope.
type reader struct {
	start *realController
	// watches counts the open ones. last is when it last got an answer, or when a watch ended.
	watches int
	last    sim.Time
}

// readerOf returns the entry of a start that runs. Several run at once during a roll-out, and any of them may remain.
func (s *scope) readerOf(start *realController) *reader {
	if i := slices.IndexFunc(s.by, func(r *reader) bool { return r.start == start }); i >= 0 {
		return s.by[i]
	}
	r := &reader{start: start}
	s.by = append(slices.DeleteFunc(s.by, func(r *reader) bool { return !r.start.Running }), r)
	return r
}

func (s *scope) contains(o api.Object) bool {
	if s.namespace != "" && s.namespace != o.GetNamespace() || s.labels != nil && !s.labels.Matches(labels.Set(o.GetLabels())) {
		return false
	}
	if s.fields == nil {
		return true
	}
	values := fields.Set{}
	for _, r := range s.fields.Requirements() {
		values[r.Field], _ = registry.For(s.resource).Field(o, r.Field)
	}
	return s.fields.Matches(values)
}

// Handles returns the custom resources that the controller has read or written.
func (a *ControllerActivity) Handles() (all []*api.Resource) {
	for _, s := range a.scopes {
		if s.resource.Custom && !slices.Contains(all, s.resource) {
			all = append(all, s.resource)
		}
	}
	return all
}

// IsHandled reports whether a real controller has looked at a custom object: whether the object is among those that the controller has
// listed or watched, or else in a namespace in which it has read or written that kind.
func (run *Runner) IsHandled(o api.Object) bool {
	return run.handler(o, func(*reader) bool { return true })
}

// IsInCare is like IsHandled, but counts only the lists and watches that can have shown the object, and the other requests of starts that
// had not ended when it was created. The manager of a test counts too.
func (run *Runner) IsInCare(o api.Object) bool {
	if _, isCustom := o.(*api.Custom); isCustom && run.activity.ofTests.cover(api.ResourceOf(o), o.GetNamespace()) {
		return true
	}
	created := sim.Time(o.GetCreationTimestamp().Sub(run.cluster.Simulation.Start()))
	return run.handler(o, func(r *reader) bool {
		return r.last >= created || r.watches > 0 && (r.start.Running || r.start.Ended >= created)
	})
}

func (run *Runner) handler(o api.Object, counts func(*reader) bool) bool {
	if _, isCustom := o.(*api.Custom); !isCustom {
		return false // An operator that watches its NetworkPolicies does not enforce them.
	}
	r := api.ResourceOf(o).Stored()
	for _, a := range run.activity.all {
		lists := slices.ContainsFunc(a.scopes, func(s scope) bool { return s.resource == r && s.listed })
		if slices.ContainsFunc(a.scopes, func(s scope) bool {
			return s.resource == r && s.listed == lists && slices.ContainsFunc(s.by, counts) && s.contains(o)
		}) {
			return true
		}
	}
	return false
}

// maxSelectors limits the scopes with a selector, since some controllers list with one for each object. More count as no selector.
const maxSelectors = 64

// use records the objects that a request was about. For a watch, it returns the function to call at its end.
func (o observer) use(r *api.Request, lists bool) (ended func()) {
	used, c := scope{resource: r.Resource.Stored(), listed: lists}, o.start.cluster
	if r.Resource.Namespaced {
		used.namespace = r.Namespace
	}
	if lists && r.Resource.Custom {
		used.selectLike(r)
	}
	isUsed := func(s scope) bool {
		return s.resource == used.resource && s.namespace == used.namespace && s.listed == lists && s.selectors == used.selectors
	}
	i := slices.IndexFunc(o.scopes, isUsed)
	if i < 0 && len(o.scopes) >= maxSelectors {
		used.labels, used.fields, used.selectors = nil, nil, ""
		i = slices.IndexFunc(o.scopes, isUsed)
	}
	isNew := i < 0
	if isNew {
		i, o.scopes = len(o.scopes), append(o.scopes, used)
	}
	by := o.scopes[i].readerOf(o.start)
	switch by.last = c.Simulation.Now(); {
	case !lists:
		by.watches = 1 // It may learn of objects in another way, for as long as it runs.
	case r.Verb == api.VerbWatch:
		by.watches++
		ended = func() { by.watches, by.last = by.watches-1, c.Simulation.Now() }
	}
	if handles := o.start.runner.activity.handles; isNew && handles != nil && used.resource.Custom {
		handles(used.resource)
	}
	return ended
}

// selectLike takes the selectors of a list or a watch.
func (s *scope) selectLike(r *api.Request) {
	if r.LabelSelector != nil && !r.LabelSelector.Empty() {
		s.labels, s.selectors = r.LabelSelector, r.LabelSelector.String()
	}
	if s.fields = r.FieldSelector; r.Name != "" {
		s.fields = api.ByField("metadata.name", r.Name)
	}
	if s.fields != nil && !s.fields.Empty() {
		s.selectors += "\n" + s.fields.String()
	}
}

// testWatches are the custom objects that attached bubbles have watched, as a manager does. They count as handled. It is a gate.Observer.
type testWatches []scope

func (*testWatches) Sent()                     {}
func (*testWatches) BrokeDown(turns.Breakdown) {}
func (*testWatches) Uninspected(string)        {}

func (*testWatches) Explained(*api.Request, int, []byte) {}

func (w *testWatches) Answered(r *api.Request, status int) (ended func()) {
	if r.Verb == api.VerbWatch && r.Resource.Custom && status < http.StatusBadRequest && !w.cover(r.Resource, r.Namespace) {
		*w = append(*w, scope{resource: r.Resource.Stored(), namespace: r.Namespace})
	}
	return nil
}

func (w *testWatches) cover(r *api.Resource, namespace string) bool {
	return slices.ContainsFunc(*w, func(s scope) bool {
		return s.resource == r.Stored() && (s.namespace == "" || s.namespace == namespace)
	})
}

// TestObserver returns the observer for the requests of a Go test that is attached to the cluster.
func (run *Runner) TestObserver() gate.Observer { return &run.activity.ofTests }
