package rest

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// list is a collection as JSON shows it: its items have no apiVersion and kind.
type list struct {
	metav1.TypeMeta `json:",inline"`
	Metadata        metav1.ListMeta `json:"metadata"`
	Items           []api.Object    `json:"items"`
}

// encode is json.Marshal for what the API shows, which can always be encoded.
func encode(shown any) []byte {
	data, err := marshal(shown)
	if err != nil {
		panic(fmt.Sprintf("rest: a %T cannot be encoded: %v", shown, err))
	}
	return data
}

// marshal avoids that json.Marshal parses the encoding of a custom object again.
func marshal(shown any) ([]byte, error) {
	if c, ok := shown.(*api.Custom); ok {
		return c.MarshalJSON()
	}
	return json.Marshal(shown)
}

// encodings has the latest objects in encoded form, so that a change is encoded once for its writer and for all watches that see it.
type encodings map[encodingKey][]byte

type encodingKey struct {
	object api.Object // Objects are never modified, so their addresses identify them.
	shape  shape
	media  media
}

// maxEncodings is how many are kept. All of those get a change at about the same time.
const maxEncodings = 64

// of encodes an object in a form that is no table. The result must not be modified.
func (e encodings) of(f form, o api.Object) []byte {
	key := encodingKey{o, f.shape, f.media}
	data := e[key]
	if data == nil {
		if len(e) == maxEncodings {
			clear(e)
		}
		data = f.encode(f.object(o))
		e[key] = data
	}
	return data
}

// body encodes the answer to a call.
func (c *Call) body(r *api.Response) []byte {
	r = c.form.presented(r)
	if c.request.Verb.Writes() && r.Object != nil && r.List == nil && c.form.shape != asTable && !c.request.Resource.Aggregated {
		return c.encodings.of(c.form, r.Object)
	}
	return c.form.encode(c.form.response(c.request, r))
}

// response is the body that answers a request.
func (f form) response(r *api.Request, response *api.Response) any {
	switch {
	case r.Resource.Aggregated:
		return f.metrics(r, response)
	case response.List != nil:
		return f.collection(r.Resource, response.List)
	case response.Object != nil && f.shape == asTable && api.ResourceOf(response.Object) == r.Resource:
		return f.rowOf(r.Resource, response.Object, true)
	case response.Object != nil:
		return f.object(response.Object)
	}
	return &metav1.Status{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}, Status: metav1.StatusSuccess,
		ListMeta: metav1.ListMeta{ResourceVersion: response.ResourceVersion},
		Details:  &metav1.StatusDetails{Name: r.Name, Group: r.Resource.Group, Kind: r.Resource.Name},
	}
}

// statusOf returns the Status in which an API server reported an error; nil if it did not report any, because the connection failed.
func statusOf(err error) *metav1.Status {
	var status *apierrors.StatusError
	if !errors.As(err, &status) {
		return nil
	}
	shown := status.ErrStatus
	shown.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}
	return &shown
}

// codeOf returns the HTTP status of a successful response.
func codeOf(r *api.Request, response *api.Response) int {
	if r.Verb == api.VerbCreate || response.Created {
		return http.StatusCreated
	}
	return http.StatusOK
}

// header returns the headers of an answer.
func header(warnings []string, status *metav1.Status) http.Header {
	h := http.Header{"Content-Type": {"application/json"}}
	for _, w := range warnings {
		h.Add("Warning", "299 - "+strconv.Quote(w))
	}
	if status != nil && status.Details != nil && status.Details.RetryAfterSeconds > 0 {
		h.Set("Retry-After", strconv.Itoa(int(status.Details.RetryAfterSeconds)))
	}
	return h
}
