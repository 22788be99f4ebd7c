package config

import (
	"encoding/json"
	"slices"

	configv1 "k8s.io/kube-scheduler/config/v1"

	"github.com/fauxkube/fauxkube/cluster/scheduler/framework/runtime"
)

// OnlyModel names a part of the configuration that a real scheduler cannot be given, or returns "".
func (c *Configuration) OnlyModel() string {
	o := &c.source.options
	switch {
	case o.Policy != "":
		return "the policy " + o.Policy
	case c.tie != nil && *c.tie != runtime.TieUpstream:
		return "a rule for ties"
	case len(c.file.Extenders) > 0:
		return "an extender"
	case slices.ContainsFunc(c.file.Profiles, sharesGPUs):
		return "sharing GPUs"
	}
	return ""
}

// Gates returns the feature gates that were given, and those of Base.Gangs. Do not change them.
func (c *Configuration) Gates() map[string]bool { return c.source.options.givenGates() }

// SchedulesGangs reports whether the feature gates for gangs are on.
func (c *Configuration) SchedulesGangs() bool { return c.gangs }

// File returns the configuration for a real scheduler: as it was written, with the rate of its client and the path of its kubeconfig.
func (c *Configuration) File(kubeconfig string) ([]byte, error) {
	file := c.source.file.DeepCopy()
	file.SetGroupVersionKind(configv1.SchemeGroupVersion.WithKind("KubeSchedulerConfiguration"))
	connection := &file.ClientConnection
	connection.Kubeconfig, connection.QPS, connection.Burst = kubeconfig, c.file.ClientConnection.QPS, c.file.ClientConnection.Burst
	return json.Marshal(file)
}

func sharesGPUs(p configv1.KubeSchedulerProfile) bool {
	return p.Plugins != nil && assignsGPUs(p.Plugins)
}
