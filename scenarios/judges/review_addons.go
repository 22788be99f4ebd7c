package judges

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/networkpolicy"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/units"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// AssumeAddOns accepts the objects for the usual add-ons of a cluster, with notes. Ingresses and routes are then checked by following
// their requests through the objects.
func (i *Inactive) AssumeAddOns() { i.assumesAddOns = true }

const codeAddOnNotSimulated reports.Code = "add-on-not-simulated"

// excuse says why objects that no simulated component handles are no finding. All objects with one excuse share a note.
type excuse struct {
	kind reports.NoteKind
	code reports.Code
	text string // empty if the objects need no note, or get their own
}

// excuseFor returns the excuse for an object that no simulated component handles, or the zero value.
func (i *Inactive) excuseFor(o api.Object) excuse {
	r := api.ResourceOf(o)
	switch kind := addons.Find(r.Group, r.Kind); {
	case r == api.Pods && i.lacksOnlyNFS(o.(*corev1.Pod)):
		return excuse{reports.Assumed, "nfs-assumed", "volumes of type nfs are assumed to mount"}
	case kind.StartsPods() && len(i.cluster.Containers().RegisteredControllers()) > 0: // Its operator may be the one under test.
		return excuse{}
	case !i.assumesAddOns:
		return excuse{}
	case kind != nil && kind.Effect != "":
		return excuse{reports.Skipped, codeAddOnNotSimulated, string(kind.AddOn) + " would " + kind.Effect}
	case i.isRouting(r):
		return excuse{code: codeRouteUnchecked}
	}
	switch addOn := addons.Of(r); {
	case r == api.APIServices:
		return excuse{reports.Skipped, "apis-not-served", "requests are not forwarded to the Services of APIServices; autoscalers get their metrics from the simulation"}
	case addOn.CanBeAssumed() && slices.Contains([]string{"ExternalSecret", "SealedSecret", "Certificate"}, r.Kind):
		return excuse{code: "named-secret"} // The run adds a note about the Secret.
	case addOn.CanBeAssumed() && addOn != addons.GatewayAPI:
		return excuse{reports.Assumed, "add-on-assumed", string(addOn) + " is assumed to be installed, and its objects to be valid"}
	}
	switch o := o.(type) {
	case *networkingv1.NetworkPolicy:
		if networkpolicy.Validate(o) == nil {
			return excuse{reports.Skipped, "policies-not-enforced", "NetworkPolicies are checked only for Ingresses and routes, since pods send no requests here"}
		}
	case *corev1.Service:
		if o.Spec.Type == corev1.ServiceTypeExternalName {
			return excuse{reports.Assumed, "external-names", "the external names of Services are assumed to exist"}
		}
	}
	return excuse{}
}

// lacksOnlyNFS reports whether a pod would be handled without its NFS volumes.
func (i *Inactive) lacksOnlyNFS(pod *corev1.Pod) bool {
	rest := api.Shallow(pod)
	rest.Spec.Volumes = slices.DeleteFunc(slices.Clone(pod.Spec.Volumes), func(v corev1.Volume) bool { return v.NFS != nil })
	return i.cluster.Inactive(rest) == ""
}

// incomplete says which field an object that stands for a Secret lacks. Its add-on would reject it, or write nothing.
func incomplete(o api.Object) Cause {
	r := api.ResourceOf(o)
	has := func(path ...string) bool {
		value, _, _ := unstructured.NestedFieldNoCopy(o.(*api.Custom).Fields, append([]string{"spec"}, path...)...)
		return value != nil && value != ""
	}
	switch addOn := addons.Of(r); {
	case addOn == addons.CertManager && r.Kind == "Certificate" && (!has("secretName") || !has("issuerRef", "name")):
		return NewCause("MissingField", "it needs both spec.secretName and spec.issuerRef.name")
	case addOn == addons.ExternalSecrets && r.Kind == "ExternalSecret" && !has("data") && !has("dataFrom"):
		return NewCause("MissingField", "it needs spec.data or spec.dataFrom")
	}
	return Cause{}
}

// isRouting reports whether objects of a resource belong to an ingress controller that is assumed, and not simulated.
func (i *Inactive) isRouting(r *api.Resource) bool {
	return i.assumesAddOns && (r.Actor == api.Ingresses.Actor || addons.Of(r) == addons.GatewayAPI) && i.cluster.Topology().Traffic.Ingress == nil
}

// excused are the objects that have an excuse, in the order in which they were found.
type excused []excusedObject

type excusedObject struct {
	excuse
	reports.Ref
}

// add adds an object that no simulated component handles if it has an excuse, unless the user has accepted its kind.
func (e *excused) add(i *Inactive, o api.Object) (added bool) {
	found := i.excuseFor(o)
	if found.code == "" || i.accepts(api.ResourceOf(o)) {
		return false
	}
	*e = append(*e, excusedObject{found, refs.Of(o)})
	return true
}

// joinAddOns gives the objects of all add-ons that are not simulated the same excuse.
func (e excused) joinAddOns() {
	var effects []string
	for _, o := range e {
		if o.code == codeAddOnNotSimulated && !slices.Contains(effects, o.text) {
			effects = append(effects, o.text)
		}
	}
	text := "add-ons do not run here (" + strings.Join(effects, "; ") + "), so these were accepted without effect"
	for i := range e {
		if e[i].code == codeAddOnNotSimulated {
			e[i].text = text
		}
	}
}

// notes returns one note for each excuse. It counts the objects by kind.
func (e excused) notes() (all []reports.Note) {
	e = slices.DeleteFunc(slices.Clone(e), func(o excusedObject) bool { return o.text == "" })
	slices.SortStableFunc(e, func(a, b excusedObject) int { return cmp.Or(cmp.Compare(a.code, b.code), cmp.Compare(a.text, b.text)) })
	e.joinAddOns()
	for i, o := range e {
		if i == 0 || o.excuse != e[i-1].excuse {
			all = append(all, reports.Note{Kind: o.kind, Code: o.code, Subject: o.text, Message: o.text})
		}
		all[len(all)-1].Objects = append(all[len(all)-1].Objects, o.Ref)
	}
	for i := range all {
		n := &all[i]
		n.Objects = refs.Distinct(n.Objects)
		if len(n.Objects) == 1 {
			n.Message += ": " + n.Objects[0].String()
			continue
		}
		var kinds []string
		for _, o := range n.Objects {
			if kind := strings.ToLower(o.Kind); !slices.Contains(kinds, kind) {
				kinds = append(kinds, kind)
			}
		}
		n.Message += ": " + units.Count(len(n.Objects), "object") + " (" + strings.Join(kinds, ", ") + ")"
	}
	return all
}
