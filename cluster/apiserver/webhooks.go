package apiserver

import (
	"errors"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/internal/dispatch"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
)

const (
	// writeTimeout limits a single write (endpoints/handlers, requestTimeoutUpperBound).
	writeTimeout = 34 * time.Second
	// heartbeatTimeout is the limit that a kubelet asks for when it renews its Lease (cmd/kubelet/app, heartbeatClientConfig).
	heartbeatTimeout = 10 * time.Second
	// A write waits for at most unsyncedTimeout until the server has read the webhook configurations (admission.Handler, WaitForReady).
	unsyncedTimeout, unsyncedPoll = 10 * time.Second, 100 * time.Millisecond
)

// webhookAdmission is the state of a write in a cluster that has admission webhooks.
type webhookAdmission struct {
	dispatch.Dispatcher
	// deadline is when the request's time is up, and waited how long it has waited for webhooks so far.
	deadline, waited int64
}

// isOver reports whether the request's time is up. A call that was given all the remaining time can end just before the deadline: the
// network reports its timeout first, and clocks that drift round their timers.
func (a *webhookAdmission) isOver(now int64) bool { return a.deadline-now < int64(time.Microsecond) }

// hooksOf returns the webhooks of one kind of configuration that are called.
func (s *Server) hooksOf(r *api.Resource, known *dispatch.Hooks) []*dispatch.Hook {
	if c := *s.cachers.At(r); c == nil || c.cache.Len() == 0 || s.config.Webhooks != nil && !s.config.Webhooks.Calls(r) {
		return nil
	}
	var configurations []api.Object
	s.Each(r, "", func(o api.Object) bool {
		configurations = append(configurations, o)
		return true
	})
	return known.Of(configurations)
}

// dispatcher returns the write's admission by webhooks for one decision, or nil if there are none.
func (o *operation) dispatcher() *dispatch.Dispatcher {
	if s := o.server; o.webhooks == nil {
		mutating, validating := s.hooksOf(api.MutatingWebhookConfigurations, &s.mutatingHooks), s.hooksOf(api.ValidatingWebhookConfigurations, &s.validatingHooks)
		if len(mutating)+len(validating) == 0 {
			return nil
		}
		o.webhooks = &webhookAdmission{Dispatcher: dispatch.Dispatcher{Mutating: mutating, Validating: validating}, deadline: o.deadline()}
	}
	o.webhooks.Begin()
	return &o.webhooks.Dispatcher
}

// deadline returns when the request's time is up. The deletions of a collection have only the limit of their request.
func (o *operation) deadline() int64 {
	s, limit := o.server, writeTimeout
	switch r := o.request; {
	case o.ofCollection:
		limit = s.settings.RequestTimeout
	case r.Resource == api.Leases && r.Namespace == corev1.NamespaceNodeLease && r.User != nil && r.User.Name == "system:node:"+r.Name:
		limit = heartbeatTimeout
	}
	if o.call != nil {
		return min(s.now()+int64(limit), o.call.arrived+int64(s.settings.RequestTimeout))
	}
	return s.now() + int64(limit)
}

// awaitsConfigurations delays a write until a server that has just started knows the webhooks, and reports whether it has done so.
func (o *operation) awaitsConfigurations() bool {
	s := o.server
	unread := func(r *api.Resource) bool {
		c := *s.cachers.At(r)
		return c != nil && !c.ready && c.cache.Len() == 0 && s.config.Webhooks != nil && s.config.Webhooks.Calls(r)
	}
	if !unread(api.MutatingWebhookConfigurations) && !unread(api.ValidatingWebhookConfigurations) || o.unadmitted {
		return false
	}
	if o.unsynced += unsyncedPoll; o.unsynced > unsyncedTimeout {
		o.end(nil, apierrors.NewForbidden(o.request.Resource.GroupResource(), o.request.Name, errors.New("not yet ready to handle request")))
	} else {
		s.process.For(cacheLag).After(unsyncedPoll, o.decideNow)
	}
	return true
}

