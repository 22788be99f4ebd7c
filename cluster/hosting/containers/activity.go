package containers

import (
	"encoding/json"
	"net/http"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/authorization"
	"github.com/fauxkube/fauxkube/cluster/hosting/proxy"
	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
	"github.com/fauxkube/fauxkube/sim"
)

// ControllerActivity is what all starts of a real controller have done.
type ControllerActivity struct {
	// Controller is the image as it is registered.
	Controller string
	// Requests counts all, Writes the answered ones that are no reads, and Refused those with a status of 400 or more.
	Requests, Writes, Refused int64
	// RefusedWith are the statuses of the refused requests, each once.
	RefusedWith []int
	// Denials are the permissions that it has lacked.
	Denials []Denial
	// Rejections are its writes that were invalid, or that admission has refused.
	Rejections []Rejection
	// Users are those as which it has acted.
	Users []string
	// Breakdowns has the first of each kind and place.
	Breakdowns []ControllerBreakdown
	// Uninspected says why a start was not searched for leaks and deadlocks, if one was not.
	Uninspected string
	// Starting is when it was last seen starting: its container began, it waited for its Lease, or it could not list a kind.
	Starting sim.Time
	// Leaderless is since when it has asked for a Lease without holding one, or 0.
	Leaderless sim.Time
	// Wrote is the time of its last write, except those of locks and Events.
	Wrote sim.Time

	// Assertions are those of Antithesis' SDK, in the order of their first evaluation.
	Assertions []ProgramAssertion
	// UnreadAssertions counts those that could not be decoded.
	UnreadAssertions int
	// Commands are the first other programs that it has tried to start.
	Commands []string
	// Work is zero unless it is a metered program.
	Work turns.Work

	// counters are nil until there is Work.
	counters *workCounters
	scopes   []scope
	// plain is true for a built program until it acts like a controller.
	plain bool
	// assertionAt has the indexes in Assertions.
	assertionAt map[assertionKey]int
}

// IsController is false for a built program that has not tried to list, watch or write objects of the API, such as a database.
func (a *ControllerActivity) IsController() bool { return !a.plain }

// Denial counts the requests that lacked one permission. The question names no object.
type Denial struct {
	Question authorization.Question
	Count    int64

	// last is the latest request, with the name of its object, and by is the start that made it.
	last authorization.Question
	by   *realController
}

// Lacks reports whether the start that was last denied a permission still runs, and would still be denied it.
func (run *Runner) Lacks(d *Denial) bool {
	authorizer, _ := run.cluster.Permissions()
	allowed, _ := authorizer.Ask(d.last)
	return d.by.Running && !allowed
}

// Rejection counts the writes of one kind that were refused with one status.
type Rejection struct {
	Verb     api.Verb
	Resource *api.Resource
	Status   int
	Count    int64
	// Message is the API's reason for the latest one.
	Message string
	// InARow counts those since the API last accepted a write of the resource, without dry runs. First and Last are their times.
	InARow      int64
	First, Last sim.Time
	// LongestPause is the longest time between two of them.
	LongestPause time.Duration
}

// ControllerBreakdown is a fault in the code of a real controller.
type ControllerBreakdown struct {
	Failure turns.Failure
	// Reason is the same for all seeds: a function, or a kind of hang. Message continues a sentence about the controller.
	Reason, Message string
	Stack           []string
	// Pod is namespace/name.
	Controller, Pod string
	At              sim.Time
	Revision        int64
}

// Halts reports whether the controller's process had to be ended, which has taken seconds on the host.
func (b *ControllerBreakdown) Halts() bool {
	return b.Failure == turns.Swelled || b.Failure == turns.Hung && b.Reason != turns.HangDeadlock && b.Reason != turns.HangStuck
}

// activity is the part of a cluster's controllers that follows what they do.
type activity struct {
	all       []*ControllerActivity
	cpu       time.Duration
	brokeDown func(ControllerBreakdown)
	handles   func(*api.Resource)
	ofTests   testWatches
}

// ControllerActivities has an entry for each real controller that has started, in that order. Do not change them.
func (run *Runner) ControllerActivities() []*ControllerActivity { return run.activity.all }

// RegisteredControllers returns the images of the real controllers that can start.
func (run *Runner) RegisteredControllers() []string { return slices.Clone(run.images) }

// ControllerCPU is the host's CPU time that the processes of real controllers have taken, as far as they have ended.
func (run *Runner) ControllerCPU() time.Duration { return run.activity.cpu }

