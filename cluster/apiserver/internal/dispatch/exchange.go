package dispatch

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	admissionv1 "k8s.io/api/admission/v1"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/internal/dynamic"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
)

// Exchange is one call of a webhook. Its Result is complete after Complete, or after Begin has returned false.
type Exchange struct {
	webhook.Result
	// Code is the value of the label code in the webhook's metrics.
	Code int32

	dispatcher *Dispatcher
	hook       *Hook
	round      int
	review     *admissionv1.AdmissionRequest // without its UID
	version    string
	uid        types.UID
	// The review was made from these.
	as          *api.Resource
	object, old api.Object
	options     runtime.Object

	// order counts from 1 in the order of completion.
	order    int
	decision *admissionv1.AdmissionResponse // nil if the call has failed
	patch    jsonpatch.Patch
	patched  []byte
	// refusal is the error for the client.
	refusal error
}

// Begin prepares Call, which may take as long as is left of the request's time. It returns false if the webhook cannot be called.
func (e *Exchange) Begin(uid types.UID, left time.Duration) bool {
	h := e.hook
	e.Call = &webhook.Call{Kind: h.Kind, Configuration: h.Configuration, Name: h.Name, Client: h.ClientConfig, Timeout: min(h.timeout(), left)}
	known := slices.IndexFunc(h.AdmissionReviewVersions, func(v string) bool { return v == "v1" || v == "v1beta1" })
	switch effects := api.Deref(h.SideEffects, ""); {
	case e.DryRun && effects != admissionregistrationv1.SideEffectClassNone && effects != admissionregistrationv1.SideEffectClassNoneOnDryRun:
		e.Err = fmt.Errorf("admission webhook %q does not support dry run", h.Name)
		e.end(webhook.Unusable, 0, apierrors.NewBadRequest(e.Err.Error()))
		return false
	case known < 0:
		e.fail(errors.New("could not create admission objects: webhook does not accept known AdmissionReview versions (v1, v1beta1)"), http.StatusBadRequest)
		return false
	}
	request := *e.review // Both versions have the same fields.
	request.UID, e.uid, e.version = uid, uid, h.AdmissionReviewVersions[known]
	body, err := encodeReview(e.version, request)
	if err != nil {
		e.fail(fmt.Errorf("failed to call webhook: %w", err), http.StatusServiceUnavailable)
	}
	e.Call.Body = body
	return err == nil
}

// encodeReview inserts the objects itself, because package json would parse them again.
func encodeReview(version string, request admissionv1.AdmissionRequest) ([]byte, error) {
	const empty = `"object":null,"oldObject":null`
	objects := [][]byte{request.Object.Raw, request.OldObject.Raw}
	for i := range objects {
		if objects[i] == nil {
			objects[i] = []byte("null")
		}
	}
	request.Object, request.OldObject = runtime.RawExtension{}, runtime.RawExtension{}
	body, err := json.Marshal(admissionv1.AdmissionReview{
		TypeMeta: metav1.TypeMeta{APIVersion: admissionv1.GroupName + "/" + version, Kind: "AdmissionReview"}, Request: &request,
	})
	if err != nil {
		return nil, err
	}
	at := bytes.LastIndex(body, []byte(empty)) // The user's extra fields come before.
	return slices.Concat(body[:at], []byte(`"object":`), objects[0], []byte(`,"oldObject":`), objects[1], body[at+len(empty):]), nil
}

// Complete takes the body of the response, or the error of the call.
func (e *Exchange) Complete(body []byte, err error) {
	if err != nil {
		err = fmt.Errorf("failed to call webhook: %w", err)
	} else {
		e.decision, err = e.Call.Decision(body, e.version, e.uid)
	}
	switch status, isStatus := errors.AsType[*apierrors.StatusError](err); {
	case isStatus:
		e.fail(err, status.ErrStatus.Code)
	case err != nil:
		e.fail(err, http.StatusServiceUnavailable)
	case !e.decision.Allowed:
		e.deny(api.Deref(e.decision.Result, metav1.Status{}))
	case len(e.decision.Patch) > 0:
		e.applyPatch()
	default:
		e.end(webhook.Allowed, http.StatusOK, nil)
	}
}

