package configs

import (
	"errors"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/kubeproxy"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

func proxyTable() *table { return tableOf(kindProxy, new(kubeproxy.DefaultSettings())) }

// KubeProxy returns the flags of kubeproxy.Settings for a pool. A file that c names replaces the cluster's KubeProxyConfiguration.
func (r *Reader) KubeProxy(cluster *Cluster, c *format.Configuration) ([]format.Setting, error) {
	if !c.Given() {
		return cluster.proxy, nil
	}
	inFile, written, err := r.configuration(proxyTable(), c)
	if err != nil {
		return nil, err
	}
	if c.Path == "" {
		inFile = cluster.proxy
	}
	return r.screenProxy(slices.Concat(inFile, written))
}

// screenProxy returns the fields of a KubeProxyConfiguration that are simulated.
func (r *Reader) screenProxy(given []format.Setting) ([]format.Setting, error) {
	t, mode := proxyTable(), kubeproxy.IPTables
	if s := last(given, "mode"); s != nil && s.Value != "" {
		if mode = kubeproxy.Mode(s.Value); mode == kubeproxy.IPVS {
			r.add(assumption(*s, "of the mode ipvs, only round robin and minSyncPeriod are simulated; all else is as with iptables"))
		}
	}
	var rest []format.Setting
	for _, s := range r.screenConntrack(given, mode == kubeproxy.IPVS) {
		section, field, _ := strings.Cut(s.Name, ".")
		_, known := t.find(s.Name)
		other := slices.Contains(kubeproxy.Modes(), kubeproxy.Mode(section)) && kubeproxy.Mode(section) != mode
		switch {
		case known && other && (mode != kubeproxy.IPVS || s.Name != "iptables.masqueradeAll"): // IPVS uses that one too.
			r.ignore(t.name, s)
		case known && field == "minSyncPeriod" && sameValue(s.Value, "0s"): // SetDefaults_KubeProxyConfiguration
			r.ignore(t.name, s)
			rest = append(rest, derived(s, s.Name, t.flags.Lookup(s.Name).DefValue))
		default:
			rest = append(rest, s)
		}
	}
	kept, errScreen := r.screen(t, rest)
	kept, gates, errGates := r.gates(kept)
	r.ignoreGates(gates)
	return kept, errors.Join(errScreen, errGates)
}
