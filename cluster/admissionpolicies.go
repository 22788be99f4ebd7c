package cluster

import (
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver"
)

// policyResults keeps the first result of each admission policy for each outcome.
type policyResults struct {
	first []apiserver.PolicyResult
	known map[policyOutcome]bool
	// seesLeases says that noteJudged has been called for a Lease.
	seesLeases bool
	// parameters are the kinds that policies have named as their parameters.
	parameters []schema.GroupKind
}

type policyOutcome struct {
	policy  types.UID
	outcome apiserver.PolicyOutcome
}

func (c *Cluster) observePolicy(r apiserver.PolicyResult) {
	p := &c.admission
	c.noteJudged(r.Resource)
	// Controllers must cope with new pods that are refused, as by a quota.
	newPod := r.Resource == api.Pods && r.Operation == "CREATE" && r.Subresource == ""
	if r.Outcome == apiserver.PolicyDenied && r.ByComponent && !newPod && r.Resource.Stored() != api.Events {
		c.store.checks.AdmissionInterfered(c.simulation.Now())
	}
	if key := (policyOutcome{r.Policy.GetUID(), r.Outcome}); !p.known[key] {
		if p.known == nil {
			p.known = map[policyOutcome]bool{}
		}
		p.known[key], p.first = true, append(p.first, r)
	}
}

// noteJudged is called when admission may decide differently about the next write of an object. Heartbeats that are left out pass no admission,
// so after a Lease none are left out for the rest of the run.
func (c *Cluster) noteJudged(r *api.Resource) {
	if r == api.Leases && !c.admission.seesLeases {
		c.admission.seesLeases = true
		c.simulation.DisturbUntil()
	}
}

// dependOn reports whether a change to an object of a resource can change what policies do with heartbeats. A parameter can make a policy
// apply to them for the first time.
func (p *policyResults) dependOn(r *api.Resource) bool {
	return r.Group == api.ValidatingAdmissionPolicies.Group || slices.Contains(p.parameters, r.GroupKind())
}

// noteParameters must be called for each object that is stored. It may be nil.
func (p *policyResults) noteParameters(o api.Object) {
	var kind *admissionregistrationv1.ParamKind
	switch policy := o.(type) {
	case *admissionregistrationv1.ValidatingAdmissionPolicy:
		kind = policy.Spec.ParamKind
	case *admissionregistrationv1.MutatingAdmissionPolicy:
		kind = policy.Spec.ParamKind
	}
	if kind == nil {
		return
	}
	if named := schema.FromAPIVersionAndKind(kind.APIVersion, kind.Kind).GroupKind(); !slices.Contains(p.parameters, named) {
		p.parameters = append(p.parameters, named)
	}
}

// PolicyResults returns the first result of each admission policy for each outcome, in the order in which they occurred.
func (c *Cluster) PolicyResults() []apiserver.PolicyResult { return c.admission.first }
