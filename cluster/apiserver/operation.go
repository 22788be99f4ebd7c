package apiserver

import (
	"errors"
	"slices"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/internal/dynamic"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/cluster/apiserver/storage"
)

// operation is a conditional write of a single object, for a client's request, as part of a deletecollection, or for
// the server itself. The registry decides what to write, and storage writes it. If the object has changed in the
// meantime, the registry decides again.
type operation struct {
	server  *Server
	request *api.Request
	entry   *registry.Entry
	bytes   int // size of the request's body, for the CPU time of admission
	// call is the request that this write belongs to. The server's own writes, and those of a deletecollection, use
	// done instead.
	call *call
	done func(o *operation, obj api.Object, err error)

	write    storage.Write
	outcome  registry.Outcome
	old      api.Object // the object on which the current decision is based
	attempts int        // number of generated names tried
	rounds   int        // number of decisions made
	absent   bool       // the object was not found, and is created: see createsIfAbsent
	// unadmitted skips policies and webhooks, for a write that upstream makes directly in its storage.
	unadmitted bool
	// ofCollection is set for the deletions of a deletecollection.
	ofCollection bool
	// ofBindings is set for a binding that was posted to the resource bindings.
	ofBindings bool
	// namespace is the request's namespace, if it was read from etcd because the cache did not have it.
	namespace *corev1.Namespace
	context   registry.Context // of the current decision
	// webhooks is nil unless the cluster has admission webhooks. unsynced is how long the write has waited for their configurations.
	webhooks *webhookAdmission
	unsynced time.Duration
	// draws makes the decisions about one object equal, while they wait for webhooks.
	draws *registry.Draws
	// conversions is nil unless the resource has a conversion webhook.
	conversions *conversions
	// budgets are the disruption budgets of the namespace, if the request is an eviction.
	budgets *storage.Page
}

// maxRounds limits how often a decision is repeated because a conditional write of another object failed. Upstream's
// eviction tries 20 times (registry/core/pod/storage EvictionsRetry).
const maxRounds = 20

func (o *operation) start() {
	o.write = storage.Write{Store: o.server.store, Decider: o, Author: o.author()}
	if o.creates() {
		o.write.Create = true
		if !o.namespaceKnown() {
			o.server.process.For(cacheLag).At(missingNamespaceWait, 0, o.server.kinds.namespaceWait, 0, o)
			return
		}
	} else {
		o.find()
	}
	o.write.Start()
}

// find looks up the object in the cache, together with its key as a string.
func (o *operation) find() {
	var room [128]byte
	key := o.entry.AppendKey(room[:0], o.request.Namespace, o.request.Name)
	cached := o.server.storedCacher(o.entry).cache.Item(key)
	if o.write.Key, o.write.Cached, o.write.Earlier = cached.Key, cached.Object, cached.Stored; cached.Object == nil {
		o.write.Key = string(key)
	}
}

func (o *operation) author() api.Author {
	author := api.Author{User: o.request.User, Verb: o.request.Verb, Subresource: o.request.Subresource, Cause: o.request.Cause}
	if author.Path = o.server.process.Path(); o.call != nil {
		author.Path = o.call.path
	}
	return author
}

// end reports the result in the request's version. If that conversion fails, the write has taken effect all the same.
func (o *operation) end(obj api.Object, err error) {
	if o.entry.Converter != nil && err == nil {
		o.server.convert(o.entry, obj, o.entry.Resource.Version, o.report)
		return
	}
	o.report(obj, err)
}

func (o *operation) report(obj api.Object, err error) {
	if o.call != nil {
		o.call.written(o, obj, err)
		return
	}
	o.done(o, obj, err)
}

func (o *operation) creates() bool {
	return o.absent || o.request.Verb == api.VerbCreate && o.request.Subresource == ""
}

// createsIfAbsent reports whether the request is a server-side apply, or an update of a kind that allows it to create the object. An
// update with a UID refers to an object that has existed.
func (o *operation) createsIfAbsent() bool {
	r := o.request
	return r.Subresource == "" && (r.Patch.IsServerSideApply() || r.Verb == api.VerbUpdate && o.entry.CreateOnUpdate && r.Object.GetUID() == "")
}

