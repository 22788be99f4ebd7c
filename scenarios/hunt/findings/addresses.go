package findings

import (
	"fmt"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/inputs/expressions/syntax"
)

// AddressesOf is how the names of the steps begin that check the addresses of a Service. Its name and InNamespace follow.
const AddressesOf, InNamespace = "addresses-of-", "-in-"

// checksAddresses reports whether a finding is that of a step which checks the addresses of a Service.
func (f *Finding) checksAddresses() bool {
	return f.service() != "" && Reported(f).Source == reports.SourceStep
}

// service returns Service. Journals and parts of 18a5da09 and earlier lack that field, and have the Service in the name of the step.
func (f *Finding) service() string {
	if f.Service != "" || f.Class != Step || f.Message != storedWrongAddresses { //wording:allow Those files have only the text.
		return f.Service
	}
	name := strings.TrimPrefix(f.Object, AddressesOf)
	if i := strings.LastIndex(name, InNamespace); i >= 0 {
		return api.Key(name[i+len(InNamespace):], name[:i])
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

// AddressCheck returns addressesAgree for the Service with a key.
func AddressCheck(key string) string {
	namespace, name := api.SplitKey(key)
	selector := fmt.Sprintf("get('Service', '%s').spec.selector", key) // Controllers change it, as Argo Rollouts does.
	return strings.NewReplacer(
		"PODS", fmt.Sprintf("list('Pod', '%s', %s.map(k, k + '=' + %[2]s[k]).join(','))", namespace, selector),
		"SLICES", fmt.Sprintf("list('EndpointSlice', '%s', 'kubernetes.io/service-name=%s')", namespace, name),
		"READY", isReady, "\n", " ",
	).Replace(addressesAgree)
}

// ServiceCheckedBy returns the key from which AddressCheck has made an expression, or "" for any other expression.
func ServiceCheckedBy(expression string) string {
	if o, ok := syntax.Parse(expression).FirstObject(); ok && expression == AddressCheck(o.Key) {
		return o.Key
	}
	return ""
}
