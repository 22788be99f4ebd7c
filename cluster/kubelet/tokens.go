package kubelet

import (
	"errors"
	"fmt"
	"slices"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/sim"
)

// When a token is renewed (pkg/kubelet/token): after 80 % of its lifetime or after 24 hours, and up to 10 s earlier.
const (
	tokenMaxAge = 24 * time.Hour
	tokenJitter = 10 * time.Second
)

// admissionSeconds is the lifetime of the token that admission adds to almost every pod. The kubelet requests it when it mounts the
// volume, but does not renew it: that would cost more than the rest of an idle pod, and a renewal that fails stops no container.
const admissionSeconds = 60*60 + 7

// tokenKey identifies a token among those of a pod. As upstream, volumes that ask for the same one share it.
type tokenKey struct {
	audience string
	seconds  int64
}

// admissionToken is the token that admission adds.
var admissionToken = tokenKey{seconds: admissionSeconds}

func keyOfToken(t *corev1.ServiceAccountTokenProjection) tokenKey {
	return tokenKey{t.Audience, api.Deref(t.ExpirationSeconds, 0)}
}

// token is a token that the kubelet has written to a volume.
type token struct {
	content       string
	renew, expire sim.Monotonic
}

// tokenSources returns the tokens in a volume that the kubelet renews.
func tokenSources(v *corev1.Volume) (all []*corev1.ServiceAccountTokenProjection) {
	if v.Projected == nil {
		return nil
	}
	for i := range v.Projected.Sources {
		if t := v.Projected.Sources[i].ServiceAccountToken; t != nil && keyOfToken(t) != admissionToken {
			all = append(all, t)
		}
	}
	return all
}

func hasAdmissionToken(v *corev1.Volume) bool {
	return v.Projected != nil && slices.ContainsFunc(v.Projected.Sources, func(s corev1.VolumeProjection) bool {
		return s.ServiceAccountToken != nil && keyOfToken(s.ServiceAccountToken) == admissionToken
	})
}

// tokensUnless returns the volume's tokens, or none if it cannot be mounted anyway.
func tokensUnless(message string, v *corev1.Volume) []*corev1.ServiceAccountTokenProjection {
	if message != "" {
		return nil
	}
	return tokenSources(v)
}

// mountTokens requests all tokens of a volume that is being mounted, unless complaint says that it cannot be mounted anyway.
// done gets the error message of a token that is missing, or "".
func (w *worker) mountTokens(a *mountAttempt, v *corev1.Volume, complaint string, done func(message string)) {
	if complaint != "" || v.Projected == nil {
		done("")
		return
	}
	a.awaitsToken = true
	end := func(message string) {
		a.awaitsToken = false
		done(message)
	}
	if w.volumes.gotAdmissionToken || !hasAdmissionToken(v) {
		w.tokens(tokenSources(v), end)
		return
	}
	w.requestToken(admissionToken, func(_ *api.Response, err error) {
		if err != nil {
			end(w.lacksToken(err))
			return
		}
		w.volumes.gotAdmissionToken = true
		w.tokens(tokenSources(v), end)
	})
}

// tokens requests the tokens that are missing or must be renewed, one after another. done gets the error message
// of a token that is missing, or "".
func (w *worker) tokens(sources []*corev1.ServiceAccountTokenProjection, done func(message string)) {
	if len(sources) == 0 {
		done("")
		return
	}
	k, key := w.kubelet, keyOfToken(sources[0])
	is, has := w.volumes.tokens[key]
	if has && k.now() < is.renew {
		w.tokens(sources[1:], done)
		return
	}
	w.requestToken(key, func(response *api.Response, err error) {
		switch {
		case err != nil && !has:
			done(w.lacksToken(err))
			return
		case err != nil && k.now() > is.expire:
			request := key.request(w.pod)
			done(fmt.Sprintf("token %q/%q/%#v/%#v/%#v/%q expired and refresh failed: %v", w.pod.Spec.ServiceAccountName, w.pod.Namespace,
				request.Spec.Audiences, key.seconds, *request.Spec.BoundObjectRef, request.UID, err))
			return
		case err == nil:
			w.keepToken(key, response.Object.(*authenticationv1.TokenRequest))
		}
		w.tokens(sources[1:], done)
	})
}

// request returns the request for a token that is bound to a pod.
func (t tokenKey) request(pod *corev1.Pod) *authenticationv1.TokenRequest {
	r := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{
		ExpirationSeconds: &t.seconds,
		BoundObjectRef:    &authenticationv1.BoundObjectReference{APIVersion: "v1", Kind: "Pod", Name: pod.Name, UID: pod.UID},
	}}
	if t.audience != "" {
		r.Spec.Audiences = []string{t.audience}
	}
	return r
}

// requestToken sends a TokenRequest, which shares the kubelet's rate limit with the updates of pods' statuses.
func (w *worker) requestToken(key tokenKey, done func(*api.Response, error)) {
	w.kubelet.client.Start(&api.Request{
		Verb: api.VerbCreate, Resource: api.ServiceAccounts, Subresource: "token",
		Namespace: w.pod.Namespace, Name: w.pod.Spec.ServiceAccountName, Object: key.request(w.pod),
	}, done)
}

// lacksToken returns the message for a token that was never issued. If the pod waits for its service account, it records that.
func (w *worker) lacksToken(err error) string {
	message := fmt.Sprintf("failed to fetch token: %v", err)
	if !w.volumes.mounted && isMissingAccount(err) {
		account := &reference{resource: api.ServiceAccounts, name: w.pod.Spec.ServiceAccountName}
		w.kubelet.recordMissing(w.pod, account, message, decision.Field(decision.Of(w.pod), "spec.serviceAccountName"))
	}
	return message
}

// isMissingAccount tells a missing service account from a missing pod, which has the same status.
func isMissingAccount(err error) bool {
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok || !apierrors.IsNotFound(err) {
		return false
	}
	details := status.ErrStatus.Details
	return details != nil && details.Kind == api.ServiceAccounts.Name
}

func (w *worker) keepToken(key tokenKey, r *authenticationv1.TokenRequest) {
	k := w.kubelet
	life := r.Status.ExpirationTimestamp.Sub(r.CreationTimestamp.Time)
	age := min(life*4/5, tokenMaxAge) - k.process.DrawNext(k.key.Text("token")).Within(tokenJitter)
	if w.volumes.tokens == nil {
		w.volumes.tokens = map[tokenKey]token{}
	}
	w.volumes.tokens[key] = token{r.Status.Token, k.now().Add(age), k.now().Add(life)}
}
