package show

import (
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim"
)

// Reader reads objects to print. Its errors are those of the API server.
type Reader interface {
	// Get returns one object.
	Get(r *api.Resource, namespace, name string) (api.Object, error)
	// List returns the objects of a namespace that match, sorted by namespace and name. An empty namespace means all of them,
	// and a nil selector matches everything.
	List(r *api.Resource, namespace string, selector labels.Selector, field fields.Selector) ([]api.Object, error)
	// Now is the time from which ages count.
	Now() time.Time
}

// Server reads from an API server, in a task of the simulation.
type Server struct {
	Task   *sim.Task
	Client *client.Client
}

// Now implements Reader.
func (s Server) Now() time.Time { return s.Task.Process().Wall().Time() }

// Get implements Reader.
func (s Server) Get(r *api.Resource, namespace, name string) (api.Object, error) {
	return client.Get[api.Object](s.Task, s.Client, r, namespace, name)
}

// chunk is how many objects kubectl asks for at once.
const chunk = 500

// List implements Reader.
func (s Server) List(r *api.Resource, namespace string, selector labels.Selector, field fields.Selector) ([]api.Object, error) {
	var all []api.Object
	request := &api.Request{Verb: api.VerbList, Resource: r, Namespace: namespace, LabelSelector: selector, FieldSelector: field, Limit: chunk}
	for {
		response, err := s.Client.Do(s.Task, request)
		if err != nil {
			return nil, err
		}
		all = append(all, response.List.Items...)
		if response.List.Continue == "" {
			return all, nil
		}
		next := *request
		next.Continue = response.List.Continue
		request = &next
	}
}

// Snapshot reads what a store or a cache holds at one moment, without asking anybody.
type Snapshot struct {
	Objects interface {
		Get(r *api.Resource, key string) (api.Object, bool)
		List(r *api.Resource, namespace string, selector labels.Selector) []api.Object
	}
	Time time.Time
}

// Now implements Reader.
func (s Snapshot) Now() time.Time { return s.Time }

// Get implements Reader.
func (s Snapshot) Get(r *api.Resource, namespace, name string) (api.Object, error) {
	e := registry.For(r)
	o, found := s.Objects.Get(e.Storage, api.Key(namespace, name))
	if !found {
		return nil, apierrors.NewNotFound(r.GroupResource(), name)
	}
	return e.Present(o), registry.CheckShowable(o, r)
}

// List implements Reader.
func (s Snapshot) List(r *api.Resource, namespace string, selector labels.Selector, field fields.Selector) ([]api.Object, error) {
	e := registry.For(r)
	if field == nil {
		field = fields.Everything()
	}
	for _, requirement := range field.Requirements() {
		if !e.Selectable(requirement.Field) {
			return nil, apierrors.NewBadRequest(fmt.Sprintf("field label not supported: %s", requirement.Field))
		}
	}
	var all []api.Object
	for _, o := range s.Objects.List(e.Storage, namespace, selector) {
		if err := registry.CheckShowable(o, r); err != nil {
			return nil, err
		}
		if field.Empty() || field.Matches(e.FieldSet(o)) {
			all = append(all, e.Present(o))
		}
	}
	return all, nil
}