// missingNamespaceWait is how long admission waits for a namespace to appear in the cache before it reads from etcd
// (plugin/namespace/lifecycle).
const missingNamespaceWait = 50 * time.Millisecond

func (o *operation) namespaceKnown() bool {
	return !o.entry.Resource.Namespaced || o.server.Get(api.Namespaces, "", o.request.Namespace) != nil
}

// lookUpNamespace reads a namespace from etcd, because another server may just have created it.
func (o *operation) lookUpNamespace() {
	if o.namespaceKnown() {
		o.write.Start()
		return
	}
	o.server.store.Get(registry.For(api.Namespaces).Key("", o.request.Namespace), func(obj api.Object, _ int64, err error) {
		if err != nil {
			o.end(nil, err)
			return
		}
		o.namespace, _ = obj.(*corev1.Namespace)
		o.write.Start()
	})
}

// Get and Each implement registry.Lookup. They read the caches, plus the namespace and the budgets that were read from etcd.
func (o *operation) Get(r *api.Resource, namespace, name string) api.Object {
	if obj := o.server.Get(r, namespace, name); obj != nil {
		return obj
	}
	if r == api.Namespaces && o.namespace != nil && o.namespace.Name == name {
		return o.namespace
	}
	return nil
}

func (o *operation) Each(r *api.Resource, namespace string, visit func(api.Object) bool) {
	if r != api.PodDisruptionBudgets || o.budgets == nil || namespace != o.request.Namespace {
		o.server.Each(r, namespace, visit)
		return
	}
	slices.Values(o.budgets.Items)(visit)
}

// Decide charges the CPU time of a decision. decideNow then makes the decision.
func (o *operation) Decide(old api.Object) {
	if old != o.old {
		o.old, o.draws = old, nil
	}
	if o.request.Subresource != "eviction" {
		o.charge()
		return
	}
	// Upstream lists the budgets consistently (getPodDisruptionBudgets in registry/core/pod/storage/eviction.go), so a cache that is
	// behind lets no protected pod go.
	query := storage.Query{Prefix: registry.For(api.PodDisruptionBudgets).Prefix(o.request.Namespace)}
	o.server.store.List(query, func(budgets storage.Page, err error) {
		if err != nil {
			o.end(nil, err)
			return
		}
		o.budgets = &budgets
		o.charge()
	})
}

func (o *operation) charge() {
	s := o.server
	s.process.Charge(s.ops.admission, int64(o.bytes), 0, s.kinds.decided, uint64(o.request.Verb), o)
}

func (o *operation) decideNow() {
	if r := o.server.missingForPolicies(); r != nil {
		o.server.whenPrepared(r, o.decideNow)
		return
	}
	if o.awaitsConfigurations() {
		return
	}
	o.rounds++
	if o.rounds > maxRounds {
		o.write.Decided(storage.Decision{}, errTimeout())
		return
	}
	s := o.server
	o.context = registry.Context{
		Now: s.process.Wall().Time(), UID: s.uids, Random: s.suffixes, User: o.request.User, Lookup: o, DryRun: o.request.DryRun, FieldValidation: o.request.FieldValidation,
		FieldManager: o.request.FieldManager, UserAgent: o.request.UserAgent, Bounded: o.request.Bounded,
		Without: s.without, NodeTolerations: s.tolerations, PodSecurity: s.settings.PodSecurity, Gates: s.config.Gates, Minor: s.resources.Minor(), Bugs: s.bugs.registry,
		Identify: s.identities, Labels: &s.labels, RecentPatches: &s.patches,
		Authorizer: s.authorizer, Dynamic: o.dynamic(), WantsWarnings: o.request.WantsWarnings, Patches: o.request.Verb == api.VerbPatch,
	}
	if o.context.Dynamic != nil || o.entry.Converter != nil {
		if o.draws == nil {
			o.draws = &registry.Draws{}
		}
		o.draws.Repeat(&o.context)
	}
	out, err := o.decideConverted(&o.context, o.old)
	if o.Pending() {
		o.rounds--
		return
	}
	if o.webhooks != nil && len(o.webhooks.Pending) > 0 && errors.Is(err, dynamic.ErrPending) {
		o.callWebhooks()
		return
	}
	if o.countSkips(); err != nil {
		o.recordRefusal(err)
		o.write.Decided(storage.Decision{}, err)
		return
	}
	if o.outcome = out; o.request.DryRun {
		o.dryRun()
		return
	}
	if o.creates() {
		m := api.Meta(out.Object)
		o.write.Key = o.entry.Key(m.Namespace, m.Name)
	}
	o.write.Decided(o.decision(), nil)
}

