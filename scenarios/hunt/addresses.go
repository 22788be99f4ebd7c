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
	"github.com/fauxkube/fauxkube/scenarios/internal/compile/syntax"
)

// addressesOf is how the names of the steps begin that check the addresses of a Service. Its name and inNamespace follow.
const addressesOf, inNamespace = "addresses-of-", "-in-"

// checksAddresses reports whether a finding is that of a step which checks the addresses of a Service.
func (f *Finding) checksAddresses() bool {
	return f.service() != "" && f.reported().Source == reports.SourceStep
}

// service returns Service. Journals and parts of 18a5da09 and earlier lack that field, and have the Service in the name of the step.
func (f *Finding) service() string {
	if f.Service != "" || f.Class != Step || f.Message != storedWrongAddresses { //wording:allow Those files have only the text.
		return f.Service
	}
	name := strings.TrimPrefix(f.Object, addressesOf)
	if i := strings.LastIndex(name, inNamespace); i >= 0 {
		return api.Key(name[i+len(inNamespace):], name[:i])
	}
	return name
}

// storedWrongAddresses is the message of such a finding in those files.
const storedWrongAddresses = "its EndpointSlices don't list each ready pod exactly once"

// isReady is the condition for a pod p of a Service to be one of its addresses.
const isReady = "!has(p.metadata.deletionTimestamp) && p.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')"

// addressesAgree is what must be true of a Service's addresses: each ready pod is in one of its EndpointSlices, and nothing else is there
// as ready. Endpoints are left out, since v1.36 does not repair them once 15 attempts in three minutes have failed (kubernetes 126578).
const addressesAgree = `[PODS].all(pods, pods.all(p, !(READY) || SLICES.filter(s, s.endpoints.exists(e, e.conditions.ready && e.targetRef.uid == p.metadata.uid)).size() == 1) &&
SLICES.all(s, s.endpoints.all(e, !e.conditions.ready || pods.exists(p, READY && p.metadata.uid == e.targetRef.uid))))`

// addressCheck returns addressesAgree for the Service with a key.
func addressCheck(key string) string {
	namespace, name := api.SplitKey(key)
	selector := fmt.Sprintf("get('Service', '%s').spec.selector", key) // Controllers change it, as Argo Rollouts does.
	return strings.NewReplacer(
		"PODS", fmt.Sprintf("list('Pod', '%s', %s.map(k, k + '=' + %[2]s[k]).join(','))", namespace, selector),
		"SLICES", fmt.Sprintf("list('EndpointSlice', '%s', 'kubernetes.io/service-name=%s')", namespace, name),
		"READY", isReady, "\n", " ",
	).Replace(addressesAgree)
}

// serviceCheckedBy returns the key from which addressCheck has made an expression, or "" for any other expression.
func serviceCheckedBy(expression string) string {
	if o, ok := syntax.Parse(expression).FirstObject(); ok && expression == addressCheck(o.Key) {
		return o.Key
	}
	return ""
}

// findServices has a step for each Service with pods, which waits at the end until its addresses are right. Nothing else would notice:
// an application has its pods all the same.
func (g *Ground) findServices(c *cluster.Cluster) {
	for _, o := range c.Store().List(api.Services, "", nil) {
		s := o.(*corev1.Service)
		if s.Namespace == "kube-system" || len(s.Spec.Selector) == 0 || s.Spec.PublishNotReadyAddresses || len(s.Spec.IPFamilies) != 1 {
			continue
		}
		expression := addressCheck(api.KeyOf(s))
		name := g.unusedName(addressesOf + s.Name + inNamespace + s.Namespace)
		g.finally = append(g.finally, format.Expectation{Name: name + " stay right", Finally: expression, AllowEmpty: true})
		// The time that they may take is added with the plan.
		g.atEnd = append(g.atEnd, format.Step{Name: name, HasAt: true, Within: format.Duration(second), Do: scenarios.Wait(expression)})
	}
}
