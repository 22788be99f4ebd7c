package api

import (
	"cmp"
	"strings"
	"time"
	"unicode"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/fauxkube/fauxkube/sim"
)

// Names of the API server's network methods, to be given to network.Network.Method.
const (
	// MethodUnary carries a *Request and is answered by a *Response or a *apierrors.StatusError.
	MethodUnary = "apiserver.Unary"
	// MethodWatch carries a *Request and opens a stream of *WatchBatch.
	MethodWatch = "apiserver.Watch"
)

// Verb is what a request does, in the words of RBAC and audit.
type Verb uint8

// The verbs of the API.
const (
	VerbGet Verb = iota
	VerbList
	VerbWatch
	VerbCreate
	VerbUpdate
	VerbPatch
	VerbDelete
	VerbDeleteCollection
)

var verbNames = [...]string{"get", "list", "watch", "create", "update", "patch", "delete", "deletecollection"}

// String is the verb as RBAC and audit write it.
func (v Verb) String() string { return verbNames[v] }

// Writes reports whether the verb can change the store.
func (v Verb) Writes() bool { return v >= VerbCreate }

// User is the user that makes a request.
type User struct {
	Name   string
	Groups []string
	// Candidate is the identity with which the user's process takes part in a leader election, if it does. Only observers read
	// it: a real request does not carry it.
	Candidate string
	// Job is the user name of the component whose work a real program does with this user, if it does. Only observers read it.
	Job string
	// Step is the ID of the scenario's step that makes requests with this user, if one does. Only observers read it.
	Step string
	// UID and Extra are what the authenticator knows besides name and groups.
	UID   string
	Extra map[string][]string
	// Restricted makes API servers authorize the requests of this user. Without it, as without any user, everything is allowed.
	Restricted bool
	// Component marks a simulated component of Kubernetes, whose refused requests are reported.
	Component bool
	// As is the user that this one impersonates, or nil.
	As *User

	// hash is that of the name, 0 where it was not made by NewUser.
	hash uint64
}

// NewUser returns a user that many requests will name: their digests need not read the name each time.
func NewUser(name string, groups ...string) *User {
	return &User{Name: name, Groups: groups, hash: hashName(name)}
}

// NewComponent returns the user of a component of Kubernetes, which may do what its roles allow.
func NewComponent(name string, groups ...string) *User {
	u := NewUser(name, groups...)
	u.Restricted, u.Component = true, true
	return u
}

// Author says whose request led to a write, for observers of the store.
type Author struct {
	User        *User
	Verb        Verb
	Subresource string
	// Cause is the request's entry in the run's log.
	Cause sim.Cause
	// Path is the request's critical path when it reached the API server.
	Path sim.Path
}

// PatchBody is a change without the object: either Data of a Type, as on the wire, or Apply, a pure function that means
// the same as the patch the real component sends, with the modelled size of that patch's body.
type PatchBody struct {
	Type      types.PatchType
	Data      []byte
	Apply     func(old Object) (Object, error)
	SizeBytes int
	// ApplyCopies promises that Apply returns a new shallow copy each time, which the API server then need not copy again.
	ApplyCopies bool
	// Force makes a server-side apply take over the fields of other managers.
	Force bool
}

// IsServerSideApply reports whether the patch, which may be nil, is a configuration for the API server to merge.
func (p *PatchBody) IsServerSideApply() bool {
	return p != nil && p.Type == types.ApplyYAMLPatchType && p.Apply == nil
}

// DefaultFieldManager returns the field manager of a client that names none: the program's name in its user agent.
func DefaultFieldManager(userAgent string) string {
	const maxBytes = 128
	name, _, _ := strings.Cut(userAgent, "/")
	name = strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return -1
		}
		return r
	}, name)
	return cmp.Or(strings.ToValidUTF8(name[:min(len(name), maxBytes)], ""), "unknown")
}

