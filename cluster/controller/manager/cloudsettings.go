package manager

import (
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/cluster/settings"
)

// external is the only value of --cloud-provider, besides none.
const external = "external"

// CloudSettings say whether the cluster runs in a cloud, and what its controllers do there.
type CloudSettings struct {
	// Provider is "external" if the cluster's machines are instances of a cloud, and empty otherwise. The kubelets run with the same
	// argument, and the controllers of cloud-controller-manager run in this process.
	Provider string
	// ConfigureRoutes makes pods of other nodes reachable by routes of the cloud; otherwise they always are, as in an overlay network.
	ConfigureRoutes bool
	// RoutePeriod is the time between two looks at the routes.
	RoutePeriod time.Duration
}

// defaultCloudSettings are those of v1.37: no cloud, and in one, routes that are compared every 10 s
// (k8s.io/cloud-provider/config/v1alpha1).
func defaultCloudSettings() CloudSettings {
	return CloudSettings{ConfigureRoutes: true, RoutePeriod: 10 * time.Second}
}

// External reports whether the cluster runs in a cloud.
func (s *CloudSettings) External() bool { return s.Provider == external }

// Routed reports whether pods of other nodes are reachable only by routes of the cloud.
func (s *CloudSettings) Routed() bool { return s.External() && s.ConfigureRoutes }

func (s *CloudSettings) addFlags(flags *pflag.FlagSet) {
	settings.Value(flags, "cloud-provider", "string", "external if the machines are instances of a cloud, for kubelets too",
		func() string { return s.Provider },
		func(text string) error {
			if text != "" && text != external {
				return fmt.Errorf("%q is not a cloud provider: want %s, or nothing", text, external)
			}
			s.Provider = text
			return nil
		})
	settings.Value(flags, "configure-cloud-routes", "bool", "in a cloud, lead packets to pods by its routes",
		func() string { return strconv.FormatBool(s.ConfigureRoutes) },
		func(text string) (err error) { s.ConfigureRoutes, err = settings.ParseBool(text); return err })
	settings.Duration(flags, &s.RoutePeriod, "route-reconciliation-period", leastPeriod, "time between two looks at the routes of a cloud")
}

// allow reports whether a controller can run: some do only in a cloud.
func (s *CloudSettings) allow(controller string) bool {
	switch controller {
	case "cloud-node-controller", "cloud-node-lifecycle-controller":
		return s.External()
	case "node-route-controller":
		return s.Routed()
	}
	return true
}
