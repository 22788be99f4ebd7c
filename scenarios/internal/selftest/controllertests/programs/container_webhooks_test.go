//go:build linux

package programs_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
)

const webhookService = "---\n{apiVersion: v1, kind: Service, metadata: {name: operator}, spec: {selector: {app: operator}, ports: [{port: 443, targetPort: 9443}]}}\n"

// admission is a story with manifests like kubebuilder's: cert-manager would write the certificate and the caBundle.
func admission(path, container, steps string) story {
	return story{
		objects: webhookService + `---
{apiVersion: cert-manager.io/v1, kind: Certificate, metadata: {name: serving}, spec: {secretName: serving, issuerRef: {name: own}, dnsNames: [operator.default.svc]}}
---
{apiVersion: cert-manager.io/v1, kind: Issuer, metadata: {name: own}, spec: {selfSigned: {}}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata: {name: operator, annotations: {cert-manager.io/inject-ca-from: default/serving}}
webhooks:
- name: secrets.example.com
  clientConfig: {service: {namespace: default, name: operator, path: ` + path + `}}
  rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [secrets]}]
  matchConditions: [{name: other, expression: "object.metadata.name != 'serving'"}]
  sideEffects: None
  admissionReviewVersions: [v1]`,
		container: "volumeMounts: [{name: serving, mountPath: /tmp/k8s-webhook-server/serving-certs}], " + container,
		pod:       "volumes: [{name: serving, secret: {secretName: serving}}]",
		steps:     steps,
	}
}

const (
	probed       = "readinessProbe: {tcpSocket: {port: 9443}, periodSeconds: 1}, "
	createSecret = "kubectl: create secret generic mine --from-literal=a=b"
)

func TestAControllerAnswersItsWebhookOnceItIsReady(t *testing.T) {
	const ready = 30 * time.Second
	s := admission("/mutate", probed+"args: [admit]", "- {"+createSecret+", retry: true}")
	s.cluster = "webhooks: [{name: secrets.example.com, deny: described}]"
	o := s.tell(t)
	o.holds()
	secret, exists := o.run.Cluster().Store().Get(api.Secrets, "default/mine")
	if !exists || secret.GetLabels()["status"] != "200" {
		t.Fatalf("the Secret is %v, want one with the webhook's label", secret)
	}
	pod := o.run.Cluster().Store().List(api.Pods, "default", nil)[0].(*corev1.Pod)
	i := slices.IndexFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady })
	took := pod.Status.Conditions[i].LastTransitionTime.Sub(pod.Status.ContainerStatuses[0].State.Running.StartedAt.Time)
	if took < ready || took > ready+3*time.Second {
		t.Errorf("the pod was ready after %v, want %v", took, ready)
	}
	o.notes("webhook-certificate", "secrets.example.com")
	o.notes("description-replaced", "secrets.example.com")
}

func TestAWebhookThatAControllerDoesNotAnswerFails(t *testing.T) {
	const kill = "{kind: PodChaos, spec: {action: container-kill, containerNames: [manager], mode: all, selector: {labelSelectors: {app: operator}}}}"
	for _, c := range []struct{ name, path, steps, cause string }{
		{"no listener yet", "/mutate", "- {at: 25s, " + createSecret + "}", "refused"},
		{"no handler for the path", "/other", "- {at: 1m, " + createSecret + "}", "could not find the requested resource"},
		{"a panic", "/panic", "- {at: 1m, " + createSecret + "}", "EOF"},
		{"a partition", "/mutate", "- {at: 1m, chaos: " + partitionOfPods + "}\n- {at: 61s, " + createSecret + "}", "timed out"},
		{"killed during the call", "/mutate", "- {at: 1m, " + createSecret + "}\n- {at: 61s, chaos: " + kill + "}", "ended before it had answered"},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := admission(c.path, "args: [admit]", c.steps).tell(t)
			if _, exists := o.run.Cluster().Store().Get(api.Secrets, "default/mine"); exists || o.note("webhook-assumed") != "" {
				t.Error("the request was allowed")
			}
			o.notes("webhook-failed", c.cause)
			if found := fmt.Sprint(o.report.Findings()); strings.Contains(found, "no such field") != (c.path == "/panic") {
				t.Errorf("the findings are %s", found)
			}
		})
	}
}

func TestAControllerConvertsItsObjects(t *testing.T) {
	const schema = "served: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}"
	o := story{container: "args: [convert]", objects: webhookService + `---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Widget, plural: widgets}
  versions: [{name: v1, storage: false, ` + schema + `}, {name: v2, storage: true, ` + schema + `}]
  conversion: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: {service: {namespace: default, name: operator, path: /convert}}}}`,
		steps: `- {at: 1m, kubectl: create -f -, manifest: "{apiVersion: example.com/v1, kind: Widget, metadata: {name: a}, size: 3}"}
- wait: get('example.com/v2/Widget', 'default/a').replicas == 3`,
	}.tell(t)
	if i := slices.IndexFunc(o.report.Findings(), func(f reports.Finding) bool {
		return f.Source == reports.SourceStep || f.Code == reports.CodeConversionUnknown
	}); i >= 0 {
		t.Error(o.report.Findings()[i])
	}
	o.notes("webhook-certificate", "widgets.example.com")
}