// Request is one API call. Zero fields mean what an absent query parameter or body means.
type Request struct {
	Verb        Verb
	Resource    *Resource
	Subresource string // "", status, scale, binding, eviction, finalize, ephemeralcontainers, resize, token
	Namespace   string
	Name        string

	Object Object     // the body of create and update, and of the subresources binding, eviction, scale and token
	Patch  *PatchBody // the body of patch
	// ObjectBytes is SizeOf(Object), and ObjectHash a hash of its content, if the client knows them. Otherwise they are 0.
	ObjectBytes int
	ObjectHash  uint64

	ResourceVersion string
	Match           metav1.ResourceVersionMatch
	Limit           int64
	Continue        string

	LabelSelector labels.Selector // nil selects everything
	FieldSelector fields.Selector // nil selects everything

	AllowBookmarks    bool
	SendInitialEvents bool
	TimeoutSeconds    int64
	// Followers is the number of other clients for which a watch stands too. Continues means that it takes the place of a watch that a real
	// client would have kept open, so it is not authorized, queued, charged or counted again. See client.Mirrors.
	Followers int
	Continues bool
	// Reopener, if not nil, is a client that opens the watch again as soon as it ends. A steady period leaves out these restarts.
	Reopener Reopener

	Delete *metav1.DeleteOptions // the body of delete
	DryRun bool
	// FieldValidation says what happens to unknown fields of custom resources: metav1.FieldValidationStrict, Ignore, or Warn,
	// which is the default. Those of other kinds are known when the request is made, except in patches, where the default is Strict.
	FieldValidation string
	// FieldManager names the writer in managedFields. Objects that are created without it have no managedFields.
	FieldManager string
	// Bounded makes the API server refuse what would take too long: see package bounds.
	Bounded bool
	// WantsWarnings says that the sender reads the warnings of the response. Without it, those about the fields of an object are not
	// computed.
	WantsWarnings bool

	User      *User
	UserAgent string
	// Cause is the request's entry in the run's log.
	Cause sim.Cause
}

// Reopener is the client of a watch.
type Reopener interface {
	// Lifetime returns the timeout that the client would have asked for some time ago.
	Lifetime(ago time.Duration) time.Duration
}

// Response is the answer to a unary request: an object, or a list.
type Response struct {
	Object Object
	List   *List
	// ResourceVersion is that of a deletion, binding or eviction whose answer has no object. It is empty before v1.38.
	ResourceVersion string
	// Warnings are for people: headers beside the answer, which clients print.
	Warnings []string
	// Stored says that the objects are what the store holds, or held, at their resource versions.
	Stored bool
	// Created says that a server-side apply has created the object.
	Created bool
	// ObjectBytes is SizeOf(Object) if the server knows it, or 0.
	ObjectBytes int
}

// List is the answer to a list request.
type List struct {
	ResourceVersion    string
	Continue           string
	RemainingItemCount *int64
	Items              []Object
}

// WatchEvent is one event of a watch. A BOOKMARK's object carries only a resourceVersion, and at the end of the initial
// events of a WatchList the annotation metav1.InitialEventsAnnotationKey.
type WatchEvent struct {
	Type   watch.EventType
	Object Object
}

// WatchBatch is one message of a watch stream: events in order.
type WatchBatch struct {
	Events []WatchEvent
	// Stored says that the objects are what the store holds, or held before their deletion, at their resource versions.
	Stored bool
}

// Bookmark returns a BOOKMARK event of the resource at resourceVersion; initialEnd marks the end of a WatchList's
// initial events.
func Bookmark(r *Resource, resourceVersion string, initialEnd bool) WatchEvent {
	obj := r.New()
	obj.SetResourceVersion(resourceVersion)
	if initialEnd {
		obj.SetAnnotations(map[string]string{metav1.InitialEventsAnnotationKey: "true"})
	}
	return WatchEvent{Type: watch.Bookmark, Object: obj}
}

// IsInitialEventsEnd reports whether e is the bookmark that ends a WatchList's initial events.
func IsInitialEventsEnd(e WatchEvent) bool {
	return e.Type == watch.Bookmark && e.Object.GetAnnotations()[metav1.InitialEventsAnnotationKey] == "true"
}
