package session

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/steps/handlers"
)

// Webhooks says which webhooks were answered from outside of the simulation. With the operations, it is all that a repetition needs.
type Webhooks struct {
	// Since is the virtual time since the simulation's start after which calls of URLs and of Handlers leave the simulation. Their
	// answers are operations.
	Since time.Duration `json:"since"`
	// Handlers are the names of the webhooks that a handler in memory answers, and Earlier its answers up to Since.
	Handlers []string `json:"handlers,omitempty"`
	Earlier  []Answer `json:"earlier,omitempty"`
	// Described are the names of the webhooks whose answers the scenario describes. Their URLs are not called.
	Described []string `json:"described,omitempty"`
}

// Answer is the response to a call of a webhook. The review is not kept: it can hold Secrets that no client has sent.
type Answer struct {
	// Call numbers the calls that have left the simulation.
	Call int    `json:"call,omitempty"`
	Name string `json:"name"`
	// Subject says what the review was about, and UIDs are those of the review and of its objects. With them, another build finds the
	// answer to its own review.
	Subject string   `json:"subject"`
	UIDs    []string `json:"uids,omitempty"`

	Code        int    `json:"code,omitempty"`
	ContentType string `json:"contentType,omitempty"`
	Body        []byte `json:"body,omitempty"`
	// Failure is why there was no response.
	Failure string `json:"failure,omitempty"`
}

// answerTo returns the Answer that records a response.
func answerTo(c *webhook.Call, r webhook.Response) Answer {
	var review struct {
		Request struct {
			UID, Operation, Namespace, Name, SubResource, DesiredAPIVersion string

			Resource metav1.GroupVersionResource
			Objects  []metav1.PartialObjectMetadata
		}
	}
	_ = json.Unmarshal(c.Body, &review) // The API server has written it.
	q := &review.Request
	a := Answer{Name: c.Name, UIDs: []string{q.UID}, Code: r.Code, ContentType: strings.ToValidUTF8(r.ContentType, "\uFFFD"), Body: r.Body}
	words := []string{string(c.Kind), c.Configuration, q.Operation, q.Resource.Resource, q.SubResource, api.Key(q.Namespace, q.Name), q.DesiredAPIVersion}
	for _, o := range q.Objects {
		words, a.UIDs = append(words, api.Key(o.Namespace, o.Name)), append(a.UIDs, string(o.UID))
	}
	a.Subject = strings.Join(strings.Fields(strings.Join(words, " ")), " ")
	if r.Err != nil {
		a.Failure = strings.ToValidUTF8(r.Err.Error(), "\uFFFD")
	}
	return a
}

// response is for new answers and for repeated ones, so that nothing counts that is not recorded.
func (a *Answer) response() webhook.Response {
	if a.Failure != "" {
		return webhook.Response{Err: errors.New(a.Failure)}
	}
	return webhook.Response{Code: a.Code, ContentType: a.ContentType, Body: a.Body}
}

// stock has recorded answers by name and subject, in order.
type stock map[[2]string][]*Answer

func (s stock) add(a *Answer) {
	key := [2]string{a.Name, a.Subject}
	s[key] = append(s[key], a)
}

// take returns the next answer to a review like that of a call, with the call's UIDs.
func (s stock) take(c *webhook.Call) webhook.Response {
	asked := answerTo(c, webhook.Response{})
	key := [2]string{asked.Name, asked.Subject}
	if len(s[key]) == 0 {
		return webhook.Response{Err: fmt.Errorf("the recording has no further answer of this webhook to %s", asked.Subject)}
	}
	a := *s[key][0]
	s[key] = s[key][1:]
	for i, uid := range a.UIDs[:min(len(a.UIDs), len(asked.UIDs))] {
		if uid != "" && len(uid) == len(asked.UIDs[i]) {
			a.Body = []byte(strings.ReplaceAll(string(a.Body), uid, asked.UIDs[i]))
		}
	}
	return a.response()
}

// Outside takes the calls of a run's webhooks that are answered from outside of the simulation.
type Outside struct {
	run  *scenarios.Execution
	plan Webhooks
	// early answers the calls of handlers up to plan.Since.
	early func(*webhook.Call) webhook.Response
	// byTime, if not nil, answers all later calls at once: see RepeatByTime.
	byTime stock
	// waiting has the calls without an answer by number. begun counts all calls, and taken those that TakeCalls has returned.
	waiting      map[int]*WebhookCall
	begun, taken int
	// opened says that there is a session, and ended that it has hung up.
	opened, ended bool
	// checkURL, if not nil, says why the session's owner would not call a URL.
	checkURL func(*url.URL) error
}

// WebhookCall is a call that has left the simulation.
type WebhookCall struct {
	*webhook.Call
	number int
	reply  func(webhook.Response)
}

