package audit

import (
	"bytes"
	"cmp"
	jsonv1 "encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// lenient decodes as Kubernetes does. It skips managedFields, which can be most of a body.
var lenient = jsonv2.JoinOptions(
	jsonv1.DefaultOptionsV1(), jsonv2.MatchCaseInsensitiveNames(false), jsonv1.ReportErrorsWithLegacySemantics(false),
	jsonv2.WithUnmarshalers(jsonv2.UnmarshalFromFunc(func(d *jsontext.Decoder, _ *[]metav1.ManagedFieldsEntry) error {
		return d.SkipValue()
	})),
)

// decode leaves out as it is if there is no text. Its error may quote a value, so it must not be shown.
func decode(text []byte, out any) error {
	if len(text) == 0 {
		return nil
	}
	return jsonv2.Unmarshal(text, out, lenient)
}

// unquote returns the content of a JSON string, or nil for another value.
func unquote(value []byte) []byte {
	if len(value) == 0 || value[0] != '"' {
		return nil
	}
	text, _ := jsontext.AppendUnquote(nil, value) // It replaces invalid UTF-8.
	return text
}

// structured returns an object or an array, which Log Analytics may have put into a string, or else nil.
func structured(value []byte) []byte {
	if text := unquote(value); text != nil {
		value = text
	}
	if len(value) == 0 || value[0] != '{' && value[0] != '[' {
		return nil
	}
	return value
}

// members are those of a JSON object that an entry of some format has, still encoded.
type members struct {
	id, at, received, stage, verb, uri, user, ref, status, request, response, annotations []byte
	// payload and resource are Cloud Logging's, and cluster is Azure's.
	payload, resource, cluster []byte
	// field and value are a column of a result of Logs Insights.
	field, value []byte
	// account and group are those of a record of CloudWatch. Logs Insights has both in group.
	account, group []byte
}

// named returns the place for a member of an audit Event, a row of AKSAudit or an entry of Cloud Logging, or nil.
func (m *members) named(name string) *[]byte {
	switch name {
	case "auditID", "AuditId", "insertId":
		return &m.id
	case "stageTimestamp", "StageReceivedTime", "timestamp":
		return &m.at
	case "requestReceivedTimestamp", "RequestReceivedTime":
		return &m.received
	case "stage", "Stage":
		return &m.stage
	case "verb", "Verb":
		return &m.verb
	case "requestURI", "RequestUri":
		return &m.uri
	case "user", "User":
		return &m.user
	case "objectRef", "ObjectRef":
		return &m.ref
	case "responseStatus", "ResponseStatus":
		return &m.status
	case "requestObject", "RequestObject":
		return &m.request
	case "responseObject", "ResponseObject":
		return &m.response
	case "annotations", "Annotations", "labels":
		return &m.annotations
	case "protoPayload":
		return &m.payload
	case "resource":
		return &m.resource
	case "resourceId", "_ResourceId":
		return &m.cluster
	case "owner":
		return &m.account
	case "logGroup", "@log":
		return &m.group
	case "field":
		return &m.field
	case "value":
		return &m.value
	}
	return nil
}

// entry is a request of any sort in a log of any format.
type entry struct {
	At             time.Time
	ID, Verb, User string
	Ref            objectRef
	// GeneratedName is that of a new object whose request had none.
	GeneratedName string
	// Code is the HTTP status. It is 0 if the request was not complete yet, or was a dry run.
	Code              int
	Request, Response []byte
	// Query has the parameters in the address of a deletion, and Received is when it arrived.
	Query      string
	Received   time.Time
	HasAddress bool
	TooLarge   bool
	// File is an index of the log's files.
	File, Line int
}

type objectRef struct {
	Group       string `json:"apiGroup"`
	Resource    string `json:"resource"`
	Subresource string `json:"subresource"`
	Namespace   string `json:"namespace"`
	Name        string `json:"name"`
}

// resource returns nil for an unknown kind.
func (ref *objectRef) resource() *api.Resource {
	if r := api.ForName(ref.Resource + "." + ref.Group); r != nil && r.Name == ref.Resource {
		return r
	}
	return nil
}

var (
	errMalformed = errors.New("malformed entry")
	errTime      = errors.New("the time of an entry is missing or is not in RFC 3339")
)

// entry returns nil if the object is no entry of an audit log. cluster is empty unless the format names it.
func (m *members) entry() (e *entry, cluster string, err error) {
	switch {
	case m.payload != nil:
		e, cluster, err = m.ofCloudLogging()
	case m.verb != nil && (m.id != nil || m.stage != nil):
		e, err = m.ofAPIServer()
	}
	if e == nil || err != nil {
		return nil, cmp.Or(cluster, m.clusterName()), err
	}
	e.ID = string(unquote(m.id))
	e.TooLarge = e.TooLarge || bytes.Contains(m.annotations, []byte("audit.k8s.io/truncated"))
	if e.At, err = time.Parse(time.RFC3339, string(unquote(m.at))); err != nil {
		err = errTime
	}
	return e, cmp.Or(cluster, m.clusterName()), err
}

// clusterName returns the resource of Azure, or the account and the log group of EKS, or else nothing.
func (m *members) clusterName() string {
	group := string(unquote(m.group))
	if string(m.field) == `"@log"` {
		group = string(unquote(m.value))
	}
	switch {
	case !strings.Contains(group, "/aws/eks/"): // A subscription may also have the logs of applications.
		return string(unquote(m.cluster))
	case m.account != nil:
		return string(unquote(m.account)) + ":" + group
	}
	return group
}

// tooLargeForAKS stands in the place of a body.
const tooLargeForAKS = `"skipped-too-big-size-object"`

func (m *members) ofAPIServer() (*entry, error) {
	e := &entry{Verb: string(unquote(m.verb))}
	if stage := string(unquote(m.stage)); stage != "ResponseComplete" && stage != "" || !isWriting(e.Verb) {
		return e, nil
	}
	var user struct {
		Name string `json:"username"`
	}
	var result struct {
		Code int `json:"code"`
	}
	err := cmp.Or(decode(structured(m.user), &user), decode(structured(m.ref), &e.Ref), decode(structured(m.status), &result))
	if err != nil || result.Code == 0 {
		return nil, errMalformed
	}
	e.User, e.Request, e.Response = user.Name, structured(m.request), structured(m.response)
	e.TooLarge = string(m.request) == tooLargeForAKS || string(m.response) == tooLargeForAKS
	_, query, _ := strings.Cut(string(unquote(m.uri)), "?")
	values, _ := url.ParseQuery(query) // The API server also skips a malformed parameter.
	if e.Verb == verbDelete || e.Verb == verbDeleteAll {
		e.Query, e.HasAddress = query, m.uri != nil
		e.Received, _ = time.Parse(time.RFC3339, string(unquote(m.received))) // Without it, the time of the response is used.
		if e.Request != nil {                                                 // The API server then ignores the options in the address.
			values = nil
		}
	}
	if values.Get("dryRun") == "" {
		e.Code = result.Code
	}
	return e, nil
}

func (m *members) ofCloudLogging() (*entry, string, error) {
	var p struct {
		Service  string `json:"serviceName"`
		Method   string `json:"methodName"`
		Resource string `json:"resourceName"`
		Caller   struct {
			Name string `json:"principalEmail"`
		} `json:"authenticationInfo"`
		Status struct {
			Code int `json:"code"` // It is gRPC's.
		} `json:"status"`
		Request  jsontext.Value `json:"request"`
		Response jsontext.Value `json:"response"`
	}
	var resource struct {
		Labels map[string]string `json:"labels"`
	}
	if err := cmp.Or(decode(m.payload, &p), decode(m.resource, &resource)); err != nil || p.Service != "k8s.io" {
		return nil, "", err
	}
	e := &entry{Verb: p.Method[strings.LastIndex(p.Method, ".")+1:], User: p.Caller.Name, Ref: refOfPath(p.Resource)}
	if p.Status.Code == 0 && !bytes.Contains(m.annotations, []byte("command.gke.io/dryRun")) {
		e.Code = http.StatusOK
	}
	if e.isKept() && isReplayed(e.Ref.resource()) {
		e.Request, e.Response = withIntegers(p.Request), withIntegers(p.Response)
	}
	return e, path.Join(resource.Labels["project_id"], resource.Labels["location"], resource.Labels["cluster_name"]), nil
}

// withIntegers turns 30.0 into 30. Cloud Logging stores each number of a body as a double.
func withIntegers(body jsontext.Value) []byte {
	if body.Format(jsontext.CanonicalizeRawFloats(true), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)) != nil {
		return nil
	}
	return structured(body)
}

