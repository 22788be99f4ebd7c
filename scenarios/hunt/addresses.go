package hunt

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// addressesOf is how the names of the steps begin that check the addresses of a Service. Its name and inNamespace follow.
const addressesOf, inNamespace = "addresses-of-", "-in-"

// checksAddresses reports whether a finding is that of a step which checks the addresses of a Service.
func checksAddresses(f *reports.Finding) bool {
	return f.Source == reports.SourceStep && strings.HasPrefix(f.Object, addressesOf)
}

// isReady is the condition for a pod p of a Service to be one of its addresses.
const isReady = "!has(p.metadata.deletionTimestamp) && p.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')"

// addressesAgree is what must be true of a Service's addresses: each ready pod is in one of its EndpointSlices, and nothing else is there
// as ready. Endpoints are left out, since v1.36 does not repair them once 15 attempts in three minutes have failed (kubernetes 126578).
const addressesAgree = `[PODS].all(pods, pods.all(p, !(READY) || SLICES.filter(s, s.endpoints.exists(e, e.conditions.ready && e.targetRef.uid == p.metadata.uid)).size() == 1) &&
SLICES.all(s, s.endpoints.all(e, !e.conditions.ready || pods.exists(p, READY && p.metadata.uid == e.targetRef.uid))))`

// findServices has a step for each Service with pods, which waits at the end until its addresses are right. Nothing else would notice:
// an application has its pods all the same.
func (g *Ground) findServices(c *cluster.Cluster) {
	for _, o := range c.Store().List(api.Services, "", nil) {
		s := o.(*corev1.Service)
		if s.Namespace == "kube-system" || len(s.Spec.Selector) == 0 || s.Spec.PublishNotReadyAddresses || len(s.Spec.IPFamilies) != 1 {
			continue
		}
		selector := fmt.Sprintf("get('Service', '%s').spec.selector", api.KeyOf(s)) // Controllers change it, as Argo Rollouts does.
		expression := strings.NewReplacer(
			"PODS", fmt.Sprintf("list('Pod', '%s', %s.map(k, k + '=' + %[2]s[k]).join(','))", s.Namespace, selector),
			"SLICES", fmt.Sprintf("list('EndpointSlice', '%s', 'kubernetes.io/service-name=%s')", s.Namespace, s.Name),
			"READY", isReady, "\n", " ",
		).Replace(addressesAgree)
		name := g.unusedName(addressesOf + s.Name + inNamespace + s.Namespace)
		g.finally = append(g.finally, format.Expectation{Name: name + " stay right", Finally: expression, AllowEmpty: true})
		// The time that they may take is added with the plan.
		g.atEnd = append(g.atEnd, format.Step{Name: name, HasAt: true, Within: format.Duration(second), Do: scenarios.Wait(expression)})
	}
}
