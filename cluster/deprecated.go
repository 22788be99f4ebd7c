package cluster

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/scheduler/config"
	"github.com/fauxkube/fauxkube/cluster/settings"
)

// ClientRate is a token bucket. A zero field leaves the component's own setting in place.
//
// Deprecated: Use settings.ClientRate in the settings of the component.
type ClientRate struct {
	QPSMilli int64 // thousandths of a request a second
	Burst    int
}

func (r ClientRate) over(own settings.ClientRate) settings.ClientRate {
	return settings.ClientRate{QPSMilli: cmp.Or(r.QPSMilli, own.QPSMilli), Burst: cmp.Or(r.Burst, own.Burst)}
}

// IsControlPlane reports whether a machine's name is one of the control plane's.
//
// Deprecated: Look for the machine in Cluster.ControlPlane. The name of a node may begin with "cp-" too.
func IsControlPlane(machine string) bool { return strings.HasPrefix(machine, "cp-") }

// withDeprecatedSettings copies the deprecated fields of a topology into the settings that replaced them. The settings of the
// API servers and controller managers must not be nil. The caller's settings are not modified.
func (t Topology) withDeprecatedSettings() Topology {
	if n := t.ControlPlane.SnapshotEntries; n != 0 {
		t.Etcd.SnapshotEntries, t.Etcd.CatchUpEntries = n, max(n/2, 1) // The ratio of etcd's defaults.
	}
	if plugins := t.ControlPlane.DisableAdmissionPlugins; len(plugins) > 0 {
		t.APIServer = api.Ptr(*t.APIServer)
		t.APIServer.DisableAdmissionPlugins = slices.Compact(slices.Sorted(slices.Values(slices.Concat(t.APIServer.DisableAdmissionPlugins, plugins))))
	}
	if rate, ok := t.Clients["kube-controller-manager"]; ok {
		t.ControllerManager = api.Ptr(*t.ControllerManager)
		t.ControllerManager.Client = rate.over(t.ControllerManager.Client)
	}
	if rate, ok := t.Clients["kube-scheduler"]; ok {
		t.Scheduler = schedulerWithRate(t.Scheduler, rate)
	}
	if rate, ok := t.Clients["kubelet"]; ok {
		t.ControlPlane.Kubelet = kubeletWithRate(t.ControlPlane.Kubelet, rate)
		t.NodePools = slices.Clone(t.NodePools)
		for i := range t.NodePools {
			t.NodePools[i].Kubelet = kubeletWithRate(t.NodePools[i].Kubelet, rate)
		}
	}
	return t
}

func schedulerWithRate(c *config.Configuration, rate ClientRate) *config.Configuration {
	if c == nil {
		var err error
		if c, err = config.Default(config.Options{}); err != nil {
			panic(err) // The defaults are valid.
		}
	}
	c = api.Ptr(*c)
	c.Settings().Client = rate.over(c.Settings().Client)
	return c
}

func kubeletWithRate(own *kubelet.Settings, rate ClientRate) *kubelet.Settings {
	s := api.Deref(own, kubelet.DefaultSettings())
	s.KubeAPIQPS, s.KubeAPIBurst = cmp.Or(int(rate.QPSMilli/1000), s.KubeAPIQPS), cmp.Or(rate.Burst, s.KubeAPIBurst)
	return &s
}

// checkClients refuses entries of Topology.Clients that cannot take effect.
func (t Topology) checkClients() error {
	for _, name := range slices.Sorted(maps.Keys(t.Clients)) {
		switch rate := t.Clients[name]; {
		case name != "kube-controller-manager" && name != "kube-scheduler" && name != "kubelet":
			return fmt.Errorf("cluster: client %q: want kube-controller-manager, kube-scheduler or kubelet", name)
		case rate.QPSMilli < 0 || rate.Burst < 0:
			return fmt.Errorf("cluster: client %s: its rate and burst must not be negative", name)
		case name == "kubelet" && rate.QPSMilli%1000 != 0:
			return fmt.Errorf("cluster: client kubelet: QPSMilli is %d: want a whole number of requests a second", rate.QPSMilli)
		}
	}
	return nil
}