// refOfPath reads a path such as core/v1/namespaces/shop/pods/web-1/status.
func refOfPath(name string) objectRef {
	parts := append(strings.Split(name, "/"), make([]string, 6)...)
	ref, rest := objectRef{Group: parts[0]}, parts[2:]
	if ref.Group == "core" {
		ref.Group = ""
	}
	if rest[0] == api.Namespaces.Name && !slices.Contains([]string{"", status, "finalize"}, rest[2]) {
		ref.Namespace, rest = rest[1], rest[2:]
	}
	ref.Resource, ref.Name, ref.Subresource = rest[0], rest[1], rest[2]
	return ref
}

func isWriting(verb string) bool {
	return slices.Contains([]string{verbCreate, verbUpdate, verbPatch, verbDelete, verbDeleteAll}, verb)
}

// isKept reports whether the entry is a successful write that changes something of the cluster's configuration or state.
func (e *entry) isKept() bool {
	routine := []string{"", "leases", "events", "certificatesigningrequests"}
	reviews := []string{"authentication.k8s.io", "authorization.k8s.io"}
	connections := []string{"token", "exec", "attach", "portforward", "proxy"}
	return e.Code/100 == 2 && isWriting(e.Verb) && !slices.Contains(routine, e.Ref.Resource) &&
		!slices.Contains(reviews, e.Ref.Group) && !slices.Contains(connections, e.Ref.Subresource)
}

