package judges

import (
	"fmt"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// policyNotes say what admission policies have done, and which have done nothing. A real cluster shows most of this only in logs.
func policyNotes(c *cluster.Cluster) (notes []reports.Note) {
	results := c.PolicyResults()
	for _, r := range results {
		if n, ok := resultNote(r); ok {
			notes = append(notes, n)
		}
	}
	unused := reports.Note{Kind: reports.Remark, Code: "policy-unused"}
	var names []string
	for _, kind := range [][2]*api.Resource{
		{api.MutatingAdmissionPolicies, api.MutatingAdmissionPolicyBindings}, {api.ValidatingAdmissionPolicies, api.ValidatingAdmissionPolicyBindings},
	} {
		bound := map[string]bool{}
		for _, b := range c.Store().List(kind[1], "", nil) {
			bound[policyNameOf(b)] = true
			if _, exists := c.Store().Get(kind[0], policyNameOf(b)); !exists {
				notes = append(notes, policyNote(reports.Remark, "policy-missing", b, "has no effect, because there is no policy "+policyNameOf(b)))
			}
		}
		for _, p := range c.Store().List(kind[0], "", nil) {
			switch {
			case slices.ContainsFunc(results, func(r apiserver.PolicyResult) bool { return r.Policy.GetUID() == p.GetUID() }):
			case !bound[p.GetName()]:
				notes = append(notes, policyNote(reports.Remark, "policy-unbound", p, "has no effect, because no binding names it"))
			default:
				unused.Objects, names = append(unused.Objects, refs.Of(p)), append(names, p.GetName())
			}
		}
	}
	if len(names) > 0 {
		unused.Message = "these admission policies matched no request, or lacked their parameters: " + format.Abridge(names)
		notes = append(notes, unused)
	}
	return notes
}

func resultNote(r apiserver.PolicyResult) (reports.Note, bool) {
	request := strings.ToLower(string(r.Operation) + " " + strings.TrimSuffix(r.Resource.Kind+"/"+r.Subresource, "/"))
	first := fmt.Sprintf("; the first was to %s %s: %s", request, api.Key(r.Namespace, r.Name), r.Message)
	switch r.Outcome {
	case apiserver.PolicyDenied:
		return policyNote(reports.Remark, "policy-denied", r.Policy, "denied requests"+first), true
	case apiserver.PolicyFlagged:
		return policyNote(reports.Remark, "policy-violated", r.Policy, "only warns or audits, and would have denied requests"+first), true
	case apiserver.PolicyErrorIgnored:
		return policyNote(reports.Skipped, "policy-error-ignored", r.Policy, "has failurePolicy Ignore, and could not be evaluated for requests"+first), true
	}
	return reports.Note{}, false
}

func policyNote(kind reports.NoteKind, code reports.Code, o api.Object, text string) reports.Note {
	subject := api.ResourceOf(o).Singular + " " + o.GetName()
	return reports.Note{Kind: kind, Code: code, Subject: subject, Objects: []reports.Ref{refs.Of(o)}, Message: subject + " " + text}
}

func policyNameOf(binding api.Object) string {
	if b, ok := binding.(*admissionregistrationv1.MutatingAdmissionPolicyBinding); ok {
		return b.Spec.PolicyName
	}
	return binding.(*admissionregistrationv1.ValidatingAdmissionPolicyBinding).Spec.PolicyName
}
