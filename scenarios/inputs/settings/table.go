package settings

import (
	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/apiserver"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/clusterautoscaler"
	"github.com/fauxkube/fauxkube/cluster/autoscaler/karpenter"
	"github.com/fauxkube/fauxkube/cluster/controller/manager"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/kubeproxy"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	"github.com/fauxkube/fauxkube/cluster/settings"
)

// Component is a component whose settings can be changed.
type Component struct {
	// Name is how scenarios and the flag --set call it.
	Name     string
	Defaults settings.Component
}

// Components lists them all, the control plane first.
func Components() []Component {
	all := []Component{
		{"apiServer", new(apiserver.DefaultSettings())},
		{"controllerManager", new(manager.DefaultSettings())},
		{"scheduler", new(scheduler.DefaultSettings())},
		{"etcd", new(cluster.DefaultEtcdSettings())},
		{"kubelet", new(kubelet.DefaultSettings())},
		{"kubeProxy", new(kubeproxy.DefaultSettings())},
		{"clusterAutoscaler", new(clusterautoscaler.DefaultSettings())},
		{"karpenter", new(karpenter.DefaultSettings())},
	}
	for _, s := range cluster.DefaultAddOnSettings() {
		all = append(all, Component{s.Name(), &s})
	}
	return all
}
