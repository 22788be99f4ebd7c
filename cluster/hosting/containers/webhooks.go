package containers

import (
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/cluster/hosting/gate"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
	"github.com/fauxkube/fauxkube/cluster/runtime"
)

// Ready implements runtime.Program. A registered controller serves no probes, so this stands in for them. Behind a webhook's Service it becomes
// ready when it has a handler or starts its first watch: a manager of controller-runtime serves its probes after it has got its handlers,
// and before it starts its caches.
func (k *realController) Ready() bool {
	if k.gate == nil || k.isBuilt() {
		return k.isBuilt()
	}
	s := k.gate.State()
	k.wasReady = k.wasReady || s.Listening || s.Watches || !k.servesWebhooks()
	return k.wasReady && !s.Unready
}

// servesWebhooks reports whether the Service of a webhook selects the controller's pod.
func (k *realController) servesWebhooks() bool {
	c := k.cluster
	selects := func(s *admissionregistrationv1.ServiceReference) bool {
		if s == nil || s.Namespace != k.pod.Namespace {
			return false
		}
		o, _ := c.Store.Get(api.Services, api.Key(s.Namespace, s.Name))
		service, exists := o.(*corev1.Service)
		return exists && len(service.Spec.Selector) > 0 && labels.SelectorFromSet(service.Spec.Selector).Matches(labels.Set(k.pod.Labels))
	}
	return slices.ContainsFunc(c.ConfiguredWebhooks(), func(w webhook.Configured) bool { return selects(w.ClientConfig.Service) }) ||
		slices.ContainsFunc(c.Store.List(api.CustomResourceDefinitions, "", nil), func(o api.Object) bool {
			conversion := o.(*apiextensionsv1.CustomResourceDefinition).Spec.Conversion
			return conversion != nil && conversion.Webhook != nil && conversion.Webhook.ClientConfig != nil &&
				selects((*admissionregistrationv1.ServiceReference)(conversion.Webhook.ClientConfig.Service))
		})
}

// Serve implements runtime.Program. The answer to a webhook's call is a *webhook.Response. Other requests succeed, as in any container.
func (k *realController) Serve(request any, reply func(answer any, sizeBytes int)) {
	r, _ := request.(*podnetwork.HTTP)
	switch {
	case r == nil || r.Review == nil:
		reply(nil, runtime.AnswerBytes)
	case k.gate == nil || !k.gate.State().Listening:
		reply(&runtime.Failure{Err: runtime.ErrRefused, Moment: runtime.Starting, Pod: k.Pod, What: "has no handlers in Container.Webhooks"}, 0)
	default:
		k.gate.Call(r.Review.URL, r.Review.Body, func(a gate.Response) {
			if a.Status == 0 {
				reply(&runtime.Failure{Err: runtime.ErrReset, Moment: runtime.Serving, Pod: k.Pod, What: "has closed the connection: " + string(a.Body)}, 0)
				return
			}
			reply(&webhook.Response{Code: a.Status, ContentType: a.ContentType, Body: a.Body}, len(a.Body))
		})
	}
}