func (e *Exchange) end(verdict webhook.Verdict, code int32, refusal error) {
	e.dispatcher.completed++
	e.Verdict, e.Code, e.refusal, e.order = verdict, code, refusal, e.dispatcher.completed
}

// fail applies the failure policy.
func (e *Exchange) fail(err error, code int32) {
	if e.Err = err; e.hook.FailsOpen() {
		e.end(webhook.FailedOpen, code, nil)
		return
	}
	e.end(webhook.FailedClosed, code, apierrors.NewInternalError(fmt.Errorf("failed calling webhook %q: %w", e.hook.Name, err)))
}

// deny passes the webhook's Status on, as a failure with a code of at least 400.
func (e *Exchange) deny(status metav1.Status) {
	if status.Code = max(status.Code, http.StatusBadRequest); status.Status == "" || status.Status == metav1.StatusSuccess {
		status.Status = metav1.StatusFailure
	}
	why, rest := cmp.Or(status.Message, string(status.Reason)), " without explanation"
	if why != "" {
		rest = ": " + why
	}
	e.Err, status.Message = errors.New(cmp.Or(why, "it gave no reason")), fmt.Sprintf("admission webhook %q denied the request%s", e.hook.Name, rest)
	e.end(webhook.Denied, status.Code, &apierrors.StatusError{ErrStatus: status})
}

func (e *Exchange) applyPatch() {
	patch, err := jsonpatch.DecodePatch(e.decision.Patch)
	switch {
	case err != nil:
		e.fail(fmt.Errorf("received undecodable patch in webhook response: %w", err), http.StatusServiceUnavailable)
		return
	case len(patch) == 0:
	case e.review.Object.Raw == nil:
		err = fmt.Errorf("admission webhook %q attempted to modify the object, which is not supported for this operation", e.hook.Name)
	case *e.decision.PatchType != admissionv1.PatchTypeJSONPatch:
		e.fail(fmt.Errorf("unsupported patch type %q", *e.decision.PatchType), http.StatusBadRequest)
		return
	default:
		e.patch = patch
		e.patched, err = patch.Apply(e.review.Object.Raw)
	}
	if e.Err = err; err != nil {
		e.end(webhook.Unusable, 0, apierrors.NewInternalError(err))
		return
	}
	e.Patched = e.patched != nil
	e.end(webhook.Allowed, http.StatusOK, nil)
}

// passOn adds the webhook's warnings and audit annotations to the request. Annotations with invalid keys are dropped.
func (e *Exchange) passOn(r *dynamic.Request) {
	if e.decision == nil {
		return
	}
	for _, key := range slices.Sorted(maps.Keys(e.decision.AuditAnnotations)) {
		if full := e.hook.Name + "/" + key; !strings.Contains(key, "/") && len(validation.IsQualifiedName(full)) == 0 {
			r.Annotate(full, e.decision.AuditAnnotations[key])
		}
	}
	for _, text := range e.decision.Warnings {
		r.Warn(text)
	}
}

// mutate applies the answer of the mutating webhook with this index to the request.
func (e *Exchange) mutate(r *dynamic.Request, as *api.Resource, index int) error {
	type source struct {
		Configuration string `json:"configuration"`
		Webhook       string `json:"webhook"`
	}
	from, suffix := source{e.hook.Configuration, e.hook.Name}, fmt.Sprintf(".webhook.admission.k8s.io/round_%d_index_%d", e.round, index)
	e.passOn(r)
	changed, err := false, e.refusal
	if e.Verdict == webhook.FailedOpen {
		r.Annotate("failed-open.mutation"+suffix, e.hook.Name)
	}
	if e.patched != nil {
		if changed, err = r.Replace(as, e.patched); err != nil {
			err = internal(err)
		} else {
			annotate(r, "patch"+suffix, struct {
				source
				Patch     jsonpatch.Patch       `json:"patch"`
				PatchType admissionv1.PatchType `json:"patchType"`
			}{from, e.patch, admissionv1.PatchTypeJSONPatch})
		}
	}
	annotate(r, "mutation"+suffix, struct {
		source
		Mutated bool `json:"mutated"`
	}{from, changed})
	if changed {
		r.Changed()
	}
	return err
}

func annotate[T any](r *dynamic.Request, key string, value T) {
	if text, err := json.Marshal(value); err == nil {
		r.Annotate(key, string(text))
	}
}