// callWebhooks makes the calls that the last decision has asked for, and then repeats it. The request keeps its seats meanwhile.
func (o *operation) callWebhooks() {
	s, a := o.server, o.webhooks
	began, open := s.now(), len(a.Pending)
	if !a.Repeated {
		o.rounds--
	}
	completed := func(e *dispatch.Exchange) {
		s.observeWebhook(e, time.Duration(s.now()-began))
		if open--; open > 0 {
			return
		}
		if a.waited += s.now() - began; a.isOver(s.now()) {
			o.end(nil, errDeadline())
			return
		}
		if o.call != nil {
			o.call.path = s.process.Path()
		}
		o.Decide(o.old)
	}
	if a.isOver(began) {
		o.end(nil, errDeadline())
		return
	}
	for _, e := range a.Pending {
		if !e.Begin(s.newUID(), time.Duration(a.deadline-began)) {
			completed(e)
			continue
		}
		s.callWebhook(e.Call, func(body []byte, err error) {
			e.Complete(body, err)
			completed(e)
		})
	}
}

func errDeadline() error {
	return apierrors.NewTimeoutError("request did not complete within requested timeout - context deadline exceeded", 0)
}

// webhookTime returns how long the call has waited for admission webhooks.
func (c *call) webhookTime() time.Duration {
	if c.whole == nil || c.whole.operation.webhooks == nil {
		return 0
	}
	return time.Duration(c.whole.operation.webhooks.waited)
}

// stepOf returns the value of the label type.
func stepOf(k webhook.Kind) string {
	if k == webhook.Mutating {
		return "admit"
	}
	return "validating"
}

// errorTypes are the values of the label error_type.
var errorTypes = [...]string{webhook.FailedClosed: "calling_webhook_error", webhook.Denied: "no_error", webhook.Unusable: "apiserver_internal_error"}

// observeWebhook records a completed call as k8s.io/apiserver does in admission/metrics.
func (s *Server) observeWebhook(e *dispatch.Exchange, took time.Duration) {
	const highestCode = 600
	m := s.config.Metrics.With("name", e.Call.Name, "type", stepOf(e.Call.Kind))
	code, rejected := strconv.Itoa(int(min(e.Code, highestCode))), strconv.FormatBool(e.Verdict.Refuses())
	m.Counter("apiserver_admission_webhook_request_total", "operation", e.Operation, "code", code, "rejected", rejected).Inc()
	m.Histogram("apiserver_admission_webhook_admission_duration_seconds", "operation", e.Operation, "rejected", rejected).Observe(took)
	if e.Verdict.Refuses() {
		m.Counter("apiserver_admission_webhook_rejection_count", "operation", e.Operation, "error_type", errorTypes[e.Verdict], "rejection_code", code).Inc()
	} else if e.Verdict == webhook.FailedOpen {
		m.Counter("apiserver_admission_webhook_fail_open_count").Inc()
	}
	if s.config.Webhooks != nil {
		s.config.Webhooks.Observe(&e.Result, took)
	}
}

// countSkips records the webhooks that match conditions have excluded from a decision that is complete.
func (o *operation) countSkips() {
	if o.webhooks == nil {
		return
	}
	for _, skip := range o.webhooks.Skipped {
		m, step := o.server.config.Metrics.With("name", skip.Name, "kind", "webhook", "operation", skip.Operation), stepOf(skip.Kind)
		if skip.Err != nil {
			m.Counter("apiserver_admission_match_condition_evaluation_errors_total", "type", step).Inc()
		}
		if skip.Kind == webhook.Validating {
			step = "validate" // Upstream's label differs in this metric alone.
		}
		if skip.Err == nil || skip.FailsOpen() {
			m.Counter("apiserver_admission_match_condition_exclusions_total", "type", step).Inc()
		}
	}
}
