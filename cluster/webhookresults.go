package cluster

import (
	"errors"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
)

// WebhookRefusal is a write of a component that an admission webhook has kept from succeeding.
type WebhookRefusal struct {
	// Webhook is the webhook's name.
	Webhook string
	Verdict webhook.Verdict
	webhook.Subject
	// Cause is what the webhook has said, or why the call has failed. It may say more than the API server can know.
	Cause error
}

// refused identifies the object that a refusal keeps from its desired state: the controller of what could not be created, or else the
// object that could not be written.
type refused struct {
	owner    types.UID
	resource *api.Resource
	key      string
}

// slowWebhook is the time from which a call delays heartbeats noticeably. It is the limit that hasLongTail has for latencies.
const slowWebhook = 100 * time.Millisecond

// Observe implements apiserver.Webhooks. Heartbeats that are left out call no webhook, so none are left out while one of them might be
// refused, changed or delayed. That is always so if a pod answers: faults can hit it, and the calls are its load.
func (w *webhooks) Observe(r *webhook.Result, took time.Duration) {
	if r.Resource == api.Leases {
		use := w.use(r.Call)
		predictable := use.Assumed > 0 && use.Direct == use.Calls && !r.Patched
		if w.seesLeases = true; !predictable {
			w.cluster.noteJudged(r.Resource)
		} else if r.Verdict != webhook.Allowed || took >= slowWebhook {
			w.cluster.simulation.Unsettle()
		}
	}
	// Controllers must cope with new pods that are changed or refused, as by a quota.
	newPod := r.Resource == api.Pods && r.Operation == "CREATE" && r.Subresource == ""
	if r.ByComponent && r.Resource.Stored() != api.Events && (took >= time.Second || !newPod && (r.Patched || r.Verdict.Refuses())) {
		w.cluster.store.checks.AdmissionInterfered(w.cluster.simulation.Now())
	}
	cause := r.Err
	if known, ok := errors.AsType[*networkError](cause); ok {
		cause = known.cause
	}
	if use := w.use(r.Call); r.Verdict == webhook.FailedOpen || r.Verdict == webhook.FailedClosed {
		if use.Failed++; use.Failure == nil {
			use.Failure = cause
		}
		if r.Verdict == webhook.FailedOpen {
			use.Unchecked++
		}
	}
	if r.Verdict.Refuses() && !r.DryRun {
		w.recordRefusal(r, cause)
	}
	if !r.Verdict.Refuses() || r.DryRun || !r.ByComponent {
		return
	}
	if w.refusals == nil {
		w.refusals = map[refused]*WebhookRefusal{}
		w.cluster.store.OnCommit(w.forgetRefusals)
	}
	of := refused{owner: r.Owner}
	if r.Owner == "" {
		of = refused{resource: r.Resource.Stored(), key: api.Key(r.Namespace, r.Name)}
	}
	if r.Owner != "" || r.Operation != "CREATE" || r.Subresource != "" { // Otherwise there is no object.
		w.refusals[of] = &WebhookRefusal{r.Call.Name, r.Verdict, r.Subject, cause}
	}
}

// forgetRefusals drops the refusals that a write has overcome.
func (w *webhooks) forgetRefusals(c Commit) {
	for i := range c.Changes {
		change := &c.Changes[i]
		if of := (refused{resource: change.Resource, key: change.Key}); change.New == nil || isLike(w.refusals[of], c.Author) {
			delete(w.refusals, of)
		}
		if change.New == nil && change.Old != nil {
			delete(w.refusals, refused{owner: change.Old.GetUID()})
		} else if change.Old == nil && change.New != nil && api.ControllerOf(api.Meta(change.New)) != nil {
			of := refused{owner: api.ControllerOf(api.Meta(change.New)).UID}
			if r := w.refusals[of]; r != nil && r.Resource.Stored() == change.Resource {
				delete(w.refusals, of)
			}
		}
	}
}

// isLike reports whether a write is of the sort that was refused.
func isLike(r *WebhookRefusal, by *api.Author) bool {
	return r != nil && by != nil && by.Subresource == r.Subresource && (by.Verb == api.VerbDelete) == (r.Operation == "DELETE")
}

// WebhookRefusal returns the last write that a webhook has refused, either of an object or of a new one that it controls. It is nil if
// such a write has succeeded since.
func (c *Cluster) WebhookRefusal(o api.Object) *WebhookRefusal {
	if r := c.webhooks.refusals[refused{owner: o.GetUID()}]; r != nil && o.GetUID() != "" {
		return r
	}
	return c.webhooks.refusals[refused{resource: api.ResourceOf(o), key: api.KeyOf(o)}]
}

// dependOn reports whether a change to an object of a resource can change what becomes of heartbeats at webhooks. A webhook can take its
// rules from any object.
func (w *webhooks) dependOn(r *api.Resource) bool {
	return w.seesLeases || r == api.MutatingWebhookConfigurations || r == api.ValidatingWebhookConfigurations
}
