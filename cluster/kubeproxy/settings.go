package kubeproxy

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/cluster/settings"
)

// Mode is the facility of the kernel that forwards connections.
type Mode string

// Values of Mode. IPVS selects the endpoints in turn, and the others at random.
const (
	IPTables Mode = "iptables"
	IPVS     Mode = "ipvs"
	NFTables Mode = "nftables"
)

// Modes lists the values of Mode.
func Modes() []Mode { return []Mode{IPTables, IPVS, NFTables} }

// Settings are fields of KubeProxyConfiguration, kubeproxy.config.k8s.io/v1alpha1.
type Settings struct {
	// MinSyncPeriod is the least time between two updates of the node's rules in the mode iptables.
	MinSyncPeriod time.Duration
	// IPVSMinSyncPeriod and NFTablesMinSyncPeriod are the same for the other modes.
	IPVSMinSyncPeriod, NFTablesMinSyncPeriod time.Duration
	// Mode is IPTables if it is empty.
	Mode Mode
}

// DefaultSettings are those of v1.37 (pkg/proxy/apis/config/v1alpha1/defaults.go).
func DefaultSettings() Settings {
	return Settings{MinSyncPeriod: time.Second, NFTablesMinSyncPeriod: time.Second}
}

// AddFlags implements settings.Component.
func (s *Settings) AddFlags(flags *pflag.FlagSet) {
	settings.Duration(flags, &s.MinSyncPeriod, "iptables.minSyncPeriod", 0, "least time between two updates of the node's rules")
	settings.Duration(flags, &s.IPVSMinSyncPeriod, "ipvs.minSyncPeriod", 0, "least time between two updates of the node's rules in the mode ipvs")
	settings.Duration(flags, &s.NFTablesMinSyncPeriod, "nftables.minSyncPeriod", 0, "least time between two updates of the node's rules in the mode nftables")
	settings.Value(flags, "mode", "string", "iptables and nftables select endpoints at random, ipvs in turn",
		func() string { return string(cmp.Or(s.Mode, IPTables)) },
		func(text string) error {
			if text != "" && !slices.Contains(Modes(), Mode(text)) {
				return fmt.Errorf("%q is not a mode of kube-proxy on Linux: want iptables, ipvs or nftables", text)
			}
			s.Mode = Mode(text)
			return nil
		})
}

// Validate implements settings.Component.
func (s *Settings) Validate() error { return nil }

// minSyncPeriod is that of the mode.
func (s *Settings) minSyncPeriod() time.Duration {
	switch s.Mode {
	case IPVS:
		return s.IPVSMinSyncPeriod
	case NFTables:
		return s.NFTablesMinSyncPeriod
	}
	return s.MinSyncPeriod
}
