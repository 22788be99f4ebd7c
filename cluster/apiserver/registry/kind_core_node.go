package registry

import (
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

func nodeEntries() []*Entry {
	return []*Entry{{
		Resource:  api.Nodes,
		KeyPrefix: "/registry/minions/",
		name:      subdomainName,
		defaults:  fill(defaultNode),
		admit:     []admission{taintNewNode},
		prepareCreate: on(func(ctx *Context, node *corev1.Node) {
			nodeFields.drop(ctx, &node.Spec, nil)
			node.Spec.ConfigSource, node.Status.Config = nil, nil
		}),
		prepareUpdate: pair(func(ctx *Context, node, old *corev1.Node) {
			nodeFields.drop(ctx, &node.Spec, &old.Spec)
			if node.Status = old.Status; old.Spec.ConfigSource == nil {
				node.Spec.ConfigSource = nil
			}
		}),
		prepareStatus: pair(func(_ *Context, node, old *corev1.Node) {
			if node.Spec = old.Spec; old.Status.Config == nil {
				node.Status.Config = nil
			}
			defaultNodeStatus(&node.Status, &old.Status)
		}),
		validateNew:  with(validateNewNode),
		update:       both(validateNodeUpdate),
		updateStatus: both(validateNodeStatus),
		warnCreate:   with(nodeWarnings),
		warnUpdate:   asOnCreate(nodeWarnings),
		selectable:   []string{"spec.unschedulable"},
		value: func(obj api.Object, _ string) string {
			return strconv.FormatBool(obj.(*corev1.Node).Spec.Unschedulable)
		},
	}}
}

func defaultNode(node *corev1.Node) {
	switch s := &node.Spec; {
	case s.PodCIDR != "" && (len(s.PodCIDRs) == 0 || s.PodCIDRs[0] != s.PodCIDR):
		s.PodCIDRs = []string{s.PodCIDR}
	case len(s.PodCIDRs) > 0:
		s.PodCIDR = s.PodCIDRs[0]
	}
	defaultNodeStatus(&node.Status, &corev1.NodeStatus{})
}

// defaultNodeStatus skips the maps that the old status shares.
func defaultNodeStatus(s, old *corev1.NodeStatus) {
	if !isSameMap(s.Capacity, old.Capacity) {
		s.Capacity = wholeMillis(s.Capacity)
	}
	if s.Allocatable == nil {
		s.Allocatable = s.Capacity
	} else if !isSameMap(s.Allocatable, old.Allocatable) {
		s.Allocatable = wholeMillis(s.Allocatable)
	}
}

func nodeWarnings(node *corev1.Node) []string {
	var w warnings
	w.add(node.Spec.ConfigSource != nil, specPath.Child("configSource"), "the feature is removed")
	w.add(node.Spec.DoNotUseExternalID != "", specPath.Child("externalID"), "this field is deprecated, and is unused by Kubernetes")
	for i, prefix := range node.Spec.PodCIDRs {
		w.cidr(prefix, specPath.Child("podCIDRs").Index(i))
	}
	return w
}
