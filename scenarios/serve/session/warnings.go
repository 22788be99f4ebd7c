package session

import (
	"fmt"
	"net/url"
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

const (
	warnWebhook    = "Fauxkube runs no programs: once a call reaches a pod of webhook %s, the request is allowed unchanged, unless a scenario describes the answers"
	warnRegistered = "calls of webhook %s that reach a pod without a real controller are allowed unchanged, unless a scenario describes the answers"
	warnExits      = "Fauxkube runs no programs: unless a scenario describes the image, a container that should end succeeds after 1s, if its command is not as plain as exit 1 or sleep 30"
)

// notSimulated warns of a new object that will seem to work, although nothing has tried it. The report of a run has notes for this, but
// clients see no report.
func (s *Session) notSimulated(o api.Object) (warnings []string) {
	var ends *corev1.PodSpec
	notCalled := func(name string, client *admissionregistrationv1.WebhookClientConfig) {
		warnings = append(warnings, s.notCalled(name, client)...)
	}
	switch o := o.(type) {
	case *admissionregistrationv1.MutatingWebhookConfiguration:
		for i := range o.Webhooks {
			notCalled(o.Webhooks[i].Name, &o.Webhooks[i].ClientConfig)
		}
	case *admissionregistrationv1.ValidatingWebhookConfiguration:
		for i := range o.Webhooks {
			notCalled(o.Webhooks[i].Name, &o.Webhooks[i].ClientConfig)
		}
	case *batchv1.Job, *batchv1.CronJob:
		ends = api.PodSpecOf(o)
	case *corev1.Pod:
		if o.Spec.RestartPolicy != corev1.RestartPolicyAlways {
			ends = &o.Spec
		}
	}
	c := s.run.Cluster()
	if ends != nil && len(c.Nodes()) > 0 &&
		slices.ContainsFunc(ends.Containers, func(k corev1.Container) bool { return c.Containers().ControllerOf(k.Image) == "" }) {
		return []string{warnExits}
	}
	return warnings
}

// notCalled warns of a webhook whose program will not be asked.
func (s *Session) notCalled(name string, client *admissionregistrationv1.WebhookClientConfig) []string {
	switch o := s.outside; {
	case slices.Contains(o.plan.Handlers, name), slices.Contains(o.plan.Described, name):
	case client.URL == nil && len(s.run.Cluster().Containers().RegisteredControllers()) > 0:
		return []string{fmt.Sprintf(warnRegistered, name)}
	case client.URL == nil:
		return []string{fmt.Sprintf(warnWebhook, name)}
	case o.checkURL != nil:
		address, err := url.Parse(*client.URL)
		if err == nil {
			err = o.checkURL(address)
		}
		if err != nil {
			return []string{fmt.Sprintf("calls of webhook %s will fail: %v", name, err)}
		}
	}
	return nil
}
