package networkpolicy

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"
)

// Each case has the peers whose TCP connections to port 80 of pod a/db a policy in namespace a allows.
func TestWhomPoliciesAllow(t *testing.T) {
	const everybody = "a/db a/web b/web b/job outside"
	addresses := map[string]string{"a/db": "10.0.0.1", "a/web": "10.0.0.2", "b/web": "10.0.1.1", "b/job": "10.0.1.2", "outside": "192.0.2.1"}
	a := newAgent()
	for _, key := range strings.Fields(everybody)[:4] {
		namespace, name, _ := strings.Cut(key, "/")
		a.apply(nil, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace, Labels: map[string]string{"team": namespace}}})
		a.apply(nil, &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, UID: types.UID(key), Labels: map[string]string{"app": name}},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Ports: []corev1.ContainerPort{{Name: name, ContainerPort: 80, Protocol: "TCP"}}}}},
			Status:     corev1.PodStatus{PodIP: addresses[key]},
		})
	}
	const web, teamB = "podSelector: {matchLabels: {app: web}}", "namespaceSelector: {matchLabels: {team: b}}"
	for _, c := range []struct{ spec, want string }{
		{"ingress: []", ""},
		{"ingress: [{}]", everybody},
		{"policyTypes: [Egress]", everybody},
		{web, everybody},
		{"ingress: [{from: [{" + web + "}]}]", "a/web"},
		{"ingress: [{from: [{" + web + ", " + teamB + "}]}]", "b/web"},
		{"ingress: [{from: [{" + web + "}, {" + teamB + "}]}]", "a/web b/web b/job"},
		{"ingress: [{from: [{namespaceSelector: {}}]}]", "a/db a/web b/web b/job"},
		{"ingress: [{from: [{ipBlock: {cidr: 0.0.0.0/0, except: [10.0.0.0/8]}}]}]", "outside"},
		{"ingress: [{ports: [{port: 70, endPort: 80}]}]", everybody},
		{"ingress: [{ports: [{port: 79}, {port: 80, protocol: UDP}, {port: web}]}]", ""},
		{"ingress: [{ports: [{port: db}]}]", everybody},
	} {
		p := &networkingv1.NetworkPolicy{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: "p"}}
		p.Spec.PolicyTypes = []networkingv1.PolicyType{networkingv1.PolicyTypeIngress}
		if err := yaml.UnmarshalStrict([]byte(c.spec), &p.Spec); err != nil {
			t.Fatal(err)
		}
		a.apply(nil, p)
		var allowed []string
		for peer := range strings.FieldsSeq(everybody) {
			if a.Check(networkingv1.PolicyTypeIngress, "a/db", addresses[peer], 80, "TCP") == nil {
				allowed = append(allowed, peer)
			}
		}
		if got := strings.Join(allowed, " "); got != c.want {
			t.Errorf("%s: allows %q, want %q", c.spec, got, c.want)
		}
	}
}
