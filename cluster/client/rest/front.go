package rest

import (
	"errors"
	"fmt"
	"net/http"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/client"
	"github.com/fauxkube/fauxkube/sim/host"
	"github.com/fauxkube/fauxkube/sim/network"
)

// Front sends HTTP requests to the API servers of a simulated cluster, over one connection of a simulated process.
type Front struct {
	// Gates are the API servers' feature gates that are not at their default, and Metrics says whether they serve metrics.k8s.io.
	// Only discovery reads them.
	Gates   map[string]bool
	Metrics bool
	// AdapterMetrics adds custom.metrics.k8s.io to discovery, where a real autoscaler looks for its version.
	AdapterMetrics bool
	// ManagedFields gives managedFields to all objects that clients create, even if they name no field manager.
	ManagedFields bool
	// Warn, if not nil, is asked for warnings about each object that a client has created.
	Warn func(api.Object) []string

	process      *host.Process
	conn         *network.Conn
	unary, watch network.Method
	resources    *api.Table
	documents    map[schema.GroupVersion]*description
	swagger      swagger
	encodings    encodings
	heartbeats   *client.Heartbeats
	renewals     map[*client.Heartbeat]*renewal
	// conflicts has Heartbeat.Shown at the last conflict that outdate has caused, until a write succeeds.
	conflicts map[*client.Heartbeat]uint64
}

// New returns a front for the current incarnation of p.
func New(p *host.Process, n *network.Network, server network.Address) *Front {
	return &Front{
		process: p, conn: n.Dial(p, server), unary: n.Method(api.MethodUnary), watch: n.Method(api.MethodWatch), resources: api.TableOf(p),
		documents: map[schema.GroupVersion]*description{}, encodings: encodings{},
		heartbeats: client.HeartbeatsOf(p.Process), renewals: map[*client.Heartbeat]*renewal{}, conflicts: map[*client.Heartbeat]uint64{},
	}
}

// Answer receives the response to one request, in events of the simulation: Begin, then Write for each piece of the body,
// then End(nil). If the connection fails, End(err) comes in place of what is missing. Write must not modify its data.
type Answer interface {
	Begin(status int, header http.Header)
	Write(data []byte)
	End(err error)
}

// Reply is an answer as a whole.
type Reply struct {
	Status int
	Header http.Header
	Body   []byte
}

func (r *Reply) send(to Answer) {
	to.Begin(r.Status, r.Header)
	to.Write(r.Body)
	to.End(nil)
}

// Call is a request that has been read, and that an API server must answer.
type Call struct {
	request      *api.Request
	form         form
	encodings    encodings
	warnings     []string
	warn         func(api.Object) []string
	neverSkipped bool
}

// Request is what the call asks of an API server.
func (c *Call) Request() *api.Request { return c.request }

// Present makes the answer show what a function returns for each object, which it must not modify.
func (c *Call) Present(f func(api.Object) api.Object) { c.form.present = f }

// Respond answers with what an API server would have sent.
func (c *Call) Respond(r *api.Response, to Answer) { c.reply(r).send(to) }

// Show begins the answer to a watch with events, in place of an API server. It goes on for ever.
func (c *Call) Show(b *api.WatchBatch, to Answer) {
	(&watching{Call: c, to: to}).Receive(b, 0)
}

// Refuse answers with an error, which must be a Status.
func Refuse(err error, to Answer) { Refusal(err).send(to) }

// Watches reports whether the answer goes on until the call is cancelled.
func (c *Call) Watches() bool { return c.request.Verb == api.VerbWatch }