// OnControllerBreakdown sets the function that is told of each new entry of ControllerActivity.Breakdowns.
func (run *Runner) OnControllerBreakdown(f func(ControllerBreakdown)) {
	run.activity.brokeDown = f
}

// OnHandled sets the function that is called when IsHandled may have changed for objects of a custom resource.
func (run *Runner) OnHandled(f func(*api.Resource)) { run.activity.handles = f }

// InspectControllers stops the real controllers that still run, and looks for their leaks and deadlocks. The simulation must not go on.
func (run *Runner) InspectControllers() {
	for _, k := range run.starts {
		if k.gate != nil {
			k.gate.Inspect()
		}
	}
}

// observer is the gate.Observer of one start.
type observer struct {
	*ControllerActivity
	start *realController
}

// observe notes that a controller starts.
func (k *realController) observe() observer {
	all := &k.runner.activity.all
	i := slices.IndexFunc(*all, func(a *ControllerActivity) bool { return a.Controller == k.Controller })
	if i < 0 {
		i, *all = len(*all), append(*all, &ControllerActivity{Controller: k.Controller, plain: true})
	}
	k.activity = (*all)[i]
	k.activity.Starting = k.Began
	return observer{(*all)[i], k}
}

// Sent implements gate.Observer.
func (o observer) Sent() { o.Requests++ }

// count adds a request that was answered.
func (a *ControllerActivity) count(r *api.Request, status int) {
	if r.Verb.Writes() {
		a.Writes++
	}
	if status >= http.StatusBadRequest {
		if a.Refused++; !slices.Contains(a.RefusedWith, status) {
			a.RefusedWith = append(a.RefusedWith, status)
		}
	}
	if r.User != nil && !slices.Contains(a.Users, r.User.Name) {
		a.Users = append(a.Users, r.User.Name)
	}
}

// Answered implements gate.Observer.
func (o observer) Answered(r *api.Request, status int) (ended func()) {
	now, refused := o.start.cluster.Simulation.Now(), status >= http.StatusBadRequest
	o.count(r, status)
	if status == http.StatusForbidden && !o.deny(r) || status == http.StatusBadRequest || status == http.StatusUnprocessableEntity {
		o.reject(r, status)
	}
	for i := range o.Rejections {
		if x := &o.Rejections[i]; !refused && x.Resource == r.Resource && proxy.Stores(r) {
			x.InARow = 0
		}
	}
	lists := r.Verb == api.VerbList || r.Verb == api.VerbWatch
	o.plain = o.plain && !lists && !r.Verb.Writes() && !o.isAboutLock(r)
	switch {
	case !lists && o.isAboutLock(r):
		o.elect(r.Verb.Writes() && !refused, now)
	case lists && (status == http.StatusForbidden || status == http.StatusNotFound):
		o.Starting = now
	case r.Verb.Writes() && r.Resource != api.Events && r.Resource != api.EventsV1:
		o.Wrote = now
	}
	if !refused && (lists || r.Resource.Custom) {
		return o.use(r, lists)
	}
	return nil
}

// isAboutLock reports whether a request reads or writes the lock of a leader election.
func (o observer) isAboutLock(r *api.Request) bool {
	if r.Resource != api.ConfigMaps && r.Resource != api.Endpoints {
		return r.Resource == api.Leases && r.Namespace != corev1.NamespaceNodeLease
	}
	stored, _ := o.start.cluster.Store.Get(r.Resource, api.Key(r.Namespace, r.Name))
	return proxy.IsOldLock(r.Resource, r.Object) || proxy.IsOldLock(r.Resource, stored)
}

// elect follows leader election. A replica that stands by while another leads does not wait.
func (o observer) elect(holds bool, now sim.Time) {
	k := o.start
	if k.leads {
		return
	}
	led := slices.ContainsFunc(k.runner.starts, func(other *realController) bool {
		return other.Controller == k.Controller && other.Running && other.leads
	})
	switch {
	case holds:
		k.leads, o.Starting, o.Leaderless = true, now, 0
	case !led && o.Leaderless == 0:
		o.Starting, o.Leaderless = now, now
	case !led:
		o.Starting = now
	}
}

