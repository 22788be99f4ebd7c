package cluster

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/webhook"
	"github.com/fauxkube/fauxkube/cluster/coredns"
	"github.com/fauxkube/fauxkube/cluster/dns"
	"github.com/fauxkube/fauxkube/cluster/ingress"
	"github.com/fauxkube/fauxkube/cluster/kinds"
	"github.com/fauxkube/fauxkube/cluster/networkpolicy"
	"github.com/fauxkube/fauxkube/cluster/podnetwork"
)

// Inactive is kinds.Inactive for this cluster, which may have components that others lack.
func (c *Cluster) Inactive(o api.Object) string {
	t := &c.topology
	switch o := o.(type) {
	case *networkingv1.NetworkPolicy:
		if t.Traffic.Enabled || c.webhooks.policies[api.KeyOf(o)] || c.hasPolicies && c.containers.UsedSockets() {
			return textOf(networkpolicy.Validate(o))
		}
	case *corev1.Pod:
		if err := c.checkPod(o); err != nil {
			return err.Error()
		}
	case *api.Custom:
		if r := api.ResourceOf(o); addons.Of(r) == addons.ArgoRollouts && (c.rollouts != nil || !api.IsRollout(r)) {
			return ""
		}
		if t.hasNodePools() && addons.Of(api.ResourceOf(o)) == addons.Karpenter {
			return textOf(t.CheckKarpenter(o))
		}
		if r := api.ResourceOf(o); t.Autoscaler != nil && t.Autoscaler.Name == RealKarpenter && (addons.Of(r) == addons.Karpenter || r.Group == "karpenter.sh") {
			return ""
		}
	case *corev1.Service:
		if o.Spec.Type == corev1.ServiceTypeExternalName && t.HasDNS() {
			return ""
		}
	case *corev1.ConfigMap:
		switch key := api.KeyOf(o); {
		case (key == coredns.Key || key == coredns.NodeLocalKey) && t.HasDNS():
			return textOf(coredns.CheckCorefile(o))
		case key == ingress.Key && t.Traffic.Ingress != nil && t.Traffic.Enabled:
			return textOf(ingress.CheckConfigMap(o))
		}
	}
	if r := api.ResourceOf(o); webhook.IsConfiguration(r) && slices.Contains(t.Webhooks.Inactive, r) {
		return "its webhooks are not called"
	}
	if t.KEDA && addons.Of(api.ResourceOf(o)) == addons.KEDA {
		return inactiveForKEDA(o)
	}
	if t.Traffic.Ingress != nil && ingress.Handles(api.ResourceOf(o)) {
		return textOf(t.Traffic.Ingress.Unsupported(o))
	}
	if c.containers.IsInCare(o) {
		return ""
	}
	return kinds.Inactive(o)
}

// checkPod returns an error if a pod asks the network for something that is not simulated.
func (c *Cluster) checkPod(pod *corev1.Pod) (err error) {
	if c.topology.Traffic.Enabled {
		err = cmp.Or(dns.CheckOptions(pod), podnetwork.CheckAnnotations(pod))
	}
	return err
}

// InactiveBefore returns what Inactive can no longer tell after a change: why the object had no effect until it was deleted or corrected.
// It also refuses deletions whose effect is not simulated.
func (c *Cluster) InactiveBefore(change *Change) string {
	if change.Old == nil {
		return ""
	}
	controller := c.topology.Traffic.Ingress
	isRouting := controller != nil && ingress.Handles(change.Resource)
	switch {
	case change.New == nil && isRouting:
		return cmp.Or(c.Inactive(change.Old), textOf(ingress.CheckDeletion(change.Old)))
	case change.New == nil:
		return c.Inactive(change.Old)
	case isRouting || isCorrectable(change.Resource):
		if reason := c.Inactive(change.Old); reason != "" && c.Inactive(change.New) == "" {
			return "before a later change, " + reason
		}
	}
	return ""
}

// isCorrectable reports whether objects of a resource configure others, and an update can remove from them what is not simulated.
func isCorrectable(r *api.Resource) bool {
	return r == api.ConfigMaps || r == api.NetworkPolicies || r == api.DeviceClasses || r == api.ResourceSlices || addons.Of(r) == addons.Karpenter
}

func textOf(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}