// Read reads a request of a user. It returns either a call to start, or the reply to what needs no API server: discovery, and
// requests that make no sense. Nothing happens in the simulation.
func (f *Front) Read(r *http.Request, body []byte, user *api.User) (_ *Call, reply *Reply) {
	defer onPanic(func(err error) { reply = Refusal(err) })
	if r.Method == http.MethodGet || r.Method == http.MethodHead {
		if document := f.document(r); document != nil {
			return nil, document
		}
	}
	request, warnings, err := parse(f.resources, r, body)
	if err != nil {
		return nil, Refusal(err)
	}
	shown, err := formOf(r, request.Resource)
	if err != nil {
		return nil, Refusal(err)
	}
	if request.Verb == api.VerbWatch && shown.media == mediaYAML {
		shown.media = mediaJSON // YAML has no framing for watches.
	}
	shown.withoutStatus = lacksStatus(request.Resource, f.resources.Minor())
	shown.now = func() time.Time { return f.process.Wall().Time() }
	if !inScheme(request.Resource) {
		if shown, err = shown.withoutProtobuf(r); err != nil {
			return nil, Refusal(err)
		}
	}
	request.User = user
	if f.ManagedFields && request.FieldManager == "" && (request.Object != nil || request.Patch != nil) {
		request.FieldManager = api.DefaultFieldManager(request.UserAgent)
	}
	return &Call{request: request, form: shown, encodings: f.encodings, warnings: warnings, warn: f.Warn}, nil
}

// Send reads a request and starts the call. It must be called in an event of the simulation, and may answer before it returns. After
// cancel, which must be called in such an event too, no answer arrives; the request may still take effect.
func (f *Front) Send(r *http.Request, body []byte, user *api.User, to Answer) (cancel func()) {
	c, reply := f.Read(r, body, user)
	if reply != nil {
		reply.send(to)
		return func() {}
	}
	return f.Start(c, to)
}

// Start is the second half of Send.
func (f *Front) Start(c *Call, to Answer) (cancel func()) {
	if f.showRenewals(c); c.Watches() {
		return f.openWatch(c, to)
	}
	f.outdate(c.request)
	if response, took := f.skipRenewal(c); response != nil {
		timer := f.process.After(took, func() { c.reply(response).send(to) })
		return func() { f.process.Cancel(timer) }
	}
	cancelled, note := false, f.noteLease(c.request)
	f.conn.Call(f.unary, c.request, api.SizeOfRequest(c.request), 0, func(payload any, err error) {
		switch {
		case cancelled:
		case err != nil:
			answerError(to, err)
		default:
			if note != nil {
				note(payload.(*api.Response))
			}
			c.reply(payload.(*api.Response)).send(to)
		}
	})
	return func() { cancelled = true }
}

func (c *Call) reply(r *api.Response) (reply *Reply) {
	defer onPanic(func(err error) { reply = Refusal(err) })
	warnings := append(c.warnings, r.Warnings...)
	if c.warn != nil && r.Object != nil && codeOf(c.request, r) == http.StatusCreated {
		warnings = append(warnings, c.warn(r.Object)...)
	}
	h := header(warnings, nil)
	h.Set("Content-Type", string(c.form.media))
	return &Reply{codeOf(c.request, r), h, c.body(r)}
}

// Refusal is the reply to a request that no API server needs to see. The error must be a Status.
func Refusal(err error) *Reply { return replyWith(statusOf(err)) }

func replyWith(status *metav1.Status) *Reply {
	return &Reply{int(status.Code), header(nil, status), encode(status)}
}

// answerError answers with the error's Status, or reports that the connection failed.
func answerError(to Answer, err error) {
	status := statusOf(err)
	if status == nil {
		to.End(err)
		return
	}
	reply := replyWith(status)
	var warned interface{ Warnings() []string }
	if errors.As(err, &warned) {
		reply = &Reply{int(status.Code), header(warned.Warnings(), status), encode(status)}
	}
	reply.send(to)
}

// onPanic, when deferred, turns a panic into an internal error for one request. It is for decoding and encoding, which change nothing
// in the simulation, so that the cluster can go on for other clients.
func onPanic(fail func(error)) {
	if value := recover(); value != nil {
		fail(apierrors.NewInternalError(fmt.Errorf("a bug of Fauxkube: %v", value)))
	}
}
