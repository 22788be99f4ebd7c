package webhook

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
)

// Default returns the response of a webhook about which nothing is known: an admission webhook allows the request unchanged.
func Default(c *Call) Response {
	if c.Kind == Conversion {
		return Response{Err: errors.New("the scenario does not describe this conversion in spec.cluster.webhooks")}
	}
	return c.Answer(admissionv1.AdmissionResponse{Allowed: true})
}

// Answer returns the response of an admission webhook that has decided as given. It has the version and the UID of the review.
func (c *Call) Answer(decision admissionv1.AdmissionResponse) Response {
	var asked struct {
		metav1.TypeMeta
		Request struct {
			UID types.UID `json:"uid"`
		} `json:"request"`
	}
	// The API server writes these fields first, so the objects need not be parsed.
	head, _, _ := bytes.Cut(c.Body, []byte(`,"kind":{`))
	if json.Unmarshal(slices.Concat(head, []byte("}}")), &asked) != nil || asked.Kind == "" || asked.APIVersion == "" || asked.Request.UID == "" {
		if err := json.Unmarshal(c.Body, &asked); err != nil {
			return Response{Err: err}
		}
	}
	decision.UID = asked.Request.UID
	body, err := json.Marshal(admissionv1.AdmissionReview{TypeMeta: asked.TypeMeta, Response: &decision})
	return Response{ContentType: runtime.ContentTypeJSON, Body: body, Err: err}
}
