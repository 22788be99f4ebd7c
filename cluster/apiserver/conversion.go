package apiserver

import (
	"cmp"
	"slices"
	"time"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/internal/dynamic"
	"github.com/fauxkube/fauxkube/cluster/apiserver/internal/trees"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/cluster/apiserver/storage"
	"github.com/fauxkube/fauxkube/cluster/apiserver/watchcache"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
)

// As upstream, a conversion webhook is called wherever an object passes between etcd and a request of another version:
//
//	read from etcd   each object that was read
//	watch cache      each version has a cache of its own, which holds converted objects: see conversion_cache.go
//	write            the stored object before the decision, the new one before it is stored, and that again for the response;
//	                 also for policies, webhooks and field managers that use another version

// convert calls done with an object in a version of the entry's resource: at once, if it has that version already.
func (s *Server) convert(e *registry.Entry, obj api.Object, version string, done func(api.Object, error)) {
	if registry.VersionOf(obj) == version {
		done(obj, nil)
		return
	}
	c, err := e.Converter.Begin(obj, version, s.newUID())
	if err != nil {
		done(nil, err)
		return
	}
	began := s.now()
	s.callWebhook(&c.Call, func(body []byte, failure error) {
		converted, err := c.End(body, failure)
		if err != nil && s.config.Webhooks != nil {
			result := &webhook.Result{Call: &c.Call, Verdict: webhook.FailedClosed, Err: cmp.Or(failure, err)}
			s.config.Webhooks.Observe(result, time.Duration(s.now()-began))
		}
		done(converted, err)
	})
}

// convertAll converts objects to the entry's version in place, one after another. It gives up without calling done if wanted returns false.
func (s *Server) convertAll(e *registry.Entry, objects []api.Object, wanted func() bool, done func(error)) {
	version := e.Resource.Version
	for len(objects) > 0 && registry.VersionOf(objects[0]) == version {
		objects = objects[1:]
	}
	if len(objects) == 0 {
		done(nil)
		return
	}
	s.convert(e, objects[0], version, func(obj api.Object, err error) {
		switch {
		case !wanted():
		case err != nil:
			done(err)
		default:
			objects[0] = obj
			s.convertAll(e, objects[1:], wanted, done)
		}
	})
}

// convertThenShow is show for an object from etcd.
func (c *call) convertThenShow(stored api.Object, err error) {
	if c.entry.Converter == nil || stored == nil || err != nil || c.done {
		c.show(stored, err)
		return
	}
	c.server.convert(c.entry, stored, c.entry.Resource.Version, c.show)
}

// listConverted lists from etcd. Labels and fields are selected after the conversion, so a page may have fewer items than its limit.
func (l *listing) listConverted(q storage.Query) {
	byName := watchcache.Selector{Namespace: l.selector.Namespace, Name: l.selector.Name}
	q.Match = byName.Matches
	deadline := l.server.now() + int64(l.server.settings.RequestTimeout)
	l.server.store.List(q, func(p storage.Page, err error) {
		if err != nil {
			l.fromPage(p, err)
			return
		}
		l.server.convertAll(l.entry, p.Items, func() bool { return l.server.now() <= deadline }, func(err error) {
			p.Items = slices.DeleteFunc(p.Items, func(obj api.Object) bool { return !l.selector.Matches(obj) })
			l.fromPage(p, err)
		})
	})
}

// conversions are the results of the conversions that the decisions of a write have asked for.
type conversions struct {
	results map[conversionKey]converted
	// pending is true while a call is on its way.
	pending bool
}

type conversionKey struct {
	hash     uint64 // of the object
	from, to string
}

type converted struct {
	obj api.Object
	err error
}

// Convert implements registry.Conversions. When the webhook has answered, the decision is repeated.
func (o *operation) Convert(obj api.Object, version string) (api.Object, error) {
	from, c := registry.VersionOf(obj), o.conversions
	if from == version {
		return obj, nil
	}
	key := conversionKey{obj.(*api.Custom).Hash(), from, version}
	if _, known := c.results[key]; !known && !c.pending {
		c.pending = true
		waits := false
		o.server.convert(o.entry, obj, version, func(obj api.Object, err error) {
			if c.results[key], c.pending = (converted{obj, err}), false; waits {
				o.Decide(o.old)
			}
		})
		waits = true
	}
	if c.pending {
		return nil, dynamic.ErrPending
	}
	return c.results[key].obj, c.results[key].err
}

// Pending implements registry.Conversions.
func (o *operation) Pending() bool { return o.conversions != nil && o.conversions.pending }

// decideConverted is decide, with the calls of a conversion webhook before and after it if the resource has one.
func (o *operation) decideConverted(ctx *registry.Context, stored api.Object) (out registry.Outcome, err error) {
	if o.entry.Converter == nil {
		return o.decide(ctx, stored)
	}
	if o.conversions == nil {
		o.conversions = &conversions{results: map[conversionKey]converted{}}
	}
	ctx.Conversions = o
	old, converter := stored, o.entry.Converter
	if stored != nil {
		if old, err = o.Convert(stored, o.entry.Resource.Version); err != nil {
			return out, err
		}
	}
	if out, err = o.decide(ctx, old); o.Pending() { // Field managers hide the error.
		return out, dynamic.ErrPending
	}
	// An update that changes nothing still moves the object to the storage version. That is how objects are migrated.
	migrates := out.Action == registry.Nothing && o.request.Verb != api.VerbDelete && stored != nil && registry.VersionOf(stored) != converter.Storage
	if err != nil || out.Action != registry.Write && !migrates {
		return out, err
	}
	if out.Object, err = o.Convert(out.Object, converter.Storage); err != nil {
		return out, err
	}
	out.Action, out.Object = registry.Write, converter.Stored(out.Object)
	if stored != nil && registry.VersionOf(stored) == converter.Storage && trees.EqualObjects(out.Object, stored) {
		out.Action = registry.Nothing
	}
	return out, nil
}
