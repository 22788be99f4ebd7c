package etcd

import (
	"cmp"
	"time"

	"github.com/spf13/pflag"

	"github.com/fauxkube/fauxkube/cluster/settings"
)

// Settings are arguments of etcd. Zero fields mean the defaults.
type Settings struct {
	HeartbeatInterval time.Duration
	ElectionTimeout   time.Duration
	// SnapshotEntries is the number of entries from one snapshot to the next, CatchUpEntries how many are kept for slow followers.
	SnapshotEntries, CatchUpEntries uint64
	MaxRequestBytes                 int
	MaxTxnOps                       int
	// QuotaBytes is the size of the database from which on it takes no more writes.
	QuotaBytes int64
	// WatchProgressInterval is how often watches with progress notifications receive the revision while nothing changes.
	WatchProgressInterval time.Duration
}

// WithDefaults returns the settings with every zero field set to its default in etcd v3.7 (server/embed/config.go).
func (s Settings) WithDefaults() Settings {
	s.HeartbeatInterval = cmp.Or(s.HeartbeatInterval, 100*time.Millisecond)
	s.ElectionTimeout = cmp.Or(s.ElectionTimeout, time.Second)
	s.SnapshotEntries = cmp.Or(s.SnapshotEntries, 10_000)
	s.CatchUpEntries = cmp.Or(s.CatchUpEntries, 5_000)
	s.MaxRequestBytes = cmp.Or(s.MaxRequestBytes, 3<<19)
	s.MaxTxnOps = cmp.Or(s.MaxTxnOps, 128)
	s.QuotaBytes = cmp.Or(s.QuotaBytes, 2<<30)
	s.WatchProgressInterval = cmp.Or(s.WatchProgressInterval, 10*time.Minute)
	return s
}

// maxCount bounds numbers of entries and bytes that have no bound upstream.
const maxCount = 1 << 50

// AddFlags implements settings.Component.
func (s *Settings) AddFlags(flags *pflag.FlagSet) {
	settings.Units(flags, &s.HeartbeatInterval, "heartbeat-interval", time.Millisecond, 1, 10_000, "milliseconds between two heartbeats of the leader")
	settings.Units(flags, &s.ElectionTimeout, "election-timeout", time.Millisecond, 5, 50_000, "milliseconds without a leader after which a member starts an election")
	settings.Int(flags, &s.SnapshotEntries, "snapshot-count", 1, maxCount, "entries of the log from one snapshot to the next")
	settings.Int(flags, &s.CatchUpEntries, "snapshot-catchup-entries", 1, maxCount, "entries that are kept after a snapshot for slow followers")
	settings.Int(flags, &s.MaxRequestBytes, "max-request-bytes", 1, 1<<30, "largest request")
	settings.Int(flags, &s.MaxTxnOps, "max-txn-ops", 1, 1<<20, "operations of a transaction")
	settings.Int(flags, &s.QuotaBytes, "quota-backend-bytes", 1, maxCount, "size of the database from which on it takes no more writes")
	settings.Duration(flags, &s.WatchProgressInterval, "watch-progress-notify-interval", 100*time.Millisecond, "how often quiet watches are told the revision")
}

// Validate implements settings.Component.
func (s *Settings) Validate() error {
	if 5*s.HeartbeatInterval > s.ElectionTimeout {
		return settings.Errorf("election-timeout", "%d must be at least 5 times heartbeat-interval, which is %d", s.ElectionTimeout.Milliseconds(), s.HeartbeatInterval.Milliseconds())
	}
	return nil
}