// decide calls the registry.
func (o *operation) decide(ctx *registry.Context, old api.Object) (registry.Outcome, error) {
	r, e := o.request, o.entry
	switch {
	case r.Verb == api.VerbDelete:
		return e.Delete(ctx, old, r.Delete)
	case o.absent:
		if err := o.server.mayCreate(r); err != nil {
			return registry.Outcome{}, err
		}
		if r.Resource.Custom && terminating(o.server.definitionOf(r.Resource)) {
			return registry.Outcome{}, apierrors.NewForbidden(r.Resource.GroupResource(), r.Name, errTerminating)
		}
		if r.Verb == api.VerbUpdate {
			return e.CreateByUpdate(ctx, r.Namespace, r.Name, r.Object)
		}
		return e.CreateByApply(ctx, r.Namespace, r.Name, r.Patch)
	case r.Verb == api.VerbPatch:
		return e.Patch(ctx, r.Subresource, old, r.Patch)
	case r.Subresource == "scale":
		return e.UpdateScale(ctx, old, r.Object.(*autoscalingv1.Scale))
	case r.Subresource == "binding":
		return registry.Bind(ctx, old, r.Object.(*corev1.Binding))
	case r.Subresource == "eviction":
		return registry.Evict(ctx, old, r.Object.(*policyv1.Eviction))
	case r.Subresource == "token":
		return registry.IssueToken(ctx, old, r.Object.(*authenticationv1.TokenRequest))
	case r.Verb == api.VerbCreate:
		return e.Create(ctx, r.Namespace, r.Object)
	}
	return e.Update(ctx, r.Subresource, old, r.Object)
}

// decision converts the outcome to a storage.Decision.
func (o *operation) decision() storage.Decision {
	d := storage.Decision{Object: o.outcome.Object}
	if o.entry.Expires {
		d.TTL = o.server.settings.EventTTL
	}
	switch o.outcome.Action {
	case registry.Write:
		d.Action = storage.Put
	case registry.Remove:
		d.Action = storage.Remove
	case registry.WriteThenRemove:
		d.Action = storage.PutThenRemove
	}
	for _, b := range o.outcome.Before {
		old := api.Meta(b.Old)
		d.Before = append(d.Before, storage.Before{
			Key:      registry.For(b.Resource).Key(old.Namespace, old.Name),
			Revision: int64(api.ParseRV(old.ResourceVersion)), Object: b.New,
		})
	}
	if o.entry.Resource == api.Services {
		d.Before = append(d.Before, reservations(o.outcome.Object, o.old)...)
		d.Before = append(d.Before, o.server.addressWrites(o.outcome.Object, o.old)...)
	}
	return d
}

// dryRun ends the operation as if the object had been written.
func (o *operation) dryRun() {
	if !o.creates() {
		o.end(o.outcome.Object, nil)
		return
	}
	m := api.Meta(o.outcome.Object)
	o.server.store.Get(o.entry.Key(m.Namespace, m.Name), func(taken api.Object, _ int64, err error) {
		if err == nil && taken != nil {
			err = storage.ErrKeyExists
		}
		o.end(o.outcome.Object, o.explain(err))
	})
}

