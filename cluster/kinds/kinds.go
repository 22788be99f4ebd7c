package kinds

import (
	"slices"
	"sync"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/controller/manager"
)

// WithoutKind lists the controllers that are not the Actor of any kind, because they handle objects of many kinds or objects
// that other components created.
var WithoutKind = []string{
	"endpoints-controller", "pod-garbage-collector-controller", "garbage-collector-controller", "serviceaccount-controller", "serviceaccount-token-controller",
	"root-ca-certificate-publisher-controller", "node-ipam-controller", "taint-eviction-controller",
	"persistentvolumeclaim-protection-controller", "persistentvolume-protection-controller", "ephemeral-volume-controller",
	"persistentvolume-expander-controller", "ttl-after-finished-controller",
	"clusterrole-aggregation-controller", "certificatesigningrequest-approving-controller", "certificatesigningrequest-cleaner-controller",
	"cloud-node-controller", "cloud-node-lifecycle-controller", "node-route-controller", "validatingadmissionpolicy-status-controller",
}

// processes lists the components that handle objects, except the controllers of the controller manager.
var processes = []string{
	"kube-apiserver", "kube-scheduler", "kubelet", "kube-proxy", api.ValidatingAdmissionPolicies.Actor, api.Roles.Actor,
	api.VolumeAttributesClasses.Actor,
}

var controllers = sync.OnceValue(func() []string {
	var names []string
	for _, e := range manager.Table() {
		names = append(names, e.Name)
	}
	return names
})

// Runs reports whether a component is simulated. Components have their upstream names, such as "kubelet" or
// "deployment-controller".
func Runs(component string) bool {
	return slices.Contains(processes, component) || slices.Contains(controllers(), component)
}

// Active reports whether objects of the resource are handled by a simulated component, or need none.
func Active(r *api.Resource) bool { return r.Actor == "" || Runs(r.Actor) }
