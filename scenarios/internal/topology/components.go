package topology

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/apiserver"
	"github.com/fauxkube/fauxkube/cluster/controller/manager"
	"github.com/fauxkube/fauxkube/cluster/kubelet"
	"github.com/fauxkube/fauxkube/cluster/kubeproxy"
	"github.com/fauxkube/fauxkube/cluster/scheduler"
	componentsettings "github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/settings"
)

// given are the settings of each component as the scenario has them, to say where one was given that is refused late. Those of
// node pools have the pool's name behind the program's.
type given map[string][]format.Setting

// components configures the control plane as the scenario says. Arguments in a ClusterConfiguration come first, so that those in
// the scenario go before them.
func (b *Builder) components(t *cluster.Topology) error {
	c := &b.scenario.Spec.Cluster
	var file settings.Arguments
	if c.ClusterConfiguration != "" {
		data, err := b.read(c.ClusterConfiguration)
		if err != nil {
			return err
		}
		if file, err = settings.ClusterConfiguration(c.ClusterConfiguration, data); err != nil {
			return err
		}
	}
	servers, managers := apiserver.DefaultSettings(), manager.DefaultSettings()
	b.schedulerSettings = scheduler.DefaultSettings()
	t.APIServer, t.ControllerManager, t.Etcd = &servers, &managers, cluster.DefaultEtcdSettings()
	var problems []error
	for _, component := range []struct {
		program  string
		settings componentsettings.Component
		file     []format.Setting
		own      format.Arguments
	}{
		{"kube-apiserver", &servers, file.APIServer, c.APIServer.ExtraArgs},
		{"kube-controller-manager", &managers, file.ControllerManager, c.ControllerManager.ExtraArgs},
		{"kube-scheduler", &b.schedulerSettings, file.Scheduler, c.Scheduler.ExtraArgs},
		{"etcd", &t.Etcd, file.Etcd, c.Etcd.Local.ExtraArgs},
	} {
		all := slices.Concat(b.clientRate(component.program), component.file, component.own)
		b.given[component.program] = all
		problems = append(problems, settings.Apply(component.program, component.settings, all))
	}
	for _, name := range slices.Sorted(maps.Keys(c.Clients)) {
		if rateSettings[name] == [2]string{} {
			problems = append(problems, fmt.Errorf("clients: %q is not a client whose rate can be set: want one of %s", name, strings.Join(slices.Sorted(maps.Keys(rateSettings)), ", ")))
		}
	}
	return errors.Join(problems...)
}

// rateSettings are the settings that limit the API calls of a client: requests a second, and at once.
var rateSettings = map[string][2]string{
	"kube-controller-manager": {"kube-api-qps", "kube-api-burst"},
	"kube-scheduler":          {"kube-api-qps", "kube-api-burst"},
	"kubelet":                 {"kubeAPIQPS", "kubeAPIBurst"},
}

// clientRate returns the settings for which an entry of spec.cluster.clients is short.
func (b *Builder) clientRate(program string) []format.Setting {
	rate, ok := b.scenario.Spec.Cluster.Clients[program]
	names := rateSettings[program]
	if !ok || names[0] == "" {
		return nil
	}
	field := "spec.cluster.clients." + program
	return []format.Setting{
		{Name: names[0], Value: strconv.FormatFloat(rate.QPS, 'f', -1, 64), File: b.scenario.File, Field: field},
		{Name: names[1], Value: strconv.Itoa(rate.Burst), File: b.scenario.File, Field: field},
	}
}

// nodeSettings configures the kubelets and kube-proxies of a pool.
func (b *Builder) nodeSettings(n *format.NodePool, pool *cluster.NodePool) error {
	if n.Kubelet.Stages != "" && (n.KubeletConfiguration.Given() || n.KubeProxyConfiguration.Given()) {
		return errors.New("kubeletConfiguration and kubeProxyConfiguration have no effect where stages play the nodes")
	}
	kubelets, proxies := kubelet.DefaultSettings(), kubeproxy.DefaultSettings()
	pool.Kubelet, pool.KubeProxy = &kubelets, &proxies
	return errors.Join(
		b.configure(&kubelets, "kubelet", n.Name, "KubeletConfiguration", &n.KubeletConfiguration),
		b.configure(&proxies, "kube-proxy", n.Name, "KubeProxyConfiguration", &n.KubeProxyConfiguration),
	)
}

// controlPlaneKubelets configures the kubelets of the control-plane hosts.
func (b *Builder) controlPlaneKubelets(c *format.ControlPlane) (*kubelet.Settings, error) {
	given := c.KubeletConfiguration.Given()
	if c.External && given {
		return nil, errors.New("has no effect with external: true, where the hosts have no kubelets")
	}
	if c.External || !given && b.clientRate("kubelet") == nil {
		return nil, nil
	}
	kubelets := kubelet.DefaultSettings()
	return &kubelets, b.configure(&kubelets, "kubelet", cluster.ControlPlanePool, "KubeletConfiguration", &c.KubeletConfiguration)
}

// configure applies a configuration of that kind to a program on the nodes of a pool.
func (b *Builder) configure(s componentsettings.Component, program, pool, kind string, c *format.Configuration) error {
	all, err := settings.Configuration(kind, c, b.read)
	if err != nil {
		return err
	}
	all = slices.Concat(b.clientRate(program), all)
	b.given[program+" "+pool] = all
	return settings.Apply(kind, s, all)
}

// blame says where the setting was given that the cluster refuses; another error stays as it is.
func (b *Builder) blame(err error) error {
	var refused *cluster.SettingError
	var contradiction *componentsettings.Error
	if !errors.As(err, &refused) || !errors.As(err, &contradiction) {
		return err
	}
	program := refused.Program
	if refused.Pool != "" {
		program += " " + refused.Pool
	}
	return settings.Blame(contradiction, b.given[program])
}
