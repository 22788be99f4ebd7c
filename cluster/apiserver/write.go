package apiserver

import (
	"errors"
	"fmt"
	"slices"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
)

// write starts the write requested by the call.
func (c *call) write() {
	if err := checkBody(c.request); err != nil {
		c.finish(nil, err)
		return
	}
	if c.request.Resource.Custom && c.request.Verb == api.VerbCreate && c.request.Subresource == "" {
		d := c.server.definitionOf(c.request.Resource)
		if terminating(d) {
			c.finish(nil, apierrors.NewForbidden(c.entry.Resource.GroupResource(), api.Meta(c.request.Object).Name, errTerminating))
			return
		}
		if c.server.justEstablished(d) {
			c.server.process.For(cacheLag).At(settleTime, 0, c.server.kinds.settled, 0, c)
			return
		}
	}
	c.startWrite()
}

func terminating(d *apiextensionsv1.CustomResourceDefinition) bool {
	return d == nil || api.IsDefinitionTrue(d, apiextensionsv1.Terminating)
}

var errTerminating = errors.New("create not allowed while custom resource definition is terminating")

// settleTime is how long a create waits for the other API servers to learn of a new definition
// (apiserver/customresource_handler.go, serveResource).
const settleTime = 2 * time.Second

func (s *Server) justEstablished(d *apiextensionsv1.CustomResourceDefinition) bool {
	c := api.DefinitionCondition(d, apiextensionsv1.Established)
	return c != nil && s.process.Wall().Time().Sub(c.LastTransitionTime.Time) < settleTime
}

func (c *call) startWrite() {
	if c.done {
		return
	}
	o := &c.whole.operation
	o.server, o.request, o.entry, o.bytes, o.call = c.server, c.request, c.entry, c.bytes, c
	o.start()
}

// written sends the result of the write.
func (c *call) written(o *operation, obj api.Object, err error) {
	if c.done {
		return
	}
	if err != nil {
		c.answer(nil, 0, err)
		return
	}
	r, size := &api.Response{Warnings: limitWarnings(o.context.Warnings), Created: o.absent}, 0
	switch {
	case o.outcome.Response != nil:
		r.Object = withVersion(o.outcome.Response, obj)
	case !o.outcome.Bare:
		r.Object = c.entry.Present(obj)
		if stored := o.write.Size(); stored == 0 { // If nothing has changed, the answer is an object whose size and hash are known.
			r.ObjectBytes = o.write.SizeOf(r.Object)
			r.Stored = r.ObjectBytes > 0
		} else if len(r.Warnings) == 0 {
			r.Stored = c.entry.ShowsAsStored() && !o.request.DryRun
			size = answerOverheadBytes + stored
			r.ObjectBytes = o.write.SizeOf(r.Object)
		}
		// Hashing a custom object takes long, and most are shown as they are stored.
		r.Stored = r.Stored || c.entry.Resource.Custom && r.Object == obj && !o.request.DryRun && o.outcome.Action != registry.Remove
	case c.server.resources.Minor() >= 38: // finalizeDelete in registry/generic/registry/store.go, and registry/core/pod/storage
		r.ResourceVersion = obj.GetResourceVersion()
	}
	c.answer(r, size, nil)
}

// answerOverheadBytes is the approximate size of a response without its object: status and headers
// (api.SizeOfResponse).
const answerOverheadBytes = 64

// withVersion sets the resource version of a Scale to that of its object.
func withVersion(shown, of api.Object) api.Object {
	shown.SetResourceVersion(api.Meta(of).ResourceVersion)
	return shown
}

// checkBody rejects requests whose body is missing or does not match the URL.
func checkBody(r *api.Request) error {
	needsName := r.Verb != api.VerbCreate || r.Subresource != ""
	switch {
	case needsName && r.Name == "":
		return apierrors.NewBadRequest("name is required")
	case r.Verb == api.VerbPatch && r.Patch == nil, r.Verb != api.VerbPatch && r.Verb != api.VerbDelete && r.Object == nil:
		return apierrors.NewBadRequest("the request has no body")
	case r.Verb == api.VerbPatch || r.Verb == api.VerbDelete:
		return nil
	}
	return checkKind(r)
}

func checkKind(r *api.Request) error {
	ok := false
	switch r.Subresource {
	case "scale":
		_, ok = r.Object.(*autoscalingv1.Scale)
	case "binding":
		_, ok = r.Object.(*corev1.Binding)
	case "eviction":
		_, ok = r.Object.(*policyv1.Eviction)
	case "token":
		_, ok = r.Object.(*authenticationv1.TokenRequest)
		ok = ok && r.Resource == api.ServiceAccounts
	default:
		ok = api.ResourceOf(r.Object) == r.Resource
	}
	if !ok {
		return apierrors.NewBadRequest(fmt.Sprintf("the object provided is unrecognized (must be of type %s): %T", r.Resource.Kind, r.Object))
	}
	return nil
}

// deleteCollection lists the matching objects and deletes them one by one (--delete-collection-workers is 1). It is not
// atomic: after an error, the remaining objects stay.
func (c *call) deleteCollection() {
	l := &listing{server: c.server, request: c.request, entry: c.entry}
	l.done = func(r listed, err error) {
		if err != nil {
			if !c.done {
				c.finish(nil, err)
			}
			return
		}
		d := &collection{call: c, list: r.list}
		d.next()
	}
	l.start()
}

// collection is a deletecollection in progress.
type collection struct {
	*call
	list *api.List
	at   int
	// warnings are those of admission.
	warnings []string
}

func (d *collection) next() {
	if d.done {
		return
	}
	if d.at == len(d.list.Items) {
		d.answer(&api.Response{List: d.list, Warnings: d.warnings}, 0, nil)
		return
	}
	m := api.Meta(d.list.Items[d.at])
	d.at++
	r := &api.Request{
		Verb: api.VerbDelete, Resource: d.request.Resource, Namespace: m.Namespace, Name: m.Name,
		Delete: d.request.Delete, DryRun: d.request.DryRun, User: d.request.User, UserAgent: d.request.UserAgent, Cause: d.request.Cause,
	}
	o := &operation{server: d.server, request: r, entry: d.entry, bytes: d.bytes, ofCollection: true}
	o.done = func(o *operation, _ api.Object, err error) {
		for _, w := range o.context.Warnings {
			if !slices.Contains(d.warnings, w) {
				d.warnings = append(d.warnings, w)
			}
		}
		if err != nil && !apierrors.IsNotFound(err) && !d.done {
			d.finish(nil, err)
			return
		}
		d.next()
	}
	o.start()
}

// review answers a question about users or what they may do.
func (c *call) review() {
	r := c.request
	if r.Verb != api.VerbCreate || r.Object == nil || api.ResourceOf(r.Object) != r.Resource {
		c.finish(nil, errMethod(r))
		return
	}
	reviewer := registry.Reviewer{Now: c.server.process.Wall().Time(), User: r.User, Authorizer: c.server.authorizer, Objects: c.server}
	answer, err := reviewer.Answer(r.Namespace, r.Object)
	c.answer(&api.Response{Object: answer}, 0, err)
}