// NewOutside takes the calls of a scenario's run that has not advanced yet. Until Session.CallWebhooks, the handlers answer on the simulation's
// thread, and URLs are not called.
func NewOutside(run *scenarios.Execution, s *scenarios.Scenario, byName map[string]http.Handler) *Outside {
	o := intercept(run, Webhooks{Since: math.MaxInt64, Handlers: slices.Sorted(maps.Keys(byName))})
	for i := range s.Spec.Cluster.Webhooks {
		o.plan.Described = append(o.plan.Described, s.Spec.Cluster.Webhooks[i].Name)
	}
	o.early = func(c *webhook.Call) webhook.Response {
		a := answerTo(c, handlers.Serve(context.Background(), byName[c.Name], c))
		o.plan.Earlier = append(o.plan.Earlier, a)
		return a.response()
	}
	return o
}

// RepeatOutside is NewOutside for the repetition of a run. It calls no handler.
func RepeatOutside(run *scenarios.Execution, plan Webhooks) *Outside {
	o, earlier := intercept(run, plan), stock{}
	for i := range plan.Earlier {
		earlier.add(&plan.Earlier[i])
	}
	o.early = earlier.take
	return o
}

func intercept(run *scenarios.Execution, plan Webhooks) *Outside {
	o := &Outside{run: run, plan: plan, waiting: map[int]*WebhookCall{}}
	run.Cluster().InterceptWebhooks(o.take)
	return o
}

// take implements webhook.Responder.
func (o *Outside) take(c *webhook.Call, reply func(webhook.Response)) bool {
	// The scenario of another build may take longer than the recorded one did.
	early := !o.opened || o.run.Simulation().Now().Duration() <= o.plan.Since
	switch handled := slices.Contains(o.plan.Handlers, c.Name); {
	case o.ended, !handled && (early || c.Client.URL == nil || slices.Contains(o.plan.Described, c.Name)):
		return false
	case early:
		reply(o.early(c))
	case o.byTime != nil:
		reply(o.byTime.take(c))
	default:
		o.begun++
		o.waiting[o.begun] = &WebhookCall{c, o.begun, reply}
	}
	return true
}

// Open is the function Open for a run whose webhooks are answered from outside.
func (o *Outside) Open() (*Session, error) {
	s, err := Open(o.run)
	if err == nil {
		s.outside, o.opened = o, true
	}
	return s, err
}

// CallWebhooks lets calls leave the simulation from now on, unless they do already. The session's owner must then answer what TakeCalls
// returns. It has no effect unless the session comes from Outside.Open. Clients are warned of URLs for which checkURL returns an error.
func (s *Session) CallWebhooks(checkURL func(*url.URL) error) {
	s.outside.plan.Since, s.outside.checkURL = min(s.outside.plan.Since, s.Now().Duration()), checkURL
}

// Webhooks returns what RepeatOutside needs. Call it after CallWebhooks.
func (s *Session) Webhooks() Webhooks { return s.outside.plan }

// HasCalls reports whether a call has left the simulation since TakeCalls.
func (s *Session) HasCalls() bool { return s.outside.taken < s.outside.begun }

// TakeCalls returns the calls without an answer that it has not returned before.
func (s *Session) TakeCalls() (calls []*WebhookCall) {
	for o := s.outside; o.taken < o.begun; {
		if o.taken++; o.waiting[o.taken] != nil {
			calls = append(calls, o.waiting[o.taken])
		}
	}
	return calls
}

// Answer passes the response to a call to its API server now, and records it.
func (s *Session) Answer(c *WebhookCall, r webhook.Response) {
	a := answerTo(c.Call, r)
	a.Call = c.number
	s.deliver(c, &a)
}

func (s *Session) deliver(c *WebhookCall, a *Answer) {
	delete(s.outside.waiting, c.number)
	s.record(Operation{Webhook: a})
	s.process.Do(func() { c.reply(a.response()) })
}

// repeatAnswer passes on a recorded answer.
func (s *Session) repeatAnswer(a *Answer) error {
	if s.outside.byTime != nil {
		return nil
	}
	c := s.outside.waiting[a.Call]
	if c == nil || c.Name != a.Name {
		return fmt.Errorf("it answers call %d of a webhook, which this run does not wait for", a.Call)
	}
	s.deliver(c, a)
	return nil
}

// answerFrom lets the answers in another build's recording answer the calls that leave the simulation.
func (s *Session) answerFrom(r *Recording) {
	if r.Webhooks == nil {
		return
	}
	s.outside.byTime, s.outside.plan.Since = stock{}, r.Webhooks.Since
	for i := range r.Operations {
		if a := r.Operations[i].Webhook; a != nil {
			s.outside.byTime.add(a)
		}
	}
}

// answering returns the names of the webhooks whose answers are among operations.
func answering(operations []Operation) []string {
	names := map[string]bool{}
	for i := range operations {
		if a := operations[i].Webhook; a != nil {
			names[a.Name] = true
		}
	}
	return api.SortedKeys(names)
}

// withoutWebhooks keeps a cluster from calling admission webhooks.
func withoutWebhooks(t *cluster.Topology) {
	t.Webhooks.Inactive = append(t.Webhooks.Inactive, api.MutatingWebhookConfigurations, api.ValidatingWebhookConfigurations)
}

// HangUp leaves all further calls to the simulation, for the rest of a scenario that outlasts its clients. Calls without an answer time out.
func (s *Session) HangUp() { s.outside.ended = true }
