package etcd

import (
	"time"

	"github.com/fauxkube/fauxkube/cluster/etcd/backup"
	"github.com/fauxkube/fauxkube/cluster/metrics"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/network"
)

// Peer describes a member of the cluster.
type Peer struct {
	ID            uint64 // 0 means that it is derived from the name
	Name          string
	PeerAddress   network.Address
	ClientAddress network.Address
	// Learner is a non-voting member.
	Learner bool
	// Started is true once the member has started for the first time and has announced itself.
	Started bool
}

// MemberConfig configures a member. Zero values mean etcd's defaults (server/embed/config.go).
type MemberConfig struct {
	Name                       string
	Network                    *network.Network
	ClientAddress, PeerAddress network.Address
	// InitialCluster contains the members of a new cluster, including this one. It is ignored if the member already has
	// data on its disk.
	InitialCluster []Peer
	// Join is --initial-cluster-state=existing: the member has been added to a running cluster, from which it gets its
	// data.
	Join bool
	// Restore is the initial content of a new cluster. It must be the same for all members.
	Restore *backup.Backup
	// Canonical observes the members of the cluster; it may be nil.
	Canonical *Canonical
	Metrics   *metrics.Registry

	// Settings are the member's arguments. Zero fields mean the defaults.
	Settings
	// CompactionMode and CompactionRetention are --auto-compaction-mode and --auto-compaction-retention. Kubernetes
	// does not use them, because the API server compacts.
	CompactionMode      CompactionMode
	CompactionRetention int64

	// Exit is called when the member stops because of a disk error or a damaged log. By default, the process is killed.
	Exit func(err error)
}

func (c MemberConfig) withDefaults() MemberConfig {
	c.Settings = c.Settings.WithDefaults()
	if c.Metrics == nil {
		c.Metrics = metrics.NewRegistry()
	}
	return c
}

// electionTicks returns the election timeout as a number of heartbeats.
func (c *MemberConfig) electionTicks() int { return int(c.ElectionTimeout / c.HeartbeatInterval) }

// requestTimeout is the timeout for committing a request (server/config: ReqTimeout).
func (c *MemberConfig) requestTimeout() time.Duration { return 5*time.Second + 2*c.ElectionTimeout }

// minLeaseTTLSeconds is the minimum TTL of leases: 1.5 election timeouts, rounded up (etcdserver: minTTL).
func (c *MemberConfig) minLeaseTTLSeconds() int64 {
	return int64((3*c.ElectionTimeout/2 + time.Second - 1) / time.Second)
}

// diskPrefix returns the directory of the member's files.
func (c *MemberConfig) diskPrefix() string { return "etcd/" + c.Name + "/" }

// memberID derives a member's ID from its name. It is never 0, and its highest bit is not set, because lease IDs are
// derived from it.
func memberID(name string) uint64 {
	return sim.HashString("etcd/"+name)>>1 | 1
}

func (p Peer) withID() Peer {
	if p.ID == 0 {
		p.ID = memberID(p.Name)
	}
	return p
}

// Constants of etcd.
const (
	// maxCommittedGap is the number of committed but unapplied entries above which requests are rejected
	// (v3_server.go).
	maxCommittedGap = 5000
	// maxMessageBytes limits the size of the entries in an append message (etcdserver/raft.go: maxSizePerMsg).
	maxMessageBytes = 1 << 20
	// maxInflightMessages limits the number of unacknowledged append messages per follower (raft.go: maxInflightMsgs).
	maxInflightMessages = 4096 / 8
	// readIndexRetry is the time after which an unanswered ReadIndex request is repeated (readIndexRetryTime).
	readIndexRetry = 500 * time.Millisecond
	// watchSyncInterval is the interval at which slow watchers are served (watchResyncPeriod).
	watchSyncInterval = 100 * time.Millisecond
	// fragmentOverheadBytes is gRPC's overhead. Responses to watchers that allow fragments are split if they exceed the
	// request limit plus this overhead.
	fragmentOverheadBytes = 512 << 10
	// backendInterval is the interval between commits of the database (server/storage/backend). It also commits after
	// 10,000 operations.
	backendInterval = 100 * time.Millisecond
	backendLimit    = 10_000
	// noLeaderPeriods is the number of election timeouts without a leader after which watches that require one end
	// (v3rpc/interceptor.go: maxNoLeaderCnt).
	noLeaderPeriods = 3
)