// Done handles the result of the write.
func (o *operation) Done(obj api.Object, err error) {
	switch {
	case (errors.Is(err, storage.ErrKeyNotFound) || errors.Is(err, storage.ErrKeyExists)) && o.createsIfAbsent():
		// Create the missing object, or merge into the one that somebody else has just created.
		o.absent = errors.Is(err, storage.ErrKeyNotFound)
		o.start()
		return
	case errors.Is(err, storage.ErrKeyExists) && o.tryAnotherName():
		return
	case errors.Is(err, storage.ErrKeyExists):
		o.taken()
		return
	case err == nil && o.outcome.Then != nil:
		o.deleteWritten(obj)
		return
	case err == nil && o.entry.Resource == api.Services:
		o.server.releaseAddresses(o.old, obj, o.outcome.Action)
		o.deleteEndpoints()
	}
	o.end(obj, o.explain(err))
}

// deleteWritten deletes the object that was just written, and then completes the request.
func (o *operation) deleteWritten(written api.Object) {
	options := o.outcome.Then
	if p := options.Preconditions; p != nil && p.ResourceVersion != nil {
		// Drop the preconditions' resource version, because this request's own write has changed it.
		options = options.DeepCopy()
		options.Preconditions.ResourceVersion = new(api.Meta(written).ResourceVersion)
	}
	r := &api.Request{
		Verb: api.VerbDelete, Resource: o.request.Resource, Namespace: o.request.Namespace, Name: o.request.Name, Delete: options,
		User: o.request.User, UserAgent: o.request.UserAgent, Cause: o.request.Cause,
	}
	deletion := &operation{server: o.server, request: r, entry: o.entry, bytes: o.bytes, unadmitted: true}
	deletion.done = func(_ *operation, obj api.Object, err error) { o.end(obj, err) }
	deletion.start()
}

// deleteEndpoints removes the Endpoints of a deleted Service, as upstream's service registry does. The request does not
// wait for it, and it does not appear in the audit log.
func (o *operation) deleteEndpoints() {
	if o.outcome.Action != registry.Remove && o.outcome.Action != registry.WriteThenRemove {
		return
	}
	r := &api.Request{Verb: api.VerbDelete, Resource: api.Endpoints, Namespace: o.request.Namespace, Name: o.request.Name, User: self, UserAgent: userAgent, Cause: o.request.Cause}
	deletion := &operation{server: o.server, request: r, entry: registry.For(api.Endpoints), unadmitted: true}
	deletion.done = func(*operation, api.Object, error) {}
	deletion.start()
}

// tryAnotherName repeats a create with a new generated name.
func (o *operation) tryAnotherName() bool {
	m := api.Meta(o.request.Object)
	if o.attempts++; m.Name != "" || m.GenerateName == "" || o.attempts >= generateNameAttempts {
		return false
	}
	o.write, o.draws = storage.Write{Store: o.server.store, Decider: o, Create: true, Author: o.author()}, nil
	o.write.Start()
	return true
}

// taken sets the error of a create whose name is in use. The message tells if the existing object is being deleted.
func (o *operation) taken() {
	o.server.store.Get(o.write.Key, func(obj api.Object, _ int64, err error) {
		status := statusOf(o.entry.AlreadyExists(o.outcome.Object))
		if err == nil && obj != nil && api.Meta(obj).DeletionTimestamp != nil {
			status.ErrStatus.Message = "object is being deleted: " + status.ErrStatus.Message
		}
		o.end(nil, status)
	})
}

func (o *operation) explain(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, storage.ErrKeyNotFound):
		return o.entry.NotFound(o.request.Name)
	case errors.Is(err, storage.ErrKeyExists):
		return apierrors.NewAlreadyExists(o.entry.Resource.GroupResource(), api.Meta(o.outcome.Object).Name)
	}
	return err
}

func (s *Server) random() uint64 { return s.draws.Uint64(purposeSuffix) }

// do performs a write by the server itself.
func (s *Server) do(r *api.Request, done func(obj api.Object, err error)) {
	r.User, r.UserAgent = self, userAgent
	received, began := s.process.Wall(), s.now()
	o := &operation{server: s, request: r, entry: registry.For(r.Resource), bytes: api.SizeOfRequest(r)}
	o.done = func(o *operation, obj api.Object, err error) {
		s.audit(r, received, time.Duration(s.now()-began), obj, err, o.context.Audit)
		done(obj, err)
	}
	o.start()
}
