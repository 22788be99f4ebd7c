package session

import (
	"context"
	"fmt"
	"net/http"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/authorization"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/cluster/client/rest"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl/show"
)

// Look answers a call from what the store holds now, without an API server, so that no time passes. Watches bring what is there and
// then nothing. Everything that would change the cluster is refused.
func (s *Session) Look(c *Call, to rest.Answer) {
	to = unmasking{to, c.key}
	response, err := s.look(c.Request())
	if err != nil {
		rest.Refuse(err, to)
		return
	}
	if c.Watches() {
		c.Show(initial(c.Request(), response.List), to)
		return
	}
	c.Respond(response, to)
}

func (s *Session) look(r *api.Request) (*api.Response, error) {
	now := show.Snapshot{Objects: s.run.Cluster().Store(), Time: s.Time()}
	u, err := s.authorize(authorization.QuestionOf(r))
	switch {
	case err != nil:
		return nil, err
	case r.Resource.IsReview && r.Verb == api.VerbCreate && r.Object != nil:
		reviewer := registry.Reviewer{Now: now.Time, User: u, ReadOnly: true}
		reviewer.Authorizer, reviewer.Objects = s.run.Cluster().Permissions()
		answer, err := reviewer.Answer(r.Namespace, r.Object)
		return &api.Response{Object: answer}, err
	case r.Verb.Writes():
		return nil, errPast("the past cannot be changed: a path that begins with /fork in place of /at leads to a copy that can")
	case r.Resource.Aggregated:
		return nil, errPast("metrics of the past are not kept")
	case r.Resource.IsDerived:
		return nil, errPast("the health of components in the past is not kept")
	case r.Verb == api.VerbGet:
		return s.lookAt(now, r)
	}
	objects, err := now.List(r.Resource, r.Namespace, r.LabelSelector, r.FieldSelector)
	if err != nil {
		return nil, err
	}
	version := api.FormatRV(uint64(s.run.Cluster().Store().Revision()))
	return &api.Response{List: &api.List{ResourceVersion: version, Items: objects}}, nil
}

func (s *Session) lookAt(now show.Snapshot, r *api.Request) (*api.Response, error) {
	o, err := now.Get(r.Resource, r.Namespace, r.Name)
	if err != nil {
		return nil, err
	}
	if r.Subresource == "scale" {
		if o, err = registry.For(r.Resource).GetScale(o); err != nil {
			return nil, err
		}
	}
	return &api.Response{Object: o}, nil
}

// initial are the events of a watch: the state, unless the client has it already, and a bookmark if it waits for one.
func initial(r *api.Request, state *api.List) *api.WatchBatch {
	b := &api.WatchBatch{}
	if r.SendInitialEvents || r.ResourceVersion == "" || r.ResourceVersion == "0" {
		for _, o := range state.Items {
			b.Events = append(b.Events, api.WatchEvent{Type: watch.Added, Object: o})
		}
	}
	if r.SendInitialEvents && r.AllowBookmarks {
		b.Events = append(b.Events, api.Bookmark(r.Resource, state.ResourceVersion, true))
	}
	return b
}

func errPast(why string) error {
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusForbidden, Reason: metav1.StatusReasonForbidden, Message: why,
	}}
}

// ReplayUntil is Replay up to a time since the steps began, of a session that went on for longer.
func (s *Session) ReplayUntil(ctx context.Context, operations []Operation, since time.Duration) error {
	at := s.Now().Add(since - s.run.Now())
	if at < s.Now() {
		return fmt.Errorf("%v has passed: the run is at %v", since, s.run.Now())
	}
	for i := range operations {
		if operations[i].At > at.Duration() {
			operations = operations[:i]
			break
		}
	}
	if err := s.Replay(ctx, operations); err != nil {
		return err
	}
	return s.advanceTo(ctx, at)
}