// head is what tells the bodies of responses apart.
type head struct {
	Kind     string `json:"kind"`
	Metadata struct {
		Name string `json:"name"`
	} `json:"metadata"`
}

// reduce drops the bodies that nobody needs, and finds the object's name. It returns false for a dry run.
func (e *entry) reduce() bool {
	if e.Ref.Resource == "bindings" && e.Ref.Group == "" { // It is the older path of the subresource.
		e.Ref.Resource, e.Ref.Subresource = api.Pods.Name, binding
	}
	r := e.Ref.resource()
	if r != nil && !r.Namespaced {
		e.Ref.Namespace = ""
	}
	isDeletion := e.Verb == verbDelete || e.Verb == verbDeleteAll || e.Ref.Subresource == eviction
	if isDeletion && len(deleteOptions(e.Request).DryRun) > 0 {
		return false
	}
	if !isReplayed(r) {
		e.Request, e.Response = nil, nil
		return true
	}
	if e.Verb == verbUpdate && e.Response != nil {
		e.Request = nil
	}
	var created head
	if e.Ref.Name == "" && e.Verb == verbCreate && decode(e.Response, &created) == nil {
		e.GeneratedName, e.ID = created.Metadata.Name, cmp.Or(e.ID, created.Metadata.Name)
	}
	return true
}

// deleteOptions returns those in the request of a deletion or an eviction, as far as they can be read.
func deleteOptions(request []byte) metav1.DeleteOptions {
	var body struct {
		metav1.DeleteOptions
		OfEviction *metav1.DeleteOptions `json:"deleteOptions"`
	}
	if decode(request, &body) != nil {
		return metav1.DeleteOptions{}
	}
	return api.Deref(body.OfEviction, body.DeleteOptions)
}
