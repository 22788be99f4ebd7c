package nodelifecycle

import "time"

// Settings are the limits of the node lifecycle controller, named after the arguments of kube-controller-manager.
type Settings struct {
	// MonitorPeriod is the pause between two looks at all nodes.
	MonitorPeriod time.Duration
	// MonitorGracePeriod is how long a node may be silent, StartupGracePeriod how long it may take to post its first status.
	MonitorGracePeriod, StartupGracePeriod time.Duration
	// EvictionRateMilli is how many nodes of a zone are tainted NoExecute, in thousandths a second;
	// SecondaryEvictionRateMilli is the rate in an unhealthy zone.
	EvictionRateMilli, SecondaryEvictionRateMilli int64
	// LargeClusterSize is the number of nodes up to which an unhealthy zone loses no pods at all.
	LargeClusterSize int
	// UnhealthyZoneMilli is the part of a zone's nodes, in thousandths, that makes the zone unhealthy when it is not ready.
	// Two nodes never do.
	UnhealthyZoneMilli int64
}

// DefaultSettings are those of v1.37.
func DefaultSettings() Settings {
	return Settings{
		MonitorPeriod: 5 * time.Second, MonitorGracePeriod: 50 * time.Second, StartupGracePeriod: time.Minute,
		EvictionRateMilli: 100, SecondaryEvictionRateMilli: 10, LargeClusterSize: 50, UnhealthyZoneMilli: 550,
	}
}
