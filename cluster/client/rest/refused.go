package rest

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// withoutProgram says what is missing for the subresources that talk to a program in a container.
var withoutProgram = map[string]string{
	"log":         "there is no log of pod %s: the output of containers is not simulated; its Events and its status say what happened",
	"exec":        "nothing can be executed in pod %s: its containers are simulated, and have no programs",
	"attach":      "nothing can be attached to in pod %s: its containers are simulated, and have no programs",
	"portforward": "nothing answers at the ports of pod %s: its containers are simulated, and have no programs",
	"proxy":       "nothing answers behind %s: containers are simulated, and have no programs",
}

// checkSubresource refuses what does not exist. API servers would answer some of it with the object itself.
func checkSubresource(r *api.Request, minor int) error {
	if r.Subresource == "" || r.Resource.Aggregated {
		return nil
	}
	if slices.ContainsFunc(subresourcesIn(r.Resource, minor), func(s api.Subresource) bool { return s.Name == r.Subresource }) {
		return nil
	}
	what := withoutProgram[r.Subresource]
	if what == "" || r.Resource != api.Pods && r.Subresource != "proxy" {
		return notFound()
	}
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusNotImplemented, Reason: "NotSimulated", Message: fmt.Sprintf(what, r.Name),
	}}
}

// checkVerb refuses a verb for which kube-apiserver has no route at the request's path.
func checkVerb(r *api.Request) error {
	verbs := verbsOf(r.Resource)
	for _, s := range r.Resource.Subresources() {
		if s.Name == r.Subresource {
			verbs = s.Verbs
		}
	}
	switch {
	case !slices.Contains(verbs, r.Verb.String()):
	case r.Verb == api.VerbCreate && r.Name != "" && r.Subresource == "":
	case (r.Verb == api.VerbUpdate || r.Verb == api.VerbPatch) && r.Name == "":
	case r.Verb.Writes() && r.Resource.Namespaced && r.Namespace == "":
	default:
		return nil
	}
	return apierrors.NewMethodNotSupported(r.Resource.GroupResource(), r.Verb.String())
}

// checkContentType refuses objects in CBOR with the status that makes client-go fall back to JSON. Other encodings are recognised by
// their content.
func checkContentType(r *api.Request, contentType string) error {
	if !r.Verb.Writes() || !strings.HasPrefix(contentType, "application/cbor") {
		return nil
	}
	return &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusUnsupportedMediaType, Reason: metav1.StatusReasonUnsupportedMediaType,
		Message: fmt.Sprintf("CBOR is not supported by Fauxkube: send %s, %s or %s", mediaJSON, mediaYAML, mediaProtobuf),
	}}
}