// deny counts a request that was forbidden, and returns true, if its user lacks the permission.
func (o observer) deny(r *api.Request) bool {
	if r.User == nil {
		return false
	}
	authorizer, _ := o.start.cluster.Permissions()
	asked := authorization.QuestionOf(r)
	if as, err := authorizer.Impersonate(asked); err == nil {
		asked.User = as
	}
	if allowed, _ := authorizer.Ask(asked); allowed {
		return false
	}
	q := authorization.Question{Verb: asked.Verb, Group: asked.Group, Resource: asked.Resource, Subresource: asked.Subresource, Namespace: asked.Namespace}
	i := slices.IndexFunc(o.Denials, func(d Denial) bool {
		q.User = d.Question.User
		return d.Question == q && q.User.Name == asked.User.Name
	})
	if q.User = asked.User; i < 0 {
		i, o.Denials = len(o.Denials), append(o.Denials, Denial{Question: q})
	}
	d := &o.Denials[i]
	d.Count, d.last, d.by = d.Count+1, asked, o.start
	return true
}

func (o observer) reject(r *api.Request, status int) {
	if !r.Verb.Writes() || r.Resource == api.Events || r.Resource == api.EventsV1 {
		return
	}
	i := o.indexOfRejection(r, status)
	if i < 0 {
		i, o.Rejections = len(o.Rejections), append(o.Rejections, Rejection{Verb: r.Verb, Resource: r.Resource, Status: status})
	}
	x := &o.Rejections[i]
	if x.Count++; !proxy.Stores(r) {
		return
	}
	now := o.start.cluster.Simulation.Now()
	if x.InARow++; x.InARow == 1 {
		x.First, x.Last, x.LongestPause = now, now, 0
	}
	x.Last, x.LongestPause = now, max(x.LongestPause, now.Sub(x.Last))
}

func (o observer) indexOfRejection(r *api.Request, status int) int {
	return slices.IndexFunc(o.Rejections, func(x Rejection) bool { return x.Verb == r.Verb && x.Resource == r.Resource && x.Status == status })
}

// Explained implements gate.Observer.
func (o observer) Explained(r *api.Request, status int, body []byte) {
	i := o.indexOfRejection(r, status)
	if i < 0 {
		return
	}
	var answer metav1.Status
	if _, _, err := protobuf.NewSerializer(api.Scheme, api.Scheme).Decode(body, nil, &answer); err == nil || json.Unmarshal(body, &answer) == nil {
		o.Rejections[i].Message = answer.Message
	}
}

// Goroutines that have become more are a leak if they exceed goroutinesPerObject for each object of the kinds that the controller watches,
// and spareGoroutines.
const goroutinesPerObject, spareGoroutines = 2, 50

// BrokeDown implements gate.Observer.
func (o observer) BrokeDown(b turns.Breakdown) {
	c := o.start.cluster
	if o.start.failpoints.noteBreakdown(b, c.Simulation.Now()) {
		return
	}
	if b.Failure == turns.GaveUp {
		o.start.gaveUp(b.Stack)
		return
	}
	if b.Failure == turns.Multiplied && o.plain { // A server has goroutines for each of its clients.
		return
	}
	if b.Failure == turns.Multiplied {
		objects := 0
		for _, r := range c.Store.Resources() {
			if slices.ContainsFunc(o.scopes, func(s scope) bool { return s.resource == r }) {
				objects += c.Store.Count(r)
			}
		}
		if b.Failure = turns.Leaked; b.Goroutines <= goroutinesPerObject*objects+spareGoroutines {
			return
		}
	}
	o.noteBreakdown(o.start.runner, b, o.start.Pod)
}

// noteBreakdown keeps a breakdown in a pod, if it is the first of its kind and place.
func (a *ControllerActivity) noteBreakdown(run *Runner, b turns.Breakdown, pod string) {
	c := run.cluster
	isSame := func(known ControllerBreakdown) bool { return known.Failure == b.Failure && known.Reason == b.Reason }
	if slices.ContainsFunc(a.Breakdowns, isSame) {
		return
	}
	found := ControllerBreakdown{b.Failure, b.Reason, b.Message, b.Stack, a.Controller, pod, c.Simulation.Now(), c.Store.Revision()}
	a.Breakdowns = append(a.Breakdowns, found)
	run.processes.printed.remember(found.At)
	if run.activity.brokeDown != nil {
		run.activity.brokeDown(found)
	}
}

// Uninspected implements gate.Observer.
func (o observer) Uninspected(why string) { o.ControllerActivity.Uninspected = why }
