package addons

import (
	"slices"
	"testing"
)

func TestPluralsAndVersionsOfUnsimulatedKinds(t *testing.T) {
	for _, c := range []struct{ group, version, kind, plural string }{
		{"alb.networking.azure.io", "v1", "ApplicationLoadBalancer", "applicationloadbalancer"},
		{"alb.networking.azure.io", "v1", "HealthCheckPolicy", "healthcheckpolicy"},
		{"alb.networking.azure.io", "v1", "IngressExtension", "ingressextension"},
		{"alb.networking.azure.io", "v1", "RoutePolicy", "routepolicies"},
		{"networking.gke.io", "v1", "HealthCheckPolicy", "healthcheckpolicies"},
		{"networking.gke.io", "v1beta1", "ServiceAttachment", "serviceattachments"},
		{"kyverno.io", "v2alpha1", "PolicyException", "policyexceptions"},
		{"configuration.konghq.com", "v1", "KongIngress", "kongingresses"},
		{"configuration.konghq.com", "v1beta1", "KongUpstreamPolicy", "kongupstreampolicies"},
		{group: "gateway.networking.k8s.io", version: "v1", kind: "ListenerSet", plural: "listenersets"},
		{group: "external-secrets.io", version: "v1", kind: "ClusterExternalSecret", plural: "clusterexternalsecrets"},
		{group: "generators.external-secrets.io", version: "v1alpha1", kind: "SSHKey", plural: "sshkeys"},
		{group: "monitoring.googleapis.com", version: "v1", kind: "ClusterRules", plural: "clusterrules"},
		{"traefik.containo.us", "v1alpha1", "MiddlewareTCP", "middlewaretcps"},
	} {
		if k := Find(c.group, c.kind); k == nil || k.Plural != c.plural || !slices.Contains(k.Versions, c.version) {
			t.Errorf("got %+v, want %v", k, c)
		}
	}
}
